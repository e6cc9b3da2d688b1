//! Tests signed admin commands at real members.

use igra_config::{Approver, ApproverScheme, PolicyFile};
use igra_devnet::{Fleet, http_client};
use igra_events::command::{Cancel, Cancels, Challenge, Command, SignedCommand};
use igra_signer::keys::{ApproverKey, test_keys::schnorr_key};
use serde_json::{Value, json};

use crate::{
    pinned::{confirm, follow, hash, pin, with_rules},
    world::{AMOUNT, World},
};

const ADMINISTRATOR: u8 = 21;
const COLLEAGUE: u8 = 22;
const STRANGER: u8 = 23;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_command_of_an_administrator_counts_once_at_one_member() {
    let mut world = owned().await;
    halt(&world).await;
    for key in [COLLEAGUE, STRANGER] {
        let refusal = send(&world, 0, &sign(&world, 0, key, resume()).await).await;
        assert!(refusal["code"] == "forbidden" && refusal["details"]["field"] == "publicKey", "{refusal}");
    }
    let for_another_halt = Command::Resume { halt: "other".to_owned(), reason: "over".to_owned() };
    let stale = sign(&world, 0, ADMINISTRATOR, for_another_halt).await;
    let mut altered = stale.clone();
    altered.command = resume();
    assert_eq!(send(&world, 0, &altered).await["code"], "invalid_signature");
    assert_eq!(send(&world, 0, &stale).await["details"]["why"], "other_halt");
    let (signed, unused) =
        (sign(&world, 0, ADMINISTRATOR, resume()).await, sign(&world, 0, ADMINISTRATOR, resume()).await);
    assert_eq!(send(&world, 1, &signed).await["code"], "challenge_invalid");

    assert_eq!(send(&world, 0, &signed).await, json!({"member": "alpha", "by": "p21"}));

    let group = world.until_group(0, |group| group["halt"].is_null()).await;
    assert!(group["interventions"].to_string().contains("p21: over"), "{group}");
    halt(&world).await;
    assert_eq!(send(&world, 0, &signed).await["code"], "challenge_invalid");
    world.fleet.signers[0].kill().await.unwrap();
    world.fleet.signers[0].start().unwrap();
    world.until_group(0, |group| group["halt"].is_object()).await;
    for replayed in [&signed, &unused] {
        assert_eq!(send(&world, 0, replayed).await["code"], "challenge_invalid");
    }
    resume_needs_the_hash_of_a_waiting_policy(&world).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_administrator_waits_for_the_timelock_and_a_removed_one_does_not() {
    let world = owned().await;
    halt(&world).await;
    world.fleet.change_policy(|policy| policy.restrictions.administrators = vec![name(COLLEAGUE)]).unwrap();
    follow(&world, "Change", 0).await;
    world.until_group(0, |group| group["signedPolicy"]["delayedUntil"].is_u64()).await;
    for key in [ADMINISTRATOR, COLLEAGUE] {
        assert_eq!(send(&world, 0, &sign(&world, 0, key, resume()).await).await["code"], "forbidden");
    }

    let end = ["policy", "confirm", "--end-delay", "--reason", "urgent", &hash(&world)];
    world.fleet.signers[0].command(&end).await.unwrap();

    assert_eq!(send(&world, 0, &sign(&world, 0, COLLEAGUE, resume()).await).await["by"], "p22");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_requester_replaces_its_own_request_while_a_member_is_down_and_a_colleague_cannot_cancel_it() {
    let mut world = owned().await;
    world.fleet.signers[2].kill().await.unwrap();
    let held = world.fleet.request("held", world.recipient(), AMOUNT);
    world.fleet.signers[0].api.post_event(&held).await.unwrap();
    world.until("held", 1, |view| view["state"] == "held").await;
    let cancel = |id: &str, named: &str| Command::Cancel {
        event: World::key(id).parse().unwrap(),
        reason: "no".to_owned(),
        request: Some((Fleet::SOURCE.to_owned(), named.to_owned())),
    };
    for (id, named) in [("held", "held"), ("unsent", "another")] {
        assert_eq!(
            send(&world, 0, &sign(&world, 0, COLLEAGUE, cancel(id, named)).await).await["code"],
            "forbidden"
        );
    }

    crate::lists::pay(&world, "@ 2 --replaces held --access .").await.unwrap();

    assert_eq!(world.until("held", 0, |view| view["state"] == "void").await["known"], true);
    // No member has accepted these. The administrator does not need to know an id.
    for (key, id, named) in [(ADMINISTRATOR, "unsent", ""), (COLLEAGUE, "refused", "refused")] {
        for member in [0, 1] {
            let response = send(&world, member, &sign(&world, member, key, cancel(id, named)).await).await;
            assert_eq!(response["by"], name(key), "{response}");
            assert_eq!(response["known"], false, "{response}");
        }
        assert_eq!(world.until(id, 0, |view| view["state"] == "void").await["known"], false);
        let again = send(&world, 0, &sign(&world, 0, key, cancel(id, named)).await).await;
        assert_eq!(again["details"]["known"], false, "{again}");
    }
    assert_eq!(world.coins_of_recipient().await.len(), 1);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_requester_cannot_fill_one_member_with_cancels_of_invented_ids() {
    let world = owned().await;
    let cancel = async |key: u8, id: String| {
        let (event, request) = (World::key(&id).parse().unwrap(), Some((Fleet::SOURCE.to_owned(), id)));
        let command = Command::Cancel { event, reason: "no".to_owned(), request };
        send(&world, 0, &sign(&world, 0, key, command).await).await
    };
    let many = async |numbers: std::ops::Range<usize>, named: &str| {
        let one = |number| {
            let request = (Fleet::SOURCE.to_owned(), format!("{named}-{number}"));
            Cancel::new(
                World::key(&format!("invented-{number}")).parse().unwrap(),
                "no".to_owned(),
                Some(request),
            )
        };
        let command = Command::CancelMany(Cancels::new(numbers.map(one).collect()));
        send(&world, 0, &sign(&world, 0, COLLEAGUE, command).await).await
    };
    assert_eq!(many(0..2, "another").await["code"], "forbidden");
    assert_eq!(many(0..129, "invented").await["details"]["field"], "cancels");
    for numbers in [0..128, 128..254] {
        assert_eq!(many(numbers, "invented").await["by"], name(COLLEAGUE));
    }
    assert_eq!(many(254..257, "invented").await["code"], "forbidden");
    for number in 254..256 {
        assert_eq!(cancel(COLLEAGUE, format!("invented-{number}")).await["by"], name(COLLEAGUE));
    }

    let refusal = cancel(COLLEAGUE, "one-more".to_owned()).await;

    assert!(refusal["message"].as_str().unwrap().contains("only an administrator"), "{refusal}");
    assert_eq!(cancel(ADMINISTRATOR, "one-more".to_owned()).await["by"], name(ADMINISTRATOR));
    world.stop().await;
}

/// Alpha is halted.
async fn resume_needs_the_hash_of_a_waiting_policy(world: &World) {
    let previous = hash(world);
    world.fleet.change_policy(|policy| policy.restrictions.administrators.push(name(COLLEAGUE))).unwrap();
    follow(world, "Change", 0).await;
    world.until_group(0, |group| group["signedPolicy"]["delayedUntil"].is_u64()).await;
    let (waiting, url) = (hash(world), world.fleet.signers[0].api.url());
    let secret = format!("{ADMINISTRATOR:02x}").repeat(32);
    world.shell(&format!("umask 077; echo {secret} > admin.key")).await;
    let resume = format!("igra resume --reason over --sign-with admin.key --member alpha --url {url}");

    for flags in [String::new(), "--yes".to_owned(), format!("--yes --accept-policy {previous}")] {
        let told = world.shell(&format!("! {resume} {flags} 2>&1 < /dev/null")).await;
        assert!(told.contains("signed by anna, cy"), "{flags}: {told}");
        assert!(told.contains(&format!("--accept-policy {waiting}")), "{flags}: {told}");
    }

    world.until_group(0, |group| group["halt"].is_object()).await;
    for _ in 0..2 {
        world.shell(&format!("{resume} --yes --accept-policy {waiting}")).await;
    }
    world.until_group(0, |group| group["halt"].is_null()).await;
}

/// A group with owners and a timelock. It holds payments above 10 KAS for the colleague, who may also send requests.
async fn owned() -> World {
    let rules = |policy: &mut PolicyFile| {
        let scheme = ApproverScheme::Schnorr;
        let person = |byte| Approver { name: name(byte), scheme, public_key: key(byte).public_key() };
        policy.approvers.extend([ADMINISTRATOR, COLLEAGUE].map(person));
        let api = igra_config::ApiSource::signed_by(["desk", &name(COLLEAGUE)]);
        policy.sources[0].kind = igra_config::SourceKind::Api(igra_config::ApiSource { approvals: 1, ..api });
        let tier = json!({"amount": "10", "approvals": 1, "approvers": [name(COLLEAGUE)]});
        let restrictions = json!({"above": [tier], "administrators": [name(ADMINISTRATOR)]});
        policy.restrictions = serde_json::from_value(restrictions).unwrap();
    };
    let mut world = with_rules(Some("1h"), rules).await;
    for member in 0..3 {
        pin(&mut world, member).await;
        confirm(&world, member).await;
    }
    world
}

async fn halt(world: &World) {
    world.fleet.signers[0].command(&["halt", "--reason", "drill"]).await.unwrap();
}

fn resume() -> Command {
    Command::Resume { halt: "console: drill".to_owned(), reason: "over".to_owned() }
}

async fn sign(world: &World, member: usize, byte: u8, command: Command) -> SignedCommand {
    let challenge = post(world, member, "/v1/commands/challenge", json!({})).await;
    let challenge: Challenge = serde_json::from_value(challenge).unwrap();
    let signature = key(byte).sign(&command.hash(world.fleet.group.id(), &challenge));
    SignedCommand::new(key(byte).public_key(), challenge, command, signature)
}

async fn send(world: &World, member: usize, signed: &SignedCommand) -> Value {
    post(world, member, "/v1/commands", json!(signed)).await
}

async fn post(world: &World, member: usize, path: &str, body: Value) -> Value {
    let url = world.fleet.signers[member].api.url() + path;
    http_client().post(url).json(&body).send().await.unwrap().json().await.unwrap()
}

fn key(byte: u8) -> ApproverKey {
    ApproverKey::Schnorr(schnorr_key(byte))
}

fn name(byte: u8) -> String {
    format!("p{byte}")
}
