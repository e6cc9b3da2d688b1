//! Tests which node the edge uses when nodes are away, stalled, behind or full.

use std::time::{Duration, Instant};

use igra_core::{Input, SubmitOutcome};
use igra_devnet::{Flow, Link, Node, NodeOptions};
use igra_signer::chain::NodeError;
use igra_tx::node::NO_FREE_CONNECTION;
use kaspa_grpc_client::GrpcClient;
use tokio::time::{sleep, timeout};

use crate::{
    FUNDS,
    edge::Edge,
    owners::Owners,
    proxy::{Mischief, Proxy},
    signed,
};

/// The edge gives up on a node after 30 seconds without a block.
const NOTICES_WITHIN: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn the_edge_returns_to_its_node_although_the_spare_responds_and_lags() {
    let (node, spare) = forked().await;
    node.mine(50).await.unwrap();
    let link = Link::to(node.options().rpc.unwrap()).await.unwrap();
    let mut edge = Edge::watch_endpoints(&[link.rpc_url(), spare.rpc_url()], &Owners::new(), None);
    edge.wallet_of(0).await;

    link.set(Flow::Cut);
    edge.until(|input| matches!(input, Input::NodeDown)).await;
    // Long enough for the breaker to open.
    sleep(Duration::from_secs(15)).await;
    link.set(Flow::OPEN);
    node.mine(1).await.unwrap();

    edge.wallet_of(0).await;
    assert_eq!(edge.chain.health().get().endpoint, link.rpc_url());
    stop(edge, [node, spare]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_stalled_node_is_reported_and_left_for_a_spare_only_when_that_is_ahead() {
    let (node, spare) = forked().await;
    let mut edge = Edge::watch_endpoints(&[node.rpc_url(), spare.rpc_url()], &Owners::new(), None);
    edge.wallet_of(0).await;

    edge.until_within(NOTICES_WITHIN, |input| matches!(input, Input::NodeDown)).await;
    let with_equal_spare = timeout(Duration::from_secs(3), edge.wallet_of(0)).await;
    let stalled = edge.chain.health().get();
    spare.mine(1).await.unwrap();
    edge.wallet_of(0).await;

    assert!(with_equal_spare.is_err() && node.state().await.unwrap().synced);
    assert!(!stalled.is_ready() && matches!(stalled.error, Some(NodeError::Lagging { .. })), "{stalled:?}");
    assert_eq!(edge.chain.health().get().endpoint, spare.rpc_url());
    stop(edge, [node, spare]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_catches_up_beside_the_chain_takes_nothing_back() {
    let (node, behind) = forked().await;
    behind.mine(1).await.unwrap();
    node.mine(40).await.unwrap();
    let mut edge = Edge::watch(&node, &Owners::new(), None);
    edge.wallet_of(0).await;
    let cursor = edge.cursor;
    edge.chain.shutdown().await;
    behind.learn_headers_of(&node).await.unwrap();

    let mut edge = Edge::watch(&behind, &Owners::new(), cursor);
    let first = edge.until(|input| !matches!(input, Input::BlockTime { .. })).await;

    assert!(matches!(first, Input::NodeDown), "{first:?}");
    behind.connect(&node).await.unwrap();
    node.mine(1).await.unwrap();
    assert_eq!(edge.chain_update(|_| true).await.removed, []);
    stop(edge, [node, behind]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_cannot_show_the_utxos_is_left_for_the_spare() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let proxy = Proxy::before(&node).await;
    proxy.set(Mischief::RefuseCoins);

    let mut edge = Edge::watch_endpoints(&[proxy.url(), node.rpc_url()], &Owners::new(), None);

    edge.wallet_of(0).await;
    assert_eq!(edge.chain.health().get().endpoint, node.rpc_url());
    stop(edge, [node]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edge_is_ready_only_if_the_node_has_a_connection_for_its_submissions() {
    let (node, owners) = (Node::start(NodeOptions::default()).await.unwrap(), Owners::new());
    node.fund(&owners.address(), FUNDS).await.unwrap();
    let mut others = Vec::new();
    while let Ok(client) = GrpcClient::connect(node.rpc_url()).await {
        others.push(client);
    }
    // Three suffice to read the chain and the UTXOs.
    for client in others.drain(..3) {
        client.disconnect().await.unwrap();
    }
    node.mine(1).await.unwrap();

    let mut edge = Edge::watch(&node, &owners, None);
    let began = Instant::now();
    while !edge.chain.health().finding().is_some_and(|it| it.to_string().contains(NO_FREE_CONNECTION)) {
        assert!(!edge.chain.health().get().is_ready() && began.elapsed() < NOTICES_WITHIN);
        sleep(Duration::from_millis(10)).await;
    }
    others[0].disconnect().await.unwrap();

    let payment = signed(&owners.pay(&edge.wallet_with_coins().await));
    assert_eq!(edge.chain.submitter().submit(&payment).await, SubmitOutcome::InMempool);
    stop(edge, [node]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes two minutes; cargo xtask test --only long-tests"]
async fn a_spare_without_the_cursor_replaces_a_stalled_node_but_not_a_slow_one() {
    let (node, spare) = forked().await;
    node.mine(1).await.unwrap();
    spare.mine(700).await.unwrap();
    let proxy = Proxy::before(&node).await;
    let mut edge = Edge::watch_endpoints(&[proxy.url(), spare.rpc_url()], &Owners::new(), None);
    edge.wallet_of(0).await;
    let restarts = |input: &Input| matches!(input, Input::Chain(update) if update.restarted);

    proxy.set(Mischief::HoldChain);
    let beside_slow_node = timeout(NOTICES_WITHIN, edge.until_within(2 * NOTICES_WITHIN, restarts)).await;
    proxy.set(Mischief::None);

    assert!(beside_slow_node.is_err());
    edge.until_within(NOTICES_WITHIN, restarts).await;
    stop(edge, [node, spare]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_spare_that_hangs_costs_no_more_time_at_each_visit() {
    let block_interval = Some(Duration::from_millis(200));
    let node = Node::start(NodeOptions { block_interval, ..NodeOptions::default() }).await.unwrap();
    let address = node.options().rpc.unwrap();
    let (own, spare) = (Link::to(address).await.unwrap(), Link::to(address).await.unwrap());
    spare.set(Flow::Held);
    let mut edge = Edge::watch_endpoints(&[own.rpc_url(), spare.rpc_url()], &Owners::new(), None);

    for _ in 0..5 {
        edge.wallet_of(0).await;
        own.set(Flow::Cut);
        edge.until(|input| matches!(input, Input::NodeDown)).await;
        own.set(Flow::OPEN);
    }

    edge.wallet_of(0).await;
    stop(edge, [node]).await;
}

/// Two nodes with the same blocks, which hear nothing more of each other.
async fn forked() -> (Node, Node) {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let other = node.fork().await.unwrap();
    (node, other)
}

async fn stop<const N: usize>(edge: Edge, nodes: [Node; N]) {
    edge.chain.shutdown().await;
    for node in nodes {
        node.stop().await.unwrap();
    }
}
