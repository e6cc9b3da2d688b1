//! Runs a job until it is stopped, and keeps it connected to a Kaspa node.

use std::{convert::Infallible, time::Duration};

use anyhow::Result;
use igra_group::Network;

use crate::{
    kaspad::{Kaspad, NodeFlags},
    terminal::in_words,
};

/// The time between a failure of the Kaspa node and the next connection.
pub const RECONNECT: Duration = Duration::from_secs(2);

/// Connects to a Kaspa node, and works with it until it fails. Returns the cause.
pub async fn with_node(
    kaspad: &NodeFlags,
    network: Network,
    work: impl AsyncFnOnce(&Kaspad) -> Result<Infallible>,
) -> String {
    let node = match kaspad.connect(network).await {
        Ok(node) => node,
        Err(error) => return in_words(&error),
    };
    let Err(error) = work(&node).await;
    node.close().await;
    in_words(&error)
}
