//! Tests a warp route with Hyperlane's own token, which is set up by the commands of `docs/guides/run-a-bridge.md`.

mod random;

use std::{fs, time::UNIX_EPOCH};

use igra_config::{AmountRule, DestinationRule, HexBytes, PolicyFile, SourceKind, SourceRule};
use igra_devnet::http_client;
use igra_events::hyperlane::{Leaf, SignedCheckpoint};
use igra_group::{Network, SOMPI_PER_KAS, Sompi};
use igra_tx::Script;
use serde_json::{Value, json};

use super::{
    DEPTH, Relay, await_coins,
    origin::{DOMAIN, Origin, foundry},
};
use crate::world::{Plan, World, commands};

const GUIDE: &str = include_str!("../../../../../docs/guides/run-a-bridge.md");
/// One token of 18 decimals, and one sompi of it.
const TOKEN: u128 = 10u128.pow(18);
const SOMPI: u128 = 10u128.pow(10);
const SUPPLY_KAS: u64 = 100_000;
const MAX_KAS: u64 = 200;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_guide_leads_from_a_deployed_token_to_a_paid_transfer() {
    let (world, mut origin) = start(Plan::default(), (18, 1), 18).await;
    let read = follow(&world, &origin, "1. Add the bridge to the policy").await;
    let expected = format!("{} {DOMAIN} 18", origin.addresses["mailbox"].as_str().unwrap());
    assert_eq!(Vec::from_iter(read.lines().filter_map(|line| line.split(' ').next())).join(" "), expected);
    let relay = Relay::start(&world, &origin, "only", 0, &world.urls());

    let id = follow(&world, &origin, "5. Withdraw").await.trim().to_owned();
    origin.sign_latest().await;

    let waiting = await_why(&world, &relay, &id, "is not confirmed yet").await;
    assert!(waiting.contains(&format!("12.5 KAS to {}", world.recipient())), "{waiting}");
    origin.mine(DEPTH).await;
    assert_eq!(await_coins(&world, |coins| !coins.is_empty()).await, [1_250_000_000]);
    let paid = await_why(&world, &relay, &id, "The payment is complete").await;
    assert!(paid.contains(&format!("12.5 KAS to {}", world.recipient())), "{paid}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn nothing_is_delivered_until_the_policy_has_the_decimals_of_the_scaled_messages() {
    let (mut world, mut origin) = start(Plan::default(), (8, SOMPI), 8).await;
    let relay = Relay::start(&world, &origin, "only", 0, "");
    origin.transfer(key_of(world.recipient()), 1).await;
    origin.transfer(key_of(world.recipient()), 5 * u128::from(SOMPI_PER_KAS)).await;
    origin.mine(DEPTH).await;
    relay.await_log(&world, "set decimals: 18").await;

    // With these, both amounts would look like less than they are, and the first like nothing.
    set_decimals(&mut world, 24).await;
    relay.await_log(&world, "has decimals: 24").await;
    relay.await_metric(&world, r#"igra_relay_messages{state="new"} 2"#).await;
    relay.await_metric(&world, r#"igra_relay_trouble{kind="decimals"} 1"#).await;
    set_decimals(&mut world, 18).await;

    let left = relay.await_list(&world, |messages| messages.len() == 1, 1).await;
    assert_eq!(await_coins(&world, |_| true).await, [5 * SOMPI_PER_KAS]);
    assert_eq!(left.as_object().unwrap().values().next().unwrap()["amountSompi"], "1");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes two minutes; cargo xtask test --only companions"]
async fn a_refused_message_is_explained_and_leaves_the_list_once_it_is_void() {
    let (world, mut origin) = start(Plan::default(), (18, 1), 18).await;
    let (relay, shop) = (Relay::start(&world, &origin, "only", 0, ""), key_of(world.recipient()));
    let large = origin.transfer(shop, 201 * TOKEN).await;
    let zero = origin.transfer(shop, 0).await;
    world.shell("rm v3/1_*").await;
    origin.mine(DEPTH).await;

    let refused = await_why(&world, &relay, &large, "cannot be paid").await;
    for words in
        ["amount.max", &format!("201 KAS to {}", world.recipient()), &format!("igra cancel {large} --key")]
    {
        assert!(refused.contains(words), "{refused}");
    }
    await_why(&world, &relay, &zero, "less than one sompi").await;
    relay.await_metric(&world, "igra_relay_unpayable_sompi 20100000000\n").await;
    let silence = async |location: &str| {
        metric(&relay, &format!("igra_relay_validator_silent_seconds{{location=\"{location}\"}}")).await
    };
    world
        .eventually(async || {
            silence("s3://files/eu-central-1/v3").await.filter(|it| *it > 0).ok_or_else(String::new)
        })
        .await;
    assert_eq!(silence("v1").await, Some(0));

    world.shell(&format!("igra cancel {large} --key --reason refunded --yes {}", world.urls())).await;

    relay.await_list(&world, |messages| messages.is_empty(), 0).await;
    let void = await_why(&world, &relay, &large, "the message is void").await;
    assert!(void.contains("201 KAS") && void.contains("refunded"), "{void}");
    relay.await_metric(&world, "igra_relay_unpaid_sompi 0\n").await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only companions"]
async fn a_message_that_version_0_4_listed_as_unpayable_is_paid_only_after_a_release() {
    let (world, mut origin) = start(Plan::default(), (18, 1), 18).await;
    let (shop, file) = (key_of(world.recipient()), world.fleet.folder().join("first.json"));
    let by_hand = origin.transfer(shop, 2 * TOKEN + 1).await;
    origin.transfer(shop, 3 * TOKEN + 1).await;
    origin.mine(DEPTH).await;
    world.shell("mkdir signed; mv v1 v2 v3 signed").await;
    let mut relay = Relay::start(&world, &origin, "first", 0, "");
    relay.await_metric(&world, r#"igra_relay_messages{state="validators"} 2"#).await;
    let listed = relay.await_list(&world, |messages| messages.len() == 2, 0).await;
    relay.process.kill().await.unwrap();
    world.shell("mv signed/* .").await;
    let mut state: Value = fs::read_to_string(&file).unwrap().parse().unwrap();
    state
        .as_object_mut()
        .unwrap()
        .retain(|field, _| !["bodyFormat", "roundsSince"].contains(&field.as_str()));
    state["messages"].as_object_mut().unwrap().values_mut().for_each(|it| it["waits"] = json!("unpayable"));
    fs::write(&file, state.to_string()).unwrap();

    // The old relayer still runs when the members are upgraded.
    let delivery =
        json!({"message": listed[&by_hand]["message"], "metadata": first_proof(&world, &origin, &by_hand)});
    let answer = world.fleet.signers[0].api.call("hyperlane.mailbox_process", &delivery).await.unwrap().body;
    assert_eq!(answer["error"]["data"]["code"], "undecodable_body", "{answer}");

    origin.transfer(shop, 4 * TOKEN + 1).await;
    origin.mine(DEPTH).await;
    let mut relay = Relay::start(&world, &origin, "first", 0, "--unpaid-from 0");
    relay.await_log(&world, "nonces 0 to 1 (2 in all) by hand").await;
    relay.await_list(&world, |messages| messages.len() == 2, 1).await;
    assert_eq!(await_coins(&world, |_| true).await, [4 * SOMPI_PER_KAS]);
    relay.process.kill().await.unwrap();

    world.forbid(&[0, 1, 2], &by_hand[2..], "paid by hand").await;
    let list = world.shell("igra relay --state first.json --list").await;
    let code = list.rsplit("--release ").next().unwrap().split(' ').next().unwrap();
    let relay = Relay::start(&world, &origin, "first", 0, &format!("--unpaid-from 0 --release {code}"));
    relay.await_list(&world, |messages| !messages.values().any(|it| it["state"] == "waits"), 2).await;
    assert_eq!(await_coins(&world, |_| true).await, [3 * SOMPI_PER_KAS, 4 * SOMPI_PER_KAS]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_new_state_file_holds_an_old_message_only_if_it_has_a_fraction() {
    let (world, mut origin) = start(Plan::default(), (18, 1), 18).await;
    let (shop, now) = (key_of(world.recipient()), UNIX_EPOCH.elapsed().unwrap().as_secs());
    for (age, units) in [(7_200, 2 * TOKEN + 1), (3_600, 3 * TOKEN), (0, 4 * TOKEN + 1)] {
        origin.call("evm_setTime", json!([now - age])).await;
        origin.transfer(shop, units).await;
    }
    origin.mine(DEPTH).await;

    let relay = Relay::start(&world, &origin, "only", 0, "--unpaid-from 0");

    relay.await_list(&world, |messages| messages.len() == 1, 2).await;
    relay.await_metric(&world, r#"igra_relay_trouble{kind="by_hand"} 1"#).await;
    assert_eq!(await_coins(&world, |_| true).await, [3 * SOMPI_PER_KAS, 4 * SOMPI_PER_KAS]);
    world.stop().await;
}

/// A group with the guide's source, and an open route whose token has these decimals and this scale.
async fn start(plan: Plan, (decimals, scale): (u32, u128), policy_decimals: u8) -> (World, Origin) {
    let mut world = World::prepare(World::node().await, plan).await;
    let supply = u128::from(SUPPLY_KAS) * 10u128.pow(decimals);
    let token = json!({"decimals": decimals, "scale": scale.to_string(), "supply": supply.to_string()});
    let origin = Origin::with_token(&world, token).await;
    let policy = GUIDE.split("```").find_map(|block| block.strip_prefix("yaml")).unwrap();
    let mut policy: Value = serde_yaml::from_str(&policy.replace("FIRST_UNPAID_NONCE", "0")).unwrap();
    let source = &mut policy["sources"][0]["hyperlane"];
    (source["origin"], source["decimals"]) = (json!(DOMAIN), json!(policy_decimals));
    for (field, name) in [("sender", "sender"), ("treeHook", "hook"), ("validators", "validators")] {
        source[field] = origin.addresses[name].clone();
    }
    let sources: Vec<SourceRule> = serde_json::from_value(policy["sources"].take()).unwrap();
    let amend = |policy: &mut PolicyFile| {
        policy.destinations = DestinationRule { anyone: true, ..DestinationRule::default() };
        policy.amount = AmountRule { min_sompi: Some(kas(1)), max_sompi: Some(kas(MAX_KAS)) };
        policy.sources = sources.clone();
    };
    world.fleet.change_policy(amend).unwrap();
    world.begin(&[kas(SUPPLY_KAS / 4); 5]).await;
    world.shell("mkdir relay; echo any-token-will-do > relay/api.token").await;
    follow(&world, &origin, "4. Open the route").await;
    (world, origin)
}

/// Runs the commands of one of the guide's steps.
async fn follow(world: &World, origin: &Origin, step: &str) -> String {
    let [token, account] = ["sender", "account"].map(|name| origin.addresses[name].as_str().unwrap());
    let variables = format!(
        "export PATH={}:$PATH HOME=$PWD ETH_RPC_URL={url} NODE_URL={url} TOKEN={token} ADDRESS={} \
         WALLET='--unlocked --from {account}'",
        foundry("cast").parent().unwrap().display(),
        world.recipient(),
        url = origin.provider.anvil,
    );
    world.shell(&format!("{variables}\n{}", commands(GUIDE, step))).await
}

async fn await_why(world: &World, relay: &Relay, id: &str, words: &str) -> String {
    let target = format!("--relayer http://{} {}", relay.metrics, world.urls());
    let why =
        format!("ID={id}\n{}", commands(GUIDE, "6. Follow the message").replace("--group bridge", &target));
    let ask = async || {
        let output = world.command(&why).output().await.unwrap();
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        if text.contains(words) { Ok(text) } else { Err(format!("no {words} in {output:?}")) }
    };
    world.eventually(ask).await
}

async fn metric(relay: &Relay, name: &str) -> Option<u64> {
    let text = http_client()
        .get(format!("http://{}/metrics", relay.metrics))
        .send()
        .await
        .ok()?
        .text()
        .await
        .ok()?;
    text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
}

async fn set_decimals(world: &mut World, decimals: u8) {
    let change = |policy: &mut PolicyFile| {
        let SourceKind::Hyperlane(source) = &mut policy.sources[0].kind else { panic!("it is a bridge") };
        source.decimals = Some(decimals);
    };
    world.fleet.change_policy(change).unwrap();
    for signer in &mut world.fleet.signers {
        signer.kill().await.unwrap();
        signer.start().unwrap();
    }
}

/// The proof of the message with the tree index 0.
fn first_proof(world: &World, origin: &Origin, id: &str) -> Value {
    let read = |folder| fs::read(world.fleet.folder().join(folder).join("0_with_id.json")).unwrap();
    let signed = ["v1", "v2"].map(|folder| SignedCheckpoint::parse(&read(folder)).unwrap());
    let tree_hook = origin.addresses["hook"].as_str().unwrap().parse().unwrap();
    let validators: Vec<HexBytes<20>> =
        serde_json::from_value(origin.addresses["validators"].clone()).unwrap();
    json!(
        Leaf { origin: DOMAIN, tree_hook, index: 0, id: id.parse().unwrap() }
            .prove(&signed, &validators, 2)
            .unwrap()
    )
}

fn key_of(address: &str) -> HexBytes<32> {
    HexBytes(Script::of_address(Network::Simnet, address).unwrap().key().unwrap())
}

fn kas(whole: u64) -> Sompi {
    Sompi(whole * SOMPI_PER_KAS)
}
