//! Tests of a disk that went back in time: an old copy of a signer's store takes the place of the newer one. Until
//! every coin that a forgotten promise could spend has moved, that signer only promises to move them.

use std::{cell::RefCell, collections::BTreeSet, fs};

use futures::future::join_all;
use igra_tx::{
    ProposalKind,
    payload::{self, Link},
};
use serde_json::Value;
use tempfile::TempDir;

use crate::world::{FUNDS, Plan, World, needs_confirmation};

const EVERYBODY: [usize; 3] = [0, 1, 2];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_on_an_old_copy_of_its_store_sweeps_and_pays_again_and_the_others_pay_meanwhile() {
    // A payment takes one coin; the others have to be swept.
    let mut world = World::start(Plan { coins: vec![FUNDS; 3], ..Plan::default() }).await;
    let old = keep_copies(&mut world, &[2]).await;
    let forgotten = pay_with_promises_of(&world, "one", &[2]).await;

    put_back(&mut world, &[2], &old).await;
    let tag = tag_of(&world.until_group(2, has_a_tag).await);
    let (meanwhile, tag) = tokio::join!(world.pay("two", 0), swept_with(&world, 2, tag));

    world.fleet.signers[1].stop().await.unwrap();
    let afterwards = world.pay("three", 0).await;
    let approvals = world.until("three", 0, |view| view["state"] == "paid").await;
    assert_eq!(approvals["transaction"], afterwards.as_str());
    world.fleet.signers[1].start().unwrap();
    for (id, transaction) in [("one", &forgotten), ("two", &meanwhile), ("three", &afterwards)] {
        for signer in EVERYBODY {
            assert_eq!(&world.paid_at(id, signer).await, transaction, "{id} at {signer}");
        }
    }
    world.paid_once(&[forgotten, meanwhile, afterwards]).await;
    swept_under(&world, &tag).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_whose_stores_all_went_back_sweeps_and_pays_again_and_nothing_twice() {
    let mut world = World::start(Plan { coins: vec![FUNDS; 3], ..Plan::default() }).await;
    let old = keep_copies(&mut world, &EVERYBODY).await;
    let forgotten = pay_with_promises_of(&world, "one", &[0, 1]).await;

    put_back(&mut world, &EVERYBODY, &old).await;
    // The chain shows the signatures of two members. Nobody knows the third member's promise, which is for the same
    // payment.
    let in_quarantine = world
        .eventually(async || {
            let mut found = Vec::new();
            for signer in EVERYBODY {
                let group = world.fleet.signers[signer].api.group().await;
                let group = group.map(|answer| answer.body).unwrap_or_default();
                if has_a_tag(&group) {
                    found.push((signer, tag_of(&group)));
                }
            }
            if found.len() >= 2 { Ok(found) } else { Err(format!("{found:?}")) }
        })
        .await;
    let confirmed = async {
        world.confirm_records(in_quarantine[0].0).await;
        let confirm = ["quarantine", "confirm", "--reason", "all is repeated"];
        world.fleet.signers[in_quarantine[1].0].command(&confirm).await.unwrap();
    };
    let swept = in_quarantine.iter().map(|(signer, tag)| swept_with(&world, *signer, tag.clone()));
    let (tags, ()) = tokio::join!(join_all(swept), confirmed);
    for signer in EVERYBODY {
        world.until_group(signer, is_free).await;
    }

    // The client may ask for the same payment again.
    for signer in EVERYBODY {
        let again = world.post("one", signer).await;
        assert_eq!((&again["state"], &again["transaction"]), (&"paid".into(), &forgotten.clone().into()));
    }
    let afterwards = world.pay("two", 0).await;
    world.paid_once(&[forgotten, afterwards]).await;
    for tag in tags {
        swept_under(&world, &tag).await;
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_quorum_that_lost_its_stores_does_not_pay_a_cancelled_request() {
    let mut world = World::start(Plan::default()).await;
    let before = world.pay("one", 0).await;
    for signer in &world.fleet.signers {
        // A halted group does not void the request.
        signer.command(&["halt", "--reason", "an incident"]).await.unwrap();
    }
    world.forbid(&EVERYBODY, &World::key("two"), "a mistake").await;
    stop(&mut world, &EVERYBODY).await;

    start_on_copies(&mut world, &[0, 1], &[(); 2].map(|()| tempfile::tempdir().unwrap()));

    world.until_group(0, has_a_tag).await;
    world.post("two", 0).await;
    for signer in [0, 1] {
        world.until_group(signer, needs_confirmation).await;
    }
    let health = world.fleet.signers[0].api.health().await.unwrap().body.to_string();
    assert!(health.contains(r#""missing":"confirmation""#), "{health}");
    for signer in [0, 1] {
        world.forbid(&[signer], &World::key("two"), "a mistake").await;
        world.confirm_records(signer).await;
    }
    let afterwards = world.pay("three", 0).await;
    world.paid_once(&[before, afterwards]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_marked_backup_stays_apart_until_it_rejoins_and_is_then_swept() {
    let mut world = World::start(Plan::default()).await;
    let before = world.pay("one", 0).await;
    world.fleet.signers[2].stop().await.unwrap();
    let marker = world.fleet.signers[2].data_dir.join("store/BACKUP");
    fs::write(&marker, "").unwrap();
    world.fleet.signers[2].start().unwrap();

    let group = world.until_group(2, has_a_tag).await;
    assert_eq!(group["quarantine"]["causes"], serde_json::json!(["backup"]));
    assert!(!world.fleet.signers[2].api.is_ready().await);
    assert!(group["quarantine"]["copy"] == true && !marker.exists(), "{group}");
    world.fleet.signers[2]
        .command(&["quarantine", "rejoin", "--reason", "it replaces the disk"])
        .await
        .unwrap();
    world.until_group(2, is_free).await;
    world.ready().await;

    world.fleet.signers[1].stop().await.unwrap();
    let afterwards = world.pay("two", 2).await;
    world.paid_once(&[before, afterwards]).await;
    world.stop().await;
}

/// Pays an event, but only after these signers have promised something for it. Returns the transaction.
async fn pay_with_promises_of(world: &World, id: &str, signers: &[usize]) -> String {
    world.node.leave_transactions_out(true);
    world.post(id, 0).await;
    for signer in signers {
        world
            .until(id, *signer, |view| view["ownApprovals"].as_array().is_some_and(|own| !own.is_empty()))
            .await;
    }
    world.node.leave_transactions_out(false);
    world.paid_at(id, 0).await
}

/// Stops these signers, copies their stores and starts them again.
pub async fn keep_copies(world: &mut World, signers: &[usize]) -> Vec<TempDir> {
    stop(world, signers).await;
    let copies = signers.iter().map(|signer| world.fleet.signers[*signer].snapshot().unwrap()).collect();
    start(world, signers).await;
    copies
}

/// Replaces the stores of these signers by the copies.
pub async fn put_back(world: &mut World, signers: &[usize], copies: &[TempDir]) {
    stop(world, signers).await;
    start_on_copies(world, signers, copies);
}

/// The same for signers that do not run.
pub fn start_on_copies(world: &mut World, signers: &[usize], copies: &[TempDir]) {
    for (signer, copy) in signers.iter().zip(copies) {
        world.fleet.signers[*signer].revert(copy.path()).unwrap();
    }
    for signer in signers {
        world.fleet.signers[*signer].start().unwrap();
    }
}

pub async fn stop(world: &mut World, signers: &[usize]) {
    for signer in signers {
        world.fleet.signers[*signer].stop().await.unwrap();
    }
}

async fn start(world: &mut World, signers: &[usize]) {
    for signer in signers {
        world.fleet.signers[*signer].start().unwrap();
    }
    world.ready().await;
}

/// Waits until a signer has left quarantine. Returns its last tag, because each further sign of a loss brings another
/// one.
async fn swept_with(world: &World, signer: usize, first: String) -> String {
    let last = RefCell::new(first);
    let leaves = |group: &Value| {
        if has_a_tag(group) {
            last.replace(tag_of(group));
        }
        is_free(group)
    };
    world.until_group(signer, leaves).await;
    last.into_inner()
}

fn has_a_tag(group: &Value) -> bool {
    group["quarantine"]["tag"].is_string()
}

fn is_free(group: &Value) -> bool {
    group["group"].is_string() && group["quarantine"].is_null()
}

fn tag_of(group: &Value) -> String {
    group["quarantine"]["tag"].as_str().unwrap().to_owned()
}

/// Checks that a block of the node holds a sweep with this tag.
async fn swept_under(world: &World, tag: &str) {
    let rpc = world.node.rpc().await.unwrap();
    let mut low = rpc.get_block_dag_info().await.unwrap().pruning_point_hash;
    let (mut seen, mut links) = (BTreeSet::from([low]), Vec::new());
    loop {
        let blocks = rpc.get_blocks(Some(low), true, true).await.unwrap().blocks;
        let fresh: Vec<_> = blocks.into_iter().filter(|block| seen.insert(block.header.hash)).collect();
        let Some(last) = fresh.last() else { break };
        low = last.header.hash;
        let transactions = fresh.iter().flat_map(|block| &block.transactions);
        links.extend(transactions.filter_map(|transaction| payload::read(&transaction.payload)));
    }
    let carries = |link: &Link| link.tags.iter().any(|carried| carried.to_string() == tag);
    let swept = links.iter().any(|link| link.kind == ProposalKind::Sweep && carries(link));
    assert!(swept, "no sweep under {tag}: {links:?}");
}
