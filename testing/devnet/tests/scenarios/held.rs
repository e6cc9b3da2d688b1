//! Tests held payments and stops by the commands of `docs/guides/approve-and-veto-payments.md`, with people who have only a key and a URL.

use std::{fs, net::SocketAddr, sync::Arc, time::UNIX_EPOCH};

use igra_config::{Approver, ApproverScheme};
use igra_core::{Ruling, Says, UnixSeconds};
use igra_group::Sompi;
use igra_keys::ApproverKey;
use rustls::{
    ServerConfig,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
};
use serde_json::{Value, json};
use tokio::{
    net::{TcpListener, TcpStream},
    task::JoinHandle,
};
use tokio_rustls::TlsAcceptor;

use crate::{
    status,
    world::{AMOUNT, FUNDS, Plan, World, commands},
};

const GUIDE: &str = include_str!("../../../../docs/guides/approve-and-veto-payments.md");
const LARGE: Sompi = Sompi(80 * igra_group::SOMPI_PER_KAS);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_large_payment_is_made_once_two_people_have_said_yes_at_different_members() {
    let mut world = guarded().await;
    world.pay("small", 0).await;
    let request =
        format!("igra pay landlord 80 --id rent --policy alpha/policy.yaml --timeout 0s {}", at(&world, 0));
    world.shell(&request).await;
    world.until("rent", 2, |view| view["denial"]["code"] == "awaits_approvers").await;

    follow(&world, "Approve a held payment", "rent", ("anna", 0)).await;
    world.until("rent", 1, |view| view["above"][0]["answered"] == json!(["anna"])).await;
    world.fleet.signers[0].kill().await.unwrap();
    world.fleet.signers[1].kill().await.unwrap();
    world.fleet.signers[1].start().unwrap();
    world.until("rent", 1, |view| view["state"] == "held").await;
    let held = world.shell(&format!("igra show held --config beta/config.yaml {}", at(&world, 1))).await;
    for part in ["rent: 80 KAS to", "[landlord]", "approved by anna", "needs    1 of bo, cy"] {
        assert!(held.contains(part), "{held}");
    }
    let page = world.shell(&format!("curl --silent {}/", world.fleet.signers[2].api.url())).await;
    assert!(page.contains("landlord") && page.contains("bo") && page.contains("anna"), "{page}");
    shows_metric(&world, 2, "igra_payments_awaiting{approver=\"bo\"} 1").await;
    assert_eq!(world.coins_of_recipient().await.len(), 1);

    follow(&world, "Approve a held payment", "rent", ("bo", 2)).await;

    let transaction = world.paid_at("rent", 1).await;
    assert!(world.coins_of_recipient().await.contains(&(transaction, LARGE.0)));
    let audit = world.fleet.signers[1].command(&["audit"]).await.unwrap();
    assert!(audit.contains("anna approved request") && audit.contains("bo approved request"), "{audit}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_freeze_at_one_member_binds_all_across_restarts_until_a_policy_lifts_it() {
    let mut world = guarded().await;
    world.fleet.signers[2].stop().await.unwrap();

    let told = follow(&world, "Freeze the group", "", ("cy", 0)).await;
    assert!(told.contains("is binding: it is confirmed by alpha, beta, so"), "{told}");
    assert_eq!(
        status::state(&world, &[0, 1]).await,
        json!([false, "cannot pay: a guardian has frozen the group"])
    );
    // Two stops of the same second and reason would have one hash.
    let again =
        format!("igra freeze --reason again --config beta/config.yaml --access anna {}", at(&world, 1));
    let told = world.shell(&again).await;
    world.fleet.signers[0].kill().await.unwrap();
    world.fleet.signers[1].kill().await.unwrap();
    [1, 2].into_iter().for_each(|member| world.fleet.signers[member].start().unwrap());
    world.ready().await;
    world.post("meanwhile", 2).await;
    world.post("refused", 2).await;
    let refusal = follow(&world, "Veto one payment", "refused", ("anna", 2)).await;
    assert!(refusal.contains("is binding: it is confirmed by"), "{refusal}");
    for member in [1, 2] {
        world.until("meanwhile", member, |view| view["denial"]["code"] == "frozen").await;
        shows_metric(&world, member, "igra_stops{kind=\"freeze\"} 2").await;
    }
    world.paid_once(&[]).await;
    let from_one_member = status::state(&world, &[2, 2]).await;
    assert!(from_one_member[0].is_null(), "one member cannot show that a freeze binds: {from_one_member}");

    let lifted: Value = serde_yaml::from_str(told.lines().last().unwrap()).unwrap();
    let lifted: Vec<_> = serde_json::from_value(lifted["lifted"].clone()).unwrap();
    world.fleet.change_policy(|policy| policy.restrictions.lifted.clone_from(&lifted)).unwrap();

    let paid = world.paid_at("meanwhile", 1).await;
    world.until("refused", 1, |view| view["denial"]["code"] == "refused_by_guardian").await;
    world.paid_once(&[paid]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guardian_without_a_valid_token_learns_that_the_freeze_is_sure() {
    let world = with_tokens().await;
    world.shell("echo stale > cy/api.token").await;

    for guardian in ["anna", "cy"] {
        let told = follow(&world, "Freeze the group", "", (guardian, 0)).await;

        assert!(told.contains("is binding: it is confirmed by") && told.contains("lifted"), "{told}");
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_token_a_payment_is_not_guessed_and_a_veto_warns_that_it_may_be_late() {
    let (world, key) = (with_tokens().await, World::key("rent"));
    let options = format!("--config alpha/config.yaml --access anna {}", at(&world, 0));

    for command in ["approve --yes", "veto --reason why", "veto --reason why --unseen"] {
        let told = world.shell(&format!("! igra {command} {key} {options} 2>&1")).await;
        assert!(told.contains("no member could look up this payment"), "{told}");
    }
    let told = world.shell(&format!("igra veto --event {key} --reason why {options} 2>&1")).await;

    assert!(told.contains("If it is already signed, the veto is too late"), "{told}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_copy_of_a_stop_replaces_a_token_only_for_minutes() {
    let world = with_tokens().await;
    let key =
        ApproverKey::read(ApproverScheme::Schnorr, &world.fleet.folder().join("anna/approver.key")).unwrap();
    let now = UNIX_EPOCH.elapsed().unwrap().as_secs();
    let url = world.fleet.signers[0].api.url();

    for (time, shows) in
        [(now, true), (now - 600, true), (now - 1_000, false), (now + 86_400, false), (0, false)]
    {
        let says = Says::Stop { time: UnixSeconds(time), reason: "stolen".to_owned(), event: None };
        let signature = key.sign(&says.hash(world.fleet.group.id()).0);
        let body = json!(Ruling { public_key: key.public_key(), says, signature });
        let post = format!("curl --silent -H content-type:application/json --data '{body}' {url}/v1/rulings");
        for is_new in [true, false] {
            let response: Value = serde_json::from_str(&world.shell(&post).await).unwrap();

            assert_eq!(response["new"], is_new, "{response}");
            assert_eq!(response["shown"].is_object(), shows, "{response}");
        }
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guardian_is_told_if_a_stop_is_not_sure_or_not_allowed_and_can_use_tls() {
    let mut world = guarded().await;
    let (proxy, port) = tls_proxy(&world, world.fleet.signers[0].api.api()).await;
    for member in [1, 2] {
        world.fleet.signers[member].stop().await.unwrap();
    }
    world.shell("igra-signer keygen --member eve --network simnet --out eve").await;
    let freeze = format!(
        "igra freeze --reason why --timeout 1s --config alpha/config.yaml --url https://localhost:{port}"
    );

    for (trusted, options, cause) in [
        ("alpha/config.yaml", "--access anna", "TLS failed"),
        ("proxy.crt", "--key eve/signing.key", "(forbidden)"),
        ("proxy.crt", "--access cy", "cy/approver.key is encrypted"),
        ("proxy.crt", "--access anna", "is NOT binding: it is confirmed only by alpha"),
    ] {
        let told =
            world.shell(&format!("! SSL_CERT_FILE={trusted} {freeze} {options} 2>&1 </dev/null")).await;
        assert!(told.contains(cause), "{told}");
    }
    proxy.abort();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refusal_fails_for_a_mistyped_event_and_for_a_payment_that_is_made() {
    let mut world = prepared().await;
    let never_final = |config: &mut igra_config::Config| config.depths.final_ = 36_000;
    world.fleet.signers.iter().for_each(|signer| drop(signer.change_config(never_final).unwrap()));
    world.begin(&[FUNDS]).await;
    world.post("late", 0).await;
    world.until("late", 0, |view| view["state"] == "settled").await;

    for (id, cause) in [("mistyped", "no member knows this payment"), ("late", "too late")] {
        let options = format!("--reason why --config alpha/config.yaml --access anna {}", at(&world, 0));
        let told = world.shell(&format!("! igra veto {} {options} 2>&1", World::key(id))).await;
        assert!(told.contains(cause), "{told}");
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_id_that_is_the_event_key_of_another_payment_is_neither_approved_nor_vetoed() {
    let (world, key) = with_a_decoy_for_rent().await;
    let options = format!("--config alpha/config.yaml --access anna {}", at(&world, 0));

    for command in ["approve --yes", "veto --reason why", "veto --reason why --unseen"] {
        let told = world.shell(&format!("! igra {command} {key} {options} 2>&1")).await;
        assert!(told.contains("is the id of a payment, but looks like an event key"), "{told}");
    }
    world.shell(&format!("igra veto --reason why --event {key} {options}")).await;

    world.until("rent", 0, |view| view["denial"]["code"] == "refused_by_guardian").await;
    world.until(&key, 0, |view| view["denial"]["code"] == "awaits_approvers").await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_decoy_id_does_not_stop_the_released_refuse_command() {
    let (world, key) = with_a_decoy_for_rent().await;

    let options = format!("--config alpha/config.yaml --access anna {}", at(&world, 0));
    world.shell(&format!("igra veto --event {key} --reason why {options}")).await;

    world.until("rent", 0, |view| view["denial"]["code"] == "refused_by_guardian").await;
    world.until(&key, 0, |view| view["denial"]["code"] == "awaits_approvers").await;
    world.stop().await;
}

/// Two held payments: `rent`, and one whose id is the event key of `rent`. Also returns that key.
async fn with_a_decoy_for_rent() -> (World, String) {
    let world = guarded().await;
    let (key, url) = (World::key("rent").to_string(), at(&world, 0));
    for id in ["rent", &key] {
        let pay = format!("igra pay landlord 80 --id {id} --policy alpha/policy.yaml --timeout 0s {url}");
        world.shell(&format!("{pay} --allow-repeats")).await;
        world.until(id, 0, |view| view["denial"]["code"] == "awaits_approvers").await;
    }
    (world, key)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_name_that_the_members_give_another_address_pays_nobody() {
    let world = guarded().await;
    let (landlord, thief) = (world.recipient(), igra_devnet::up::fresh_address());
    world.shell(&format!("sed s/{landlord}/{thief}/ alpha/policy.yaml > his.yaml")).await;

    let told = world.shell(&format!("! igra pay landlord 1 --policy his.yaml {} 2>&1", at(&world, 0))).await;

    assert!(told.contains("do not all agree on the address of landlord"), "{told}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_approver_signs_a_request_with_nothing_but_a_key() {
    let mut world = prepared().await;
    let two = igra_config::ApiSource {
        approvers: vec!["anna".into(), "bo".into()],
        approvals: 2,
        ..Default::default()
    };
    let source = igra_config::SourceRule::new(igra_devnet::Fleet::SOURCE, two);
    world.fleet.change_policy(|policy| policy.sources = vec![source.clone()]).unwrap();
    world.begin(&[FUNDS]).await;
    let desk = format!("--policy alpha/policy.yaml --access anna {}", at(&world, 0));
    for id in ["rent", "rent-replaced"] {
        world.shell(&format!("igra pay landlord {} --id {id} {desk}", AMOUNT.to_kas())).await;
    }

    world.shell("igra approve rent.json --key bo/transport.key --yes").await;
    world.shell("env -u HOME KUBECONFIG=/none igra approve rent.json --key bo/approver.key --yes").await;
    let told = world.shell(&format!("igra approve rent.json --yes {desk} 2>&1")).await;

    assert!(told.contains("was removed: it is not a valid signature by any approver"), "{told}");
    world.paid_once(&[world.paid_at("rent", 0).await]).await;

    // The original was paid after the first signature of its replacement.
    let told = world.shell(&format!("! igra approve rent-replaced.json --yes {desk} 2>&1")).await;
    assert!(told.contains("rent was paid by the transaction"), "{told}");

    // The cancel comes after the first signature, and the test does not wait for the void.
    world.shell(&format!("igra pay landlord {} --id old-replaced {desk}", AMOUNT.to_kas())).await;
    world.forbid(&[0], &World::key("old"), "withdrawn").await;
    let approve = format!("igra approve old-replaced.json --yes {desk}");
    let told = world.shell(&format!("! {approve} 2>&1")).await;
    assert!(told.contains("old was cancelled by console"), "{told}");
    let confirmed = "--confirm-reason withdrawn --allow-unknown --allow-repeats";
    world.shell(&format!("{approve} {confirmed} --timeout 0s")).await;
    world.stop().await;
}

pub async fn guarded() -> World {
    let mut world = prepared().await;
    world.begin(&[FUNDS; 3]).await;
    world
}

/// A running group whose API needs a token, which no guardian has.
async fn with_tokens() -> World {
    let mut world = prepared().await;
    world.shell("igra-signer token --name shop --role read --add-to tokens.yaml").await;
    let tokens = (igra_config::Auth::Tokens, Some(world.fleet.folder().join("tokens.yaml")));
    for signer in &world.fleet.signers {
        signer.change_config(|config| (config.api.auth, config.api.tokens_file) = tokens.clone()).unwrap();
    }
    world.fleet.start_signers().unwrap();
    world.ready().await;
    world
}

/// A group with the rules of the guide. Cy's key is encrypted.
pub async fn prepared() -> World {
    let world = World::prepare(World::node().await, Plan::default()).await;
    fs::write(world.fleet.folder().join("passphrase"), "a long secret of cy").unwrap();
    let mut approvers = Vec::new();
    for (name, options) in [("anna", ""), ("bo", ""), ("cy", "--encrypt-with passphrase")] {
        let keygen = format!(
            "igra-signer keygen --member {name} --network simnet --out {name} --output json {options}"
        );
        let entry = world.shell(&format!("{keygen}; mv {name}/signing.key {name}/approver.key")).await;
        let public_key =
            serde_json::from_str::<Value>(&entry).unwrap()["publicKey"].as_str().unwrap().to_owned();
        approvers.push(Approver { name: name.to_owned(), scheme: ApproverScheme::Schnorr, public_key });
    }
    let rules = GUIDE.split("```").find_map(|block| block.strip_prefix("yaml")).unwrap();
    let change = |policy: &mut igra_config::PolicyFile| {
        (policy.approvers, policy.restrictions) = (approvers.clone(), serde_yaml::from_str(rules).unwrap());
        policy.destinations.names.insert("landlord".to_owned(), world.recipient().to_owned());
    };
    world.fleet.change_policy(change).unwrap();
    world
}

/// One person runs the commands of a section at one member. Returns all that they print.
async fn follow(world: &World, section: &str, id: &str, (person, member): (&str, usize)) -> String {
    let options = format!("--config gamma/config.yaml --access {person} {}", at(world, member));
    let commands = commands(GUIDE, section).replace("approve ", "approve --yes ").replace("rent-7", id);
    let lines =
        commands.lines().filter(|line| !line.is_empty()).map(|line| format!("{line} {options} 2>&1\n"));
    let variables = "export IGRA_KEY_PASSPHRASE_FILE=passphrase\n".to_owned();
    world.shell(&(variables + &String::from_iter(lines))).await
}

fn at(world: &World, member: usize) -> String {
    format!("--url {}", world.fleet.signers[member].api.url())
}

async fn shows_metric(world: &World, member: usize, line: &str) {
    let is_shown = async || {
        let text = world.fleet.signers[member].api.metrics().await.unwrap();
        if text.contains(line) { Ok(()) } else { Err(text) }
    };
    world.eventually(is_shown).await;
}

/// Returns the port of a proxy with the certificate `proxy.crt`.
async fn tls_proxy(world: &World, signer: SocketAddr) -> (JoinHandle<()>, u16) {
    let certificate = "openssl req -x509 -newkey ed25519 -nodes -keyout proxy.key -out proxy.crt -subj /CN=localhost \
                       -addext subjectAltName=DNS:localhost -addext basicConstraints=critical,CA:FALSE";
    world.shell(certificate).await;
    let chain = vec![CertificateDer::from_pem_file(world.fleet.folder().join("proxy.crt")).unwrap()];
    let key = PrivateKeyDer::from_pem_file(world.fleet.folder().join("proxy.key")).unwrap();
    #[expect(deprecated, reason = "the provider of the test's HTTP client serves too")]
    let config = ServerConfig::builder().with_no_client_auth().with_single_cert(chain, key).unwrap();
    let (acceptor, listener) =
        (TlsAcceptor::from(Arc::new(config)), TcpListener::bind("127.0.0.1:0").await.unwrap());
    let port = listener.local_addr().unwrap().port();
    let serve = async move {
        loop {
            let Ok(mut client) = acceptor.accept(listener.accept().await.unwrap().0).await else { continue };
            let mut signer = TcpStream::connect(signer).await.unwrap();
            tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut signer).await });
        }
    };
    (tokio::spawn(serve), port)
}
