//! Carries a PaymentRequest to the local members of its group, and repeats that until the payment has ended. The operator
//! adds no authority: each signer checks the approvals, and pays an id once.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use anyhow::Context as _;
use hyper::Request;
use igra_crds::{PaymentRequest, Refusal, SignerGroup};
use k8s_openapi::{api::core::v1::Pod, jiff::Timestamp};
use kube::{Resource, runtime::controller::Action};
use serde_json::Value;
use tokio::time::timeout;

use crate::{
    Error,
    fetch::{FoundPayment, Key},
    http,
    members::is_ready,
    reconcile::Operator,
    status::{
        self,
        payment::{self, Heard},
    },
};

/// Longer than a signer waits for its own loop.
const PATIENCE: Duration = Duration::from_secs(6);

pub(crate) async fn reconcile_payment(
    found: Arc<FoundPayment>,
    operator: Arc<Operator>,
) -> Result<Action, Error> {
    let cache = &operator.cache.payments;
    let request = match &found.0 {
        Ok(request) => request,
        Err(why) => {
            return operator
                .write_status(cache, &found, &payment::unreadable(why))
                .await
                .map(|_| Action::await_change());
        }
    };
    let heard = operator.carry(request).await;
    let now = Timestamp::now();
    let new = payment::status(request, heard, now);
    let old = request.status.as_ref();
    if old != Some(&new) && operator.write_status(cache, &found, &new).await? {
        operator.publish_events(request.object_ref(&()), status::payment_events(old, &new)).await;
    }
    // A request that has ended leaves the cache, and is not reconciled again.
    Ok(Action::requeue(payment::next_look(&new, now)))
}

impl Operator {
    async fn carry(&self, request: &PaymentRequest) -> Heard {
        let key = Key::of(request).sibling(&request.spec.group_ref.name);
        let found = self.cache.groups.get(&key);
        let Some(Ok(group)) = found.as_ref().map(|found| &found.0) else {
            return Heard::Nothing(format!("there is no SignerGroup {} in this namespace", key.name));
        };
        // One commit often brings a request together with the policy that allows it.
        if !payment::was_taken(request) && !self.has_newest_policy(group) {
            return Heard::Nothing(format!(
                "it waits for the condition PolicyProgrammed of SignerGroup {}",
                key.name
            ));
        }
        match request.spec.body() {
            Ok(body) => self.ask_members(group, &body.to_string()).await,
            Err(error) => Heard::Refused(
                Refusal { code: "amount_invalid".to_owned(), message: error.to_string() },
                None,
            ),
        }
    }

    fn has_newest_policy(&self, group: &SignerGroup) -> bool {
        let policy = self.cache.policies.get(&Key::of(group).sibling(&group.spec.policy_ref.name));
        let newest = policy.and_then(|found| found.0.as_ref().ok().map(status::revision));
        newest.is_some() && group.status.as_ref().is_some_and(|status| status.policy_in_force == newest)
    }

    /// Asks until a member knows the event. A refusal counts only if each ready member has refused, because one that gave
    /// no answer may have taken it.
    async fn ask_members(&self, group: &SignerGroup, body: &str) -> Heard {
        let (mut silence, mut refusal) = (None, None);
        for (member, pod) in self.cache.pods(&Key::of(group)) {
            if !is_ready(&pod) {
                continue;
            }
            match ask(&pod, group.spec.api.port, body).await {
                Ok(known @ (Heard::Known(_) | Heard::Conflict(_))) => return known,
                Ok(refused) => refusal = Some(refused),
                Err(error) => silence = Some(Heard::Nothing(format!("could not ask {member}: {error:#}"))),
            }
        }
        silence.or(refusal).unwrap_or_else(|| Heard::Nothing("no member of its group is ready".to_owned()))
    }
}

async fn ask(pod: &Pod, port: u16, body: &str) -> anyhow::Result<Heard> {
    let ip =
        pod.status.as_ref().and_then(|status| status.pod_ip.as_ref()).context("its pod has no address")?;
    let sent =
        http::send(SocketAddr::new(ip.parse()?, port), Request::post("/v1/signed-requests"), body.to_owned());
    let (status, answer) = timeout(PATIENCE, sent).await.context("no answer in time")??;
    let event =
        || Some(serde_json::from_slice::<Value>(&answer).ok()?["details"]["event"].as_str()?.to_owned());
    match status.as_u16() {
        200 => Ok(Heard::Known(serde_json::from_slice(&answer)?)),
        409 => Ok(Heard::Conflict(event().context("its answer names no event")?)),
        400 | 403 | 413 | 422 => Ok(Heard::Refused(serde_json::from_slice(&answer)?, event())),
        404 => anyhow::bail!("its signer is too old for PaymentRequests"),
        _ => anyhow::bail!(serde_json::from_slice::<Refusal>(&answer)?.message),
    }
}
