//! Runs the checks of `/health` that no background task makes.

use std::{sync::Arc, time::Duration};

use igra_api::{HealthCheck, ReserveStatus};
use igra_group::Group;
use igra_status::{
    Finding,
    check::{self, CLOCK, GOSSIP, KASPA_NODE, RESERVE, STORAGE, passed},
};
use serde::Serialize;
use serde_json::json;
use tokio::{
    sync::Mutex,
    task::JoinHandle,
    time::{Instant, timeout},
};

use super::{Reports, loop_state::LoopHealth};
use crate::{
    chain::{CLOCK_TOLERANCE, HealthReader, shows_time},
    date::utc_now,
    disk::Disk,
    gossip::GossipHandle,
    log::in_one_line,
    memory,
    metrics::{ErrorKind, Metrics},
    reserve::{self, SharedReserve},
    store::{Store, StoreError},
};

/// The database check fails if it takes longer.
const STORAGE_TIMEOUT: Duration = Duration::from_secs(2);

/// The Kaspa node check fails if the node has not responded for this long.
const NODE_SILENT_AFTER: Duration = Duration::from_secs(15);

/// For this long, all callers share the result of one database check.
const SHARED_FOR: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub(crate) struct Checks {
    pub(crate) group: Group,
    pub(crate) storage: Arc<Mutex<Storage>>,
    pub(crate) chain: HealthReader,
    pub(crate) gossip: GossipHandle,
    pub(crate) reserve: SharedReserve,
    pub(crate) loop_health: LoopHealth,
    pub(crate) reports: Reports,
}

/// Checks the disk, one check at a time: probes must not pile up writes on a disk that hangs.
pub(crate) struct Storage {
    store: Store,
    metrics: Metrics,
    disk: Disk,
    last: Option<(Instant, HealthCheck)>,
    running: Option<JoinHandle<Result<(), StoreError>>>,
}

impl Checks {
    pub(crate) async fn run(self) -> Vec<HealthCheck> {
        let start = Instant::now();
        let mut storage = self.storage.lock().await.check().await;
        storage.latency_ms = start.elapsed().as_millis() as u64;
        // The other checks only read cached state, so none of them waits.
        let known = self.loop_health.get();
        let mut checks = vec![storage, self.kaspa_node(), self.gossip()];
        checks.extend(known.checks);
        checks.extend([memory::check(), clock(self.chain.get().clock_ahead)]);
        checks.extend(self.reserve.view().map(|view| reserve(&view.status(utc_now()))));
        checks.extend(self.reports.all().values().cloned());
        check::BALANCE_SOMPI.write(&mut checks, known.balance_sompi.to_string());
        check::ABLE.write(&mut checks, known.able);
        check::POLICY_HASH.write(&mut checks, known.policy_hash);
        checks
    }

    /// Reports the Kaspa node's last known state, so the latency is that of the last call to the node.
    fn kaspa_node(&self) -> HealthCheck {
        let health = self.chain.get();
        let (endpoint, silent) = (health.endpoint.clone(), health.seen.elapsed());
        let mut check = match self.chain.finding() {
            Some(finding) => finding.into(),
            None if silent >= NODE_SILENT_AFTER => {
                Finding::NodeSilent { endpoint, seconds: silent.as_secs() }.into()
            }
            None => match health.coins_error {
                Some(cause) => passed(KASPA_NODE, Finding::UtxosUnreadable { endpoint, cause }.to_string()),
                None => {
                    passed(KASPA_NODE, format!("{endpoint} is synced at DAA score {}", health.virtual_daa))
                }
            },
        };
        check.latency_ms = health.latency_ms;
        check = with(with(check, "endpoint", health.endpoint), "virtualDaa", health.virtual_daa);
        if let Some(made) = health.last_block.filter(|_| shows_time(self.group.network())) {
            check::LAG_SECONDS.write(std::slice::from_mut(&mut check), utc_now().0.saturating_sub(made.0));
        }
        match health.error {
            Some(error) => with(with(check, "error", error.code()), "method", error.method()),
            None => check,
        }
    }

    fn gossip(&self) -> HealthCheck {
        let peers = self.gossip.peers();
        let (connected, others) = (peers.len(), self.group.members().len() - 1);
        let needed = usize::from(self.group.quorum().get()) - 1;
        let finding = Finding::PeersMissing { connected, others, needed };
        let check = if connected < others { finding.into() } else { passed(GOSSIP, finding.to_string()) };
        let reached = peers.iter().filter_map(|peer| Some(&self.group.member(*peer)?.name));
        with(with(check, "reached", Vec::from_iter(reached)), "needed", needed)
    }
}

impl Storage {
    pub(crate) fn shared(store: Store, metrics: Metrics, disk: Disk) -> Arc<Mutex<Self>> {
        Arc::new(Mutex::new(Self { store, metrics, disk, last: None, running: None }))
    }

    async fn check(&mut self) -> HealthCheck {
        if let Some((_, check)) = self.last.as_ref().filter(|(at, _)| at.elapsed() < SHARED_FOR) {
            return check.clone();
        }
        let check = match (self.write().await, self.disk.room()) {
            (Err((error, finding)), _) => {
                self.metrics.error(ErrorKind::Storage);
                with(finding.into(), "error", error)
            }
            // A nearly full disk fails the check, so that clients are sent to other members.
            (Ok(()), room) if room.is_short() => {
                with(Finding::DiskNearlyFull { room: room.to_string() }.into(), "error", "disk_nearly_full")
            }
            (Ok(()), _) => passed(STORAGE, format!("{} bytes", self.store.size_bytes())),
        };
        self.last.insert((Instant::now(), check)).1.clone()
    }

    /// Waits for the write that is running, or for a new one.
    async fn write(&mut self) -> Result<(), (&'static str, Finding)> {
        let store = self.store.clone();
        let running = self.running.get_or_insert_with(|| tokio::spawn(async move { store.check().await }));
        let Ok(ended) = timeout(STORAGE_TIMEOUT, running).await else {
            return Err(("late", Finding::DatabaseLate { seconds: STORAGE_TIMEOUT.as_secs() }));
        };
        self.running = None;
        let ended = ended.unwrap_or(Err(StoreError::Interrupted));
        ended.map_err(|error| (error.code(), Finding::DatabaseFails { cause: in_one_line(&error) }))
    }
}

fn clock(ahead_seconds: Option<i64>) -> HealthCheck {
    match ahead_seconds {
        None => passed(CLOCK, "not compared with the chain yet"),
        Some(ahead) if ahead.unsigned_abs() <= CLOCK_TOLERANCE => {
            passed(CLOCK, format!("{} seconds from the last block of the chain", ahead.unsigned_abs()))
        }
        Some(ahead_seconds) => Finding::ClockWrong { ahead_seconds }.into(),
    }
}

fn reserve(status: &ReserveStatus) -> HealthCheck {
    let balance = status.funds.map(|funds| funds.balance_sompi).unwrap_or_default();
    let mut check =
        reserve::finding(status).map_or(passed(RESERVE, format!("the reserve holds {balance}")), Into::into);
    check.details.extend(json!(status).as_object().cloned().unwrap_or_default());
    check
}

fn with(mut check: HealthCheck, detail: &str, value: impl Serialize) -> HealthCheck {
    check.details.insert(detail.to_owned(), json!(value));
    check
}

#[cfg(test)]
mod tests {
    use igra_api::CheckStatus;

    use super::*;

    #[test]
    fn a_clock_that_is_more_than_a_minute_off_is_a_warning() {
        assert_eq!([None, Some(-60)].map(|ahead| clock(ahead).status), [CheckStatus::Pass; 2]);
        for ahead_seconds in [61, -900] {
            assert_eq!(clock(Some(ahead_seconds)), Finding::ClockWrong { ahead_seconds }.into());
        }
    }
}
