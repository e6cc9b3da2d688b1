//! Tests that `igra status --url` claims only what the members that it reaches can know.

use igra_ports::free_port;
use serde_json::{Value, json};

use crate::world::{FUNDS, Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_member_with_a_kaspa_node_shows_that_the_wallet_is_empty() {
    let mut world = World::start(Plan { coins: Vec::new(), ..Plan::default() }).await;
    until_state(
        &world,
        &[0, 1, 2],
        json!([false, format!("cannot pay: {}", igra_status::Finding::Unfunded)]),
    )
    .await;

    let (gamma, no_node) = (&mut world.fleet.signers[2], format!("grpc://{}", free_port().unwrap()));
    gamma.stop().await.unwrap();
    gamma.change_config(|config| config.kaspa_node.endpoints = vec![no_node]).unwrap();
    gamma.start().unwrap();
    world.fund(&[FUNDS]).await;

    world.until_group(2, |group| group["balanceSompi"] == "0").await;
    for members in [&[2][..], &[2, 0]] {
        until_state(&world, members, json!([true, "can pay, with 2 of 3 members"])).await;
    }
    world.stop().await;
}

/// `canPay` and `state`, from the URLs of these members.
pub async fn state(world: &World, members: &[usize]) -> Value {
    let urls = members.iter().map(|member| format!(" --url {}", world.fleet.signers[*member].api.url()));
    let shown = world.shell(&format!("igra status --output json{}", String::from_iter(urls))).await;
    let shown: Value = shown.parse().unwrap();
    json!([shown["canPay"], shown["state"]])
}

async fn until_state(world: &World, members: &[usize], expected: Value) {
    let is_shown = async || {
        let shown = state(world, members).await;
        if shown == expected { Ok(()) } else { Err(shown.to_string()) }
    };
    world.eventually(is_shown).await;
}
