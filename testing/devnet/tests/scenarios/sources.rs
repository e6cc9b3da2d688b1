//! Tests that each source is paid from, with the settings and the commands of `docs/reference/sources.md`.

use std::collections::BTreeMap;

use futures::future::join_all;
use igra_config::{Approver, ApproverScheme, DestinationRule, EventsConfig, SourceRule};
use igra_devnet::Seen;
use igra_group::Sompi;
use igra_tx::EventKey;
use serde_json::{Value, json};

use crate::world::{FUNDS, Plan, World};

const PAGE: &str = include_str!("../../../../docs/reference/sources.md");
/// All messages in `docs/examples` pay this address.
const RECIPIENT: &str = "kaspasim:qpumuen7l8wthtz45p3ftn58pvrs9xlumvkuu2xet8egzkcklqtes65ue9mw6";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_example_of_the_reference_is_paid_once() {
    let mut world = start().await;
    // This member learns only from the chain what was paid.
    world.fleet.signers[2].kill().await.unwrap();

    let exits = run(&world, "Igra L2 exits").await;
    let mut receipts = exits.clone();
    for section in ["Signed requests", "Hyperlane", "LayerZero"] {
        receipts.extend(run(&world, section).await);
    }
    assert_eq!(run(&world, "Files in a directory").await[0][0]["event"], receipts[2]["event"]);
    let another = commands("Signed requests").replace("curl", "# curl") + &commands("Files in a directory");
    receipts.push(run_commands(&world, &another.replace("rent", "wages")).await[0][0].take());
    let transactions = join_all(receipts.iter().map(|receipt| paid(&world, 0, receipt))).await;

    let mut coins: Vec<String> =
        world.coins_at(RECIPIENT).await.iter().map(|(_, sompi)| Sompi(*sompi).to_kas()).collect();
    coins.sort();
    assert_eq!(coins, ["1.5", "1.5", "12.5", "20", "30", "31", "40"]);
    let batch = &run(&world, "JSON-RPC").await[0];
    assert_eq!(batch[0]["result"]["transaction"], transactions[3]);
    let delivered =
        json!({"delivered": true, "final": true, "transaction": transactions[3], "cancelled": false});
    assert_eq!(batch[1]["result"], delivered);
    world.fleet.signers[2].start().unwrap();
    for (receipt, kas) in exits.iter().zip(["30", "31"]) {
        let transaction = paid(&world, 2, receipt).await;
        assert!(transaction.starts_with("97b4"), "{transaction}");
        assert_eq!(exits_of(&world, &transaction).await[receipt["event"].as_str().unwrap()], kas);
    }
    let audit = world.fleet.signers[0].command(&["audit", "--output", "json"]).await.unwrap();
    assert!(["validators", "attestations", "anyone"].iter().all(|field| audit.contains(field)), "{audit}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn three_relayers_with_different_proofs_of_one_message_get_one_payment() {
    let world = start().await;
    let deliver = async |(member, name): (usize, &str)| {
        let body: Value = world.shell(&format!("cat docs/examples/{name}.json")).await.parse().unwrap();
        let answer =
            world.fleet.signers[member].api.call("hyperlane.mailbox_process", &body["hyperlane"]).await;
        paid(&world, member, &answer.unwrap().body["result"]).await
    };

    let transactions = join_all([(0, "warp"), (1, "warp-merkle-root"), (2, "warp")].map(deliver)).await;

    assert!(transactions.iter().all(|transaction| *transaction == transactions[0]));
    assert_eq!(world.coins_at(RECIPIENT).await, [(transactions[0].clone(), 1_250_000_000)]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_that_an_administrator_forbade_is_refused() {
    let world = start().await;
    let (signer, id) =
        (&world.fleet.signers[0], "c72d8a1f8b6d04a62ef0a9b240610505d3cf53f1d0a507c393f8e1a4e22eb04f");

    signer.command(&["forbid", "--reason", "anna: paid by hand", id]).await.unwrap();

    assert_eq!(run(&world, "JSON-RPC").await[0][0]["error"]["data"]["code"], "cancelled");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_packet_that_is_cancelled_by_its_guid_before_it_arrives_is_refused() {
    let world = start().await;
    let body: Value = world.shell("cat docs/examples/layerzero.json").await.parse().unwrap();
    // The GUID follows the 81 bytes of the packet's header.
    let guid = &body["layerzero"]["packet"].as_str().unwrap().trim_start_matches("0x")[162..226];

    world.shell(&format!("igra cancel 0x{guid} --key --reason forged --yes {}", world.urls())).await;

    let answer = world.fleet.signers[0].api.post_event(&body).await.unwrap().body;
    assert!(answer["code"] == "cancelled" || answer["state"] == "void", "{answer}");
    let why = world.shell(&format!("igra why 0x{guid} --key {}", world.urls())).await;
    assert!(why.contains("forged"), "{why}");
    world.stop().await;
}

/// A group whose policy has all sources of the page.
async fn start() -> World {
    let mut world = World::prepare(World::node().await, Plan::default()).await;
    let anna: Value = world
        .shell("igra-signer keygen --member anna --network simnet --out anna --output json")
        .await
        .parse()
        .unwrap();
    let public_key = anna["publicKey"].as_str().unwrap().to_owned();
    let anna = Approver { name: "anna".to_owned(), scheme: ApproverScheme::Schnorr, public_key };
    let sources = blocks(PAGE, "yaml").replace("FIRST_UNPAID_NONCE", "0");
    let sources: Vec<SourceRule> = serde_yaml::from_str(&sources).unwrap();
    let changed = world.fleet.change_policy(|policy| {
        policy.destinations = DestinationRule { anyone: true, ..DestinationRule::default() };
        (policy.approvers, policy.sources) = (vec![anna.clone()], sources.clone());
    });
    changed.unwrap();
    let folder = world.fleet.folder().join("inbox");
    world.fleet.signers[1].change_config(|config| config.events = Some(EventsConfig { folder })).unwrap();
    world.begin(&[FUNDS]).await;
    world
}

/// Runs the commands of a section, and returns the JSON values that they print.
async fn run(world: &World, heading: &str) -> Vec<Value> {
    run_commands(world, &commands(heading)).await
}

async fn run_commands(world: &World, commands: &str) -> Vec<Value> {
    let (api, group) = (world.fleet.signers[0].api.url(), world.fleet.group.id());
    let printed = world
        .shell(&format!("API={api} GROUP_ID={group} RECIPIENT={RECIPIENT} INBOX=inbox\n{}", commands))
        .await;
    serde_json::Deserializer::from_str(&printed).into_iter().collect::<Result<_, _>>().expect(&printed)
}

fn commands(heading: &str) -> String {
    blocks(PAGE.split("\n## ").find(|section| section.starts_with(heading)).expect(heading), "sh")
}

fn blocks(text: &str, language: &str) -> String {
    text.split("```").filter_map(|block| block.strip_prefix(language)).collect()
}

/// Waits until a member says that the event of a receipt is paid. Returns the transaction.
async fn paid(world: &World, member: usize, receipt: &Value) -> String {
    crate::world::transaction(
        &world.until_key(receipt["event"].as_str().unwrap(), member, |view| view["state"] == "paid").await,
    )
}

/// Reads a transaction from the node as the L2 does: the KAS that it pays for each message id.
async fn exits_of(world: &World, transaction: &str) -> BTreeMap<String, String> {
    let Seen::Accepted(accepted) = world.node.transaction(transaction).await.unwrap() else {
        panic!("not accepted")
    };
    let (ids, nonce) = accepted.payload[1..].as_chunks::<32>();
    assert_eq!((accepted.payload[0], nonce.len(), accepted.outputs.len()), (0x93, 4, ids.len() + 1));
    // A node takes only version 1 on a lane.
    assert_eq!(accepted.subnetwork, format!("{:0<40}", "97b4"));
    let amounts = accepted.outputs.iter().map(|output| Sompi(output.amount_sompi).to_kas());
    ids.iter().map(|id| EventKey::from_bytes(*id).to_string()).zip(amounts).collect()
}
