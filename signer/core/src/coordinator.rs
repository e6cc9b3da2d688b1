//! The state machine of one signer. Each input returns one step.

use std::{
    collections::{BTreeMap, BTreeSet},
    marker::PhantomData,
};

use igra_group::{ConfigDigest, Group, MemberIndex};
use igra_tx::{EventKey, Outpoint, ProposalId, Script, TransactionId};

use crate::{
    BlockId, Effect, Equivocation, Halt, Ignored, Input, Intervention, Millis, Note, Now, Policy,
    PolicyDigest, Records, Step, StoreWarnings, To,
    archive::Archive,
    audit::Audit,
    batch::UnderWay,
    catch_up::CatchUp,
    chain::Chain,
    closed::Reopened,
    gaps::{Gaps, coins::KnownCoins, key_date::KeyDate, unpaid::LostHistory},
    gate::Moment,
    halt::HaltOrders,
    health::OwnHealth,
    history::Histories,
    intake::Verifying,
    internal::Internal,
    merge::Merging,
    messages::{DuplicateFilter, Message, Propose, Status},
    overview::Ended,
    own_messages::Sent,
    parents::ParentTransactions,
    peers::Peer,
    policy::names::SourceNames,
    predecessor::Succession,
    proofs::Proofs,
    quarantine::{FirstStart, Past, Quarantine},
    recheck::{FEW, Times, ToRecheck},
    refused::Refused,
    rules::{Rules, Strict},
    session::Session,
    statements::Statements,
    submit::Submission,
    tags::ActiveTags,
    tracked::TrackedProposals,
    unloaded::UnloadedEvents,
    views::Views,
    volume::Volumes,
    waiting::Waiting,
};

/// The times that a coordinator waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    /// How long an event may wait in its first view.
    pub view_timeout: Millis,
    /// The longest time that a view lasts, even after many failed ones.
    pub view_timeout_cap: Millis,
    /// How long each member waits for the one before it to submit. The proposer is the first.
    pub rank_delay: Millis,
    /// How often peers compare what they have.
    pub catch_up: Millis,
}

/// The state machine of one signer. Every signer runs a `Coordinator<Strict>`. The simulator can also use other rules.
pub struct Coordinator<R: Rules = Strict> {
    pub(crate) group: Group,
    pub(crate) me: MemberIndex,
    pub(crate) config: ConfigDigest,
    pub(crate) policy: Policy,
    pub(crate) policy_digest: PolicyDigest,
    pub(crate) source_names: SourceNames,
    pub(crate) key_date: KeyDate,
    pub(crate) timing: Timing,
    /// The clocks at the present input.
    pub(crate) now: Now,
    pub(crate) epoch: u64,
    pub(crate) sequence: u64,
    pub(crate) sent: Sent,
    /// Enough others have said hello since the start.
    pub(crate) handshake_done: bool,
    /// How often this process jumped to a higher epoch because its store had lost one.
    pub(crate) epoch_jumps: u8,
    /// The last promise number that was used.
    pub(crate) promise: u64,
    /// The store, for records that are not in memory.
    pub(crate) archive: Archive,
    pub(crate) first_start: FirstStart,
    pub(crate) past: Past,
    /// The successor's address, as this member's administrator confirmed it.
    pub(crate) confirmed_successor: Option<Script>,
    /// The state of the move from the predecessor, if the group has one.
    pub(crate) inheritance: Option<Succession>,
    pub(crate) quarantine: Option<Quarantine>,
    /// Random bytes for a tag were requested and have not come yet.
    pub(crate) drawing: bool,
    pub(crate) active_tags: ActiveTags,
    /// The last chain block that this member's node has shown since the start.
    pub(crate) sink: Option<BlockId>,
    /// The halt, if this signer is halted.
    pub(crate) halt: Option<Halt>,
    pub(crate) halt_orders: HaltOrders,
    /// The interventions of administrators, the oldest first.
    pub(crate) interventions: Vec<Intervention>,
    pub(crate) sessions: BTreeMap<EventKey, Session>,
    /// Accepted events that are only on disk.
    pub(crate) unloaded: UnloadedEvents,
    /// Events without an accepted transaction.
    pub(crate) waiting: Waiting,
    pub(crate) reopened: Reopened,
    pub(crate) proposals: TrackedProposals,
    /// The group's own transactions, which name no event.
    pub(crate) internal: Internal,
    pub(crate) merging: Merging,
    pub(crate) signing: BTreeMap<ProposalId, Moment>,
    pub(crate) outbox: BTreeMap<TransactionId, Submission>,
    /// When to submit which transaction of the outbox. Accepted ones are not in it.
    pub(crate) submissions: BTreeSet<(Millis, TransactionId)>,
    pub(crate) parents: ParentTransactions,
    pub(crate) volumes: Volumes,
    pub(crate) chain: Chain,
    /// Coins that known proposals spend and that the node does not show, each with the DAA score at which it was first
    /// missing.
    pub(crate) missing_since: BTreeMap<Outpoint, u64>,
    /// The parts of the chain that this member's node did not show.
    pub(crate) gaps: Gaps,
    pub(crate) known_coins: KnownCoins,
    /// Set once an administrator has released this signer without its history.
    pub(crate) lost: Option<LostHistory>,
    /// The answers of other members about the events that ended in the first open gap.
    pub(crate) histories: Histories,
    /// Events that some members, but too few, report as ended in a gap.
    pub(crate) disputed: BTreeMap<EventKey, TransactionId>,
    pub(crate) statements: Statements,
    pub(crate) views: Views,
    pub(crate) peers: BTreeMap<MemberIndex, Peer>,
    pub(crate) own_health: OwnHealth,
    /// Proofs against members that gave two promises the same number.
    pub(crate) equivocations: BTreeMap<MemberIndex, Vec<Equivocation>>,
    pub(crate) duplicates: DuplicateFilter,
    pub(crate) verifying: Verifying,
    pub(crate) refused: Refused,
    pub(crate) ended: Ended,
    pub(crate) proofs: Proofs,
    /// Known events for which another payment was proven too, and the last one about which others were asked.
    pub(crate) contradicted: BTreeSet<EventKey>,
    pub(crate) contradictions_asked: Option<EventKey>,
    /// Unknown events that approvals or proposals named since the last regular exchange.
    pub(crate) missed: BTreeSet<EventKey>,
    /// Proposals of the present view whose events are not known here yet.
    pub(crate) unverified: BTreeMap<EventKey, (MemberIndex, Propose)>,
    pub(crate) refused_coins: BTreeMap<Outpoint, BTreeMap<MemberIndex, Millis>>,
    pub(crate) catch_up: CatchUp,
    /// Waiting events for which this signer could approve or propose something now, by the time since which they wait.
    pub(crate) wanted: Times,
    /// The fresh ones among them that are in no proposal of this view, by the time when they have waited long enough for
    /// company.
    pub(crate) unproposed: Times,
    /// Waiting events that the policy held at their last check.
    pub(crate) held: BTreeSet<EventKey>,
    /// When the next fresh event has waited long enough for company.
    pub(crate) ripening: Option<Millis>,
    /// Set if a draft for fresh events failed. They are tried again at this time, or as soon as the node shows
    /// other coins.
    pub(crate) lacks_coins_until: Option<Millis>,
    /// The payment behind which fresh events wait.
    pub(crate) under_way: Option<UnderWay>,
    pub(crate) to_recheck: ToRecheck,
    pub(crate) audit: Audit,
    rules: PhantomData<R>,
}

impl Coordinator {
    /// Restores a coordinator from its records. The step writes the new epoch and repeats every effect that is still
    /// needed.
    pub fn restore(
        group: Group,
        me: MemberIndex,
        policy: Policy,
        timing: Timing,
        records: Records,
        warnings: StoreWarnings,
        now: Now,
    ) -> (Self, Step) {
        Self::restore_under(group, me, policy, timing, records, warnings, now)
    }
}

impl<R: Rules> Coordinator<R> {
    /// A coordinator without any record, for [`Coordinator::restore`] to fill.
    pub(crate) fn empty(group: Group, me: MemberIndex, policy: Policy, timing: Timing, now: Now) -> Self {
        Self {
            config: group.config_digest(),
            policy_digest: policy.digest(),
            group,
            me,
            policy,
            timing,
            now,
            source_names: SourceNames::default(),
            key_date: KeyDate::default(),
            epoch: 0,
            sequence: 0,
            sent: Sent::default(),
            handshake_done: false,
            epoch_jumps: 0,
            promise: 0,
            archive: Archive::default(),
            first_start: FirstStart::default(),
            past: Past::default(),
            confirmed_successor: None,
            inheritance: None,
            quarantine: None,
            drawing: false,
            active_tags: ActiveTags::default(),
            sink: None,
            halt: None,
            halt_orders: HaltOrders::default(),
            interventions: Vec::new(),
            sessions: BTreeMap::new(),
            unloaded: UnloadedEvents::default(),
            waiting: Waiting::default(),
            reopened: Reopened::default(),
            proposals: TrackedProposals::default(),
            internal: Internal::default(),
            merging: Merging::default(),
            signing: BTreeMap::new(),
            outbox: BTreeMap::new(),
            submissions: BTreeSet::new(),
            parents: ParentTransactions::default(),
            volumes: Volumes::default(),
            chain: Chain::restore(BTreeMap::new()),
            missing_since: BTreeMap::new(),
            gaps: Gaps::default(),
            known_coins: KnownCoins::default(),
            lost: None,
            histories: Histories::default(),
            disputed: BTreeMap::new(),
            statements: Statements::new(),
            views: Views::default(),
            peers: BTreeMap::new(),
            own_health: OwnHealth::default(),
            equivocations: BTreeMap::new(),
            duplicates: DuplicateFilter::default(),
            verifying: Verifying::default(),
            refused: Refused::default(),
            ended: Ended::default(),
            proofs: Proofs::default(),
            contradicted: BTreeSet::new(),
            contradictions_asked: None,
            missed: BTreeSet::new(),
            unverified: BTreeMap::new(),
            refused_coins: BTreeMap::new(),
            catch_up: CatchUp::default(),
            wanted: Times::default(),
            unproposed: Times::default(),
            held: BTreeSet::new(),
            ripening: None,
            lacks_coins_until: None,
            under_way: None,
            to_recheck: ToRecheck::default(),
            audit: Audit::default(),
            rules: PhantomData,
        }
    }

    /// Handles one input. The caller makes the step's writes durable, then performs its effects in order, and then
    /// passes the next input.
    pub fn handle(&mut self, now: Now, input: Input) -> Step {
        self.now = now;
        let mut step = Step::default();
        let is_tick = matches!(input, Input::Tick);
        if let Err(reason) = self.take(input, &mut step) {
            step.ignored = Some(reason);
        }
        self.advance(is_tick, &mut step);
        self.audit(&mut step);
        step
    }

    fn take(&mut self, input: Input, step: &mut Step) -> Result<(), Ignored> {
        match input {
            Input::Event(event) => self.on_event(event, None, step),
            Input::Verified { from, event } => self.on_verified(from, event, step),
            Input::VerifyFailed { from, evidence, code, fault } => {
                self.on_verify_failed(from, &evidence, code, fault, step)
            }
            Input::Received(envelope) => self.on_received(envelope, step),
            Input::PeerUp(member) => self.on_peer(member, true, step),
            Input::PeerDown(member) => self.on_peer(member, false, step),
            Input::Signed(partial) => self.on_signed(partial, step),
            Input::SignFailed { proposal, reason } => self.on_sign_failed(proposal, reason, step),
            Input::Chain(update) => {
                self.on_chain(update, step);
                Ok(())
            }
            Input::Wallet(update) => {
                self.chain.take_wallet(update);
                self.note_missing_coins();
                self.judge_unseen(step);
                self.lacks_coins_until = None;
                self.note_fee_rates();
                // Refusals of a coin that is gone do not matter any more.
                self.refused_coins.retain(|outpoint, _| self.chain.view.coins.contains_key(outpoint));
                self.recheck_all();
                self.decide_birth(step);
                self.compare_wallet(step);
                self.leave_due(step);
                self.begin_due(step);
                Ok(())
            }
            Input::NodeDown => {
                self.chain.synced = false;
                self.recheck_all();
                Ok(())
            }
            Input::Submitted { transaction, outcome } => self.on_submitted(transaction, outcome, step),
            Input::Policy(policy) => {
                self.policy_digest = policy.digest();
                self.policy = policy;
                self.lacks_coins_until = None;
                self.keep_deadlines(step);
                self.keep_source_names(step);
                self.check_confirmed_successor(step);
                self.proofs.policy_changed(self.now.monotonic);
                self.recall_spent();
                self.recheck_all();
                step.note(Note::PolicyChanged { digest: self.policy_digest });
                self.greet_all(step);
                Ok(())
            }
            // Orders of administrators. Each `on_…` is in the module for its subject.
            Input::Halt { reason } => self.on_halt(reason, step),
            Input::ClearHalt { reason, read } => self.on_clear_halt(reason, read.as_deref(), step),
            Input::Cancel { event, by } => self.on_cancel(event, by, step),
            Input::Forbid { event, by } => self.on_forbid(event, by, step),
            Input::Drawn(random) => self.on_drawn(random, step),
            Input::ReleaseQuarantine { reason } => self.on_release(reason, step),
            Input::ClosedElsewhere { closed, reason } => self.on_closed_elsewhere(closed, reason, step),
            Input::PredecessorEnded { ended, reason } => self.on_predecessor_ended(ended, reason, step),
            Input::PredecessorKnown { through, reason } => self.on_predecessor_known(through, reason, step),
            Input::HistoryKnown { through, reason } => self.on_history_known(through, reason, step),
            Input::ReleasePredecessor { reason } => self.on_release_predecessor(reason, step),
            Input::ConfirmSuccessor { successor, reason } => {
                self.on_confirm_successor(successor, reason, step)
            }
            Input::CoinsLost { event, reason } => self.on_coins_lost(event, reason, step),
            Input::EventPaid { event, reason } => self.on_event_paid(event, reason, step),
            Input::Unpaid { source, ids, reason } => self.on_unpaid(source, ids, reason, step),
            Input::SourceNames(names) => {
                self.keep_names(names, step);
                self.recheck_all();
                Ok(())
            }
            Input::DiskNearlyFull(is_full) => {
                self.own_health.disk_nearly_full = is_full;
                Ok(())
            }
            Input::TellHealth => {
                self.tell_health(step);
                Ok(())
            }
            Input::Tick => Ok(()),
        }
    }

    /// Does what is due after any input: views, proposals, submissions, catching up.
    ///
    /// If many events wait, only a tick goes on with the pass over all of them. The loop sends one after each batch of
    /// inputs, so the pass costs the same however many inputs come.
    pub(crate) fn advance(&mut self, is_tick: bool, step: &mut Step) {
        self.finalise(step);
        self.judge_rest(step);
        self.catch_up_due(step);
        self.draw_due(step);
        let goes_on = is_tick || self.waiting.len() <= FEW;
        if self.to_recheck.names_events() || goes_on && !self.to_recheck.is_idle() || self.batch_is_due() {
            self.review(goes_on, step);
        }
        if self
            .views
            .deadline(&self.group, &self.timing)
            .is_some_and(|deadline| deadline <= self.now.monotonic)
        {
            self.views.time_out(&self.group, self.now.monotonic);
            self.view_moved(step);
        }
        if !self.to_recheck.is_idle() && self.waiting.len() <= FEW {
            self.review(true, step);
        }
        self.ask_for_proofs(step);
        self.submit_parents(step);
        self.submit_due(step);
        self.tell_audit_due(step);
    }

    /// Tells the others about a new view, and rechecks all waiting events.
    pub(crate) fn view_moved(&mut self, step: &mut Step) {
        let view = self.views.view;
        self.unverified.clear();
        step.note(Note::ViewMoved { view, proposer: self.views.proposer(&self.group) });
        self.send(To::All, &Message::Status(Status { view }), step);
        self.recheck_all();
    }

    /// When the coordinator next wants an [`Input::Tick`], on the monotonic clock.
    pub fn next_deadline(&self) -> Option<Millis> {
        let catch_up = self.has_to_catch_up().then_some(self.catch_up.next);
        let views = self.views.deadline(&self.group, &self.timing);
        let to_recheck = (!self.to_recheck.is_idle()).then_some(self.now.monotonic);
        let (submission, batch) = (self.submission_deadline(), self.batch_deadline());
        let (proofs, audit) = (self.proofs_deadline(), self.audit_deadline());
        let finals = (self.chain.to_judge || self.next_final().is_some()).then_some(self.now.monotonic);
        let deadlines =
            [finals, proofs, audit, to_recheck, views, submission, batch, self.parents.deadline(), catch_up];
        deadlines.into_iter().flatten().min()
    }

    /// The epoch of this start. It is part of every signed message.
    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    pub(crate) fn send(&mut self, to: To, message: &Message, step: &mut Step) {
        self.sequence += 1;
        let body = message.encode();
        self.sent.keep(self.sequence, message.kind(), &body);
        step.effects.push(Effect::Send {
            to,
            kind: message.kind(),
            epoch: self.epoch,
            sequence: self.sequence,
            body,
        });
    }
}
