//! A member whose store has lost its log notices that by itself.

use std::fs;

use serde_json::json;

use crate::world::{Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_whose_log_is_gone_enters_quarantine_alone_and_its_peers_hear_of_it() {
    let mut world = World::start(Plan::default()).await;
    for signer in &mut world.fleet.signers {
        signer.kill().await.unwrap();
    }
    let store = world.fleet.signers[2].data_dir.join("store");
    let files = fs::read_dir(&store).unwrap().map(|file| file.unwrap().path());
    files
        .filter(|file| file.extension() == Some("log".as_ref()))
        .for_each(|log| fs::remove_file(log).unwrap());

    // No peer runs that could show it what it has lost.
    world.fleet.signers[2].start().unwrap();

    let group = world.until_group(2, |group| group["quarantine"].is_object()).await;
    assert!(group["quarantine"]["causes"].as_array().unwrap().contains(&json!("store_behind")), "{group}");
    world.fleet.signers[0].start().unwrap();
    let name = world.fleet.signers[2].name.clone();
    world
        .until_group(0, |group| {
            let mut members = group["members"].as_array().into_iter().flatten();
            members.any(|member| member["name"] == name && member["trouble"] == "quarantined")
        })
        .await;
    world.fleet.signers[1].start().unwrap();
    world.until_group(2, |group| group["epoch"].is_u64() && group["quarantine"].is_null()).await;
    world.ready().await;
    assert!(!store.join("BEHIND").exists());
    world.fleet.signers[1].stop().await.unwrap();
    let paid = world.pay("one", 2).await;
    world.paid_once(&[paid]).await;
    world.stop().await;
}
