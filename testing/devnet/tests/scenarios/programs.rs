//! Runs the single-file clients by the words of their page, and a client that is generated from the API's description.

use std::{collections::BTreeMap, fs, process::Stdio};

use serde_json::{Value, json};
use tokio::process::Child;

use crate::{
    packages::start_guarded,
    world::{Plan, World, commands},
};

const PAGE: &str = include_str!("../../../../docs/examples/README.md");
const VECTORS: &str = include_str!("../../../../docs/examples/clients/vectors.json");

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn both_clients_pay_and_miss_nothing_when_they_and_a_member_are_killed() {
    let (mut world, settings) =
        start_guarded(World::prepare(World::node().await, Plan::default()).await).await;
    world.shell("cp docs/examples/clients/client.* .").await;
    let follow = commands(PAGE, "Follow the feed").trim().to_owned();
    let follows = [follow.clone(), follow.replace("python3 client.py", "node client.mts") + " 1"];
    for _ in 0..2 {
        for section in ["Pay from Python", "Pay from TypeScript"] {
            world.shell(&(settings.clone() + &commands(PAGE, section))).await;
        }
    }
    // The first place answers 404, as a proxy does that lacks the route.
    let start = |world: &World, at: usize| -> Child {
        world
            .command(&format!(
                "{settings} API=\"${{API##* }}/old $API\"; exec {}",
                follows[at].replace("feed.jsonl", &format!("feed-{at}"))
            ))
            .stderr(Stdio::null())
            .spawn()
            .unwrap()
    };
    let mut followers = [start(&world, 0), start(&world, 1)];
    await_payments(&world, 2).await;

    for follower in &mut followers {
        follower.kill().await.unwrap();
    }
    world.fleet.signers[0].kill().await.unwrap();
    world.shell(&format!("{settings} python3 client.py pay invoice-44 $RECIPIENT 500000000")).await;
    let _followers = [start(&world, 0), start(&world, 1)];

    let paid = await_payments(&world, 3).await;
    let expected = json!({"order/42+a&b": ["1250000000", "rent for May"], "invoice-43": ["300000000", "coffee"], "invoice-44": ["500000000", ""]});
    assert_eq!((json!(paid), world.coins_of_recipient().await.len()), (expected, 3));
    let refused = world
        .command(&format!("{settings} node client.mts pay invoice-44 $RECIPIENT 600000000"))
        .output()
        .await
        .unwrap();
    assert!(
        !refused.status.success() && String::from_utf8_lossy(&refused.stderr).contains("event_replayed"),
        "{refused:?}"
    );
    clients_sign_the_vectors(&world).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_generated_client_pays_and_reads_every_kind_of_answer() {
    let world = World::start(Plan::default()).await;
    let url = world.fleet.signers[0].api.url();
    fs::write(world.fleet.folder().join("use.py"), include_str!("generated_client.py")).unwrap();
    fs::write(world.fleet.folder().join("generator.yaml"), "post_hooks: []").unwrap();
    let generate =
        format!("generate --url {url}/openapi.json --meta none --config generator.yaml --fail-on-warning");
    world.shell(&format!("python3 -m openapi_python_client {generate}")).await;

    let transaction = world.shell(&format!("python3 use.py {url} {}", world.recipient())).await;

    world.paid_once(&[transaction.trim().to_owned()]).await;
    world.stop().await;
}

async fn clients_sign_the_vectors(world: &World) {
    let vectors: Value = serde_json::from_str(VECTORS).unwrap();
    fs::write(world.fleet.folder().join("vector.pem"), vectors["privateKey"].as_str().unwrap()).unwrap();
    for vector in vectors["vectors"].as_array().unwrap() {
        fs::write(world.fleet.folder().join("vector.json"), vector["request"].to_string()).unwrap();
        for client in ["python3 client.py", "node client.mts"] {
            let signed =
                world.shell(&format!("KEY=vector.pem APPROVER=shop {client} sign < vector.json")).await;
            assert_eq!(
                signed.parse::<Value>().unwrap()["approvals"][0]["signature"],
                vector["signature"],
                "{client}"
            );
        }
    }
}

/// Waits until both followers have saved the same payments, so many of them. Returns amount and memo by id.
async fn await_payments(world: &World, count: usize) -> BTreeMap<String, Value> {
    let printed = |at: usize| -> BTreeMap<String, Value> {
        let text = fs::read_to_string(world.fleet.folder().join(format!("feed-{at}"))).unwrap_or_default();
        let paid =
            text.lines().filter_map(|line| line.parse::<Value>().ok()).filter(|item| item["kind"] == "paid");
        paid.map(|item| (item["id"].as_str().unwrap().to_owned(), json!([item["amountSompi"], item["memo"]])))
            .collect()
    };
    let both = async || match (printed(0), printed(1)) {
        (one, other) if one == other && one.len() == count => Ok(one),
        different => Err(format!("{different:?}")),
    };
    world.eventually(both).await
}
