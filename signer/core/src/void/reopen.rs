//! Gives a void to a request that was closed without one, when a client sends it again.
//!
//! Without that, nobody could safely pay its invoice under a new id. Only a client starts this. If each `Lapsed` opened a
//! request, members that close it at different times would open it for each other without end.

use igra_group::MemberIndex;

use crate::{
    Coordinator, Denial, DenialCode, Ignored, Step, To, VerifiedEvent,
    closed::Closed,
    messages::{Announce, Message},
    rules::Rules,
};

impl<R: Rules> Coordinator<R> {
    /// Opens a request that a client has sent and this signer has denied, if the group took and closed it before.
    pub(crate) fn reopen_for_void(&mut self, event: VerifiedEvent, denial: &Denial, step: &mut Step) {
        let key = event.payment.event;
        let Some(note) = self.closed(&key).filter(|note| self.lacks_void(note)) else { return };
        let may_be_paid = denial.code == DenialCode::IdOfOtherSource
            || self.doubt(&key).is_some()
            || self.history_hold(&event).is_some();
        if may_be_paid || event.evidence.is_of_bridge() || self.limit_reached(&event, false).is_some() {
            return;
        }
        let announce = Announce { event: key, evidence: event.evidence.clone() };
        self.open_session(event, None, Some(note), step);
        self.set_unproven(&key, None, step);
        self.send(To::All, &Message::Reopen(announce), step);
    }

    /// A member without the note ignores this, because it would give the request a new deadline.
    pub(crate) fn on_reopen(
        &mut self,
        from: MemberIndex,
        Announce { event, evidence }: Announce,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        self.closed(&event).filter(|note| self.lacks_void(note)).ok_or(Ignored::UnknownEvent)?;
        self.reopened.await_evidence(event, from);
        self.verify(from, evidence, step)
    }

    /// An id that was only forbidden in advance was never a request of the group.
    fn lacks_void(&self, note: &Closed) -> bool {
        note.known_payload().is_some() && note.since <= self.now.utc
    }
}
