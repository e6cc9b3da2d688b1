//! Updates the `Session` of an open event: its verdict, deadline, evidence and objections.

use super::{
    Events,
    session::{Dates, PeerPayment, Session},
};
use crate::prelude::*;

impl Events {
    /// Stores the policy's new verdict (allow, hold or deny), and reports it if its code has changed.
    pub(crate) fn set_verdict(&mut self, event: EventKey, verdict: Option<Verdict>, out: &mut Out) {
        let Some(session) = self.sessions.get_mut(&event) else { return };
        let before = std::mem::replace(&mut session.verdict, verdict);
        let is_denial = |verdict: &Option<Verdict>| matches!(verdict, Some(Verdict::Deny { .. }));
        if is_denial(&before) != is_denial(&session.verdict) && !self.owed.reserves().is_empty() {
            self.owed.update(session, self.waiting.contains(&event));
        }
        if before.as_ref().map(Verdict::code) == session.verdict.as_ref().map(Verdict::code) {
            return;
        }
        self.held.remove(&event);
        match session.verdict.clone() {
            Some(Verdict::Hold { denial, .. }) => {
                self.held.insert(event);
                out.note(Note::EventHeld { event, denial });
            }
            Some(Verdict::Deny { denial }) if denial.code == DenialCode::DeadlinePassed => {
                out.note(Note::Expired { event })
            }
            Some(Verdict::Deny { denial }) => out.note(Note::EventDenied { event, denial, refused: None }),
            Some(Verdict::Allow) | None => {}
        }
    }

    pub(crate) fn set_blocked(&mut self, event: &EventKey, why: Option<&str>) {
        self.change(event, |session| session.blocked = why.map(str::to_owned));
    }

    pub(crate) fn set_shortage(&mut self, event: &EventKey, shortage: Option<Shortage>) {
        self.change(event, |session| session.shortage = shortage);
    }

    /// Notes whether the event could be paid when it was last checked.
    pub(crate) fn note_payable(&mut self, event: &EventKey, now: UnixSeconds) {
        self.change(event, |session| {
            let is_payable = session.verdict == Some(Verdict::Allow) && session.shortage.is_none();
            session.payable_since = is_payable.then(|| session.payable_since.unwrap_or(now));
        });
    }

    /// Returns whether a draft for the event fails with this kind of error for the first time.
    pub(crate) fn note_fault(&mut self, event: &EventKey, code: &'static str) -> bool {
        self.change(event, |session| session.logged_faults.insert(code)).unwrap_or(false)
    }

    /// Notes that the verifier has checked an event's evidence in the present round. Returns whether it is in memory.
    pub(crate) fn note_verified(&mut self, event: &EventKey) -> bool {
        let round = self.reverification.round;
        self.change(event, |session| session.proof_round = round).is_some()
    }

    /// Notes that the previous policy's verifier accepts an event too, if the event equals the stored one.
    pub(crate) fn note_valid_under_previous(&mut self, event: &VerifiedEvent) {
        if let Some(session) =
            self.sessions.get_mut(&event.payment.event).filter(|known| known.event == *event)
        {
            session.previous_policy_round = Some(self.reverification.round);
        }
    }

    /// Notes that a member says that a final transaction names the event.
    pub(crate) fn note_final_claim(&mut self, event: &EventKey, from: MemberIndex) {
        self.change(event, |session| session.final_claims.insert(from));
    }

    pub(crate) fn set_peer_payment(&mut self, event: &EventKey, member: MemberIndex, held: PeerPayment) {
        self.change(event, |session| session.peer_payments.insert(member, held));
    }

    /// Forgets which payment a member has under each contradicted id, so that it is asked again.
    pub(crate) fn forget_payments_of(&mut self, member: MemberIndex) {
        for event in self.contradicted.clone() {
            self.change(&event, |session| session.peer_payments.remove(&member));
        }
    }

    pub(crate) fn set_deadline(&mut self, event: &EventKey, deadline: Option<UnixSeconds>, out: &mut Out) {
        self.change(event, |session| {
            session.deadline = deadline;
            out.write(Row::event(event, &session.record(), true));
        });
    }

    /// Replaces the dates that a wrong clock gave an event.
    pub(crate) fn set_dates(&mut self, event: &EventKey, Dates { seen, deadline }: Dates, out: &mut Out) {
        self.change(event, |session| session.seen = seen);
        self.set_deadline(event, deadline, out);
    }

    /// Replaces the evidence of a waiting event. `is_promise` syncs the row, for a client that awaits the response.
    pub(crate) fn replace(&mut self, event: VerifiedEvent, is_promise: bool, out: &mut Out) {
        let key = event.payment.event;
        // Waiting events are counted by source, and the source may have another name now.
        self.stop_waiting(&key);
        self.change(&key, |session| {
            (session.event, session.previous_policy_round) = (event, None);
            out.write(Row::event(&key, &session.record(), is_promise));
        });
        self.wait(key);
    }

    /// Changes this signer's objections to paying an event, and records them. Returns whether they differ now.
    pub(crate) fn object(
        &mut self,
        event: EventKey,
        change: impl FnOnce(&mut Objection),
        out: &mut Out,
    ) -> bool {
        let Some(session) = self.sessions.get_mut(&event) else { return false };
        let before = session.objection.clone();
        change(&mut session.objection);
        if session.objection == before {
            return false;
        }
        out.write(Row::objection(&event, &session.objection));
        self.cancels.extend(session.objection.cancelled.as_ref().map(|it| (event, it.by.clone())));
        self.contradicted.extend((session.objection.contradicted && !before.contradicted).then_some(event));
        if self.waiting.contains(&event) {
            self.wait(event);
        }
        true
    }

    fn change<T>(&mut self, event: &EventKey, change: impl FnOnce(&mut Session) -> T) -> Option<T> {
        self.sessions.get_mut(event).map(change)
    }
}
