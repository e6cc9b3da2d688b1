//! Tests what the signers report about their reserve. No refill job runs.

use igra_devnet::{
    Seen, p2sh,
    reserve::{ReserveOptions, TestReserve, submit_unchecked_refill},
};
use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_scripts::reserve::DAA_PER_SECOND;
use igra_tx::FeeRate;
use serde_json::{Value, json};

use crate::{
    feed::items,
    world::{AMOUNT, Plan, World},
};

const REFILL: Sompi = Sompi(200 * SOMPI_PER_KAS);
const WINDOW_SECONDS: u32 = 15;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_payment_waits_for_its_refill_which_every_member_marks_in_the_feed() {
    let coins = vec![Sompi(10 * SOMPI_PER_KAS)];
    let (mut world, reserve) = with_empty_reserve(Plan { coins, ..Plan::default() }).await;
    world.post("large", 0).await;
    let never = world.until("large", 1, |view| view["refill"]["state"] == "never").await;
    assert!(never["explanation"]["text"].as_str().unwrap().contains("can never refill"), "{never}");
    assert_eq!(status(&world).await["waitingSompi"], "0");

    reserve.fund(&world.node).await.unwrap();

    let view = world.until("large", 0, |view| view["refill"]["state"] == "expected").await;
    let waiting = status(&world).await;
    assert!(view["refill"]["at"].as_u64() > waiting["funds"]["readAt"].as_u64(), "{view} {waiting}");
    assert_eq!(waiting["waitingSompi"], AMOUNT.0.to_string());
    assert_eq!(waiting["shortfallSompi"], view["refill"]["missingSompi"]);
    world.paid_once(&[]).await;
    world.fleet.signers[2].kill().await.unwrap();

    let refill = refill(&world, &reserve).await;

    world.paid_once(&[world.paid_at("large", 0).await]).await;
    world.fleet.signers[2].start().unwrap();
    let feed = items(&world, 0, 4).await;
    let marks = Vec::from_iter(feed.iter().map(|item| json!([item["reserve"], item["origin"]])));
    assert_eq!(json!(marks), json!([[null, null], [true, "reserve"], [null, null], [null, null]]));
    assert_eq!(feed[1]["transaction"], refill);
    for signer in [1, 2] {
        assert_eq!(items(&world, signer, 4).await[..2], feed[..2]);
        has_seen(&world, signer, "refill").await;
    }
    assert_eq!(status(&world).await["shortfallSompi"], "0");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn dust_makes_the_balances_stale_but_hides_no_spend_and_stops_no_payment() {
    let environment = vec![("IGRA_TEST_UTXO_LIMIT", "160")];
    let (world, reserve) = with_empty_reserve(Plan { environment, ..Plan::default() }).await;
    reserve.fund(&world.node).await.unwrap();
    let funds = ReserveOptions::default().funds.0.to_string();
    world.until_group(0, |group| group["reserve"]["funds"]["balanceSompi"] == funds).await;

    world.node.fund_many(&reserve.cold_address(), Sompi(SOMPI_PER_KAS), 25).await.unwrap();

    let is_flooded = |why: &str| why.contains("more than 20 UTXOs");
    world.until_group(0, |group| group["reserve"]["stale"].as_str().is_some_and(is_flooded)).await;
    let health = world.fleet.signers[0].api.health().await.unwrap().body;
    let check = health["checks"].as_array().unwrap().iter().find(|check| check["name"] == "reserve").unwrap();
    assert_eq!(
        (&check["status"], &check["details"]["funds"]["balanceSompi"]),
        (&json!("warn"), &json!(funds))
    );
    refill(&world, &reserve).await;
    world.paid_once(&[world.pay("meanwhile", 0).await]).await;
    has_seen(&world, 0, "unneeded_refill").await;
    let metrics = world.fleet.signers[0].api.metrics().await.unwrap();
    assert!(
        metrics.contains("\"outside_spend\"} 0") && metrics.contains("\"frozen_refill\"} 0"),
        "{metrics}"
    );
    world.fleet.signers[0].command(&["halt", "--reason", "an unneeded refill"]).await.unwrap();
    refill(&world, &reserve).await;
    has_seen(&world, 0, "frozen_refill").await;
    world.node.mine(2).await.unwrap();
    lock(&world, &reserve).await;
    has_seen(&world, 0, "lock").await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_refill_that_a_reorganisation_moves_to_another_block_counts_once() {
    // The group has more than `low` without the refill, but not without twice its amount.
    let coins = vec![Sompi(150 * SOMPI_PER_KAS)];
    let (world, reserve) = with_empty_reserve(Plan { coins, ..Plan::default() }).await;
    reserve.fund(&world.node).await.unwrap();
    let refill = refill(&world, &reserve).await;
    has_seen(&world, 0, "refill").await;
    let Seen::Accepted(first) = world.node.transaction(&refill).await.unwrap() else {
        panic!("the refill was not accepted");
    };

    let depth = world.node.state().await.unwrap().virtual_daa_score - first.daa_score + 10;
    world.node.reorg(depth as usize, &[]).await.unwrap();

    has_seen(&world, 0, "unneeded_refill").await;
    let has_moved =
        async || world.accepting_block(&refill).await.filter(|it| *it != first.block).ok_or_else(String::new);
    world.eventually(has_moved).await;
    world.stop().await;
}

/// The reserve is added to the policy of a running group.
async fn with_empty_reserve(plan: Plan) -> (World, TestReserve) {
    let (world, mut options) = (World::start(plan).await, ReserveOptions::default());
    options.window_seconds = WINDOW_SECONDS;
    let reserve = TestReserve::create(&world.fleet, &options).unwrap();
    reserve.add_to_policy(&world.fleet).unwrap();
    for signer in 0..world.fleet.signers.len() {
        world.until_group(signer, |group| group["reserve"]["funds"]["balanceSompi"] == "0").await;
    }
    (world, reserve)
}

async fn status(world: &World) -> Value {
    world.fleet.signers[0].api.group().await.unwrap().body["reserve"].clone()
}

/// Lets a window pass first. Returns the transaction's id.
async fn refill(world: &World, reserve: &TestReserve) -> String {
    world.node.mine(u64::from(WINDOW_SECONDS) * DAA_PER_SECOND).await.unwrap();
    submit_unchecked_refill(&world.node, &reserve.descriptor, &reserve.refill_key, REFILL).await.unwrap()
}

async fn lock(world: &World, reserve: &TestReserve) {
    let (utxos, key) = (world.node.coins(&reserve.address()).await.unwrap(), &reserve.owners[0]);
    let daa_score = world.node.state().await.unwrap().virtual_daa_score;
    let locks = reserve.descriptor.lock(&utxos, daa_score, FeeRate::default(), &p2sh::public_key(key));
    for transfer in locks.unwrap().transfers {
        world.node.submit(&transfer.sign(|hash| p2sh::sign(key, hash))).await.unwrap();
    }
}

async fn has_seen(world: &World, signer: usize, kind: &str) {
    let series = format!("igra_reserve_last_spend_timestamp_seconds{{kind=\"{kind}\"}} ");
    let is_set = async || {
        let text = world.fleet.signers[signer].api.metrics().await.unwrap_or_default();
        let time = text.lines().find_map(|line| line.strip_prefix(&series));
        time.filter(|time| *time != "0").map(drop).ok_or_else(|| format!("{series}is {time:?}"))
    };
    world.eventually(is_set).await;
}
