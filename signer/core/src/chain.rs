//! Keeps what this member's Kaspa node shows: the group's coins, and the accepted transactions that concern the group.

mod reread;

use std::collections::{BTreeMap, BTreeSet};

use igra_group::{Group, Sompi};
use igra_tx::{ChainView, Coin, EventKey, FeeRate, Funds, Outpoint, Tag, TransactionId};

use crate::{BlockId, WalletUpdate, records::ChainRecord};

// The last final transactions stay in memory, so that people see them after a restart too.
const LATEST: usize = 16;
const FIRST: TransactionId = TransactionId::from_bytes([0; 32]);
const LAST: TransactionId = TransactionId::from_bytes([0xff; 32]);
static NO_TAGS: BTreeSet<Tag> = BTreeSet::new();

/// The chain as this signer follows it.
#[derive(Clone, Debug)]
pub(crate) struct Chain {
    pub view: ChainView,
    /// The node answers and is synced.
    pub synced: bool,
    /// It has been so at some time since this process started.
    pub was_synced: bool,
    /// DAA score of the virtual block at the last chain update.
    pub tip_daa: u64,
    /// DAA score of the last block that the node reported.
    pub followed: u64,
    /// Their bodies are empty once they are only on disk.
    pub accepted: BTreeMap<TransactionId, ChainRecord>,
    /// Accepted transactions that are not final, by the DAA score of the accepting block.
    pub open: BTreeSet<(u64, TransactionId)>,
    /// Accepted transactions whose end the node did not show, by the DAA score of the accepting block. They are neither
    /// final nor in `open`.
    pub unseen: BTreeSet<(u64, TransactionId)>,
    /// Since there is a gap, or since this process started, the coins were not compared with all known proposals.
    pub after_gap: bool,
    /// More unseen transactions may have ended than one step could end.
    pub to_judge: bool,
    /// Those of `open` that are not settled either.
    pub unsettled: BTreeSet<(u64, TransactionId)>,
    /// Events that accepted transactions name, each with the transaction.
    linked: BTreeSet<(EventKey, TransactionId)>,
    /// Coins that accepted transactions spend, final or not.
    pub spent: BTreeMap<Outpoint, TransactionId>,
    /// The final transactions in memory, by the DAA score of the accepting block.
    ended: BTreeSet<(u64, TransactionId)>,
    /// The transactions in `open`, by the block that accepted them.
    by_block: BTreeSet<(BlockId, TransactionId)>,
    /// Those of `open` that the node has not shown again yet, since it began to tell the chain anew.
    unconfirmed: BTreeSet<(u64, TransactionId)>,
    /// Coins that the wallet still shows although an accepted transaction spends them.
    pub leaving: BTreeSet<Outpoint>,
    /// The sum of all coins that the wallet shows.
    pub balance: Sompi,
    /// The sum of all coins that are deep enough to be spent, including those in `leaving`. Computed on demand.
    fit: Option<Sompi>,
    /// How much these coins can pay. Computed on demand.
    funds: Option<Funds>,
    /// The sum that can be spent now, and how much of it signed transactions spend. Computed on demand.
    available: Option<Sompi>,
    pub on_its_way: Option<Sompi>,
    /// The predecessor's coins.
    pub predecessor: BTreeMap<Outpoint, Coin>,
    /// A reorganisation happened since the last wallet update.
    moved_back: bool,
}

impl Chain {
    /// Restores the chain from its records. Coins are unknown until the node shows them.
    pub(crate) fn restore(records: BTreeMap<TransactionId, ChainRecord>) -> Self {
        let view = ChainView {
            virtual_daa: 0,
            coins: BTreeMap::new(),
            own: BTreeSet::new(),
            fee_rate: FeeRate::new(1),
        };
        let mut chain = Self {
            view,
            synced: false,
            was_synced: false,
            tip_daa: 0,
            followed: 0,
            accepted: BTreeMap::new(),
            open: BTreeSet::new(),
            unseen: BTreeSet::new(),
            after_gap: false,
            to_judge: false,
            unsettled: BTreeSet::new(),
            linked: BTreeSet::new(),
            spent: BTreeMap::new(),
            ended: BTreeSet::new(),
            by_block: BTreeSet::new(),
            unconfirmed: BTreeSet::new(),
            leaving: BTreeSet::new(),
            balance: Sompi::ZERO,
            fit: None,
            funds: None,
            available: None,
            on_its_way: None,
            predecessor: BTreeMap::new(),
            moved_back: false,
        };
        for (id, record) in records {
            chain.followed = chain.followed.max(record.daa_score);
            chain.insert(id, record);
        }
        chain
    }

    pub(crate) fn take_wallet(&mut self, update: WalletUpdate) {
        self.view.virtual_daa = update.virtual_daa;
        self.view.coins = update.coins.into_iter().map(|coin| (coin.outpoint, coin)).collect();
        self.balance = sum(self.view.coins.values());
        self.view.fee_rate = update.fee_rate;
        self.predecessor = update.predecessor.into_iter().map(|coin| (coin.outpoint, coin)).collect();
        (self.synced, self.moved_back) = (update.synced, false);
        self.was_synced |= update.synced;
        self.leaving = keys_of_both(&self.view.coins, &self.spent).into_iter().collect();
        self.balance = sum(self.view.coins.values());
        (self.fit, self.funds) = (None, None);
        self.count_again();
    }

    /// Whether chain and wallet together show every coin. The wallet omits a coin as soon as a block spends it, but the
    /// chain reports that spend only with the next block. So the chain must be ahead of the wallet, or a coin could be
    /// missing in both. It must not be ahead by more than final depth, because then final transactions may have made
    /// coins that the wallet does not show yet. After a reorganisation, coins may exist again that the wallet does not
    /// show.
    pub(crate) fn fits_wallet(&self, final_depth: u64) -> bool {
        let ahead = self.tip_daa.saturating_sub(self.view.virtual_daa);
        !self.moved_back && (1..=final_depth.max(1)).contains(&ahead)
    }

    pub(crate) fn note_removed(&mut self) {
        self.moved_back = true;
    }

    pub(crate) fn insert(&mut self, id: TransactionId, record: ChainRecord) {
        if record.by_group {
            self.view.own.insert(id);
            self.judge_coins_of(&id);
        }
        self.linked.extend(events_of(&record).into_iter().map(|event| (event, id)));
        self.spent.extend(record.spends.iter().map(|outpoint| (*outpoint, id)));
        self.leaving.extend(record.spends.iter().filter(|outpoint| self.view.coins.contains_key(outpoint)));
        if record.is_final {
            self.ended.insert((record.daa_score, id));
        } else if record.unseen {
            self.unseen.insert((record.daa_score, id));
        } else {
            self.open.insert((record.daa_score, id));
            self.by_block.insert((record.block, id));
            self.unsettled.insert((record.daa_score, id));
        }
        self.accepted.insert(id, record);
        self.count_again();
    }

    /// Drops the cached sum if the wallet shows coins of this transaction. The depth that a coin needs depends on
    /// whether the group made it.
    fn judge_coins_of(&mut self, transaction: &TransactionId) {
        let coin = |index| Outpoint { transaction: *transaction, index };
        if self.view.coins.range(coin(0)..=coin(u32::MAX)).next().is_some() {
            (self.fit, self.funds) = (None, None);
        }
    }

    fn count_again(&mut self) {
        (self.available, self.on_its_way) = (None, None);
    }

    /// Removes an accepted transaction, for example after a reorganisation.
    pub(crate) fn remove(&mut self, id: &TransactionId) -> Option<ChainRecord> {
        let record = self.accepted.remove(id)?;
        if self.view.own.remove(id) {
            self.judge_coins_of(id);
        }
        self.count_again();
        self.close(id, &record);
        self.ended.remove(&(record.daa_score, *id));
        for event in events_of(&record) {
            self.linked.remove(&(event, *id));
        }
        for outpoint in &record.spends {
            if self.spent.get(outpoint) == Some(id) {
                self.spent.remove(outpoint);
                self.leaving.remove(outpoint);
            }
        }
        Some(record)
    }

    fn close(&mut self, id: &TransactionId, record: &ChainRecord) {
        self.open.remove(&(record.daa_score, *id));
        self.unseen.remove(&(record.daa_score, *id));
        self.unsettled.remove(&(record.daa_score, *id));
        self.unconfirmed.remove(&(record.daa_score, *id));
        self.by_block.remove(&(record.block, *id));
    }

    /// Marks an accepted transaction as final and returns its record.
    pub(crate) fn finalise(&mut self, id: &TransactionId) -> Option<ChainRecord> {
        let record = self.accepted.get_mut(id)?;
        (record.is_final, record.unseen, record.body) = (true, false, Vec::new());
        let record = record.clone();
        self.close(id, &record);
        self.ended.insert((record.daa_score, *id));
        self.on_its_way = None;
        Some(record)
    }

    /// Takes the whole transaction out of memory. It is on disk too.
    pub(crate) fn forget_body(&mut self, id: &TransactionId) {
        if let Some(record) = self.accepted.get_mut(id) {
            record.body = Vec::new();
        }
    }

    /// Removes final transactions, the deepest first. Those from the first one with a tag on stay until they are at this
    /// depth. It stops at the first transaction that spends a coin which the wallet still shows.
    pub(crate) fn take_old(&mut self, depth: u64) -> Vec<TransactionId> {
        let mut old = Vec::new();
        while let Some((daa_score, id)) = self.ended.first().copied() {
            let is_deep = daa_score.saturating_add(depth) <= self.tip_daa;
            let shown = |outpoint: &Outpoint| self.view.coins.contains_key(outpoint);
            let matters = |record: &ChainRecord| {
                let is_late = self.ended.len() <= LATEST || !tags_of(record).is_empty();
                is_late && !is_deep || record.spends.iter().any(shown)
            };
            if self.accepted.get(&id).is_none_or(matters) {
                break;
            }
            self.remove(&id);
            old.push(id);
        }
        old
    }

    /// Transactions that these blocks accepted and that are not final yet, each with its DAA score.
    fn open_in(&self, blocks: &[BlockId]) -> BTreeSet<(u64, TransactionId)> {
        let ids = blocks.iter().flat_map(|block| self.by_block.range((*block, FIRST)..=(*block, LAST)));
        ids.filter_map(|(_, id)| Some((self.accepted.get(id)?.daa_score, *id))).collect()
    }

    /// The highest DAA score that this member's node has reported for its virtual block.
    pub(crate) fn virtual_daa(&self) -> u64 {
        self.view.virtual_daa.max(self.tip_daa)
    }

    /// The final transactions that are in memory, the latest one first.
    pub(crate) fn latest_final(&self) -> impl Iterator<Item = &ChainRecord> {
        self.ended.iter().rev().filter_map(|(_, id)| self.accepted.get(id))
    }

    /// The accepted transaction that names an event.
    pub(crate) fn link(&self, event: &EventKey) -> Option<(TransactionId, &ChainRecord)> {
        let (_, id) = self.links(event).next()?;
        self.accepted.get(id).map(|record| (*id, record))
    }

    /// Whether an event is named by one accepted transaction and no more.
    pub(crate) fn is_linked_once(&self, event: &EventKey) -> bool {
        self.links(event).count() == 1
    }

    /// The accepted transactions that name an event. There may be several, because not all of them may stay in the chain.
    pub(crate) fn links(&self, event: &EventKey) -> impl Iterator<Item = &(EventKey, TransactionId)> {
        self.linked.range((*event, FIRST)..=(*event, LAST))
    }

    /// The events of transactions whose end the node did not show.
    pub(crate) fn unseen_events(&self) -> impl Iterator<Item = EventKey> + '_ {
        self.unseen.iter().filter_map(|(_, id)| self.accepted.get(id)).flat_map(events_of)
    }

    /// How deep an accepted transaction lies.
    pub(crate) fn depth(&self, record: &ChainRecord) -> u64 {
        self.tip_daa.saturating_sub(record.daa_score)
    }

    /// The same as [`Chain::spendable_sum`], and it remembers the sum.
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

    /// How much the coins that the wallet shows can pay.
    pub(crate) fn funds_now(&self, group: &Group) -> Funds {
        self.funds.unwrap_or_else(|| Funds::of(group, &self.view))
    }

    /// The same, and it remembers the answer.
    pub(crate) fn funds(&mut self, group: &Group) -> Funds {
        *self.funds.get_or_insert_with(|| Funds::of(group, &self.view))
    }

    /// The sum of the coins that can be spent now.
    pub(crate) fn spendable_sum(&self, group: &Group) -> Sompi {
        self.available.unwrap_or_else(|| self.spendable_sum_anew(group))
    }

    fn spendable_sum_anew(&self, group: &Group) -> Sompi {
        sum(self.view.spendable(group).filter(|coin| !self.leaving.contains(&coin.outpoint)))
    }
}

fn sum<'a>(coins: impl Iterator<Item = &'a Coin>) -> Sompi {
    coins.fold(Sompi::ZERO, |sum, coin| sum.saturating_add(coin.amount))
}

/// The keys that are in both maps. It goes through the smaller map.
pub(crate) fn keys_of_both<K: Ord + Copy, A, B>(one: &BTreeMap<K, A>, other: &BTreeMap<K, B>) -> Vec<K> {
    match one.len() <= other.len() {
        true => one.keys().filter(|key| other.contains_key(key)).copied().collect(),
        false => other.keys().filter(|key| one.contains_key(key)).copied().collect(),
    }
}

/// The events that a transaction of the group names.
pub(crate) fn events_of(record: &ChainRecord) -> Vec<EventKey> {
    record.link.iter().flat_map(|link| link.events.iter().copied()).collect()
}

/// The tags that a transaction of the group carries.
pub(crate) fn tags_of(record: &ChainRecord) -> &BTreeSet<Tag> {
    record.link.as_ref().map_or(&NO_TAGS, |link| &link.tags)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::test_kit::{coin, group};

    const COINS: u8 = 6;

    /// A transaction that spends one coin. The wallet may show a coin that it made.
    fn record(spends: u8, daa_score: u64) -> ChainRecord {
        ChainRecord {
            block: BlockId::from_bytes([1; 32]),
            daa_score,
            spends: vec![Outpoint { transaction: TransactionId::from_bytes([spends; 32]), index: 0 }],
            pays: Vec::new(),
            link: None,
            by_group: true,
            is_final: false,
            body: Vec::new(),
            by_predecessor: false,
            unseen: false,
        }
    }

    proptest! {
        #[test]
        fn the_cached_sum_is_that_of_all_spendable_coins_after_any_change(
            changes in proptest::collection::vec((0u8..4, 0..COINS, 0..COINS), 1..40),
        ) {
            let group = group(3, 2, None);
            let mut chain = Chain::restore(BTreeMap::new());
            for (change, number, other) in changes {
                let id = TransactionId::from_bytes([number; 32]);
                match change {
                    0 if !chain.accepted.contains_key(&id) => chain.insert(id, record(other, 90)),
                    1 => drop(chain.remove(&id)),
                    2 => drop(chain.finalise(&id)),
                    _wallet => chain.take_wallet(WalletUpdate {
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
                let shown = chain.view.coins.keys();
                prop_assert!(chain.leaving.iter().eq(shown.filter(|coin| chain.spent.contains_key(coin))));
                let free = chain.view.spendable(&group).filter(|coin| !chain.spent.contains_key(&coin.outpoint));
                let slowly = sum(free);
                prop_assert_eq!((chain.spendable_sum(&group), chain.available(&group)), (slowly, slowly));
                prop_assert_eq!(chain.spendable_sum(&group), slowly);
            }
        }
    }
}
