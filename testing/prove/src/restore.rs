//! The loss of everything: all stores go back to the beginning, nobody marks them, and no node remembers what came since.

use std::collections::BTreeSet;

use igra_core::coins_are_explained;
use igra_tx::Outpoint;

use crate::{
    mask::Mask,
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
        let quarantined = self.notices_from_coins(state.final_);
        for member in &mut next.members[..self.honest()] {
            next.drawn += u8::from(quarantined);
            *member = Member { quarantined, tag: next.drawn, ..Member::default() };
        }
        out.push((Action::RestoreAll, next));
    }

    /// Whether a store that knows the first coins and no transaction finds the coins of this chain unexplained.
    fn notices_from_coins(&self, chain: Mask) -> bool {
        let (known, shown) = (self.outpoints(Mask::NONE), self.outpoints(chain));
        let ignores_new = self.rules.omits(OmittedRule::OnlyGoneCoins);
        !self.rules.omits(OmittedRule::CoinsNotCompared)
            && !coins_are_explained(&known, &shown, |_| false, |_| ignores_new, |coin| known.contains(coin))
    }

    fn outpoints(&self, chain: Mask) -> BTreeSet<Outpoint> {
        let (coins, all) = (self.universe.coins(chain), self.universe.outpoints.iter().enumerate());
        all.filter(|(coin, _)| coins >> coin & 1 == 1).map(|(_, outpoint)| *outpoint).collect()
    }
}
