//! Records the parts of the chain that the node did not show.
//!
//! The group may have paid in a gap, and this store may be an old copy. So the member holds all events until others tell
//! it what ended there. If they do not, it enters quarantine.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Records a gap if the node's answers do not connect. The part that it showed before counts only up to final
    /// depth, because later blocks may have been undone unseen.
    pub(crate) fn note_gap(&mut self, update: &ChainUpdate) {
        let (from, to) = (self.facts().final_point(), update.cursor_daa);
        if update.gapless || to <= from {
            return;
        }
        self.readiness.note_unseen(to, &mut self.out);
        // The missing part is older than this member's key. The first wallet shows whether the group can be as new.
        if update.since_birthday && (from == 0 || self.readiness.first_start == FirstStart::Undecided) {
            return self.gaps.set_unread(Some(to), &mut self.out);
        }
        self.gaps.add_unsearched(from, to, &mut self.out);
        if R::holds(Rule::GapDoubted) && self.readiness.quarantine.is_none() {
            self.gaps.begin_hold(from, &mut self.out);
        }
    }

    /// Enters quarantine if the others have left a new gap unanswered for too many rounds.
    pub(crate) fn count_unanswered_round(&mut self) {
        let is_asking = self.chain.synced && self.readiness.first_start != FirstStart::Undecided;
        if is_asking && self.gaps.count_round() {
            self.suspect(QuarantineCause::CoinsUnexplained);
        }
    }
}
