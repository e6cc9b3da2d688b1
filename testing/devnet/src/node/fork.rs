//! Makes two nodes that know nothing of each other for a while, so that members who ask different nodes see different
//! coins.

use std::{
    collections::BTreeSet,
    net::SocketAddr,
    time::{Duration, Instant},
};

use anyhow::{Context, bail};
use kaspa_consensus_core::block::Block;
use kaspa_rpc_core::RpcBlock;
use tokio::time::sleep;

use super::{Node, NodeOptions};
use crate::{
    miner::give,
    reorg::{blocks_after, copy_without, raw, refuse_forgotten},
};

const CONNECTED_WITHIN: Duration = Duration::from_secs(20);

impl Node {
    /// Starts a second node that has all blocks of this one and hears nothing more from it. It makes blocks on request
    /// only. Its faucet has the same coins, so pay from only one of the two.
    pub async fn fork(&self) -> anyhow::Result<Self> {
        let options =
            NodeOptions { coinbase_maturity: self.inner.coinbase_maturity, ..NodeOptions::default() };
        let _chain = self.inner.chain.lock().await;
        refuse_forgotten(&*self.rpc().await?).await?;
        let node = Self::start_empty(options).await?;
        copy_without(&*self.rpc().await?, &*node.rpc().await?, &BTreeSet::new()).await?;
        Ok(node)
    }

    /// Gives this node the headers of another one's blocks. A node that catches up has headers before it has their blocks.
    pub async fn learn_headers_of(&self, other: &Self) -> anyhow::Result<()> {
        let rpc = other.rpc().await?;
        let dag = rpc.get_block_dag_info().await?;
        let (mut low, mut has_sink) = (dag.pruning_point_hash, false);
        while !has_sink {
            let blocks = blocks_after(&*rpc, low, false).await?;
            low = blocks.last().map_or(dag.sink, |block| block.header.hash);
            has_sink = low == dag.sink || blocks.iter().any(|block| block.header.hash == dag.sink);
            let headers = blocks.into_iter().map(|block| block.header.try_into().map(Block::from_header));
            self.insert(headers.collect::<Result<_, _>>()?).await?;
        }
        Ok(())
    }

    /// Gives this node many blocks at once. One submission after another would not outrun the miners on a busy machine.
    pub(crate) async fn download(&self, blocks: Vec<RpcBlock>) -> anyhow::Result<()> {
        self.insert(blocks.iter().cloned().map(Block::try_from).collect::<Result<_, _>>()?).await?;
        // Only a submission removes a block's transactions from the mempool.
        for block in blocks.into_iter().filter(|block| block.transactions.len() > 1) {
            give(&*self.rpc().await?, raw(block)?).await?;
        }
        Ok(())
    }

    async fn insert(&self, blocks: Vec<Block>) -> anyhow::Result<()> {
        self.inner.daemon.lock().await.as_ref().context("the node is stopped")?.insert(blocks).await
    }

    /// Connects two nodes without peers. From now on each hears of the other's blocks and transactions.
    pub async fn connect(&self, other: &Self) -> anyhow::Result<()> {
        self.connect_to(other.options.p2p.context("a started node has an address for others")?).await?;
        // A node announces a block only to the peers that it lists, and the two do not list each other at the same time.
        other.await_peer().await
    }

    /// Connects to the node at an address, which may not announce its next blocks yet.
    pub(crate) async fn connect_to(&self, address: SocketAddr) -> anyhow::Result<()> {
        self.dial(address).await?;
        self.await_peer().await
    }

    async fn await_peer(&self) -> anyhow::Result<()> {
        let rpc = self.rpc().await?;
        let deadline = Instant::now() + CONNECTED_WITHIN;
        while rpc.get_connected_peer_info().await?.peer_info.is_empty() {
            if Instant::now() > deadline {
                bail!("the nodes did not connect");
            }
            sleep(Duration::from_millis(20)).await;
        }
        Ok(())
    }

    /// Lets the node connect to a peer now, unless it is connected. It does not wait for that.
    pub(crate) async fn dial(&self, address: SocketAddr) -> anyhow::Result<()> {
        Ok(self.rpc().await?.add_peer(address.to_string().parse()?, true).await?)
    }
}
