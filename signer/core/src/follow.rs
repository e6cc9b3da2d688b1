//! Follows the group's transactions on the chain of this member's node: accepted, settled, final, and back after a
//! reorganisation. Messages of peers play no part here.

pub(crate) mod paid;

use std::collections::BTreeSet;

use igra_group::Sompi;
use igra_tx::{EventKey, Outpoint, Output, ProposalId, ProposalKind, TransactionId, payload};

use crate::{
    Alarm, ChainUpdate, Coordinator, Effect, Family, Note, Row, Step, VerifiedEvent,
    chain::events_of,
    dead,
    input::AcceptedBlock,
    records::{ChainRecord, Cursor, Tombstone, accepted_key},
    rules::{Rule, Rules},
    session::Session,
    void::Objection,
};

// Maximum number of transactions that one step ends.
pub(crate) const MAX_FINAL: usize = 128;

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_chain(&mut self, update: ChainUpdate, step: &mut Step) {
        self.note_gap(&update, step);
        // If the node did not know the cursor, the known coins belong to a chain that is removed here. Nothing is
        // approved before the node shows its coins again.
        self.chain.synced &= !update.restarted;
        if update.restarted || !update.removed.is_empty() {
            self.chain.note_removed();
        }
        // A transaction that builds on another one is removed first. It decides whether the other one is still needed.
        let (removed, lost) = self.chain.gone_by(&update);
        for transaction in removed.into_iter().rev() {
            self.take_back(transaction, step);
        }
        self.lose_sight(lost, step);
        self.chain.tip_daa = update.virtual_daa;
        for block in update.added {
            self.accept_block(block, step);
        }
        self.chain.followed = update.cursor_daa;
        step.writes.push(Row::cursor(&Cursor { block: update.cursor, daa_score: Some(update.cursor_daa) }));
        self.sink = Some(update.cursor);
        self.settle(step);
        self.finalise(step);
        self.forget_ended_internals(step);
        self.forget_old_transactions(step);
        self.decide_birth(step);
        self.refresh_tags();
        self.leave_due(step);
        self.begin_due(step);
        self.recheck_all();
    }

    pub(crate) fn take_back(&mut self, transaction: TransactionId, step: &mut Step) {
        self.reload_promises(&transaction, step);
        let body = self.accepted_body(&transaction);
        let Some(record) = self.chain.remove(&transaction) else { return };
        let record = ChainRecord { body, ..record };
        self.write(Row::reorganised(&transaction), step);
        step.writes.push(Row::not_live(Family::Chain, &accepted_key(&transaction)));
        if record.unseen {
            step.writes.push(Row::forget_unseen(&transaction));
        }
        self.known_coins.remove_made_by(transaction, &record, step);
        self.keep_dropped(transaction, &record, step);
        let events = events_of(&record);
        events.iter().for_each(|event| self.waits_anew(*event));
        // Submit the same transaction again, because it is already signed. Any other transaction that is signed for its
        // events excludes it.
        if let Some(submission) = self.outbox.get_mut(&transaction) {
            submission.again(self.now.monotonic);
        }
        let signed = |(_, tracked): (_, &crate::tracked::TrackedProposal)| tracked.assembled;
        let signed = events.iter().flat_map(|event| self.proposals.naming(event)).filter_map(signed);
        let signed: BTreeSet<TransactionId> = signed.chain([transaction]).collect();
        signed.iter().for_each(|id| self.schedule(id));
        // An event may have ended by another transaction, which is counted instead.
        let open: Vec<EventKey> = events.iter().filter(|event| !self.has_ended(event)).copied().collect();
        self.take_back_spent(&open, record.daa_score, step);
        for event in &events {
            self.free(*event, step);
        }
        if accepted_note(transaction, &record).is_some() {
            step.note(Note::Reorganised { events, transaction });
        }
    }

    fn accept_block(&mut self, block: AcceptedBlock, step: &mut Step) {
        for transaction in block.transactions {
            if self.accepted(&transaction.id).is_some_and(|known| known.is_final) {
                continue;
            }
            self.look_for_own_signature(&transaction, step);
            if self.chain.confirm(&transaction.id) {
                continue;
            }
            if transaction.by_group {
                self.compare_spends(&transaction.spends, step);
            }
            let counts = transaction.by_group || transaction.by_predecessor;
            let link = payload::read(&transaction.payload).filter(|_| counts);
            let record = ChainRecord {
                block: block.block,
                daa_score: block.daa_score,
                spends: transaction.spends,
                pays: transaction.pays,
                link,
                by_group: transaction.by_group,
                is_final: false,
                body: transaction.body,
                by_predecessor: transaction.by_predecessor,
                unseen: false,
            };
            self.accept(transaction.id, record, &transaction.outputs, step);
        }
    }

    pub(crate) fn accept(
        &mut self,
        transaction: TransactionId,
        record: ChainRecord,
        outputs: &[Output],
        step: &mut Step,
    ) {
        let (events, kind) = (events_of(&record), record.link.as_ref().map(|link| link.kind));
        self.take_back_unseen(transaction, &record.spends, step);
        self.reload(&transaction);
        for event in &events {
            self.reload_event(event, step);
        }
        match record.unseen {
            true => step.writes.push(Row::unseen(&transaction, &record)),
            false => self.write_live(Row::accepted(&transaction, &record), step),
        }
        step.effects.extend(accepted_note(transaction, &record).map(Effect::Note));
        self.known_coins.add_made_by(transaction, &record, step);
        if record.by_group && !events.is_empty() {
            self.note_paid_at(record.daa_score, step);
        }
        let is_strange = !record.by_group && record.pays.is_empty();
        let (by_group, daa_score) = (record.by_group, record.daa_score);
        // The node may show a block again without removing it first. The new record replaces the old one.
        self.chain.remove(&transaction);
        self.chain.insert(transaction, record);
        self.unloaded.due.insert((daa_score, transaction));
        self.parents.is_back(&transaction);
        for event in &events {
            self.waits_no_more(*event);
        }
        if kind == Some(ProposalKind::Pay) {
            self.spend(&events, outputs, daa_score, step);
        }
        // A migration of the predecessor does not end this group's payments.
        match kind.filter(|_| by_group) {
            Some(ProposalKind::Migrate) => self.end_payments(step),
            Some(ProposalKind::Sweep | ProposalKind::Consolidate) => {}
            // A foreign transaction that only spends a watched coin is no progress for the group.
            None if is_strange => {}
            Some(ProposalKind::Pay | ProposalKind::Void) | None => self.views.progress(),
        }
    }

    fn settle(&mut self, step: &mut Step) {
        let settled = self.group.depths().settled;
        while let Some((_, id)) = self.deepest(&self.chain.unsettled, settled) {
            self.chain.unsettled.pop_first();
            let record = self.chain.accepted.get(&id).filter(|record| is_worth_telling(record));
            if let Some(events) = record.map(events_of) {
                step.note(Note::Settled { events, transaction: id });
            }
        }
    }

    /// Ends the transactions that are deep enough. If there are many, the next inputs end the others, so that one step
    /// does not take too much memory.
    pub(crate) fn finalise(&mut self, step: &mut Step) {
        for _ in 0..MAX_FINAL {
            let Some((_, id)) = self.next_final() else { return };
            self.make_final(id, step);
        }
    }

    /// The next transaction to end, if one is deep enough.
    pub(crate) fn next_final(&self) -> Option<(u64, TransactionId)> {
        self.deepest(&self.chain.open, self.final_depth())
    }

    fn deepest(&self, places: &BTreeSet<(u64, TransactionId)>, depth: u64) -> Option<(u64, TransactionId)> {
        let deepest = places.first().copied().filter(|(daa, _)| self.is_deep(*daa, depth));
        deepest.filter(|place| !self.chain.is_unconfirmed(place))
    }

    pub(crate) fn final_depth(&self) -> u64 {
        if R::holds(Rule::FinalDepth) { self.group.depths().final_ } else { 0 }
    }

    pub(crate) fn make_final(&mut self, id: TransactionId, step: &mut Step) {
        self.reload(&id);
        let record = self.chain.finalise(&id).expect("what becomes final was accepted");
        self.write(Row::accepted(&id, &record), step);
        self.note_spends(&id, &record.spends, step);
        self.on_final(id, &record, step);
    }

    pub(crate) fn is_deep(&self, daa: u64, depth: u64) -> bool {
        daa.saturating_add(depth) <= self.chain.tip_daa
    }

    /// Handles a transaction that became final. Its events end, and proposals that conflict with it are dead.
    fn on_final(&mut self, transaction: TransactionId, record: &ChainRecord, step: &mut Step) {
        for rival in self.rivals_of(&transaction, &record.spends) {
            self.note_if_dead(rival, step);
        }
        self.forget_parents(&transaction, &record.spends, step);
        let events = events_of(record);
        let kind = record.link.as_ref().map_or(ProposalKind::Pay, |link| link.kind);
        for event in &events {
            self.end(*event, kind, transaction, record.daa_score, step);
        }
        if self.outbox.remove(&transaction).is_some() {
            step.writes.push(Row::forget_outbox(&transaction));
        }
        // Forget more than were added, so that all old ones go in time.
        self.forget_spent(2 * events.len(), step);
        if record.by_group || !events.is_empty() {
            step.note(Note::Final { events, transaction });
        }
    }

    pub(crate) fn end(
        &mut self,
        event: EventKey,
        kind: ProposalKind,
        transaction: TransactionId,
        daa_score: u64,
        step: &mut Step,
    ) {
        if let Some(first) = self.tombstone(&event) {
            if first.transaction != transaction {
                let (first, second) = (first.transaction, transaction);
                self.raise(Alarm::PaidTwice { event, first, second }, step);
            }
            return;
        }
        self.reload_event(&event, step);
        self.waits_no_more(event);
        let session = self.sessions.remove(&event);
        if session.as_ref().is_some_and(|session| session.objection != Objection::default()) {
            step.writes.push(Row::forget_objection(&event));
        }
        let verified = session.as_ref().map(|session| &session.event.payment);
        let payment = match kind {
            ProposalKind::Pay => self.paid_by(transaction, daa_score, &event, verified),
            ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
                verified.cloned()
            }
        };
        if payment.as_ref().zip(verified).is_some_and(|(payment, verified)| payment != verified) {
            step.note(Note::Replayed { event, from: None });
        }
        let fee = self.fee_of(&event, &transaction).map(|fee| (fee.amount, fee.events));
        let tombstone =
            Tombstone { transaction, kind, daa_score, utc: self.now.utc, payment: payment.clone(), fee };
        self.write(Row::tombstone(&event, &tombstone), step);
        if self.dates_the_group(daa_score) {
            self.note_paid_at(daa_score, step);
        }
        let id = session.as_ref().and_then(|session| session.event.evidence.request_id());
        self.ended.add(event, tombstone.utc, id);
        step.writes.push(Row::forget_event(&event));
        self.forget_statements(&event, step);
        self.forget_doubt(&event, step);
        self.forget_note(&event, step);
        self.forget_other_payments(&event, transaction, step);
        // There may be promises for an event that is not known here.
        let named: BTreeSet<ProposalId> = self.proposals.naming(&event).map(|(id, _)| id).collect();
        let (all_tracked, verified) = match session {
            Some(Session { proposals, event, .. }) => {
                (proposals, Some(VerifiedEvent { payment: payment.unwrap_or(event.payment), ..event }))
            }
            None => (named, None),
        };
        match kind {
            ProposalKind::Pay => self.spend_for_good(event, verified, daa_score, step),
            ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
                self.release(&event, step)
            }
        }
        for id in &all_tracked {
            self.forget_proposal(id, step);
        }
    }

    /// Forgets a proposal once all its events have ended.
    pub(crate) fn forget_proposal(&mut self, id: &ProposalId, step: &mut Step) {
        let Some(tracked) = self.proposals.get(id) else { return };
        let binds = |event: &EventKey| tracked.own.is_some() && !self.has_ended(event);
        if tracked.events.iter().any(|event| self.sessions.contains_key(event))
            || tracked.events.iter().any(binds)
        {
            return;
        }
        // An approval without events is kept for a while, because its fee still counts.
        if let Some(own) = tracked.own.as_ref().filter(|own| !own.events.is_empty()) {
            step.writes.push(Row::no_live_approval(own.promise));
        }
        if let Some(transaction) = tracked.assembled
            && self.outbox.remove(&transaction).is_some()
        {
            self.chain.on_its_way = None;
            step.writes.push(Row::forget_outbox(&transaction));
        }
        if tracked.certified {
            step.writes.push(Row::forget_certificate(id));
        }
        self.proposals.forget(id);
        self.internal.proposals.remove(id);
    }

    /// Records that a proposal is dead, if it is.
    pub(crate) fn note_if_dead(&mut self, id: ProposalId, step: &mut Step) {
        if let Some(by) = self.killed_by(&id, |outpoint| self.final_spender(outpoint)) {
            self.note_dead(id, by, step);
        }
    }

    /// The same, but `taken` says which transaction took a coin for good.
    pub(crate) fn note_if_taken(
        &mut self,
        id: ProposalId,
        taken: impl Fn(&Outpoint) -> Option<TransactionId>,
        step: &mut Step,
    ) {
        if let Some(by) = self.killed_by(&id, taken) {
            self.note_dead(id, by, step);
        }
    }

    /// Records the final transaction that spent these coins.
    pub(crate) fn note_spends(&mut self, by: &TransactionId, spends: &[Outpoint], step: &mut Step) {
        for outpoint in spends {
            self.write(Row::final_spend(outpoint, by), step);
        }
    }

    fn killed_by(
        &self,
        id: &ProposalId,
        taken: impl Fn(&Outpoint) -> Option<TransactionId>,
    ) -> Option<TransactionId> {
        let tracked = self.proposals.get(id).filter(|tracked| tracked.dead.is_none())?;
        let body = tracked.body.as_ref()?;
        let parents = if R::holds(Rule::Parents) { self.parents.above(body) } else { dead::Parents::new() };
        dead::killer(body, tracked.transaction?, &parents, taken)
    }

    fn note_dead(&mut self, id: ProposalId, by: TransactionId, step: &mut Step) {
        let Some(tracked) = self.proposals.get_mut(&id) else { return };
        self.chain.on_its_way = None;
        tracked.dead = Some(by);
        // A proposal for which nobody promised anything need not be remembered.
        if tracked.own.is_some() || !tracked.approvals.is_empty() || self.signing.contains_key(&id) {
            step.writes.push(Row::dead(&id, &by));
        }
        step.note(Note::Dead { proposal: id, by });
        let (events, assembled) = (tracked.events.clone(), tracked.assembled);
        if let Some(transaction) = assembled
            && self.outbox.remove(&transaction).is_some()
        {
            step.writes.push(Row::forget_outbox(&transaction));
        }
        for event in events {
            self.free(event, step);
        }
    }

    /// Releases an event and lets it wait again, if this signer has no live approval for it. If an accepted transaction
    /// names the event, it stays as it is until that transaction is final or undone.
    pub(crate) fn free(&mut self, event: EventKey, step: &mut Step) {
        let awaited = self.proposals.naming(&event).any(|(id, _)| self.signing.contains_key(&id));
        let promised = awaited || self.own_live_approvals(&event).next().is_some();
        if promised || self.chain.link(&event).is_some() {
            return;
        }
        self.release(&event, step);
        self.waits(event);
    }
}

/// Whether people should hear of a transaction: it is the group's, or the predecessor paid or voided events with it.
fn is_worth_telling(record: &ChainRecord) -> bool {
    record.by_group || !events_of(record).is_empty()
}

/// The note for an accepted transaction, which may also be a deposit. None if the transaction is only watched for the
/// coins that it spends.
fn accepted_note(transaction: TransactionId, record: &ChainRecord) -> Option<Note> {
    if is_worth_telling(record) {
        let events = events_of(record);
        return Some(Note::Accepted { events, transaction, daa_score: record.daa_score });
    }
    let amounts = record.pays.iter().map(|(_, amount)| *amount);
    let amount = amounts.fold(Sompi::ZERO, Sompi::saturating_add);
    (!record.pays.is_empty()).then_some(Note::Deposited { transaction, amount })
}
