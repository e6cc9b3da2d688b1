//! Decides whether this signer has a reason to void a request, and when it proposes the void.
//!
//! A void is a proposal that names the request and pays only the group. Once it is final, the request can never be
//! paid. The anchor rule applies to a void as to a payment, so at most one of the two is ever in the chain.

use serde::Serialize;

use crate::{
    facts::{Facts, tracked::Tracked},
    prelude::*,
};

/// Why a member agrees to void a payment request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum VoidReason {
    Cancelled,
    DeadlinePassed,
    /// The verifier no longer accepts the request's evidence, such as its signatures.
    Unproven,
    /// Members received different payments under the request's id, and none can get a quorum.
    Contradicted,
    /// This member's policy denies the request, and waiting does not help.
    Denied,
}

impl<R: Rules> Facts<'_, R> {
    pub(crate) fn void_reason(&self, event: &EventKey) -> Option<VoidReason> {
        self.void_reason_or(event, |event| {
            let verdict =
                self.policy.rules.verdict(event, &self.policy.volumes, &Beside::NOTHING, self.setup.now.utc);
            matches!(verdict, Verdict::Deny { .. }).then_some(VoidReason::Denied)
        })
    }

    /// The reason to void a request. `by_policy` decides if no other reason applies.
    fn void_reason_or(
        &self,
        event: &EventKey,
        by_policy: impl FnOnce(&VerifiedEvent) -> Option<VoidReason>,
    ) -> Option<VoidReason> {
        // A void would claim that the request was never paid.
        if self.may_be_paid_unseen(event) {
            return None;
        }
        let Some(session) = self.events.sessions.get(event).filter(|it| it.objection.cancelled.is_none())
        else {
            return self.events.is_open(event).then_some(VoidReason::Cancelled);
        };
        // A wrong policy edit can be undone, but a void cannot, and a bridge's user cannot send a new request.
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
        // The objection may be stale: the source may have been restored, and the evidence not yet verified again.
        if session.objection.unproven.is_some() && !self.events.awaits_proof(event) {
            return Some(VoidReason::Unproven);
        }
        if self.is_split(event) {
            return Some(VoidReason::Contradicted);
        }
        by_policy(&session.event)
    }

    /// Whether this signer proposes a void itself. A request with a *live* approval (its proposal may still become
    /// final), which reserves UTXOs and spending limit, must be cancelled, expired, no longer verifiable, or known with
    /// different payments under its id. A denial by this signer's policy is not enough, because other members' policies
    /// may differ. Any other request must have lapsed at a quorum.
    pub(crate) fn needs_void(&self, event: &EventKey) -> bool {
        // One approval is enough, because only a final transaction releases the approving member from the anchor rule.
        let is_held = self.approved_for(event).next().is_some();
        let pays_enough = |tracked: &Tracked| {
            tracked.assembled.is_none_or(|transaction| !self.needs_fee_bump(&transaction))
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
                // A vetoed or frozen payment gets no partial signatures, however many members approved it.
                let is_stopped = self.stop_of(event).is_some();
                !self.is_certified(event, ProposalKind::Pay, |tracked| {
                    !is_stopped || tracked.assembled.is_some()
                })
            }
            // Members that reject the evidence approve no fee bump, so a payment with too low a fee does not count.
            Some(VoidReason::Unproven) => !self.is_certified(event, ProposalKind::Pay, pays_enough),
            Some(VoidReason::Denied) | None => false,
        }
    }

    /// Whether a quorum is known to have approved a live proposal of this kind, so that it will be signed.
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
