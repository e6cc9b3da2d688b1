//! The signer's loop: input → core → commit → effects. One task owns the state, and others reach it by bounded queues.
//!
//! Each iteration (*turn*) passes the waiting inputs to the core one by one, commits all its writes in one batch, and
//! only then performs its effects, in order. If a commit fails, the process exits and restarts from the database.

pub(crate) mod arrivals;
pub(crate) mod clock;
pub(crate) mod effects;
pub(crate) mod handle;
pub(crate) mod history_changes;
pub(crate) mod intake;
pub(crate) mod last_backup;
pub(crate) mod ledger_task;
pub(crate) mod logged_keys;
pub(crate) mod notes;
pub(crate) mod observer;
mod publishing;
pub(crate) mod reserve;
pub(crate) mod submitting;

use std::{collections::VecDeque, pin::pin, time::Duration};

use igra_api::Capacity;
use igra_core::{
    Coordinator, Effect, Ignored, Input, Millis, Note, Row, Step, Trouble,
    messages::{MessageKind, claimed},
};
use igra_group::{Group, MemberIndex};
use tokio::time::{Instant, interval};

use self::{
    arrivals::{Arrival, Arrivals},
    clock::Clock,
    effects::Performer,
    handle::{Reading, Reply, Request, Throttle},
    history_changes::HistoryChanges,
    last_backup::LastBackup,
    ledger_task::LedgerTask,
    logged_keys::LoggedKeys,
    reserve::ReserveReporter,
};
use crate::{
    chain::{Node, WatchedCoins},
    disk::Disk,
    health::{Heartbeat, loop_state::LoopHealth},
    metrics::Metrics,
    policy::{Rules, previous::BothPolicies},
    store::{Store, StoreError},
};

/// The loop turns at least this often, so that a missing heartbeat means that it has ended.
const LONGEST_WAIT: Duration = Duration::from_secs(5);

/// How often this member sends its health to the other members. A change is sent at once.
const HEALTH: Duration = Duration::from_secs(15);

const GAUGES: Duration = Duration::from_secs(5);

pub(crate) struct Signer {
    pub coordinator: Coordinator,
    pub store: Store,
    pub performer: Performer,
    pub clock: Clock,
    pub heartbeat: Heartbeat,
    pub metrics: Metrics,
    /// The reasons why the signer may not approve or sign, for the health checks.
    pub loop_health: LoopHealth,
    /// Each member's `Trouble` as of the last update of `loop_health`.
    pub troubles: Vec<Option<Trouble>>,
    /// Gives callers the verifier of the newest policy.
    pub rules: tokio::sync::watch::Sender<Rules>,
    /// None for a member without owners.
    pub both: Option<BothPolicies>,
    /// Publishes to `chain` the inputs of the deposits that approved proposals build on. These UTXOs belong to other
    /// wallets, and a double spend of one invalidates the proposals. `watched` counts the changes to this set.
    pub watching: tokio::sync::watch::Sender<WatchedCoins>,
    pub watched: u64,
    /// Slows clients down while there is more to pay than the group can pay.
    pub throttle: Throttle,
    /// The memory limit for open payment requests, in bytes.
    pub event_memory_limit: usize,
    /// Counts the wallet's UTXOs, even if there are too many to pass to the core.
    pub node: Node,
    /// Publishes to the API how close the signer is to its limits.
    pub capacity: tokio::sync::watch::Sender<Capacity>,
    pub disk: Disk,
    /// Publishes the number of the newest audit entry to the task that writes the audit log's copies.
    pub audited: tokio::sync::watch::Sender<u64>,
    pub ledger_task: LedgerTask,
    pub reserve: ReserveReporter,
    pub last_backup: LastBackup,
    pub history_changes: HistoryChanges,
    pub logged_keys: LoggedKeys,
    /// The inputs that result from effects, for the next turn.
    pub next_inputs: VecDeque<Input>,
}

/// The results of one iteration of the loop. Effects and responses wait for the commit.
#[derive(Default)]
pub(crate) struct Turn {
    writes: Vec<Row>,
    effects: Vec<Effect>,
    replies: Vec<Reply>,
    /// A halt, a quarantine or the wait for a predecessor may have changed.
    health_changed: bool,
}

impl Signer {
    pub(crate) async fn turn_until(
        &mut self,
        stop: impl Future<Output = ()> + Send,
        arrivals: &mut Arrivals,
    ) -> Result<(), StoreError> {
        let mut stop = pin!(stop);
        let (mut gauges, mut health) = (interval(GAUGES), interval(HEALTH));
        let (disk, mut is_short) = (self.disk.clone(), false);
        loop {
            self.heartbeat.beat();
            let deadline = self.deadline();
            let arrived = tokio::select! {
                biased;
                () = &mut stop => return Ok(()),
                _ = gauges.tick() => {
                    let began = Instant::now();
                    self.show(arrivals);
                    gauges.reset_after(pause_after_gauges(began.elapsed()));
                    continue;
                }
                () = disk.until_short(!is_short) => {
                    is_short = !is_short;
                    vec![Arrival::Input(Input::DiskNearlyFull(is_short))]
                }
                _ = health.tick() => vec![Arrival::Input(Input::TellHealth)],
                arrived = arrivals.next(&mut self.next_inputs, deadline) => arrived,
            };
            let mut turn = Turn::default();
            for arrival in arrived {
                self.handle(arrival, &mut turn);
            }
            if self.is_due() {
                let _ = self.input(Input::Tick, &mut turn);
            }
            if self.coordinator.has_health_news() {
                let _ = self.input(Input::TellHealth, &mut turn);
            }
            self.finish(turn).await?;
        }
    }

    pub(crate) fn deadline(&self) -> Instant {
        let longest = Instant::now() + LONGEST_WAIT;
        self.coordinator
            .next_deadline()
            .map_or(longest, |deadline: Millis| self.clock.at(deadline).min(longest))
    }

    fn is_due(&self) -> bool {
        self.coordinator.next_deadline().is_some_and(|deadline| deadline <= self.clock.now().monotonic)
    }

    pub(crate) fn handle(&mut self, arrival: Arrival, turn: &mut Turn) {
        match arrival {
            Arrival::Input(input) => drop(self.input(input, turn)),
            Arrival::Rules(rules) => {
                self.performer.verifier = rules.verifier.clone();
                let _ = self.input(rules.input(&self.performer.signing_key), turn);
                self.rules.send_replace(rules);
                self.follow_previous_policy();
                turn.health_changed = true;
                self.metrics.group.forget_budgets();
            }
            Arrival::Request(Request::Read(read)) => {
                let (now, rule_names) = (self.clock.now(), self.rules.borrow().volumes.clone());
                turn.replies.push(read(Reading { coordinator: &self.coordinator, now, rule_names }));
            }
            Arrival::Request(Request::Run(work)) => {
                let reply = work(self, turn);
                turn.replies.push(reply);
            }
        }
    }

    /// Hands an input to the core. If it had no effect, returns why.
    pub(crate) fn input(&mut self, input: Input, turn: &mut Turn) -> Option<Ignored> {
        let start = Instant::now();
        let message = if let Input::Received(envelope) = &input { claimed(envelope) } else { None };
        let input = match &self.both {
            Some(both) => both.prove(input, &self.coordinator),
            None => input,
        };
        let mut step = self.coordinator.handle(self.clock.now(), input);
        if let Some(reason) = &step.ignored {
            log_ignored(reason, message, &self.performer.group);
        }
        if step.effects.iter().any(is_verdict) {
            self.metrics.proposal_validation.observe(start.elapsed().as_secs_f64());
        }
        let answers = self.performer.verify_for_peers(&mut step.effects);
        self.history_changes.note(&step.writes);
        let ignored = turn.add(step, &self.metrics);
        for answer in answers {
            let _ = self.input(answer, turn);
        }
        ignored
    }

    /// Commits the turn's writes, and only then performs its effects and sends its responses.
    pub(crate) async fn finish(&mut self, turn: Turn) -> Result<(), StoreError> {
        let timer = (!turn.writes.is_empty()).then(|| self.metrics.storage_commit.start_timer());
        let committed = self.store.commit(turn.writes).await;
        drop(timer);
        committed?;
        self.coordinator.committed();
        if self.follow_previous_policy()
            || turn.health_changed
            || self.troubles != self.coordinator.troubles()
        {
            self.show_health(&self.coordinator.view());
        }
        self.last_backup.count_changes(&turn.effects);
        self.show_watched();
        self.show_audited();
        self.show_capacity();
        self.ledger_task.show(&self.coordinator);
        self.node
            .postpone_utxos(self.coordinator.may_postpone_wallet_read() && !self.ledger_task.is_overdue());
        self.throttle.show(self.coordinator.backlog(), self.coordinator.awaiting_change());
        self.log_notes(&turn.effects);
        if !self.coordinator.is_copy() {
            self.performer.gossip.go_online();
        }
        self.performer.perform(turn.effects, &mut self.next_inputs);
        turn.replies.into_iter().for_each(|reply| reply());
        Ok(())
    }

    fn log_notes(&mut self, effects: &[Effect]) {
        for effect in effects {
            if let Effect::Note(note) = effect {
                notes::log_briefly(note, &mut self.logged_keys, |proposal| {
                    self.coordinator.proposal(proposal)
                });
            }
        }
    }

    /// Returns whether the owners' newest policy or the previous policy has changed.
    fn follow_previous_policy(&mut self) -> bool {
        self.both.as_mut().is_some_and(|both| both.follow(&self.rules.borrow(), self.coordinator.baseline()))
    }
}

/// The gauges visit every held request. They get a small share of the time, so that they cannot starve requests and halts.
fn pause_after_gauges(took: Duration) -> Duration {
    GAUGES.max(took * 20)
}

fn changes_health(effect: &Effect) -> bool {
    let Effect::Note(note) = effect else { return false };
    if let Note::Ruled { ruling, .. } = note {
        // Approvals come by the thousand, and each update visits every held request.
        return ruling.says.is_stop();
    }
    matches!(
        note,
        Note::Halted { .. }
            | Note::Intervened(_)
            | Note::Quarantined { .. }
            | Note::GapClosed { .. }
            | Note::QuarantineLeft
            | Note::PredecessorMoved
    )
}

fn is_verdict(effect: &Effect) -> bool {
    matches!(effect, Effect::Note(Note::Approved { .. } | Note::Refused { .. }))
}

impl Turn {
    pub(crate) fn add(&mut self, step: Step, metrics: &Metrics) -> Option<Ignored> {
        let Step { writes, effects, ignored, alarms } = step;
        self.writes.extend(writes);
        self.health_changed |= effects.iter().any(changes_health);
        self.effects.extend(effects);
        if let Some(reason) = &ignored {
            metrics.ignored(reason);
        }
        for alarm in alarms {
            metrics.alarm(&alarm);
            tracing::error!(?alarm, kind = alarm.as_str(), "an invariant is broken");
        }
        ignored
    }
}

/// Logs why an input had no effect. For a message, it logs the sender and the kind that its envelope claims.
pub(crate) fn log_ignored(reason: &Ignored, message: Option<(MemberIndex, MessageKind)>, group: &Group) {
    let reason = reason.as_str();
    let Some((sender, kind)) = message else { return tracing::debug!(reason, "an input had no effect") };
    let from = group.member(sender).map(|member| member.name.as_str());
    tracing::debug!(reason, from, kind = kind.as_str(), "a message had no effect");
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_freeze_updates_the_health_at_once_and_an_approval_does_not() {
        let hash = "ab".repeat(32);
        for (says, expected) in [
            (json!({"stop": {"time": 1, "reason": "stolen"}}), true),
            (json!({"yes": {"event": hash, "payload": hash}}), false),
        ] {
            let ruling = json!({"publicKey": hash, "says": says, "signature": hash.repeat(2)});
            let (ruling, hash) = (serde_json::from_value(ruling).unwrap(), igra_group::Digest([1; 32]));

            assert_eq!(
                changes_health(&Effect::Note(Note::Ruled { by: "anna".into(), hash, ruling })),
                expected
            );
        }
    }
}
