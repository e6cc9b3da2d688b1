//! Keeps the UTXOs that the node shows, and their sums.

use std::{cmp::Reverse, mem::take};

use igra_tx::Funds;

use super::Chain;
use crate::prelude::*;

/// A longer interval between two reads of the wallet, in DAA score, means that the node was unreachable.
const LONGEST_INTERVAL: u64 = 600;
/// The B-trees of UTXOs are rebuilt once one UTXO in so many has changed.
const PACKED_SHARE: usize = 64;

impl Chain {
    pub(crate) fn update_wallet(&mut self, group: &Group, update: WalletUpdate) {
        self.ripe_depth = group.depths().ripe();
        let passed = update.virtual_daa.saturating_sub(self.view.virtual_daa);
        self.read_interval = if self.is_large() { passed.min(LONGEST_INTERVAL) } else { 0 };
        self.view.virtual_daa = update.virtual_daa;
        self.take_coins(update.coins);
        self.view.fee_rate = update.fee_rate;
        self.predecessor = update.predecessor.into_iter().map(|coin| (coin.outpoint, coin)).collect();
        (self.synced, self.moved_back) = (update.synced, false);
        self.was_synced |= update.synced;
        (self.fit, self.funds) = (None, None);
        self.invalidate_available();
    }

    /// Updates the known UTXOs with only the difference to `coins`, which is small however large the wallet is.
    fn take_coins(&mut self, mut coins: Vec<Coin>) {
        if !coins.is_sorted_by(|a, b| a.outpoint < b.outpoint) {
            let sorted = BTreeMap::from_iter(coins.into_iter().map(|coin| (coin.outpoint, coin)));
            coins = sorted.into_values().collect();
        }
        self.balance = sum(coins.iter());
        let (mut known, mut gone) = (self.view.coins.values().peekable(), Vec::new());
        coins.retain(|coin| {
            while let Some(old) = known.next_if(|old| old.outpoint < coin.outpoint) {
                gone.push((old.amount, old.outpoint));
            }
            known.next_if(|old| **old == *coin).is_none()
        });
        gone.extend(known.map(|old| (old.amount, old.outpoint)));
        self.unpacked += gone.len() + coins.len();
        for (amount, outpoint) in gone {
            self.by_amount.remove(&(Reverse(amount), outpoint));
            self.view.coins.remove(&outpoint);
            self.leaving.remove(&outpoint);
        }
        for coin in coins {
            if self.spent.contains_key(&coin.outpoint) {
                self.leaving.insert(coin.outpoint);
            }
            self.by_amount.insert((Reverse(coin.amount), coin.outpoint));
            self.view.coins.insert(coin.outpoint, coin);
        }
        // Single changes leave B-tree nodes half empty, and `collect` fills them. The limit on UTXOs relies on that.
        if self.unpacked > self.view.coins.len() / PACKED_SHARE {
            self.view.coins = take(&mut self.view.coins).into_iter().collect();
            self.by_amount = take(&mut self.by_amount).into_iter().collect();
            self.unpacked = 0;
        }
    }

    /// Whether chain and wallet together show every UTXO. The wallet omits a spent UTXO at once, but the chain reports
    /// the spend only with the next block, so the chain must be ahead. If it is ahead by more than final depth, the
    /// wallet may lack UTXOs that final transactions made. After a reorganisation, it may lack UTXOs that exist again.
    pub(crate) fn fits_wallet(&self, final_depth: u64) -> bool {
        let ahead = self.tip_daa.saturating_sub(self.view.virtual_daa);
        !self.moved_back && (1..=final_depth.max(1)).contains(&ahead)
    }

    /// Whether the node has reported the chain and the wallet, and still responds.
    pub(crate) fn is_read(&self) -> bool {
        self.synced && self.sink.is_some()
    }

    /// Whether `fits_wallet` lacks only the next block. That is usual, as the wallet is read just after each block.
    pub(crate) fn is_between_blocks(&self) -> bool {
        self.is_read() && !self.moved_back && self.tip_daa <= self.view.virtual_daa
    }

    /// Like [`Chain::spendable_sum`], but caches the sum.
    pub(crate) fn available(&mut self, group: &Group) -> Sompi {
        if let Some(sum) = self.available {
            return sum;
        }
        let fit = self.fit.unwrap_or_else(|| sum(self.view.spendable(group)));
        let leaving = self.leaving.iter().filter_map(|outpoint| self.view.coins.get(outpoint));
        let leaving = sum(self.view.spendable_among(group, leaving));
        let available = fit.checked_sub(leaving).unwrap_or(Sompi::ZERO);
        (self.fit, self.available) = (Some(fit), Some(available));
        available
    }

    pub(crate) fn funds_now(&self, group: &Group) -> Funds {
        self.funds.unwrap_or_else(|| Funds::of(group, &self.view))
    }

    pub(crate) fn funds(&mut self, group: &Group) -> Funds {
        *self.funds.get_or_insert_with(|| Funds::of(group, &self.view))
    }

    pub(crate) fn spendable_sum(&self, group: &Group) -> Sompi {
        let anew = || sum(self.view.spendable(group).filter(|coin| !self.leaving.contains(&coin.outpoint)));
        self.available.unwrap_or_else(anew)
    }

    /// By how much the balance will fall once the wallet reflects the accepted transactions that spend `leaving`.
    pub(crate) fn unread_outflow(&self) -> Sompi {
        let mut spenders = Vec::from_iter(self.leaving.iter().filter_map(|coin| self.spent.get(coin)));
        let (mut counted, mut change) = (BTreeSet::new(), Sompi::ZERO);
        while let Some(id) = spenders.pop() {
            let Some(record) = self.accepted.get(id).filter(|_| counted.insert(id)) else { continue };
            for &(index, amount) in &record.pays {
                match self.spent.get(&Outpoint { transaction: *id, index }) {
                    Some(spender) => spenders.push(spender),
                    None => change = change.saturating_add(amount),
                }
            }
        }
        let leaving = sum(self.leaving.iter().filter_map(|coin| self.view.coins.get(coin)));
        leaving.checked_sub(change).unwrap_or(Sompi::ZERO)
    }

    pub(crate) fn set_in_flight(&mut self, sum: Option<Sompi>) {
        self.in_flight = sum;
    }

    /// Records since when a synced node has not shown each of these UTXOs, which should be unspent.
    pub(crate) fn note_missing(&mut self, coins: &BTreeSet<Outpoint>) {
        let missing = coins.iter().filter(|coin| !self.view.coins.contains_key(coin));
        let since = |coin: &Outpoint| self.missing_since.get(coin).copied().unwrap_or(self.view.virtual_daa);
        if self.synced {
            self.missing_since = missing.map(|coin| (*coin, since(coin))).collect();
        }
    }
}

fn sum<'a>(coins: impl Iterator<Item = &'a Coin>) -> Sompi {
    coins.fold(Sompi::ZERO, |sum, coin| sum.saturating_add(coin.amount))
}

#[cfg(test)]
mod tests {
    use igra_test_kit::memory::peak_of;
    use proptest::prelude::*;

    use super::*;
    use crate::tests::kit::{coin, event, group};
    use crate::{BlockId, records::ChainRecord};
    use igra_tx::{FeeRate, TransactionId};

    const COINS: u8 = 6;

    /// A transaction that spends one UTXO. The wallet may show a UTXO that it made.
    fn record(spends: u8, daa_score: u64) -> ChainRecord {
        ChainRecord {
            block: BlockId::from_bytes([1; 32]),
            daa_score,
            spends: vec![Outpoint { transaction: TransactionId::from_bytes([spends; 32]), index: 0 }],
            pays: Vec::new(),
            link: None,
            by_group: spends != 0,
            is_final: false,
            body: Vec::new(),
            by_predecessor: false,
            unseen: false,
        }
    }

    #[test]
    fn the_memory_per_utxo_stays_small_while_the_wallet_grows() {
        let template = coin(&group(3, 2, None), 0, 1);
        let coins = Vec::from_iter((0..4_000).map(|number| {
            let transaction = TransactionId::from_bytes(*event(number).payment.event.as_bytes());
            Coin { outpoint: Outpoint { transaction, index: 0 }, ..template.clone() }
        }));
        let mut chain = Chain::default();
        for count in (3_000..4_000).step_by(20) {
            chain.take_coins(coins[..count].to_vec());

            let taken = peak_of(|| chain.clone()).1;
            assert!(taken < 272 * count, "{count} coins take {taken} bytes");
        }
    }

    proptest! {
        #[test]
        fn the_known_utxos_equal_the_last_wallet_read_even_if_it_is_unsorted(
            reads in proptest::collection::vec(proptest::collection::vec((0..COINS, 1u64..3), 0..8), 1..10),
        ) {
            let group = group(3, 2, None);
            let mut chain = Chain::default();
            for read in reads {
                let coins = Vec::from_iter(read.into_iter().map(|(number, kas)| coin(&group, number, kas)));
                let expected = BTreeMap::from_iter(coins.iter().map(|coin| (coin.outpoint, coin.clone())));

                chain.take_coins(coins);

                prop_assert_eq!(&chain.view.coins, &expected);
                prop_assert_eq!(chain.balance, sum(expected.values()));
                let mut sorted = Vec::from_iter(expected.values());
                sorted.sort_by_key(|coin| (Reverse(coin.amount), coin.outpoint));
                for least in [0, 1, 2, 3].map(|kas| Sompi(kas * igra_group::SOMPI_PER_KAS)) {
                    let enough = sorted.iter().copied().filter(|coin| coin.amount >= least);
                    prop_assert!(chain.largest(least).eq(enough));
                }
            }
        }

        #[test]
        fn the_cached_sum_is_that_of_all_spendable_coins_after_any_change(
            changes in proptest::collection::vec((0u8..4, 0..COINS, 0..COINS), 1..40),
        ) {
            let group = group(3, 2, None);
            let mut chain = Chain::default();
            for (change, number, other) in changes {
                let id = TransactionId::from_bytes([number; 32]);
                match change {
                    0 if !chain.accepted.contains_key(&id) => chain.insert(id, record(other, 90)),
                    1 => drop(chain.remove(&id)),
                    2 => drop(chain.finalise(&id)),
                    _wallet => chain.update_wallet(&group, WalletUpdate {
                        virtual_daa: 100,
                        // Deep enough for the group's own change, and not always for a deposit.
                        coins: (other..COINS)
                            .map(|at| Coin { daa_score: 93 + u64::from(at), ..coin(&group, at, 1 << at) })
                            .collect(),
                        predecessor: Vec::new(),
                        fee_rate: FeeRate::new(1),
                        synced: true,
                    }),
                }
                let signed = chain.open.iter().filter(|(_, id)| chain.accepted[id].by_group);
                prop_assert!(chain.open_signed.iter().eq(signed));
                let shown = chain.view.coins.keys();
                prop_assert!(chain.leaving.iter().eq(shown.filter(|coin| chain.spent.contains_key(coin))));
                let free = chain.view.spendable(&group).filter(|coin| !chain.spent.contains_key(&coin.outpoint));
                let slowly = sum(free);
                prop_assert_eq!((chain.spendable_sum(&group), chain.available(&group)), (slowly, slowly));
                prop_assert_eq!(chain.spendable_sum(&group), slowly);
                prop_assert_eq!(chain.funds(&group), Funds::of(&group, &chain.view));
            }
        }
    }
}
