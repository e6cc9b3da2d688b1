//! Tests stops against snapshots that are reverted in place, and against copies that run beside the group.

use std::fs;

use igra_config::PolicyFile;
use igra_devnet::Flow;
use serde_json::Value;
use tokio::time::sleep;

use super::{
    ALPHA, BETA, EVERYBODY, GAMMA, WOULD_PAY_WITHIN,
    cancels::{
        OTHER, STOPPED, at_alpha_and_beta, bring_gamma_back, cancel_at_alpha_and_beta, signed_by_alpha_alone,
        with_two_held_requests,
    },
    change_policy,
    guardians::{key_of_anna, stop_as_anna},
    pays_nothing_but, plan,
};
use crate::{
    restored::{put_back, start_on_copies, stop},
    world::{FUNDS, World, needs_confirmation},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_halt_survives_the_revert_of_all_volumes() {
    survives_the_revert_of_all_volumes(async |world| {
        world.shell(&format!("igra halt --reason incident {}", world.urls())).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_freeze_survives_the_revert_of_all_volumes() {
    survives_the_revert_of_all_volumes(async |world| _ = stop_as_anna(world, "freeze").await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_veto_survives_the_revert_of_all_volumes() {
    let veto = format!("veto {} --unseen", World::key(STOPPED));
    survives_the_revert_of_all_volumes(async |world| _ = stop_as_anna(world, &veto).await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_cancel_during_a_halt_survives_the_revert_of_all_volumes() {
    survives_the_revert_of_all_volumes(async |world| {
        world.shell(&format!("igra halt --reason incident {}", world.urls())).await;
        world.forbid(&EVERYBODY, &World::key(STOPPED), "a mistake").await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_signature_in_a_snapshot_does_not_reach_a_member_that_has_missed_the_halt() {
    let (mut world, [alphas_node, betas_node]) = signed_by_alpha_alone().await;
    let snapshots = [ALPHA, BETA].map(|member| world.fleet.signers[member].snapshot().unwrap());
    at_alpha_and_beta(&world, &["halt", "--reason", "an incident"]).await;
    betas_node.set(Flow::OPEN);
    for member in [ALPHA, BETA] {
        world.until_group(member, |group| group["hasUnmarkedStop"] != true).await;
    }

    stop(&mut world, &[ALPHA, BETA]).await;
    alphas_node.set(Flow::Cut);
    start_on_copies(&mut world, &[ALPHA, BETA], &snapshots);
    bring_gamma_back(&mut world).await;

    pays_nothing_but(&world, &[]).await;
    alphas_node.set(Flow::OPEN);
    world.until_group(ALPHA, needs_confirmation).await;
    pays_nothing_but(&world, &[]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_cancel_survives_the_revert_of_one_volume_that_has_signed_nothing_since() {
    let (mut world, earlier) = with_two_held_requests().await;
    // A restart after the snapshot would give the revert away.
    let snapshots = [world.fleet.signers[BETA].snapshot().unwrap()];
    world.fleet.signers[GAMMA].kill().await.unwrap();
    cancel_at_alpha_and_beta(&world).await;
    sleep(WOULD_PAY_WITHIN).await;

    put_back(&mut world, &[BETA], &snapshots).await;

    bring_gamma_back(&mut world).await;
    change_policy(&world, |policy| policy.restrictions.above.clear()).await;
    pays_nothing_but(&world, &[earlier, world.paid_at(OTHER, ALPHA).await]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_cancel_survives_the_restore_of_a_copy_from_an_earlier_quarantine() {
    let (mut world, earlier) = with_two_held_requests().await;
    let restore = |world: &World| {
        fs::write(world.fleet.signers[BETA].data_dir.join("store/BACKUP"), "replaces\n").unwrap()
    };
    stop(&mut world, &[BETA]).await;
    restore(&world);
    world.node.leave_transactions_out(true);
    world.fleet.signers[BETA].start().unwrap();
    world
        .until_group(BETA, |group| group["quarantine"]["tag"].is_string() && !needs_confirmation(group))
        .await;
    let copy = world.fleet.signers[BETA].snapshot().unwrap();
    world.node.leave_transactions_out(false);
    world.ready().await;
    world.fleet.signers[GAMMA].kill().await.unwrap();
    cancel_at_alpha_and_beta(&world).await;

    stop(&mut world, &[BETA]).await;
    world.fleet.signers[BETA].revert(copy.path()).unwrap();
    restore(&world);
    world.fleet.signers[BETA].start().unwrap();

    bring_gamma_back(&mut world).await;
    world.ready().await;
    change_policy(&world, |policy| policy.restrictions.above.clear()).await;
    pays_nothing_but(&world, &[earlier, world.paid_at(OTHER, BETA).await]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copies_of_all_members_sign_nothing_and_leave_the_running_group_alone() {
    let (world, earlier) = with_two_held_requests().await;

    let copies = world.fleet.start_copies(&EVERYBODY).unwrap();

    for copy in &copies {
        let has_read_chain = async || {
            let group = copy.api.group().await.map(|answer| answer.body).unwrap_or_default();
            if group["nodeSynced"] == true { Ok(()) } else { Err(group.to_string()) }
        };
        world.eventually(has_read_chain).await;
    }
    // The copies read the same policy files.
    change_policy(&world, |policy| policy.restrictions.above.clear()).await;
    pays_nothing_but(
        &world,
        &[earlier, world.paid_at(STOPPED, ALPHA).await, world.paid_at(OTHER, ALPHA).await],
    )
    .await;
    for (copy, original) in copies.iter().zip(&world.fleet.signers) {
        let metrics = copy.api.metrics().await.unwrap();
        assert!(metrics.contains("signatures_created_total 0\n"), "the copy of {} has signed", copy.name);
        assert!(!copy.api.is_ready().await && original.api.is_ready().await, "{}", copy.name);
    }
    drop(copies);
    world.stop().await;
}

async fn survives_the_revert_of_all_volumes(stop_it: impl AsyncFnOnce(&World)) {
    let mut world = World::prepare(World::node().await, plan(PolicyFile::default())).await;
    let anna = key_of_anna(&world, "stolen").await;
    let name_her = |policy: &mut PolicyFile| {
        (policy.approvers, policy.restrictions.guardians) = (vec![anna.clone()], vec![anna.name.clone()]);
    };
    world.fleet.change_policy(name_her).unwrap();
    world.begin(&[FUNDS]).await;
    let snapshots = Vec::from_iter(world.fleet.signers.iter().map(|signer| signer.snapshot().unwrap()));
    stop_it(&world).await;
    for member in EVERYBODY {
        world
            .until_group(member, |group| group["group"].is_string() && group["hasUnmarkedStop"] != true)
            .await;
    }

    stop(&mut world, &EVERYBODY).await;
    start_on_copies(&mut world, &EVERYBODY, &snapshots);

    let is_synced = |group: &Value| group["nodeSynced"] == true;
    for member in EVERYBODY {
        world.until_group(member, is_synced).await;
    }
    world.post(STOPPED, ALPHA).await;
    pays_nothing_but(&world, &[]).await;
    for member in EVERYBODY {
        world.until_group(member, needs_confirmation).await;
    }
    world.forbid(&EVERYBODY, &World::key(STOPPED), "it is repeated").await;
    for member in [ALPHA, BETA, GAMMA] {
        let confirm = ["quarantine", "confirm", "--reason", "all is repeated"];
        world.fleet.signers[member].command(&confirm).await.unwrap();
    }
    world.ready().await;
    world.paid_once(&[world.pay(OTHER, ALPHA).await]).await;
    world.stop().await;
}
