//! Tests of a first start on a chain that is much older than the member's key.

use std::time::{Duration, UNIX_EPOCH};

use igra_core::{ChainUpdate, Input, UnixSeconds};
use igra_devnet::{Distance, Node, NodeOptions};
use igra_group::{Group, Predecessor};
use igra_signer::chain::{Beginning, READ_BEFORE};
use igra_status::ChainRead;
use kaspa_consensus_core::Hash;

use crate::{FUNDS, edge::Edge, genesis, owners::Owners};

/// More blocks than the node names in one answer are older than the key.
const BLOCKS: u32 = 2_700;
const APART: Duration = Duration::from_secs(40);

/// One test, because the history takes long to make.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn only_a_new_group_skips_to_its_birthday_and_the_others_read_in_long_pages() {
    let options = NodeOptions { memory: Some(100_000), ..NodeOptions::default() };
    let node = Node::start_in_the_past(options).await.unwrap();
    let (new, funded) = (Owners::new(), Owners::new());
    node.fund(&funded.address(), FUNDS).await.unwrap();
    node.mine_history(BLOCKS, APART).await.unwrap();
    let born = UNIX_EPOCH.elapsed().unwrap().as_secs();
    let predecessor = Predecessor { wallet: new.group.wallet().clone(), dust: new.group.dust() };
    let successor = Owners::new().group.after(predecessor).unwrap();

    let skipping = first_start(&node, &new.group, Some(born)).await;
    assert_eq!(
        (skipping[0].gapless, skipping[0].since_birthday, skipping[0].restarted),
        (false, true, false)
    );
    assert_eq!(skipping[0].cursor_daa, last_before(&node, born - READ_BEFORE).await);

    for (group, born, why) in [
        (&funded.group, Some(born), "the date of a key whose wallet has coins may be wrong"),
        (&successor, Some(born), "the predecessor paid before the key was made"),
        (&new.group, None, "the key has no date"),
    ] {
        let updates = first_start(&node, group, born).await;
        assert_eq!((updates[0].cursor, updates[0].gapless), (genesis(), true), "{why}");
        assert_eq!(updates.len(), 3, "the beginning, a whole batch of the node, and the rest");
    }

    let way = Distance::to(&node, Duration::from_millis(300)).await.unwrap();
    let mut edge = Edge::watch_endpoints(&[way.rpc_url()], &new, None);
    let page = edge.chain_update(|update| update.cursor != genesis()).await;
    let expected = Some(ChainRead::of(page.cursor_daa, page.virtual_daa));
    let health = edge.chain.health();
    while ChainRead::among(health.finding().as_slice()) != expected {
        assert!(!health.get().is_ready(), "{expected:?} was never shown");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    edge.ready().await;
    assert_eq!(ChainRead::among(health.finding().as_slice()), None);
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_key_that_a_fast_clock_dated_is_not_used_in_the_time_that_a_later_start_would_skip() {
    let (node, owners) = (Node::start(NodeOptions::default()).await.unwrap(), Owners::new());
    node.fund(&owners.address(), FUNDS).await.unwrap();
    let now = || UNIX_EPOCH.elapsed().unwrap().as_secs();
    let skipped_until = now() + 3;

    first_start(&node, &owners.group, Some(skipped_until + READ_BEFORE)).await;

    assert!(now() > skipped_until);
    node.stop().await.unwrap();
}

/// The updates of a signer that never ran, until it shows the coins.
async fn first_start(node: &Node, group: &Group, born: Option<u64>) -> Vec<ChainUpdate> {
    let beginning = Beginning { born: born.map(UnixSeconds), ..Beginning::at(None) };
    let mut edge = Edge::begin(&[node.rpc_url()], group, beginning);
    let mut updates = Vec::new();
    while let Input::Chain(update) =
        edge.until(|input| !matches!(input, Input::NodeDown | Input::BlockTime { .. })).await
    {
        updates.push(update);
    }
    assert_eq!(edge.cursor.unwrap().to_string(), node.state().await.unwrap().sink);
    edge.chain.shutdown().await;
    updates
}

/// The DAA score of the last block that was made up to this second.
async fn last_before(node: &Node, second: u64) -> u64 {
    let rpc = node.rpc().await.unwrap();
    let mut hash: Hash = rpc.get_sink().await.unwrap().sink;
    loop {
        let block = rpc.get_block(hash, false).await.unwrap();
        if block.header.timestamp / 1_000 <= second {
            return block.header.daa_score;
        }
        hash = block.verbose_data.unwrap().selected_parent_hash;
    }
}
