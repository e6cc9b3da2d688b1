//! Asks the verifier again about waiting events, because a client that asked for a payment may have lost the right to
//! do so.
//!
//! This starts with each start of the signer and with each change of the policy, and covers a few events at a time. An
//! event that was known before is not paid until the verifier has answered for it.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Takes the verifier's good answer about a waiting event. A corrected policy may read another payment from the same
    /// evidence, for example with other decimals. That one replaces the first, unless somebody has approved the first.
    pub(crate) fn on_proven_again(&mut self, asked: EventKey, event: VerifiedEvent) -> Result<(), Ignored> {
        let differs = self.events.sessions.get(&asked).is_some_and(|session| session.event != event);
        if differs {
            self.set_unproven(&asked, Some("other_payment".to_owned()));
        }
        self.proof_is_judged(&asked);
        if !differs || self.facts().may_still_end(&asked) {
            return Err(Ignored::KnownEvent);
        }
        self.renew_proof(event, Some(self.setup.me))
    }

    /// Takes new evidence of a waiting payment whose old evidence is refused. A bridge's message cannot get a new id, so this
    /// is the only way to pay it after its validators were replaced.
    pub(crate) fn renew_proof(
        &mut self,
        event: VerifiedEvent,
        from: Option<MemberIndex>,
    ) -> Result<(), Ignored> {
        let (key, source, amount) = (event.payment.event, event.source.clone(), event.payment.amount);
        let is_refused = self
            .events
            .sessions
            .get(&key)
            .is_some_and(|known| known.objection.unproven.is_some() && known.event != event);
        if !is_refused || !self.events.waiting.contains(&key) || self.events.awaits_proof(&key) {
            return Err(Ignored::KnownEvent);
        }
        self.turns.forget(key);
        self.events.replace(event, from.is_none(), &mut self.out);
        self.out.note(Note::EventTaken { event: key, source, amount, from });
        self.set_unproven(&key, None);
        if from.is_none() {
            self.events.prove_after_change(&key, &self.setup, &mut self.out);
            self.announce(To::All, &key);
        }
        if !self.events.awaits_proof(&key) {
            self.proof_is_judged(&key);
        }
        Ok(())
    }

    /// Notes that the verifier has answered for a known event. Everything that waited for the answer goes on.
    pub(crate) fn proof_is_judged(&mut self, event: &EventKey) {
        if !self.events.note_judged(event) {
            return;
        }
        self.recheck(*event);
        // A signature that was promised before may have waited for this alone.
        let own: Vec<ProposalId> = self.facts().own_approvals(event).map(|tracked| tracked.id).collect();
        own.into_iter().for_each(|id| self.progress(id));
    }

    /// Records the verifier's present answer for a known event. None means that the evidence is good.
    pub(crate) fn set_unproven(&mut self, event: &EventKey, code: Option<String>) {
        self.object(*event, |objection| objection.unproven = code);
    }
}
