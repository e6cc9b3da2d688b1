//! Why a payment hangs: four cases, and the runbook's commands that tell each of them from the others.
//!
//! The group has two members and needs both, so whatever happens to one of them stops its payments.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use igra_status::Finding;
use serde_json::{Value, json};

use crate::{
    api::{Api, Ask, PAID, submit},
    fleet::Fleet,
    forward::Forward,
    runbook,
    shell::Shell,
    stage::Stage,
    status,
    wait::until,
};

const NAME: &str = "hanging";
/// The member that is asked why.
const ASKED: &str = "alpha";
/// The member that something happens to.
const TROUBLED: &str = "beta";

struct Hanging {
    fleet: Fleet,
    api: Api,
    inspect: String,
    /// How long each answer took.
    took: Vec<Duration>,
}

/// Prepares each case on a small group, asks by the runbook's command, mends the cause, and sees the payment go through.
pub async fn the_runbook_says_why(stage: &mut Stage) -> Result<String> {
    let mut group = Hanging::set(stage).await?;

    let rent = group.ask(stage, "rent").await?;
    group.hangs_because(stage, &rent, "funds_missing").await?;
    status_says(stage, &format!("cannot pay: {}", Finding::Unfunded)).await?;
    stage.node.fund(&group.fleet.address()?, "100").await?;
    stage.node.fund(&group.fleet.address()?, "100").await?;
    stage.node.mine(50).await?;
    group.paid(&rent).await?;

    stage.node.halt().await?;
    let wages = group.ask(stage, "wages").await?;
    group.hangs_because(stage, &wages, "node_down").await?;
    member_shows(stage, ASKED, "fail  kaspa-node").await?;
    status_says(stage, "state    cannot pay").await?;
    stage.node.resume().await?;
    group.paid(&wages).await?;

    group.reconcile("disabled").await?;
    let rules = group.forbid_large_payments().await?;
    let taxes = group.ask(stage, "taxes").await?;
    group.hangs_because(stage, &taxes, "policy_differs").await?;
    status_says(stage, "taxes").await?;
    group.change_policy(&rules).await?;
    group.reconcile("enabled").await?;
    group.paid(&taxes).await?;

    group.lose_store().await?;
    let fuel = group.ask(stage, "fuel").await?;
    group.hangs_because(stage, &fuel, "quarantined").await?;
    member_shows(stage, TROUBLED, "missing:").await?;
    status_says(stage, "! beta: ").await?;
    until("the group has moved its coins and pays", 300, async || {
        stage.node.mine(20).await?;
        let session = group.api.event(&fuel).await?.unwrap_or_default();
        let state = session["state"].as_str().unwrap_or_default();
        Ok(if PAID.contains(&state) { Ok(()) } else { Err(session.to_string()) })
    })
    .await?;

    stage.kubectl.remove_group(NAME, NAME).await?;
    let slowest = group.took.iter().max().copied().unwrap_or_default();
    Ok(format!("{} cases, the slowest answer after {slowest:.1?}", group.took.len()))
}

async fn status_says(stage: &Stage, words: &str) -> Result<()> {
    status::holds_once_it_says(&shell(stage), &stage.recipient, words).await
}

async fn member_shows(stage: &Stage, member: &str, words: &str) -> Result<()> {
    until(&format!("the status of {member} to say {words:?}"), 60, async || {
        let told = without_exec(stage, &format!("igra status --member {member} 2>&1 || true")).await?;
        Ok(if told.contains(words) { Ok(()) } else { Err(told) })
    })
    .await
}

/// Runs a command as a person who may not exec into pods.
async fn without_exec(stage: &Stage, command: &str) -> Result<String> {
    shell(stage).run(&format!("export KUBECONFIG=oncall.kubeconfig; {command}")).await
}

fn shell(stage: &Stage) -> Shell<'_> {
    Shell { stage, group: NAME, folder: stage.environment.run_dir.join(NAME) }
}

impl Hanging {
    /// A 2-of-2 group without coins.
    async fn set(stage: &Stage) -> Result<Self> {
        let fleet = stage.two_of_two(NAME).await?;
        Shell::new(stage, NAME)?.create_account("oncall", "igra-user").await?;
        let pod = format!("pod/{}", fleet.pod(ASKED));
        let api = Api::new(Forward::open(&stage.kubectl, NAME, &pod, 8080).await?, fleet.token()?)?;
        let inspect = runbook::inspection(stage)?.replace("treasury", NAME) + " --output json";
        Ok(Self { fleet, api, inspect, took: Vec::new() })
    }

    async fn ask(&self, stage: &Stage, id: &str) -> Result<String> {
        submit(&self.api, &Ask { id, recipient: &stage.recipient, sompi: 500_000_000 }).await
    }

    /// Runs `igra why` and the runbook's fallback until both name this reason: members notice a change only after some seconds.
    async fn hangs_because(&mut self, stage: &Stage, event: &str, wanted: &str) -> Result<()> {
        let took = until(&format!("the runbook's commands say {wanted}"), 60, async || {
            let start = Instant::now();
            let asked = without_exec(stage, &format!("igra why --key {event} --output json")).await?;
            let (took, asked) = (start.elapsed(), serde_json::from_str::<Value>(&asked)?);
            let inspected: Value = serde_json::from_str(&runbook::run(stage, &self.inspect, event).await?)?;
            let why = [&asked["members"][0], &inspected].map(|told| &told["event"]["explanation"]);
            Ok(if why.iter().all(|why| why["reason"] == wanted) {
                Ok(took)
            } else {
                Err(json!(why).to_string())
            })
        })
        .await?;
        self.took.push(took);
        Ok(())
    }

    async fn paid(&self, event: &str) -> Result<()> {
        self.api.event_in(event, &PAID, 120).await.map(drop)
    }

    /// Without reconciles, the operator leaves a member's files as somebody changed them.
    async fn reconcile(&self, value: &str) -> Result<()> {
        self.kubectl(&[
            "annotate",
            "signergroup",
            NAME,
            "--overwrite",
            &format!("igra.dev/reconcile={value}"),
        ])
        .await
        .map(drop)
    }

    /// Gives one member a policy of its own, and returns the one that it had.
    async fn forbid_large_payments(&self) -> Result<String> {
        let name = format!("{NAME}-{TROUBLED}");
        let files = self.fleet.kubectl.json(&["get", "configmap", &name, "--namespace", NAME]).await?;
        let before = files["data"]["policy.yaml"].as_str().unwrap_or_default().to_owned();
        let mut policy: serde_yaml::Value = serde_yaml::from_str(&before)?;
        policy["amount"]["maxSompi"] = 200_000_000.into();
        ensure!(before.contains("maxSompi"), "the policy has no largest amount: {before}");
        self.change_policy(&serde_yaml::to_string(&policy)?).await?;
        until("the members have different policies", 120, async || {
            let group = self.api.group().await?;
            let differs = |member: &Value| member["policyDigest"] != group["policyDigest"];
            let other = group["members"].as_array().into_iter().flatten().find(|m| m["name"] == TROUBLED);
            Ok(if other.is_some_and(differs) { Ok(()) } else { Err(group["members"].to_string()) })
        })
        .await?;
        Ok(before)
    }

    async fn change_policy(&self, policy: &str) -> Result<()> {
        let name = format!("{NAME}-{TROUBLED}");
        let patch = json!({"data": {"policy.yaml": policy}}).to_string();
        self.kubectl(&["patch", "configmap", &name, "--type", "merge", "--patch", &patch]).await?;
        // The kubelet writes a changed ConfigMap into a pod within a minute, and at once when the pod itself changes.
        let changed = format!("igra.dev/policy-length={}", policy.len());
        self.kubectl(&["annotate", "pod", &self.fleet.pod(TROUBLED), "--overwrite", &changed]).await.map(drop)
    }

    /// By the words of the runbook's section "A Kubernetes node is lost".
    async fn lose_store(&self) -> Result<()> {
        let pvc = format!("{NAME}-{TROUBLED}");
        self.kubectl(&["annotate", "pvc", &pvc, &format!("igra.dev/confirm-delete={pvc}")]).await?;
        self.kubectl(&["delete", "pvc", &pvc, "--wait=false"]).await?;
        self.kubectl(&["delete", "pod", &self.fleet.pod(TROUBLED)]).await.map(drop)
    }

    async fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        self.fleet.kubectl.run(&[arguments, &["--namespace", NAME]].concat()).await
    }
}
