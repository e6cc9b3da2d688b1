//! Exchanges evidence with members that received a different payment under the same request id.

use crate::{coordinator::Coordinator, parts::events::session::PeerPayment, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Records that a member has a different payment for a known request. This signer has verified its evidence.
    pub(crate) fn note_other_payment(
        &mut self,
        event: &EventKey,
        from: MemberIndex,
        payload: PayloadHash,
        evidence: &Evidence,
    ) {
        let Some(session) = self.events.sessions.get(event) else { return };
        let now = self.setup.now.monotonic;
        let answered = session.peer_payments.get(&from).and_then(|other| other.answered);
        let is_due = answered.is_none_or(|at| at.plus(self.setup.timing.catch_up) <= now);
        let answered = if is_due { Some(now) } else { answered };
        self.events.set_peer_payment(
            event,
            from,
            PeerPayment { payload, evidence: evidence_hash(evidence), answered },
        );
        if is_due {
            self.announce(To::Member(from), event);
        }
        self.recheck(*event);
    }

    /// Records that a member has the same payment. This matters only if other members have a different one.
    pub(crate) fn note_same_payment(&mut self, event: &EventKey, from: MemberIndex) {
        let Some(session) = self.events.sessions.get(event) else { return };
        if session.objection.contradicted {
            let (payload, evidence) = (session.event.payment.payload, evidence_hash(&session.event.evidence));
            self.events.set_peer_payment(event, from, PeerPayment { payload, evidence, answered: None });
            self.recheck(*event);
        }
    }

    /// A member that sees no reason for a void may have missed this signer's evidence, although its own has arrived.
    pub(crate) fn show_contradictions(&mut self, to: MemberIndex, void: &ProposalId) {
        let mut events =
            self.facts().tracked(void).and_then(|it| Some(it.body()?.events.clone())).unwrap_or_default();
        events.retain(|event| self.facts().is_split(event));
        events.iter().for_each(|event| self.announce(To::Member(to), event));
    }

    /// Sends the evidence of *contradicted* requests (different payments under one id) to members whose payment is
    /// unknown. A member with another payment responds with its evidence. Each exchange covers some of the requests,
    /// and the next one continues after them.
    pub(crate) fn ask_for_other_payments(&mut self) {
        self.events.prune_contradicted();
        for event in self.peers.catch_up.next_contradicted(&self.events.contradicted) {
            for member in self.facts().unreported_members(&event) {
                self.announce(To::Member(member), &event);
            }
        }
    }
}
