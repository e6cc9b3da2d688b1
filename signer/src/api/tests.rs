//! Tests the API over real HTTP, with a small loop behind the handle.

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

use std::{collections::BTreeMap, net::SocketAddr};

use axum::http::Method;
use igra_config::{
    ApiSource, Approver, ApproverScheme, PolicyFile, Role, SourceRule, TokenEntry, TokenHash, TokensFile,
};
use igra_core::{
    BudgetOf, BudgetView, Cancelled, ClosedEvent, Denial, DenialCode, EndedEvent, Explanation, Forecast,
    GroupView, Halt, HaltCause, Ignored, Incomplete, Input, Intake, PolicyDigest, SessionState, SessionView,
    UnixSeconds, VerifiedEvent, VolumeWindow,
};
use igra_group::{MemberIndex, Network, Sompi};
use igra_tx::{EventKey, PayloadHash, Script, TransactionId};
use serde_json::{Value, json};
use tokio::{
    net::TcpListener,
    sync::{mpsc, oneshot, watch},
};

use self::http::Answer;
use super::*;
use crate::{
    handle::request::{Request, RuleNames, Submitted},
    health::{Check, CheckStatus, Heartbeat},
    keys::test_keys::{address, group, schnorr_key},
};

const SUBMIT: &str = "submit-token-of-16";
const READ: &str = "read-token-of-16-or-more";
const ADMIN: &str = "admin-token-of-16-or-more";
const HALT: &str = "halt-token-of-16-or-more";
/// The loop's policy: it denies larger amounts.
const MOST: Sompi = Sompi(1_000);

/// A served API and what stops it.
struct Served {
    address: SocketAddr,
    metrics: Metrics,
    _stop: oneshot::Sender<()>,
}

fn halt() -> Halt {
    Halt { cause: HaltCause::OwnKey, text: "it broke".to_owned(), since: UnixSeconds(5) }
}

/// A fake main loop: it stores requests by event key, denies large ones, and can be halted.
#[derive(Default)]
struct Loop {
    events: BTreeMap<EventKey, VerifiedEvent>,
    stopped: bool,
}

impl Loop {
    async fn run(mut self, mut requests: mpsc::Receiver<Request>) {
        while let Some(request) = requests.recv().await {
            match request {
                Request::Submit { event, answer } => drop(answer.send(Ok(self.submit((*event).into())))),
                Request::Simulate { answer, .. } => {
                    drop(answer.send((Forecast::Allowed { fee: Sompi(3) }, RuleNames::default())));
                }
                Request::Budgets { answer } => drop(answer.send((vec![budget()], ["day".to_owned()].into()))),
                Request::Utxos { answer } => drop(answer.send(Default::default())),
                Request::Session { key, answer } => drop(answer.send(self.events.get(&key).map(session))),
                Request::Explain { key, answer } => {
                    let session = self.events.get(&key).map(session);
                    let explained = session.map(|session| {
                        let why = Explanation::of(&session, &self.group(), session.first_seen.unwrap());
                        (session, why)
                    });
                    drop(answer.send(explained));
                }
                Request::Sessions { after, limit, open: _, answer } => {
                    drop(answer.send(self.page(after, limit)))
                }
                Request::Held { answer, .. } => drop(answer.send(Vec::new())),
                Request::Stops { answer } => drop(answer.send(Default::default())),
                Request::MayHaveMissed { answer, .. } => drop(answer.send(false)),
                Request::Overview { answer } => drop(answer),
                Request::Group { answer } => drop(answer.send(self.group())),
                Request::Past { after, limit, answer } => {
                    let (known, ended) = self.history(after, limit);
                    drop(answer.send((known, ended.into_iter().map(Into::into).collect())));
                }
                Request::Audit { answer, .. } => drop(answer.send(Ok(Default::default()))),
                Request::BackUp { answer, .. } => drop(answer.send(Ok(()))),
                Request::SealBackup { hash, by, answer } => {
                    let key = igra_keys::TransportKey::from_secret(&igra_keys::test_keys::secret(1), "");
                    drop(answer.send(igra_keys::BackupSeal::new(&key, group().id(), hash, by)));
                }
                Request::LastBackup { is_now, answer } => _ = answer.send(is_now.then_some(UnixSeconds(5))),
                Request::BackupState { answer } => drop(answer.send(Default::default())),
                Request::ReadPreviousPolicy { answer, .. } => drop(answer.send(Err(String::new()))),
                Request::Compact { answer } => drop(answer.send(())),
                Request::Closed { after, answer, .. } => drop(answer.send(self.closed(after))),
                Request::Command { input, answer } => drop(answer.send(self.obey(*input))),
            }
        }
    }

    fn submit(&mut self, event: VerifiedEvent) -> Submitted {
        if self.stopped {
            return Submitted::Halted(halt());
        }
        let key = event.payment.event;
        let intake = self.take(event);
        Submitted::Answered(intake, self.events.get(&key).map(session).map(Box::new))
    }

    fn take(&mut self, event: VerifiedEvent) -> Intake {
        if let Some(known) = self.events.get(&event.payment.event) {
            return match known.payment.payload == event.payment.payload {
                true => Intake::Same(SessionState::Verified),
                false => Intake::Replayed { first: known.payment.payload },
            };
        }
        if event.payment.amount > MOST {
            return Intake::Denied(Denial {
                code: DenialCode::AmountAboveMax,
                rule: "amount.max".to_owned(),
                actual: event.payment.amount.to_string(),
                allowed: MOST.to_string(),
            });
        }
        self.events.insert(event.payment.event, event);
        Intake::New
    }

    /// Halted once, never in quarantine, and without a predecessor.
    fn obey(&mut self, input: Input) -> Result<(), Ignored> {
        match input {
            Input::Halt { .. } if self.stopped => return Err(Ignored::Stopped),
            Input::Halt { reason } => {
                assert_eq!(reason, "stop: the desk's laptop was stolen");
                self.stopped = true;
            }
            Input::ClearHalt { .. } if !self.stopped => return Err(Ignored::NothingToClear),
            Input::ClearHalt { read, .. } if read.as_deref() != Some("it broke") => {
                return Err(Ignored::OtherHalt);
            }
            Input::ClearHalt { reason, .. } => {
                assert_eq!(reason, "all: the disk was replaced");
                self.stopped = false;
            }
            Input::ReleaseQuarantine { .. } | Input::ReleasePredecessor { .. } => {
                return Err(Ignored::NothingToClear);
            }
            Input::ConfirmRecords { .. } => return Err(Ignored::NotFollowed),
            Input::SavedStop { by, .. } => {
                return match by.as_str() {
                    "anna" => Ok(()),
                    "again" => Err(Ignored::Duplicate),
                    "lifted" => Err(Ignored::Lifted),
                    "ended" => Err(Ignored::FinalEvent),
                    "forged" => Err(Ignored::VerifyFailed),
                    _ => Err(Ignored::UnknownPerson),
                };
            }
            Input::Cancel { event, by } => {
                assert_eq!(by, "all: sent by mistake");
                self.events.remove(&event);
            }
            Input::CoinsLost { .. } => return Err(Ignored::NothingLost),
            Input::EventPaid { .. } => return Err(Ignored::NotInDoubt),
            Input::ConfirmSuccessor { successor, reason } => {
                assert_eq!(reason, "all: told by phone");
                return if successor == successor_of_the_policy() {
                    Ok(())
                } else {
                    Err(Ignored::OtherSuccessor)
                };
            }
            Input::ClosedElsewhere { closed, reason } => {
                assert_eq!((closed, reason.as_str()), (self.closed(None), "all: from alpha's signer"));
            }
            // The tests import the history that this loop has exported.
            Input::PastEvents { events, reason } => {
                assert_eq!(reason, "all: from alpha's signer");
                assert!(events.iter().all(|past| self.events.contains_key(&past.ended.event)));
            }
            Input::HistoryKnown { through, reason } => {
                assert_eq!((through, reason.as_str()), (13, "all: from our own old volume"));
            }
            Input::PredecessorKnown { through, reason } => {
                assert_eq!((through, reason.as_str()), (12, "all: from alpha's signer"));
            }
            other => panic!("no order: {other:?}"),
        }
        Ok(())
    }

    fn page(&self, after: Option<EventKey>, limit: usize) -> Vec<SessionView> {
        let later = self.events.iter().filter(|(key, _)| after.is_none_or(|after| **key > after));
        later.take(limit).map(|(_, event)| session(event)).collect()
    }

    /// Every request in this history is paid.
    fn history(&self, after: Option<EventKey>, limit: usize) -> (Result<u64, Incomplete>, Vec<EndedEvent>) {
        let transaction = TransactionId::from_bytes([7; 32]);
        let ended = |event| EndedEvent { event, transaction, kind: igra_tx::ProposalKind::Pay, daa_score: 9 };
        let later = self.events.keys().filter(|key| after.is_none_or(|after| **key > after));
        (Ok(12), later.take(limit).map(|event| ended(*event)).collect())
    }

    /// The last request was cancelled.
    fn closed(&self, after: Option<EventKey>) -> Vec<ClosedEvent> {
        let closed = ClosedEvent {
            event: EventKey::from_bytes([0xff; 32]),
            payload: PayloadHash::from_bytes([8; 32]),
            first_seen: UnixSeconds(5),
            cancelled: Some(Cancelled { by: "anna: sent by mistake".to_owned(), utc: UnixSeconds(6) }),
        };
        Some(closed).filter(|closed| after.is_none_or(|after| closed.event > after)).into_iter().collect()
    }

    fn group(&self) -> GroupView {
        let group = group();
        GroupView {
            group: group.id(),
            address: group.wallet().address().to_string(),
            me: MemberIndex(0),
            threshold: 2,
            quorum: 2,
            depths: group.depths(),
            members: vec![],
            config: group.config_digest(),
            policy: PolicyDigest::from_bytes([0; 32]),
            epoch: 1,
            promise: 0,
            view: 0,
            proposer: MemberIndex(1),
            node_synced: true,
            virtual_daa: 5,
            balance: Sompi(u64::MAX),
            coins: 1,
            spendable: Sompi(7),
            live_sessions: self.events.len(),
            held_sessions: 0,
            cancelled_keys: 0,
            final_events: 0,
            stopped: self.stopped,
            halt: self.stopped.then(halt),
            halt_stops: Vec::new(),
            has_unmarked_stop: false,
            quarantine: None,
            lacks_history: false,
            known_sources: Vec::new(),
            tags: Default::default(),
            successor: None,
            signed_policy: None,
            stops: vec![],
            administrators: Default::default(),
            recipient_names: BTreeMap::new(),
            history: Default::default(),
            predecessor: None,
            interventions: vec![],
        }
    }
}

fn budget() -> BudgetView {
    BudgetView {
        rule: 0,
        window: VolumeWindow::UtcDay,
        limit: MOST,
        of: BudgetOf::Group,
        used: Sompi::ZERO,
        promised: Sompi::ZERO,
        free: MOST,
        frees_at: None,
    }
}

fn successor_of_the_policy() -> Script {
    Script::of_address(Network::Simnet, &address(Network::Simnet, 9)).unwrap()
}

fn session(event: &VerifiedEvent) -> SessionView {
    SessionView {
        event: event.payment.event,
        state: SessionState::Verified,
        source: Some(event.source.clone()),
        id: event.evidence.request_id(),
        amount: Some(event.payment.amount),
        recipient: event.payment.recipient.to_address(Network::Simnet),
        memo: Some(event.memo.clone()),
        first_seen: Some(UnixSeconds(1_790_000_000)),
        deadline: event.deadline,
        own_deadline: event.deadline,
        recipient_name: None,
        above: vec![],
        denial: None,
        stops: Some(Vec::new()),
        blocked: None,
        funds_under_way: false,
        shortage: None,
        told_otherwise: vec![],
        fee: None,
        refusal_details: vec![],
        contradicted: false,
        kind: None,
        proposal: None,
        transaction: None,
        approvals: vec![MemberIndex(0)],
        partials: vec![],
        own_approvals: vec![],
        missing_coins: vec![],
        missing_for: None,
        maybe_paid_by: None,
        payload: Some(event.payment.payload),
        refusals: vec![],
        accepted_daa: None,
        depth: None,
    }
}

/// Source `desk` trusts this API. Sources `git` and `office` need anna's signature, and `git` needs no token.
fn verifier() -> NewestVerifier {
    let mut policy =
        PolicyFile::load(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/examples/policy.yaml")).unwrap();
    let public_key = schnorr_key(11).public_key().to_string();
    policy.approvers.push(Approver { name: "anna".to_owned(), scheme: ApproverScheme::Schnorr, public_key });
    let signed = |without_token| ApiSource { without_token, ..ApiSource::signed_by(["anna"]) };
    let sources = [("desk", ApiSource::open()), ("git", signed(true)), ("office", signed(false))];
    policy.sources.extend(sources.map(|(name, api)| SourceRule::new(name, api)));
    let verifier = Arc::new(Verifier::new(&group(), &policy).unwrap());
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

fn api(state: Loop, access: Access) -> Api {
    let (handle, requests) = ApiHandle::new();
    tokio::spawn(state.run(requests));
    let metrics = Metrics::new();
    let group = group();
    let identity = Identity::new(&group, group.index_by_name("alpha").unwrap()).unwrap();
    Api { handle, verifier: verifier(), access, identity: Arc::new(identity), metrics }
}

async fn serve(state: Loop, access: Access, rate: RateLimit) -> Served {
    serve_api(api(state, access), rate).await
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
    serve(Loop::default(), OPEN, often()).await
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
    let mut event = event("a", json!(5));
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

    let (first, receipt) = api.post(event("a", json!("5")).to_string()).await;
    let (again, same) = api.post(event("a", json!(5)).to_string()).await;

    assert_eq!((first, again), (StatusCode::ACCEPTED, StatusCode::OK));
    assert_eq!(receipt, same);
    assert_eq!(receipt["state"], "verified");
    let (found, shown) = api.get(&format!("/v1/events/{}", receipt["event"].as_str().unwrap())).await;
    assert_eq!(found, StatusCode::OK);
    assert_eq!((&shown["amountSompi"], &shown["source"]), (&json!("5"), &json!("desk")));
    assert_eq!(shown["approvals"], json!([group().members()[0].name]));
    assert_eq!(shown["explanation"]["reason"], "waits_for_members");
}

#[tokio::test]
async fn the_same_id_with_another_payload_is_a_conflict() {
    let api = open().await;
    let (_, receipt) = api.post(event("a", json!(5)).to_string()).await;

    let (status, body) = api.post(event("a", json!(6)).to_string()).await;

    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::CONFLICT, "event_replayed"));
    assert_eq!(body["details"]["event"], receipt["event"]);
    assert_eq!(body["details"]["firstSeen"], 1_790_000_000);
    assert!(api.metrics.text().contains("igra_events_total{outcome=\"replayed\",source=\"request\"} 1"));
}

#[tokio::test]
async fn a_denial_names_rule_and_values() {
    let api = open().await;
    let (status, body) = api.post(event("a", json!(1_001)).to_string()).await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::UNPROCESSABLE_ENTITY, "amount_above_max"));
    let details = &body["details"];
    assert_eq!(details["rule"], "amount.max");
    assert_eq!(details["actual"], Sompi(1_001).to_string());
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
    let api = serve(Loop::default(), tokens(), often()).await;
    let status = async |method, path, token, body: &str| api.send(method, path, token, body).await.status;
    let body = event("a", json!(5)).to_string();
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
    let api = serve(Loop::default(), Access::Tokens(tokens), often()).await;
    let answer = api.send(Method::GET, "/v1/group", Some(READ), "").await;
    assert_eq!(answer.status, StatusCode::SERVICE_UNAVAILABLE);
    assert_eq!(refused(&answer.json()).0, "tokens_unreadable");
    newest.send_replace(Some(Tokens::new(&TokensFile { tokens: Vec::new() }, "alpha")));
    assert_eq!(api.send(Method::GET, "/v1/group", Some(READ), "").await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn a_wrong_token_gets_only_the_authentication_scheme() {
    let api = serve(Loop::default(), tokens(), often()).await;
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
        api.post(event(&id.to_string(), json!(5)).to_string()).await;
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
async fn the_history_of_one_group_goes_to_the_next_one_page_by_page() {
    let api = serve(Loop::default(), tokens(), often()).await;
    let ask = async |method, path: &str, body: Value| {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let answer = api.send(method, path, Some(ADMIN), &body).await;
        (answer.status, answer.json())
    };
    for id in 0..101 {
        ask(Method::POST, "/v1/events", event(&id.to_string(), json!(5))).await;
    }

    let (_, first) = ask(Method::GET, "/v1/history", Value::Null).await;
    let next = first["next"].as_str().unwrap();
    let (_, last) = ask(Method::GET, &format!("/v1/history?after={next}"), Value::Null).await;

    assert_eq!((&first["through"], &last["next"]), (&json!(12), &Value::Null));
    let pages = [&first, &last].map(|page| page["events"].as_array().unwrap());
    assert_eq!(pages.map(Vec::len), [100, 1]);
    assert_eq!([&first, &last].map(|page| page["closed"].as_array().unwrap().len()), [0, 1]);
    for page in [&first, &last, &json!({"events": [], "closed": last["closed"]})] {
        let mut body = json!({"events": page["events"], "closed": page["closed"]});
        let told = ask(Method::POST, "/v1/predecessor/history", body.clone()).await;
        assert_eq!(told.0, StatusCode::BAD_REQUEST, "it needs a reason: {}", told.1);
        body["reason"] = json!("from alpha's signer");
        let told = ask(Method::POST, "/v1/predecessor/history", body).await;
        assert_eq!(told.0, StatusCode::OK, "{}", told.1);
    }
    let known = json!({"through": 12, "reason": "from alpha's signer"});
    assert_eq!(ask(Method::POST, "/v1/predecessor/known", known).await.0, StatusCode::OK);
    let own = json!({"group": first["group"], "through": 13, "reason": "from our own old volume"});
    assert_eq!(ask(Method::POST, "/v1/predecessor/known", own).await.0, StatusCode::OK);
}

#[tokio::test]
async fn a_successor_is_confirmed_by_its_address() {
    let api = serve(Loop::default(), tokens(), often()).await;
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
    assert_eq!(shown["balanceSompi"], u64::MAX.to_string());
    assert_eq!(shown["proposer"], group().members()[1].name);
}

#[tokio::test]
async fn a_halted_signer_accepts_no_requests() {
    let api = serve(Loop { stopped: true, ..Loop::default() }, OPEN, often()).await;
    let (status, body) = api.post(event("a", json!(5)).to_string()).await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::SERVICE_UNAVAILABLE, "stopped"));
    assert_eq!(body["details"], json!({"cause": "own_key", "since": 5, "retryAfterSeconds": 1}));
    assert!(api.metrics.text().contains("igra_errors_total{kind=\"api\"} 1"));
}

#[tokio::test]
async fn without_a_loop_the_answer_is_unavailable() {
    let (handle, requests) = ApiHandle::new();
    drop(requests);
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
