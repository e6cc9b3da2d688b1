//! The state machine of one signer. Each input returns one step.

use crate::{
    facts::Facts,
    parts::{
        audit::Audit,
        chain::Chain,
        clock::Clock,
        events::Events,
        gaps::Gaps,
        marks::Marks,
        outbox::Outbox,
        peers::Peers,
        policy::PolicyInForce,
        proposals::Proposals,
        readiness::Readiness,
        rulings::Rulings,
        signing_records::SigningRecords,
        turns::{Turns, recheck::FEW},
    },
    prelude::*,
};

/// The state machine of one signer. Every signer runs a `Coordinator<Strict>`. The simulator can also use other rules.
pub struct Coordinator<R: Rules = Strict> {
    pub(crate) setup: Setup<R>,
    pub(crate) clock: Clock,
    pub(crate) out: Out,
    pub(crate) archive: Archive,
    pub(crate) events: Events,
    pub(crate) policy: PolicyInForce,
    pub(crate) rulings: Rulings,
    pub(crate) chain: Chain,
    pub(crate) gaps: Gaps,
    pub(crate) proposals: Proposals,
    pub(crate) signing_records: SigningRecords,
    pub(crate) marks: Marks,
    pub(crate) outbox: Outbox,
    pub(crate) peers: Peers,
    pub(crate) readiness: Readiness,
    pub(crate) turns: Turns,
    pub(crate) audit: Audit,
}

impl<R: Rules> Coordinator<R> {
    /// Handles one input. The caller makes the step's writes durable, then performs its effects in order, and then
    /// passes the next input.
    pub fn handle(&mut self, now: Now, input: Input) -> Step {
        self.set_time(now, &input);
        let is_tick = matches!(input, Input::Tick);
        let was_withholding = self.facts().may_have_lost_stops();
        let ignored = self.dispatch_input(input).err();
        if was_withholding && !self.facts().may_have_lost_stops() {
            self.resend_signing_records();
        }
        // A transaction that this step proposes must carry the new mark.
        let looked_at = self.record_new_stops(0);
        self.advance(is_tick);
        self.record_new_stops(looked_at);
        self.write_audit();
        self.out.finish(ignored)
    }

    pub(crate) fn dispatch_input(&mut self, input: Input) -> Result<(), Ignored> {
        match input {
            Input::Event(event) => self.on_event(event, None)?,
            Input::Verified { from, event } => self.on_verified(from, event)?,
            Input::VerifyFailed { from, evidence, code, fault } => {
                self.on_verify_failed(from, &evidence, code, fault)?
            }
            Input::Received(envelope) => self.on_received(envelope)?,
            Input::PeerUp(member) => self.on_peer(member, true)?,
            Input::PeerDown(member) => self.on_peer(member, false)?,
            Input::Signed(partial) => self.on_signed(partial)?,
            Input::SignFailed { proposal, reason } => self.on_sign_failed(proposal, reason)?,
            Input::Chain(update) => self.on_chain(update),
            Input::Wallet(update) => self.on_wallet(update),
            Input::NodeDown => self.on_node_down(),

            Input::Submitted { transaction, outcome } => self.on_submitted(transaction, outcome)?,
            Input::Policy(policy) => self.on_unsigned_policy(policy)?,
            Input::SignedPolicy { signature, file, stamp, endorsement, delay, rules } => {
                self.on_signed_policy(signature, file, (stamp, endorsement), delay, rules)?
            }
            Input::ProvenByBoth { from, event } => self.on_proven_by_both(from, event)?,
            Input::Ruling(ruling) => self.on_ruling(ruling)?,
            Input::MarkKey(key) => self.on_mark_key(key),
            Input::SourceNames(names) => self.on_source_names(names),
            Input::Drawn(random) => self.on_drawn(random)?,
            Input::DiskNearlyFull(is_full) => self.peers.own_health.note_disk(is_full),
            Input::MemoryShort(is_short) => self.turns.note_memory(is_short),
            Input::TellHealth => self.send_health(),
            Input::Tick | Input::BlockTime { .. } => {}
            // Admin commands.
            Input::Halt { reason } => {
                self.readiness.halt_by_command(&reason, self.setup.now.utc, &mut self.out)?
            }
            Input::ClearHalt { reason, read } => self.on_clear_halt(reason, read.as_deref())?,
            Input::Cancel { event, by } => self.on_cancel(event, by).map(|()| self.send_cancel(event))?,
            Input::Forbid { event, by } => self.on_forbid(event, by).map(|()| self.send_cancel(event))?,
            Input::ReleaseQuarantine { reason } => self.on_release(reason)?,
            Input::ConfirmRecords { reason } => self.on_confirm_records(reason)?,
            Input::Rejoin { reason } => self.on_rejoin(reason),
            Input::ClosedElsewhere { closed, reason } => self.on_closed_elsewhere(closed, reason)?,
            Input::PastEvents { events, reason } => self.on_past_events(events, reason),
            Input::Moved => self.readiness.end_payments(&mut self.out),
            Input::PredecessorKnown { through, reason } => self.on_predecessor_known(through, reason)?,
            Input::HistoryKnown { through, reason } => self.on_history_known(through, reason)?,
            Input::ReleasePredecessor { reason } => self.on_release_predecessor(reason)?,
            Input::ConfirmSuccessor { successor, reason } => self.on_confirm_successor(successor, reason)?,
            Input::ConfirmPolicy { hash, ends_delay, reason } => {
                self.on_confirm_policy(hash, ends_delay, reason)?
            }
            Input::PreviousPolicy { newest, signature, file, rules } => {
                self.on_previous_policy(newest, signature, file, rules)?
            }
            Input::CoinsLost { event, reason } => self.on_coins_lost(event, reason)?,
            Input::EventPaid { event, reason } => self.on_event_paid(event, reason)?,
            Input::Unpaid { source, ids, reason } => self.on_unpaid(source, ids, reason)?,
            Input::SavedStop { ruling, by } => self.on_saved_stop(ruling, by)?,
        }
        Ok(())
    }

    /// Runs the work that is due after any input: view timeouts, proposals, submissions and the sync with peers.
    ///
    /// If many requests wait, only a tick continues the recheck of all waiting requests (`review`). The signer sends
    /// one tick after each batch of inputs, so the cost of that recheck does not depend on the number of inputs.
    pub(crate) fn advance(&mut self, is_tick: bool) {
        if is_tick && self.events.announce_by.is_some_and(|by| by <= self.setup.now.monotonic) {
            self.announce_rest();
        }
        if is_tick {
            self.read_stops_from_log();
        }
        self.end_timelock_due();
        self.events.follow_reserves(&self.policy.present_reserves);
        self.finalise();
        self.resolve_more_unseen();
        self.catch_up_due();
        // A sweep tag includes the hash of the latest block, so the Kaspa node must have reported a block.
        if self.chain.sink.is_some() {
            self.readiness.draw_due(&mut self.out);
        }
        self.turns.follow_blocks(self.events.waiting.len(), &self.setup);
        let (to_recheck, goes_on) = (&self.turns.to_recheck, is_tick || self.events.waiting.len() <= FEW);
        if to_recheck.names_events() || goes_on && !to_recheck.is_idle() || self.facts().batch_is_due() {
            self.review(goes_on);
        }
        self.time_out_due();
        if !self.turns.to_recheck.is_idle() && self.events.waiting.len() <= FEW {
            self.review(true);
        }
        self.events.ask_for_proofs(&self.setup, &mut self.out);
        self.submit_parents();
        self.submit_due();
        self.audit.send_due_head(&self.setup, &mut self.out);
    }

    /// The monotonic time at which the coordinator needs its next [`Input::Tick`].
    pub fn next_deadline(&self) -> Option<Millis> {
        let now = self.setup.now.monotonic;
        let has_finals =
            self.chain.has_more_unseen || self.chain.next_final(self.setup.final_depth()).is_some();
        let deadlines = [
            (has_finals || self.audit.has_unread_stops() || !self.turns.to_recheck.is_idle()).then_some(now),
            self.turns.to_recheck.deadline(),
            self.events.announce_by,
            self.facts().has_to_catch_up().then_some(self.peers.catch_up.next),
            self.turns.views.deadline(&self.setup.group, &self.setup.timing),
            self.facts().batch_deadline(),
            self.events.reverification.deadline(now),
            self.signing_records.parents.deadline(),
            self.outbox.deadline(),
            self.timelock_end(),
            self.audit.deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    /// The time for the coordinator's checks: the wall clock, unless it disagrees with the [`Input::BlockTime`].
    pub fn utc(&self, now: Now) -> UnixSeconds {
        self.clock.correct(now).utc
    }

    /// Reports that the rows of all steps so far are in the database. Without this call the rows stay in memory, and so
    /// do the requests of accepted transactions.
    pub fn committed(&mut self) {
        self.archive.committed();
        self.unload_due();
    }

    pub(crate) fn facts(&self) -> Facts<'_, R> {
        Facts {
            setup: &self.setup,
            out: &self.out,
            archive: &self.archive,
            events: &self.events,
            policy: &self.policy,
            rulings: &self.rulings,
            chain: &self.chain,
            gaps: &self.gaps,
            proposals: &self.proposals,
            signing_records: &self.signing_records,
            marks: &self.marks,
            outbox: &self.outbox,
            peers: &self.peers,
            readiness: &self.readiness,
            turns: &self.turns,
            audit: &self.audit,
        }
    }
}
