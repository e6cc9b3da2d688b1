//! Tests that the status of a group shows what its signers report about themselves.

use std::{
    net::{Ipv4Addr, SocketAddr},
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering},
    },
};

use anyhow::{Context, Result, ensure};
use axum::{Json, Router, extract::State, http::StatusCode, routing::get};
use futures::{StreamExt, TryStreamExt};
use igra_api::ReserveStatus;
use igra_crds::SignerGroup;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{WatchEvent, WatchParams};
use serde_json::{Value, json};
use tokio::{net::TcpListener, task::JoinSet};

use super::{Case, Ground, Stage, condition_of, fleet, reserve, sample, until};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_members_line_has_the_failed_checks_of_its_signer", |stage| Box::pin(in_its_words(stage))),
        ("a_policy_that_a_signer_refuses_is_not_reported_as_in_force", |stage| {
            Box::pin(refused_policy(stage))
        }),
        ("a_group_that_awaits_its_predecessor_is_not_available", |stage| Box::pin(awaits_coins(stage))),
        ("the_status_has_the_reserve_of_a_member_that_can_read_it", |stage| Box::pin(reserve_shows(stage))),
    ]
}

async fn in_its_words(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("health").await?;
    ground.create_samples().await?;
    let signer = Signer::start().await?;
    signer.says(
        "quarantine",
        "fail",
        "quarantined (store_empty): waits for the sweeps of {} of 90 coins to be final",
    );
    stage
        .with_operator(async {
            let running = json!({"running": {"startedAt": "2026-01-01T00:00:00Z"}});
            fleet::say(&ground, "alpha", false, running, json!({})).await?;
            ground.merge_status::<Pod>("treasury-alpha-0", json!({"podIP": signer.ip.to_string()})).await?;
            let group = until("alpha's own words", async || {
                let group = ground.api::<SignerGroup>().get("treasury").await?;
                let status = serde_json::to_value(&group.status)?;
                let says = |at: usize, words: &str| {
                    status["members"][at]["message"].as_str().is_some_and(|text| text.starts_with(words))
                };
                let settled =
                    says(0, "quarantined (store_empty): waits for") && !says(1, "no") && !says(2, "no");
                Ok(if settled { Ok(group) } else { Err(status) })
            })
            .await?;

            // A changed count must not be written. The other members are still starting, which may cause writes.
            let before = serde_json::to_value(&group.status)?["members"][0]["message"].take();
            let only = WatchParams::default().fields("metadata.name=treasury");
            let version = group.metadata.resource_version.context("a group has a version")?;
            let groups = ground.api::<SignerGroup>();
            let mut writes = groups.watch(&only, &version).await?.boxed();
            for _ in 0..3 {
                look_again(&ground, &signer).await?;
            }
            signer.says("successor", "warn", "kaspasim:qz waits for its administrator's confirmation");
            look_again(&ground, &signer).await?;
            let status = loop {
                let written = writes.try_next().await?.context("the watch ended")?;
                let WatchEvent::Modified(group) = written else { anyhow::bail!("{written:?}") };
                let status = serde_json::to_value(group.status)?;
                if status["members"][0]["message"] != before {
                    break status;
                }
                // The conditions repeat the member's message.
                let (text, message) = (status.to_string(), before.as_str().context("alpha has a message")?);
                ensure!(text.matches("the sweeps of").count() == text.matches(message).count(), "{text}");
            };
            let expected = "successor: kaspasim:qz waits for its administrator's confirmation";
            ensure!(status["members"][0]["message"] == expected, "{status}");
            Ok(())
        })
        .await
}

async fn refused_policy(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("refused-policy").await?;
    let mut policy = sample("policy.yaml")?;
    let key = "11".repeat(32);
    policy["spec"]["approvers"] = json!([{"name": "anna", "scheme": "ed25519", "publicKey": key}]);
    policy["spec"]["sources"][0]["api"] = json!({"approvers": ["anna"], "approvals": 1});
    ground.create_policy(&policy).await?;
    ground.create(&ground.group()?).await?;
    let signer = Signer::start().await?;
    signer.says("policy", "pass", "as in the file");
    stage
        .with_operator(async {
            run(&ground, "alpha", &signer).await?;
            ground.condition("treasury", "ApproversRequired", "True", "EverySourceHasApprovers").await?;
            signer.says(
                "policy",
                "warn",
                "the new policy is refused, and the last good one is in force: why",
            );
            look_again(&ground, &signer).await?;
            let status =
                ground.condition("treasury", "ApproversRequired", "Unknown", "PolicyNotInForce").await?;
            let message = condition_of(&status, "ApproversRequired")["message"].as_str().unwrap_or_default();
            ensure!(message.starts_with("alpha: policy: the new policy is refused"), "{message}");
            signer.says("policy", "pass", "as in the file");
            look_again(&ground, &signer).await?;
            ground
                .condition("treasury", "ApproversRequired", "True", "EverySourceHasApprovers")
                .await
                .map(drop)
        })
        .await
}

async fn awaits_coins(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("awaits-coins").await?;
    ground.create_samples().await?;
    let signer = Signer::start().await?;
    signer.says("predecessor", "warn", "promises nothing until the coins of kaspasim:pq have moved here");
    stage
        .with_operator(async {
            run(&ground, "alpha", &signer).await?;
            let running = json!({"running": {"startedAt": "2026-01-01T00:00:00Z"}});
            fleet::say(&ground, "beta", true, running, json!({})).await?;
            let status = ground.condition("treasury", "Available", "False", "AwaitsPredecessor").await?;
            ensure!(status["readyMembers"] == "2/3", "{status}");
            signer.says("predecessor", "pass", "waits for no other group's coins");
            signer.says("history", "warn", "holds every request, because it may have been paid");
            look_again(&ground, &signer).await?;
            ground.condition("treasury", "Available", "False", "LacksHistory").await?;
            signer.says("history", "pass", "");
            signer.says("frozen", "warn", "frozen by anna: laptop stolen");
            look_again(&ground, &signer).await?;
            ground.condition("treasury", "Available", "Unknown", "Frozen").await?;
            signer.says("frozen", "pass", "");
            look_again(&ground, &signer).await?;
            ground.condition("treasury", "Available", "True", "QuorumReady").await.map(drop)
        })
        .await
}

async fn reserve_shows(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("reserve-status").await?;
    ground.create_samples().await?;
    let descriptor = reserve::descriptor(&serde_json::from_value(ground.group()?)?);
    let address = descriptor.address();
    let shows = async |member: &str, stale: Option<&str>, available: &str, wanted: Value| {
        let mut details = json!(ReserveStatus::new(descriptor.clone(), Default::default()));
        details["stale"] = json!(stale);
        details["funds"] = json!({
            "readAt": 1, "daaScore": 1, "nextRefill": 60,
            "balanceSompi": "10000000000", "availableSompi": available, "coldBalanceSompi": "50000000",
        });
        let signer = Signer::start().await?;
        signer.reports(json!({"name": "reserve", "status": "pass", "details": details}));
        run(&ground, member, &signer).await?;
        until(&format!("the reserve of {member}"), async || {
            let shown = json!(ground.api::<SignerGroup>().get("treasury").await?.status)["reserve"].take();
            Ok(if shown == wanted { Ok(()) } else { Err(shown) })
        })
        .await
        .map(|()| signer)
    };
    let ripe =
        json!({"address": address, "balance": "100 KAS", "available": "5 KAS", "coldBalance": "0.5 KAS"});
    let mut waiting = ripe.clone();
    (waiting["available"], waiting["nextRefill"]) = (json!("0 KAS"), json!("1970-01-01T00:01:00Z"));
    stage
        .with_operator(async {
            let _alpha = shows("alpha", Some("no Kaspa node"), "0", json!({"address": address})).await?;
            let _gamma = shows("gamma", None, "0", waiting).await?;
            shows("beta", None, "500000000", ripe).await.map(drop)
        })
        .await
}

/// Marks a member's pod as ready, and gives it the address of the signer.
pub async fn run(ground: &Ground, member: &str, signer: &Signer) -> Result<()> {
    let running = json!({"running": {"startedAt": "2026-01-01T00:00:00Z"}});
    fleet::say(ground, member, true, running, json!({})).await?;
    let address = json!({"podIP": signer.ip.to_string()});
    ground.merge_status::<Pod>(&format!("treasury-{member}-0"), address).await.map(drop)
}

/// Changes the pod, and waits until the operator has asked its signer again.
async fn look_again(ground: &Ground, signer: &Signer) -> Result<()> {
    let before = signer.asked();
    let annotations = json!({"metadata": {"annotations": {"tests/look": before.to_string()}}});
    ground.merge::<Pod>("treasury-alpha-0", annotations).await?;
    until("another look", async || Ok(if signer.asked() > before { Ok(()) } else { Err(before) })).await
}

/// A server that answers `/health` like a signer. Its address on this machine takes the place of a pod's address.
pub struct Signer {
    ip: Ipv4Addr,
    speech: Arc<Speech>,
    _server: JoinSet<()>,
}

#[derive(Default)]
struct Speech {
    check: Mutex<Value>,
    asked: AtomicU64,
}

impl Signer {
    pub async fn start() -> Result<Self> {
        let (ip, listener) = free_address().await?;
        let speech = Arc::new(Speech::default());
        let routes = Router::new().route("/health", get(answer)).with_state(speech.clone());
        let mut server = JoinSet::new();
        server.spawn(async { axum::serve(listener, routes).await.expect("the listener is open") });
        Ok(Self { ip, speech, _server: server })
    }

    /// Sets the answer. Each `{}` in the message becomes the number of the request.
    fn says(&self, name: &str, status: &str, message: &str) {
        self.reports(json!({"name": name, "status": status, "message": message}));
    }

    /// Sets the answer of a signer that has started, and enforces a policy.
    pub fn works(&self) {
        self.reports(json!({"name": "policy", "status": "pass", "message": "", "details": {"hash": "11"}}));
    }

    fn reports(&self, check: Value) {
        *self.speech.check.lock().expect("no test panics while it speaks") = check;
    }

    fn asked(&self) -> u64 {
        self.speech.asked.load(Ordering::Relaxed)
    }
}

async fn answer(State(speech): State<Arc<Speech>>) -> (StatusCode, Json<Value>) {
    let look = speech.asked.fetch_add(1, Ordering::Relaxed) + 1;
    let mut check = speech.check.lock().expect("no test panics while it speaks").clone();
    check["message"] = check["message"].as_str().unwrap_or_default().replace("{}", &look.to_string()).into();
    check["latencyMs"] = look.into();
    let well =
        json!({"name": "storage", "status": "pass", "message": format!("{look} bytes"), "latencyMs": look});
    let code = if check["status"] == "fail" { StatusCode::SERVICE_UNAVAILABLE } else { StatusCode::OK };
    (code, Json(json!({"status": "…", "checks": [well, check], "timestamp": look.to_string()})))
}

/// Finds an address of loopback that is not in use. The port is always the same.
pub async fn free_address() -> Result<(Ipv4Addr, TcpListener)> {
    let [_, _, high, low] = std::process::id().to_be_bytes();
    for last in 2..=250 {
        let ip = Ipv4Addr::new(127, high, low, last);
        if let Ok(listener) =
            TcpListener::bind(SocketAddr::from((ip, igra_operator::build::ADMIN_PORT))).await
        {
            return Ok((ip, listener));
        }
    }
    anyhow::bail!("no address of loopback is free")
}
