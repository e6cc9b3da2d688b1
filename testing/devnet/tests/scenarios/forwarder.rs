//! Tests that the forwarder moves every deposit to the group once, whatever happens to it, its Kaspa node or the members,
//! and that the feed names the account.

use std::{fs, slice::from_ref, time::Duration};

use igra_config::{ConsolidateRule, PolicyFile, PredecessorConfig};
use igra_devnet::{Flow, Link, Node, NodeOptions, Service, deposits};
use igra_group::{Network, SOMPI_PER_KAS, Sompi};
use igra_scripts::deposit::{Account, Deposits, FORWARD_FEE, MINIMUM};
use igra_tx::{Outpoint, kaspa};
use kaspa_consensus_core::{
    subnets::SUBNETWORK_ID_NATIVE,
    tx::{Transaction, TransactionInput, TransactionOutput},
};
use kaspa_txscript::{
    opcodes::codes::OpTrue, pay_to_script_hash_script, pay_to_script_hash_signature_script,
};
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::{
    feed::{get, items},
    moving::move_to,
    world::{PATIENCE, Plan, World},
};

const ACCOUNTS: u32 = 100;
const DEPOSIT: Sompi = Sompi(7 * SOMPI_PER_KAS);
const SMALL: Sompi = Sompi(MINIMUM.0 - 1);
const READY: &str = r#"utxos{state="ready"}"#;
const CONFIRMING: &str = r#"utxos{state="confirming"}"#;
const KNOWN: &str = r#"submissions_total{result="known"}"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deposits_before_and_after_the_start_reach_the_feed_with_their_accounts_and_a_small_one_is_shown() {
    let world = World::start(Plan::default()).await;
    let before = [(0, DEPOSIT), (99, MINIMUM), (5, SMALL)];
    // The second account is in the margin, and the third is beyond it.
    let after = [(5, DEPOSIT), (1_099, DEPOSIT), (1_100, DEPOSIT)];
    let mut utxos = pay(&world, &before).await;
    // The forwarder reads the last blocks too, and only its scan may find these deposits.
    world.node.mine(110).await.unwrap();
    let forwarder = started(&world).await;

    utxos.extend(pay(&world, &after).await);

    let paid = before.into_iter().chain(after).zip(utxos.clone());
    let forwarded = paid.filter(|((account, amount), _)| *amount >= MINIMUM && *account < 1_100);
    credited(&world, forwarded.map(|((account, amount), utxo)| credit(account, amount, utxo)).collect())
        .await;
    is(&forwarder, r#"utxos{state="below_minimum"}"#, 1).await;
    is(&forwarder, "below_minimum_sompi", SMALL.0).await;
    is(&forwarder, "highest_account", 1_099).await;
    let list =
        format!("igra deposits list 0-1100 5 --config alpha/config.yaml --node {}", world.node.rpc_url());
    let listed: Value = world.shell(&format!("{list} --output json")).await.parse().unwrap();
    let listed = listed["utxos"].as_array().unwrap().iter();
    assert_eq!(
        Vec::from_iter(listed.map(|utxo| json!([utxo["account"], utxo["depositOutpoint"], utxo["state"]]))),
        [json!([5, utxos[2].to_string(), "below_minimum"]), json!([1_100, utxos[5].to_string(), "ready"])]
    );
    assert!(world.shell(&list).await.contains("0.19999999 KAS in 1 UTXO. A UTXO below 0.2 KAS is safe"));
    assert!(world.shell(&list).await.contains("may be beyond the forwarder's range"));
    let told = world.shell(&format!("{list} --forwarder-accounts 100")).await;
    assert!(told.contains("ready, beyond the forwarder's range") && told.contains("above 1099"), "{told}");
    let raised: Value =
        world.shell(&format!("{list} --forwarder-accounts 101 --output json")).await.parse().unwrap();
    assert_eq!(
        json!([raised["lastWatchedAccount"], raised["utxos"][1]["beyondRange"]]),
        json!([1_100, false])
    );
    assert!(forwarder.stop().await.unwrap().success());
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_forwarders_that_are_killed_in_turn_and_a_faster_stranger_credit_each_deposit_once() {
    let world = World::start(Plan::default()).await;
    let first = pay(&world, &[(9, DEPOSIT)]).await[0];
    world.node.leave_transactions_out(true);
    world.node.submit(&strangers_forward(&world, 9, first)).await.unwrap();
    let mut forwarders = [started(&world).await, started(&world).await];
    at_least(&forwarders[0], r#"submissions_total{result="conflict"}"#, 1).await;
    world.node.leave_transactions_out(false);
    let mut expected = vec![credit(9, DEPOSIT, first)];

    for round in 0..4 {
        let utxos = pay(&world, &Vec::from_iter((0..5).map(|account| (account, DEPOSIT)))).await;
        expected.extend((0..).zip(utxos).map(|(account, utxo)| credit(account, DEPOSIT, utxo)));
        forwarders[round % 2].restart().await.unwrap();
    }

    credited(&world, expected).await;
    for forwarder in forwarders {
        deposits::await_scan(&forwarder, PATIENCE).await.unwrap();
        is(&forwarder, READY, 0).await;
        is(&forwarder, r#"trouble{kind="rejected"}"#, 0).await;
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn it_pauses_and_says_why_while_too_few_members_would_record_the_account() {
    let mut world = World::start(Plan::default()).await;
    let forwarder = started(&world).await;
    for signer in &mut world.fleet.signers[1..] {
        signer.kill().await.unwrap();
    }
    paused(&world, &forwarder, "would record which account has paid: 1 instead of 2").await;

    let utxo = pay(&world, &[(3, DEPOSIT)]).await[0];

    at_least(&forwarder, "oldest_waiting_seconds", 2).await;
    assert_eq!((forwarder.metric(READY).await, forwarder.metric(KNOWN).await), (Some(1.0), None));
    assert_eq!(forwarder.get("/health/live").await.unwrap().0, 200);
    assert!(forwarder.log().contains("forwarding is paused"), "{}", forwarder.log());
    world.fleet.signers[1].start().unwrap();
    emptied(&world, &forwarder, 3).await;
    world.fleet.signers[2].start().unwrap();
    credited(&world, vec![credit(3, DEPOSIT, utxo)]).await;
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn it_pauses_above_half_of_the_utxo_limit_until_the_group_has_consolidated() {
    let environment = vec![("IGRA_TEST_UTXO_LIMIT", "20")];
    let world = World::start(Plan { environment, coins: vec![DEPOSIT; 10], ..Plan::default() }).await;
    let forwarder = started(&world).await;
    pay(&world, &[(3, DEPOSIT)]).await;
    paused(&world, &forwarder, "set `consolidate` in the policy").await;
    is(&forwarder, READY, 0).await;

    pay(&world, &[(4, DEPOSIT)]).await;

    at_least(&forwarder, "oldest_waiting_seconds", 2).await;
    assert_eq!(world.coins_at(&deposits::address(&world.fleet.group, 4)).await.len(), 1);
    is(&forwarder, r#"trouble{kind="capacity"}"#, 1).await;
    let is_counted = async || match get(&world, 0, "/v1/capacity").await {
        (200, capacity) if capacity["utxos"] == json!({"used": 11, "limit": 20}) => Ok(()),
        other => Err(format!("{other:?}")),
    };
    world.eventually(is_counted).await;
    for signer in &world.fleet.signers {
        let file = signer.config_file.with_file_name("policy.yaml");
        let mut policy = PolicyFile::load(&file).unwrap();
        policy.consolidate = Some(ConsolidateRule { coins: 8, max_sompi_per_gram: 1_000 });
        fs::write(file, policy.to_yaml()).unwrap();
    }
    emptied(&world, &forwarder, 4).await;
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deposit_waits_for_its_depth_and_one_that_is_undone_is_forgotten() {
    let world = on_request(100).await;
    let forwarder = started(&world).await;
    let [lost, kept] = [1, 2].map(|account| deposits::address(&world.fleet.group, account));
    // Both spend the same UTXO of the faucet.
    let payment = world.node.unsent_payment(&lost, DEPOSIT).await.unwrap();
    let rival = world.node.unsent_payment(&kept, DEPOSIT).await.unwrap();
    assert_eq!(payment.inputs[0].previous_outpoint, rival.inputs[0].previous_outpoint);
    world.node.submit(&payment).await.unwrap();
    world.node.mine(25).await.unwrap();
    is(&forwarder, CONFIRMING, 1).await;

    world.node.reorg(25, from_ref(&rival)).await.unwrap();

    is(&forwarder, "highest_account", 2).await;
    is(&forwarder, CONFIRMING, 1).await;
    assert_eq!(forwarder.metric(KNOWN).await, None);
    world.node.mine(50).await.unwrap();
    emptied(&world, &forwarder, 2).await;
    is(&forwarder, CONFIRMING, 0).await;
    assert!(world.coins_at(&lost).await.is_empty());
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn a_forward_that_a_deep_reorganisation_undoes_is_noticed_by_a_forwarder_that_never_saw_the_deposit() {
    // A new forwarder reads the last 100 blocks. Above GHOSTDAG's k of 124, the two branches are red to each other, and a
    // debug build of the Kaspa node takes many minutes to find that out again after each block.
    const DEPTH: usize = 110;
    let world = on_request(1).await;
    let utxo = pay(&world, &[(4, DEPOSIT)]).await[0];
    // The virtual block merges the old branch, and would accept the forward again if all its inputs were unspent.
    let (input, rival) = contested_input(&world).await;
    let mut forward = strangers_forward(&world, 4, utxo);
    forward.inputs.push(input);
    forward.finalize();
    world.node.submit(&forward).await.unwrap();
    world.node.mine(DEPTH as u64).await.unwrap();
    world.fleet.await_coins(2, PATIENCE).await.unwrap();
    let forwarder = started(&world).await;
    assert_eq!(forwarder.metric("highest_account").await, Some(0.0));

    world.node.reorg(DEPTH, from_ref(&rival)).await.unwrap();

    // No block has merged the old branch yet, so only the blocks that left the chain name the account.
    is(&forwarder, "highest_account", 4).await;
    at_least(&forwarder, KNOWN, 1).await;
    emptied(&world, &forwarder, 4).await;
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_forward_is_submitted_again_after_the_node_has_restarted_without_its_mempool() {
    let mut world = on_request(1).await;
    let forwarder = started(&world).await;
    let address = deposits::address(&world.fleet.group, 6);
    world.node.submit(&world.node.unsent_payment(&address, DEPOSIT).await.unwrap()).await.unwrap();
    world.node.mine(1).await.unwrap();
    world.node.leave_transactions_out(true);
    world.node.mine(2).await.unwrap();
    at_least(&forwarder, KNOWN, 1).await;

    let options = world.node.stop().await.unwrap();
    forwarder.await_metric(r#"trouble{kind="node"}"#, |value| value > 0.0, PATIENCE).await.unwrap();
    assert_eq!(forwarder.get("/health/ready").await.unwrap().0, 503);
    world.node = Node::start(options).await.unwrap();

    emptied(&world, &forwarder, 6).await;
    pay(&world, &[(7, DEPOSIT)]).await;
    emptied(&world, &forwarder, 7).await;
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn deposits_are_found_after_the_node_has_pruned_the_last_block_that_was_read() {
    let world = World::start_on(Node::start(World::forgetful()).await.unwrap(), Plan::default()).await;
    let forwarder = started(&world).await;
    forwarder.suspend(true).unwrap();
    pay(&world, &[(8, DEPOSIT)]).await;
    world.forget().await;

    forwarder.suspend(false).unwrap();

    emptied(&world, &forwarder, 8).await;
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn a_mining_reward_waits_until_it_is_mature() {
    let world = World::start(Plan::default()).await;
    let forwarder = started(&world).await;

    world.node.mine_for(&deposits::address(&world.fleet.group, 11), 1).await.unwrap();

    is(&forwarder, r#"utxos{state="immature"}"#, 1).await;
    // This node would accept a forward after ten blocks, but the forwarder knows only the rules of the real simnet.
    world.node.mine(1_000).await.unwrap();
    let feed = items(&world, 0, 2).await;
    assert_eq!((&feed[1]["via"], &feed[1]["account"]), (&json!("account"), &json!(11)));
    assert!(feed[1]["daaScore"].as_u64() > feed[0]["daaScore"].as_u64().map(|funded| funded + 1_000));
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn more_utxos_at_one_address_than_one_lookup_forwards_are_all_forwarded() {
    let world = World::start(Plan::default()).await;
    pay(&world, &vec![(12, DEPOSIT); 2_500]).await;

    let forwarder = started(&world).await;

    emptied(&world, &forwarder, 12).await;
    world.fleet.await_coins(2_501, PATIENCE).await.unwrap();
    drop(forwarder);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn after_a_move_it_forwards_to_the_old_group_and_does_not_accept_the_new_members_in_its_place() {
    let mut world = World::start(Plan::default()).await;
    let predecessor = Some(PredecessorConfig::of(&world.fleet.group));
    let old = world.replace_group(Plan { predecessor, coins: vec![], ..Plan::default() }).await;
    move_to(&world, &old).await;
    world.until_group(0, |group| group["predecessor"]["begun"].is_number()).await;
    let utxo = deposits::pay(&world.node, &old.group, &[(13, DEPOSIT)]).await.unwrap()[0];
    let misled =
        deposits::start_forwarder_with_members(&old, &world.fleet, &world.node.rpc_url(), ACCOUNTS).unwrap();
    paused(&world, &misled, "is a member of another group").await;

    let forwarder = deposits::start_forwarder(&old, &world.node.rpc_url(), ACCOUNTS).unwrap();

    let new = std::mem::replace(&mut world.fleet, old);
    // The old group's feed also has its funds, their transfer and the fee for it.
    let feed = items(&world, 0, 4).await;
    assert_eq!(credits(&feed), [credit(13, DEPOSIT, utxo)], "{feed:#?}");
    assert_eq!(misled.metric(KNOWN).await, None);
    drop((forwarder, misled));
    new.stop().await.unwrap();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_stalled_node_is_left_for_the_spare() {
    let world = World::start(Plan::default()).await;
    let stalled = world.node.fork().await.unwrap();
    let nodes = format!("--node {} --node {}", stalled.rpc_url(), world.node.rpc_url());
    let forward = format!("exec igra deposits forward --accounts 9 --config alpha/config.yaml {nodes}");
    let forwarder = world.command(&(forward + &world.urls())).spawn().unwrap();

    let utxos = pay(&world, &[(5, DEPOSIT)]).await;

    credited(&world, vec![credit(5, DEPOSIT, utxos[0])]).await;
    drop(forwarder);
    stalled.stop().await.unwrap();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn it_returns_from_a_good_spare_to_its_first_node_after_an_outage() {
    const NODE_TROUBLE: &str = r#"trouble{kind="node"}"#;
    let world = World::start(Plan::default()).await;
    let address = world.node.options().rpc.unwrap();
    let (first, spare) = (Link::to(address).await.unwrap(), Link::to(address).await.unwrap());
    let forwarder =
        deposits::start_forwarder_with_spare(&world.fleet, [&first.rpc_url(), &spare.rpc_url()], ACCOUNTS)
            .unwrap();
    deposits::await_scan(&forwarder, PATIENCE).await.unwrap();
    let mut expected = Vec::new();
    let mut forwards = async |account: u32| {
        expected.push(credit(account, DEPOSIT, pay(&world, &[(account, DEPOSIT)]).await[0]));
        credited(&world, expected.clone()).await;
    };
    first.set(Flow::Cut);
    forwards(1).await;
    is(&forwarder, NODE_TROUBLE, 0).await;
    // A survey of the nodes may have noticed the outage first, and then counts as a switch.
    let switches = |log: &str| log.matches("switching to a better Kaspa node").count();
    let before = switches(&forwarder.log());

    first.set(Flow::OPEN);

    let has_switched = async || {
        let log = forwarder.log();
        if switches(&log) > before { Ok(()) } else { Err(log) }
    };
    let returns = async {
        world.eventually(has_switched).await;
        forwards(2).await;
        // A forwarder that still used the spare would report this outage.
        spare.set(Flow::Cut);
        forwards(3).await;
    };
    tokio::select! {
        () = returns => {}
        Ok(()) = forwarder.await_metric(NODE_TROUBLE, |value| value > 0.0, 4 * PATIENCE) => {
            panic!("the forwarder was without a node\n{}", forwarder.log());
        }
    }
    drop(forwarder);
    world.stop().await;
}

/// A world whose node makes blocks only on request, with this depth for deposits. Nothing becomes final.
async fn on_request(depth: u64) -> World {
    let mut world = World::prepare(Node::start(NodeOptions::default()).await.unwrap(), Plan::default()).await;
    for signer in &world.fleet.signers {
        signer
            .change_config(|config| (config.depths.deposit, config.depths.final_) = (depth, 1_000))
            .unwrap();
    }
    world.begin(&[DEPOSIT]).await;
    world
}

/// A forwarder that has scanned all addresses, and is not paused.
async fn started(world: &World) -> Service {
    let forwarder = deposits::start_forwarder(&world.fleet, &world.node.rpc_url(), ACCOUNTS).unwrap();
    deposits::await_scan(&forwarder, PATIENCE).await.unwrap();
    let is_ready = async || match forwarder.get("/health/ready").await.unwrap() {
        (200, _) => Ok(()),
        (_, cause) => Err(cause),
    };
    world.eventually(is_ready).await;
    forwarder
}

async fn pay(world: &World, payments: &[(u32, Sompi)]) -> Vec<Outpoint> {
    deposits::pay(&world.node, &world.fleet.group, payments).await.unwrap()
}

/// Anybody can forward a UTXO with another transaction than the forwarder's.
fn strangers_forward(world: &World, account: u32, utxo: Outpoint) -> Transaction {
    let mut forward =
        Deposits::of(world.fleet.group.wallet()).forward(Account(account), utxo, DEPOSIT).unwrap();
    forward.payload = b"a stranger".to_vec();
    forward.finalize();
    forward
}

/// An input that needs no key, and a transaction that spends its UTXO.
async fn contested_input(world: &World) -> (TransactionInput, Transaction) {
    let script = pay_to_script_hash_script(&[OpTrue]);
    let address = kaspa::from_script_public_key(&script).to_address(Network::Simnet).unwrap();
    let funding = world.node.fund(&address, Sompi(SOMPI_PER_KAS)).await.unwrap();
    let outpoint = kaspa::outpoint(Outpoint { transaction: funding.parse().unwrap(), index: 0 });
    let signature_script = pay_to_script_hash_signature_script(vec![OpTrue], Vec::new()).unwrap();
    let input = TransactionInput::new(outpoint, signature_script, 0, 0);
    let (inputs, outputs) = (vec![input.clone()], vec![TransactionOutput::new(SOMPI_PER_KAS / 2, script)]);
    (input, Transaction::new(kaspa::VERSION, inputs, outputs, 0, SUBNETWORK_ID_NATIVE, 0, Vec::new()))
}

async fn is(forwarder: &Service, series: &str, expected: u64) {
    forwarder.await_metric(series, |value| value as u64 == expected, PATIENCE).await.unwrap();
}

async fn at_least(forwarder: &Service, series: &str, least: u64) {
    forwarder.await_metric(series, |value| value as u64 >= least, PATIENCE).await.unwrap();
}

async fn paused(world: &World, forwarder: &Service, cause: &str) {
    let says_so = async || match forwarder.get("/health/ready").await {
        Ok((503, text)) if text.contains(cause) => Ok(()),
        other => Err(format!("{other:?}")),
    };
    world.eventually(says_so).await;
}

/// Mines until the account's address has no UTXO.
async fn emptied(world: &World, forwarder: &Service, account: u32) {
    let address = deposits::address(&world.fleet.group, account);
    let is_empty = async || {
        world.node.mine(1).await.unwrap();
        // Fast blocks would leave the members behind, and so pause the forwarder.
        sleep(Duration::from_millis(200)).await;
        if world.coins_at(&address).await.is_empty() { Ok(()) } else { Err(forwarder.log()) }
    };
    world.eventually(is_empty).await;
}

/// Checks that the final feed has these credits after the group's funds, in any order.
async fn credited(world: &World, mut expected: Vec<String>) {
    let feed = items(world, 0, 1 + expected.len()).await;
    expected.sort();
    assert_eq!(credits(&feed), expected, "{feed:#?}");
}

fn credits(feed: &[Value]) -> Vec<String> {
    let credit =
        |item: &Value| json!([item["account"], item["amountSompi"], item["depositOutpoint"]]).to_string();
    let mut credits = Vec::from_iter(feed.iter().filter(|item| item["via"] == "account").map(credit));
    credits.sort();
    credits
}

fn credit(account: u32, amount: Sompi, utxo: Outpoint) -> String {
    json!([account, (amount.0 - FORWARD_FEE.0).to_string(), utxo.to_string()]).to_string()
}
