//! A simulated chain, and a member that follows it as `runtime` and `chain` do.

use std::{collections::BTreeMap, sync::Arc};

use igra_core::{
    AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, Coordinator, Input, Millis, Now, Policy,
    Records, StoreWarnings, Timing, UnixSeconds, WalletUpdate,
};
use igra_group::{Depths, MemberIndex, Network, Sompi};
use igra_harness::chain::{block_at, deposit, reached};
use igra_tx::{Coin, EventKey, FeeRate, Outpoint, Output, ProposalKind, Script, TransactionId, payload};
use tempfile::TempDir;

use crate::{
    keys::test_keys::{address, group},
    ledger::{
        BlockTime, ChainChange, CoreProgress, FeedExcerpt, FeedRange, Ledger, LedgerWriter, StoredVia,
        TransactionDetails, writer::SAME_DIFFERENCES,
    },
    store::{Identity, Store},
};

/// A block is as many seconds later as its DAA score says, unless its miner's clock is wrong.
pub(crate) const TIME: u64 = 1_800_000_000;
/// The depth at which the provisional feed lists a deposit.
pub(crate) const DEPOSIT: u64 = 20;
/// The depth at which the provisional feed lists a payment.
pub(crate) const SETTLED: u64 = 50;
/// The members' clock is not that of the blocks.
const NOW: Now = Now { monotonic: Millis(0), utc: UnixSeconds(TIME - 1_000) };

#[derive(Default)]
pub(crate) struct FakeChain {
    pub coins: BTreeMap<Outpoint, Coin>,
    pub tip: u64,
    /// One block for each transaction, with the amount of the UTXO that the transaction spends.
    blocks: Vec<(AcceptedBlock, Sompi)>,
    /// All blocks, also those without a transaction.
    times: Vec<(BlockId, BlockTime)>,
    pub undone: Vec<BlockId>,
    /// The deposits that are not direct.
    pub vias: BTreeMap<TransactionId, Option<StoredVia>>,
    made: u8,
}

pub(crate) struct Member {
    pub ledger: Arc<Ledger>,
    pub keeps_ledger: bool,
    writer: LedgerWriter,
    coordinator: Coordinator,
    store: Store,
    followed: u64,
    _folder: TempDir,
}

impl FakeChain {
    pub(crate) fn grow(&mut self, blocks: u64) {
        self.tip += blocks;
        self.times.push((block_at(self.tip), moment(self.tip)));
    }

    /// Adds a block whose miner's clock is so many seconds ahead. Returns its time.
    pub(crate) fn grow_ahead(&mut self, seconds: u64) -> u64 {
        self.grow(1);
        self.times.last_mut().unwrap().1.time += seconds;
        TIME + self.tip + seconds
    }

    /// Adds a block with the highest possible DAA score, as a faulty node may show it.
    pub(crate) fn grow_to_the_highest_score(&mut self) {
        self.tip = u64::MAX;
        self.times.push((block_at(self.tip), BlockTime { daa_score: self.tip, time: TIME }));
    }

    /// Removes the last block, which has no transaction.
    pub(crate) fn undo_empty(&mut self) {
        self.undone.extend(self.times.pop().map(|(block, _)| block));
    }

    pub(crate) fn deposit(&mut self, sompi: u64) -> Outpoint {
        let transaction = self.transaction(None, vec![output(home(), sompi)], Vec::new());
        let coin = Outpoint { transaction: transaction.id, index: 0 };
        self.accept(transaction);
        coin
    }

    /// Forwards the output with this index of a customer's transaction. Returns the id of the forward.
    pub(crate) fn forward(&mut self, account: u32, index: u32, sompi: u64) -> TransactionId {
        let forward = self.deposit(sompi).transaction;
        self.vias.insert(forward, Some(StoredVia::Account(account, customers_coin(index))));
        forward
    }

    /// Adds a UTXO whose deposit is in no block that the node still has.
    pub(crate) fn unseen_coin(&mut self, sompi: u64) -> Outpoint {
        let coin = self.deposit(sompi);
        self.blocks.pop();
        self.grow(group().depths().final_);
        coin
    }

    pub(crate) fn pay(&mut self, coin: Outpoint, amounts: &[u64], fee: u64) {
        self.spend(coin, amounts.iter().map(|sompi| output(shop(), *sompi)).collect(), fee, true);
    }

    pub(crate) fn pay_home(&mut self, coin: Outpoint, sompi: u64, fee: u64) {
        self.pay_to(coin, home(), sompi, fee);
    }

    pub(crate) fn pay_to(&mut self, coin: Outpoint, recipient: Script, sompi: u64, fee: u64) {
        self.spend(coin, vec![output(recipient, sompi)], fee, true);
    }

    pub(crate) fn spend_by_hand(&mut self, coin: Outpoint, sompi: u64, fee: u64) {
        self.spend(coin, vec![output(shop(), sompi)], fee, false);
    }

    /// Voids one request, spending this UTXO.
    pub(crate) fn void(&mut self, coin: Outpoint, fee: u64) {
        let payload =
            payload::encode(ProposalKind::Void, &[EventKey::from_bytes([0xee; 32])], &Default::default());
        let outputs = vec![output(home(), self.coins[&coin].amount.0 - fee)];
        let transaction = self.transaction(Some(coin), outputs, payload);
        self.accept(transaction);
    }

    /// Consolidates a single UTXO, and returns the output.
    pub(crate) fn consolidate(&mut self, coin: Outpoint, fee: u64) -> Outpoint {
        let payload = payload::encode(ProposalKind::Consolidate, &[], &Default::default());
        let outputs = vec![output(home(), self.coins[&coin].amount.0 - fee)];
        let transaction = self.transaction(Some(coin), outputs, payload);
        let made = Outpoint { transaction: transaction.id, index: 0 };
        self.accept(transaction);
        made
    }

    /// Removes all blocks after a DAA score. They may have deposits, but no payments.
    pub(crate) fn undo_after(&mut self, daa_score: u64) -> Vec<AcceptedTransaction> {
        let count = self.blocks.iter().filter(|(block, _)| block.daa_score > daa_score).count();
        let undone = self.undo(count);
        while self.times.last().is_some_and(|(_, moment)| moment.daa_score > daa_score) {
            self.undo_empty();
        }
        undone
    }

    /// Removes the last `count` deposits in a reorganisation.
    pub(crate) fn undo(&mut self, count: usize) -> Vec<AcceptedTransaction> {
        let blocks = self.blocks.split_off(self.blocks.len() - count);
        self.undone.extend(blocks.iter().map(|(block, _)| block.block));
        self.times.retain(|(block, _)| !self.undone.contains(block));
        let undone = Vec::from_iter(blocks.into_iter().flat_map(|(block, _)| block.transactions));
        self.coins.retain(|coin, _| undone.iter().all(|deposit| deposit.id != coin.transaction));
        undone
    }

    /// Returns the DAA score of the new block.
    pub(crate) fn accept(&mut self, transaction: AcceptedTransaction) -> u64 {
        self.grow(5);
        let spent = transaction.spends.first().and_then(|coin| self.coins.remove(coin));
        for (index, amount) in transaction.pays.iter().copied() {
            let outpoint = Outpoint { transaction: transaction.id, index };
            self.coins.insert(
                outpoint,
                Coin { outpoint, amount, script: home(), daa_score: self.tip, coinbase: false },
            );
        }
        let block =
            AcceptedBlock { block: block_at(self.tip), daa_score: self.tip, transactions: vec![transaction] };
        self.blocks.push((block, spent.map_or(Sompi::ZERO, |coin| coin.amount)));
        self.tip
    }

    fn via(&self, transaction: &AcceptedTransaction) -> Option<StoredVia> {
        self.vias
            .get(&transaction.id)
            .copied()
            .unwrap_or(Some(StoredVia::Direct))
            .filter(|_| !transaction.by_group)
    }

    fn spend(&mut self, coin: Outpoint, mut outputs: Vec<Output>, fee: u64, has_events: bool) {
        let events = (0..outputs.len() as u8).map(|at| EventKey::from_bytes([self.made * 10 + at; 32]));
        let payload = payload::encode(ProposalKind::Pay, &Vec::from_iter(events), &Default::default());
        let paid: u64 = outputs.iter().map(|output| output.amount.0).sum();
        outputs.push(output(home(), self.coins[&coin].amount.0 - paid - fee));
        let transaction =
            self.transaction(Some(coin), outputs, if has_events { payload } else { Vec::new() });
        self.accept(transaction);
    }

    fn transaction(
        &mut self,
        coin: Option<Outpoint>,
        outputs: Vec<Output>,
        payload: Vec<u8>,
    ) -> AcceptedTransaction {
        self.made += 1;
        let own = (0..).zip(&outputs).filter(|(_, output)| output.script == home());
        AcceptedTransaction {
            spends: Vec::from_iter(coin),
            pays: own.map(|(index, output)| (index, output.amount)).collect(),
            outputs: if coin.is_some() { outputs } else { Vec::new() },
            payload,
            by_group: coin.is_some(),
            ..deposit(TransactionId::from_bytes([self.made; 32]), Sompi::ZERO)
        }
    }
}

impl Member {
    pub(crate) fn new() -> Self {
        let (folder, me) = (TempDir::new().unwrap(), MemberIndex(0));
        let store = Store::open(folder.path(), &Identity::of(&group(), me, None).unwrap()).unwrap();
        let records = Records::load(Arc::new(store.clone())).unwrap();
        let second = Millis(1_000);
        let timing =
            Timing { view_timeout: second, view_timeout_cap: second, rank_delay: second, catch_up: second };
        let (coordinator, _) = Coordinator::restore(
            group(),
            me,
            Policy::default(),
            timing,
            records,
            StoreWarnings::default(),
            NOW,
        );
        let ledger = open(&store);
        let writer = LedgerWriter::new(ledger.clone());
        Self { ledger, keeps_ledger: true, writer, coordinator, store, followed: 0, _folder: folder }
    }

    pub(crate) fn read(&self, wanted: FeedRange) -> FeedExcerpt {
        self.ledger.read(wanted).unwrap()
    }

    /// Writes these rows, a key and a value in hex on each line, and reopens the ledger.
    pub(crate) fn open_ledger(&mut self, rows: &str) {
        let row = |(key, value)| (hex::decode(key).unwrap(), Some(hex::decode(value).unwrap()));
        self.store
            .write_ledger(rows.lines().filter_map(|line| line.split_once(' ')).map(row).collect())
            .unwrap();
        self.ledger = open(&self.store);
        (self.writer, self.keeps_ledger) = (LedgerWriter::new(self.ledger.clone()), true);
    }

    /// The number of rows in the copy of the recent blocks, and in the lists of accounts.
    pub(crate) fn recent_rows(&self) -> usize {
        self.store.ledger_rows(&[]).take_while(|row| row.as_ref().unwrap().0[0] < b'=').count()
    }

    /// Lets the first block of the chain become final, and no other.
    pub(crate) async fn half_final(&mut self, chain: &mut FakeChain) {
        self.follow(chain).await;
        chain.grow(chain.blocks[0].0.daa_score + group().depths().final_ - chain.tip);
        self.follow(chain).await;
    }

    /// Lets all transactions become final, and the ledger be reconciled a few times.
    pub(crate) async fn await_final(&mut self, chain: &mut FakeChain) {
        let (deep, often) = (group().depths().final_, [1; SAME_DIFFERENCES as usize + 1]);
        for blocks in [[1, deep].as_slice(), &often, &[deep]].concat() {
            chain.grow(blocks);
            self.follow(chain).await;
        }
    }

    /// Reads the UTXOs, and then the chain up to a later block.
    pub(crate) async fn follow(&mut self, chain: &FakeChain) {
        let coins = chain.coins.values().cloned().collect();
        let wallet = WalletUpdate {
            virtual_daa: chain.tip,
            coins,
            predecessor: Vec::new(),
            fee_rate: FeeRate::new(100),
            synced: true,
        };
        if self.keeps_ledger {
            self.note(chain);
        }
        let added = self.new_blocks(chain).map(|(block, _)| block.clone()).collect();
        self.tell(Input::Chain(ChainUpdate { removed: chain.undone.clone(), added, ..reached(chain.tip) }))
            .await;
        self.tell(Input::Wallet(wallet)).await;
        self.tell(Input::Chain(ChainUpdate { virtual_daa: chain.tip + 1, ..reached(chain.tip) })).await;
        self.followed = chain.tip;
    }

    /// Passes the new blocks only to the ledger, as if the member crashed before the core received them.
    pub(crate) fn note(&self, chain: &FakeChain) {
        let sighting = |(block, spent): &(AcceptedBlock, Sompi)| TransactionDetails {
            transaction: block.transactions[0].clone(),
            block: moment(block.daa_score),
            inputs: block.transactions[0].spends.iter().map(|coin| (*coin, *spent)).collect(),
            via: chain.via(&block.transactions[0]),
        };
        let joined = chain.times.iter().copied().filter(|(_, moment)| moment.daa_score > self.followed);
        let (after, last) = (self.followed, block_at(self.followed));
        let stretch = ChainChange { after, last, removed: chain.undone.clone(), joined: joined.collect() };
        self.ledger.note_blocks(&stretch, self.new_blocks(chain).map(sighting).collect()).unwrap();
    }

    fn new_blocks<'a>(&self, chain: &'a FakeChain) -> impl Iterator<Item = &'a (AcceptedBlock, Sompi)> {
        chain.blocks.iter().filter(|(block, _)| block.daa_score > self.followed)
    }

    /// Simulates a node that has pruned all blocks that the member has not read.
    pub(crate) async fn skip(&mut self, chain: &FakeChain) {
        if self.keeps_ledger {
            self.ledger.note_unread(moment(chain.tip)).unwrap();
        }
        let update =
            ChainUpdate { restarted: true, gapless: false, since_birthday: false, ..reached(chain.tip) };
        self.tell(Input::Chain(update)).await;
        self.followed = chain.tip;
    }

    async fn tell(&mut self, input: Input) {
        let step = self.coordinator.handle(NOW, input);
        self.store.commit(step.writes).await.unwrap();
        self.coordinator.committed();
        let (entry, through) = (self.coordinator.audit_head().number, self.coordinator.final_through());
        let progress = CoreProgress { entry, through, coins: self.coordinator.final_coins().map(Arc::new) };
        while self.keeps_ledger && self.writer.work(&progress).unwrap() {}
    }
}

/// A UTXO at a deposit address.
pub(crate) fn customers_coin(index: u32) -> Outpoint {
    Outpoint { transaction: TransactionId::from_bytes([0xcc; 32]), index }
}

fn open(store: &Store) -> Arc<Ledger> {
    let mut ledger = Ledger::open(store.clone(), &group()).unwrap();
    ledger.depths = Depths { deposit: DEPOSIT, settled: SETTLED, ..ledger.depths };
    Arc::new(ledger)
}

fn moment(daa_score: u64) -> BlockTime {
    BlockTime { daa_score, time: TIME + daa_score }
}

fn output(script: Script, sompi: u64) -> Output {
    Output { script, amount: Sompi(sompi) }
}

fn home() -> Script {
    Script::of_wallet(group().wallet())
}

fn shop() -> Script {
    Script::of_address(Network::Simnet, &address(Network::Simnet, 9)).unwrap()
}
