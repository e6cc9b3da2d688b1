//! The chain as this member's Kaspa node reports it: the group's UTXOs and accepted transactions.

pub(crate) mod by_amount;
pub(crate) mod reread;
pub(crate) mod shortlist;
pub(crate) mod wallet;

use std::cmp::Reverse;

use igra_tx::{ChainView, Funds};

use crate::prelude::*;

// So many of the latest final transactions stay in memory, so that reports list them after a restart too.
const LATEST: usize = 16;

#[readonly::make]
#[derive(Clone, Debug, Default)]
pub(crate) struct Chain {
    pub view: ChainView,
    by_amount: BTreeSet<(Reverse<Sompi>, Outpoint)>,
    /// How many UTXOs were added or removed since the B-trees `view.coins` and `by_amount` were last rebuilt.
    unpacked: usize,
    /// The growth of the DAA score between the last two reads of a large wallet. 0 for a wallet that is not large.
    pub read_interval: u64,
    /// The Kaspa node responds and is synced.
    pub synced: bool,
    /// `synced` has been true at some time since this process started.
    pub was_synced: bool,
    /// DAA score of the virtual block at the last chain update.
    pub tip_daa: u64,
    /// DAA score of the last block that the node reported.
    pub followed: u64,
    /// The transactions that were accepted below this DAA score have been settled. Their depth cannot show this,
    /// because the tip is not stored, and the next Kaspa node may have a lower tip.
    pub settled_below: u64,
    /// The accepted transactions that concern the group. A record's `body` is empty once it is only on disk.
    pub accepted: BTreeMap<TransactionId, ChainRecord>,
    /// Accepted transactions that are not final, by the DAA score of the accepting block.
    pub open: BTreeSet<(u64, TransactionId)>,
    /// The transactions in `open` that the group made, or that name events. Deposits may far outnumber them.
    pub open_signed: BTreeSet<(u64, TransactionId)>,
    /// Accepted transactions whose outcome is unknown because the node has pruned the blocks, by the DAA score of the
    /// accepting block. They are neither final nor in `open`.
    pub unseen: BTreeSet<(u64, TransactionId)>,
    /// The last step reached its limit of finalised `unseen` transactions, so the next step checks the rest.
    pub has_more_unseen: bool,
    /// The transactions in `open` that are not settled yet.
    pub unsettled: BTreeSet<(u64, TransactionId)>,
    /// Events that accepted transactions name, each with the transaction.
    pub linked: EventIndex,
    /// UTXOs that accepted transactions spend, final or not.
    pub spent: BTreeMap<Outpoint, TransactionId>,
    /// The final transactions in memory, by the DAA score of the accepting block.
    ended: BTreeSet<(u64, TransactionId)>,
    by_block: BTreeSet<(BlockId, TransactionId)>,
    /// The transactions in `open` that the node has not reported again since the reread of the chain began.
    unconfirmed: BTreeSet<(u64, TransactionId)>,
    /// The highest DAA score of the chain before that reread, but at most the node's tip. It is 0 after a start.
    unconfirmed_tip: u64,
    /// UTXOs that the wallet still shows although an accepted transaction spends them.
    pub leaving: BTreeSet<Outpoint>,
    /// The sum of all UTXOs that the wallet shows.
    pub balance: Sompi,
    /// The sum of all UTXOs that are deep enough to be spent, including those in `leaving`. Computed on demand.
    fit: Option<Sompi>,
    /// See [`igra_group::Depths::ripe`].
    ripe_depth: u64,
    /// How much the spendable UTXOs can pay. Computed on demand.
    funds: Option<Funds>,
    /// The sum that can be spent now, and (`in_flight`) how much of it signed transactions spend. Computed on demand.
    available: Option<Sompi>,
    pub in_flight: Option<Sompi>,
    pub predecessor: BTreeMap<Outpoint, Coin>,
    /// A reorganisation happened since the last wallet update.
    moved_back: bool,
    /// The last chain block that the node has shown since the start.
    pub sink: Option<BlockId>,
    /// The DAA score since which the node has not shown each missing UTXO that a known proposal spends.
    pub missing_since: BTreeMap<Outpoint, u64>,
}

impl Chain {
    /// Restores the chain from its records. UTXOs are unknown until the node shows them.
    pub(crate) fn restore(
        records: BTreeMap<TransactionId, ChainRecord>,
        cursor: Option<Cursor>,
        settled_below: u64,
    ) -> Self {
        let last = records.values().map(|record| record.daa_score).max();
        let followed = cursor.and_then(|cursor| cursor.daa_score).or(last).unwrap_or(0);
        let mut chain = Self { followed, settled_below, ..Self::default() };
        records.into_iter().for_each(|(id, record)| chain.insert(id, record));
        chain.await_confirmation();
        chain
    }

    pub(crate) fn insert(&mut self, id: TransactionId, record: ChainRecord) {
        if record.by_group {
            self.view.own.insert(id);
            self.invalidate_sums_for(&id);
        }
        self.linked.insert(&id, &record);
        self.spent.extend(record.spends.iter().map(|outpoint| (*outpoint, id)));
        self.leaving.extend(record.spends.iter().filter(|outpoint| self.view.coins.contains_key(outpoint)));
        if record.is_final {
            self.ended.insert((record.daa_score, id));
        } else if record.unseen {
            self.unseen.insert((record.daa_score, id));
        } else {
            self.open.insert((record.daa_score, id));
            if record.by_group || record.link.is_some() {
                self.open_signed.insert((record.daa_score, id));
            }
            self.by_block.insert((record.block, id));
            self.unsettled.insert((record.daa_score, id));
        }
        self.accepted.insert(id, record);
        self.invalidate_available();
    }

    /// Drops the cached sums if the wallet has recent outputs of this transaction. The depth at which a UTXO becomes
    /// spendable depends on whether the group made it.
    fn invalidate_sums_for(&mut self, transaction: &TransactionId) {
        let mut coins = self.view.coins.range(outputs_of(transaction));
        if coins.any(|(_, coin)| self.view.depth(coin) < self.ripe_depth) {
            (self.fit, self.funds) = (None, None);
        }
    }

    fn invalidate_available(&mut self) {
        (self.available, self.in_flight) = (None, None);
    }

    pub(crate) fn remove(&mut self, id: &TransactionId) -> Option<ChainRecord> {
        let record = self.accepted.remove(id)?;
        if self.view.own.remove(id) {
            self.invalidate_sums_for(id);
        }
        self.invalidate_available();
        self.close(id, &record);
        self.ended.remove(&(record.daa_score, *id));
        self.linked.remove(id, &record, &self.accepted);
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
        self.open_signed.remove(&(record.daa_score, *id));
        self.unseen.remove(&(record.daa_score, *id));
        self.unsettled.remove(&(record.daa_score, *id));
        self.unconfirmed.remove(&(record.daa_score, *id));
        self.by_block.remove(&(record.block, *id));
    }

    pub(crate) fn finalise(&mut self, id: &TransactionId) -> Option<ChainRecord> {
        let record = self.accepted.get_mut(id)?;
        (record.is_final, record.unseen, record.body) = (true, false, Vec::new());
        let record = record.clone();
        self.close(id, &record);
        self.ended.insert((record.daa_score, *id));
        self.in_flight = None;
        Some(record)
    }

    /// Drops a transaction's serialised body from memory. The body stays on disk.
    pub(crate) fn forget_body(&mut self, id: &TransactionId) {
        if let Some(record) = self.accepted.get_mut(id) {
            record.body = Vec::new();
        }
    }

    /// Drops final transactions from memory, the deepest first, and returns their ids. Stops at one that spends a UTXO
    /// still in the wallet, or that is short of `depth` and has a tag or is among the `LATEST`.
    pub(crate) fn evict_final(&mut self, depth: u64) -> Vec<TransactionId> {
        let mut old = Vec::new();
        while let Some((daa_score, id)) = self.ended.first().copied() {
            let shown = |outpoint: &Outpoint| self.view.coins.contains_key(outpoint);
            let matters = |record: &ChainRecord| {
                let is_late = self.ended.len() <= LATEST || !tags_of(record).is_empty();
                is_late && !self.is_deep(daa_score, depth) || record.spends.iter().any(shown)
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
        let ids = blocks
            .iter()
            .flat_map(|block| self.by_block.range((*block, FIRST_TRANSACTION)..=(*block, LAST_TRANSACTION)));
        ids.filter_map(|(_, id)| Some((self.accepted.get(id)?.daa_score, *id))).collect()
    }

    /// The highest DAA score that this member's node has reported for its virtual block.
    pub(crate) fn virtual_daa(&self) -> u64 {
        self.view.virtual_daa.max(self.tip_daa)
    }

    pub(crate) fn latest_final(&self) -> impl Iterator<Item = &ChainRecord> {
        self.ended.iter().rev().filter_map(|(_, id)| self.accepted.get(id))
    }

    /// The transactions in `open_signed` that are not at this depth yet, the latest first.
    pub(crate) fn younger_than(&self, depth: u64) -> impl Iterator<Item = &ChainRecord> {
        let young = self.open_signed.iter().rev().take_while(move |(daa, _)| !self.is_deep(*daa, depth));
        young.filter_map(|(_, id)| self.accepted.get(id))
    }

    pub(crate) fn link(&self, event: &EventKey) -> Option<(TransactionId, &ChainRecord)> {
        let id = self.links(event).next()?.transaction;
        self.accepted.get(&id).map(|record| (id, record))
    }

    pub(crate) fn is_linked_once(&self, event: &EventKey) -> bool {
        self.links(event).count() == 1
    }

    /// The accepted transactions that name an event. There may be several until a reorganisation removes some.
    pub(crate) fn links(&self, event: &EventKey) -> impl Iterator<Item = Mention> {
        self.linked.find(*event, &self.accepted)
    }

    /// The events of the accepted transactions whose outcome is unknown because the node has pruned the blocks.
    pub(crate) fn unseen_events(&self) -> impl Iterator<Item = EventKey> + '_ {
        self.unseen.iter().filter_map(|(_, id)| self.accepted.get(id)).flat_map(events_of)
    }

    /// The depth of an accepted transaction. A restart does not lower it, even if the node is down.
    pub(crate) fn depth(&self, record: &ChainRecord) -> u64 {
        self.tip_above(record).saturating_sub(record.daa_score)
    }

    pub(crate) fn lose_node(&mut self) {
        self.synced = false;
    }

    /// Notes whether a chain update is a reorganisation, or begins a reread of the chain.
    pub(crate) fn begin_update(&mut self, update: &ChainUpdate) {
        // If the node did not know the cursor, the known UTXOs belong to a chain that may be gone. Nothing is approved
        // before the wallet is read again.
        self.synced &= !update.restarted;
        self.moved_back |= update.restarted || !update.removed.is_empty();
    }

    pub(crate) fn set_tip(&mut self, daa_score: u64) {
        self.tip_daa = daa_score;
    }

    pub(crate) fn follow(&mut self, block: BlockId, daa_score: u64, out: &mut Out) {
        (self.sink, self.followed) = (Some(block), daa_score);
        out.write(Row::cursor(&Cursor { block, daa_score: Some(daa_score) }));
    }

    pub(crate) fn set_settled_below(&mut self, daa_score: u64, out: &mut Out) {
        if std::mem::replace(&mut self.settled_below, daa_score) != daa_score {
            out.write(Row::settled_below(daa_score));
        }
    }

    /// Removes the deepest transaction from `unsettled` and returns it, if it has reached this depth.
    pub(crate) fn next_settled(&mut self, depth: u64) -> Option<TransactionId> {
        self.deepest(&self.unsettled, depth)?;
        self.unsettled.pop_first().map(|(_, id)| id)
    }

    /// The deepest transaction that is not marked final yet, if it has reached this depth.
    pub(crate) fn next_final(&self, depth: u64) -> Option<TransactionId> {
        self.deepest(&self.open, depth)
    }

    fn deepest(&self, places: &BTreeSet<(u64, TransactionId)>, depth: u64) -> Option<TransactionId> {
        let deepest = places.first().filter(|(daa, _)| self.is_deep(*daa, depth));
        deepest.filter(|place| !self.unconfirmed.contains(place)).map(|(_, id)| *id)
    }

    pub(crate) fn set_has_more_unseen(&mut self, is_more: bool) {
        self.has_more_unseen = is_more;
    }

    pub(crate) fn is_deep(&self, daa: u64, depth: u64) -> bool {
        daa.saturating_add(depth) <= self.tip_daa
    }

    /// The highest DAA score of a block that this signer has followed, now or before its start.
    pub(crate) fn highest_daa(&self) -> u64 {
        self.tip_daa.max(self.followed)
    }

    /// Every accepted transaction below this DAA score is final.
    pub(crate) fn first_open(&self) -> u64 {
        self.open.union(&self.unseen).next().map_or(u64::MAX, |(daa_score, _)| *daa_score)
    }
}
