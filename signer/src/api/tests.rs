//! Tests the API over real HTTP, in front of a real signer that has neither peers nor a Kaspa node.

mod admin;
mod admin_commands;
mod feed;
mod folder;
pub(crate) mod http;
mod limits;
mod openapi;
mod rpc;
mod schema;
mod spending_limits;
mod without_token;

use std::{fs, net::SocketAddr};

use axum::http::Method;
use igra_config::{
    ApiSource, Approver, ApproverScheme, GroupConfig, PolicyFile, Role, SourceRule, TokenEntry, TokenHash,
    TokensFile,
};
use igra_core::Input;
use igra_group::{MemberIndex, Network, Sompi};
use igra_ports::free_port;
use serde_json::{Value, json};
use tokio::{
    net::TcpListener,
    sync::{oneshot, watch},
};

use self::http::Answer;
use super::*;
use crate::{
    app::Embedded,
    keys::test_keys::{address, group, schnorr_key},
    runtime::handle::Queues,
};

const SUBMIT: &str = "submit-token-of-16";
const READ: &str = "read-token-of-16-or-more";
const ADMIN: &str = "admin-token-of-16-or-more";
const HALT: &str = "halt-token-of-16-or-more";
/// The policy denies larger amounts.
const MOST: Sompi = Sompi(1_000 * KAS);
const KAS: u64 = igra_group::SOMPI_PER_KAS;

/// A served API and what stops it.
struct Served {
    address: SocketAddr,
    metrics: Metrics,
    _stop: oneshot::Sender<()>,
}

/// Source `desk` trusts this API. Sources `git` and `office` need anna's signature, and `git` needs no token.
fn policy() -> PolicyFile {
    let mut policy =
        PolicyFile::load(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/examples/policy.yaml")).unwrap();
    let approver = |name: &str, byte| {
        let public_key = schnorr_key(byte).public_key().to_string();
        Approver { name: name.to_owned(), scheme: ApproverScheme::Schnorr, public_key }
    };
    policy.approvers.extend([approver("anna", 11), approver("cy", 12)]);
    let signed = |without_token| ApiSource { without_token, ..ApiSource::signed_by(["anna"]) };
    let sources = [("desk", ApiSource::open()), ("git", signed(true)), ("office", signed(false))];
    policy.sources.extend(sources.map(|(name, api)| SourceRule::new(name, api)));
    policy.amount.max_sompi = Some(MOST);
    policy.successor = Some(address(Network::Simnet, 9));
    policy.restrictions = serde_json::from_value(json!({"guardians": ["cy"]})).unwrap();
    let day =
        json!({"name": "day", "window": {"utcDay": true}, "limitSompi": 100 * MOST.0, "scope": "group"});
    policy.volumes.push(serde_json::from_value(day).unwrap());
    policy
}

fn verifier() -> NewestVerifier {
    let verifier = Arc::new(Verifier::new(&group(), &policy()).unwrap());
    Arc::new(move || verifier.clone())
}

/// The tokens that a member accepts.
fn tokens_of(member: &str) -> Access {
    let entry = |name: &str, token: &str, role, member: Option<&str>| TokenEntry {
        name: name.to_owned(),
        member: member.map(str::to_owned),
        hash: TokenHash::of(token.as_bytes()),
        roles: vec![role],
        in_clear: false,
    };
    let entries = [
        entry("desk", SUBMIT, Role::Submit, None),
        entry("eyes", READ, Role::Read, None),
        entry("stop", HALT, Role::Halt, None),
        entry("all", ADMIN, Role::Admin, Some("alpha")),
    ];
    let tokens = Tokens::new(&TokensFile { tokens: entries.to_vec() }, member);
    Access::Tokens(watch::channel(Some(tokens)).1)
}

fn tokens() -> Access {
    tokens_of("alpha")
}

const OPEN: Access = Access::Open { orders: true };

fn rate(per_second: u32, burst: u32) -> RateLimit {
    let (per_second, burst) = (per_second.try_into().unwrap(), burst.try_into().unwrap());
    RateLimit { per_second, burst, proxies: Arc::new([]) }
}

/// Starts the member alpha, which runs until the test ends.
async fn api(access: Access) -> Api {
    let (folder, group) = (tempfile::tempdir().unwrap(), group());
    for file in ["signing.key", "transport.key"] {
        fs::write(folder.path().join(file), hex::encode([1; 32])).unwrap();
    }
    let members = group.members().iter().fold(GroupConfig::builder(Network::Simnet, 2), |builder, it| {
        builder.member(
            &it.name,
            it.key.to_string(),
            it.transport,
            [free_port().unwrap().to_string().parse().unwrap()],
        )
    });
    let node = format!("grpc://{}", free_port().unwrap());
    let mut config =
        members.build().unwrap().config("alpha", folder.path().join("data"), folder.path(), node);
    config.policy_file = folder.path().join("policy.yaml");
    fs::write(&config.policy_file, policy().to_yaml()).unwrap();
    let anywhere = SocketAddr::from(([127, 0, 0, 1], 0));
    (config.gossip.listen, config.api.listen, config.admin.listen) =
        (anywhere, free_port().unwrap(), free_port().unwrap());
    let signer = Embedded::start(config).await.unwrap();
    let handle = signer.handle();
    tokio::spawn(async move { (signer.run(std::future::pending()).await, folder) });
    let identity = Identity::new(&group, group.index_by_name("alpha").unwrap()).unwrap();
    Api { handle, verifier: verifier(), access, identity: Arc::new(identity), metrics: Metrics::new() }
}

async fn halted(api: Api) -> Api {
    api.handle.admin_command(Input::Halt { reason: "stop: it broke".to_owned() }).await.unwrap().unwrap();
    api
}

async fn serve(access: Access, rate: RateLimit) -> Served {
    serve_api(api(access).await, rate).await
}

async fn serve_api(api: Api, rate: RateLimit) -> Served {
    let metrics = api.metrics.clone();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (stop, stopped) = oneshot::channel::<()>();
    tokio::spawn(api.serve(listener, rate, async move { drop(stopped.await) }));
    Served { address, metrics, _stop: stop }
}

fn often() -> RateLimit {
    rate(10_000, 10_000)
}

async fn open() -> Served {
    serve(OPEN, often()).await
}

impl Served {
    async fn send(&self, method: Method, path: &str, token: Option<&str>, body: &str) -> Answer {
        let bearer = token.map(|token| format!("Bearer {token}"));
        let headers: Vec<_> = bearer.iter().map(|bearer| ("authorization", bearer.as_str())).collect();
        let answer = http::send(self.address, method.clone(), path, &headers, body).await;
        schema::check(&method, path, &answer);
        answer
    }

    async fn post(&self, body: impl AsRef<str>) -> (StatusCode, Value) {
        let answer = self.send(Method::POST, "/v1/events", None, body.as_ref()).await;
        (answer.status, answer.json())
    }

    async fn get(&self, path: &str) -> (StatusCode, Value) {
        let answer = self.send(Method::GET, path, None, "").await;
        (answer.status, answer.json())
    }
}

fn event(id: &str, amount: Value) -> Value {
    json!({"source": "desk", "id": id, "recipient": address(Network::Simnet, 3), "amountSompi": amount})
}

fn with(field: &str, value: Value) -> String {
    let mut event = event("a", json!(5 * KAS));
    event[field] = value;
    event.to_string()
}

/// The code and field of an error response, whose shape is also checked.
fn refused(body: &Value) -> (String, Option<String>) {
    for field in ["message", "timestamp", "requestId"] {
        assert!(body[field].as_str().is_some_and(|text| !text.is_empty()), "{body}");
    }
    let field = body["details"]["field"].as_str().map(str::to_owned);
    (body["code"].as_str().unwrap().to_owned(), field)
}

#[tokio::test]
async fn a_request_is_stored_once_and_a_repeat_returns_the_same_key() {
    let api = open().await;

    let (first, receipt) = api.post(event("a", json!("500000000")).to_string()).await;
    let (again, same) = api.post(event("a", json!(5 * KAS)).to_string()).await;

    assert_eq!((first, again), (StatusCode::ACCEPTED, StatusCode::OK));
    assert_eq!(receipt, same);
    assert_eq!(receipt["state"], "verified");
    let (found, shown) = api.get(&format!("/v1/events/{}", receipt["event"].as_str().unwrap())).await;
    assert_eq!(found, StatusCode::OK);
    assert_eq!((&shown["amountSompi"], &shown["source"]), (&json!("500000000"), &json!("desk")));
    assert_eq!(shown["explanation"]["reason"], "node_down");
}

#[tokio::test]
async fn the_same_id_with_another_payload_is_a_conflict() {
    let api = open().await;
    let (_, receipt) = api.post(event("a", json!(5 * KAS)).to_string()).await;

    let (status, body) = api.post(event("a", json!(6 * KAS)).to_string()).await;

    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::CONFLICT, "event_replayed"));
    assert_eq!(body["details"]["event"], receipt["event"]);
    assert!(body["details"]["firstSeen"].is_u64());
    assert!(api.metrics.text().contains("igra_events_total{outcome=\"replayed\",source=\"request\"} 1"));
}

#[tokio::test]
async fn a_denial_names_rule_and_values() {
    let api = open().await;
    let (status, body) = api.post(event("a", json!(1_001 * KAS)).to_string()).await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::UNPROCESSABLE_ENTITY, "amount_above_max"));
    let details = &body["details"];
    assert_eq!(details["rule"], "amount.max");
    assert_eq!(details["actual"], Sompi(1_001 * KAS).to_string());
    assert_eq!(details["allowed"], MOST.to_string());
}

#[tokio::test]
async fn bad_input_is_rejected_with_code_and_field() {
    let api = open().await;
    let foreign = address(Network::Mainnet, 3);
    let rows = [
        ("{".to_owned(), "malformed_json", None),
        ("nonsense".to_owned(), "malformed_json", None),
        (String::new(), "malformed_json", None),
        (with("amountSompi", json!(0)), "amount_zero", Some("amountSompi")),
        (with("amountSompi", json!("18446744073709551616")), "amount_invalid", Some("amountSompi")),
        (with("amountSompi", json!(-1)), "amount_invalid", Some("amountSompi")),
        (
            with("amountSompi", json!(0)).replace(":0", ":18446744073709551616"),
            "amount_invalid",
            Some("amountSompi"),
        ),
        (with("recipient", json!(foreign)), "wrong_network", Some("recipient")),
        (with("recipient", json!("kaspasim:qq")), "invalid_recipient", Some("recipient")),
        (with("network", json!("mainnet")), "wrong_network", Some("network")),
        (with("group", json!("00")), "wrong_group", Some("group")),
        (with("source", json!("elsewhere")), "unknown_source", Some("source")),
        (with("id", json!("a b")), "invalid_id", Some("id")),
        (with("memo", json!("x".repeat(1025))), "invalid_memo", Some("memo")),
        (with("extra", json!(1)), "malformed_request", Some("extra")),
        (with("deadline", json!("soon")), "malformed_request", Some("deadline")),
        ("[]".to_owned(), "malformed_request", None),
    ];
    for (body, code, field) in rows {
        let (status, answer) = api.post(body.clone()).await;
        assert_eq!(status, StatusCode::BAD_REQUEST, "{body}");
        let expected = (code.to_owned(), field.map(str::to_owned));
        if code != "malformed_request" || field.is_some() {
            assert_eq!(refused(&answer), expected, "{body}");
        }
    }
    assert!(api.metrics.text().contains("igra_events_total{outcome=\"invalid\",source=\"request\"} 17"));
}

#[tokio::test]
async fn a_token_permits_only_the_routes_of_its_roles() {
    let api = serve(tokens(), often()).await;
    let status = async |method, path, token, body: &str| api.send(method, path, token, body).await.status;
    let body = event("a", json!(5 * KAS)).to_string();
    let unauthorized = StatusCode::UNAUTHORIZED;

    for token in [None, Some("wrong-token-of-16-or-more"), Some("")] {
        assert_eq!(status(Method::POST, "/v1/events", token, &body).await, unauthorized);
        assert_eq!(status(Method::GET, "/v1/identity", token, "").await, unauthorized);
    }
    assert_eq!(status(Method::POST, "/v1/events", Some(READ), &body).await, StatusCode::FORBIDDEN);
    assert_eq!(status(Method::GET, "/v1/group", Some(SUBMIT), "").await, StatusCode::FORBIDDEN);
    assert_eq!(status(Method::POST, "/v1/events", Some(SUBMIT), &body).await, StatusCode::ACCEPTED);
    assert_eq!(status(Method::GET, "/v1/group", Some(READ), "").await, StatusCode::OK);
    assert_eq!(status(Method::POST, "/v1/events", Some(ADMIN), &body).await, StatusCode::OK);
    assert_eq!(status(Method::GET, "/v1/events", Some(ADMIN), "").await, StatusCode::OK);
}

#[tokio::test]
async fn while_no_tokens_can_be_read_the_api_is_closed_and_says_so() {
    let (newest, tokens) = watch::channel(None);
    let api = serve(Access::Tokens(tokens), often()).await;
    let answer = api.send(Method::GET, "/v1/group", Some(READ), "").await;
    assert_eq!(answer.status, StatusCode::SERVICE_UNAVAILABLE);
    assert_eq!(refused(&answer.json()).0, "tokens_unreadable");
    newest.send_replace(Some(Tokens::new(&TokensFile { tokens: Vec::new() }, "alpha")));
    assert_eq!(api.send(Method::GET, "/v1/group", Some(READ), "").await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn a_wrong_token_gets_only_the_authentication_scheme() {
    let api = serve(tokens(), often()).await;
    let response = api.send(Method::POST, "/v1/events", Some("wrong-token-of-16-or-more"), "{").await;
    assert_eq!(response.headers["www-authenticate"], "Bearer");
    assert_eq!(refused(&response.json()).0, "unauthorized");
}

#[tokio::test]
async fn unknown_paths_methods_and_events_have_the_same_shape() {
    let api = open().await;
    let (status, body) = api.get("/v2/events").await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::NOT_FOUND, "not_found"));
    let response = api.send(Method::DELETE, "/v1/events", None, "").await;
    assert!(response.headers["allow"].contains("POST"));
    assert_eq!(response.status, StatusCode::METHOD_NOT_ALLOWED);
    assert_eq!(refused(&response.json()).0, "method_not_allowed");
    let (status, body) = api.get(&format!("/v1/events/{}", "00".repeat(32))).await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::NOT_FOUND, "unknown_event"));
    let (status, body) = api.get("/v1/events/nonsense").await;
    assert_eq!(status, StatusCode::BAD_REQUEST);
    assert_eq!(refused(&body), ("malformed_request".to_owned(), Some("key".to_owned())));
}

#[tokio::test]
async fn a_request_keeps_the_id_that_its_client_gave_it() {
    let api = open().await;
    let ask =
        async |id: &str| http::send(api.address, Method::GET, "/nowhere", &[("x-request-id", id)], "").await;
    let answer = ask("mine-7").await;
    assert_eq!(answer.headers["x-request-id"], "mine-7");
    assert_eq!(answer.json()["requestId"], "mine-7");
    assert_eq!(ask(&"x".repeat(65)).await.headers["x-request-id"].len(), 16);
}

#[tokio::test]
async fn events_come_in_pages_that_miss_none() {
    let api = open().await;
    for id in 0..5 {
        api.post(event(&id.to_string(), json!(5 * KAS)).to_string()).await;
    }
    let mut path = "/v1/events?limit=2".to_owned();
    let mut seen = Vec::new();
    loop {
        let (status, page) = api.get(&path).await;
        assert_eq!(status, StatusCode::OK);
        seen.extend(
            page["events"]
                .as_array()
                .unwrap()
                .iter()
                .map(|event| event["event"].as_str().unwrap().to_owned()),
        );
        let Some(next) = page["next"].as_str() else { break };
        path = format!("/v1/events?limit=2&after={next}");
    }
    assert_eq!(seen.len(), 5);
    assert!(seen.is_sorted_by(|a, b| a < b));
    for query in ["limit=0", "limit=501", "limit=x", "after=x", "from=1"] {
        assert_eq!(api.get(&format!("/v1/events?{query}")).await.0, StatusCode::BAD_REQUEST, "{query}");
    }
}

#[tokio::test]
async fn a_search_has_the_payments_to_its_recipients_and_refuses_too_many_or_invalid_ones() {
    let api = open().await;
    let paid = |byte: u8| {
        let (key, recipient) = (hex::encode([byte; 32]), address(Network::Simnet, 3 + byte % 2));
        json!({"event": key, "transaction": key, "kind": "pay", "daaScore": 1, "recipient": recipient, "amountSompi": "5"})
    };
    let post = async |path: &str, body: Value| api.send(Method::POST, path, None, &body.to_string()).await;
    let history = json!({"events": Vec::from_iter((1..=6).map(paid)), "closed": [], "reason": "test"});
    assert_eq!(post("/v1/predecessor/history", history).await.status, StatusCode::OK);

    let page = post("/v1/search", json!({"recipients": [address(Network::Simnet, 3)]})).await.json();

    let found = Vec::from_iter(page["events"].as_array().unwrap().iter().map(|it| it["event"].clone()));
    assert!([2, 4, 6].iter().all(|byte| found.contains(&paid(*byte)["event"])), "{page}");
    for recipients in [vec![address(Network::Simnet, 3); 3_001], vec!["kaspasim:no".to_owned()]] {
        let refusal = post("/v1/search", json!({"recipients": recipients})).await.json();
        assert_eq!(refused(&refusal).1.as_deref(), Some("recipients"));
    }
}

#[tokio::test]
async fn the_history_comes_in_pages_and_another_member_takes_them() {
    let (from, to) = (serve(tokens(), often()).await, serve(tokens(), often()).await);
    let ask = async |api: &Served, method, path: &str, body: Value| {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let answer = api.send(method, path, Some(ADMIN), &body).await;
        (answer.status, answer.json())
    };
    for byte in 1..=3 {
        let path = format!("/v1/events/{}/forbid", hex::encode([byte; 32]));
        let (status, body) = ask(&from, Method::POST, &path, json!({"reason": "sent by mistake"})).await;
        assert_eq!(status, StatusCode::OK, "{body}");
    }

    let (_, first) = ask(&from, Method::GET, "/v1/history?limit=2", Value::Null).await;
    let next = first["next"].as_str().unwrap();
    let (_, last) = ask(&from, Method::GET, &format!("/v1/history?limit=2&after={next}"), Value::Null).await;

    assert_eq!([&first, &last].map(|page| page["closed"].as_array().unwrap().len()), [2, 1]);
    assert_eq!(last["next"], Value::Null);
    for page in [&first, &last] {
        let mut body = json!({"events": page["events"], "closed": page["closed"]});
        let told = ask(&to, Method::POST, "/v1/predecessor/history", body.clone()).await;
        assert_eq!(told.0, StatusCode::BAD_REQUEST, "it needs a reason: {}", told.1);
        body["reason"] = json!("from alpha's signer");
        let told = ask(&to, Method::POST, "/v1/predecessor/history", body).await;
        assert_eq!(told.0, StatusCode::OK, "{}", told.1);
    }
    let (_, taken) = ask(&to, Method::GET, "/v1/history", Value::Null).await;
    assert_eq!(taken["closed"].as_array().unwrap().len(), 3);
}

#[tokio::test]
async fn a_successor_is_confirmed_by_its_address() {
    let api = serve(tokens(), often()).await;
    let confirm = async |address: &str| {
        let order = json!({"address": address, "reason": "told by phone"}).to_string();
        let answer = api.send(Method::POST, "/v1/successor/confirm", Some(ADMIN), &order).await;
        (answer.status, answer.json()["code"].as_str().map(str::to_owned))
    };
    assert_eq!(confirm(&address(Network::Simnet, 9)).await, (StatusCode::OK, None));
    let code = |text: &str| Some(text.to_owned());
    assert_eq!(confirm(&address(Network::Simnet, 8)).await, (StatusCode::CONFLICT, code("nothing_to_do")));
    assert_eq!(
        confirm(&address(Network::Mainnet, 9)).await,
        (StatusCode::BAD_REQUEST, code("malformed_request"))
    );
}

#[tokio::test]
async fn group_and_identity_are_shown() {
    let api = open().await;
    let (_, identity) = api.get("/v1/identity").await;
    assert_eq!(identity["member"], "alpha");
    assert_eq!(identity["address"], group().wallet().address().to_string());
    assert_eq!((&identity["network"], &identity["group"]), (&json!("simnet"), &json!(group().id())));
    let (_, shown) = api.get("/v1/group").await;
    assert_eq!((&shown["member"], &shown["balanceSompi"]), (&json!("alpha"), &json!("0")));
}

#[tokio::test]
async fn a_halted_signer_accepts_no_requests() {
    let api = serve_api(halted(api(OPEN).await).await, often()).await;
    let (status, body) = api.post(event("a", json!(5 * KAS)).to_string()).await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::SERVICE_UNAVAILABLE, "stopped"));
    assert_eq!(
        (&body["details"]["cause"], &body["details"]["retryAfterSeconds"]),
        (&json!("administrator"), &json!(1))
    );
    assert!(api.metrics.text().contains("igra_errors_total{kind=\"api\"} 1"));
}

#[tokio::test]
async fn without_a_loop_the_answer_is_unavailable() {
    let handle = ApiHandle::with_senders(Queues::new().0);
    let group = group();
    let identity = Arc::new(Identity::new(&group, MemberIndex(0)).unwrap());
    let api = Api { handle, verifier: verifier(), access: OPEN, identity, metrics: Metrics::new() };
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (stop, stopped) = oneshot::channel::<()>();
    tokio::spawn(api.serve(listener, often(), async move { drop(stopped.await) }));
    let api = Served { address, metrics: Metrics::new(), _stop: stop };
    let response = api.send(Method::GET, "/v1/group", None, "").await;
    assert_eq!(response.status, StatusCode::SERVICE_UNAVAILABLE);
    assert_eq!(response.headers["retry-after"], "1");
    assert_eq!(refused(&response.json()).0, "stopping");
}
