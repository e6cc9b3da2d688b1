//! Starts nodes with a short memory. Their chain begins two days ago. So once they have started, their memory begins
//! more than a day ago, like that of a node of the main network.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};

use anyhow::{bail, ensure};
use kaspa_consensus_core::{Hash, config::params::SIMNET_PARAMS};
use kaspa_rpc_core::api::rpc::RpcApi;
use tokio::time::sleep;

use super::{Inner, Node, NodeOptions};
use crate::memory::{Memory, SHORTEST_MEMORY};

const CHAIN_BEGINS_AGO: Duration = Duration::from_secs(48 * 3600);

/// How long the node may take to forget, which it does in its own thread.
const FORGETS_WITHIN: Duration = Duration::from_secs(30);

/// How far in the past the node makes its blocks.
#[derive(Default)]
pub(super) struct Past {
    /// New blocks have the time of this many milliseconds ago; 0 means now.
    ago_ms: AtomicU64,
    /// The time of the last block that was made in the past.
    last_ms: AtomicU64,
}

impl Node {
    /// Starts a node with a memory as it was two days ago. New blocks have the time of then, until
    /// [`Node::come_to_the_present`].
    pub async fn start_in_the_past(options: NodeOptions) -> anyhow::Result<Self> {
        ensure!(options.memory.is_some(), "only the chain of a node with a memory begins in the past");
        Self::start_with_first_blocks(options).await
    }

    /// Lets the days pass since [`Node::start_in_the_past`]. Afterwards the node has forgotten all blocks that it had
    /// before.
    pub async fn come_to_the_present(&self) -> anyhow::Result<()> {
        let (Some(memory), ago) = (self.inner.memory, self.inner.past.ago_ms.load(Ordering::Relaxed)) else {
            return Ok(());
        };
        if ago == 0 {
            return Ok(());
        }
        let (_chain, rpc) = (self.inner.chain.lock().await, self.rpc().await?);
        let known = rpc.get_sink().await?.sink;
        let blocks = memory.forgets_after();
        for left in (0..blocks).rev() {
            self.inner.past.ago_ms.store(ago * left / blocks, Ordering::Relaxed);
            self.inner.mine_locked(rpc.as_ref(), 1).await?;
        }
        let deadline = Instant::now() + FORGETS_WITHIN;
        while remembers(rpc.as_ref(), known).await {
            if Instant::now() > deadline {
                bail!("the node did not forget its first blocks");
            }
            sleep(Duration::from_millis(10)).await;
        }
        Ok(())
    }

    /// Gives a node from [`Node::start_in_the_past`] a history: this many blocks, `apart` from each other, of which the
    /// last one has the present time. All together must be shorter than two days.
    pub async fn mine_history(&self, blocks: u32, apart: Duration) -> anyhow::Result<()> {
        let (_chain, rpc) = (self.inner.chain.lock().await, self.rpc().await?);
        let ago_ms = &self.inner.past.ago_ms;
        let length_ms = (apart * blocks).as_millis() as u64;
        ensure!(length_ms <= ago_ms.load(Ordering::Relaxed), "the chain is past the history's beginning");
        for left in (0..blocks).rev() {
            ago_ms.store((apart * left).as_millis() as u64, Ordering::Relaxed);
            self.inner.mine_locked(rpc.as_ref(), 1).await?;
        }
        Ok(())
    }

    /// Whether the node still can tell what came after a block.
    pub async fn remembers(&self, block: &str) -> anyhow::Result<bool> {
        Ok(remembers(&*self.rpc().await?, block.parse()?).await)
    }
}

impl Inner {
    /// A chain that has no blocks yet begins in the past, if the node has a memory.
    pub(super) async fn go_to_the_past(&self) -> anyhow::Result<()> {
        let is_new = self.rpc().await?.get_sink().await?.sink == SIMNET_PARAMS.genesis.hash;
        if is_new && self.memory.is_some() {
            self.past.ago_ms.store(CHAIN_BEGINS_AGO.as_millis() as u64, Ordering::Relaxed);
        }
        Ok(())
    }
}

impl Past {
    /// The time of the next block; none for now. Each block is later than the one before, because nodes ask for that.
    pub(super) fn next_ms(&self) -> Option<u64> {
        let ago = Some(self.ago_ms.load(Ordering::Relaxed)).filter(|ago| *ago > 0)?;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64;
        let next = (now - ago).max(self.last_ms.load(Ordering::Relaxed) + 1);
        self.last_ms.store(next, Ordering::Relaxed);
        Some(next)
    }
}

pub(super) fn memory_of(options: &NodeOptions) -> anyhow::Result<Option<Memory>> {
    let Some(blocks) = options.memory else {
        return Ok(None);
    };
    ensure!(blocks >= SHORTEST_MEMORY, "a node remembers {SHORTEST_MEMORY} blocks at least, not {blocks}");
    let block_time_ms = options.block_interval.map(|interval| interval.as_millis() as u64);
    Ok(Some(Memory { blocks, block_time_ms }))
}

async fn remembers(rpc: &dyn RpcApi, block: Hash) -> bool {
    rpc.get_virtual_chain_from_block(block, false, None).await.is_ok()
}
