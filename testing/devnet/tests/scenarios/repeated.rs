//! Tests of requests that come again at members that did not see them paid.

use igra_config::{SOURCE_NAMES_FILE, TimingConfig};
use igra_devnet::Node;
use igra_group::Sompi;
use serde_json::{Value, json};

use crate::{
    restored::{keep_copies, put_back},
    world::{AMOUNT, FUNDS, Plan, World},
};

const REASON: [&str; 2] = ["--reason", "no member knows the history"];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn two_restored_members_pay_nothing_twice_while_the_third_stays_down() {
    let mut world = forgetful_world().await;
    let old = keep_copies(&mut world, &[0, 1]).await;
    let before = world.pay("old-1", 0).await;
    world.fleet.signers[2].stop().await.unwrap();
    world.forget().await;

    put_back(&mut world, &[0, 1], &old).await;

    for signer in [0, 1] {
        let group = world.until_group(signer, waits_for_history).await;
        assert!(group["quarantine"]["causes"].as_array().unwrap().contains(&json!("coins_unexplained")));
    }
    for signer in [0, 1] {
        order(&world, signer, &["quarantine", "release"]).await;
    }
    for id in ["old-1", "new-1"] {
        assert_eq!(world.post(id, 0).await["state"], "held");
    }
    let held = world.fleet.signers[0].command(&["debug", "list-sessions"]).await.unwrap();
    assert!(held.contains("old-1") && held.contains("new-1"), "{held}");
    let misspelt =
        world.fleet.signers[0].command(&["unpaid", "--reason", "anna", "--source", "dsek", "*"]).await;
    assert!(format!("{:#}", misspelt.unwrap_err()).contains("has no source \"dsek\""));
    world
        .eventually(async || {
            let health = world.fleet.signers[0].api.health().await.unwrap().body.to_string();
            if health.contains("lacks_history") { Ok(()) } else { Err(health) }
        })
        .await;
    for signer in [0, 1, 1] {
        order(&world, signer, &["unpaid", "new-*"]).await;
    }
    let afterwards = world.paid_at("new-1", 0).await;
    assert_eq!(
        world.until("old-1", 1, |view| view["state"] == "held").await["denial"]["code"],
        "history_missing"
    );
    world.paid_once(&[before, afterwards]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_that_all_lost_their_stores_refuse_an_old_id_under_the_new_name_of_its_source() {
    let mut world = World::start(Plan::default()).await;
    let paid = world.pay("one", 0).await;
    let mut again = world.request("one", AMOUNT);
    let former = std::mem::replace(&mut again["source"], json!("counter"));
    for signer in &mut world.fleet.signers {
        signer.stop().await.unwrap();
        std::fs::remove_dir_all(&signer.data_dir).unwrap();
        let policy_file = signer.change_config(|_| {}).unwrap().policy_file;
        std::fs::write(policy_file.with_file_name(SOURCE_NAMES_FILE), former.as_str().unwrap()).unwrap();
    }
    world.fleet.change_policy(|policy| policy.sources[0].name = "counter".to_owned()).unwrap();
    world.fleet.start_signers().unwrap();
    world.confirm_records(0).await;
    world.confirm_records(1).await;
    world.ready().await;

    let answer = world.fleet.signers[0].api.post_event(&again).await.unwrap();

    assert_eq!((answer.status.as_u16(), &answer.body["code"]), (422, &json!("id_of_other_source")));
    world.paid_once(&[paid]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_that_was_stopped_while_an_id_was_paid_refuses_it_with_another_amount() {
    let mut world = World::start(Plan::default()).await;
    world.fleet.signers[2].stop().await.unwrap();
    let paid = world.pay("one", 0).await;
    world.paid_at("one", 1).await;
    world.fleet.signers[2].start().unwrap();
    assert_eq!(world.paid_at("one", 2).await, paid);

    let api = &world.fleet.signers[2].api;
    let other = api.post_event(&world.request("one", Sompi(AMOUNT.0 + 1))).await.unwrap();

    assert_eq!((other.status.as_u16(), &other.body["code"]), (409, &json!("event_replayed")));
    assert_eq!(world.post("one", 2).await["state"], "paid");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes over a minute; cargo xtask test --only long-tests"]
async fn an_expired_request_is_not_paid_after_a_restore_from_before_it() {
    let mut world = World::prepare(World::node().await, Plan::default()).await;
    world.fleet.change_policy(|policy| policy.sources[0].deadline_seconds = 10).unwrap();
    world.begin(&[AMOUNT]).await;
    let old = keep_copies(&mut world, &[0, 1, 2]).await;
    // The wallet lacks the fee.
    world.post("first", 0).await;
    world.until("first", 0, |view| view["state"] == "expired").await;
    // Members wait a minute before they void it.
    tokio::time::sleep(std::time::Duration::from_secs(55)).await;
    world.until("first", 0, |view| view["state"] == "void").await;
    world.fund(&[FUNDS]).await;
    let replacement = world.pay("second", 0).await;

    put_back(&mut world, &[0, 1, 2], &old).await;

    for signer in [0, 1, 2] {
        world.paid_at("second", signer).await;
        assert_eq!(world.post("first", signer).await["state"], "void");
    }
    world.paid_once(&[replacement]).await;
    world.stop().await;
}

async fn forgetful_world() -> World {
    let timing = TimingConfig { catch_up_interval_ms: 500, ..TimingConfig::default() };
    let node = Node::start(World::forgetful()).await.unwrap();
    World::start_on(node, Plan { timing, coins: vec![FUNDS; 2], ..Plan::default() }).await
}

fn waits_for_history(group: &Value) -> bool {
    group["quarantine"]["missing"].as_array().is_some_and(|all| all.contains(&json!({"missing": "history"})))
}

async fn order(world: &World, signer: usize, words: &[&str]) {
    world.fleet.signers[signer].command(&[words, &REASON].concat()).await.unwrap();
}
