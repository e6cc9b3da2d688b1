//! Runs the checks of `/health`.

use std::{sync::Arc, time::Duration};

use futures::join;
use igra_api::ReserveStatus;
use igra_config::health::{
    ABLE, ALARM, BALANCE, DELAYED_UNTIL, FROZEN, GOSSIP, HISTORY, KASPA_NODE, LAG, MOVED, OWNERS, POLICY,
    POLICY_HASH, PREDECESSOR, QUARANTINE, REACHED, REMEDY, RESERVE, Remedy,
};
use igra_core::SignedPolicyView;
use igra_group::Group;
use serde_json::json;
use tokio::{
    sync::Mutex,
    task::JoinHandle,
    time::{Instant, timeout},
};

use super::{Check, CheckSlot, CheckStatus, loop_state::LoopHealth};
use crate::{
    chain::{CLOCK_TOLERANCE, HealthReader, shows_time},
    date::utc_now,
    disk::Disk,
    gossip::GossipHandle,
    log::in_one_line,
    memory,
    metrics::{ErrorKind, Metrics},
    reserve::{SharedReserve, warning},
    store::{Store, StoreError},
};

/// The database check fails if it takes longer.
const STORAGE_TIMEOUT: Duration = Duration::from_secs(2);

/// The Kaspa node check fails if the node has not responded for this long.
const NODE_SILENT_AFTER: Duration = Duration::from_secs(15);

/// For this long, all callers share the result of one database check.
const SHARED_FOR: Duration = Duration::from_secs(1);

type CheckResult = (CheckStatus, String);

#[derive(Clone)]
pub(crate) struct Checks {
    group: Group,
    storage: Arc<Mutex<Storage>>,
    chain: HealthReader,
    gossip: GossipHandle,
    reserve: SharedReserve,
    pub(crate) loop_health: LoopHealth,
    pub(crate) policy: CheckSlot,
    pub(crate) tokens: CheckSlot,
    pub(crate) audit: CheckSlot,
    /// Set only if `events.folder` is configured.
    pub(crate) folder: CheckSlot,
    /// Set only if the API has TLS.
    pub(crate) certificate: CheckSlot,
    /// Set only if the keys are wrapped.
    pub(crate) vault_login: CheckSlot,
}

impl Checks {
    pub(crate) fn new(
        group: &Group,
        store: &Store,
        chain: HealthReader,
        gossip: GossipHandle,
        metrics: &Metrics,
        disk: Disk,
        reserve: SharedReserve,
    ) -> Self {
        let (store, metrics) = (store.clone(), metrics.clone());
        let storage = Arc::new(Mutex::new(Storage { store, metrics, disk, last: None, running: None }));
        let (loop_health, policy, tokens, audit, folder, certificate, vault_login) = Default::default();
        Self {
            group: group.clone(),
            storage,
            chain,
            gossip,
            reserve,
            loop_health,
            policy,
            tokens,
            audit,
            folder,
            certificate,
            vault_login,
        }
    }

    pub(crate) async fn run(self) -> Vec<Check> {
        let (storage, node, gossip) = join!(self.storage(), self.kaspa_node(), self.gossip());
        // The other checks only read cached state, so none of them waits.
        let known = self.loop_health.get();
        let mut checks =
            vec![storage, node.with(BALANCE, known.balance_sompi.to_string()), gossip.with(ABLE, known.able)];
        for (name, trouble, status, if_none) in [
            (ALARM, known.halt, CheckStatus::Fail, "the signer is not halted"),
            (
                QUARANTINE,
                known.quarantine,
                CheckStatus::Fail,
                "there is no sign that the database has lost a signing record",
            ),
            ("successor", known.successor, CheckStatus::Warn, "no successor is waiting for confirmation"),
            // Waiting for the predecessor's funds is not a fault: a restart or another node would not end it.
            (PREDECESSOR, known.predecessor, CheckStatus::Warn, "not waiting for a predecessor's funds"),
        ] {
            let verdict = trouble.map_or((CheckStatus::Pass, if_none.to_owned()), |text| (status, text));
            let check = Check::timed(name, async { verdict }).await;
            checks.push(match name {
                ALARM => check.with(REMEDY, json!(known.halt_remedy)),
                QUARANTINE => check.with(REMEDY, json!(known.is_copy.then_some(Remedy::Rejoin))),
                "successor" => check.with(MOVED, known.has_moved),
                _ => check,
            });
        }
        checks.extend([
            Check::timed(POLICY, async { as_in_file(&self.policy) })
                .await
                .with(POLICY_HASH, known.policy_hash),
            Check::timed("tokens", async { as_in_file(&self.tokens) }).await,
            Check::timed("memory", async { memory::check() }).await,
            Check::timed("audit", async { self.audit() }).await,
            Check::timed("clock", async { clock(self.chain.get().clock_ahead) }).await,
        ]);
        if known.lacks_history {
            let message = "the payment history is incomplete, so the signer holds every request that is not \
                           declared unpaid: see igra-signer quarantine status";
            checks.push(Check::timed(HISTORY, async { (CheckStatus::Warn, message.to_owned()) }).await);
        }
        if known.is_approval_counter_exhausted {
            let message = "someone has used this member's transport key to exhaust its approval numbers, so it \
                           cannot sign: replace the member, see docs/guides/replace-a-member.md";
            checks
                .push(Check::timed("transport-key", async { (CheckStatus::Fail, message.to_owned()) }).await);
        }
        if let Some(too_old) = known.too_old {
            checks.push(Check::timed("versions", async { (CheckStatus::Warn, too_old) }).await);
        }
        if let Some(signed) = known.signed_policy {
            let check = Check::timed(OWNERS, async { owners(&signed, known.needs_confirmation) }).await;
            checks.push(check.with(DELAYED_UNTIL, signed.delayed_until.map(|until| until.0)));
        }
        if known.is_frozen {
            let message = "a guardian has frozen the group, until a new policy lifts the freeze";
            checks.push(Check::timed(FROZEN, async { (CheckStatus::Warn, message.to_owned()) }).await);
        }
        if let Some(high) = known.high_fee_rate {
            let check = Check::timed("fee-rate", async { (CheckStatus::Warn, high.to_string()) }).await;
            let check = check.with("networkSompiPerGram", high.network_sompi_per_gram);
            checks.push(check.with("maxSompiPerGram", high.max_sompi_per_gram));
        }
        checks.extend(self.reserve.view().map(|view| reserve(&view.status(utc_now()))));
        for (name, concern) in
            [("folder", &self.folder), ("certificate", &self.certificate), ("vault-login", &self.vault_login)]
        {
            if let Some(verdict) = concern.get() {
                checks.push(Check::timed(name, async { verdict }).await);
            }
        }
        checks
    }

    async fn storage(&self) -> Check {
        let mut error = None;
        let check = Check::timed("storage", async {
            let looked = self.storage.lock().await.check().await;
            error = looked.error;
            looked.verdict
        });
        let check = check.await;
        match error {
            Some(error) => check.with("error", error),
            None => check,
        }
    }

    /// The database has every audit entry, so missing lines in a copy are only a warning.
    fn audit(&self) -> CheckResult {
        let unwanted = || (CheckStatus::Pass, "no copy of the audit log is configured".to_owned());
        self.audit.get().unwrap_or_else(unwanted)
    }

    /// Reports the Kaspa node's last known state, so the latency is that of the last call to the node.
    async fn kaspa_node(&self) -> Check {
        let health = self.chain.get();
        let silent = health.seen.elapsed();
        let verdict = match (health.is_ready(), silent < NODE_SILENT_AFTER) {
            (true, true) => (CheckStatus::Pass, self.chain.message()),
            (true, false) => (
                CheckStatus::Fail,
                format!("{} has not responded for {} seconds", health.endpoint, silent.as_secs()),
            ),
            (false, _) => (CheckStatus::Fail, self.chain.message()),
        };
        let check = Check::timed(KASPA_NODE, async { verdict }).await;
        let mut check = check.with("endpoint", health.endpoint).with("virtualDaa", health.virtual_daa);
        if let Some(made) = health.last_block.filter(|_| shows_time(self.group.network())) {
            check = check.with(LAG, utc_now().0.saturating_sub(made.0));
        }
        if let Some(error) = health.error {
            check = check.with("error", error.code()).with("method", error.method());
        }
        Check { latency_ms: health.latency_ms, ..check }
    }

    /// Passes if all peers can be reached, and warns if only enough for the quorum can.
    async fn gossip(&self) -> Check {
        let peers = self.gossip.peers();
        let (up, others) = (peers.len(), self.group.members().len() - 1);
        let needed = usize::from(self.group.quorum().get()) - 1;
        let status = match (up >= others, up >= needed) {
            (true, _) => CheckStatus::Pass,
            (false, true) => CheckStatus::Warn,
            (false, false) => CheckStatus::Fail,
        };
        let message = format!("{up} of {others} peers can be reached, {needed} are needed");
        let reached = peers.iter().filter_map(|peer| self.group.member(*peer));
        let reached: Vec<String> = reached.map(|member| member.name.clone()).collect();
        let check = Check::timed(GOSSIP, async { (status, message) }).await;
        check.with(REACHED, reached).with("needed", needed)
    }
}

/// A wrong clock is only a warning, because neither a restart nor another node would correct it.
fn clock(ahead: Option<i64>) -> CheckResult {
    let Some(ahead) = ahead else {
        return (CheckStatus::Pass, "not compared with the chain yet".to_owned());
    };
    let seconds = ahead.unsigned_abs();
    if seconds <= CLOCK_TOLERANCE {
        return (CheckStatus::Pass, format!("{seconds} seconds from the last block of the chain"));
    }
    let direction = if ahead > 0 { "ahead of" } else { "behind" };
    let advice = "synchronise this host's clock with NTP, because deadlines and spending limits depend on it";
    (CheckStatus::Warn, format!("{seconds} seconds {direction} the chain: {advice}"))
}

fn owners(signed: &SignedPolicyView, may_need_recovery: bool) -> CheckResult {
    let failure = match (signed.readable, signed.confirmed) {
        (false, _) => {
            "it cannot read the owners' policy: upgrade the signer, or have the owners sign another policy"
        }
        (true, false) if may_need_recovery => "nobody has confirmed the policy that the owners signed",
        (true, false) => {
            "nobody has confirmed the policy that the owners signed: run igra policy confirm, or without \
             Kubernetes igra-signer policy confirm"
        }
        (true, true) => {
            let follows = format!("follows the policy signed by {}", signed.signature.signed_by.join(", "));
            return match signed.delayed_until.map(crate::date::time) {
                Some(until) => (
                    CheckStatus::Warn,
                    format!(
                        "{follows}; payments that only this policy allows are held until its \
                         timelock ends at {until}"
                    ),
                ),
                None => (CheckStatus::Pass, follows),
            };
        }
    };
    (CheckStatus::Fail, format!("signs nothing, because {failure}"))
}

/// This check never fails, because the group pays without its reserve.
fn reserve(found: &ReserveStatus) -> Check {
    let balance = found.funds.map(|funds| funds.balance_sompi).unwrap_or_default();
    let (status, message) = match warning(found) {
        Some(warning) => (CheckStatus::Warn, warning),
        None => (CheckStatus::Pass, format!("the reserve holds {balance}")),
    };
    let details = serde_json::json!(found).as_object().cloned().unwrap_or_default();
    Check { name: RESERVE, status, message, details, latency_ms: 0 }
}

fn as_in_file(concern: &CheckSlot) -> CheckResult {
    concern.get().unwrap_or_else(|| (CheckStatus::Pass, "the current file is in force".to_owned()))
}

/// Checks the disk, one check at a time: probes must not pile up writes on a disk that hangs.
struct Storage {
    store: Store,
    metrics: Metrics,
    disk: Disk,
    last: Option<(Instant, StorageCheck)>,
    running: Option<JoinHandle<Result<(), StoreError>>>,
}

#[derive(Clone)]
struct StorageCheck {
    verdict: CheckResult,
    /// A stable error code, for programs.
    error: Option<&'static str>,
}

impl Storage {
    async fn check(&mut self) -> StorageCheck {
        if let Some((at, looked)) = &self.last
            && at.elapsed() < SHARED_FOR
        {
            return looked.clone();
        }
        let looked = match self.look().await {
            Ok(()) => self.check_disk_space(),
            Err((error, message)) => {
                self.metrics.error(ErrorKind::Storage);
                StorageCheck { verdict: (CheckStatus::Fail, message), error: Some(error) }
            }
        };
        self.last = Some((Instant::now(), looked.clone()));
        looked
    }

    /// A nearly full disk fails the check, so that clients are sent to other members.
    fn check_disk_space(&self) -> StorageCheck {
        let room = self.disk.room();
        if room.is_short() {
            let message =
                format!("{room}: the signer accepts no new payment requests until more disk space is free");
            return StorageCheck { verdict: (CheckStatus::Fail, message), error: Some("disk_nearly_full") };
        }
        let size = format!("{} bytes", self.store.size_bytes());
        StorageCheck { verdict: (CheckStatus::Pass, size), error: None }
    }

    /// Waits for the check that is running, or for a new one.
    async fn look(&mut self) -> Result<(), (&'static str, String)> {
        let store = self.store.clone();
        let running = self.running.get_or_insert_with(|| tokio::spawn(async move { store.check().await }));
        let Ok(ended) = timeout(STORAGE_TIMEOUT, running).await else {
            return Err((
                "late",
                format!("the database did not respond within {} s", STORAGE_TIMEOUT.as_secs()),
            ));
        };
        self.running = None;
        let ended = ended.unwrap_or(Err(StoreError::Interrupted));
        ended.map_err(|error| (error.code(), in_one_line(&error)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_clock_is_a_warning_that_says_in_which_direction() {
        let told = |ahead| {
            let (status, message) = clock(ahead);
            (status, message.split(':').next().unwrap_or_default().to_owned())
        };
        assert_eq!(told(Some(-60)).0, CheckStatus::Pass);
        assert_eq!(told(None).0, CheckStatus::Pass);
        assert_eq!(told(Some(61)), (CheckStatus::Warn, "61 seconds ahead of the chain".to_owned()));
        assert_eq!(told(Some(-900)), (CheckStatus::Warn, "900 seconds behind the chain".to_owned()));
    }
}
