//! Checks whether a Kaspa node has caught up with its network.
//!
//! kaspad calls itself synced if its last block is less than eleven minutes old and, on a public network, it has a peer.
//! That also holds for a node that has just restarted, or that cannot process blocks. So the check also requires a
//! recent block, and one that arrived while it watched. A miner's clock may be two minutes off, so a node that has caught
//! up fails only by the signer's own rules for a stalled or a slow node.

use std::time::{Duration, Instant};

use igra_core::UnixSeconds;
use igra_tx::node::BlockAge;
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::api::rpc::RpcApi;

use super::{
    BreakerSettings, ChainMetrics, ChainPosition, Node, NodeError,
    accepted::{LIMIT, place_of},
    purpose::Purpose,
};
use crate::date::utc_now;

/// Kaspa produces ten blocks a second, so nearly all of this is tolerance for the miners' clocks and the local clock.
const MAX_BLOCK_AGE_SECONDS: u64 = 30;

/// Checks one Kaspa node repeatedly, and reconnects after a failure.
pub(crate) struct SyncCheck {
    node: Node,
    /// The DAA score of the node's last block when it began to respond.
    first_daa_score: Option<u64>,
    /// Set while the node has caught up.
    block_age: Option<BlockAge>,
    /// The DAA score of the node's last block, and when it was first seen.
    last_change: (u64, Duration),
    started: Instant,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum SyncError {
    #[error(transparent)]
    Node(#[from] NodeError),
    #[error("the Kaspa node has no UTXO index: start it with --utxoindex")]
    NoUtxoIndex,
    #[error(
        "the Kaspa node is not synced, at DAA score {0}: wait while its log shows progress, and otherwise check its \
         peers"
    )]
    NotSynced(u64),
    #[error(
        "the Kaspa node's last block is {0} seconds old: wait while that age falls, and otherwise check the node's \
         peers, its disk and this machine's clock"
    )]
    OldBlock(u64),
    #[error("the Kaspa node has not received a new block yet: if this lasts, check its log and its peers")]
    NoNewBlock,
}

#[derive(Clone, Copy)]
struct NodeReport {
    has_utxo_index: bool,
    is_synced: bool,
    last_block: ChainPosition,
}

impl SyncCheck {
    /// For the node at this URL (`grpc://host:port`). It does not connect yet.
    pub(crate) fn new(url: String) -> Self {
        // An open circuit breaker would hide the node's error, and delay noticing that the node is back.
        let breaker = BreakerSettings { opens_after: u32::MAX, ..BreakerSettings::default() };
        let node = Node::new(&[url], breaker, ChainMetrics::default());
        Self {
            node,
            first_daa_score: None,
            block_age: None,
            last_change: (0, Duration::ZERO),
            started: Instant::now(),
        }
    }

    /// Succeeds if the node has caught up. The first call, and the first after a failed call, never succeeds.
    pub(crate) async fn check(&mut self) -> Result<(), SyncError> {
        let report = read_report(&self.node).await;
        self.check_report(report, (utc_now(), self.started.elapsed()))
    }

    fn check_report(
        &mut self,
        report: Result<NodeReport, NodeError>,
        (now, running): (UnixSeconds, Duration),
    ) -> Result<(), SyncError> {
        let mut block_age = self.block_age.take();
        // A node that failed to respond may have restarted.
        let NodeReport { has_utxo_index, is_synced, last_block } =
            report.inspect_err(|_| self.first_daa_score = None)?;
        let first_daa_score = *self.first_daa_score.get_or_insert(last_block.daa_score);
        let age_seconds = now.0.saturating_sub(last_block.made.0);
        if !has_utxo_index {
            return Err(SyncError::NoUtxoIndex);
        }
        if !is_synced {
            return Err(SyncError::NotSynced(last_block.daa_score));
        }
        if self.last_change.0 != last_block.daa_score {
            self.last_change = (last_block.daa_score, running);
        }
        let is_stalled = (running - self.last_change.1).as_secs() > MAX_BLOCK_AGE_SECONDS;
        let is_old = match &mut block_age {
            Some(block_age) => is_stalled || block_age.note(last_block.made.0, now.0, running).is_err(),
            None => age_seconds > MAX_BLOCK_AGE_SECONDS,
        };
        if is_old {
            return Err(SyncError::OldBlock(age_seconds));
        }
        if last_block.daa_score == first_daa_score {
            return Err(SyncError::NoNewBlock);
        }
        self.block_age = Some(block_age.unwrap_or_default());
        Ok(())
    }
}

async fn read_report(node: &Node) -> Result<NodeReport, NodeError> {
    let connection =
        node.connections(Purpose::Chain).pop().expect("there is one for each endpoint").with_fixed_limits();
    let server = |client: GrpcClient| async move { client.get_server_info().await };
    let info = connection.call("get_server_info", LIMIT, server).await?;
    let sink = |client: GrpcClient| async move { client.get_sink().await };
    let sink = connection.call("get_sink", LIMIT, sink).await?.sink;
    let last_block = place_of(&connection, sink).await?;
    Ok(NodeReport { has_utxo_index: info.has_utxo_index, is_synced: info.is_synced, last_block })
}

#[cfg(test)]
mod tests {
    use igra_core::BlockId;

    use super::*;

    const NOON: u64 = 1_797_508_800;
    const NOW: (UnixSeconds, Duration) = (UnixSeconds(NOON), Duration::ZERO);

    #[test]
    fn a_node_has_caught_up_only_with_an_index_and_a_recent_block() {
        for (report, expected) in [
            (synced(2, 30), Ok(())),
            (synced(2, 31), Err(SyncError::OldBlock(31))),
            (NodeReport { is_synced: false, ..synced(2, 0) }, Err(SyncError::NotSynced(2))),
            (NodeReport { has_utxo_index: false, ..synced(2, 0) }, Err(SyncError::NoUtxoIndex)),
        ] {
            assert_eq!(after_a_first_report().check_report(Ok(report), NOW), expected);
        }
    }

    #[test]
    fn a_node_must_receive_a_block_after_each_failure() {
        let mut check = after_a_first_report();
        assert_eq!(check.check_report(Ok(synced(2, 0)), NOW), Ok(()));

        assert_eq!(
            check.check_report(Err(NodeError::Rejected), NOW),
            Err(SyncError::Node(NodeError::Rejected))
        );

        assert_eq!(check.check_report(Ok(synced(3, 0)), NOW), Err(SyncError::NoNewBlock));
        assert_eq!(check.check_report(Ok(synced(4, 0)), NOW), Ok(()));
    }

    #[test]
    fn a_miner_with_a_slow_clock_makes_no_node_unready_but_a_growing_lag_does() {
        let unready = |age: fn(u64) -> u64| {
            let mut check = after_a_first_report();
            let fails = |second: &u64| {
                let mut report = synced(2 + second, age(*second));
                report.last_block.made.0 += second;
                let now = (UnixSeconds(NOON + second), Duration::from_secs(*second));
                check.check_report(Ok(report), now).is_err()
            };
            Vec::from_iter((0..200).filter(fails))
        };

        assert_eq!(unready(|second| if second % 4 == 3 { 132 } else { 0 }), [0; 0]);
        assert_eq!(unready(|second| second.saturating_sub(100)), Vec::from_iter(148..200));
    }

    fn after_a_first_report() -> SyncCheck {
        let mut check = SyncCheck::new("grpc://127.0.0.1:16510".to_owned());
        assert_eq!(check.check_report(Ok(synced(1, 0)), NOW), Err(SyncError::NoNewBlock));
        check
    }

    fn synced(daa_score: u64, age_seconds: u64) -> NodeReport {
        let (block, made) = (BlockId::from_bytes([1; 32]), UnixSeconds(NOON - age_seconds));
        let last_block = ChainPosition { block, daa_score, blue_score: daa_score, made };
        NodeReport { has_utxo_index: true, is_synced: true, last_block }
    }
}
