//! The signer's loop: input → core → commit → effects. One task owns the state, and others reach it by bounded queues.
//!
//! Each iteration (*turn*) passes the waiting inputs to the core one by one, commits all its writes in one batch, and
//! only then performs its effects, in order. If a commit fails, the process exits and restarts from the database.

pub(crate) mod arrivals;
pub(crate) mod clock;
pub(crate) mod effects;
pub(crate) mod intake;
pub(crate) mod last_backup;
pub(crate) mod ledger_task;
pub(crate) mod logged_keys;
pub(crate) mod notes;
pub(crate) mod observer;
pub(crate) mod reserve;
pub(crate) mod submitting;

use std::{collections::VecDeque, path::PathBuf, pin::pin, sync::Arc, time::Duration};

use igra_api::{Capacity, Usage};
use igra_core::{
    BudgetView, Coordinator, Effect, GroupView, Ignored, Input, Millis, Note, Row, Step, Trouble,
    messages::{MessageKind, claimed},
};
use igra_group::{Group, MemberIndex};
use tokio::time::{Instant, interval};

use self::{
    arrivals::{Arrival, Arrivals},
    clock::Clock,
    effects::Performer,
    last_backup::LastBackup,
    ledger_task::LedgerTask,
    logged_keys::LoggedKeys,
    reserve::ReserveReporter,
};
use crate::{
    chain::{Node, WatchedCoins},
    disk::Disk,
    handle::{Request, RuleNames, Throttle, on_reader_thread},
    health::{Heartbeat, loop_state::LoopHealth},
    log::in_one_line,
    memory,
    metrics::Metrics,
    policy::{Rules, previous::BothPolicies},
    store::{Store, StoreError},
};

/// The loop turns at least this often, so that a missing heartbeat means that it has ended.
const LONGEST_WAIT: Duration = Duration::from_secs(5);

/// How often this member sends its health to the other members. A change is sent at once.
const HEALTH: Duration = Duration::from_secs(15);

const GAUGES: Duration = Duration::from_secs(5);
/// The most held payments that one update of the gauges reads.
const HELD_IN_GAUGES: usize = 1_000;

/// The set of watched UTXOs is rebuilt without its obsolete entries only once in this many changes, as that copies it.
const WATCHED_ANEW: u64 = 1_024;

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
    pub logged_keys: LoggedKeys,
    /// The inputs that result from effects, for the next turn.
    pub next_inputs: VecDeque<Input>,
}

/// The results of one iteration of the loop. Effects and responses wait for the commit.
#[derive(Default)]
pub(crate) struct Turn {
    writes: Vec<Row>,
    effects: Vec<Effect>,
    answers: Vec<Box<dyn FnOnce() + Send>>,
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
                _ = gauges.tick() => { self.show(arrivals); continue }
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
            Arrival::Request(request) => self.request(request, turn),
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
        let ignored = turn.add(step, &self.metrics);
        for answer in answers {
            let _ = self.input(answer, turn);
        }
        ignored
    }

    fn request(&mut self, request: Request, turn: &mut Turn) {
        match request {
            Request::Submit { event, answer } => {
                let taken = self.accept_event((*event).into(), turn);
                turn.answer(answer, taken);
            }
            Request::Simulate { event, answer } => {
                let forecast = self.coordinator.forecast(&event, self.clock.now());
                turn.answer(answer, (forecast, self.rule_names()));
            }
            Request::Budgets { answer } => turn.answer(answer, self.budgets()),
            Request::Utxos { answer } => turn.answer(answer, self.coordinator.utxo_summary()),
            Request::Session { key, answer } => turn.answer(answer, self.coordinator.session(&key)),
            Request::Explain { key, answer } => {
                let now = self.coordinator.utc(self.clock.now());
                let explained = self.coordinator.session(&key).map(|session| {
                    let explanation = self.coordinator.explanation(&session, now);
                    (session, explanation)
                });
                turn.answer(answer, explained);
            }
            Request::Sessions { after, limit, open, answer } => {
                let sessions = match open {
                    true => self.coordinator.open_sessions(after, limit),
                    false => self.coordinator.sessions(after, limit),
                };
                turn.answer(answer, sessions);
            }
            Request::MayHaveMissed { key, answer } => {
                turn.answer(answer, self.coordinator.may_have_missed(&key))
            }
            Request::Group { answer } => {
                let view = self.coordinator.view();
                // The refill job subtracts the waiting payments from the balance. So update their sum now, or it would
                // be older than the balance in this response.
                self.reserve.show(&self.coordinator, &view);
                turn.answer(answer, view);
            }
            Request::Held { after, limit, answer } => {
                turn.answer(answer, self.coordinator.held_sessions(after, limit))
            }
            Request::Stops { answer } => {
                turn.answer(answer, (self.coordinator.stops(), self.coordinator.proofs_of_stops()))
            }
            Request::Overview { answer } => turn.answer(answer, self.coordinator.overview()),
            Request::Past { after, limit, answer } => {
                let known = self.coordinator.knows_ended_through();
                turn.answer(answer, (known, self.coordinator.past_events(after, limit)));
            }
            Request::Closed { after, limit, answer } => {
                turn.answer(answer, self.coordinator.closed_events(after, limit));
            }
            Request::Audit { search, answer } => {
                let store = self.store.reader();
                tokio::spawn(on_reader_thread(move || {
                    if !answer.is_closed() {
                        let _ = answer.send(search.page(&store).map_err(|error| in_one_line(&error)));
                    }
                }));
            }
            Request::BackUp { folder, answer } => {
                drop(tokio::spawn(back_up(self.store.clone(), folder, answer)))
            }
            Request::Compact { answer } => {
                tokio::spawn(compact(self.store.clone()));
                turn.answer(answer, ());
            }
            Request::SealBackup { hash, by, answer } => {
                let Performer { group, transport_key, .. } = &self.performer;
                turn.answer(answer, crate::keys::BackupSeal::new(transport_key, group.id(), hash, by));
            }
            Request::LastBackup { is_now, answer } => {
                if is_now {
                    self.last_backup.note(self.clock.now().utc, &self.metrics);
                }
                turn.answer(answer, self.last_backup.time);
            }
            Request::BackupState { answer } => {
                let previous = self.coordinator.baseline().map(|(_, file)| file.to_owned());
                turn.answer(answer, (self.last_backup.revision(), previous));
            }
            Request::ReadPreviousPolicy { newest, file, answer } => {
                let both = self.both.as_ref().ok_or_else(|| "this member has no owners".to_owned());
                turn.answer(answer, both.and_then(|both| both.previous(newest, &file)));
            }
            Request::Command { input, answer } => {
                let ignored = self.input(*input, turn);
                turn.answer(answer, ignored.map_or(Ok(()), Err));
            }
        }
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
        turn.answers.into_iter().for_each(|answer| answer());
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

    /// Publishes to `chain` the inputs of the deposits that approved proposals build on, to detect double spends.
    fn show_watched(&mut self) {
        let changes = self.coordinator.watched_changes();
        let shown = std::mem::replace(&mut self.watched, changes);
        if shown / WATCHED_ANEW != changes / WATCHED_ANEW {
            self.watching.send_replace(Arc::new(self.coordinator.watched().collect()));
        } else if shown != changes {
            let added = self.coordinator.watched_since(shown);
            self.watching.send_modify(|coins| Arc::make_mut(coins).extend(added));
        }
    }

    fn show_audited(&self) {
        let newest = self.coordinator.audit_on_disk().number;
        self.audited.send_if_modified(|known| std::mem::replace(known, newest) != newest);
    }

    /// Publishes the memory usage to the API, and notifies the core when memory becomes or stops being short.
    fn show_capacity(&mut self) {
        let requests = Usage::new(self.coordinator.memory_of_events(), self.event_memory_limit);
        let requests = (requests.limit < usize::MAX).then_some(requests);
        let before = self.capacity.send_replace(Capacity::new(self.node.utxo_usage(), requests));
        let is_short = requests.is_some_and(memory::is_short);
        if is_short != before.request_memory_bytes.is_some_and(memory::is_short) {
            self.next_inputs.push_back(Input::MemoryShort(is_short));
        }
    }

    pub(crate) fn show_health(&mut self, view: &GroupView) {
        self.troubles = view.members.iter().map(|member| member.trouble).collect();
        self.loop_health.set(view, &self.rules.borrow().file_hash, self.coordinator.high_fee_rate());
        self.metrics.group.show_standing(view);
        self.reserve.show(&self.coordinator, view);
    }

    pub(crate) fn show(&mut self, arrivals: &Arrivals) {
        let view = self.coordinator.view();
        self.show_health(&view);
        let metrics = &self.metrics;
        metrics.pending_requests.set(arrivals.waiting_requests() as i64);
        metrics.storage_size_bytes.set(i64::try_from(self.store.size_bytes()).unwrap_or(i64::MAX));
        metrics.group.show(&view);
        let now = self.coordinator.utc(self.clock.now());
        metrics.group.show_events(&self.coordinator.open_events(now));
        // Publish which payments await each approver before how many do (`show_awaited`). A scrape that saw only the
        // number would raise a separate alert that names no payment.
        metrics.group.show_awaited_approvals(self.coordinator.held_sessions(None, HELD_IN_GAUGES));
        metrics.group.show_awaited(&self.coordinator.awaited_answers());
        let (budgets, rules) = self.budgets();
        let named = budgets.iter().filter_map(|budget| Some((rules.get(budget.rule)?.as_str(), budget)));
        metrics.group.show_budgets(named);
    }

    fn budgets(&self) -> (Vec<BudgetView>, RuleNames) {
        (self.coordinator.budgets(self.coordinator.utc(self.clock.now())), self.rule_names())
    }

    fn rule_names(&self) -> RuleNames {
        self.rules.borrow().volumes.clone()
    }
}

async fn back_up(store: Store, folder: PathBuf, answer: tokio::sync::oneshot::Sender<Result<(), String>>) {
    let done = store.back_up(&folder).await.map_err(|error| in_one_line(&error));
    match &done {
        Ok(()) => tracing::info!(folder = %folder.display(), "created a backup of the database"),
        Err(error) => tracing::warn!(error, "could not create a backup of the database"),
    }
    // The caller may be gone.
    let _ = answer.send(done);
}

async fn compact(store: Store) {
    let before = store.size_bytes();
    match store.compact().await {
        Ok(()) => tracing::info!(before, after = store.size_bytes(), "compacted the database"),
        Err(error) => tracing::warn!(error = in_one_line(&error), "could not compact the database"),
    }
}

fn changes_health(effect: &Effect) -> bool {
    let Effect::Note(note) = effect else { return false };
    matches!(
        note,
        Note::Halted { .. }
            | Note::Intervened(_)
            | Note::Quarantined { .. }
            | Note::GapClosed { .. }
            | Note::QuarantineLeft
            | Note::Ruled { .. }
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

    fn answer<T: Send + 'static>(&mut self, answer: tokio::sync::oneshot::Sender<T>, value: T) {
        // The caller may be gone.
        self.answers.push(Box::new(move || drop(answer.send(value))));
    }
}

/// Logs why an input had no effect. For a message, it logs the sender and the kind that its envelope claims.
pub(crate) fn log_ignored(reason: &Ignored, message: Option<(MemberIndex, MessageKind)>, group: &Group) {
    let reason = reason.as_str();
    let Some((sender, kind)) = message else { return tracing::debug!(reason, "an input had no effect") };
    let from = group.member(sender).map(|member| member.name.as_str());
    tracing::debug!(reason, from, kind = kind.as_str(), "a message had no effect");
}
