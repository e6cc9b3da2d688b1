//! Tests a relayer whose group takes over a bridge from another wallet, with `firstNonce: 0`.

use std::time::UNIX_EPOCH;

use igra_config::{PolicyFile, SourceKind};
use serde_json::json;

use super::{ALLOWED_DEPTH, LEAST, Relay, await_coins, origin::Origin};
use crate::world::World;

/// The other wallet has paid the nonces 0 and 1. The group pays `LEAST + 2` and `LEAST + 3` for the next two.
pub async fn pays_only_confirmed_messages(world: &mut World, origin: &mut Origin) {
    let now = UNIX_EPOCH.elapsed().unwrap().as_secs();
    for (nonce, age) in [(0, 86_400), (1, 7_200), (2, 3_600), (3, 0)] {
        origin.call("evm_setTime", json!([now - age])).await;
        origin.exit(world.recipient(), LEAST + nonce, false).await;
    }
    origin.mine(ALLOWED_DEPTH).await;

    let mut relay = Relay::start(world, origin, "first", 0, "");
    relay.await_log(world, "nonces 0 to 3 (4 in all)").await;
    relay.await_metric(world, r#"igra_relay_trouble{kind="takeover"} 1"#).await;
    assert!(world.coins_of_recipient().await.is_empty());
    relay.process.kill().await.unwrap();

    // Neither a confirmation nor a payment releases an earlier message.
    let mut relay = Relay::start(world, origin, "first", 0, "--unpaid-from 3");
    relay.await_list(world, |messages| messages.len() == 3, 1).await;
    relay.await_metric(world, r#"igra_relay_messages{state="confirmation"} 3"#).await;
    assert_eq!(await_coins(world, |_| true).await, [LEAST + 3]);
    relay.process.kill().await.unwrap();

    // The Secret has `unpaidFrom=2`.
    let mut relay = Relay::with_depth(world, origin, "first", (0, None), "--allowed-by ours");
    relay.await_list(world, |messages| messages.len() == 2, 2).await;

    let raise = |policy: &mut PolicyFile| {
        let SourceKind::Hyperlane(source) = &mut policy.sources[0].kind else { panic!("it is a bridge") };
        source.first_nonce = 2;
    };
    world.fleet.change_policy(raise).unwrap();
    for signer in &mut world.fleet.signers {
        signer.kill().await.unwrap();
        signer.start().unwrap();
    }
    relay.await_list(world, |messages| messages.is_empty(), 2).await;
    relay.await_metric(world, r#"igra_relay_trouble{kind="member"} 0"#).await;
    assert_eq!(await_coins(world, |_| true).await, [LEAST + 2, LEAST + 3]);
    relay.process.kill().await.unwrap();
}
