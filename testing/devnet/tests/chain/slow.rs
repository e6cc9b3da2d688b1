//! Tests with a node that holds back or refuses some answers.

use std::{collections::BTreeSet, time::Duration};

use igra_core::{Input, SubmitOutcome};
use igra_devnet::{Node, NodeOptions};
use igra_signer::chain::{Beginning, BreakerSettings, Chain, ChainMetrics, NodeError};

use crate::{
    FUNDS,
    edge::Edge,
    owners::Owners,
    proxy::{Mischief, Proxy},
    signed,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_chain_is_followed_while_many_coins_are_being_read() {
    let (node, proxy, owners, mut edge) = funded().await;
    proxy.set(Mischief::HoldCoins);
    node.fund(&owners.address(), FUNDS).await.unwrap();
    proxy.met(1).await;

    follows(&node, &mut edge).await;

    assert!(edge.chain.health().get().is_ready());
    proxy.set(Mischief::None);
    edge.wallet_of(2).await;
    assert!(!edge.was_down);
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn if_coins_cannot_be_read_the_last_ones_still_count() {
    let (node, proxy, owners, mut edge) = funded().await;
    proxy.set(Mischief::RefuseCoins);
    node.fund(&owners.address(), FUNDS).await.unwrap();
    proxy.met(1).await;

    follows(&node, &mut edge).await;

    let health = edge.chain.health().get();
    assert!(health.is_ready() && health.coins_error.is_some(), "{health:?}");
    proxy.set(Mischief::None);
    edge.wallet_of(2).await;
    assert!(!edge.was_down);
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_submission_without_an_answer_leaves_the_connection_of_the_chain_alone() {
    let (node, proxy, owners, mut edge) = funded().await;
    let wallet = edge.wallet_with_coins().await;
    proxy.set(Mischief::HoldSubmissions);

    let outcome = edge.chain.submitter().submit(&signed(&owners.pay(&wallet))).await;

    assert!(matches!(outcome, SubmitOutcome::Unavailable(_)), "{outcome:?}");
    follows(&node, &mut edge).await;
    assert_eq!(proxy.connections_of_chain(), 1);
    assert!(!edge.was_down);
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_node_that_is_slower_than_the_timeout_is_followed_and_the_status_names_the_timeout() {
    let (node, proxy, _, mut edge) = funded().await;
    proxy.set(Mischief::SlowChain);
    proxy.met(1).await;
    node.mine(1).await.unwrap();
    let sink = node.state().await.unwrap().sink;

    edge.until(|input| matches!(input, Input::NodeDown)).await;
    proxy.met(2).await;

    let error = edge.chain.health().get().error;
    assert!(
        matches!(error, Some(NodeError::Silent { method: "get_virtual_chain_from_block_v2", limit, .. }) if limit.as_secs() == 15),
        "{error:?}"
    );
    edge.chain_update(|update| update.cursor.to_string() == sink).await;
    proxy.set(Mischief::None);
    edge.ready().await;
    assert_eq!(edge.chain.health().get().error, None);
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_status_names_an_unreachable_node_also_while_its_breaker_is_open() {
    let url = format!("grpc://{}", igra_ports::free_port().unwrap());
    let (group, metrics) = (Owners::new().group, ChainMetrics::default());
    let open_for = Duration::from_secs(3_600);
    let breaker = BreakerSettings { opens_after: 1, open_for, last_node_open_for: open_for, closes_after: 1 };
    let (sender, mut inputs) = tokio::sync::mpsc::channel(64);
    let endpoints = std::slice::from_ref(&url);
    let chain = Chain::spawn((endpoints, breaker), &group, Beginning::at(None), None, sender, metrics);
    while !matches!(inputs.recv().await.unwrap(), Input::NodeDown) {}

    let mut rounds = BTreeSet::new();
    while rounds.len() < 4 {
        rounds.insert(chain.health().get().seen);
        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    let error = chain.health().get().error;
    assert!(matches!(&error, Some(NodeError::Unreachable { endpoint, .. }) if *endpoint == url), "{error:?}");
    chain.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deposits_far_beyond_the_limit_reach_the_core_only_when_the_limit_is_raised() {
    let (node, _proxy, owners, mut edge) = funded().await;
    edge.chain.node().limit_utxos(8);
    node.fund_many(&owners.address(), FUNDS, 20).await.unwrap();
    while !edge
        .chain
        .health()
        .get()
        .error
        .is_some_and(|error| error.to_string().contains("more than 8 UTXOs"))
    {
        edge.until(|_| true).await;
        tokio::time::sleep(Duration::from_millis(100)).await;
    }

    let late = node.fund(&owners.address(), FUNDS).await.unwrap();

    let followed = tokio::time::timeout(Duration::from_secs(7), edge.until(|_| false)).await;
    let is_told = |edge: &Edge| edge.told.iter().any(|accepted| accepted.id.to_string() == late);
    assert!(followed.is_err() && !is_told(&edge));
    edge.chain.node().limit_utxos(100);
    edge.wallet_of(22).await;
    assert!(is_told(&edge));
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn with_too_many_utxos_the_edge_says_so_and_follows_the_chain_until_the_limit_is_raised() {
    // The first response is refused by its count, and the second already by its size.
    for more in [1, 100] {
        let (node, _proxy, owners, mut edge) = funded().await;
        node.fund_many(&owners.address(), FUNDS, more).await.unwrap();
        // A wallet may show deposits before the chain does. Deposits reported after the last wallet would stop the chain.
        follows(&node, &mut edge).await;
        edge.wallet_of(1 + more).await;

        edge.chain.node().limit_utxos(1);
        edge.until(|input| matches!(input, Input::NodeDown)).await;
        follows(&node, &mut edge).await;

        let health = edge.chain.health().get();
        assert!(
            !health.is_ready() && health.coins_error == Some(NodeError::TooManyUtxos { most: 1 }.to_string()),
            "{health:?}"
        );
        edge.chain.node().limit_utxos(1 + more);
        edge.wallet_of(1 + more).await;
        edge.ready().await;
        edge.chain.shutdown().await;
        node.stop().await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn submissions_that_connect_at_the_same_time_all_get_a_response() {
    let (node, _proxy, owners, mut edge) = funded().await;
    let (submitter, payment) = (edge.chain.submitter(), signed(&owners.pay(&edge.wallet_with_coins().await)));

    let outcomes = futures::future::join_all((0..8).map(|_| submitter.submit(&payment))).await;

    assert_eq!(outcomes, vec![SubmitOutcome::InMempool; 8]);
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

/// A group with one coin, and an edge that knows of it. A proxy stands in front of the node.
async fn funded() -> (Node, Proxy, Owners, Edge) {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let (proxy, owners) = (Proxy::before(&node).await, Owners::new());
    let mut edge = Edge::watch_endpoints(&[proxy.url()], &owners, None);
    node.fund(&owners.address(), FUNDS).await.unwrap();
    edge.wallet_with_coins().await;
    edge.ready().await;
    (node, proxy, owners, edge)
}

/// Makes a block, and waits until the edge reports it.
async fn follows(node: &Node, edge: &mut Edge) {
    node.mine(1).await.unwrap();
    let sink = node.state().await.unwrap().sink;
    edge.chain_update(|update| update.cursor.to_string() == sink).await;
}
