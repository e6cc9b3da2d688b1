//! Tests of groups whose node is far away, lags, or has a long history, on a chain of ten blocks a second.

use std::io::Write;
use std::time::{Duration, Instant};

use igra_devnet::{Distance, Node, NodeOptions, Signer};

use crate::world::{Plan, World};

/// Longer than a signer waits before it gives up a place that the node does not know, and than its longest pause.
const GIVES_UP_AFTER: Duration = Duration::from_secs(17);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_group_pays_although_its_node_is_a_second_away_and_warns_of_no_change_of_the_tip() {
    let node = World::node().await;
    let way = Distance::to(&node, Duration::from_secs(1)).await.unwrap();
    let own_nodes = ["alpha", "beta", "gamma"].map(|name| (name.to_owned(), way.rpc_url())).into();
    let world = World::start_on(node, Plan { own_nodes, ..Plan::default() }).await;
    world.node.let_miners_compete(true);

    let paid = world.pay("one", 0).await;

    world.paid_once(&[paid]).await;
    for signer in &world.fleet.signers {
        assert_eq!(warnings(signer, "reorganisation"), Vec::<String>::new());
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_deep_reorganisation_is_a_warning() {
    let world = World::start_on(Node::start(NodeOptions::default()).await.unwrap(), Plan::default()).await;
    let signer = &world.fleet.signers[0];
    let logs = async |text: &str| {
        let has = || std::fs::read_to_string(&signer.log_file).unwrap().contains(text);
        world.eventually(async || if has() { Ok(()) } else { Err(format!("no {text}")) }).await;
    };
    world.node.mine(2).await.unwrap();
    world.post("one", 0).await;
    let submitted = world.until("one", 0, |view| view["state"] == "submitted").await;
    while world.accepting_block(submitted["transaction"].as_str().unwrap()).await.is_none() {
        world.node.mine(1).await.unwrap();
    }
    world.until("one", 0, |view| view["state"] != "submitted").await;

    world.node.reorg(2, &[]).await.unwrap();
    logs("a reorganisation removed a transaction from the chain").await;
    assert_eq!(warnings(signer, "reorganisation"), Vec::<String>::new());

    // A signer reads the node's DAA score before its blocks, so it may need a later block to see the full depth.
    let mut mined = 0;
    let mine_until_paid = async || {
        world.node.mine(1).await.unwrap();
        mined += 1;
        let view = world.until("one", 0, |_| true).await;
        if view["state"] == "paid" { Ok(()) } else { Err(view.to_string()) }
    };
    world.eventually(mine_until_paid).await;
    world.node.reorg(mined, &[]).await.unwrap();
    logs("a deep reorganisation").await;
    assert_eq!(warnings(signer, "reorganisation").len(), 1);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_node_that_lags_is_waited_for_and_the_chain_is_not_read_again() {
    let mut world = World::start(Plan::default()).await;
    let lagging = world.node.fork().await.unwrap();
    world.node.mine(100).await.unwrap();
    let tip = world.node.state().await.unwrap().virtual_daa_score;
    world.fleet.await_daa_score(tip + 10, Duration::from_secs(120)).await.unwrap();

    let gamma = &mut world.fleet.signers[2];
    gamma.stop().await.unwrap();
    gamma.change_config(|config| config.kaspa_node.endpoints = vec![lagging.rpc_url()]).unwrap();
    gamma.start().unwrap();
    tokio::time::sleep(GIVES_UP_AFTER).await;
    lagging.connect(&world.node).await.unwrap();
    world.ready().await;

    assert_eq!(warnings(&world.fleet.signers[2], "starting again"), Vec::<String>::new());
    world.fleet.signers[1].stop().await.unwrap();
    let paid = world.pay("one", 2).await;
    world.paid_once(&[paid]).await;
    lagging.stop().await.unwrap();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes ten minutes; cargo xtask test --only long-tests"]
async fn a_new_group_reads_only_the_last_minutes_of_100_000_blocks() {
    const APART: Duration = Duration::from_millis(100);
    const TEN_MINUTES: u64 = 6_000;
    let options =
        NodeOptions { block_interval: Some(APART), memory: Some(1_080_000), ..NodeOptions::default() };
    let node = Node::start_in_the_past(options).await.unwrap();
    node.mine_history(100_000, APART).await.unwrap();
    let tip = node.state().await.unwrap().virtual_daa_score;
    let environment = vec![("NO_COLOR", "1")];
    let mut world = World::prepare(node, Plan { environment, ..Plan::default() }).await;

    let start = Instant::now();
    world.fleet.start_signers().unwrap();
    world.ready().await;
    // Unlike `println!`, this is shown although the test passes.
    writeln!(std::io::stderr(), "100 000 blocks: ready after {:.1} s", start.elapsed().as_secs_f64())
        .unwrap();

    for signer in &world.fleet.signers {
        let log = std::fs::read_to_string(&signer.log_file).unwrap();
        let began = log.lines().find(|line| line.contains("beginning to read the chain")).unwrap();
        let daa_score = began.split_whitespace().find_map(|field| field.strip_prefix("daa_score="));
        assert!(daa_score.unwrap().parse::<u64>().unwrap() + TEN_MINUTES + 2 >= tip, "{began}");
    }
    world.stop().await;
}

/// The warnings in a signer's log that contain a text.
pub fn warnings(signer: &Signer, text: &str) -> Vec<String> {
    let log = std::fs::read_to_string(&signer.log_file).unwrap();
    log.lines().filter(|line| line.contains("WARN") && line.contains(text)).map(str::to_owned).collect()
}
