//! Tests of the signer's own commands. They show why a payment waits, what was promised, whether a store is whole, and
//! whether a member is ready to go live. Its page shows and finds payments.

use std::process::Stdio;

use igra_devnet::{http_client, signer_binary};
use igra_group::Sompi;
use serde_json::{Value, json};
use tokio::process::Command;

use crate::world::{AMOUNT, FUNDS, PATIENCE, Plan, World};

/// Runs a command at a member. Returns the JSON that it prints.
async fn ask(world: &World, signer: usize, arguments: &[&str]) -> Value {
    let arguments = [arguments, &["--output", "json"]].concat();
    serde_json::from_str(&world.fleet.signers[signer].command(&arguments).await.unwrap()).unwrap()
}

async fn reason(world: &World, signer: usize, id: &str) -> String {
    let told = ask(world, signer, &["debug", "inspect-request", &World::key(id)]).await;
    told["event"]["explanation"]["reason"].as_str().unwrap_or_else(|| panic!("{told}")).to_owned()
}

async fn until_reason(world: &World, signer: usize, id: &str, expected: &str) {
    world
        .eventually(async || {
            let reason = reason(world, signer, id).await;
            if reason == expected { Ok(()) } else { Err(format!("{id} waits for {reason}, not {expected}")) }
        })
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_payment_that_hangs_says_why_at_every_member() {
    // The approvals of all three members are needed.
    let mut world = World::start(Plan { quorum: Some(3), ..Plan::default() }).await;

    let large = world.request("large", Sompi(10 * FUNDS.0));
    assert!(world.fleet.signers[0].api.post_event(&large).await.unwrap().status.is_success());
    until_reason(&world, 0, "large", "funds_missing").await;

    let file = world.fleet.signers[2].config_file.with_file_name("policy.yaml");
    let mut policy = igra_config::PolicyFile::load(&file).unwrap();
    policy.amount.max_sompi = Some(Sompi(AMOUNT.0 - 1));
    std::fs::write(&file, policy.to_yaml()).unwrap();
    let strict = async || {
        let group = world.fleet.signers[0].api.group().await.unwrap().body;
        let differs = |member: &Value| member["policyDigest"] != group["policyDigest"];
        let found = group["members"].as_array().unwrap().iter().any(differs);
        if found { Ok(()) } else { Err(group.to_string()) }
    };
    world.eventually(strict).await;
    world.post("strict", 0).await;
    until_reason(&world, 2, "strict", "denied").await;
    until_reason(&world, 0, "strict", "policy_differs").await;

    world.fleet.signers[2].kill().await.unwrap();
    until_reason(&world, 0, "strict", "member_away").await;
    assert_eq!(reason(&world, 2, "strict").await, "denied", "its store still tells what it knew");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_promises_and_payments_of_a_member_are_in_its_store_and_in_a_backup_of_it() {
    let world = World::start(Plan::default()).await;
    let transaction = world.pay("one", 0).await;

    let signed = ask(&world, 0, &["debug", "list-signatures"]).await;
    let final_ones =
        signed.as_array().unwrap().iter().filter(|promise| promise["transaction"] == *transaction);
    for promise in final_ones {
        assert_eq!((&promise["signed"], &promise["events"]), (&json!(true), &json!([World::key("one")])));
        assert!(promise["outcome"]["final"].is_object(), "{promise}");
    }
    let days = ask(&world, 0, &["debug", "show-volume", "--since-days", "1"]).await;
    let paid: u64 = days
        .as_array()
        .unwrap()
        .iter()
        .map(|day| day["amountSompi"].as_str().unwrap().parse::<u64>().unwrap())
        .sum();
    assert_eq!(paid, AMOUNT.0);
    let folder = world.fleet.folder().join("copy");
    let copy = folder.to_str().unwrap();
    world.fleet.signers[0].command(&["debug", "backup", copy]).await.unwrap();
    for place in [&[][..], &["--store", copy]] {
        let verified = ask(&world, 0, &[&["debug", "verify-database"], place].concat()).await;
        assert_eq!(verified["faults"], json!([]));
        let paid = ask(&world, 0, &[&["debug", "list-sessions", "--state", "paid"], place].concat()).await;
        assert_eq!(paid[0]["event"], World::key("one"), "{paid}");
    }
    world.fleet.signers[0].command(&["debug", "compact"]).await.unwrap();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_exported_payment_shows_elsewhere_what_it_needed() {
    let world = World::start(Plan::default()).await;
    let large = world.request("large", Sompi(10 * FUNDS.0));
    assert!(world.fleet.signers[0].api.post_event(&large).await.unwrap().status.is_success());
    until_reason(&world, 0, "large", "funds_missing").await;
    let exported = world.fleet.signers[0].command(&["debug", "export-request", &World::key("large")]).await;
    let file = world.fleet.folder().join("large.json");
    std::fs::write(&file, exported.unwrap()).unwrap();

    let replay = async |more: &[&str]| {
        let mut command = Command::new(signer_binary(None).unwrap());
        command.args(["debug", "replay-request"]).args(more).arg(&file).stdin(Stdio::null());
        let done = command.output().await.unwrap();
        assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
        String::from_utf8(done.stdout).unwrap()
    };

    let as_it_was = replay(&[]).await;
    assert!(
        as_it_was.contains("accepted a payment request") && as_it_was.contains("The group has"),
        "{as_it_was}"
    );
    let richer = replay(&["--funds", "20000"]).await;
    assert!(
        richer.contains("a transaction is final") && richer.contains("The payment is complete"),
        "{richer}"
    );
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_is_tried_out_before_it_goes_live() {
    let mut world = World::start(Plan::default()).await;
    let status = |findings: &Value, check: &str| {
        let found = findings.as_array().unwrap().iter().filter(|finding| finding["check"] == check);
        found.map(|finding| finding["status"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };

    let node = ask(&world, 0, &["test", "kaspad", "--max-ms", "5000"]).await;
    for check in ["answers", "network", "index", "sync", "call", "coins"] {
        assert_eq!(status(&node, check), ["pass"], "{check}: {node}");
    }
    let disk = ask(&world, 0, &["test", "disk", "--max-ms", "5000"]).await;
    assert_eq!(status(&disk, "write"), ["pass"], "{disk}");
    let told = ask(&world, 0, &["test", "peers"]).await;
    assert_eq!(status(&told, "reached"), ["pass", "pass"], "{told}");

    // If no signer runs, the command itself connects to the others.
    world.fleet.signers[2].stop().await.unwrap();
    let met = ask(&world, 2, &["test", "peers", "--max-ms", "5000"]).await;
    for check in ["reached", "version", "group", "policy"] {
        assert_eq!(status(&met, check), ["pass", "pass"], "{check}: {met}");
    }
    assert_eq!(status(&met, "reaches us"), [] as [&str; 0], "{met}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_page_shows_and_finds_an_old_payment_after_its_signer_was_killed() {
    let mut world = World::start(Plan::default()).await;
    let mut rent = world.request("rent/May", AMOUNT);
    rent["memo"] = json!("For Müller");
    assert!(world.fleet.signers[0].api.post_event(&rent).await.unwrap().status.is_success());
    let transaction = world.paid_at("rent/May", 1).await;
    // The core forgets a transaction at four times the final depth.
    world.node.mine(150).await.unwrap();
    let tip = world.node.state().await.unwrap().virtual_daa_score;
    world.fleet.await_daa_score(tip, PATIENCE).await.unwrap();

    world.fleet.signers[1].kill().await.unwrap();
    world.fleet.signers[1].start().unwrap();

    until_page(&world, "", &["Recently paid", "rent/May", "For Müller", "25\u{a0}KAS"]).await;
    until_page(&world, "", &["Chart of the final balance", "<p>974."]).await;
    for wanted in ["rent%2FMay", &World::key("rent/May"), &transaction] {
        until_page(&world, wanted, &["Found: ", "Paid and final", "accepted at"]).await;
    }
    until_page(&world, "rent%2FJune", &["Not found at this member"]).await;
    world.stop().await;
}

/// Waits until the second member's page has these texts.
async fn until_page(world: &World, wanted: &str, texts: &[&str]) {
    let (client, url) = (http_client(), format!("{}/?id={wanted}", world.fleet.signers[1].api.url()));
    world
        .eventually(async || {
            let answer = client.get(&url).send().await.map_err(|error| error.to_string())?;
            let page = answer.text().await.map_err(|error| error.to_string())?;
            if texts.iter().all(|text| page.contains(text)) { Ok(()) } else { Err(page) }
        })
        .await;
}
