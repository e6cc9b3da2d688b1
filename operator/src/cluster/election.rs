//! Elects one leader among the replicas of the operator, with a Lease.
//!
//! Every update names the version that was read, so only one of two candidates can win. A candidate ignores the times in
//! the Lease and measures by its own clock how long the Lease has not changed, so the clocks of machines may differ.

use std::time::Duration;

use k8s_openapi::{
    api::coordination::v1::Lease, apimachinery::pkg::apis::meta::v1::MicroTime, jiff::Timestamp,
};
use kube::{Api, Client, api::PostParams};
use tokio::time::{Instant, sleep_until, timeout, timeout_at};

/// A standby takes a Lease that has not changed for this long.
const EXPIRY: Duration = Duration::from_secs(15);
/// A leader stops its work when it could not renew for this long, which is well before a standby begins.
const GIVE_UP: Duration = Duration::from_secs(10);
const RENEW_EVERY: Duration = Duration::from_secs(2);
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// How long one attempt may take.
const PATIENCE: Duration = Duration::from_secs(4);

/// The Lease by which replicas elect their leader.
#[derive(Clone, Debug)]
pub struct Election {
    /// The namespace in which the Lease is kept.
    pub namespace: String,
    /// The name of the Lease. The first candidate creates it.
    pub lease: String,
    /// The name of this process. No other process may have the same.
    pub identity: String,
}

pub(crate) struct Candidate {
    api: Api<Lease>,
    election: Election,
    /// The version of the Lease, and when this replica first saw it.
    seen: (Option<String>, Instant),
    /// When the last successful attempt began.
    renewed: Instant,
    /// The Lease as the last attempt wrote it. With it, a renewal needs only one request.
    written: Option<Lease>,
}

impl Candidate {
    pub(crate) fn new(client: Client, election: Election) -> Self {
        let now = Instant::now();
        Self {
            api: Api::namespaced(client, &election.namespace),
            election,
            seen: (None, now),
            renewed: now,
            written: None,
        }
    }

    /// Returns when this replica is the leader.
    pub(crate) async fn win(&mut self) {
        while self.attempt().await != Some(true) {
            let (now, expiry) = (Instant::now(), self.seen.1 + EXPIRY);
            sleep_until(if expiry > now { expiry.min(now + LOOK_EVERY) } else { now + LOOK_EVERY }).await;
        }
    }

    /// Renews the Lease, and returns when this replica must stop leading.
    pub(crate) async fn keep_leading(&mut self) {
        let mut began = self.renewed;
        loop {
            let deadline = self.renewed + GIVE_UP;
            let renewal = async {
                // A slow attempt is followed by the next one at once.
                sleep_until(began + RENEW_EVERY).await;
                began = Instant::now();
                self.attempt().await
            };
            if matches!(timeout_at(deadline, renewal).await, Err(_) | Ok(Some(false))) {
                return;
            }
        }
    }

    /// Frees the Lease if this replica has it, so that a standby does not have to wait.
    pub(crate) async fn release(&self) {
        let release = async {
            let mut lease = self.api.get(&self.election.lease).await?;
            if lease.spec.get_or_insert_default().holder_identity.take().as_ref()
                == Some(&self.election.identity)
            {
                self.api.replace(&self.election.lease, &PostParams::default(), &lease).await?;
            }
            Ok(())
        };
        patiently("release", release).await;
    }

    /// Returns whether this replica has the Lease now, or `None` if that is not known.
    async fn attempt(&mut self) -> Option<bool> {
        let began = Instant::now();
        let has_it = patiently("take or renew", self.take()).await??;
        if has_it {
            self.renewed = began;
        }
        Some(has_it)
    }

    async fn take(&mut self) -> kube::Result<Option<bool>> {
        let Election { lease: name, identity, namespace: _ } = &self.election;
        let mut lease = match self.written.take() {
            Some(lease) => lease,
            None => self.api.get_opt(name).await?.unwrap_or_default(),
        };
        let version = lease.metadata.resource_version.clone();
        if version != self.seen.0 {
            self.seen = (version.clone(), Instant::now());
        }
        let (spec, now) = (lease.spec.get_or_insert_default(), MicroTime(Timestamp::now()));
        let holder = spec.holder_identity.replace(identity.clone()).unwrap_or_default();
        if holder != *identity {
            if !holder.is_empty() && self.seen.1.elapsed() < EXPIRY {
                return Ok(Some(false));
            }
            spec.acquire_time = Some(now.clone());
            spec.lease_transitions = Some(spec.lease_transitions.map_or(0, |count| count.saturating_add(1)));
        }
        spec.renew_time = Some(now);
        spec.lease_duration_seconds = Some(EXPIRY.as_secs() as i32);
        lease.metadata.name = Some(name.clone());
        let written = match version {
            Some(_) => self.api.replace(name, &PostParams::default(), &lease).await,
            None => self.api.create(&PostParams::default(), &lease).await,
        };
        match written {
            Ok(lease) => {
                self.written = Some(lease);
                Ok(Some(true))
            }
            // The other write may be a late one of this replica. The next attempt reads who holds the Lease.
            Err(kube::Error::Api(status)) if status.is_conflict() || status.is_already_exists() => Ok(None),
            Err(error) => Err(error),
        }
    }
}

/// Logs a failure, because the caller only tries again.
async fn patiently<T>(what: &str, requests: impl Future<Output = kube::Result<T>>) -> Option<T> {
    match timeout(PATIENCE, requests).await {
        Ok(Ok(answer)) => return Some(answer),
        Ok(Err(error)) => tracing::warn!(%error, "could not {what} the Lease"),
        Err(_) => tracing::warn!("could not {what} the Lease: the request timed out"),
    }
    None
}
