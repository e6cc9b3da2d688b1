//! Notices from the group's coins that a store is an old copy, when no member and no block is left to show it.
//!
//! The store keeps the coins that it knows. After a gap they are compared with those that the node shows. If they
//! differ, and no known transaction is the reason, the group may have paid in the gap. Usually the other members did
//! that while this one was away, and they tell it. If they cannot, this signer enters quarantine.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_tx::{Outpoint, Script, TransactionId};

use super::{Gap, Known};
use crate::{
    Coordinator, QuarantineCause, Row, Step,
    records::ChainRecord,
    rules::{Rule, Rules},
};

// Number of rounds without an answer about the gap, after which this signer enters quarantine.
const PATIENCE: u32 = 5;

/// The coins that the store knows, and how they compare with the wallet.
#[derive(Clone, Debug, Default)]
pub(crate) struct KnownCoins {
    /// The coins of the last wallet, and those that accepted transactions have made since. None is removed while a
    /// comparison is open.
    coins: BTreeSet<Outpoint>,
    comparison: Comparison,
    /// For how many rounds the others were asked in vain. None unless the last wallet differed.
    asked: Option<u32>,
}

/// The state of the comparison after the last gap.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum Comparison {
    /// There is nothing to compare, or the gap is dealt with.
    #[default]
    Over,
    /// The node has shown no wallet yet that known transactions explain.
    Open {
        /// The DAA score at which the gap begins. Earlier gaps have been compared.
        from: u64,
        /// The chain showed a transaction of the group that spends an unknown coin. No wallet can explain that.
        has_failed: bool,
    },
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

impl KnownCoins {
    pub(crate) fn restore(coins: BTreeSet<Outpoint>, comparison: Comparison) -> Self {
        Self { coins, comparison, asked: None }
    }

    /// Whether the last wallet had coins that no known transaction explains.
    pub(crate) fn are_unexplained(&self) -> bool {
        self.asked.is_some()
    }

    /// The others are telling what ended in the gap, so they get more time.
    pub(crate) fn note_answer(&mut self) {
        self.asked = self.asked.map(|_| 0);
    }

    /// Notes the coins that an accepted transaction made.
    pub(crate) fn add_made_by(&mut self, id: TransactionId, record: &ChainRecord, step: &mut Step) {
        made_by(id, record).for_each(|coin| self.add(coin, step));
    }

    /// Forgets the coins of a transaction that was taken back.
    pub(crate) fn remove_made_by(&mut self, id: TransactionId, record: &ChainRecord, step: &mut Step) {
        made_by(id, record).for_each(|coin| self.remove(&coin, step));
    }

    fn add(&mut self, coin: Outpoint, step: &mut Step) {
        if self.coins.insert(coin) {
            step.writes.push(Row::coin(&coin));
        }
    }

    fn remove(&mut self, coin: &Outpoint, step: &mut Step) {
        if self.coins.remove(coin) {
            step.writes.push(Row::forget_coin(coin));
        }
    }

    fn set(&mut self, comparison: Comparison, step: &mut Step) {
        if self.comparison != comparison {
            (self.comparison, self.asked) = (comparison, None);
            step.writes.push(Row::comparison(comparison));
        }
    }
}

impl<R: Rules> Coordinator<R> {
    /// Stores of earlier versions keep no coins. They know those that their last transactions made.
    pub(crate) fn recall_coins(&mut self, step: &mut Step) {
        if self.known_coins.coins.is_empty() {
            let made = self.chain.accepted.iter().flat_map(|(id, record)| made_by(*id, record));
            made.filter(|coin| !self.chain.spent.contains_key(coin))
                .for_each(|coin| self.known_coins.add(coin, step));
        }
    }

    /// Opens a comparison, because a new gap begins at this DAA score.
    pub(crate) fn doubt_coins(&mut self, from: u64, step: &mut Step) {
        if R::holds(Rule::CoinsCompared) && self.known_coins.comparison == Comparison::Over {
            self.known_coins.set(Comparison::Open { from, has_failed: false }, step);
        }
    }

    /// The first open gap in which the group may have paid, as far as the coins have shown yet.
    pub(crate) fn doubted_gap(&self) -> Option<Gap> {
        let Comparison::Open { from, .. } = self.known_coins.comparison else { return None };
        self.gaps.0.iter().find(|gap| gap.known == Known::Not && gap.to > from).copied()
    }

    /// Ends the comparison: the coins are explained, the gap is closed, or a quarantine has begun.
    pub(crate) fn end_comparison(&mut self, step: &mut Step) {
        self.known_coins.set(Comparison::Over, step);
    }

    /// Checks the coins that a transaction of the group spends after a gap. The wallet does not show them any more.
    pub(crate) fn compare_spends(&mut self, spends: &[Outpoint], step: &mut Step) {
        let is_known =
            |coin: &Outpoint| self.known_coins.coins.contains(coin) || self.is_known(&coin.transaction);
        if let Comparison::Open { from, has_failed: false } = self.known_coins.comparison
            && !spends.iter().all(is_known)
        {
            self.known_coins.set(Comparison::Open { from, has_failed: true }, step);
        }
    }

    /// Compares the wallet with the known coins if that is due. Otherwise its coins become the known ones.
    pub(crate) fn compare_wallet(&mut self, step: &mut Step) {
        if !self.chain.synced {
            return;
        }
        if self.quarantine.is_none() && self.doubted_gap().is_some_and(|gap| !self.is_wallet_explained(gap)) {
            self.known_coins.asked.get_or_insert(0);
            return;
        }
        self.end_comparison(step);
        let (shown, known) = (&self.chain.view.coins, &self.known_coins.coins);
        if shown.keys().eq(known) {
            return;
        }
        let is_newer_than_wallet = |coin: &&Outpoint| {
            self.accepted(&coin.transaction)
                .is_some_and(|maker| maker.daa_score > self.chain.view.virtual_daa)
        };
        let shown: BTreeSet<Outpoint> = shown.keys().copied().collect();
        let gone: Vec<Outpoint> =
            known.difference(&shown).filter(|coin| !is_newer_than_wallet(coin)).copied().collect();
        let new: Vec<Outpoint> = shown.difference(known).copied().collect();
        gone.iter().for_each(|coin| self.known_coins.remove(coin, step));
        new.into_iter().for_each(|coin| self.known_coins.add(coin, step));
    }

    /// Counts a round in which the others did not tell what the coins leave unexplained.
    pub(crate) fn await_explanation(&mut self, step: &mut Step) {
        let Some(asked) = &mut self.known_coins.asked else { return };
        *asked += 1;
        if *asked > PATIENCE {
            self.suspect(QuarantineCause::CoinsUnexplained, step);
        }
    }

    fn is_wallet_explained(&self, gap: Gap) -> bool {
        let wallet = &self.chain.view.coins;
        // A deposit looks like change, unless it is a miner's reward or too small to be change.
        let is_harmless = |outpoint: &Outpoint| {
            let may_be_change = wallet.get(outpoint).is_some_and(|coin| {
                let is_of_gap = coin.daa_score >= gap.from && self.gaps.contains(coin.daa_score);
                is_of_gap && !coin.coinbase && coin.amount >= self.group.dust()
            });
            !may_be_change || self.is_known(&outpoint.transaction)
        };
        // The output of a known transaction of the group stands for the coins that it spent.
        let is_witness = |outpoint: &Outpoint| {
            let is_own = || self.accepted(&outpoint.transaction).is_some_and(|maker| maker.link.is_some());
            wallet.get(outpoint).is_some_and(|coin| {
                let newest = if coin.coinbase { gap.from } else { gap.to };
                coin.amount >= self.least_with_change() && (coin.daa_score <= newest || is_own())
            })
        };
        let shown = wallet.keys().copied().collect();
        !matches!(self.known_coins.comparison, Comparison::Open { has_failed: true, .. })
            && coins_are_explained(
                &self.known_coins.coins,
                &shown,
                |coin| self.is_spent(coin),
                is_harmless,
                is_witness,
            )
    }

    /// Whether a known transaction spent a coin. An approved one without change may have, and leaves no other trace.
    fn is_spent(&self, coin: &Outpoint) -> bool {
        let home = Script::of_wallet(self.group.wallet());
        let approved = self.proposals.spending(coin).filter(|(_, tracked)| tracked.has_approvals());
        let mut bodies = approved.filter_map(|(_, tracked)| tracked.body.as_ref());
        self.chain.spent.contains_key(coin)
            || self.final_spender(coin).is_some()
            || bodies.any(|body| body.outputs.iter().all(|output| output.script != home))
    }

    fn is_known(&self, transaction: &TransactionId) -> bool {
        self.accepted(transaction).is_some()
            || self.proposals.iter().any(|(_, tracked)| tracked.transaction == Some(*transaction))
    }
}

fn made_by(transaction: TransactionId, record: &ChainRecord) -> impl Iterator<Item = Outpoint> + '_ {
    record.pays.iter().map(move |(index, _)| Outpoint { transaction, index: *index })
}
