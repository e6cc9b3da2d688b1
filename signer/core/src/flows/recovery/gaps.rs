//! Records *gaps*: the parts of the chain that the Kaspa node did not report, for example because it had pruned them.
//!
//! The group may have paid in a gap, and this database may be an old copy. So the member holds all requests until peers
//! send the gap's payment history. If they do not, it enters quarantine.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Records a gap if a chain update does not connect to the previous one. The gap begins at the last final point,
    /// because later blocks may have been reorganised in the meantime.
    pub(crate) fn note_gap(&mut self, update: &ChainUpdate) {
        let (from, to) = (self.facts().final_point(), update.cursor_daa);
        if update.gapless || to <= from {
            return;
        }
        self.readiness.note_unseen(to, &mut self.out);
        // The missing part is older than this member's key. The first wallet read shows whether the group is that new.
        if update.since_birthday && (from == 0 || self.readiness.first_start == FirstStart::Undecided) {
            return self.gaps.set_unread(Some(to), &mut self.out);
        }
        self.gaps.add_unsearched(from, to, &mut self.out);
        if self.readiness.quarantine.is_none() {
            if R::holds(Rule::GapDoubted) {
                self.gaps.begin_hold(from, &mut self.out);
            }
        } else if R::holds(Rule::Marks) && !self.readiness.is_recovering() {
            // The database may be a snapshot from this quarantine, and the gap may hide the mark of a later stop.
            self.enter_quarantine(QuarantineCause::CoinsUnexplained);
        }
    }

    /// Enters quarantine, because a gap may hide the mark of a stop that this database has lost. A member in
    /// quarantine has doubted its stops when the gap began.
    pub(crate) fn doubt_stops(&mut self) {
        if R::holds(Rule::Marks) && self.facts().awaits_history() && self.readiness.quarantine.is_none() {
            self.enter_quarantine(QuarantineCause::CoinsUnexplained);
        }
    }

    /// Enters quarantine if peers have not sent the history of a new gap for too many sync rounds.
    pub(crate) fn count_unanswered_round(&mut self) {
        let is_asking = self.chain.synced && self.readiness.first_start != FirstStart::Undecided;
        if is_asking && self.gaps.count_round() {
            self.enter_quarantine(QuarantineCause::CoinsUnexplained);
        }
    }
}
