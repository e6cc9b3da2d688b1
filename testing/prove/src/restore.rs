//! The loss of everything: all stores go back to the beginning, nobody marks them, and no node remembers what came since.

use crate::{
    model::{Action, Model},
    rules::OmittedRule,
    state::{Member, State},
};

impl Model<'_> {
    /// Restores all stores, once in a search. The signatures that members held are lost with them.
    pub(crate) fn restore_all(&self, state: &State, out: &mut Vec<(Action, State)>) {
        if !self.world.all_restored || state.rollbacks > 0 {
            return;
        }
        let mut next = State { rollbacks: 1, ..*state };
        let quarantined = !self.rules.omits(OmittedRule::GapIgnored);
        for member in &mut next.members[..self.honest()] {
            next.drawn += u8::from(quarantined);
            *member = Member { quarantined, tag: next.drawn, ..Member::default() };
        }
        out.push((Action::RestoreAll, next));
    }
}
