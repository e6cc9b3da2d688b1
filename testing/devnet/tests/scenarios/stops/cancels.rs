//! Tests cancels and halts that reach alpha and beta while gamma is down.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use igra_config::PolicyFile;
use igra_devnet::{Flow, Link};
use igra_group::{SOMPI_PER_KAS, Sompi};

use super::{
    ALPHA, BETA, EVERYBODY, GAMMA, change_policy, pays_nothing_but, plan, replace_disk, until_held,
    wait_of_12_hours,
};
use crate::{
    restored::{keep_copies, put_back},
    world::{FUNDS, Plan, World},
};

pub(super) const STOPPED: &str = "stopped";
/// A request that is held like [`STOPPED`], and is not cancelled.
pub(super) const OTHER: &str = "other";
/// `igra` gives up on a request after so long.
const ONE_TIMEOUT: Duration = Duration::from_secs(15);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_signature_from_before_a_cancel_does_not_reach_a_member_that_returns() {
    let (mut world, [_, betas_node]) = signed_by_alpha_alone().await;

    cancel_at_alpha_and_beta(&world).await;
    bring_gamma_back(&mut world).await;

    pays_nothing_but(&world, &[]).await;
    betas_node.set(Flow::OPEN);
    world.until(STOPPED, GAMMA, |view| view["state"] == "void").await;
    world.paid_once(&[]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_signature_from_before_a_halt_reaches_a_member_that_returns_only_after_the_resume() {
    let (mut world, [_, betas_node]) = signed_by_alpha_alone().await;

    at_alpha_and_beta(&world, &["halt", "--reason", "an incident"]).await;
    bring_gamma_back(&mut world).await;

    pays_nothing_but(&world, &[]).await;
    betas_node.set(Flow::OPEN);
    at_alpha_and_beta(&world, &["halt", "clear", "--reason", "it is over"]).await;
    world.paid_once(&[world.paid_at(STOPPED, GAMMA).await]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_cancel_survives_the_loss_of_one_disk() {
    let (mut world, earlier) = with_two_held_requests().await;
    world.fleet.signers[GAMMA].kill().await.unwrap();
    cancel_at_alpha_and_beta(&world).await;

    replace_disk(&mut world, BETA).await;

    pays_only_the_other_after_the_quarantine(&mut world, earlier).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_cancel_survives_the_restore_of_one_disk() {
    let (mut world, earlier) = with_two_held_requests().await;
    let copies = keep_copies(&mut world, &[BETA]).await;
    world.fleet.signers[GAMMA].kill().await.unwrap();
    cancel_at_alpha_and_beta(&world).await;

    put_back(&mut world, &[BETA], &copies).await;

    pays_only_the_other_after_the_quarantine(&mut world, earlier).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cancel_waits_only_briefly_for_a_member_that_hangs() {
    let (world, _) = with_two_held_requests().await;
    world.fleet.signers[BETA].pause().unwrap();
    let began = Instant::now();

    let told = world.shell(&format!("igra cancel {STOPPED} --reason mistake {} 2>&1", world.urls())).await;
    let why = world.shell(&format!("igra why {STOPPED} {}", world.urls())).await;

    assert!(began.elapsed() < ONE_TIMEOUT, "{:?}", began.elapsed());
    assert!(told.contains("the cancel is binding") && why.contains("mistake"), "{told}{why}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_cancel_arrives_at_once_while_one_member_hangs_and_another_is_down() {
    let (mut world, _) = with_two_held_requests().await;
    world.fleet.signers[BETA].pause().unwrap();
    world.fleet.signers[GAMMA].kill().await.unwrap();
    let cancel = format!("igra cancel {STOPPED} --reason mistake {} 2>&1 || true", world.urls());
    let began = Instant::now();

    let arrival = async {
        world.until(STOPPED, ALPHA, |view| view["stops"][0]["reason"] == "mistake").await;
        began.elapsed()
    };
    let (told, arrival) = tokio::join!(world.shell(&cancel), arrival);

    assert!(arrival < ONE_TIMEOUT, "{arrival:?}");
    assert!(!told.contains("the cancel is binding"), "{told}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_member_with_a_new_disk_adopts_a_cancel_that_only_one_peer_has() {
    let mut world = World::start(Plan { size: (3, 4), ..plan(PolicyFile::default()) }).await;
    let earlier = world.pay("earlier", BETA).await;
    world.forbid(&[ALPHA], &World::key("unknown"), "a mistake").await;

    replace_disk(&mut world, BETA).await;

    world.until_group(BETA, |group| group["quarantine"].is_object()).await;
    world.ready().await;
    world.paid_once(&[earlier, world.pay("later", BETA).await]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_void_keeps_its_reason_when_all_disks_are_replaced_in_turn() {
    let mut world = World::start(plan(PolicyFile::default())).await;
    world.forbid(&EVERYBODY, &World::key(STOPPED), "a forged invoice").await;
    world.until(STOPPED, ALPHA, |view| view["state"] == "void").await;

    for member in EVERYBODY {
        replace_disk(&mut world, member).await;
        world.until_group(member, |group| group["quarantine"].is_object()).await;
        world.ready().await;
    }

    for member in EVERYBODY {
        let view = world.until(STOPPED, member, |view| view["state"] == "void").await;
        assert_eq!(view["stops"][0]["reason"], "a forged invoice", "{view}");
    }
    let why = world.shell(&format!("igra why {STOPPED} {}", world.urls())).await;
    assert!(why.contains("a forged invoice") && !why.contains("--replaces"), "{why}");
    world.stop().await;
}

/// gamma is down and so is the link to beta's node, so the payment of [`STOPPED`] has only alpha's signature.
/// Returns the links to the nodes of alpha and beta.
pub(super) async fn signed_by_alpha_alone() -> (World, [Link; 2]) {
    let node = World::node().await;
    let link = async || Link::to(node.options().rpc.unwrap()).await.unwrap();
    let (alphas_node, betas_node) = (link().await, link().await);
    let own_nodes = BTreeMap::from([
        ("alpha".to_owned(), alphas_node.rpc_url()),
        ("beta".to_owned(), betas_node.rpc_url()),
    ]);
    // A mark then spends another UTXO than the payment.
    let coins = vec![FUNDS, Sompi(SOMPI_PER_KAS / 2)];
    let mut world = World::start_on(node, Plan { own_nodes, coins, ..plan(PolicyFile::default()) }).await;
    // After a clean shutdown, its peers know that it is down, and queue their messages for it.
    world.fleet.signers[GAMMA].stop().await.unwrap();
    betas_node.set(Flow::Cut);
    world.until_group(BETA, |group| group["nodeSynced"] == false).await;
    world.post(STOPPED, ALPHA).await;
    world.until(STOPPED, ALPHA, |view| view["ownApprovals"][0].is_string()).await;
    (world, [alphas_node, betas_node])
}

/// Also returns an earlier payment, by which a member with an empty database sees that it may have lost something.
pub(super) async fn with_two_held_requests() -> (World, String) {
    let world = World::start(plan(PolicyFile::default())).await;
    let earlier = world.pay("earlier", ALPHA).await;
    change_policy(&world, |policy| policy.restrictions.above = vec![wait_of_12_hours()]).await;
    for id in [STOPPED, OTHER] {
        world.post(id, ALPHA).await;
        until_held(&world, id, "wait", &EVERYBODY).await;
    }
    (world, earlier)
}

pub(super) async fn cancel_at_alpha_and_beta(world: &World) {
    at_alpha_and_beta(world, &["forbid", "--reason", "a mistake", &World::key(STOPPED)]).await;
}

pub(super) async fn at_alpha_and_beta(world: &World, command: &[&str]) {
    for member in [ALPHA, BETA] {
        world.fleet.signers[member].command(command).await.unwrap();
    }
}

/// Starts gamma, and waits until it has its node and both peers.
pub(super) async fn bring_gamma_back(world: &mut World) {
    world.fleet.signers[GAMMA].start().unwrap();
    for member in EVERYBODY {
        world
            .until_group(GAMMA, |group| group["nodeSynced"] == true && group["members"][member]["up"] == true)
            .await;
    }
}

/// beta has forgotten the cancel and gamma has missed it, and the two are a quorum.
async fn pays_only_the_other_after_the_quarantine(world: &mut World, earlier: String) {
    world.until_group(BETA, |group| group["quarantine"].is_object()).await;
    bring_gamma_back(world).await;
    world.until_group(BETA, |group| group["group"].is_string() && group["quarantine"].is_null()).await;
    world.ready().await;
    change_policy(world, |policy| policy.restrictions.above.clear()).await;
    let other = world.paid_at(OTHER, BETA).await;
    pays_nothing_but(world, &[earlier, other]).await;
}
