//! Restores a coordinator from the database, with its signing records, and repeats every effect that is still needed.

use std::mem::take;

use crate::{
    coordinator::Coordinator,
    parts::{
        audit::Audit,
        chain::Chain,
        clock::Clock,
        events::{Events, unloaded::UnloadedEvents},
        gaps::Gaps,
        marks::{Marks, is_mark},
        outbox::Outbox,
        peers::Peers,
        policy::PolicyInForce,
        proposals::Proposals,
        readiness::Readiness,
        rulings::Rulings,
        signing_records::{SigningRecords, parents::ParentTransactions},
        turns::Turns,
    },
    prelude::*,
};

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
    #[doc(hidden)]
    pub fn restore_under(
        group: Group,
        me: MemberIndex,
        policy: Policy,
        timing: Timing,
        mut records: Records,
        warnings: StoreWarnings,
        now: Now,
    ) -> (Self, Step) {
        let mut coordinator = Self::from_records(Setup::new(group, me, timing, now), policy, &mut records);
        coordinator.clock.note_wall_clock(now);
        coordinator.join_parts(&mut records);
        coordinator.load_signing_records(&mut records);
        coordinator.update_is_migrating();
        coordinator.quarantine_at_start(warnings, records.is_behind);
        coordinator.count_hellos();
        coordinator.events.reverification.begin_again();
        coordinator.follow_policy();
        coordinator.resend_signing_records();
        coordinator.advance(true);
        coordinator.begin_audit();
        coordinator.write_audit();
        let step = coordinator.out.finish(None);
        (coordinator, step)
    }

    fn from_records(setup: Setup<R>, policy: Policy, records: &mut Records) -> Self {
        let (mut out, mut archive) =
            (Out::default(), records.journal.take().map(Archive::of).unwrap_or_default());
        out.enter_epoch(records.epoch.saturating_add(1));
        out.write_all(records.repairs.drain(..).map(|row| archive.keep(row)));
        Self {
            events: Events::restore(records, &archive, setup.now.monotonic),
            policy: PolicyInForce::restore(policy, records.baseline.take(), take(&mut records.source_names)),
            rulings: Rulings::restore(records, setup.group.id()),
            chain: Chain::restore(take(&mut records.chain), records.cursor, records.settled_below),
            gaps: Gaps::restore(records),
            proposals: Proposals::default(),
            signing_records: SigningRecords::default(),
            marks: Marks::restore(records.mark),
            outbox: Outbox::default(),
            peers: Peers::restore(take(&mut records.equivocations)),
            readiness: Readiness::restore(records, &setup, &mut out),
            turns: Turns::default(),
            clock: Clock::default(),
            audit: Audit::restore(records),
            setup,
            out,
            archive,
        }
    }

    /// Restores the state that one part derives from another.
    fn join_parts(&mut self, records: &mut Records) {
        let Self { events, chain, archive, .. } = self;
        events.recent.recall_ended(chain.latest_final().flat_map(events_of), archive);
        events.unloaded =
            UnloadedEvents::restore(take(&mut records.accepted), &chain.accepted, self.setup.me);
        chain.open.union(&chain.unseen).for_each(|(daa_score, id)| events.unloaded.plan(*daa_score, *id));
        for event in Vec::from_iter(events.sessions.keys().chain(events.cancelled.keys()).copied()) {
            self.proposals.open_round(event);
            if chain.link(&event).is_none() {
                events.wait(event);
            }
        }
        self.recall_spent();
        self.policy.restore_volumes(take(&mut records.volumes));
    }

    /// Loads the signing records that still bind this signer, with their proposals and signed transactions.
    fn load_signing_records(&mut self, records: &mut Records) {
        self.signing_records.skip_to(records.last_promise.max(self.readiness.past.promise));
        self.signing_records.parents =
            ParentTransactions::restore(take(&mut records.parents), &self.chain.view.own);
        let internal = self.live_internals(records);
        for approval in take(&mut records.approvals).into_values() {
            if self.any_open(&approval.events) || internal.contains(&approval.proposal) {
                self.load_approval(approval);
            }
        }
        for (id, proposal) in take(&mut records.proposals) {
            if self.any_open(&proposal.events) || internal.contains(&id) {
                self.proposals.adopt(id, proposal);
            }
        }
        let dead = records.dead.iter().filter(|(id, _)| self.proposals.by_id.contains_key(id));
        dead.for_each(|(id, by)| self.signing_records.set_dead(*id, *by));
        take(&mut records.partials)
            .into_values()
            .for_each(|partial| self.signing_records.load_partial(partial));
        take(&mut records.outbox).into_iter().for_each(|(id, record)| self.load_signed(id, record));
        // Delay the resubmission of parent transactions, so that the Kaspa node has time to report them as accepted.
        let dropped =
            self.signing_records.parents.by_id.keys().filter(|id| !self.chain.accepted.contains_key(id));
        for id in Vec::from_iter(dropped.copied()) {
            self.signing_records.parents.note_dropped(id, self.setup.retry_at(0));
        }
        for (id, certificate) in take(&mut records.certificates) {
            if self.proposals.by_id.contains_key(&id) {
                self.signing_records.load_certificate(&id);
                self.load_certificate(certificate.approvals);
            }
        }
    }

    /// The sweeps, consolidations and migrations that this signer approved and that can still become final. Also counts
    /// the fees of all such approved proposals that no final transaction has ruled out.
    fn live_internals(&mut self, records: &Records) -> BTreeSet<ProposalId> {
        let mut live = BTreeSet::new();
        for approval in records.approvals.values().filter(|approval| approval.events.is_empty()) {
            let Some(body) = records.proposals.get(&approval.proposal) else { continue };
            if records.dead.contains_key(&approval.proposal) {
                self.out.write(Row::no_live_approval(approval.promise));
                continue;
            }
            let fee = self.facts().capped_fee(body);
            self.signing_records.count_fee(approval, fee, is_mark(body));
            if !self.facts().accepted(&body.transaction_id()).is_some_and(|record| record.is_final) {
                live.insert(approval.proposal);
            }
        }
        live
    }

    /// Whether a signing record for these requests still binds this signer, because one of them is not yet `paid` or
    /// `void`. This signer need not know that request.
    fn any_open(&self, events: &[EventKey]) -> bool {
        events.iter().any(|event| !self.archive.has_ended(event))
    }

    pub(crate) fn load_approval(&mut self, approval: ApprovalRecord) {
        self.proposals.set_view(approval.proposal, approval.view);
        self.signing_records.load_approval(approval);
    }

    /// Loads a signed transaction into the outbox. It is submitted even if this signer did not approve it, and the
    /// partial signatures of other members completed it.
    pub(crate) fn load_signed(&mut self, transaction: TransactionId, record: OutboxRecord) {
        let (id, proposal) = (record.proposal, &record.transaction.proposal);
        if !self.proposals.by_id.contains_key(&id) && self.any_open(&proposal.events) {
            self.proposals.adopt(id, proposal.clone());
        }
        if self.proposals.by_id.contains_key(&id) {
            self.proposals.set_assembled(id, transaction);
            self.outbox.add(transaction, record, self.setup.now.monotonic, &self.setup.group);
        }
    }

    /// Loads a quorum's stored approvals. Their signatures are still valid.
    pub(crate) fn load_certificate(&mut self, approvals: Vec<Vec<u8>>) {
        for envelope in approvals {
            // An approval that was counted before, or that does not count any more, changes nothing.
            let _ = self.on_approval_envelope(envelope);
        }
    }
}
