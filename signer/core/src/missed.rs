//! Says whether this member's silence about an event proves anything.

use igra_tx::EventKey;

use crate::{Coordinator, quarantine::FirstStart, rules::Rules};

impl<R: Rules> Coordinator<R> {
    /// Whether an event that is unknown or closed here may have been paid or approved all the same, as far as this member
    /// can tell. Other members may still know of approvals that this one has not heard of.
    pub fn may_have_missed(&self, event: &EventKey) -> bool {
        let lacks_chain = !self.chain.synced || self.first_start == FirstStart::Undecided;
        let lacks_past = self.quarantine.is_some() || self.knows_ended_through().is_err();
        let has_signs = self.doubt(event).is_some() || self.maybe_paid(event).is_some();
        lacks_chain || lacks_past || has_signs || self.may_still_end(event)
    }
}
