//! Records the outcome of requests whose transaction is final, and drops the proposals that are final or *dead* (can
//! never become final). The other proposals, and their approvals, are *live*.

use crate::{
    coordinator::Coordinator,
    facts::tracked::Tracked,
    parts::{events::session::Session, proposals::round::INTERNAL, signing_records::ApprovedFee},
    prelude::*,
};

// The minimum time in seconds for which internal fees are kept, because the policy's window may become longer.
const COUNTED_AT_LEAST: u64 = 7 * 24 * 3_600;

impl<R: Rules> Coordinator<R> {
    /// Handles a transaction that became final. Its requests end, and proposals that conflict with it are dead.
    pub(crate) fn on_final(&mut self, transaction: TransactionId, record: &ChainRecord) {
        self.note_spends(&transaction, &record.spends);
        self.signing_records.parents.forget_after_final(&transaction, &record.spends, &mut self.out);
        let events = events_of(record);
        let kind = record.link.as_ref().map_or(ProposalKind::Pay, |link| link.kind);
        for event in &events {
            self.end(*event, kind, transaction, record.daa_score);
        }
        self.outbox.forget(&transaction, &mut self.out);
        self.marks.note_final(tags_of(record), self.setup.me, &mut self.out);
        // Prune twice as many spending-limit entries as were added, so that all old entries are eventually deleted.
        self.policy.forget_spent(
            2 * events.len(),
            self.chain.highest_daa(),
            self.setup.now.utc,
            &mut self.archive,
            &mut self.out,
        );
        if record.by_group || !events.is_empty() {
            self.out.note(Note::Final { events, transaction });
        }
    }

    pub(crate) fn end(
        &mut self,
        event: EventKey,
        kind: ProposalKind,
        transaction: TransactionId,
        daa_score: u64,
    ) {
        if let Some(first) = self.archive.tombstone(&event) {
            if first.transaction != transaction {
                let (first, second) = (first.transaction, transaction);
                self.raise_alarm(Alarm::PaidTwice { event, first, second });
            }
            return;
        }
        self.reload_event(&event);
        self.turns.forget(event);
        self.rulings.forget(event, |_| true, &mut self.out);
        self.out.write_all(self.events.has_objection(&event).then(|| Row::forget_objection(&event)));
        let session = self.events.remove(&event);
        let verified = session.as_ref().map(|session| &session.event.payment);
        let payment = match kind {
            ProposalKind::Pay => self.facts().paid_by(transaction, daa_score, &event, verified),
            ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
                verified.cloned()
            }
        };
        if payment.as_ref().zip(verified).is_some_and(|(payment, verified)| payment != verified) {
            self.out.note(Note::Replayed { event, from: None });
        }
        let fee = self.facts().fee_of(&event, &transaction).map(|fee| (fee.amount, fee.events));
        let tombstone = Tombstone {
            transaction,
            kind,
            daa_score,
            utc: self.setup.now.utc,
            payment: payment.clone(),
            fee,
        };
        self.out.write(self.archive.keep(Row::tombstone(&event, &tombstone)));
        if kind == ProposalKind::Void && session.is_some() {
            self.add_stops(&event, Vec::new());
        }
        let id = session.as_ref().and_then(|session| session.event.evidence.request_id());
        self.events.recent.add_ended(event, tombstone.utc, id);
        self.out.write(Row::forget_event(&event));
        self.gaps.forget_statements(&event, &mut self.out);
        self.events.forget_dispute(&event, &mut self.out);
        self.delete_closed_record(&event);
        self.forget_other_payments(&event, transaction);
        // There may be signing records for a request that this signer does not know.
        let named = self.proposals.by_event.get(&event).cloned();
        let proposals = self.proposals.close_round(&event).or(named).unwrap_or_default();
        let verified = session.map(|Session { event, .. }| VerifiedEvent {
            payment: payment.unwrap_or(event.payment),
            ..event
        });
        match kind {
            ProposalKind::Pay => self.count_final_payment(event, verified, daa_score),
            ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
                self.policy.release(&event, &mut self.out)
            }
        }
        for id in &proposals {
            self.forget_proposal(id);
        }
    }

    /// Drops a proposal once all its requests have ended.
    fn forget_proposal(&mut self, id: &ProposalId) {
        let Some(tracked) = self.facts().tracked(id) else { return };
        let binds = |event: &EventKey| tracked.own.is_some() && !self.archive.has_ended(event);
        // The requests of a transaction end in order, so checking from the last one nearly always returns at once.
        if tracked.events().iter().rev().any(|event| self.events.is_open(event) || binds(event)) {
            return;
        }
        if tracked.assembled.is_some_and(|transaction| self.outbox.forget(&transaction, &mut self.out)) {
            self.chain.set_in_flight(None);
        }
        self.proposals.forget(id);
        let Some(own) = self.signing_records.forget(id) else { return };
        // An approval that names no request is kept for a while, because its fee still counts against `internalFees`.
        self.out.write_all(
            (!own.approval.events.is_empty()).then(|| Row::no_live_approval(own.approval.promise)),
        );
        self.out.write_all(own.is_certified().then(|| Row::forget_certificate(id)));
    }

    pub(crate) fn note_if_dead(&mut self, id: ProposalId) {
        if let Some(by) = self.facts().invalidated_by(&id, |outpoint| self.archive.final_spender(outpoint)) {
            self.note_dead(id, by);
        }
    }

    /// Records the final transaction that spent these UTXOs, and the proposals that are dead because of it.
    pub(crate) fn note_spends(&mut self, by: &TransactionId, spends: &[Outpoint]) {
        for outpoint in spends {
            self.out.write(self.archive.keep(Row::final_spend(outpoint, by)));
        }
        for rival in self.facts().rivals_of(by, spends) {
            self.note_if_dead(rival);
        }
    }

    /// Releases a request's share of the spending limits and queues it again, if this signer has no live approval for
    /// it. A request that an accepted transaction names is left alone until that transaction is final or reorganised.
    pub(crate) fn free(&mut self, event: EventKey) {
        let is_promised = self
            .facts()
            .naming(&event)
            .any(|tracked| tracked.is_asked || tracked.own.is_some() && tracked.is_live());
        if !is_promised && self.chain.link(&event).is_none() {
            self.policy.release(&event, &mut self.out);
            self.events.wait(event);
        }
    }

    /// Records that a proposal is dead, because the transaction `by` spent a UTXO that it needs.
    pub(crate) fn note_dead(&mut self, id: ProposalId, by: TransactionId) {
        let Some(tracked) = self.facts().tracked(&id) else { return };
        // The record is needed only if some member approved the proposal.
        let (is_promised, assembled) = (tracked.binds() || !tracked.approvals.is_empty(), tracked.assembled);
        self.chain.set_in_flight(None);
        self.signing_records.set_dead(id, by);
        self.out.write_all(is_promised.then(|| Row::dead(&id, &by)));
        self.out.note(Note::Dead { proposal: id, by });
        assembled.map(|transaction| self.outbox.forget(&transaction, &mut self.out));
        self.free_events_of(&id);
    }

    pub(crate) fn free_events_of(&mut self, id: &ProposalId) {
        let events = self.proposals.by_id.get(id).map(|heard| heard.events().to_vec());
        events.into_iter().flatten().for_each(|event| self.free(event));
    }

    /// Drops the final or dead proposals that name no request, and the fees that no longer count against the limit.
    pub(crate) fn forget_ended_internals(&mut self) {
        let is_final = |id| self.facts().accepted(&id).is_some_and(|record| record.is_final);
        let has_ended = |tracked: &Tracked| !tracked.is_live() || tracked.transaction.is_some_and(is_final);
        let ended: BTreeMap<ProposalId, bool> = self
            .facts()
            .listed(&INTERNAL)
            .filter(has_ended)
            .map(|tracked| (tracked.id, tracked.is_live()))
            .collect();
        ended.keys().for_each(|id| self.forget_proposal(id));
        let counted =
            self.policy.both().map(|policy| policy.internal.fees.seconds).fold(COUNTED_AT_LEAST, u64::max);
        let is_over = |cost: &ApprovedFee| {
            let is_old = cost.approved.0.saturating_add(counted) <= self.setup.now.utc.0;
            let is_dead = ended.get(&cost.proposal) == Some(&false);
            (cost.fee == Sompi::ZERO || is_old || is_dead)
                && !self.proposals.internal.known.contains(&cost.proposal)
        };
        self.signing_records.forget_fees(is_over, &mut self.out);
    }
}
