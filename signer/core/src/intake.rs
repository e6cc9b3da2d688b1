//! Takes in events, from this signer's API or from a peer. The evidence that a peer sends is judged by this signer's
//! own verifier.

use std::collections::{BTreeMap, VecDeque};

use igra_group::{MemberIndex, tagged_hash};
use igra_tx::{PayloadHash, Payment, ProposalKind, TransactionId};

use crate::{
    Coordinator, Denial, DenialCode, Effect, Evidence, EvidenceFault, Ignored, Millis, Note, Now, Row,
    SessionState, Step, To, Verdict, VerifiedEvent, closed::Closed, follow::paid::other_payload,
    policy::deadline::Dates, records::EventRecord, rules::Rules, session::Session, void::Objection,
};

const EVIDENCE_TAG: &str = "igra.dev 2026 evidence v1";
/// Maximum size of evidence. A signed message must have room for it.
pub const MAX_EVIDENCE_BYTES: usize = 32 * 1024;
// Maximum number of events whose evidence is with the verifier at one time.
const MAX_VERIFYING: usize = 1_000;
// If the verifier has not answered after this time, it may be asked again.
const VERIFY_AGAIN: Millis = Millis(30_000);
const MAX_USELESS: usize = 1_000;

/// How this signer would treat an event that came in now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Intake {
    /// It would be taken.
    New,
    /// The same event is known, and is in this state.
    Same(SessionState),
    /// The event key is known with another payload.
    Replayed {
        /// The hash of the first payload.
        first: PayloadHash,
    },
    /// The policy forbids the payment, and waiting would not help.
    Denied(Denial),
    /// This final transaction paid or voided it.
    Final(TransactionId),
    /// It would not be taken, because too many events of its source are waiting.
    Full {
        /// The limit for waiting events.
        waiting: usize,
    },
}

/// Evidence from peers that this signer's verifiers are judging, by hash.
#[derive(Clone, Debug, Default)]
pub(crate) struct Verifying {
    since: BTreeMap<[u8; 32], Millis>,
    /// Evidence that will never prove anything new. The oldest is forgotten first.
    useless: VecDeque<[u8; 32]>,
}

impl Verifying {
    fn never_again(&mut self, evidence: [u8; 32]) {
        self.useless.push_back(evidence);
        if self.useless.len() > MAX_USELESS {
            self.useless.pop_front();
        }
    }
}

impl<R: Rules> Coordinator<R> {
    /// How this signer would treat the event if it came in now.
    pub fn intake(&self, event: &VerifiedEvent, now: Now) -> Intake {
        let key = event.payment.event;
        self.intake_of_known(event)
            .unwrap_or_else(|| self.intake_of_unknown(event, self.closed(&key).as_ref(), now))
    }

    /// For an event that is under way or has ended.
    fn intake_of_known(&self, event: &VerifiedEvent) -> Option<Intake> {
        let (key, payload) = (event.payment.event, event.payment.payload);
        let replays = |first: Option<Payment>| {
            other_payload(&first?, &event.payment).map(|first| Intake::Replayed { first })
        };
        if let Some(tombstone) = self.tombstone(&key) {
            return replays(tombstone.payment).or(Some(Intake::Final(tombstone.transaction)));
        }
        if let Some(replayed) = replays(self.accepted_payment(&key)) {
            return Some(replayed);
        }
        let first = match self.sessions.get(&key) {
            Some(session) => session.event.payment.payload,
            None => self.unloaded_event(&key)?.event.payment.payload,
        };
        Some(if first == payload { Intake::Same(self.state_of(&key)) } else { Intake::Replayed { first } })
    }

    /// For any other event. `note` is its note if it is closed.
    fn intake_of_unknown(&self, event: &VerifiedEvent, note: Option<&Closed>, now: Now) -> Intake {
        if let Some(denial) = self.doubt(&event.payment.event) {
            return Intake::Denied(denial);
        }
        if let Some(first) =
            note.and_then(Closed::known_payload).filter(|first| *first != event.payment.payload)
        {
            return Intake::Replayed { first };
        }
        // The verifier may refuse an earlier proof now and still accept this one.
        let objection = note.map(|note| Objection { unproven: None, ..note.objection.clone() });
        if let Some(denial) = objection.and_then(|objection| objection.denial()) {
            return Intake::Denied(denial);
        }
        // The group has paid it already, so the policy has nothing to decide.
        if self.accepted_payment(&event.payment.event).is_some() {
            return Intake::New;
        }
        match self.judge(event, Dates::of_unknown(note, now.utc), false, &[], now.utc) {
            Verdict::Deny { denial } => Intake::Denied(denial),
            Verdict::Allow | Verdict::Hold { .. } => match self.limit_reached(event, false) {
                Some(waiting) => Intake::Full { waiting },
                None => Intake::New,
            },
        }
    }

    pub(crate) fn on_event(
        &mut self,
        event: VerifiedEvent,
        from: Option<MemberIndex>,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let key = event.payment.event;
        if event.evidence.bytes.len() > MAX_EVIDENCE_BYTES {
            return Err(Ignored::TooLarge);
        }
        // The note is read from the store only once.
        let mut note = None;
        let intake = self.intake_of_known(&event).unwrap_or_else(|| {
            note = self.closed(&key);
            self.intake_of_unknown(&event, note.as_ref(), self.now)
        });
        match intake {
            Intake::New => {}
            Intake::Same(_) => return self.renew_proof(event, from, step),
            Intake::Final(_) => return Err(Ignored::FinalEvent),
            Intake::Replayed { .. } => {
                step.note(Note::Replayed { event: key, from });
                self.set_contradicted(&key, step);
                if let Some(from) = from {
                    self.note_other_payment(&key, from, event.payment.payload, &event.evidence, step);
                }
                return Err(Ignored::Replayed);
            }
            // No other policy can make it payable, and neither can waiting.
            Intake::Denied(denial) if from.is_some() && denial.code == DenialCode::AmountUnpayable => {
                return Err(Ignored::Denied);
            }
            // A denied event is taken from a peer all the same, because others may allow it and the policy may change.
            Intake::Denied(_) if from.is_some() && self.limit_reached(&event, true).is_none() => {}
            Intake::Full { .. } if from.is_some() && self.limit_reached(&event, true).is_none() => {}
            Intake::Full { .. } => return Err(Ignored::TooMany),
            Intake::Denied(_) if from.is_some() => return Err(Ignored::TooMany),
            Intake::Denied(denial) => {
                self.turn_away(&event, denial.clone(), step);
                if note.is_some() {
                    self.reopen_for_void(event, &denial, step);
                }
                return Err(Ignored::Denied);
            }
        }
        self.open_session(event, from, note, step);
        self.set_unproven(&key, None, step);
        Ok(())
    }

    /// Opens a session for an event. `note` is its note if it was closed.
    pub(crate) fn open_session(
        &mut self,
        event: VerifiedEvent,
        from: Option<MemberIndex>,
        note: Option<Closed>,
        step: &mut Step,
    ) {
        let key = event.payment.event;
        let (source, amount) = (event.source.clone(), event.payment.amount);
        self.reopened.remove(&key);
        self.reload_event(&key, step);
        if note.is_some() {
            self.write(Row::forget_closed(&key), step);
        }
        let mut dates = Dates::of_unknown(note.as_ref(), self.now.utc);
        dates.deadline = dates.deadline.or_else(|| self.deadline_by_peers(&key));
        let record = EventRecord { deadline: self.deadline_of(&event, dates), event, seen: dates.seen };
        step.writes.push(Row::event(&key, &record, from.is_none()));
        step.note(Note::EventTaken { event: key, source, amount, from });
        let mut session = Session::new(record, self.now.monotonic);
        session.proof_round = self.proofs.round;
        session.lapsed_at = self.take_reporters(&key);
        if let Some(note) = note.filter(|note| note.objection != Objection::default()) {
            step.writes.push(Row::objection(&key, &note.objection));
            session.objection = note.objection;
        }
        session.proposals = self.proposals.naming(&key).map(|(id, _)| id).collect();
        self.sessions.insert(key, session);
        if from.is_none() {
            self.prove_after_change(key, step);
        }
        match self.chain.link(&key).map(|(id, record)| (record.daa_score, id)) {
            None => self.waits(key),
            // Its transaction was accepted before the event was known here.
            Some((daa_score, id)) => {
                self.name_source(&key, daa_score, step);
                self.unloaded.due.insert((daa_score, id));
            }
        }
        self.recheck(key);
        match from {
            None => self.announce(To::All, &key, step),
            // Ask for proposals and approvals that came here before the event was known.
            Some(peer) if self.missed_something(&key) => self.ask(peer, &[key].into(), step),
            Some(_) => {}
        }
        if let Some((proposer, propose)) = self.unverified.remove(&key) {
            // The outcome is not reported, because this message was already counted when it came.
            let _ = self.on_propose(proposer, propose, step);
        }
    }

    /// Asks the verifier about evidence from a peer, unless it is already judging it.
    pub(crate) fn verify(
        &mut self,
        from: MemberIndex,
        evidence: Evidence,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        if evidence.bytes.len() > MAX_EVIDENCE_BYTES {
            return Err(Ignored::TooLarge);
        }
        let (hash, now) = (hash(&evidence), self.now.monotonic);
        if self.verifying.useless.contains(&hash) {
            return Err(Ignored::VerifyFailed);
        }
        let lapsed = |since: &Millis| since.0.saturating_add(VERIFY_AGAIN.0) <= now.0;
        if self.verifying.since.get(&hash).is_some_and(|since| !lapsed(since)) {
            return Err(Ignored::Duplicate);
        }
        self.verifying.since.retain(|_, since| !lapsed(since));
        if self.verifying.since.len() >= MAX_VERIFYING {
            return Err(Ignored::TooMany);
        }
        self.verifying.since.insert(hash, now);
        step.effects.push(Effect::Verify { from, evidence });
        Ok(())
    }

    pub(crate) fn on_verified(
        &mut self,
        from: MemberIndex,
        event: VerifiedEvent,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let hash = hash(&event.evidence);
        self.verifying.since.remove(&hash);
        let key = event.payment.event;
        let is_known = self.sessions.get(&key).is_some_and(|session| session.event == event);
        if is_known {
            self.set_unproven(&key, None, step);
        }
        if let Some(asked) = self.proofs.take_answer(&hash) {
            return self.on_proven_again(asked, event, step);
        }
        if is_known {
            return Err(Ignored::KnownEvent);
        }
        if self.stays_closed(&key) {
            return Err(Ignored::ClosedEvent);
        }
        let taken = self.on_event(event, Some(from), step);
        if taken.is_ok() {
            self.pulled(from, key, step);
        }
        if taken.is_err() {
            self.verifying.never_again(hash);
        }
        taken
    }

    pub(crate) fn on_verify_failed(
        &mut self,
        from: MemberIndex,
        evidence: &Evidence,
        code: String,
        fault: EvidenceFault,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let hash = hash(evidence);
        self.verifying.since.remove(&hash);
        match (self.proofs.take_answer(&hash), fault) {
            (Some(event), EvidenceFault::Malformed | EvidenceFault::RefusedByPolicy) => {
                self.set_unproven(&event, Some(code.clone()), step);
                self.proof_is_judged(&event, step);
            }
            (None, EvidenceFault::Malformed) => self.verifying.never_again(hash),
            // Another policy may accept it.
            (None, EvidenceFault::RefusedByPolicy) => {}
        }
        step.note(Note::EvidenceRejected { from, source: evidence.source.clone(), code });
        Err(Ignored::VerifyFailed)
    }

    /// The state of an event.
    pub(crate) fn state_of(&self, event: &igra_tx::EventKey) -> SessionState {
        if let Some(tombstone) = self.tombstone(event) {
            return match tombstone.kind {
                ProposalKind::Pay => SessionState::Paid,
                ProposalKind::Void
                | ProposalKind::Consolidate
                | ProposalKind::Sweep
                | ProposalKind::Migrate => SessionState::Void,
            };
        }
        if let Some((_, record)) = self.chain.link(event) {
            // Clients take `settled` for paid, so a void stays `accepted` until it is final.
            let pays = record.link.as_ref().is_some_and(|link| link.kind == ProposalKind::Pay);
            let settled = pays && !record.unseen && self.chain.depth(record) >= self.group.depths().settled;
            return if settled { SessionState::Settled } else { SessionState::Accepted };
        }
        self.state_before_chain(event)
    }

    fn state_before_chain(&self, event: &igra_tx::EventKey) -> SessionState {
        let Some(session) = self.sessions.get(event) else {
            return self.closed_as_shown(event).map_or(SessionState::Verified, |note| note.state());
        };
        let all_tracked = session
            .proposals
            .iter()
            .filter_map(|id| self.proposals.get(id))
            .filter(|tracked| tracked.is_live());
        let furthest = all_tracked.map(|tracked| {
            let taken = tracked.assembled.and_then(|id| self.outbox.get(&id)).is_some_and(|sent| sent.taken);
            match (&tracked.assembled, tracked.partials.contains_key(&self.me), &tracked.own) {
                (Some(_), _, _) if taken => SessionState::Submitted,
                (Some(_), _, _) => SessionState::Assembled,
                (None, true, _) => SessionState::Signed,
                (None, false, Some(_)) => SessionState::Approved,
                (None, false, None) => SessionState::Verified,
            }
        });
        match furthest.max().unwrap_or(SessionState::Verified) {
            SessionState::Verified => self.state_by_verdict(event),
            further => further,
        }
    }

    fn state_by_verdict(&self, event: &igra_tx::EventKey) -> SessionState {
        match self.verdict_on(event) {
            Some(Verdict::Allow) | None => SessionState::Verified,
            Some(Verdict::Hold { .. }) => SessionState::Held,
            Some(Verdict::Deny { denial }) if denial.code == crate::DenialCode::DeadlinePassed => {
                SessionState::Expired
            }
            Some(Verdict::Deny { .. }) => SessionState::Denied,
        }
    }
}

pub(crate) fn hash(evidence: &Evidence) -> [u8; 32] {
    tagged_hash(EVIDENCE_TAG, &borsh::to_vec(evidence).expect("a vector takes all bytes"))
}
