//! Tests one signer alone, with real I/O but without a Kaspa node.

mod capacity;
mod fee_rate;
mod flood;
mod metrics;

use std::{collections::VecDeque, fs, io, net::SocketAddr, path::Path, time::Duration};

use igra_config::{
    AmountRule, ApiSource, Approver, ApproverScheme, Auth, Config, DestinationRule, GroupConfig, PolicyFile,
    SourceRule, TokenHash,
};
use igra_core::{GroupView, Halt, HaltCause, Ignored, Input, messages::MessageKind};
use igra_events::history::Line;
use igra_group::{MemberIndex, Network, Sompi};
use igra_ports::free_port;
use serde_json::{Value, json};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
    sync::oneshot,
    task::JoinHandle,
    time::{Instant, timeout},
};

use super::start;
use crate::{
    cli::{clear_halt, print_history, read_cancelled},
    events::Request,
    exit::{EXIT_SOFTWARE, EXIT_STORAGE},
    keys::{
        ApproverKey,
        test_keys::{ed25519_key, group, schnorr_key},
    },
    log::in_one_line,
    node::*,
    runtime::{Signer, Turn, arrivals::Arrival, log_ignored},
};

const PATIENCE: Duration = Duration::from_secs(30);

fn write_keys(folder: &Path, signing: u8, transport: u8) {
    fs::write(folder.join("signing.key"), hex::encode([signing; 32])).unwrap();
    fs::write(folder.join("transport.key"), hex::encode([transport; 32])).unwrap();
}

fn policy(max_sompi: u64) -> PolicyFile {
    PolicyFile {
        amount: AmountRule { max_sompi: Some(Sompi(max_sompi)), ..AmountRule::default() },
        destinations: DestinationRule::only(vec![recipient()]),
        sources: vec![SourceRule::new("desk", ApiSource::open())],
        ..PolicyFile::default()
    }
}

fn recipient() -> String {
    group().wallet().address().to_string()
}

/// One member with the secrets of bytes 5 and 6, an unreachable Kaspa node, and a policy with the source `desk`.
fn config(folder: &Path) -> Config {
    write_keys(folder, 5, 6);
    let policy_file = folder.join("policy.yaml");
    fs::write(&policy_file, policy(1_000_000_000).to_yaml()).unwrap();
    let group = GroupConfig::builder(Network::Simnet, 1)
        .member("alone", schnorr_key(5).public_key().to_string(), ed25519_key(6).id(), [])
        .build()
        .unwrap();
    let mut config =
        group.config("alone", folder.join("data"), folder, format!("grpc://{}", free_port().unwrap()));
    config.policy_file = policy_file;
    config.gossip.listen = SocketAddr::from(([127, 0, 0, 1], 0));
    (config.api.listen, config.admin.listen) = (free_port().unwrap(), free_port().unwrap());
    config
}

/// A running signer.
struct Alone {
    config: Config,
    stop: oneshot::Sender<()>,
    ended: JoinHandle<Result<(), RunError>>,
}

impl Alone {
    async fn start(config: Config) -> Self {
        let (stop, stopped) = oneshot::channel();
        let ended = tokio::spawn(run(config.clone(), async move { drop(stopped.await) }));
        let alone = Self { config, stop, ended };
        let starts = async {
            while alone.get("/health").await.is_none_or(|(_, body)| body["checks"][0]["name"] == "start") {}
        };
        timeout(PATIENCE, starts).await.expect("it comes to life");
        alone
    }

    /// Status and body; `None` while the port is closed.
    async fn get(&self, path: &str) -> Option<(u16, Value)> {
        let port = if path.starts_with("/v1") { self.config.api.listen } else { self.config.admin.listen };
        ask(port, &format!("GET {path}"), "").await.ok()
    }

    async fn submit(&self, id: &str, amount: u64) -> (u16, Value) {
        let body = json!({"source": "desk", "id": id, "recipient": recipient(), "amountSompi": amount});
        ask(self.config.api.listen, "POST /v1/events", &body.to_string()).await.unwrap()
    }

    /// One check of `/health`.
    async fn check(&self, name: &str) -> Value {
        let (_, body) = self.get("/health").await.unwrap();
        body["checks"].as_array().unwrap().iter().find(|check| check["name"] == name).unwrap().clone()
    }

    async fn stop(self) {
        self.stop.send(()).unwrap();
        timeout(PATIENCE, self.ended).await.expect("it stops").unwrap().unwrap();
    }
}

/// One request on a connection of its own.
async fn ask(port: SocketAddr, what: &str, body: &str) -> io::Result<(u16, Value)> {
    ask_as("none", port, what, body).await
}

async fn ask_as(token: &str, port: SocketAddr, what: &str, body: &str) -> io::Result<(u16, Value)> {
    let mut connection = TcpStream::connect(port).await?;
    let head = format!("Host: signer\r\nConnection: close\r\nAuthorization: Bearer {token}");
    let request = format!("{what} HTTP/1.1\r\n{head}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    connection.write_all(request.as_bytes()).await?;
    let mut answer = String::new();
    connection.read_to_string(&mut answer).await?;
    let (head, body) = answer.split_once("\r\n\r\n").ok_or(io::ErrorKind::UnexpectedEof)?;
    let status =
        head.split(' ').nth(1).and_then(|status| status.parse().ok()).ok_or(io::ErrorKind::InvalidData)?;
    Ok((status, serde_json::from_str(body).unwrap_or_default()))
}

#[tokio::test]
async fn without_its_node_a_signer_lives_and_is_not_ready() {
    let folder = tempfile::tempdir().unwrap();
    let alone = Alone::start(config(folder.path())).await;

    let (status, body) = alone.get("/health/ready").await.unwrap();

    assert_eq!(status, 503);
    let failing: Vec<_> =
        body["failing"].as_array().unwrap().iter().map(|check| check["name"].clone()).collect();
    assert_eq!(failing, ["kaspa-node"]);
    alone.stop().await;
}

#[tokio::test]
async fn an_accepted_request_is_known_after_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let alone = Alone::start(config(folder.path())).await;
    let (status, first) = alone.submit("invoice-1", 500_000_000).await;
    assert_eq!(status, 202, "{first}");
    let (_, group) = alone.get("/v1/group").await.unwrap();
    let config = alone.config.clone();
    alone.stop().await;

    let again = Alone::start(config).await;

    let (status, second) = again.submit("invoice-1", 500_000_000).await;
    assert_eq!((status, &second["event"]), (200, &first["event"]));
    assert_eq!(again.submit("invoice-1", 400_000_000).await.0, 409);
    let (_, group_again) = again.get("/v1/group").await.unwrap();
    assert_eq!(group_again["epoch"].as_u64().unwrap(), group["epoch"].as_u64().unwrap() + 1);
    again.stop().await;
}

#[tokio::test]
async fn a_cancelled_request_stays_cancelled_if_a_new_volume_gets_the_history() {
    let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let file = folders[0].path().join("paid.jsonl");
    let [old, new] = folders.each_ref().map(|folder| config(folder.path()));
    let at = [&old, &new].map(|config| config.api.listen.to_string());
    let (old, (printed, read)) = (Alone::start(old).await, (file.clone(), file));
    let (_, taken) = old.submit("invoice-1", 500_000_000).await;
    let cancel = format!("POST /v1/events/{}/cancel", taken["event"].as_str().unwrap());
    let reason = json!({"reason": "nobody asked for it"}).to_string();
    assert_eq!(ask(old.config.api.listen, &cancel, &reason).await.unwrap().0, 200);
    let [from, to] = at;
    print_history(&from, &printed).await.unwrap();
    old.stop().await;

    let new = Alone::start(new).await;
    read_cancelled(&to, &read).await.unwrap();

    let (status, answer) = new.submit("invoice-1", 500_000_000).await;
    assert_eq!((status, &answer["code"]), (422, &json!("cancelled")), "{answer}");
    assert_eq!(new.submit("invoice-2", 500_000_000).await.0, 202);
    new.stop().await;
}

#[tokio::test]
async fn a_disputed_request_is_imported_with_the_cancelled_ones_but_a_paid_one_is_not() {
    let folder = tempfile::tempdir().unwrap();
    let alone = Alone::start(config(folder.path())).await;
    let (_, group) = alone.get("/v1/group").await.unwrap();
    let history_of = serde_json::from_value(group["group"].clone()).unwrap();
    let ended = |byte, kind, daa_score| {
        let event = igra_tx::EventKey::from_bytes([byte; 32]);
        let transaction = igra_tx::TransactionId::from_bytes([7; 32]);
        json!(igra_core::PastEvent::from(igra_core::EndedEvent { event, transaction, kind, daa_score }))
    };
    let disputed = ended(1, igra_tx::ProposalKind::Void, 0);
    let lines = [
        json!(Line::First { history_of, sources: Vec::new(), moved: false }),
        disputed.clone(),
        ended(2, igra_tx::ProposalKind::Pay, 40),
        json!(Line::Last { through: None, events: 2, closed: 0 }),
    ];
    let file = folder.path().join("paid.jsonl");
    fs::write(&file, lines.map(|line| line.to_string()).join("\n")).unwrap();

    read_cancelled(&alone.config.api.listen.to_string(), &file).await.unwrap();

    let (_, history) = alone.get("/v1/history").await.unwrap();
    assert_eq!(history["events"], json!([disputed]));
    alone.stop().await;
}

#[tokio::test]
async fn the_command_that_clears_a_halt_clears_what_the_signer_shows() {
    let folder = tempfile::tempdir().unwrap();
    let alone = Alone::start(config(folder.path())).await;
    for reason in ["anna: stop", "bo: stop"] {
        let order = json!({"reason": reason}).to_string();
        assert_eq!(ask(alone.config.api.listen, "POST /v1/halt", &order).await.unwrap().0, 200);
    }
    let api = alone.config.api.listen.to_string();
    clear_halt(&api, "anna: it was found").await.unwrap();
    let (_, group) = alone.get("/v1/group").await.unwrap();
    assert_eq!(
        (&group["stopped"], &group["interventions"][0]["about"]),
        (&json!(false), &json!("anna: stop; bo: stop"))
    );
    alone.stop().await;
}

#[tokio::test]
async fn a_changed_policy_is_loaded_and_a_broken_one_is_not() {
    let folder = tempfile::tempdir().unwrap();
    let alone = Alone::start(config(folder.path())).await;
    let denied_at = async |amount| {
        let mut number = 0;
        while alone.submit(&format!("probe-{amount}-{number}"), amount).await.0 != 422 {
            number += 1;
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };

    fs::write(&alone.config.policy_file, policy(300_000_000).to_yaml()).unwrap();
    timeout(PATIENCE, denied_at(400_000_000)).await.expect("the new limit holds");
    fs::write(&alone.config.policy_file, "amount: nonsense").unwrap();
    timeout(PATIENCE, denied_at(400_000_000)).await.expect("the last good limit holds");

    assert_eq!(alone.submit("small", 200_000_000).await.0, 202);
    let refused = async { while alone.check("policy").await["status"] != "warn" {} };
    timeout(PATIENCE, refused).await.expect("the refusal is told");
    alone.stop().await;
}

/// A policy under which this approver alone lets `desk` pay.
fn policy_of_one_approver(name: &str, secret: u8) -> PolicyFile {
    let (scheme, public_key) = (ApproverScheme::Schnorr, schnorr_key(secret).public_key().to_string());
    let approver = Approver { name: name.to_owned(), scheme, public_key };
    let sources = vec![SourceRule::new("desk", ApiSource::signed_by([name]))];
    PolicyFile { approvers: vec![approver], sources, ..policy(1_000_000_000) }
}

#[tokio::test]
async fn a_request_is_denied_once_its_approver_is_removed_and_allowed_when_he_is_back() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    let file = config.policy_file.clone();
    fs::write(&file, policy_of_one_approver("anna", 11).to_yaml()).unwrap();
    let alone = Alone::start(config).await;
    let (_, identity) = alone.get("/v1/identity").await.unwrap();
    let request = Request {
        source: "desk".to_owned(),
        id: "invoice-1".to_owned(),
        recipient: recipient(),
        amount: Sompi(500_000_000),
        deadline: None,
        memo: String::new(),
    };
    let group = identity["group"].as_str().unwrap().parse().unwrap();
    let signature = ApproverKey::Schnorr(schnorr_key(11)).sign(&request.hash(Network::Simnet, group));
    let body = json!({
        "source": "desk", "id": "invoice-1", "recipient": recipient(), "amountSompi": "500000000",
        "approvals": [{"approver": "anna", "signature": hex::encode(signature)}],
    });
    let (status, taken) = ask(alone.config.api.listen, "POST /v1/events", &body.to_string()).await.unwrap();
    assert_eq!(status, 202, "{taken}");
    let event = format!("/v1/events/{}", taken["event"].as_str().unwrap());
    let stands = async |state: &str| while alone.get(&event).await.unwrap().1["state"] != state {};

    fs::write(&file, policy_of_one_approver("bo", 12).to_yaml()).unwrap();
    timeout(PATIENCE, stands("denied")).await.expect("anna's word counts no more");
    fs::write(&file, policy_of_one_approver("anna", 11).to_yaml()).unwrap();
    timeout(PATIENCE, stands("verified")).await.expect("anna's word counts again");
    alone.stop().await;
}

#[tokio::test]
async fn a_signer_that_an_alarm_halted_is_not_ready_and_says_why() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    let admin = config.admin.listen;
    let mut started = start::start(config).await.unwrap();
    let failing = async || {
        let (_, body) = ask(admin, "GET /health/ready", "").await.unwrap();
        let names = body["failing"].as_array().unwrap().iter().map(|check| check["name"].clone());
        names.collect::<Vec<_>>()
    };
    assert_eq!(failing().await, ["kaspa-node"]);

    let halt =
        Halt { cause: HaltCause::SecondCopy, text: "two of us".to_owned(), since: igra_core::UnixSeconds(0) };
    let view = GroupView { halt: Some(halt), ..started.signer.coordinator.view() };
    started.signer.show_health(&view);

    assert_eq!(failing().await, ["kaspa-node", "alarm"]);
    let (_, body) = ask(admin, "GET /health/ready", "").await.unwrap();
    assert_eq!(body["failing"][1]["details"]["finding"]["kind"], "second_copy");
    let text = started.signer.metrics.text();
    assert!(
        text.contains("igra_halted 1") && text.contains("igra_halted_since_timestamp_seconds 0"),
        "{text}"
    );
    started.shutdown().await;
}

#[tokio::test]
async fn a_signer_whose_approval_numbers_are_exhausted_is_not_ready() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    let admin = config.admin.listen;
    let mut started = start::start(config).await.unwrap();

    let view = GroupView { promise: u64::MAX, ..started.signer.coordinator.view() };
    started.signer.show_health(&view);

    let (_, body) = ask(admin, "GET /health/ready", "").await.unwrap();
    assert_eq!(body["failing"][1]["name"], "transport-key");
    started.shutdown().await;
}

#[tokio::test]
async fn a_server_that_breaks_ends_the_signer() {
    let folder = tempfile::tempdir().unwrap();
    let mut started = start::start(config(folder.path())).await.unwrap();
    started.tasks.spawn("what broke", async { panic!("on purpose") });

    let ended = timeout(PATIENCE, started.run_until(std::future::pending())).await;

    let error = ended.expect("it ends").unwrap_err();
    assert_eq!(
        (error.exit_code(), error.to_string().as_str()),
        (EXIT_SOFTWARE, "what broke exited unexpectedly")
    );
    started.shutdown().await;
}

fn tokens(token: &str) -> String {
    format!("tokens: [{{name: desk, hash: '{}', roles: [read]}}]", TokenHash::of(token.as_bytes()))
}

fn with_tokens(folder: &Path, content: &str) -> Config {
    let mut config = config(folder);
    let file = folder.join("tokens.yaml");
    fs::write(&file, content).unwrap();
    (config.api.auth, config.api.tokens_file) = (Auth::Tokens, Some(file));
    config
}

#[tokio::test]
async fn new_tokens_hold_without_a_restart_and_a_bad_file_changes_none() {
    let folder = tempfile::tempdir().unwrap();
    let config = with_tokens(folder.path(), &tokens("the-first-token-of-all"));
    let (port, file) = (config.api.listen, config.api.tokens_file.clone().unwrap());
    let alone = Alone::start(config).await;
    let status = async |token| ask_as(token, port, "GET /v1/identity", "").await.unwrap().0;
    assert_eq!(status("the-first-token-of-all").await, 200);

    fs::write(&file, tokens("the-second-token-of-all")).unwrap();
    let taken = async {
        while status("the-second-token-of-all").await != 200 {
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    };
    timeout(PATIENCE, taken).await.expect("the new token is taken");
    assert_eq!(status("the-first-token-of-all").await, 401);

    fs::write(&file, "tokens: [the-second-token-of-all]").unwrap();
    let refused = async { while alone.check("tokens").await["status"] != "warn" {} };
    timeout(PATIENCE, refused).await.expect("the refusal is told");
    assert_eq!(status("the-second-token-of-all").await, 200);
    alone.stop().await;
}

#[tokio::test]
async fn a_broken_tokens_file_closes_the_api_until_it_is_good() {
    let folder = tempfile::tempdir().unwrap();
    let config = with_tokens(folder.path(), "tokens: [a-token-that-nobody-may-see]");
    let (port, file) = (config.api.listen, config.api.tokens_file.clone().unwrap());

    let alone = Alone::start(config).await;

    let ask = async || ask_as("the-first-token-of-all", port, "GET /v1/identity", "").await.unwrap();
    let (status, body) = ask().await;
    assert_eq!((status, &body["code"]), (503, &json!("tokens_unreadable")));
    let check = alone.check("tokens").await;
    let message = check["message"].as_str().unwrap();
    assert!(
        check["details"]["finding"]["code"] == "tokens_unreadable" && message.contains("tokens.yaml"),
        "{check}"
    );
    assert_eq!(check["status"], "fail", "clients are sent to members that answer them");
    assert!(!message.contains("nobody-may-see"), "{check}");
    fs::write(&file, tokens("the-first-token-of-all")).unwrap();
    let opens = async {
        while ask().await.0 != 200 {
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    };
    timeout(PATIENCE, opens).await.expect("it opens by itself");
    assert_eq!(alone.check("tokens").await["status"], "pass");
    alone.stop().await;
}

#[tokio::test]
async fn liveness_responds_while_the_database_is_loaded() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    let store = config.data_dir.join("store");
    fs::create_dir_all(&store).unwrap();
    // The database reads this file first. As a pipe it cannot be opened before somebody writes to it.
    let pipe = store.join("CURRENT");
    assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let admin = config.admin.listen;
    let started = tokio::spawn(run(config, std::future::pending()));

    let live =
        async { while ask(admin, "GET /health/live", "").await.map_or(0, |(status, _)| status) != 200 {} };
    let live = timeout(PATIENCE, live).await;
    let ready = ask(admin, "GET /health/ready", "").await;

    tokio::task::spawn_blocking(|| fs::write(pipe, "nonsense")).await.unwrap().unwrap();
    let ended = timeout(PATIENCE, started).await.expect("it ends").unwrap();
    assert_eq!(ended.unwrap_err().exit_code(), EXIT_STORAGE);
    assert!(live.is_ok(), "nothing answers while the store is read");
    let (status, body) = ready.unwrap();
    assert_eq!((status, &body["failing"][0]["name"]), (503, &json!("start")));
}

#[tokio::test]
async fn a_key_that_is_not_the_members_fails_the_start_with_its_exit_code() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    write_keys(folder.path(), 7, 6);

    let error = run(config, std::future::pending()).await.unwrap_err();

    assert_eq!(error.exit_code(), EXIT_CONFIG);
    let text = in_one_line(&error);
    assert!(text.contains("member alone") && text.contains("public key"), "{text}");
    assert!(!text.contains(&hex::encode([7; 32])), "{text}");
}

#[tokio::test]
async fn a_database_on_another_volume_is_quarantined_until_an_administrator_releases_it() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    Alone::start(config.clone()).await.stop().await;
    let other = Config { volume_id: Some("another".to_owned()), ..config };
    for _ in 0..2 {
        let alone = Alone::start(other.clone()).await;
        let (_, group) = alone.get("/v1/group").await.unwrap();
        assert_eq!(group["quarantine"]["causes"], json!(["other_volume"]));
        let check = alone.check("quarantine").await;
        assert_eq!(check["status"], "fail");
        assert_eq!(check["details"]["finding"]["code"], "database_is_copy");
        alone.stop().await;
    }
    let alone = Alone::start(other.clone()).await;
    let order = json!({"reason": "its name alone was changed"}).to_string();

    let (status, group) = ask(other.api.listen, "POST /v1/quarantine/release", &order).await.unwrap();

    assert_eq!((status, &group["quarantine"]), (200, &json!(null)), "{group}");
    assert_eq!(group["interventions"][0]["reason"], "its name alone was changed");
    assert_eq!(alone.check("quarantine").await["status"], "pass");
    alone.stop().await;
    let again = Alone::start(other).await;
    assert_eq!(again.check("quarantine").await["status"], "pass");
    again.stop().await;
}

#[tokio::test]
async fn a_second_signer_on_one_database_does_not_start() {
    let folder = tempfile::tempdir().unwrap();
    let first = Alone::start(config(folder.path())).await;

    let error = run(config(folder.path()), std::future::pending()).await.unwrap_err();

    assert_eq!(error.exit_code(), EXIT_STORAGE);
    assert!(error.to_string().contains("in use by another process"), "{error}");
    first.stop().await;
}

#[test]
fn an_ignored_message_is_logged_with_its_sender_and_its_kind() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let log = tracing_subscriber::fmt().json().with_max_level(tracing::Level::DEBUG);
    let group = group();

    tracing::subscriber::with_default(log.with_writer(file.reopen().unwrap()).finish(), || {
        log_ignored(&Ignored::StaleView, Some((MemberIndex(1), MessageKind::Propose)), &group);
    });

    let line: Value = fs::read_to_string(file.path()).unwrap().parse().unwrap();
    let from = &group.member(MemberIndex(1)).unwrap().name;
    let fields = json!({ "message": "a message had no effect", "reason": "stale_view", "from": from, "kind": "propose" });
    assert_eq!(line["fields"], fields);
}
