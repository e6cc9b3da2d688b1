//! Tests the example that delivers the feed as Standard Webhooks, with a receiver that uses that project's library.

use std::fs;

use igra_ports::free_port;
use serde_json::{Value, json};
use tokio::net::TcpStream;

use super::{start, until_logged, variables, with_python};
use crate::world::{AMOUNT, FUNDS, Plan, World, commands};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_item_arrives_signed_and_in_order_although_the_receiver_fails_and_the_sender_is_killed() {
    let (mut world, address) = (World::start(Plan::default()).await, free_port().unwrap());
    let secret = world.shell("openssl rand -base64 32").await;
    let receiver =
        format!("export WEBHOOK_URL=http://{address}/igra WEBHOOK_SECRET=whsec_{};", secret.trim());
    let shell = variables(&world, "unused") + &with_python(&world).await + &receiver;
    fs::write(world.fleet.folder().join("receiver.py"), include_str!("receiver.py")).unwrap();
    world.shell(&format!("{shell} python3 -m pip install standardwebhooks")).await;
    let _receiver = start(&world, &shell, &format!("python3 receiver.py {}", address.port()), "received");
    world.eventually(async || TcpStream::connect(address).await.map_err(|error| error.to_string())).await;
    let deliver = commands(include_str!("../../../../../docs/examples/README.md"), "Send webhooks");
    let mut sender = start(&world, &shell, &deliver, "sender.log");
    until_logged(&world, "received", "\"status\": 204").await;
    world.pay("one", 0).await;
    until_logged(&world, "received", "\"status\": 500").await;

    sender.kill().await.unwrap();
    world.fleet.signers[0].kill().await.unwrap();
    world.shell("touch open").await;
    let _sender = start(&world, &shell, &deliver, "sender.log");

    let received = until_logged(&world, "received", "igra.fee").await;
    let hooks = Vec::from_iter(received.lines().filter_map(|line| line.parse::<Value>().ok()));
    assert!(hooks.iter().all(|hook| hook["id"] == hook["data"]["key"]), "{received}");
    let mut attempts = Vec::from_iter(
        hooks.iter().map(|hook| json!([hook["type"], hook["status"], hook["data"]["amountSompi"]])),
    );
    attempts.dedup();
    let (funds, amount) = (FUNDS.0.to_string(), AMOUNT.0.to_string());
    let expected = json!([
        ["igra.deposit", 302, funds],
        ["igra.deposit", 204, funds],
        ["igra.paid", 500, amount],
        ["igra.paid", 204, amount],
    ]);
    assert_eq!(json!(attempts[..4]), expected, "{received}");
    world.stop().await;
}
