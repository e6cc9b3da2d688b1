//! Replaces the session of an event that came to nothing by a note, and opens it again if a member has approved it.

use crate::{coordinator::Coordinator, prelude::*};

// Maximum number of events that were opened again without a valid proof, because a peer showed an approval. Each peer
// has an equal share.
const MAX_REOPENED: usize = 1_000;

impl<R: Rules> Coordinator<R> {
    /// Closes an event if that is due. Returns whether it did.
    pub(crate) fn close_due(&mut self, event: &EventKey) -> bool {
        let Some(note) = self.facts().to_close(event) else { return false };
        self.turns.forget(*event);
        // A closed event may be opened again, so its stops stay.
        self.rulings.forget(*event, |says| !says.is_stop(), &mut self.out);
        self.events.reopened.remove(event);
        self.events.remove(event);
        for id in self.proposals.close_round(event).unwrap_or_default() {
            self.proposals.forget(&id);
            // The next start need not read the approval of a dead proposal.
            let Some(own) = self.promises.forget(&id) else { continue };
            self.out.write(Row::no_live_approval(own.approval.promise));
            self.out.write_all(own.is_certified().then(|| Row::forget_certificate(&id)));
        }
        self.out.write(Row::forget_event(event));
        self.out.write_all((note.objection != Objection::default()).then(|| Row::forget_objection(event)));
        self.out.write(self.archive.keep(Row::closed(event, &note)));
        self.out.note(Note::Closed { event: *event, denial: note.denial });
        true
    }

    /// A member shows an approval of a closed event, so its evidence may come again. If the verifier would refuse that
    /// evidence, the event is opened at once. Returns whether it was opened.
    pub(crate) fn reopen(&mut self, event: &EventKey, from: MemberIndex) -> bool {
        let Some(note) = self.archive.closed(event) else { return false };
        let Some(kept) = note.event.clone() else {
            self.events.reopened.await_evidence(*event, from);
            return false;
        };
        let share = MAX_REOPENED / self.setup.members();
        let has_room = self.events.reopened.opened_by(from) < share;
        if has_room {
            self.open_session(kept, Some(from), Some(note));
            self.events.reopened.note_opened(*event, from);
        }
        has_room
    }

    /// Deletes the note, because the event has ended.
    pub(crate) fn forget_note(&mut self, event: &EventKey) {
        self.events.reopened.remove(event);
        if self.archive.has(Family::Ring, event.as_bytes()) {
            self.out.write(self.archive.keep(Row::forget_closed(event)));
        }
    }
}
