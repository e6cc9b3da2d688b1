//! Puts a node far away.

use std::time::Duration;

use anyhow::Context;

use crate::{Flow, Link, Node};

/// The way to a node. It closes its connections when it is dropped.
pub struct Distance(Link);

impl Distance {
    /// Opens a way on which a call to the node and its answer take `round_trip` longer. So does a new connection.
    pub async fn to(node: &Node, round_trip: Duration) -> anyhow::Result<Self> {
        let link = Link::to(node.options().rpc.context("a started node has an address")?).await?;
        link.set(Flow::Delayed(round_trip));
        Ok(Self(link))
    }

    /// The URL for a signer's configuration: `grpc://host:port`.
    pub fn rpc_url(&self) -> String {
        self.0.rpc_url()
    }
}
