//! Tests what the status of a PaymentRequest makes of the members' answers. Small servers give these answers here, and the
//! scenario `request_state` of the devnet shows that real signers give the same ones.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard},
};

use anyhow::{Context, Result, ensure};
use axum::{
    Json, Router,
    extract::State,
    http::StatusCode,
    routing::{get, post},
};
use igra_config::PolicyFile;
use igra_crds::{GroupPolicy, PaymentRequest, SignerGroup};
use k8s_openapi::api::core::v1::{ConfigMap, Pod};
use kube::api::PostParams;
use serde_json::{Value, json};
use tokio::{net::TcpListener, task::JoinSet};

use super::{Case, Ground, Stage, condition_of, fleet, health::free_address, sample, until};

const MEMBERS: [&str; 3] = ["alpha", "beta", "gamma"];
const PAST: &str = "2020-01-01T00:00:00Z";
const FUTURE: &str = "2090-01-01T00:00:00Z";

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_payment_request_is_refused_only_if_every_member_rules_it_out", |stage| Box::pin(local(stage))),
        ("a_payment_request_that_a_remote_member_may_pay_is_not_refused", |stage| Box::pin(remote(stage))),
        ("a_renamed_source_neither_hides_a_payment_request_nor_pays_it_again", |stage| {
            Box::pin(renamed(stage))
        }),
    ]
}

async fn local(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("requests").await?;
    let group = Group::start(&ground, ground.group()?).await?;
    let case = async {
        // Only gamma, which is not ready, knows that it was paid.
        group.run(&[true, true, false]).await?;
        for id in ["paid", "doubtful", "unpaid", "unconfirmed"] {
            group.say(&MEMBERS, &format!("take git {id}"), refusal(422, "deadline_passed"));
            group.say(&MEMBERS, &format!("look git {id}"), refusal(422, "deadline_passed"));
        }
        group.say(&["gamma"], "look git paid", paid());
        group.say(&["gamma"], "look git doubtful", refusal(404, "unknown_event"));
        group.say(&["alpha"], "take git unconfirmed", refusal(409, "payment_unknown"));
        group.say(&MEMBERS, "take git large", refusal(422, "amount_above_max"));
        for (id, deadline, state, condition) in [
            ("paid", PAST, "paid", "True"),
            ("doubtful", PAST, "unknown", "Unknown"),
            ("unpaid", PAST, "refused", "False"),
            ("unconfirmed", PAST, "unknown", "Unknown"),
            ("large", FUTURE, "denied", "Unknown"),
        ] {
            group.apply("git", id, deadline).await?;
            let status = group.reaches("git", id, state).await?;
            ensure!(condition_of(&status, "Paid")["status"] == condition, "{status}");
        }

        group.say(&MEMBERS, "look git large", refusal(422, "cancelled"));
        let status = group.reaches("git", "large", "refused").await?;
        ensure!(status["refusal"]["code"] == "amount_above_max", "{status}");
        ensure!(group.times("alpha take git large") == 1, "a denied request was sent again");

        // An earlier version has called it refused.
        group.say(&["beta"], "look git doubtful", paid());
        let old = json!({"state": "refused", "conditions": null});
        ground.merge_status::<PaymentRequest>("git-doubtful", old).await?;
        group.reaches("git", "doubtful", "paid").await.map(drop)
    };
    stage.with_operator(case).await
}

async fn remote(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("requests-remote").await?;
    let mut spec = ground.group()?;
    let gamma = spec["spec"]["members"][2].as_object_mut().context("a member")?;
    gamma.remove("local");
    gamma.insert("remote".to_owned(), json!({"addresses": ["127.0.0.1:31120"]}));
    let group = Group::start(&ground, spec).await?;
    let case = async {
        group.run(&[true, true]).await?;
        group.say(&MEMBERS, "take git a", refusal(422, "deadline_passed"));
        group.say(&MEMBERS, "look git a", refusal(422, "deadline_passed"));
        group.apply("git", "a", PAST).await?;

        let status = group.reaches("git", "a", "unknown").await?;

        ensure!(status.to_string().contains("gamma runs in another cluster"), "{status}");
        group.say(&["beta"], "look git a", paid());
        group.reaches("git", "a", "paid").await.map(drop)
    };
    stage.with_operator(case).await
}

async fn renamed(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("requests-renamed").await?;
    let group = Group::start(&ground, ground.group()?).await?;
    stage.with_operator(group.run(&[true; 3])).await?;
    // The operator does not see the change, and no PaymentRequest is left that has the old name.
    ground.merge::<GroupPolicy>("treasury", json!({"spec": {"sources": [source("books")]}})).await?;
    let case = async {
        group.run(&[true; 3]).await?;
        let live = ground.api::<ConfigMap>().get("treasury-alpha").await?;
        ensure!(json!(live.data)["source-names"] == "git", "a new volume would not learn the former name");
        group.say(&MEMBERS, "take git a", refusal(403, "forbidden"));
        group.say(&["alpha"], "take books a", refusal(422, "id_of_other_source"));
        group.say(&["beta", "gamma"], "take books a", paid());
        group.say(&MEMBERS, "take books b", paid());

        group.apply("books", "a", FUTURE).await?;
        group.reaches("books", "a", "conflict").await?;
        ensure!(group.times("beta take books a") == 0, "it was sent to a member that knows less");

        // A member took the repeat before it knew of the payment, and has closed it since.
        let mut taken = paid();
        (taken.1["state"], taken.1["transaction"]) = (json!("denied"), Value::Null);
        group.say(&MEMBERS, "take books c", taken);
        group.apply("books", "c", FUTURE).await?;
        group.reaches("books", "c", "denied").await?;
        group.say(&MEMBERS, "look books c", refusal(422, "deadline_passed"));
        group.say(&MEMBERS, "take books c", refusal(422, "id_of_other_source"));
        group.reaches("books", "c", "conflict").await?;

        group.say(&["beta"], "look git a", paid());
        for (source, id) in [("git", "a"), ("books", "b")] {
            group.apply(source, id, FUTURE).await?;
            group.reaches(source, id, "paid").await?;
        }
        Ok(())
    };
    stage.with_operator(case).await
}

type Reply = (u16, Value);

/// A SignerGroup, and the servers that answer for its members.
struct Group<'a> {
    ground: &'a Ground,
    addresses: Vec<String>,
    script: Script,
    _servers: JoinSet<()>,
}

#[derive(Clone, Default)]
struct Script(Arc<Mutex<Lines>>);

/// Each question is written as `MEMBER take|look SOURCE ID`.
#[derive(Default)]
struct Lines {
    policy_hash: String,
    replies: BTreeMap<String, Reply>,
    asked: Vec<String>,
}

impl<'a> Group<'a> {
    async fn start(ground: &'a Ground, group: Value) -> Result<Self> {
        let mut policy = sample("policy.yaml")?;
        policy["spec"]["approvers"] =
            json!([{"name": "anna", "scheme": "ed25519", "publicKey": "11".repeat(32)}]);
        policy["spec"]["sources"] = json!([source("git")]);
        ground.create_policy(&policy).await?;
        let port = ground.create(&group).await?.spec.api.port;
        let (script, mut servers, mut addresses) = (Script::default(), JoinSet::new(), Vec::new());
        for member in MEMBERS {
            let (ip, admin) = free_address().await?;
            let route =
                |question| post(move |script, body| reply(format!("{member} {question}"), script, body));
            let routes = Router::new()
                .route("/health", get(health))
                .route("/v1/signed-requests", route("take"))
                .route("/v1/signed-requests/state", route("look"))
                .with_state(script.clone());
            for listener in [admin, TcpListener::bind((ip, port)).await?] {
                let routes = routes.clone();
                servers.spawn(async { axum::serve(listener, routes).await.expect("the listener is open") });
            }
            addresses.push(ip.to_string());
        }
        Ok(Self { ground, addresses, script, _servers: servers })
    }

    /// Lets the first members run, ready or not, and waits until they enforce the newest policy.
    async fn run(&self, ready: &[bool]) -> Result<()> {
        let ground = self.ground;
        for ((member, ready), ip) in MEMBERS.into_iter().zip(ready).zip(&self.addresses) {
            let running = json!({"running": {"startedAt": "2026-01-01T00:00:00Z"}});
            fleet::say(ground, member, *ready, running, json!({})).await?;
            ground.merge_status::<Pod>(&format!("treasury-{member}-0"), json!({"podIP": ip})).await?;
        }
        let revision = igra_operator::status::revision(&ground.api().get("treasury").await?);
        until("the policy to be in force", async || {
            let files = ground.api::<ConfigMap>().get("treasury-alpha").await?.data.unwrap_or_default();
            self.script.lines().policy_hash = PolicyFile::hash(files["policy.yaml"].as_bytes());
            let status = ground.api::<SignerGroup>().get("treasury").await?.status.unwrap_or_default();
            Ok(if status.policy_in_force.as_ref() == Some(&revision) { Ok(()) } else { Err(status) })
        })
        .await
    }

    fn say(&self, members: &[&str], question: &str, reply: Reply) {
        let replies = members.iter().map(|member| (format!("{member} {question}"), reply.clone()));
        self.script.lines().replies.extend(replies);
    }

    fn times(&self, question: &str) -> usize {
        self.script.lines().asked.iter().filter(|asked| *asked == question).count()
    }

    async fn apply(&self, source: &str, id: &str, deadline: &str) -> Result<()> {
        let spec = json!({
            "groupRef": {"name": "treasury"}, "source": source, "id": id, "recipient": "kaspasim:q", "amount": "1",
            "deadline": deadline, "approvals": [],
        });
        let request = PaymentRequest::new(&format!("{source}-{id}"), serde_json::from_value(spec)?);
        self.ground.api().create(&PostParams::default(), &request).await?;
        Ok(())
    }

    async fn reaches(&self, source: &str, id: &str, state: &str) -> Result<Value> {
        until(&format!("{id} to be {state}"), async || {
            let status =
                json!(self.ground.api::<PaymentRequest>().get(&format!("{source}-{id}")).await?.status);
            Ok(if status["state"] == state { Ok(status) } else { Err(status) })
        })
        .await
    }
}

impl Script {
    fn lines(&self) -> MutexGuard<'_, Lines> {
        self.0.lock().expect("no test panics while it holds the script")
    }
}

async fn health(State(script): State<Script>) -> Json<Value> {
    let details = json!({"hash": script.lines().policy_hash});
    Json(json!({"checks": [{"name": "policy", "status": "pass", "message": "", "details": details}]}))
}

async fn reply(start: String, State(script): State<Script>, body: String) -> (StatusCode, Json<Value>) {
    let body: Value = body.parse().expect("the operator sends JSON");
    let question = format!("{start} {} {}", body["source"], body["id"]).replace('"', "");
    let mut lines = script.lines();
    let (status, answer) = lines.replies.get(&question).cloned().unwrap_or(refusal(404, "unknown_event"));
    lines.asked.push(question);
    (StatusCode::from_u16(status).expect("a status"), Json(answer))
}

fn source(name: &str) -> Value {
    json!({"name": name, "api": {"approvers": ["anna"], "approvals": 1, "withoutToken": true}})
}

fn refusal(status: u16, code: &str) -> Reply {
    (status, json!({"code": code, "message": code, "details": {"event": "e"}}))
}

fn paid() -> Reply {
    let event = json!({
        "event": "ee".repeat(32), "state": "paid", "kind": "pay", "amountSompi": "100000000", "transaction": "77".repeat(32),
        "explanation": {"reason": "paid", "text": ""},
    });
    (200, event)
}
