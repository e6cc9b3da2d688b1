//! Keeps the coins that the store knows, to compare them with the wallet after a gap.

use crate::prelude::*;

// Number of rounds without an answer about the gap, after which this signer enters quarantine.
const UNEXPLAINED_ROUNDS: u32 = 5;

/// The coins that the store knows, and how they compare with the wallet.
#[readonly::make]
#[derive(Clone, Debug, Default)]
pub(crate) struct KnownCoins {
    /// The coins of the last wallet, and those that accepted transactions have made since. None is removed while a
    /// comparison is open.
    pub coins: BTreeSet<Outpoint>,
    pub comparison: Comparison,
    /// For how many rounds the others were asked in vain. None unless the last wallet differed.
    asked: Option<u32>,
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
    pub(crate) fn add_made_by(&mut self, id: TransactionId, record: &ChainRecord, out: &mut Out) {
        made_by(id, record).for_each(|coin| self.add(coin, out));
    }

    /// Forgets the coins of a transaction that was taken back.
    pub(crate) fn remove_made_by(&mut self, id: TransactionId, record: &ChainRecord, out: &mut Out) {
        made_by(id, record).for_each(|coin| self.remove(&coin, out));
    }

    pub(crate) fn add(&mut self, coin: Outpoint, out: &mut Out) {
        if self.coins.insert(coin) {
            out.write(Row::coin(&coin));
        }
    }

    pub(crate) fn remove(&mut self, coin: &Outpoint, out: &mut Out) {
        if self.coins.remove(coin) {
            out.write(Row::forget_coin(coin));
        }
    }

    /// Opens a comparison, because a new gap begins at this DAA score.
    pub(crate) fn begin_comparison(&mut self, from: u64, out: &mut Out) {
        if self.comparison == Comparison::Over {
            self.set(Comparison::Open { from, has_failed: false }, out);
        }
    }

    fn set(&mut self, comparison: Comparison, out: &mut Out) {
        if self.comparison != comparison {
            (self.comparison, self.asked) = (comparison, None);
            out.write(Row::comparison(comparison));
        }
    }

    /// Notes that the group spent an unknown coin. No wallet can explain that.
    pub(crate) fn fail_comparison(&mut self, from: u64, out: &mut Out) {
        self.set(Comparison::Open { from, has_failed: true }, out);
    }

    /// Ends the comparison: the coins are explained, the gap is closed, or a quarantine has begun.
    pub(crate) fn end_comparison(&mut self, out: &mut Out) {
        self.set(Comparison::Over, out);
    }

    pub(crate) fn note_unexplained(&mut self) {
        self.asked.get_or_insert(0);
    }

    /// Counts a round in which the others did not tell what the coins leave unexplained. Returns whether there were
    /// too many.
    pub(crate) fn count_round(&mut self) -> bool {
        self.asked = self.asked.map(|asked| asked + 1);
        self.asked > Some(UNEXPLAINED_ROUNDS)
    }
}

pub(crate) fn made_by(
    transaction: TransactionId,
    record: &ChainRecord,
) -> impl Iterator<Item = Outpoint> + '_ {
    record.pays.iter().map(move |(index, _)| Outpoint { transaction, index: *index })
}
