//! Approves and signs a proposal, and combines the signatures. Each signing record is durable before a peer can see it.
//!
//! If quorum and threshold are equal, the partial signature is made first and kept in memory. It is then written in one
//! batch with the approval, the proposal and the spending-limit reservation, and the approval carries it. If the quorum
//! is larger, the approval comes first, and the partial signature follows once a quorum's approvals (a *certificate*)
//! are durable.

use igra_tx::{combine, verify_partial};

use crate::{
    coordinator::Coordinator,
    facts::tracked::Tracked,
    gate::permit::{Permit, SigningStage},
    prelude::*,
};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn begin_approval(&mut self, permit: Permit) {
        // The payments count against the spending limits from now on. Otherwise two requests that wait for their
        // signatures could both use the same remaining amount.
        if permit.proposal().kind == ProposalKind::Pay && R::holds(Rule::Reserve) {
            let sessions =
                permit.proposal().events.iter().filter_map(|event| self.events.sessions.get(event));
            sessions.for_each(|session| self.policy.reserve(&session.event));
        }
        match self.setup.signs_at_once() {
            true => self.signing_records.ask_key(permit, &mut self.out),
            false => self.record_approval(permit, None),
        }
    }

    /// Stores this member's new partial signature, if it is valid and the proposal still passes the gate.
    pub(crate) fn on_signed(&mut self, partial: Partial) -> Result<(), Ignored> {
        let id = partial.proposal;
        let moment = self.signing_records.take_signature_request(&id)?;
        let proposal =
            self.facts().tracked(&id).and_then(|tracked| tracked.body()).ok_or(Ignored::FinalEvent)?;
        // An invalid partial signature means that the key may not be this member's.
        let verified = match partial.member == self.setup.me {
            true => verify_partial(&self.setup.group, proposal, &partial).map_err(|error| error.to_string()),
            false => Err("it belongs to another member".to_owned()),
        };
        if let Err(reason) = verified {
            self.raise_alarm(Alarm::OwnPartialBad { proposal: id, reason });
            self.free_events_of(&id);
            return Err(Ignored::BadPartial);
        }
        match self.facts().gate(proposal, moment) {
            Ok(permit) if moment == SigningStage::Partial => self.record_partial(permit, partial),
            Ok(permit) => self.record_approval(permit, Some(partial)),
            Err(refusal) => {
                self.free_events_of(&id);
                return Err(ignored_for(refusal.code));
            }
        }
        Ok(())
    }

    /// Halts this signer. Its key can sign every proposal that passes the gate, so the fault is in this signer.
    pub(crate) fn on_sign_failed(&mut self, id: ProposalId, reason: String) -> Result<(), Ignored> {
        self.signing_records.take_signature_request(&id)?;
        self.raise_alarm(Alarm::SignFailed { proposal: id, reason });
        self.free_events_of(&id);
        Ok(())
    }

    /// Writes the approval in one batch, and then sends it.
    fn record_approval(&mut self, permit: Permit, partial: Option<Partial>) {
        let (approval, proposal) =
            self.signing_records.approve(permit, partial, &self.setup, &mut self.archive, &mut self.out);
        self.keep_parents(&proposal);
        match proposal.kind {
            ProposalKind::Pay => self.policy.write_reservations(&proposal.events, &mut self.out),
            ProposalKind::Migrate => self.readiness.set_migrating(true),
            ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep => {}
        }
        if proposal.kind.names_events() {
            self.turns.views.progress();
        } else {
            let fee = self.facts().capped_fee(&proposal);
            self.signing_records.count_fee(&approval, fee, crate::parts::marks::is_mark(&proposal));
        }
        let ApprovalRecord { proposal: id, events, promise, .. } = approval;
        events.iter().for_each(|event| self.events.set_blocked(event, None));
        self.out.note(Note::Approved { kind: proposal.kind, events, proposal: id, promise });
        self.send_approval(To::All, id);
        self.progress(id);
    }

    pub(crate) fn progress(&mut self, id: ProposalId) {
        self.certify(id);
        self.assemble(id);
    }

    /// Writes a certificate and asks for the signature, once a quorum has approved, this signer included.
    fn certify(&mut self, id: ProposalId) {
        let Some(tracked) = self.facts().tracked(&id).filter(|_| !self.setup.signs_at_once()) else { return };
        let quorum = self.setup.quorum() - usize::from(!R::holds(Rule::Quorum));
        if tracked.own_under(self.setup.config).is_none() || tracked.approvals.len() + 1 < quorum {
            return;
        }
        let Some(permit) = self.permit_for_partial(&tracked) else { return };
        // An older certificate may be there, if this signer could not sign when it was written.
        if !tracked.is_certified() {
            let approvals =
                tracked.approvals.values().take(quorum - 1).map(|promise| promise.envelope.clone());
            let record = CertificateRecord { approvals: approvals.collect() };
            self.signing_records.certify(id, &record, &mut self.out);
            self.out.send(
                To::All,
                &Message::Certificate(Certificate { proposal: id, approvals: record.approvals }),
            );
        }
        self.signing_records.ask_key(permit, &mut self.out);
    }

    /// Combines m partial signatures into the signed transaction, which is stored in the outbox before its submission.
    fn assemble(&mut self, id: ProposalId) {
        let is_due = |tracked: &Tracked| {
            tracked.is_live()
                && tracked.assembled.is_none()
                && tracked.signers().len() >= usize::from(self.setup.group.threshold().needed())
        };
        let Some(tracked) = self.facts().tracked(&id).filter(is_due) else { return };
        let Some(proposal) = tracked.body().filter(|body| !self.facts().is_stopped(body)) else { return };
        let mut partials = tracked.partials.clone();
        partials.extend(tracked.own_partial().map(|own| (self.setup.me, own.clone())));
        let transaction = match combine(&self.setup.group, proposal, &partials) {
            Ok(transaction) => transaction,
            Err(error) => {
                return self.raise_alarm(Alarm::CombineFailed { proposal: id, reason: error.to_string() });
            }
        };
        let (events, name, first) =
            (proposal.events.clone(), transaction.id(), self.facts().first_submission(tracked.view));
        match proposal.kind.names_events() {
            true => self.turns.note_signed(self.setup.now.monotonic),
            false => self.turns.recheck_all(),
        }
        let record = OutboxRecord { proposal: id, transaction };
        self.out.write(Row::outbox(&name, &record));
        self.out.note(Note::Assembled { events: events.clone(), proposal: id, transaction: name });
        self.proposals.set_assembled(id, name);
        self.chain.set_in_flight(None);
        self.outbox.add(name, record, first, &self.setup.group);
        events.into_iter().for_each(|event| self.recheck(event));
    }

    /// Resumes the proposals that a halt, veto or freeze has blocked.
    pub(crate) fn resume_proposals(&mut self) {
        self.ask_for_waiting_signatures();
        Vec::from_iter(self.proposals.by_id.keys().copied()).into_iter().for_each(|id| self.progress(id));
    }

    /// Requests the partial signatures of approved proposals that have a certificate, if the gate allows them now.
    pub(crate) fn ask_for_waiting_signatures(&mut self) {
        for id in Vec::from_iter(self.signing_records.own.keys().copied()) {
            let certified = self.facts().tracked(&id).filter(Tracked::is_certified);
            if let Some(permit) = certified.and_then(|tracked| self.permit_for_partial(&tracked)) {
                self.signing_records.ask_key(permit, &mut self.out);
            }
        }
    }

    fn record_partial(&mut self, permit: Permit, partial: Partial) {
        let id = partial.proposal;
        self.signing_records.sign(permit, partial, &mut self.archive, &mut self.out);
        self.send_partial(To::All, id);
        self.progress(id);
    }

    /// The permit for this signer's partial signature, if that is neither made nor requested yet.
    fn permit_for_partial(&self, tracked: &Tracked) -> Option<Permit> {
        let is_missing = tracked.is_live() && tracked.own_partial().is_none() && !tracked.is_asked;
        self.facts().gate(tracked.body().filter(|_| is_missing)?, SigningStage::Partial).ok()
    }
}

/// Why a signature is thrown away, if the gate refuses it with this code.
fn ignored_for(code: RefusalCode) -> Ignored {
    use RefusalCode::*;
    match code {
        Stopped | Starting | Predecessor | Quarantined | Moved => Ignored::Stopped,
        Final | Accepted => Ignored::FinalEvent,
        Anchor => Ignored::NothingToSign,
        UnknownEvent | Expired | Policy | Held | Check | Spent | SameTransaction | NodeNotSynced
        | NoVoidReason | Tags | Reserved => Ignored::Denied,
    }
}
