//! Decides whether a request is allowed, held or denied, from the policy, its deadline and the payment history.
//!
//! A request keeps the earliest deadline that any policy gave it. After a deadline a client may request the payment
//! under a new id, so a later policy must not make the old id payable again. A bridge message cannot get a new id, and
//! follows the present policy.

use crate::{
    facts::{Facts, tracked::Tracked},
    parts::events::session::Dates,
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    pub(crate) fn verdict_on(&self, event: &EventKey) -> Option<Verdict> {
        self.verdict_beside(event, &Beside::NOTHING)
    }

    /// The verdict on a request as a part of a transaction. The deadline applies only
    /// while this signer has approved no payment that may still become final. A cancel or rejected evidence always
    /// applies.
    pub(crate) fn verdict_beside(&self, event: &EventKey, beside: &Beside) -> Option<Verdict> {
        let session = self.events.sessions.get(event)?;
        if let Some(denial) = self.events.doubt(event) {
            return Some(Verdict::Deny { denial });
        }
        if let Some(denial) = session.objection.denial() {
            return Some(Verdict::Deny { denial });
        }
        // A proposal that can never become final (is *dead*) does not count.
        let pays = |tracked: &Tracked| tracked.is_live() && tracked.is(ProposalKind::Pay);
        let approved = self.own_approvals(event).any(|tracked| pays(&tracked));
        Some(self.evaluate_policy(&session.event, session.dates(), approved, beside, self.setup.now.utc))
    }

    /// Whether a payment proposal must wait until the evidence of one of its requests is verified again.
    pub(crate) fn awaits_proofs(&self, proposal: &Proposal) -> bool {
        proposal.kind == ProposalKind::Pay
            && proposal.events.iter().any(|event| self.events.awaits_proof(event))
    }

    /// The time until which a request may get its first approval.
    pub(crate) fn deadline_of(&self, event: &VerifiedEvent, dates: Dates) -> Option<UnixSeconds> {
        let kept = dates.deadline.filter(|_| !event.evidence.is_of_bridge());
        self.policy.rules.deadline(event, dates.seen).into_iter().chain(kept).min()
    }

    /// Holds a request whose deadline has passed by one clock and not by the other. It is neither paid nor voided.
    fn held_by_clocks(&self, event: &VerifiedEvent, dates: Dates) -> Option<Verdict> {
        let latest = self.setup.latest;
        let deadline = self.deadline_of(event, dates).filter(|deadline| latest > *deadline)?;
        let denial = Denial::new(DenialCode::ClocksDisagree, "deadline", latest.0, deadline.0);
        Some(Verdict::Hold { denial, until: None })
    }

    /// The policy's verdict under the stored deadline. A request that may have been paid in a gap is held instead,
    /// unless the policy denies it before its deadline.
    pub(crate) fn evaluate_policy(
        &self,
        event: &VerifiedEvent,
        dates: Dates,
        approved: bool,
        beside: &Beside,
        now: UnixSeconds,
    ) -> Verdict {
        if let Some(denial) = (!approved).then(|| self.duplicate_of_other_source(event)).flatten() {
            return Verdict::Deny { denial };
        }
        let verdict = self.policy.rules.verdict(event, &self.policy.volumes, beside, now);
        let is_denied = matches!(verdict, Verdict::Deny { .. });
        let passed = self.deadline_of(event, dates).filter(|deadline| now > *deadline);
        let doubt = match passed {
            Some(_) if !approved => self.history_hold_after_deadline(Some(event)),
            Some(_) | None => self.history_hold(event).filter(|_| !is_denied),
        };
        if let Some(denial) = doubt {
            return Verdict::Hold { denial, until: None };
        }
        let is_ruled_out = is_denied && verdict.code() != Some(DenialCode::VolumeExceeded);
        match passed.filter(|_| !approved && !is_ruled_out) {
            Some(deadline) => Verdict::Deny { denial: Denial::deadline_passed(now, deadline) },
            None if is_denied => verdict,
            None => {
                let is_late = |policy: &Policy| {
                    !approved && policy.deadline(event, dates.seen).is_some_and(|last| now > last)
                };
                let by_baseline = || self.held_by_previous_policy(event, is_late, beside, now);
                let by_volume = (verdict != Verdict::Allow).then_some(verdict);
                self.held_by_veto_or_tier(event, dates.seen, now)
                    .or(by_volume)
                    .or_else(|| self.held_by_clocks(event, dates).filter(|_| !approved))
                    .or_else(by_baseline)
                    .or_else(|| self.held_as_surplus(&event.payment, approved, beside))
                    .unwrap_or(Verdict::Allow)
            }
        }
    }
}
