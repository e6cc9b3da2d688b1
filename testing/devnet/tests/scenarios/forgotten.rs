//! Tests of groups whose node has forgotten its first blocks, as every node of the main network has. Nobody can see
//! what happened before, and the group still pays.

use std::{fs, time::UNIX_EPOCH};

use igra_config::PredecessorConfig;
use igra_devnet::Node;
use igra_group::Sompi;
use serde_json::{Value, json};

use crate::{
    moving::move_to,
    owners,
    world::{AMOUNT, FUNDS, Plan, World, transaction},
};

const EVERYBODY: [usize; 3] = [0, 1, 2];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_group_with_an_empty_wallet_pays() {
    let world = World::start_on(forgetful().await, Plan::default()).await;
    assert_ne!(world.node.state().await.unwrap().remembers_from_daa, 0, "the node has forgotten nothing");

    let paid = world.pay("one", 0).await;

    world.paid_once(&[paid]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wallet_that_was_funded_before_its_signers_first_ran_pays() {
    let mut world = World::prepare(forgetful().await, Plan::default()).await;
    world.fund(&[FUNDS; 2]).await;

    world.fleet.start_signers().unwrap();
    world.ready().await;
    let paid = world.pay("one", 0).await;

    world.paid_once(&[paid]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wallet_with_coins_and_keys_from_a_forgotten_time_pays_once_its_history_is_called_complete() {
    let mut world = World::prepare(forgetful().await, Plan::default()).await;
    world.fund(&[FUNDS; 2]).await;
    world.forget().await;
    world.fleet.start_signers().unwrap();
    for signer in EVERYBODY {
        world
            .until_group(signer, |group| group["quarantine"]["missing"].to_string().contains("history"))
            .await;
    }

    for signer in &world.fleet.signers {
        assert!(signer.command(&["successor", "history"]).await.is_err());
    }
    for signer in &world.fleet.signers {
        for _ in 0..2 {
            signer.command(&["predecessor", "complete", "--reason", "no coin ever left"]).await.unwrap();
        }
    }

    world.ready().await;
    let paid = world.pay("one", 0).await;
    assert!(world.fleet.signers[0].command(&["successor", "history"]).await.unwrap().contains(&paid));
    world.paid_once(&[paid]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wallet_that_its_owners_used_long_before_they_had_signers_pays() {
    // The wallet pays two days ago, although its keys are made today. This is like an old wallet whose keys are given
    // to new signers.
    let node = Node::start_in_the_past(World::forgetful()).await.unwrap();
    let mut world = World::prepare(node, Plan::default()).await;
    world.fund(&[FUNDS; 3]).await;
    let by_hand = owners::pay(&world).await;
    world.node.come_to_the_present().await.unwrap();

    world.fleet.start_signers().unwrap();
    world.complete_history().await;
    world.ready().await;
    let paid = world.pay("one", 0).await;

    world.paid_once(&[by_hand, paid]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_whose_key_is_dated_too_late_learns_what_the_others_paid_before() {
    let mut world = World::prepare(forgetful().await, Plan::default()).await;
    for signer in [0, 1] {
        world.fleet.signers[signer].start().unwrap();
    }
    world.ready().await;
    // The payment empties the wallet, so the third member skips all that is older than its key.
    world.fund(&[Sompi(AMOUNT.0 + 1_000_000)]).await;
    let paid = world.pay("one", 0).await;
    let file = world.fleet.signers[2].change_config(|_| ()).unwrap().keys.signing_key_file;
    let born = format!("born {}", UNIX_EPOCH.elapsed().unwrap().as_secs() + 600);
    let key = fs::read_to_string(&file).unwrap();
    fs::write(&file, key.replace(key.lines().find(|line| line.starts_with("born")).unwrap(), &born)).unwrap();

    world.fleet.signers[2].start().unwrap();

    assert_eq!(world.paid_at("one", 2).await, paid);
    world.paid_once(&[paid]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_new_group_begins_once_its_members_were_told_what_the_old_one_paid() {
    let mut world = World::start_on(forgetful().await, Plan::default()).await;
    let before = world.pay("one", 0).await;

    move_with_history(&mut world).await;
    let afterwards = world.pay("two", 0).await;

    // A history names no amount. The member knows it only if its node still showed the payment.
    let ask =
        async |amount| world.fleet.signers[0].api.post_event(&world.request("one", amount)).await.unwrap();
    let (same, other) = (ask(AMOUNT).await.body, ask(Sompi(AMOUNT.0 + 1)).await.body);
    let (named, refusal) = match same["state"] == "paid" {
        true => (&same["transaction"], "event_replayed"),
        false => (&same["details"]["transaction"], "payment_unknown"),
    };
    assert_eq!((named, &other["code"]), (&json!(before), &json!(refusal)), "{same} {other}");
    world.paid_once(&[before, afterwards]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_payment_of_the_old_group_is_not_made_again_although_no_node_remembers_it() {
    let mut world = World::start_on(forgetful().await, Plan::default()).await;
    let forgotten = world.pay("one", 0).await;
    world.forget().await;

    move_with_history(&mut world).await;
    // This node remembers so little that the new keys could be older, and could have paid before.
    assert_eq!(world.post("two", 0).await["state"], "held");
    for signer in &world.fleet.signers {
        signer.command(&["unpaid", "--reason", "the new group never paid", "*"]).await.unwrap();
    }
    let afterwards = world.paid_at("two", 0).await;

    // The event may be shown as paid or refused. The payment after it shows that it was not paid again.
    let api = &world.fleet.signers[0].api;
    api.post_event(&world.request("one", AMOUNT)).await.unwrap();
    let last = world.pay("three", 0).await;
    world.paid_once(&[forgotten, afterwards, last]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_member_that_was_away_for_longer_than_its_node_remembers_comes_back_and_pays() {
    let mut world = World::start_on(forgetful().await, Plan::default()).await;
    let before = world.pay("one", 0).await;
    world.fleet.signers[2].stop().await.unwrap();
    let meanwhile = world.pay("two", 0).await;
    world.forget().await;

    world.fleet.signers[2].start().unwrap();
    world.ready().await;

    for (id, transaction) in [("one", &before), ("two", &meanwhile)] {
        assert_eq!(&world.paid_at(id, 2).await, transaction, "{id}");
    }
    world.fleet.signers[1].stop().await.unwrap();
    let afterwards = world.pay("three", 2).await;
    world.paid_once(&[before, meanwhile, afterwards]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_payment_accepted_before_all_members_were_away_longer_than_the_node_remembers_is_made_once() {
    let mut world = World::start_on(forgetful().await, Plan::default()).await;
    world.post("one", 0).await;
    let accepted =
        |view: &Value| ["accepted", "settled"].contains(&view["state"].as_str().unwrap_or_default());
    let payment = transaction(&world.until("one", 0, accepted).await);

    all_away(&mut world).await;

    world.ready().await;
    for signer in EVERYBODY {
        assert_eq!(world.paid_at("one", signer).await, payment, "at {signer}");
    }
    let afterwards = world.pay("two", 0).await;
    world.paid_once(&[payment, afterwards]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_payment_accepted_while_all_members_were_away_longer_than_the_node_remembers_is_made_once() {
    let mut world = World::start_on(forgetful().await, Plan::default()).await;
    let payment = submitted_and_then_accepted_unseen(&mut world).await;

    world.ready().await;
    assert_eq!(world.paid_at("one", 0).await, payment);

    let afterwards = world.pay("two", 0).await;
    world.paid_once(&[payment, afterwards]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_payment_that_left_no_change_while_all_members_were_away_counts_on_an_administrators_word() {
    // Less than the dust limit is left, and it goes into the fee.
    let coins = vec![Sompi(AMOUNT.0 + 1_000_000)];
    let mut world = World::start_on(forgetful().await, Plan { coins, ..Plan::default() }).await;
    let payment = submitted_and_then_accepted_unseen(&mut world).await;
    // The quarantine needs a UTXO to sweep.
    world.fund(&[FUNDS]).await;
    world.ready().await;
    world.until("one", 0, |view| view["explanation"]["reason"] == "maybe_paid").await;

    let event = World::key("one");
    let order = ["paid", "--reason", "the node shows the recipient's coin", event.as_str()];
    world.fleet.signers[0].command(&order).await.unwrap();

    assert_eq!(world.paid_at("one", 0).await, payment);
    world.paid_once(&[payment]).await;
    world.stop().await;
}

/// Asks for a payment that a block accepts only after all members have gone away. Returns its transaction when they are
/// back.
async fn submitted_and_then_accepted_unseen(world: &mut World) -> String {
    world.node.leave_transactions_out(true);
    world.post("one", 0).await;
    let payment = transaction(&world.until("one", 0, |view| view["state"] == "submitted").await);
    for signer in EVERYBODY {
        world.fleet.signers[signer].kill().await.unwrap();
    }
    world.node.leave_transactions_out(false);
    world.eventually(async || world.accepting_block(&payment).await.ok_or("not accepted".to_owned())).await;
    all_away(world).await;
    payment
}

/// No member runs until the node has forgotten all that it knows now. The administrator then follows the runbook.
async fn all_away(world: &mut World) {
    for signer in EVERYBODY {
        world.fleet.signers[signer].kill().await.unwrap();
    }
    world.forget().await;
    world.fleet.start_signers().unwrap();
    world.complete_history().await;
    for signer in EVERYBODY {
        world.confirm_records(signer).await;
    }
}

/// Replaces the group by a new one, and moves the coins and the history there.
async fn move_with_history(world: &mut World) {
    let predecessor = Some(PredecessorConfig::of(&world.fleet.group));
    let old = world.replace_group(Plan { predecessor, coins: vec![], ..Plan::default() }).await;
    move_to(world, &old).await;
    let awaited = json!([{"awaited": "history"}]);
    for signer in EVERYBODY {
        world.until_group(signer, |group| group["predecessor"]["awaited"] == awaited).await;
    }
    let history = world.fleet.folder().join("paid.jsonl");
    std::fs::write(&history, old.signers[0].command(&["successor", "history"]).await.unwrap()).unwrap();
    for signer in EVERYBODY {
        let order =
            ["predecessor", "history", history.to_str().unwrap(), "--reason", "from the first signer"];
        world.fleet.signers[signer].command(&order).await.unwrap();
    }
    for signer in EVERYBODY {
        world.until_group(signer, |group| group["predecessor"]["begun"].is_number()).await;
    }
    old.stop().await.unwrap();
}

async fn forgetful() -> Node {
    Node::start(World::forgetful()).await.unwrap()
}
