//! Finds out whether the operator still keeps a group's status up to date.

use std::time::Duration;

use anyhow::Result;
use igra_crds::SignerGroup;
use igra_status::Finding;
use k8s_openapi::{api::coordination::v1::Lease, jiff::Timestamp};
use kube::Api;

use crate::{
    cluster::{Cluster, is_forbidden},
    terminal::in_words,
};

/// The leader renews its Lease every two seconds, and a standby takes it over after 15.
const FRESH_SECONDS: u64 = 20;
const ONE_RENEWAL: Duration = Duration::from_secs(3);

/// How far the status in a SignerGroup can be trusted.
#[derive(Debug, PartialEq, Eq)]
pub enum Stored {
    Current,
    /// No operator renews the Lease in this namespace.
    Abandoned {
        namespace: String,
    },
    /// The operator has not processed the latest change of the group or its policy.
    Behind,
    /// The Lease could not be read, for this reason.
    Unchecked(String),
}

impl Stored {
    pub async fn of(cluster: &Cluster, group: &SignerGroup) -> Self {
        let (status, policies) = (group.status.as_ref(), cluster.policies());
        let lease = status.and_then(|status| status.operator.as_ref()?.lease.as_ref()?.split_once('/'));
        let (namespace, name) = lease.unwrap_or_default();
        let leases = Api::namespaced(cluster.client.clone(), namespace);
        let (runs, policy) = tokio::join!(
            async { if lease.is_some() { is_renewed(&leases, name).await } else { Ok(true) } },
            policies.get(&group.spec.policy_ref.name)
        );
        let is_behind = status.and_then(|status| status.observed_generation) != group.metadata.generation
            || policy
                .is_ok_and(|it| it.status.and_then(|it| it.observed_generation) != it.metadata.generation);
        match runs {
            Ok(false) => Self::Abandoned { namespace: namespace.to_owned() },
            _ if is_behind => Self::Behind,
            Ok(true) => Self::Current,
            // Only the chart's `leaseReaders` and administrators may read the Lease.
            Err(error) if is_forbidden(&error) => Self::Current,
            Err(error) => Self::Unchecked(in_words(&error)),
        }
    }

    pub fn is_outdated(&self) -> bool {
        matches!(self, Self::Abandoned { .. } | Self::Behind)
    }

    pub fn finding(&self) -> Option<Finding> {
        match self {
            Self::Current => None,
            Self::Abandoned { namespace } => Some(Finding::OperatorGone { namespace: namespace.clone() }),
            Self::Behind => Some(Finding::OperatorBehind),
            Self::Unchecked(cause) => Some(Finding::OperatorUnchecked { cause: cause.clone() }),
        }
    }
}

/// This machine's clock may be wrong, so a Lease that looks old gets the time for one more renewal.
async fn is_renewed(leases: &Api<Lease>, name: &str) -> Result<bool> {
    let renewal = async || {
        let spec = leases.get_opt(name).await?.and_then(|lease| lease.spec);
        anyhow::Ok(spec.and_then(|spec| spec.holder_identity.and(spec.renew_time)).map(|time| time.0))
    };
    let first = renewal().await?;
    if first.is_some_and(|time| time.as_second().abs_diff(Timestamp::now().as_second()) < FRESH_SECONDS) {
        return Ok(true);
    }
    tokio::time::sleep(ONE_RENEWAL).await;
    Ok(renewal().await?.is_some_and(|second| Some(second) != first))
}
