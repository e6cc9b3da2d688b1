//! Helps the tests to use the signer's chain edge.

use std::time::{Duration, Instant};

use igra_core::{AcceptedTransaction, BlockId, ChainUpdate, Input, WalletUpdate};
use igra_devnet::Node;
use igra_group::Group;
use igra_signer::chain::{Beginning, BreakerSettings, Chain, ChainMetrics};
use igra_tx::SignedTransaction;
use tokio::{sync::mpsc, time::timeout};

use crate::owners::Owners;

const PATIENCE: Duration = Duration::from_secs(30);

/// A chain edge with its inputs, as the loop would take them.
pub struct Edge {
    pub chain: Chain,
    inputs: mpsc::Receiver<Input>,
    pub cursor: Option<BlockId>,
    /// The accepted transactions that the edge has reported.
    pub told: Vec<AcceptedTransaction>,
    /// Whether the node ever counted as down.
    pub was_down: bool,
    /// Whether it ever removed a block, or began anew.
    pub took_back: bool,
}

impl Edge {
    pub fn watch(node: &Node, owners: &Owners, cursor: Option<BlockId>) -> Self {
        Self::watch_endpoints(&[node.rpc_url()], owners, cursor)
    }

    pub fn watch_endpoints(endpoints: &[String], owners: &Owners, cursor: Option<BlockId>) -> Self {
        Self::begin(endpoints, &owners.group, Beginning::at(cursor))
    }

    pub fn begin(endpoints: &[String], group: &Group, beginning: Beginning) -> Self {
        let cursor = beginning.cursor;
        let (sender, inputs) = mpsc::channel(64);
        let breaker = BreakerSettings { open_for: Duration::from_millis(200), ..BreakerSettings::default() };
        let metrics = ChainMetrics::default();
        let chain = Chain::spawn((endpoints, breaker), group, beginning, None, sender, metrics);
        Self::of(chain, inputs, cursor)
    }

    /// As a signer whose database ends with this update.
    pub fn resume(endpoints: &[String], owners: &Owners, last: &ChainUpdate) -> Self {
        let ((sender, inputs), cursor) = (mpsc::channel(64), Some(last.cursor));
        let (beginning, metrics) = (Beginning::at(cursor), ChainMetrics::default());
        let chain = Chain::spawn(
            (endpoints, BreakerSettings::default()),
            &owners.group,
            beginning,
            Some(last.cursor_daa),
            sender,
            metrics,
        );
        Self::of(chain, inputs, cursor)
    }

    fn of(chain: Chain, inputs: mpsc::Receiver<Input>, cursor: Option<BlockId>) -> Self {
        Self { chain, inputs, cursor, told: vec![], was_down: false, took_back: false }
    }

    /// Takes inputs until one fits.
    pub async fn until(&mut self, fits: impl Fn(&Input) -> bool) -> Input {
        self.until_within(PATIENCE, fits).await
    }

    pub async fn until_within(&mut self, patience: Duration, fits: impl Fn(&Input) -> bool) -> Input {
        let start = Instant::now();
        loop {
            let left = patience.saturating_sub(start.elapsed());
            let input = timeout(left, self.inputs.recv())
                .await
                .unwrap_or_else(|_| panic!("no such input came in time: {:?}", self.chain.health().get()))
                .expect("the edge runs");
            if let Input::Chain(update) = &input {
                self.cursor = Some(update.cursor);
                self.took_back |= update.restarted || !update.removed.is_empty();
                self.told.extend(update.added.iter().flat_map(|block| block.transactions.clone()));
            }
            self.was_down |= matches!(input, Input::NodeDown);
            if fits(&input) {
                return input;
            }
        }
    }

    pub async fn chain_update(&mut self, fits: impl Fn(&ChainUpdate) -> bool) -> ChainUpdate {
        match self.until(|input| matches!(input, Input::Chain(update) if fits(update))).await {
            Input::Chain(update) => update,
            other => panic!("not a chain update: {other:?}"),
        }
    }

    pub async fn wallet_with_coins(&mut self) -> WalletUpdate {
        self.wallet_of(1).await
    }

    /// Waits for a wallet of at least this many coins.
    pub async fn wallet_of(&mut self, coins: usize) -> WalletUpdate {
        let fits = |input: &Input| matches!(input, Input::Wallet(wallet) if wallet.synced && wallet.coins.len() >= coins);
        match self.until(fits).await {
            Input::Wallet(wallet) => wallet,
            other => panic!("not a wallet update: {other:?}"),
        }
    }

    pub async fn accepted(&mut self, transaction: &SignedTransaction) -> (AcceptedTransaction, BlockId) {
        let id = transaction.id();
        let find = |update: &ChainUpdate| {
            let of_block = |block: &igra_core::AcceptedBlock| {
                let found = block.transactions.iter().find(|accepted| accepted.id == id);
                found.map(|accepted| (accepted.clone(), block.block))
            };
            update.added.iter().find_map(of_block)
        };
        let update = self.chain_update(|update| find(update).is_some()).await;
        find(&update).expect("the update was chosen for it")
    }

    /// Waits for the first payment to the group.
    pub async fn deposit(&mut self) -> AcceptedTransaction {
        let find = |update: &ChainUpdate| {
            let mut transactions = update.added.iter().flat_map(|block| &block.transactions);
            transactions.find(|accepted| !accepted.by_group && !accepted.pays.is_empty()).cloned()
        };
        let update = self.chain_update(|update| find(update).is_some()).await;
        find(&update).expect("the update was chosen for it")
    }

    /// Waits until the edge says that it is ready. It is ready once it has reported the coins.
    pub async fn ready(&self) {
        let ready = async {
            while !self.chain.health().get().is_ready() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        timeout(PATIENCE, ready).await.expect("the edge is ready in time");
    }

    pub async fn removed(&mut self, block: BlockId) {
        self.chain_update(|update| update.removed.contains(&block)).await;
    }
}
