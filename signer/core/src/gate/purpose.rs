//! Checks what a proposal is for: that the policy allows its payments, or that there is a reason for its void.

use crate::{
    facts::{Facts, tracked::Tracked},
    parts::{events::session::Session, marks::is_mark},
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// Checks the purpose of a proposal: all its requests together, or the need for a sweep or consolidation.
    pub(crate) fn check_purpose(&self, proposal: &Proposal) -> Result<(), Refusal> {
        match proposal.kind {
            ProposalKind::Pay => return self.check_payments(proposal),
            ProposalKind::Void => return self.check_voids(&proposal.events),
            ProposalKind::Sweep if is_mark(proposal) => self.check_mark(proposal)?,
            ProposalKind::Sweep => self.check_sweep(proposal)?,
            ProposalKind::Consolidate if self.needs_consolidation() => {}
            ProposalKind::Consolidate => self.may_consolidate()?,
            // `check_transaction` checks that a migration pays the confirmed successor.
            ProposalKind::Migrate => {}
        }
        self.check_internal_fee(proposal)
    }

    /// Rechecks an approved proposal: no request has ended, or is vetoed, frozen, cancelled or no longer verifiable.
    pub(crate) fn recheck_purpose(&self, proposal: &Proposal) -> Result<(), Refusal> {
        match proposal.kind {
            ProposalKind::Pay => proposal
                .events
                .iter()
                .try_for_each(|event| {
                    self.refuse_ended(event)?;
                    if let Some(stop) = self.stop_of(event) {
                        return Err(Refusal::new(RefusalCode::Held, stop.code.as_str()));
                    }
                    let denial = self.proven(event)?.objection.denial();
                    denial
                        .map_or(Ok(()), |denial| Err(Refusal::new(RefusalCode::Policy, denial.code.as_str())))
                })
                .and_then(|()| self.check_lane(proposal)),
            ProposalKind::Void => self.check_voids(&proposal.events),
            ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => Ok(()),
        }
    }

    /// Checks that each request is allowed together with those before it. The refusal names all requests that are not.
    fn check_payments(&self, proposal: &Proposal) -> Result<(), Refusal> {
        let events = &proposal.events;
        if events.len() > usize::from(self.policy.rules.batch.most) {
            return Err(Refusal::new(RefusalCode::Policy, "batch"));
        }
        let mut beside = Beside { payments: Vec::new(), displaced: self.displaced_by(proposal) };
        let mut refused: Option<Refusal> = None;
        for event in events {
            match self.check_payment(event, &beside) {
                Ok(entry) => beside.payments.push(entry),
                Err(refusal) => match &mut refused {
                    Some(first) => first.events.push(*event),
                    None => refused = Some(refusal.about(event)),
                },
            }
        }
        refused.map_or(Ok(()), Err)?;
        if events.iter().any(|event| self.exit_form(event) != self.exit_form_of_all(events)) {
            return Err(Refusal::new(
                RefusalCode::Policy,
                "an exit cannot share a transaction with other payments",
            ));
        }
        self.check_lane(proposal)
    }

    /// The other requests whose approved or signed payments all share an input with the proposal. The chain accepts either
    /// the proposal or those payments, so they can use the same part of a spending limit.
    fn displaced_by(&self, proposal: &Proposal) -> BTreeSet<EventKey> {
        let may_pay = |tracked: &Tracked| {
            tracked.is(ProposalKind::Pay)
                && tracked.is_live()
                && (tracked.binds() || tracked.assembled.is_some())
        };
        let conflicts =
            |tracked: Tracked| tracked.body().is_some_and(|body| proposal.shares_input_with(body));
        let rivals = proposal.inputs.iter().flat_map(|coin| self.spending(&coin.outpoint));
        let rivals = rivals.filter(|tracked| tracked.binds() && may_pay(tracked));
        let others =
            rivals.flat_map(|tracked| tracked.events()).filter(|event| !proposal.events.contains(event));
        others.filter(|event| self.naming(event).filter(may_pay).all(conflicts)).copied().collect()
    }

    fn check_lane(&self, proposal: &Proposal) -> Result<(), Refusal> {
        if proposal.lane() != self.lane_of(&proposal.events) {
            return Err(Refusal::new(
                RefusalCode::Policy,
                "the transaction is not on the subnetwork (lane) that its source requires",
            ));
        }
        Ok(())
    }

    /// Checks that a request may be paid as a part of a transaction, and returns its spending-limit entry.
    pub(crate) fn check_payment(
        &self,
        event: &EventKey,
        beside: &Beside,
    ) -> Result<(EventKey, VolumeEntry), Refusal> {
        self.refuse_ended(event)?;
        if self.chain.link(event).is_some() {
            return Err(Refusal::new(
                RefusalCode::Accepted,
                "an accepted transaction already pays or voids the request",
            ));
        }
        let session = self.proven(event)?;
        match self.verdict_beside(event, beside).expect("an event with a session has a verdict") {
            Verdict::Allow => {}
            Verdict::Hold { denial, .. } => {
                return Err(Refusal::new(RefusalCode::Held, denial.code.as_str()));
            }
            Verdict::Deny { denial } if denial.code == DenialCode::DeadlinePassed => {
                return Err(Refusal::new(RefusalCode::Expired, denial.code.as_str()));
            }
            Verdict::Deny { denial } => {
                return Err(Refusal::new(RefusalCode::Policy, denial.code.as_str()));
            }
        }
        Ok((*event, VolumeEntry::of(&session.event, VolumeState::Reserved)))
    }

    fn check_voids(&self, events: &[EventKey]) -> Result<(), Refusal> {
        for event in events {
            self.refuse_ended(event)?;
            if R::holds(Rule::VoidReason) && self.void_reason(event).is_none() {
                return Err(Refusal::new(
                    RefusalCode::NoVoidReason,
                    "this signer sees no reason to void the request",
                )
                .about(event));
            }
        }
        Ok(())
    }

    /// The state of an open request, unless its evidence still waits to be verified again.
    pub(crate) fn proven(&self, event: &EventKey) -> Result<&Session, Refusal> {
        if self.events.cancelled.contains_key(event) {
            return Err(Refusal::new(RefusalCode::Policy, DenialCode::Cancelled.as_str()));
        }
        let session = self.events.sessions.get(event).filter(|_| !self.events.awaits_proof(event));
        session.ok_or_else(|| {
            Refusal::new(RefusalCode::UnknownEvent, "this signer has not verified the request")
        })
    }

    fn refuse_ended(&self, event: &EventKey) -> Result<(), Refusal> {
        if self.archive.has_ended(event) {
            return Err(Refusal::new(
                RefusalCode::Final,
                "a final transaction has paid or voided the request",
            ));
        }
        // This signer's signing records for the request are only on disk, so the anchor rule could not see them.
        if self.unloaded_with(event).is_some() {
            return Err(Refusal::new(
                RefusalCode::Accepted,
                "an accepted transaction already pays or voids the request",
            ));
        }
        // A disputed request may have ended in a gap, so this signer neither pays nor voids it.
        if self.events.disputed.contains_key(event) {
            return Err(Refusal::new(RefusalCode::Policy, DenialCode::Disputed.as_str()).about(event));
        }
        Ok(())
    }
}
