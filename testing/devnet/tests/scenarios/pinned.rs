//! Tests a group with owners, by the commands of `docs/guides/require-signed-policies.md`. Somebody who may edit the members' files, and
//! has the keys of one owner and of the approver, moves no coin that the owners did not allow.

use std::{fs, path::PathBuf};

use igra_config::{
    ApiSource, Approver, ApproverScheme, Config, PolicyFile, SIGNED_POLICY_FILE, SignedPolicy, SourceRule,
};
use igra_devnet::Fleet;
use igra_group::Sompi;
use igra_signer::node::EXIT_CONFIG;
use serde_json::{Value, json};

use crate::world::{AMOUNT, FUNDS, Plan, World, commands};

const GUIDE: &str = include_str!("../../../../docs/guides/require-signed-policies.md");
const BY_HAND: &str = include_str!("../../../../docs/guides/run-signers-by-hand.md");
const TOO_MUCH: Sompi = Sompi(4 * AMOUNT.0);
const EVERYBODY: [usize; 3] = [0, 1, 2];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_funded_group_gets_owners_while_it_pays_and_then_follows_only_them() {
    let mut world = with_signed_policy().await;
    let mut paid = Vec::new();
    for member in EVERYBODY {
        pin(&mut world, member).await;
        paid.push(pay(&world, &format!("beside-{member}"), (member + 1) % 3).await);
        confirm(&world, member).await;
    }
    let first = read(&world, SIGNED_POLICY_FILE);

    // The editor loosens `policy.yaml`, signs it as the one owner whose key he has, and alters the owners' file.
    world.fleet.change_policy(|policy| policy.amount.max_sompi = Some(TOO_MUCH)).unwrap();
    world
        .shell(
            "igra policy sign alpha/policy.yaml --old signed-policy.yaml --out his.yaml --key bo.key --yes",
        )
        .await;
    let altered = first.replace(&AMOUNT.0.to_string(), &TOO_MUCH.0.to_string());
    for (file, cause) in [
        (read(&world, "his.yaml"), "2 owners must sign the policy, but only 1 signed"),
        (altered, "did not sign"),
    ] {
        is_refused_everywhere(&world, &file, cause).await;
    }
    let cancel = world.fleet.signers[0].api.cancel(&World::key("beside-0"), "mine now").await.unwrap();
    assert!(cancel.body["message"].as_str().unwrap().contains("accepts no admin token"), "{}", cancel.body);
    world.fleet.signers[0].stop().await.unwrap();
    world.fleet.signers[0].start().unwrap();
    world.ready().await;
    assert_eq!(answer_to(&world, "too-much", TOO_MUCH).await["code"], "amount_above_max");

    // The owners allow more. Their earlier policy does not count again.
    follow(&world, "Change", 0).await;
    for member in EVERYBODY {
        world.until_group(member, |group| group["signedPolicy"]["signedBy"] == json!(["anna", "cy"])).await;
    }
    is_refused_everywhere(&world, &first, "the owners must sign the old rules again").await;
    world.paid_once(&paid).await;
    answer_to(&world, "too-much", TOO_MUCH).await;
    world.paid_at("too-much", 0).await;
    let audit = world.fleet.signers[0].command(&["audit"]).await.unwrap();
    assert!(audit.contains("signed by anna, bo") && audit.contains("signed by anna, cy"), "{audit}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_does_not_start_with_other_nodes_other_peers_or_its_key_from_before() {
    let mut world = with_signed_policy().await;
    let unpinned = read(&world, "alpha/keys/signing.key");
    pin(&mut world, 0).await;
    world.fleet.signers[0].stop().await.unwrap();
    fs::remove_file(path(&world, "alpha/policy.yaml")).unwrap();
    world.fleet.signers[0].command(&["config", "validate"]).await.unwrap();
    let keyless =
        "IGRA_KEYS__SIGNING_KEY_FILE=absent igra-signer config validate --config alpha/config.yaml 2>&1";
    assert!(world.shell(keyless).await.contains("unknown whether the key is pinned"));
    fs::copy(path(&world, "beta/policy.yaml"), path(&world, "alpha/policy.yaml")).unwrap();
    let (settings, pinned) = (read(&world, "alpha/config.yaml"), read(&world, "alpha/keys/signing.key"));
    let other_node: fn(&mut Config) =
        |config| config.kaspa_node.endpoints = vec!["grpc://127.0.0.1:1".to_owned()];
    let other_peer: fn(&mut Config) = |config| {
        let peer = config.members.iter_mut().find(|member| member.name == "beta").unwrap();
        peer.transport_id = igra_signer::keys::test_keys::ed25519_key(9).id();
    };
    let no_policy: fn(&mut Config) = |config| {
        (config.data_dir, config.policy_file) =
            (config.data_dir.join("new"), config.data_dir.join("policy.yaml"));
    };
    let no_socket: fn(&mut Config) = |config| config.data_dir = config.data_dir.join("long".repeat(40));
    for (change, key, cause) in [
        (no_socket, &pinned, "could not open the socket"),
        (
            other_node,
            &pinned,
            "kaspaNode.endpoints has none of the Kaspa nodes that the owners' policy allows",
        ),
        (other_peer, &pinned, "the owners signed the policy for different transport ids"),
        (no_policy, &pinned, "signed-policy.yaml: No such file"),
        (|_| (), &unpinned, "its key is not pinned"),
    ] {
        fs::write(path(&world, "alpha/config.yaml"), &settings).unwrap();
        fs::remove_file(path(&world, "alpha/keys/signing.key")).unwrap();
        fs::write(path(&world, "alpha/keys/signing.key"), key).unwrap();
        world.fleet.signers[0].change_config(change).unwrap();

        let told = world.shell("igra-signer run --config alpha/config.yaml 2>&1 || echo exit $?").await;

        assert!(told.contains(cause) && told.ends_with(&format!("exit {EXIT_CONFIG}\n")), "{told}");
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_on_empty_stores_pay_nothing_under_an_old_policy() {
    let mut world = with_signed_policy().await;
    for member in EVERYBODY {
        pin(&mut world, member).await;
        confirm(&world, member).await;
    }
    let (loose, old_hash) = (read(&world, SIGNED_POLICY_FILE), hash(&world));
    world.fleet.change_policy(|policy| policy.amount.max_sompi = Some(Sompi(AMOUNT.0 / 2))).unwrap();
    follow(&world, "Change", 0).await;

    for signer in &mut world.fleet.signers {
        signer.stop().await.unwrap();
        fs::remove_dir_all(&signer.data_dir).unwrap();
        fs::write(signer.config_file.with_file_name(SIGNED_POLICY_FILE), &loose).unwrap();
        signer.start().unwrap();
    }
    // The old policy allows the request. Not even a release of the quarantine, which would end by itself, gets it paid.
    for (member, signer) in world.fleet.signers.iter().enumerate() {
        world
            .until_group(member, |group| group["quarantine"].is_object() && group["nodeSynced"] == true)
            .await;
        signer.command(&["quarantine", "release", "--reason", "as if it had ended"]).await.unwrap();
    }
    answer_to(&world, "old-rules", AMOUNT).await;
    world.until("old-rules", 0, |view| view["explanation"]["reason"] == "awaits_policy").await;
    let newest = ["policy", "confirm", "--reason", "asked anna", &hash(&world)];
    let refusal = world.fleet.signers[0].command(&newest).await.unwrap_err().to_string();
    assert!(refusal.contains("nothing_to_do") && old_hash != newest[4], "{refusal}");

    for (member, signer) in world.fleet.signers.iter().enumerate() {
        fs::copy(path(&world, SIGNED_POLICY_FILE), signer.config_file.with_file_name(SIGNED_POLICY_FILE))
            .unwrap();
        world.until_group(member, |group| group["signedPolicy"]["hash"] == newest[4]).await;
        confirm(&world, member).await;
    }
    world.until("old-rules", 0, |view| view["denial"]["code"] == "amount_above_max").await;
    world.paid_once(&[]).await;
    answer_to(&world, "new-rules", Sompi(AMOUNT.0 / 2)).await;
    world.paid_at("new-rules", 0).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_owners_loosen_waits_across_a_restart_until_administrators_end_the_delay() {
    let mut world = with_delay(Some("1h")).await;
    for member in EVERYBODY {
        pin(&mut world, member).await;
        confirm(&world, member).await;
    }
    let by_desk = world.fleet.request("by-desk", world.recipient(), TOO_MUCH);
    // Thieves with the owners' keys raise the limit, and add their own approver to the source.
    let thief = world.shell("igra-signer keygen --member eve --network simnet --out eve --output json").await;
    let public_key = serde_json::from_str::<Value>(&thief).unwrap()["publicKey"].as_str().unwrap().to_owned();
    let thief = Approver { name: "eve".to_owned(), scheme: ApproverScheme::Schnorr, public_key };
    let api = ApiSource {
        approvers: vec!["desk".to_owned(), thief.name.clone()],
        approvals: 1,
        ..Default::default()
    };
    let loosen = |policy: &mut PolicyFile| {
        policy.amount.max_sompi = Some(TOO_MUCH);
        policy.approvers.push(thief.clone());
        policy.sources = vec![SourceRule::new(Fleet::SOURCE, api.clone())];
    };
    world.fleet.change_policy(loosen).unwrap();
    follow(&world, "Change", 0).await;
    for member in EVERYBODY {
        world.until_group(member, |group| group["signedPolicy"]["delayedUntil"].is_u64()).await;
    }
    world.fleet.signers[0].api.post_event(&by_desk).await.unwrap();
    let (to, url) = (world.recipient(), world.fleet.signers[0].api.url());
    let pay_as_eve = format!(
        "igra pay {to} 1 --id by-eve --access eve --policy alpha/policy.yaml --url {url} --timeout 0s"
    );
    world.shell(&format!("mv eve/signing.key eve/approver.key; {pay_as_eve}")).await;
    world.fleet.signers[1].kill().await.unwrap();
    world.fleet.signers[1].start().unwrap();
    world.ready().await;

    let allowed_by_both = pay(&world, "usual", 1).await;
    for (id, rule) in [("by-desk", "amount.max"), ("by-eve", "sources")] {
        for member in EVERYBODY {
            world
                .until(id, member, |view| {
                    view["denial"]["code"] == "baseline" && view["denial"]["rule"] == rule
                })
                .await;
        }
    }
    world.paid_once(&[allowed_by_both]).await;
    let health = world.fleet.signers[1].api.health().await.unwrap().body.to_string();
    assert!(health.contains(r#""code":"timelock""#), "{health}");

    for signer in &world.fleet.signers[..2] {
        signer
            .command(&["policy", "confirm", "--end-delay", "--reason", "urgent", &hash(&world)])
            .await
            .unwrap();
    }
    for id in ["by-desk", "by-eve"] {
        world.paid_at(id, 2).await;
    }
    world.stop().await;
}

/// A group that pays up to [`AMOUNT`] at once. Two of its three owners have signed that, and no member is pinned yet.
async fn with_signed_policy() -> World {
    with_delay(None).await
}

async fn with_delay(delay: Option<&str>) -> World {
    with_rules(delay, |_| ()).await
}

pub async fn with_rules(delay: Option<&str>, rules: impl Fn(&mut PolicyFile)) -> World {
    let mut world = World::prepare(World::node().await, Plan::default()).await;
    world.fleet.require_approval().unwrap();
    world.fleet.change_policy(|policy| policy.amount.max_sompi = Some(AMOUNT)).unwrap();
    world.fleet.change_policy(rules).unwrap();
    world.begin(&[FUNDS; 3]).await;
    let mut keys = Vec::new();
    for name in ["anna", "bo", "cy"] {
        let keygen = commands(GUIDE, "1. Name the owners").replace("testnet-10", "simnet --no-passphrase");
        keys.extend(
            serde_yaml::from_str::<Vec<Value>>(&world.shell(&keygen.replace("anna", name)).await).unwrap(),
        );
    }
    let mut owners = json!({"threshold": 2, "keys": keys});
    delay.into_iter().for_each(|delay| owners["delay"] = delay.into());
    fs::write(path(&world, "owners.yaml"), owners.to_string()).unwrap();
    follow(&world, "Sign", 0).await;
    // A later policy needs a later second.
    let serial = signed(&world).binding().serial;
    let is_later = async || (igra_signer::node::utc_now().0 > serial).then_some(()).ok_or_else(String::new);
    world.eventually(is_later).await;
    world
}

pub async fn pin(world: &mut World, member: usize) {
    follow(world, "Pin", member).await;
    world.fleet.signers[member].stop().await.unwrap();
    world.fleet.signers[member].start().unwrap();
    world
        .until_group(member, |group| {
            group["signedPolicy"]["confirmed"] == false && group["nodeSynced"] == true
        })
        .await;
    assert!(!world.fleet.signers[member].api.is_ready().await);
}

pub async fn confirm(world: &World, member: usize) {
    follow(world, "Confirm", member).await;
    world.until_group(member, |group| group["signedPolicy"]["confirmed"] == true).await;
}

/// Gives each member this file, and waits until each says why it keeps its policy.
async fn is_refused_everywhere(world: &World, file: &str, cause: &str) {
    for signer in &world.fleet.signers {
        fs::write(signer.config_file.with_file_name(SIGNED_POLICY_FILE), file).unwrap();
    }
    for signer in &world.fleet.signers {
        let says_why = async || {
            let health = signer.api.health().await.unwrap().body.to_string();
            if health.contains("policy_refused") && health.contains(cause) { Ok(()) } else { Err(health) }
        };
        world.eventually(says_why).await;
    }
}

async fn pay(world: &World, id: &str, member: usize) -> String {
    let request = world.fleet.request(id, world.recipient(), AMOUNT);
    assert!(world.fleet.signers[member].api.post_event(&request).await.unwrap().status.is_success());
    world.paid_at(id, member).await
}

async fn answer_to(world: &World, id: &str, amount: Sompi) -> Value {
    let request = world.fleet.request(id, world.recipient(), amount);
    world.fleet.signers[0].api.post_event(&request).await.unwrap().body
}

/// Runs the commands of a section for this member. Nobody is there to be asked.
pub async fn follow(world: &World, section: &str, member: usize) {
    let commands =
        commands(BY_HAND, section).replace("alpha/", &format!("{}/", world.fleet.signers[member].name));
    let hashes = match path(world, SIGNED_POLICY_FILE).exists() {
        true => format!("HASH={} OWNERS={}\n", hash(world), signed(world).binding().owners),
        false => String::new(),
    };
    world.shell(&(hashes + &commands.replace("policy sign", "policy sign --yes"))).await;
}

pub fn hash(world: &World) -> String {
    signed(world).hash().to_string()
}

fn signed(world: &World) -> SignedPolicy {
    SignedPolicy::load(&path(world, SIGNED_POLICY_FILE)).unwrap()
}

fn read(world: &World, file: &str) -> String {
    fs::read_to_string(path(world, file)).unwrap()
}

fn path(world: &World, file: &str) -> PathBuf {
    world.fleet.folder().join(file)
}
