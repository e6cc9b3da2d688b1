//! Restores a coordinator from its records. It knows all earlier promises again, and asks again for every effect that
//! is still wanted.

use std::collections::{BTreeMap, BTreeSet};

use igra_group::{Group, MemberIndex};
use igra_tx::{EventKey, Proposal, ProposalId, TransactionId};

use crate::{
    Coordinator, Millis, Now, Policy, Records, Row, Step, StoreWarnings, Timing, To,
    archive::Archive,
    audit::Audit,
    chain::Chain,
    gaps::{Gaps, coins::KnownCoins},
    gate::Moment,
    messages::bit,
    parents::ParentTransactions,
    quarantine::{FirstStart, QuarantineCause},
    records::{AcceptedEvents, ApprovalRecord, OutboxRecord},
    rules::Rules,
    session::Session,
    submit::Submission,
    unloaded::UnloadedEvents,
};

impl<R: Rules> Coordinator<R> {
    #[doc(hidden)]
    pub fn restore_under(
        group: Group,
        me: MemberIndex,
        policy: Policy,
        timing: Timing,
        records: Records,
        warnings: StoreWarnings,
        now: Now,
    ) -> (Self, Step) {
        let mut coordinator = Self::empty(group, me, policy, timing, now);
        let mut step = Step::default();
        // A new store has no records. The node will show whether this was the first start, or whether records got lost.
        if records.epoch == 0 {
            coordinator.first_start = FirstStart::Undecided;
            step.writes.push(Row::first_start(coordinator.first_start));
        } else {
            coordinator.first_start = records.first_start.unwrap_or_default();
        }
        coordinator.epoch = records.epoch.saturating_add(1);
        step.writes.push(Row::epoch(coordinator.epoch));
        let (inherited, is_new, is_behind) = (records.inheritance, records.epoch == 0, records.is_behind);
        coordinator.load(records, &mut step);
        coordinator.inherit(inherited, is_new, &mut step);
        coordinator.recall_release(&mut step);
        coordinator.suspect_at_start(warnings, &mut step);
        if is_behind {
            coordinator.suspect(QuarantineCause::StoreBehind, &mut step);
        }
        coordinator.count_hellos(&mut step);
        // The policy may have changed since the last run.
        coordinator.proofs.begin_again();
        coordinator.keep_deadlines(&mut step);
        coordinator.keep_source_names(&mut step);
        coordinator.ask_again(&mut step);
        coordinator.advance(true, &mut step);
        coordinator.begin_audit(&mut step);
        coordinator.audit(&mut step);
        (coordinator, step)
    }

    fn load(&mut self, records: Records, step: &mut Step) {
        if let Some(journal) = records.journal {
            self.archive = Archive::of(journal);
        }
        self.recall_refused();
        records.index.into_iter().for_each(|row| self.write(row, step));
        self.chain = Chain::restore(records.chain);
        self.chain.followed =
            records.cursor.and_then(|cursor| cursor.daa_score).unwrap_or(self.chain.followed);
        self.chain.await_confirmation();
        self.recall_ended();
        self.parents = ParentTransactions::restore(records.parents, &self.chain.view.own);
        (self.gaps, self.disputed) = (records.gaps, records.disputed);
        (self.known_coins, self.lost) =
            (KnownCoins::restore(records.coins, records.comparison), records.lost);
        self.recall_coins(step);
        (self.statements, self.source_names) = (records.statements, records.source_names);
        self.key_date = records.key_date;
        self.recall_first_paid(step);
        if self.gaps != Gaps::default() {
            // Earlier versions kept a part of this in a record that is now written without it, so the gaps are written
            // again.
            step.writes.push(Row::gaps(&self.gaps));
            self.chain.after_gap = true;
        }
        self.confirmed_successor = records.successor;
        self.check_confirmed_successor(step);
        self.audit = Audit::restore(records.audit, records.refusals, records.peer_logs);
        (self.halt, self.halt_orders) = (records.halt, records.halt_orders);
        self.interventions = records.interventions;
        self.equivocations = records.equivocations;
        self.restore_volumes(records.volumes, step);
        (self.past, self.quarantine) = (records.past.unwrap_or_default(), records.quarantine);
        self.promise = records.last_promise.max(self.past.promise);
        for (event, record) in records.events {
            if !self.has_ended(&event) {
                self.sessions.insert(event, Session::new(record, self.now.monotonic));
            }
        }
        for (event, objection) in records.objections {
            if let Some(session) = self.sessions.get_mut(&event) {
                self.contradicted.extend(objection.contradicted.then_some(event));
                session.objection = objection;
            }
        }
        self.load_unloaded(records.accepted);
        for (event, session) in &self.sessions {
            if self.chain.link(event).is_none() {
                self.waiting.insert(*event, session);
            }
        }
        let internal = self.live_internals(&records.approvals, &records.proposals, &records.dead, step);
        for (_, approval) in records.approvals {
            if self.any_open(&approval.events) || internal.contains(&approval.proposal) {
                self.load_approval(approval);
            }
        }
        for (id, proposal) in records.proposals {
            if self.any_open(&proposal.events) || internal.contains(&id) {
                self.load_body(id, proposal);
            }
        }
        for (id, by) in records.dead {
            if let Some(tracked) = self.proposals.get_mut(&id) {
                tracked.dead = Some(by);
            }
        }
        for (id, partial) in records.partials {
            if let Some(tracked) = self.proposals.get_mut(&id) {
                tracked.partials.insert(self.me, partial);
            }
        }
        for (transaction, record) in records.outbox {
            self.load_signed(transaction, record);
        }
        self.miss_parents();
        for (id, certificate) in records.certificates {
            if let Some(tracked) = self.proposals.get_mut(&id) {
                tracked.certified = true;
                self.load_certificate(certificate.approvals, step);
            }
        }
    }

    /// Takes a transaction of the outbox. The partials of other members may have completed one that this signer did not
    /// approve. It is submitted too.
    pub(crate) fn load_signed(&mut self, transaction: TransactionId, record: OutboxRecord) {
        let proposal = &record.transaction.proposal;
        if self.proposals.get(&record.proposal).is_none() && self.any_open(&proposal.events) {
            self.load_body(record.proposal, proposal.clone());
        }
        if let Some(tracked) = self.proposals.get_mut(&record.proposal) {
            tracked.assembled = Some(transaction);
            self.outbox.insert(transaction, Submission::new(&self.group, record, self.now.monotonic));
            self.schedule(&transaction);
        }
    }

    /// The group's own transactions that this signer approved and that can still become final. This also counts the
    /// fees of all of them that are not dead.
    fn live_internals(
        &mut self,
        approvals: &BTreeMap<u64, ApprovalRecord>,
        proposals: &BTreeMap<ProposalId, Proposal>,
        dead: &BTreeMap<ProposalId, TransactionId>,
        step: &mut Step,
    ) -> BTreeSet<ProposalId> {
        let own = approvals.values().filter(|approval| approval.events.is_empty());
        for approval in own {
            let Some(body) = proposals.get(&approval.proposal) else { continue };
            if dead.contains_key(&approval.proposal) {
                step.writes.push(Row::no_live_approval(approval.promise));
                continue;
            }
            self.count_fee(approval, body);
            if !self.accepted(&body.transaction_id()).is_some_and(|record| record.is_final) {
                self.internal.proposals.insert(approval.proposal);
            }
        }
        self.internal.proposals.clone()
    }

    /// Takes over the events that were left on disk. Others may follow once their transactions are deep enough.
    fn load_unloaded(&mut self, accepted: AcceptedEvents) {
        let AcceptedEvents { events, mut transactions, .. } = accepted;
        for known in transactions.values_mut().filter_map(|unloaded| unloaded.proposal.as_mut()) {
            (known.approvals, known.partials) =
                (known.approvals * bit(self.me), known.partials * bit(self.me));
        }
        let due = self.chain.open.union(&self.chain.unseen).copied().collect();
        self.unloaded = UnloadedEvents { events, transactions, due };
    }

    /// Schedules the submission of parents that the chain does not hold. The wait gives the chain time to show them.
    fn miss_parents(&mut self) {
        let soon = Millis(self.now.monotonic.0.saturating_add(self.retry_after(0).0));
        let missing = self.parents.ids().filter(|id| !self.chain.accepted.contains_key(id));
        for id in missing.collect::<Vec<_>>() {
            self.parents.is_dropped(id, soon);
        }
    }

    /// Whether a promise for these events still binds this signer, because one of them has not ended. That event need
    /// not be known here.
    fn any_open(&self, events: &[EventKey]) -> bool {
        events.iter().any(|event| !self.has_ended(event))
    }

    pub(crate) fn load_approval(&mut self, approval: ApprovalRecord) {
        for event in &approval.events {
            if let Some(session) = self.sessions.get_mut(event) {
                session.proposals.insert(approval.proposal);
            }
        }
        let tracked = self.proposals.entry(approval.proposal);
        tracked.events = approval.events.clone();
        tracked.view = Some(approval.view);
        tracked.own = Some(approval);
    }

    pub(crate) fn load_body(&mut self, id: ProposalId, proposal: igra_tx::Proposal) {
        for event in &proposal.events {
            if let Some(session) = self.sessions.get_mut(event) {
                session.proposals.insert(id);
            }
        }
        self.proposals.adopt(id, proposal);
    }

    /// Takes the approvals of a certificate again. Their signatures are still valid.
    pub(crate) fn load_certificate(&mut self, approvals: Vec<Vec<u8>>, step: &mut Step) {
        for envelope in approvals {
            // An approval that was counted before, or that does not count any more, changes nothing.
            let _ = self.take_approval_envelope(envelope, step);
        }
    }

    /// Sends this signer's approvals and partials again. The outbox submits its transactions anyway.
    fn ask_again(&mut self, step: &mut Step) {
        for id in self.own_live_proposals() {
            self.send_approval(To::All, id, step);
            self.send_partial(To::All, id, step);
        }
        self.ask_for_waiting_signatures(step);
    }

    /// Asks for the signatures of certified proposals, if this signer may make promises now.
    pub(crate) fn ask_for_waiting_signatures(&mut self, step: &mut Step) {
        for id in self.own_live_proposals() {
            let Some(tracked) = self.proposals.get(&id) else { continue };
            let waits = tracked.certified && !tracked.partials.contains_key(&self.me);
            let body = tracked.body.as_ref().filter(|_| waits && !self.signing.contains_key(&id));
            if let Some(Ok(permit)) = body.map(|body| self.gate(body, Moment::Partial)) {
                self.ask_key(permit, step);
            }
        }
    }

    fn own_live_proposals(&self) -> Vec<ProposalId> {
        let mine = self.proposals.iter().filter(|(_, tracked)| tracked.own.is_some() && tracked.is_live());
        mine.map(|(id, _)| *id).collect()
    }
}
