//! Keeps the earliest deadline that any policy gave a request.
//!
//! After a deadline a person may ask for the payment under a new id. So a later policy must not make the old id payable
//! again. A bridge's message has no second id, and follows the present policy.

use igra_tx::EventKey;

use crate::{
    Coordinator, Denial, DenialCode, Row, Step, UnixSeconds, Verdict, VerifiedEvent, closed::Closed,
    rules::Rules, session::Session, volume::VolumeEntry,
};

/// The times that this signer remembers of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Dates {
    /// When it was first seen.
    pub seen: UnixSeconds,
    /// The earliest deadline that it had so far.
    pub deadline: Option<UnixSeconds>,
}

impl Dates {
    /// The dates of an event without a session. `note` is its note if it was closed.
    pub(crate) fn of_unknown(note: Option<&Closed>, now: UnixSeconds) -> Self {
        Self { seen: note.map_or(now, |note| note.seen), deadline: note.map(Closed::deadline) }
    }
}

impl Session {
    pub(crate) fn dates(&self) -> Dates {
        Dates { seen: self.seen, deadline: self.deadline }
    }
}

impl<R: Rules> Coordinator<R> {
    /// The time until which an event may get its first approval.
    pub(crate) fn deadline_of(&self, event: &VerifiedEvent, dates: Dates) -> Option<UnixSeconds> {
        let kept = dates.deadline.filter(|_| !event.evidence.is_of_bridge());
        self.policy.deadline(event, dates.seen).into_iter().chain(kept).min()
    }

    /// The policy's verdict under the kept deadline. If the event may be paid already, it is held instead, unless the
    /// policy denies it before its deadline.
    pub(crate) fn judge(
        &self,
        event: &VerifiedEvent,
        dates: Dates,
        approved: bool,
        beside: &[(EventKey, VolumeEntry)],
        now: UnixSeconds,
    ) -> Verdict {
        if let Some(denial) = (!approved).then(|| self.repeat_of_other_source(event)).flatten() {
            return Verdict::Deny { denial };
        }
        let verdict = self.policy.verdict(event, dates.seen, true, &self.volumes, beside, now);
        let is_denied = matches!(verdict, Verdict::Deny { .. });
        let passed = self.deadline_of(event, dates).filter(|deadline| now > *deadline);
        let doubt = match passed {
            Some(_) if !approved => self.history_hold_after_deadline(event),
            Some(_) | None => self.history_hold(event).filter(|_| !is_denied),
        };
        if let Some(denial) = doubt {
            return Verdict::Hold { denial, until: None };
        }
        let is_ruled_out = is_denied && verdict.code() != Some(DenialCode::VolumeExceeded);
        match passed.filter(|_| !approved && !is_ruled_out) {
            Some(deadline) => Verdict::Deny { denial: Denial::deadline_passed(now, deadline) },
            None => verdict,
        }
    }

    /// Records the deadlines that the present policy has made earlier.
    pub(crate) fn keep_deadlines(&mut self, step: &mut Step) {
        let changed = self.sessions.iter().filter_map(|(key, session)| {
            let deadline = self.deadline_of(&session.event, session.dates());
            (deadline != session.deadline).then_some((*key, deadline))
        });
        for (key, deadline) in changed.collect::<Vec<_>>() {
            let session = self.sessions.get_mut(&key).expect("the session was just seen");
            session.deadline = deadline;
            step.writes.push(Row::event(&key, &session.record(), true));
        }
    }
}
