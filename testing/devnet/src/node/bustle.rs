//! Makes a chain like that of the main network: strangers pay in its blocks, miners compete for its tip, and a wallet
//! can live on their rewards.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use igra_group::{SOMPI_PER_KAS, Sompi};
use kaspa_rpc_core::{RpcRawBlock, RpcTransaction, api::rpc::RpcApi};
use rand::Rng;
use tokio::sync::Mutex;

use super::{Inner, Node};
use crate::{
    faucet::Faucet,
    miner::{give, make_block, simnet_address},
};

/// A stranger's coin. It pays the fees of 50 000 payments.
const STRANGERS_COIN: Sompi = Sompi(1_000 * SOMPI_PER_KAS);

/// This many small payments fit into one block.
const FULL_BLOCK: usize = 200;

/// The share of blocks that get a rival.
const CONTESTED: f64 = 0.4;

/// The activity of others on the chain.
pub(super) struct Bustle {
    pub strangers: Faucet,
    /// Payments of strangers for each block that the node makes by itself.
    payments: AtomicUsize,
    miners_compete: AtomicBool,
    miner_pauses: AtomicBool,
    /// A block with the same parents as the last one, which comes next.
    pub rival: Mutex<Option<RpcRawBlock>>,
}

impl Node {
    /// From now on strangers make this many payments for each block that the node makes by itself.
    pub async fn admit_strangers(&self, payments: usize) -> anyhow::Result<()> {
        // A coin can be spent again a few blocks later.
        self.fund_strangers(4 * payments).await?;
        self.inner.bustle.payments.store(payments, Ordering::Relaxed);
        Ok(())
    }

    /// Makes full blocks, until they hold this many payments of strangers.
    pub async fn mine_full_blocks(&self, mut payments: usize) -> anyhow::Result<()> {
        self.fund_strangers(FULL_BLOCK).await?;
        let (_chain, rpc) = (self.inner.chain.lock().await, self.rpc().await?);
        while payments > 0 {
            payments -= self.inner.bustle.pay(rpc.as_ref(), payments.min(FULL_BLOCK)).await?;
            self.inner.mine_locked(rpc.as_ref(), 1).await?;
        }
        self.inner.mine_locked(rpc.as_ref(), 1).await
    }

    /// With `true`, many of the blocks that the node makes by itself have the same parents as the block before. Half of
    /// these take its place in the virtual chain.
    pub fn let_miners_compete(&self, compete: bool) {
        self.inner.bustle.miners_compete.store(compete, Ordering::Relaxed);
    }

    /// With `true`, the node makes blocks only on request.
    pub fn pause_miner(&self, pause: bool) {
        self.inner.bustle.miner_pauses.store(pause, Ordering::Relaxed);
    }

    /// Makes blocks whose rewards go to an address, one coin for each.
    pub async fn mine_for(&self, address: &str, blocks: u64) -> anyhow::Result<()> {
        let (_chain, rpc) = (self.inner.chain.lock().await, self.rpc().await?);
        self.inner.mine_for(rpc.as_ref(), &simnet_address(address)?, blocks).await?;
        // A block's reward is paid by the next one.
        self.inner.mine_locked(rpc.as_ref(), 1).await
    }

    async fn fund_strangers(&self, coins: usize) -> anyhow::Result<()> {
        self.fund_many(&self.inner.bustle.strangers.address().to_string(), STRANGERS_COIN, coins).await
    }
}

impl Inner {
    /// Makes the block that is due by the clock.
    pub(super) async fn mine_in_time(&self) -> anyhow::Result<()> {
        let (_chain, rpc) = (self.chain.lock().await, self.rpc().await?);
        let (rpc, bustle) = (rpc.as_ref(), &self.bustle);
        if bustle.miner_pauses.load(Ordering::Relaxed) {
            return Ok(());
        }
        let mut rival = bustle.rival.lock().await;
        let block = match rival.take() {
            Some(block) => block,
            None => {
                let block =
                    make_block(rpc, &self.faucet.address(), || self.filling(), self.past.next_ms()).await?;
                if bustle.miners_compete.load(Ordering::Relaxed) && rand::thread_rng().gen_bool(CONTESTED) {
                    rival.insert(block.clone()).header.nonce = rand::random();
                }
                block
            }
        };
        give(rpc, block).await?;
        bustle.pay(rpc, bustle.payments.load(Ordering::Relaxed)).await?;
        Ok(())
    }
}

impl Bustle {
    pub(super) fn new() -> Self {
        Self {
            strangers: Faucet::of_strangers(),
            payments: AtomicUsize::new(0),
            miners_compete: AtomicBool::new(false),
            miner_pauses: AtomicBool::new(false),
            rival: Mutex::default(),
        }
    }

    /// Submits up to this many payments of strangers. Returns for how many there were coins.
    async fn pay(&self, rpc: &dyn RpcApi, most: usize) -> anyhow::Result<usize> {
        if most == 0 {
            return Ok(0);
        }
        let payments = self.strangers.small_payments(rpc, most).await?;
        for payment in &payments {
            rpc.submit_transaction(RpcTransaction::from(payment), false).await?;
            self.strangers.handed_over(payment);
        }
        Ok(payments.len())
    }
}
