//! Tests relays after the origin has undone messages that the group had taken.

use std::fs;

use igra_config::{HexBytes, PolicyFile, SourceKind};
use igra_devnet::http_client;
use igra_events::hyperlane::{Delivery, Message};
use serde_json::{Value, json};

use super::{DEPTH, LEAST, Relay, await_coins, start, start_with};
use crate::world::Plan;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_new_relay_does_not_deliver_the_copy_of_a_paid_message_that_was_undone() {
    let (mut world, mut origin) = start().await;
    let shop = world.recipient().to_owned();
    world.fleet.signers[0].kill().await.unwrap();
    let mut first = Relay::start(&world, &origin, "first", 0, "");
    let before = origin.call("evm_snapshot", json!([])).await;
    origin.exit(&shop, LEAST, true).await;
    let undone = origin.exit(&shop, LEAST, false).await;
    origin.mine(DEPTH).await;
    await_coins(&world, |coins| coins == [LEAST]).await;
    first.process.kill().await.unwrap();
    world.fleet.signers[0].start().unwrap();

    // The copy has an earlier nonce, and at first no message has that of the paid one.
    origin.call("evm_revert", json!([before])).await;
    let copy = origin.exit(&shop, LEAST, false).await;
    origin.mine(DEPTH).await;
    let mut second = Relay::start(&world, &origin, "second", 0, "--checkpoints node_modules");
    second.await_metric(&world, r#"igra_relay_messages{state="origin"} 1"#).await;
    origin.exit(&shop, LEAST + 1, false).await;
    origin.mine(DEPTH).await;
    second.await_metric(&world, r#"igra_relay_trouble{kind="reorganisation"} 1"#).await;
    let log = fs::read_to_string(world.fleet.folder().join("second.log")).unwrap();
    assert!(log.contains(&format!("under a new id: {undone}.")), "{log}");
    second.process.kill().await.unwrap();

    world.forbid(&[0, 1, 2], &copy[2..], "a copy").await;
    let flags = format!("--checkpoints node_modules --dismiss {undone} --dismiss {copy}");
    let mut second = Relay::start(&world, &origin, "second", 0, &flags);
    second.await_list(&world, |messages| messages.is_empty(), 2).await;
    assert_eq!(await_coins(&world, |_| true).await, [LEAST, LEAST + 1]);
    // The added place has no checkpoints.
    second.await_metric(&world, r#"igra_relay_trouble{kind="validator"} 1"#).await;

    // One that nobody signs can be dismissed too, once it is cancelled.
    second.process.kill().await.unwrap();
    let unsigned = origin.exit(&shop, LEAST + 2, false).await;
    world.shell("rm v?/2_*").await;
    origin.mine(DEPTH).await;
    let second = Relay::start(&world, &origin, "second", 0, &format!("{flags} --dismiss {unsigned}"));
    second.await_metric(&world, r#"igra_relay_messages{state="validators"} 1"#).await;
    world.forbid(&[0, 1, 2], &unsigned[2..], "paid by hand").await;
    second.await_list(&world, |messages| messages.is_empty(), 2).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn neither_a_member_that_was_down_nor_a_later_first_block_hides_an_undone_message() {
    let (mut world, mut origin) = start().await;
    let shop = world.recipient().to_owned();
    world.fleet.signers[1].kill().await.unwrap();
    let mut first = Relay::start(&world, &origin, "first", 0, "");
    let before = origin.call("evm_snapshot", json!([])).await;
    let undone = origin.exit(&shop, LEAST, false).await;
    origin.mine(DEPTH).await;
    await_coins(&world, |coins| coins == [LEAST]).await;
    first.process.kill().await.unwrap();
    origin.call("evm_revert", json!([before])).await;
    origin.exit(&shop, LEAST, true).await;
    let block_of_copy = origin.next_block().await;
    origin.exit(&shop, LEAST, false).await;
    origin.mine(DEPTH).await;

    // Only the member that has missed the message answers.
    for payer in [0, 2] {
        world.fleet.signers[payer].kill().await.unwrap();
    }
    world.fleet.signers[1].start().unwrap();
    let second = Relay::start(&world, &origin, "second", 0, "");
    second.await_log(&world, "1 of the 2 members").await;
    world.fleet.signers[2].start().unwrap();
    second.await_log(&world, &format!("under a new id: {undone}.")).await;

    let late = Relay::start(&world, &origin, "late", block_of_copy, "");
    late.await_log(&world, &format!("{undone}, is older than --from-block")).await;
    for relay in [second, late] {
        relay.await_metric(&world, r#"igra_relay_messages{state="origin"} 1"#).await;
    }

    // A member keeps the proof when the validators are replaced, and a relayer that never knew them stops too.
    let rotate = |policy: &mut PolicyFile| {
        let SourceKind::Hyperlane(source) = &mut policy.sources[0].kind else { panic!("it is a bridge") };
        source.validators = vec![HexBytes([1; 20]), HexBytes([2; 20])];
    };
    world.fleet.change_policy(rotate).unwrap();
    for member in [1, 2] {
        world.fleet.signers[member].kill().await.unwrap();
        world.fleet.signers[member].start().unwrap();
    }
    let rotated = Relay::start(&world, &origin, "rotated", 0, "");
    rotated.await_log(&world, &format!("under a new id: {undone}.")).await;
    let call =
        json!({"jsonrpc": "2.0", "id": 1, "method": "hyperlane.proof", "params": {"messageId": undone}});
    let request = http_client().post(format!("{}/rpc", world.fleet.signers[2].api.url())).json(&call);
    let reply: Value = request.send().await.unwrap().json().await.unwrap();
    let proof: Delivery = serde_json::from_value(reply["result"].clone()).unwrap();
    let message = Message::parse(&proof.message.0).unwrap();
    let validators: Vec<HexBytes<20>> =
        serde_json::from_value(origin.addresses["validators"].clone()).unwrap();
    let signers = message.signers(&proof.metadata.0).unwrap();
    assert_eq!(message.id.to_string(), undone);
    assert!(signers.len() >= 2 && signers.iter().all(|signer| validators.contains(signer)), "{signers:?}");
    assert_eq!(await_coins(&world, |_| true).await, [LEAST]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_that_is_not_deep_enough_holds_nothing_back_and_all_undone_ones_are_listed() {
    let (world, mut origin) = start_with(Plan::default(), 1).await;
    let shop = world.recipient().to_owned();
    origin.exit(&shop, LEAST + 9, false).await;
    origin.exit(&shop, LEAST, false).await;
    origin.mine(DEPTH).await;
    let (before, block) = (origin.call("evm_snapshot", json!([])).await, origin.next_block().await);
    let shallow = [origin.exit(&shop, LEAST + 1, false).await, origin.exit(&shop, LEAST + 2, false).await];
    let mut eager = Relay::with_depth(&world, &origin, "first", (block, Some(0)), "");
    await_coins(&world, |coins| coins.len() == 2).await;
    eager.process.kill().await.unwrap();

    let mut patient = Relay::start(&world, &origin, "second", 0, "");
    await_coins(&world, |coins| coins == [LEAST, LEAST + 1, LEAST + 2]).await;
    patient.process.kill().await.unwrap();

    // By the runbook. Paid messages and the one below `firstNonce` end without a delivery, so that reading never rests.
    origin.call("evm_revert", json!([before])).await;
    origin.exit(&shop, LEAST, true).await;
    origin.mine(DEPTH).await;
    for signer in &world.fleet.signers {
        signer.command(&["halt", "--reason", "a deep reorganisation"]).await.unwrap();
    }
    let new = Relay::start(&world, &origin, "only", 0, "");
    new.await_metric(&world, r#"igra_relay_trouble{kind="reorganisation"} 1"#).await;
    new.await_list(&world, |messages| messages.is_empty(), 3).await;
    let gone = json!([{"nonce": 2, "id": shallow[0]}, {"nonce": 3, "id": shallow[1]}]);
    let is_listed = async || {
        let list: Value =
            world.shell("igra relay --state only.json --list --output json").await.parse().unwrap();
        (list["gone"] == gone).then_some(()).ok_or_else(|| list.to_string())
    };
    world.eventually(is_listed).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn without_a_depth_a_message_is_delivered_when_its_block_is_finalized() {
    /// Anvil finalizes a block after two epochs of 32.
    const FINALIZED_AFTER: u64 = 64;
    let (world, mut origin) = start_with(Plan::default(), 0).await;
    let shop = world.recipient().to_owned();
    origin.exit(&shop, LEAST, false).await;
    origin.mine(FINALIZED_AFTER).await;
    origin.exit(&shop, LEAST + 1, false).await;
    origin.mine(FINALIZED_AFTER / 2).await;

    let mut relay = Relay::with_depth(&world, &origin, "first", (0, None), "");
    relay.await_list(&world, |messages| messages.is_empty(), 1).await;
    assert_eq!(await_coins(&world, |_| true).await, [LEAST]);

    origin.mine(FINALIZED_AFTER / 2).await;
    await_coins(&world, |coins| coins == [LEAST, LEAST + 1]).await;

    // An editor has removed the depth that the relayer's Secret demands.
    relay.process.kill().await.unwrap();
    origin.exit(&shop, LEAST + 2, false).await;
    origin.mine(super::ALLOWED_DEPTH - FINALIZED_AFTER).await;
    origin.exit(&shop, LEAST + 3, false).await;
    origin.mine(FINALIZED_AFTER).await;
    let relay = Relay::with_depth(&world, &origin, "first", (0, None), "--allowed-by ours");
    relay.await_list(&world, |messages| messages.is_empty(), 3).await;
    assert_eq!(await_coins(&world, |_| true).await, [LEAST, LEAST + 1, LEAST + 2]);
    world.stop().await;
}
