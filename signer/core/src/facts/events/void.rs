//! Handles events that are not to be paid: the reasons that a member sees itself, and when it proposes a void.
//!
//! A void is a proposal for the event that pays only the group. Once it is final, the event can never be paid. The
//! anchor rule holds for a void as for a payment, so at most one of the two is ever in the chain.

use serde::Serialize;

use crate::{
    facts::{Facts, tracked::Tracked},
    prelude::*,
};

/// Why a member agrees that an event is never paid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum VoidReason {
    /// This member's administrator cancelled it.
    Cancelled,
    /// The event's deadline passed.
    DeadlinePassed,
    /// The verifier does not accept the event's evidence any more.
    Unproven,
    /// Members hold different payments of the event, and none can get a quorum.
    Contradicted,
    /// This member's policy denies the event, and waiting does not help.
    Denied,
}

impl<R: Rules> Facts<'_, R> {
    /// Why this signer would agree to a void of the event.
    pub(crate) fn void_reason(&self, event: &EventKey) -> Option<VoidReason> {
        self.void_reason_or(event, |event| {
            let verdict = self.policy.rules.verdict(event, &self.policy.volumes, &[], self.setup.now.utc);
            matches!(verdict, Verdict::Deny { .. }).then_some(VoidReason::Denied)
        })
    }

    /// The same, but `by_policy` decides about a request against which nothing else speaks.
    fn void_reason_or(
        &self,
        event: &EventKey,
        by_policy: impl FnOnce(&VerifiedEvent) -> Option<VoidReason>,
    ) -> Option<VoidReason> {
        // A void would say that it was never paid.
        if self.may_be_paid_unseen(event) {
            return None;
        }
        let Some(session) = self.events.sessions.get(event).filter(|it| it.objection.cancelled.is_none())
        else {
            return self.events.is_open(event).then_some(VoidReason::Cancelled);
        };
        // A wrong edit of the policy can be undone, but a void cannot, and a bridge's user has no second message.
        if session.event.evidence.is_of_bridge() {
            return None;
        }
        if self.is_past_deadline(session) {
            return Some(VoidReason::DeadlinePassed);
        }
        // The source may have been renamed, and that can be undone.
        if !self.policy.rules.sources.contains_key(&session.event.source) {
            return None;
        }
        // The verifier may not have answered yet since the source is back.
        if session.objection.unproven.is_some() && !self.events.awaits_proof(event) {
            return Some(VoidReason::Unproven);
        }
        if self.is_split(event) {
            return Some(VoidReason::Contradicted);
        }
        by_policy(&session.event)
    }

    /// Whether this signer proposes a void by itself. If an approval holds coins and volume for the event, it must be
    /// cancelled, out of time, without a valid proof, or contradicted. A denial by this signer's own policy is not enough,
    /// because the policy of other members may differ. Any other event must have lapsed at a quorum.
    pub(crate) fn needs_void(&self, event: &EventKey) -> bool {
        // One approval is enough, because only a final transaction frees the member that gave it.
        let is_held = self.approved_for(event).next().is_some();
        let pays_enough = |tracked: &Tracked| {
            tracked.assembled.is_none_or(|transaction| !self.is_underpriced(&transaction))
        };
        if !is_held {
            return self.has_lapsed_at_quorum(event);
        }
        if self.is_certified(event, ProposalKind::Void, pays_enough) {
            return false;
        }
        match self.void_reason_or(event, |_| None) {
            Some(VoidReason::Cancelled) => true,
            Some(VoidReason::DeadlinePassed | VoidReason::Contradicted) => {
                // A stopped payment gets no partials, however many members approved it.
                let is_stopped = self.stop_of(event).is_some();
                !self.is_certified(event, ProposalKind::Pay, |tracked| {
                    !is_stopped || tracked.assembled.is_some()
                })
            }
            // Members that see this do not raise the fee of the payment, so a payment that pays too little does not
            // count.
            Some(VoidReason::Unproven) => !self.is_certified(event, ProposalKind::Pay, pays_enough),
            Some(VoidReason::Denied) | None => false,
        }
    }

    /// Whether enough members approved a live proposal of this kind, so that it will be signed, as far as is known
    /// here.
    pub(crate) fn is_certified(
        &self,
        event: &EventKey,
        kind: ProposalKind,
        fits: impl Fn(&Tracked) -> bool,
    ) -> bool {
        self.naming(event).filter(|tracked| tracked.is(kind) && self.can_succeed(tracked)).any(|tracked| {
            let complete = tracked.is_certified() || tracked.assembled.is_some();
            let approvals = tracked.approvals.len() + usize::from(tracked.own.is_some());
            (complete || approvals >= self.setup.quorum()) && fits(&tracked)
        })
    }
}
