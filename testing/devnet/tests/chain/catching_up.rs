//! Tests that a long part of the chain is read in several answers. One answer with all transactions of a busy network
//! would not fit into the signer's memory.

use igra_core::ChainUpdate;
use igra_devnet::{Node, NodeOptions};

use crate::{FUNDS, edge::Edge, owners::Owners};

/// As in the signer's `chain/pages.rs`. On a chain without forks, each block counts as one.
const REACH: u64 = 250;

/// More transactions than a longer page may have.
const TOO_MANY: usize = 5_100;

/// Blocks that are made while the edge reads.
const MEANWHILE: u64 = 100;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_long_and_busy_history_is_read_in_parts_also_while_the_chain_grows() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let owners = Owners::new();
    node.fund(&owners.address(), FUNDS).await.unwrap();
    node.mine_full_blocks(TOO_MANY).await.unwrap();
    node.mine(4 * REACH).await.unwrap();

    let mut edge = Edge::watch(&node, &owners, None);
    let beginning = edge.chain_update(|_| true).await;
    let (mined, mut parts) = tokio::join!(node.mine(MEANWHILE), parts_up_to(&mut edge, 4 * REACH));
    mined.unwrap();
    node.mine(1).await.unwrap();
    parts.extend(parts_up_to(&mut edge, daa_score(&node).await).await);

    assert!(longest_step(&beginning, &parts) <= REACH + MEANWHILE);
    assert_eq!(edge.told.iter().filter(|told| !told.pays.is_empty()).count(), 1);
    edge.ready().await;
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_long_and_busy_branch_that_replaced_the_cursor_is_read_in_parts() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let owners = Owners::new();
    let end = daa_score(&node).await;
    let mut first = Edge::watch(&node, &owners, None);
    let last = first.chain_update(|update| update.cursor_daa == end).await;
    first.chain.shutdown().await;
    node.reorg(3, &[]).await.unwrap();
    node.mine_full_blocks(TOO_MANY).await.unwrap();
    node.mine(3 * REACH).await.unwrap();

    let mut second = Edge::watch(&node, &owners, Some(last.cursor));
    let parts = parts_up_to(&mut second, daa_score(&node).await).await;

    assert!(parts[0].removed.contains(&last.cursor));
    assert!(parts[1..].iter().all(|part| part.removed.is_empty()));
    assert!(longest_step(&last, &parts) <= REACH);
    second.chain.shutdown().await;
    node.stop().await.unwrap();
}

/// Takes updates until the cursor is at this DAA score.
async fn parts_up_to(edge: &mut Edge, daa_score: u64) -> Vec<ChainUpdate> {
    let mut parts = vec![edge.chain_update(|_| true).await];
    while parts.last().is_some_and(|part| part.cursor_daa < daa_score) {
        parts.push(edge.chain_update(|_| true).await);
    }
    parts
}

fn longest_step(start: &ChainUpdate, parts: &[ChainUpdate]) -> u64 {
    let ends: Vec<u64> = std::iter::once(start).chain(parts).map(|part| part.cursor_daa).collect();
    ends.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default()
}

/// The DAA score of the node's last block.
async fn daa_score(node: &Node) -> u64 {
    let rpc = node.rpc().await.unwrap();
    let sink = rpc.get_sink().await.unwrap().sink;
    rpc.get_block(sink, false).await.unwrap().header.daa_score
}
