//! Notices from the group's coins that a store is an old copy, when no member and no block is left to show it.
//!
//! The store keeps the coins that it knows. After a gap they are compared with those that the node shows. If they
//! differ, and no known transaction is the reason, the group may have paid in the gap. Usually the other members did
//! that while this one was away, and they tell it. If they cannot, this signer enters quarantine.

use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    pub(crate) fn is_wallet_explained(&self, gap: Gap) -> bool {
        let wallet = &self.chain.view.coins;
        // A deposit looks like change, unless it is a miner's reward or too small to be change.
        let is_harmless = |outpoint: &Outpoint| {
            let may_be_change = wallet.get(outpoint).is_some_and(|coin| {
                let is_of_gap = coin.daa_score >= gap.from && self.gaps.list.contains(coin.daa_score);
                is_of_gap && !coin.coinbase && coin.amount >= self.setup.group.dust()
            });
            !may_be_change || self.is_known(&outpoint.transaction)
        };
        // The output of a known transaction of the group stands for the coins that it spent.
        let is_witness = |outpoint: &Outpoint| {
            let is_own = || self.accepted(&outpoint.transaction).is_some_and(|maker| maker.link.is_some());
            wallet.get(outpoint).is_some_and(|coin| {
                let newest = if coin.coinbase { gap.from } else { gap.to };
                coin.amount >= self.setup.least_with_change() && (coin.daa_score <= newest || is_own())
            })
        };
        let shown = wallet.keys().copied().collect();
        !matches!(self.gaps.coins.comparison, Comparison::Open { has_failed: true, .. })
            && coins_are_explained(
                &self.gaps.coins.coins,
                &shown,
                |coin| self.is_spent(coin),
                is_harmless,
                is_witness,
            )
    }

    /// Whether a known transaction spent a coin. An approved one without change may have, and leaves no other trace.
    fn is_spent(&self, coin: &Outpoint) -> bool {
        let home = Script::of_wallet(self.setup.group.wallet());
        let approved = self.spending(coin).filter(|tracked| tracked.has_approvals());
        let mut bodies = approved.filter_map(|tracked| tracked.body());
        self.chain.spent.contains_key(coin)
            || self.archive.final_spender(coin).is_some()
            || bodies.any(|body| body.outputs.iter().all(|output| output.script != home))
    }

    pub(crate) fn is_known(&self, transaction: &TransactionId) -> bool {
        self.accepted(transaction).is_some()
            || self.proposals.by_id.values().any(|heard| heard.transaction == Some(*transaction))
    }
}

/// Whether known transactions explain the difference between two sets of coins. `is_spent` says that one of them spends
/// a coin. `is_harmless` says that a new coin is not the change of an unknown payment.
///
/// One coin must also be a witness, which the group could have spent in the gap. A payment from a deposit leaves change
/// only if the wallet has such a coin, so a wallet without one shows nothing.
#[doc(hidden)]
pub fn coins_are_explained(
    known: &BTreeSet<Outpoint>,
    shown: &BTreeSet<Outpoint>,
    is_spent: impl Fn(&Outpoint) -> bool,
    is_harmless: impl Fn(&Outpoint) -> bool,
    is_witness: impl Fn(&Outpoint) -> bool,
) -> bool {
    known.difference(shown).all(is_spent)
        && shown.difference(known).all(is_harmless)
        && shown.iter().any(is_witness)
}
