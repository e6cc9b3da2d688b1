//! Tests a Kaspa node with the calls that a signer makes, before a payment depends on them.

use std::time::{Duration, Instant};

use igra_core::UnixSeconds;
use igra_group::Group;
use igra_tx::node::Progress;
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{RpcDataVerbosityLevel, api::rpc::RpcApi};
use tokio::time::sleep;

use super::{BreakerSettings, ChainMetrics, Node, NodeError, accepted, purpose::Purpose, wallet};

const LIMIT: Duration = Duration::from_secs(10);
/// The number of small calls that are timed.
const CALLS: usize = 21;

/// The result of a test of a Kaspa node by [`try_node`].
#[derive(Clone, Debug)]
pub struct Trial {
    pub version: String,
    /// The name of the node's network. The test does not compare it with the group's.
    pub network: String,
    /// Whether the node runs with `--utxoindex`, which a signer needs.
    pub utxo_index: bool,
    /// Whether the node itself says that it is synced.
    pub synced: bool,
    /// The median time of a small call.
    pub latency: Duration,
    /// When the last block of its chain was made.
    pub last_block: UnixSeconds,
    /// The number of the group's UTXOs, and how long it took to read them. None if the node has no UTXO index.
    pub coins: Option<(usize, Duration)>,
}

/// Makes each kind of call that a signer makes, except for submitting.
///
/// # Errors
/// The node does not respond, receives no blocks, or does not support one of the calls.
pub async fn try_node(url: &str, group: &Group) -> Result<Trial, NodeError> {
    let node = Node::new(&[url.to_owned()], BreakerSettings::default(), ChainMetrics::default());
    // The test usually runs in the container of a signer.
    if let Some(most) = crate::memory::utxo_limit() {
        node.limit_utxos(most);
    }
    let tried = probe(&node, group).await;
    node.close().await;
    tried
}

async fn probe(node: &Node, group: &Group) -> Result<Trial, NodeError> {
    let connection =
        node.connections(Purpose::Chain).into_iter().next().expect("there is one for each endpoint");
    let server = || {
        connection.call("get_server_info", LIMIT, |client: GrpcClient| async move {
            client.get_server_info().await
        })
    };
    let info = server().await?;
    let mut took = Vec::new();
    for _ in 0..CALLS {
        let start = Instant::now();
        server().await?;
        took.push(start.elapsed());
    }
    took.sort();
    let (mut progress, start) = (Progress::on(group.network()), Instant::now());
    while info.is_synced && progress.awaits_block() && info.network_id.to_string() == group.network().as_str()
    {
        progress
            .note(connection.endpoint(), server().await?.virtual_daa_score, start.elapsed())
            .map_err(|lag| connection.lagging(lag))?;
        sleep(Duration::from_millis(100)).await;
    }
    let dag = |client: GrpcClient| async move { client.get_block_dag_info().await };
    let sink = connection.call("get_block_dag_info", LIMIT, dag).await?.sink;
    let last_block = accepted::place_of(&connection, sink).await?.made;
    let level = Some(RpcDataVerbosityLevel::Full);
    let chain =
        |client: GrpcClient| async move { client.get_virtual_chain_from_block_v2(sink, level, None).await };
    connection.call("get_virtual_chain_from_block_v2", LIMIT, chain).await?;
    let start = Instant::now();
    let coins = match info.has_utxo_index {
        true => Some(wallet::utxos(&connection, &[group.wallet().address()]).await?.len()),
        false => None,
    };
    Ok(Trial {
        version: info.server_version,
        network: info.network_id.to_string(),
        utxo_index: info.has_utxo_index,
        synced: info.is_synced,
        latency: took[CALLS / 2],
        last_block,
        coins: coins.map(|coins| (coins, start.elapsed())),
    })
}
