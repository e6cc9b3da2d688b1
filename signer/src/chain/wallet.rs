//! Reads the group's UTXOs and the current fee rate from a node.

use std::time::Duration;

use igra_tx::{Coin, FeeRate, MINIMUM_SOMPI_PER_GRAM, kaspa};
use kaspa_addresses::Address;
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{RpcFeeEstimate, api::rpc::RpcApi};
use prost::bytes::Bytes;
use tokio::task::spawn_blocking;

use super::{NodeError, rpc::NodeConnection, utxo_stream};

const METHOD: &str = "get_utxos_by_addresses";

const LIMIT: Duration = Duration::from_secs(5);

/// A busy node takes long to find and send a hundred thousand UTXOs.
const COINS_LIMIT: Duration = Duration::from_secs(60);

/// The UTXOs at some addresses at one moment, in canonical order.
pub(super) async fn utxos(
    connection: &NodeConnection,
    addresses: &[Address],
) -> Result<Vec<Coin>, NodeError> {
    at_most(connection, addresses, connection.most_utxos()).await
}

pub(super) async fn at_most(
    connection: &NodeConnection,
    addresses: &[Address],
    most: usize,
) -> Result<Vec<Coin>, NodeError> {
    let entries = connection.call_for_utxos(METHOD, COINS_LIMIT, addresses, most).await?;
    // Decoding a large wallet would hold up the other tasks of this thread.
    let decoded = spawn_blocking(move || decode(entries)).await;
    decoded.ok().flatten().ok_or(NodeError::Incomplete { method: METHOD, field: "whole UTXO" })
}

fn decode(entries: Vec<Bytes>) -> Option<Vec<Coin>> {
    let mut coins = Vec::with_capacity(entries.len());
    for entry in entries {
        let (outpoint, entry) = utxo_stream::decode(&entry)?;
        coins.extend(kaspa::coin(outpoint, &entry));
    }
    coins.sort_unstable_by_key(|coin: &Coin| coin.outpoint);
    Some(coins)
}

/// The fee per gram with which a transaction is accepted within about a minute.
pub(super) async fn fee_rate(connection: &NodeConnection) -> Result<FeeRate, NodeError> {
    let call = |client: GrpcClient| async move { client.get_fee_estimate().await };
    Ok(normal_rate(&connection.call("get_fee_estimate", LIMIT, call).await?))
}

fn normal_rate(estimate: &RpcFeeEstimate) -> FeeRate {
    let bucket = estimate.normal_buckets.first().unwrap_or(&estimate.priority_bucket);
    // NaN or a negative number becomes 0 here, and then the lowest rate.
    FeeRate::new((bucket.feerate.ceil() as u64).max(MINIMUM_SOMPI_PER_GRAM))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kaspa_rpc_core::RpcFeerateBucket;

    #[test]
    fn the_rate_is_rounded_up_and_never_below_what_nodes_relay() {
        for (feerate, expected) in [(100.0, 100), (100.2, 101), (3.0, 100), (f64::NAN, 100), (1e6, 1_000_000)]
        {
            let bucket = RpcFeerateBucket { feerate, estimated_seconds: 1.0 };
            let estimate =
                RpcFeeEstimate { priority_bucket: bucket, normal_buckets: vec![bucket], low_buckets: vec![] };

            assert_eq!(normal_rate(&estimate), FeeRate::new(expected), "{feerate}");
        }
    }
}
