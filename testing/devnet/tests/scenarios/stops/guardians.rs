//! Tests that a veto or freeze ends only when the policy lifts it.

use igra_config::{Approver, ApproverScheme, PolicyFile};
use igra_group::Digest;
use serde_json::Value;

use super::{ALPHA, EVERYBODY, change_policy, pays_nothing_but, plan, until_held};
use crate::world::{FUNDS, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn neither_a_new_key_nor_the_removal_of_a_guardian_lifts_her_freeze_or_her_veto() {
    let mut world = World::prepare(World::node().await, plan(PolicyFile::default())).await;
    let (stolen, new) = (key_of_anna(&world, "stolen").await, key_of_anna(&world, "new").await);
    let name_her = |policy: &mut PolicyFile| {
        policy.approvers = vec![stolen.clone()];
        policy.restrictions.guardians = vec![stolen.name.clone()];
    };
    world.fleet.change_policy(name_her).unwrap();
    world.begin(&[FUNDS]).await;
    let veto = stop_as_anna(&world, &format!("veto --event {} --unseen", World::key("vetoed"))).await;
    let freeze = stop_as_anna(&world, "freeze").await;
    for id in ["vetoed", "frozen"] {
        world.post(id, ALPHA).await;
        until_held(&world, id, "frozen", &EVERYBODY).await;
    }

    change_policy(&world, |policy| policy.approvers = vec![new.clone()]).await;

    pays_nothing_but(&world, &[]).await;
    change_policy(&world, |policy| policy.restrictions.lifted = vec![freeze]).await;
    let frozen = world.paid_at("frozen", ALPHA).await;
    world.paid_once(std::slice::from_ref(&frozen)).await;
    until_held(&world, "vetoed", "refused_by_guardian", &EVERYBODY).await;
    change_policy(&world, |policy| policy.restrictions.guardians.clear()).await;
    pays_nothing_but(&world, std::slice::from_ref(&frozen)).await;
    change_policy(&world, |policy| policy.restrictions.lifted.push(veto)).await;
    world.paid_once(&[frozen, world.paid_at("vetoed", ALPHA).await]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_administrator_restores_the_freeze_of_a_replaced_key_after_the_loss_of_all_disks() {
    let mut world = World::prepare(World::node().await, plan(PolicyFile::default())).await;
    let (stolen, new) = (key_of_anna(&world, "stolen").await, key_of_anna(&world, "new").await);
    let name_her = |policy: &mut PolicyFile| {
        policy.approvers = vec![stolen.clone()];
        policy.restrictions.guardians = vec![stolen.name.clone()];
    };
    world.fleet.change_policy(name_her).unwrap();
    world.begin(&[FUNDS]).await;
    stop_as_anna(&world, "freeze").await;
    let saved = world.until_group(ALPHA, |group| group["stops"][0].is_object()).await["stops"][0].take();
    change_policy(&world, |policy| policy.approvers = vec![new.clone()]).await;
    for signer in &mut world.fleet.signers {
        signer.kill().await.unwrap();
        std::fs::remove_dir_all(&signer.data_dir).unwrap();
    }
    for member in EVERYBODY {
        world.fleet.signers[member].start().unwrap();
        world
            .until_group(member, |group| group["policyDigest"].is_string() && group["stops"][0].is_null())
            .await;
    }

    let ruling = saved["ruling"].to_string();
    for signer in &world.fleet.signers {
        signer.command(&["quarantine", "restore-stop", "--by=anna", ruling.as_str()]).await.unwrap();
    }

    for member in EVERYBODY {
        world.until_group(member, |group| group["stops"][0] == saved).await;
    }
    world.stop().await;
}

/// Creates a key in this folder.
pub(super) async fn key_of_anna(world: &World, folder: &str) -> Approver {
    let keygen = format!("igra-signer keygen --member anna --network simnet --out {folder} --output json");
    let entry: Value = serde_json::from_str(&world.shell(&keygen).await).unwrap();
    let public_key = entry["publicKey"].as_str().unwrap().to_owned();
    Approver { name: "anna".to_owned(), scheme: ApproverScheme::Schnorr, public_key }
}

/// Returns the hash of the veto or freeze, which is binding.
pub(super) async fn stop_as_anna(world: &World, command: &str) -> Digest {
    let options = "--reason theft --config alpha/config.yaml --key stolen/signing.key --output json";
    let printed = world.shell(&format!("igra {command} {options}{}", world.urls())).await;
    let stop: Value = serde_json::from_str(&printed).unwrap();
    serde_json::from_value(stop["hash"].clone()).unwrap()
}
