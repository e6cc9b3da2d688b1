//! Tests of the migration to another group: the new group does not pay again what the old one paid, and it pays nothing
//! before it is safe.

use igra_config::PredecessorConfig;
use igra_devnet::Fleet;
use serde_json::json;

use crate::world::{AMOUNT, FUNDS, Plan, World};

const EVERYBODY: [usize; 3] = [0, 1, 2];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_group_moves_to_another_one_which_pays_nothing_before_that_and_nothing_twice() {
    let mut world = World::start(Plan { coins: vec![FUNDS; 3], ..Plan::default() }).await;
    let paid = world.pay("one", 0).await;
    let predecessor = Some(PredecessorConfig::of(&world.fleet.group));
    let old = world.replace_group(Plan { predecessor, coins: vec![], ..Plan::default() }).await;

    // The new group has coins and an event, but it waits.
    world.node.fund(&world.fleet.address(), FUNDS).await.unwrap();
    for signer in EVERYBODY {
        world
            .until_group(signer, |group| group["spendableSompi"].as_str() == Some(&FUNDS.0.to_string()))
            .await;
    }
    world.post("two", 0).await;
    for signer in EVERYBODY {
        world.until("two", signer, |view| view["state"] == "verified").await;
        let group = world.until_group(signer, |group| group["predecessor"].is_object()).await;
        let awaited = group["predecessor"]["awaited"].as_array().unwrap();
        assert!(awaited.contains(&json!({"awaited": "migration"})), "{awaited:?}");
        assert_eq!(group["predecessor"]["address"], old.address());
        assert_eq!(group["promise"], 0);
    }

    move_to(&world, &old).await;
    for signer in EVERYBODY {
        world.until_group(signer, |group| group["predecessor"]["begun"].is_number()).await;
    }
    assert_eq!(world.node.utxos(&old.address()).await.unwrap().len(), 0);

    let new = world.paid_at("two", 0).await;
    for signer in EVERYBODY {
        let again = world.post("one", signer).await;
        assert_eq!((&again["state"], &again["transaction"]), (&"paid".into(), &paid.clone().into()));
    }
    // Somebody who knows only the old address may still pay there. The old group pays nothing.
    let refused = old.signers[0].api.post_event(&world.request("three", AMOUNT)).await.unwrap().body;
    assert_eq!(
        (&refused["code"], &refused["details"]["successor"]),
        (&json!("group_moved"), &json!(world.fleet.address()))
    );
    world.node.fund(&old.address(), FUNDS).await.unwrap();
    let third = world.pay("three", 1).await;
    let mut found = world.coins_of_recipient().await;
    let mut expected = [paid, new, third].map(|transaction| (transaction, AMOUNT.0));
    found.sort();
    expected.sort();
    assert_eq!(found, expected);

    // Only the stranger's deposit is new money for the two groups together.
    let table = world.shell(&format!("igra show statement {}", world.urls())).await;
    let first = Vec::from_iter(table.lines().skip(2).take(2));
    assert!(first[0].contains(",deposit,1000,,") && first[1].contains(",transfer,29"), "{table}");
    assert!(first[1].contains(",from the predecessor,"), "{table}");

    old.change_policy(|policy| policy.successor = None).unwrap();
    let warns = async || {
        let health = old.signers[0].api.health().await.unwrap().body.to_string();
        health.contains("successor_dropped").then_some(()).ok_or(health)
    };
    world.eventually(warns).await;
    old.stop().await.unwrap();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_group_that_has_begun_to_pay_still_pays_after_a_restart() {
    let mut world = World::start(Plan::default()).await;
    let predecessor = Some(PredecessorConfig::of(&world.fleet.group));
    let old = world.replace_group(Plan { predecessor, coins: vec![], ..Plan::default() }).await;
    move_to(&world, &old).await;
    for signer in EVERYBODY {
        world.until_group(signer, |group| group["predecessor"]["begun"].is_number()).await;
    }
    old.stop().await.unwrap();
    for signer in EVERYBODY {
        world.fleet.signers[signer].stop().await.unwrap();
    }
    for signer in EVERYBODY {
        world.fleet.signers[signer].start().unwrap();
    }
    world.ready().await;
    let begun = world.until_group(0, |group| group["predecessor"].is_object()).await;
    assert!(begun["predecessor"]["begun"].is_number(), "{begun}");
    world.pay("one", 0).await;
    world.stop().await;
}

/// The old group's policy names its successor, and each member's administrator confirms it.
pub async fn move_to(world: &World, old: &Fleet) {
    let successor = world.fleet.address();
    old.change_policy(|policy| policy.successor = Some(successor.clone())).unwrap();
    for signer in &old.signers {
        let order = ["successor", "confirm", &successor, "--reason", "told by its members"];
        // The signers read the new policy within seconds.
        world.eventually(async || signer.command(&order).await.map_err(|error| error.to_string())).await;
    }
}
