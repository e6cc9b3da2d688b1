//! Asks the verifier again about waiting events, because a client that asked for a payment may have lost the right to
//! do so.
//!
//! This starts with each start of the signer and with each change of the policy, and covers a few events at a time. An
//! event that was known before is not paid until the verifier has answered for it.

use std::collections::BTreeMap;

use igra_group::MemberIndex;
use igra_tx::{EventKey, Proposal, ProposalId, ProposalKind};

use crate::{
    Coordinator, Effect, Evidence, Ignored, Millis, Note, Row, Step, To, VerifiedEvent, intake::hash,
    rules::Rules,
};

// Events that the verifier is asked about at one time.
const MAX_ASKED: usize = 32;
// How long to wait for an answer. After that, the verifier is asked about other events first, and then about this one
// again.
const PATIENCE: Millis = Millis(30_000);
const FIRST: EventKey = EventKey::from_bytes([0; 32]);

/// The progress of asking the verifier again.
#[derive(Clone, Debug, Default)]
pub(crate) struct Proofs {
    /// The number of the present round. Each session knows the round in which its evidence was judged last.
    pub round: u64,
    /// Questions without an answer, by the hash of the evidence.
    asked: BTreeMap<[u8; 32], (EventKey, Millis)>,
    /// The next event to ask about.
    next: Option<EventKey>,
    /// The first event that was passed over. Asking starts again from there.
    missed: Option<EventKey>,
    /// When the policy changed last in this process.
    changed: Option<Millis>,
}

impl Proofs {
    /// Starts a new round for all waiting events, because other clients may be allowed to ask for payments now.
    pub(crate) fn begin_again(&mut self) {
        *self = Self { round: self.round + 1, next: Some(FIRST), ..Self::default() };
    }

    pub(crate) fn policy_changed(&mut self, now: Millis) {
        self.begin_again();
        self.changed = Some(now);
    }

    /// Removes the open question about this evidence, and returns its event.
    pub(crate) fn take_answer(&mut self, evidence: &[u8; 32]) -> Option<EventKey> {
        self.asked.remove(evidence).map(|(event, _)| event)
    }

    fn miss(&mut self, event: EventKey) {
        self.missed = Some(self.missed.map_or(event, |first| first.min(event)));
    }

    /// Gives up on late answers. The verifier is asked about these events again after the others.
    fn give_up(&mut self, now: Millis) {
        let lapsed = |since: Millis| since.0.saturating_add(PATIENCE.0) <= now.0;
        let late: Vec<EventKey> =
            self.asked.values().filter(|(_, since)| lapsed(*since)).map(|(event, _)| *event).collect();
        self.asked.retain(|_, (_, since)| !lapsed(*since));
        late.into_iter().for_each(|event| self.miss(event));
    }
}

impl<R: Rules> Coordinator<R> {
    /// Whether the verifier has yet to say if an event is still proven.
    pub(crate) fn awaits_proof(&self, event: &EventKey) -> bool {
        self.sessions.get(event).is_some_and(|session| session.proof_round != self.proofs.round)
    }

    /// Whether a payment has to wait for the verifier.
    pub(crate) fn awaits_proofs(&self, proposal: &Proposal) -> bool {
        proposal.kind == ProposalKind::Pay && proposal.events.iter().any(|event| self.awaits_proof(event))
    }

    /// Asks about the next waiting events; the rest follows with the answers.
    pub(crate) fn ask_for_proofs(&mut self, step: &mut Step) {
        let now = self.now.monotonic;
        self.proofs.give_up(now);
        let Some(from) = self.proofs.next.or_else(|| self.proofs.missed.take()) else { return };
        let is_asked = |event: &EventKey| self.proofs.asked.values().any(|(asked, _)| asked == event);
        let mut open =
            self.waiting.range(from..).filter(|event| self.awaits_proof(event) && !is_asked(event));
        let room = MAX_ASKED.saturating_sub(self.proofs.asked.len());
        let events: Vec<EventKey> = open.by_ref().take(room).copied().collect();
        let next = open.next().copied();
        self.proofs.next = next.or_else(|| self.proofs.missed.take());
        events.into_iter().for_each(|event| self.ask_for_proof(event, step));
    }

    fn ask_for_proof(&mut self, event: EventKey, step: &mut Step) {
        let Some(session) = self.sessions.get(&event) else { return };
        let evidence: Evidence = session.event.evidence.clone();
        self.proofs.asked.insert(hash(&evidence), (event, self.now.monotonic));
        step.effects.push(Effect::Verify { from: self.me, evidence });
    }

    /// Asks the verifier about an event that came in at this signer's API soon after a change of the policy. The API
    /// may have verified it under the old policy.
    pub(crate) fn prove_after_change(&mut self, event: EventKey, step: &mut Step) {
        let now = self.now.monotonic;
        let is_recent = |changed: Millis| now.0 < changed.0.saturating_add(PATIENCE.0);
        if !self.proofs.changed.is_some_and(is_recent) {
            return;
        }
        if let Some(session) = self.sessions.get_mut(&event) {
            session.proof_round = 0;
        }
        self.ask_for_proof(event, step);
    }

    /// Takes the verifier's good answer about a waiting event. A corrected policy may read another payment from the same
    /// evidence, for example with other decimals. That one replaces the first, unless somebody has approved the first.
    pub(crate) fn on_proven_again(
        &mut self,
        asked: EventKey,
        event: VerifiedEvent,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let differs = self.sessions.get(&asked).is_some_and(|session| session.event != event);
        if differs {
            self.set_unproven(&asked, Some("other_payment".to_owned()), step);
        }
        self.proof_is_judged(&asked, step);
        if !differs || self.may_still_end(&asked) {
            return Err(Ignored::KnownEvent);
        }
        self.renew_proof(event, Some(self.me), step)
    }

    /// Takes new evidence of a waiting payment whose old evidence is refused. A bridge's message cannot get a new id, so this
    /// is the only way to pay it after its validators were replaced.
    pub(crate) fn renew_proof(
        &mut self,
        event: VerifiedEvent,
        from: Option<MemberIndex>,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let (key, source, amount) = (event.payment.event, event.source.clone(), event.payment.amount);
        let is_refused = self
            .sessions
            .get(&key)
            .is_some_and(|known| known.objection.unproven.is_some() && known.event != event);
        if !is_refused || !self.waiting.contains(&key) || self.awaits_proof(&key) {
            return Err(Ignored::KnownEvent);
        }
        // Waiting events are counted by source, and the source may have another name now.
        self.waits_no_more(key);
        let session = self.sessions.get_mut(&key).expect("a refused event has a session");
        session.event = event;
        step.writes.push(Row::event(&key, &session.record(), from.is_none()));
        step.note(Note::EventTaken { event: key, source, amount, from });
        self.waits(key);
        self.set_unproven(&key, None, step);
        if from.is_none() {
            self.prove_after_change(key, step);
            self.announce(To::All, &key, step);
        }
        if !self.awaits_proof(&key) {
            self.proof_is_judged(&key, step);
        }
        Ok(())
    }

    /// When to go on asking if no answer comes.
    pub(crate) fn proofs_deadline(&self) -> Option<Millis> {
        let oldest = self.proofs.asked.values().map(|(_, since)| since.0.saturating_add(PATIENCE.0)).min();
        oldest.map(Millis).or_else(|| self.proofs.next.map(|_| self.now.monotonic))
    }

    /// Makes an event wait again. The verifier is asked about it later, because it did not wait when the others were
    /// asked about.
    pub(crate) fn waits_anew(&mut self, event: EventKey) {
        self.waits(event);
        if self.awaits_proof(&event) {
            self.proofs.miss(event);
        }
    }

    /// Notes that the verifier has answered for a known event. Everything that waited for the answer goes on.
    pub(crate) fn proof_is_judged(&mut self, event: &EventKey, step: &mut Step) {
        let Some(session) = self.sessions.get_mut(event) else { return };
        session.proof_round = self.proofs.round;
        self.recheck(*event);
        // A signature that was promised before may have waited for this alone.
        let own: Vec<ProposalId> = self.own_approvals(event).map(|(id, _)| id).collect();
        own.into_iter().for_each(|id| self.progress(id, step));
    }
}
