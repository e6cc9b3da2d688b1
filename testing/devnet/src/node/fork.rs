//! Makes two nodes that know nothing of each other for a while, so that members who ask different nodes see different
//! coins.

use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use tokio::time::sleep;

use super::{Node, NodeOptions};
use crate::reorg::refuse_forgotten;

const CONNECTED_WITHIN: Duration = Duration::from_secs(20);

impl Node {
    /// Starts a second node that has all blocks of this one and hears nothing more from it. It makes blocks on request
    /// only. Its faucet has the same coins, so pay from only one of the two.
    pub async fn fork(&self) -> anyhow::Result<Self> {
        let options =
            NodeOptions { coinbase_maturity: self.inner.coinbase_maturity, ..NodeOptions::default() };
        let _chain = self.inner.chain.lock().await;
        refuse_forgotten(&*self.rpc().await?).await?;
        Self::start_with(options, Some(self.rpc().await?)).await
    }

    /// Connects the two nodes. From now on each hears of the other's blocks and transactions. It hears of older blocks
    /// with the next new one.
    pub async fn connect(&self, other: &Self) -> anyhow::Result<()> {
        let address = other.options.p2p.context("a started node has an address for others")?;
        let rpc = self.rpc().await?;
        rpc.add_peer(address.to_string().parse()?, true).await?;
        let deadline = Instant::now() + CONNECTED_WITHIN;
        while rpc.get_connected_peer_info().await?.peer_info.is_empty() {
            if Instant::now() > deadline {
                bail!("the nodes did not connect");
            }
            sleep(Duration::from_millis(20)).await;
        }
        Ok(())
    }
}
