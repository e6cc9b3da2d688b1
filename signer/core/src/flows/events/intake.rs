//! Stores requests from this signer's API or from a peer. This signer's own verifier checks a peer's evidence.

use crate::{
    coordinator::Coordinator,
    facts::events::intake::Intake,
    parts::events::{
        Stage,
        session::{Dates, Session},
    },
    prelude::*,
};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_event(
        &mut self,
        event: VerifiedEvent,
        from: Option<MemberIndex>,
    ) -> Result<(), Ignored> {
        let key = event.payment.event;
        if event.evidence.bytes.len() > MAX_EVIDENCE_BYTES {
            return Err(Ignored::TooLarge);
        }
        let stage = self.facts().stage(&key);
        let intake = self.facts().intake_at(&event, &stage, self.setup.now);
        let note = if let Stage::Closed(note) = stage { Some(note) } else { None };
        match intake {
            Intake::New => {}
            Intake::Same(_) => return self.renew_proof(event, from),
            Intake::Final(_) => return Err(Ignored::FinalEvent),
            Intake::Replayed { .. } => {
                self.out.note(Note::Replayed { event: key, from });
                self.object(key, |objection| objection.contradicted = true);
                if let Some(from) = from {
                    self.note_other_payment(&key, from, event.payment.payload, &event.evidence);
                }
                return Err(Ignored::Replayed);
            }
            // Neither another policy nor waiting can make this amount payable.
            Intake::Denied(denial) if from.is_some() && denial.code == DenialCode::AmountUnpayable => {
                return Err(Ignored::Denied);
            }
            // A denied request from a peer is still stored, because others may allow it and the policy may change.
            Intake::Denied(_) if from.is_some() && self.facts().limit_reached(&event, true).is_none() => {}
            Intake::Full { .. } if from.is_some() && self.facts().limit_reached(&event, true).is_none() => {}
            Intake::Full { .. } => return Err(Ignored::TooMany),
            Intake::Denied(_) if from.is_some() => return Err(Ignored::TooMany),
            Intake::Denied(denial) => {
                self.record_rejection(&event, denial.clone());
                if note.is_some() {
                    self.reopen_for_void(event, &denial);
                }
                return Err(Ignored::Denied);
            }
        }
        self.open_session(event, from, note);
        self.set_unproven(&key, None);
        Ok(())
    }

    /// Creates a request's state in memory, its `Session`. `note` is its `Closed` record, if it has one.
    pub(crate) fn open_session(
        &mut self,
        event: VerifiedEvent,
        from: Option<MemberIndex>,
        note: Option<Closed>,
    ) {
        let key = event.payment.event;
        let (source, amount) = (event.source.clone(), event.payment.amount);
        self.events.reopened.remove(&key);
        self.reload_event(&key);
        if note.is_some() {
            self.out.write(self.archive.keep(Row::forget_closed(&key)));
        }
        let mut dates = Dates::of_unknown(note.as_ref(), self.clock.date_of_new_record());
        dates.deadline = dates.deadline.or_else(|| self.facts().deadline_by_peers(&key));
        let record =
            EventRecord { deadline: self.facts().deadline_of(&event, dates), event, seen: dates.seen };
        self.out.write(Row::event(&key, &record, from.is_none()));
        self.out.note(Note::EventTaken { event: key, source: source.clone(), amount, from });
        let has_unchecked_dates = note.is_none() && !self.clock.is_trusted();
        if has_unchecked_dates {
            self.events.note_unchecked_date(dates.seen, &mut self.out);
        }
        let objection = note.map(|note| note.objection).unwrap_or_default();
        self.out.write_all((objection != Objection::default()).then(|| Row::objection(&key, &objection)));
        let proof_round = self.events.reverification.round;
        self.events.open(Session {
            proof_round,
            objection,
            has_unchecked_dates,
            ..Session::new(record, self.setup.now.monotonic)
        });
        self.proposals.open_round(key);
        for member in self.peers.take_reporters(&key) {
            self.proposals.note_lapsed(&key, member);
        }
        if from.is_none() {
            self.events.prove_after_change(&key, &self.setup, &mut self.out);
        }
        match self.chain.link(&key).map(|(id, record)| (record.daa_score, id)) {
            None => self.events.wait(key),
            // The request's transaction was accepted before this signer received the request.
            Some((daa_score, id)) => {
                self.policy.name_source(&key, source, daa_score, &mut self.archive, &mut self.out);
                self.events.unloaded.plan(daa_score, id);
            }
        }
        self.recheck(key);
        match from {
            None => self.announce_new(key),
            // Fetch the proposals and approvals that were dropped because they arrived before the request.
            Some(peer) if self.peers.catch_up.missed_something(&key) => self.ask(peer, &[key].into()),
            Some(_) => {}
        }
        if let Some((proposer, propose)) = self.proposals.take_unverified(&key) {
            // The result is not reported, because this message was already counted when it arrived.
            let _ = self.on_propose(proposer, propose);
        }
    }

    pub(crate) fn on_verified(&mut self, from: MemberIndex, event: VerifiedEvent) -> Result<(), Ignored> {
        let hash = self.events.verifying.take_answer(&event.evidence);
        let key = event.payment.event;
        let is_known = self.events.sessions.get(&key).is_some_and(|session| session.event == event);
        if is_known {
            self.set_unproven(&key, None);
        }
        if let Some(asked) = self.events.reverification.take_answer(&hash) {
            return self.on_proven_again(asked, event);
        }
        if is_known {
            return Err(Ignored::KnownEvent);
        }
        let stays_closed =
            self.archive.closed(&key).is_some_and(|note| self.facts().stays_closed(&key, &note));
        if stays_closed && matches!(self.facts().stage(&key), Stage::Closed(_)) {
            return Err(Ignored::ClosedEvent);
        }
        let taken = self.on_event(event, Some(from));
        match taken {
            Ok(()) => self.pulled(from, key),
            // The request remembers this evidence for as long as a peer has it, and needs it again after that.
            Err(Ignored::Replayed) if self.events.sessions.contains_key(&key) => {}
            Err(_) => self.events.verifying.never_again(hash),
        }
        taken
    }

    pub(crate) fn on_proven_by_both(
        &mut self,
        from: Option<MemberIndex>,
        event: VerifiedEvent,
    ) -> Result<(), Ignored> {
        let taken = match from {
            Some(from) => self.on_verified(from, event.clone()),
            None => self.on_event(event.clone(), None),
        };
        self.events.note_valid_under_previous(&event);
        self.recheck(event.payment.event);
        taken
    }

    pub(crate) fn on_verify_failed(
        &mut self,
        from: MemberIndex,
        evidence: &Evidence,
        code: String,
        fault: EvidenceFault,
    ) -> Result<(), Ignored> {
        let hash = self.events.verifying.take_answer(evidence);
        match (self.events.reverification.take_answer(&hash), fault) {
            (Some(event), EvidenceFault::Malformed | EvidenceFault::RefusedByPolicy) => {
                self.set_unproven(&event, Some(code.clone()));
                self.on_reverified(&event);
            }
            (None, EvidenceFault::Malformed) => self.events.verifying.never_again(hash),
            // Another policy may accept this evidence.
            (None, EvidenceFault::RefusedByPolicy) => {}
        }
        self.out.note(Note::EvidenceRejected { from, source: evidence.source.clone(), code });
        Err(Ignored::VerifyFailed)
    }

    fn record_rejection(&mut self, told: &VerifiedEvent, denial: Denial) {
        let event = told.payment.event;
        let refused = self.audit.is_first_refusal(event, denial.code).then(|| Box::new(told.clone()));
        self.out.note(Note::EventDenied { event, denial: denial.clone(), refused });
        self.events
            .recent
            .add_refused(RefusedEvent { event, denial, utc: self.setup.now.utc }, &mut self.out);
    }
}
