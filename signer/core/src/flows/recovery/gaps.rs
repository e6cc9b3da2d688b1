//! Records gaps in the chain, and compares the group's coins after one.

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
        // The missing part is older than this member's key, so the group did not exist then.
        if update.since_birthday {
            self.gaps.set_unread(Some(to), &mut self.out);
            return self.check_date();
        }
        self.gaps.add_unsearched(from, to, &mut self.out);
        if R::holds(Rule::CoinsCompared) {
            self.gaps.coins.begin_comparison(from, &mut self.out);
        }
    }

    /// Checks the coins that a transaction of the group spends after a gap. The wallet does not show them any more.
    pub(crate) fn compare_spends(&mut self, spends: &[Outpoint]) {
        let is_known = |coin: &Outpoint| {
            self.gaps.coins.coins.contains(coin) || self.facts().is_known(&coin.transaction)
        };
        if let Comparison::Open { from, has_failed: false } = self.gaps.coins.comparison
            && !spends.iter().all(is_known)
        {
            self.gaps.coins.fail_comparison(from, &mut self.out);
        }
    }

    /// Compares the wallet with the known coins if that is due. Otherwise its coins become the known ones.
    pub(crate) fn compare_wallet(&mut self) {
        if !self.chain.synced {
            return;
        }
        if self.readiness.quarantine.is_none()
            && self.gaps.doubted_gap().is_some_and(|gap| !self.facts().is_wallet_explained(gap))
        {
            return self.gaps.coins.note_unexplained();
        }
        self.gaps.coins.end_comparison(&mut self.out);
        let (shown, known) = (&self.chain.view.coins, &self.gaps.coins.coins);
        if shown.keys().eq(known) {
            return;
        }
        let is_newer_than_wallet = |coin: &&Outpoint| {
            self.facts()
                .accepted(&coin.transaction)
                .is_some_and(|maker| maker.daa_score > self.chain.view.virtual_daa)
        };
        let shown: BTreeSet<Outpoint> = shown.keys().copied().collect();
        let gone: Vec<Outpoint> =
            known.difference(&shown).filter(|coin| !is_newer_than_wallet(coin)).copied().collect();
        let new: Vec<Outpoint> = shown.difference(known).copied().collect();
        gone.iter().for_each(|coin| self.gaps.coins.remove(coin, &mut self.out));
        new.into_iter().for_each(|coin| self.gaps.coins.add(coin, &mut self.out));
    }
}
