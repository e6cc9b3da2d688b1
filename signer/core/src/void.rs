//! Handles events that are not to be paid: the reasons that a member sees itself, and when it proposes a void.
//!
//! A void is a proposal for the event that pays only the group. Once it is final, the event can never be paid. The
//! anchor rule holds for a void as for a payment, so at most one of the two is ever in the chain.

mod lapsed;
mod reopen;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_tx::{EventKey, ProposalKind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Coordinator, Denial, DenialCode, Ignored, Note, Row, Step, UnixSeconds, Verdict, rules::Rules,
    tracked::TrackedProposal,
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

/// This signer's own objections to paying an event. They are recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Objection {
    pub cancelled: Option<Cancelled>,
    /// The code with which the verifier refused the evidence.
    pub unproven: Option<String>,
    pub contradicted: bool,
}

/// The order of an administrator that an event is never paid.
#[derive(
    Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema,
)]
pub struct Cancelled {
    /// The name of the administrator who asked for it.
    pub by: String,
    /// When that was, by this signer's clock.
    pub utc: UnixSeconds,
}

impl Objection {
    /// The objection that forbids a payment. Evidence for another payment does not, because the first one was good when
    /// it came.
    pub(crate) fn denial(&self) -> Option<Denial> {
        if let Some(Cancelled { by, utc }) = &self.cancelled {
            return Some(Denial::new(DenialCode::Cancelled, "cancel", format!("by {by}"), utc.0));
        }
        let code = self.unproven.as_ref()?;
        Some(Denial::new(DenialCode::Unproven, "sources", code, "a proof that verifies"))
    }
}

impl<R: Rules> Coordinator<R> {
    /// Why this signer would agree to a void of the event.
    pub(crate) fn void_reason(&self, event: &EventKey) -> Option<VoidReason> {
        let session = self.sessions.get(event)?;
        // A void would say that it was never paid.
        if self.history_hold(&session.event).is_some() {
            return None;
        }
        if session.objection.cancelled.is_some() {
            return Some(VoidReason::Cancelled);
        }
        // A wrong edit of the policy can be undone, but a void cannot, and a bridge's user has no second message.
        if session.event.evidence.is_of_bridge() {
            return None;
        }
        if self.deadline_of(&session.event, session.dates()).is_some_and(|deadline| self.now.utc > deadline) {
            return Some(VoidReason::DeadlinePassed);
        }
        // The source may have been renamed, and that can be undone.
        if !self.policy.sources.contains_key(&session.event.source) {
            return None;
        }
        // The verifier may not have answered yet since the source is back.
        if session.objection.unproven.is_some() && !self.awaits_proof(event) {
            return Some(VoidReason::Unproven);
        }
        if self.is_split(event) {
            return Some(VoidReason::Contradicted);
        }
        // The deadline was checked above, so it is left out here.
        let verdict =
            self.policy.verdict(&session.event, session.seen, true, &self.volumes, &[], self.now.utc);
        matches!(verdict, Verdict::Deny { .. }).then_some(VoidReason::Denied)
    }

    /// Whether this signer proposes a void by itself. If an approval holds coins and volume for the event, it must be
    /// cancelled, out of time, without a valid proof, or contradicted. A denial by this signer's own policy is not enough,
    /// because the policy of other members may differ. Any other event must have lapsed at a quorum.
    pub(crate) fn needs_void(&self, event: &EventKey) -> bool {
        // One approval is enough, because only a final transaction frees the member that gave it.
        let is_held = self.proposals.naming(event).any(|(_, tracked)| tracked.has_approvals());
        let pays_enough = |tracked: &TrackedProposal| {
            tracked.assembled.is_none_or(|transaction| !self.is_underpriced(&transaction))
        };
        if !is_held {
            return self.has_lapsed_at_quorum(event);
        }
        if self.is_certified(event, ProposalKind::Void, pays_enough) {
            return false;
        }
        match self.void_reason(event) {
            Some(VoidReason::Cancelled) => true,
            Some(VoidReason::DeadlinePassed) => !self.is_certified(event, ProposalKind::Pay, |_| true),
            // Members that see this do not raise the fee of the payment, so a payment that pays too little does not
            // count.
            Some(VoidReason::Unproven) => !self.is_certified(event, ProposalKind::Pay, pays_enough),
            Some(VoidReason::Contradicted) => !self.is_certified(event, ProposalKind::Pay, |_| true),
            Some(VoidReason::Denied) | None => false,
        }
    }

    /// Whether enough members approved a live proposal of this kind, so that it will be signed, as far as is known
    /// here.
    fn is_certified(
        &self,
        event: &EventKey,
        kind: ProposalKind,
        fits: impl Fn(&TrackedProposal) -> bool,
    ) -> bool {
        let quorum = usize::from(self.group.quorum().get());
        let of_kind = |tracked: &TrackedProposal| {
            fits(tracked) && tracked.body.as_ref().is_some_and(|body| body.kind == kind)
        };
        let live = self.proposals.naming(event).filter(|(_, tracked)| tracked.is_live() && of_kind(tracked));
        live.into_iter().any(|(_, tracked)| {
            let complete = tracked.certified || tracked.assembled.is_some();
            (complete || tracked.approvers(self.me).len() >= quorum) && !self.is_outspent(tracked)
        })
    }

    pub(crate) fn on_cancel(&mut self, event: EventKey, by: String, step: &mut Step) -> Result<(), Ignored> {
        if self.has_ended(&event) {
            return Err(Ignored::FinalEvent);
        }
        self.reload_event(&event, step);
        if !self.sessions.contains_key(&event) {
            return self.cancel_closed(event, by, step);
        }
        let cancelled = Cancelled { by, utc: self.now.utc };
        if self.set_cancelled(&event, Some(cancelled), step) { Ok(()) } else { Err(Ignored::Duplicate) }
    }

    /// Cancels a known event, on an order given here or at a signer whose records are taken over. Returns whether that
    /// is new.
    pub(crate) fn set_cancelled(
        &mut self,
        event: &EventKey,
        cancelled: Option<Cancelled>,
        step: &mut Step,
    ) -> bool {
        let Some((session, cancelled)) = self.sessions.get_mut(event).zip(cancelled) else { return false };
        if session.objection.cancelled.is_some() {
            return false;
        }
        step.note(Note::Cancelled { event: *event, by: cancelled.by.clone() });
        session.objection.cancelled = Some(cancelled);
        self.record_objection(event, step);
        true
    }

    /// Records the verifier's present answer for a known event. None means that the evidence is good.
    pub(crate) fn set_unproven(&mut self, event: &EventKey, code: Option<String>, step: &mut Step) {
        let Some(session) = self.sessions.get_mut(event) else { return };
        if session.objection.unproven == code {
            return;
        }
        session.objection.unproven = code;
        self.record_objection(event, step);
    }

    pub(crate) fn set_contradicted(&mut self, event: &EventKey, step: &mut Step) {
        let Some(session) = self.sessions.get_mut(event) else { return };
        if !std::mem::replace(&mut session.objection.contradicted, true) {
            self.contradicted.insert(*event);
            self.record_objection(event, step);
        }
    }

    fn record_objection(&mut self, event: &EventKey, step: &mut Step) {
        let Some(session) = self.sessions.get(event) else { return };
        step.writes.push(Row::objection(event, &session.objection));
        if self.waiting.contains(event) {
            self.waits(*event);
        }
        self.recheck(*event);
    }
}
