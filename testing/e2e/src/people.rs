//! What people do with `igra` alone, and with only the rights in Kubernetes that the docs name.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use igra_events::event_key;
use igra_group::Network;
use reqwest::StatusCode;
use serde_json::{Value, json};
use tokio::process::Command;

use crate::{
    api::{Ask, submit},
    fleet::{MEMBERS, igra},
    process::{output, refused},
    proxy::Proxy,
    runbook,
    stage::{GROUP, Stage},
    wait::until,
};

/// A person with an account in the cluster, behind a proxy.
struct Colleague<'a> {
    stage: &'a Stage,
    kubeconfig: PathBuf,
    proxy: Proxy,
}

pub async fn a_colleague_gets_in_and_out(stage: &Stage) -> Result<String> {
    let bo = Colleague::new(stage).await?;
    let card = stage.environment.run_dir.join("bo.yaml");
    output(&mut owner(stage, &["pay", &stage.recipient, "4.5", "--id", "e2e-rent"])).await?;

    refused(&mut bo.igra(&["access", "request"]), r#"cannot list resource "signergroups""#).await?;
    bo.grant("view", "--clusterrole").await?;
    fs::write(&card, bo.eventually(&["access", "request", "--name", "bo"]).await?)?;
    refused(&mut bo.igra(&["access", "list"]), r#"cannot get resource "secrets""#).await?;
    refused(&mut bo.igra(&["show", "limits"]), r#"cannot get resource "pods/portforward""#).await?;
    stage.kubectl.run(&["delete", "rolebinding", "view", "--namespace", GROUP]).await?;
    bo.grant("igra-user", "--role").await?;
    refused(owner(stage, &["access", "grant", "--admin"]).arg(&card), "contains no admin tokens").await?;
    for _ in 0..2 {
        output(owner(stage, &["access", "grant"]).arg(&card)).await?;
    }

    for member in MEMBERS {
        bo.eventually(&["show", "limits", "--member", member]).await?;
    }
    let budget = output(&mut bo.igra(&["show", "limits"])).await?;
    ensure!(budget.contains("day: ") && budget.contains(" of 5000 KAS left"), "{budget}");
    let why = output(&mut bo.igra(&["why", "e2e-rent"])).await?;
    ensure!(why.starts_with("e2e-rent: 4.5 KAS to "), "{why}");
    let audit = output(&mut bo.igra(&["show", "audit", "--payment", "e2e-rent", "--since", "1h"])).await?;
    ensure!(audit.contains("4.5 KAS") && audit.contains("accepted") && !audit.contains("policy "), "{audit}");
    until("the payment's entries to be older than a second", 60, async || {
        let recent =
            output(&mut bo.igra(&["show", "audit", "--payment", "e2e-rent", "--since", "1s"])).await?;
        Ok(if recent.is_empty() { Ok(()) } else { Err(recent) })
    })
    .await?;
    refused(&mut bo.igra(&["why", "e2e-nothing"]), "none of the queried members knows").await?;
    let cancel = ["cancel", "e2e-not-bos", "--source", "treasury-api", "--reason", "mine", "--yes"];
    refused(&mut bo.igra(&cancel), "`igra access request --admin` creates it").await?;

    let token = output(&mut owner(stage, &["access", "create", "till", "--role", "submit"])).await?;
    refused(&mut owner(stage, &["access", "create", "till", "--role", "read"]), "has another token").await?;
    bo.grant("igra-token-keeper", "--role").await?;
    bo.eventually(&["access", "list"]).await?;
    refused(&mut bo.igra(&["access", "revoke", "Bo"]), "is not a valid name").await?;
    output(&mut owner(stage, &["access", "create", "bo-page", "--role", "read"])).await?;
    output(&mut bo.igra(&["access", "revoke", "bo"])).await?;
    let left = output(&mut bo.igra(&["access", "list"])).await?;
    ensure!(left.contains("till") && !left.contains("bo-"), "{left}");
    until("the signers to follow the tokens", 120, async || {
        let (status, _) = stage.api.post("{}", Some(token.trim())).await?;
        let is_out = refused(&mut bo.igra(&["show", "limits"]), "unauthorized").await;
        Ok(if status == StatusCode::BAD_REQUEST {
            is_out.map_err(|error| error.to_string())
        } else {
            Err(status.to_string())
        })
    })
    .await?;
    let by_variable = bo.proxy.tunnels();
    let mut config: Value = serde_json::from_slice(&fs::read(&bo.kubeconfig)?)?;
    config["clusters"][0]["cluster"]["proxy-url"] = bo.proxy.url().into();
    fs::write(&bo.kubeconfig, config.to_string())?;
    output(bo.igra(&["access", "list"]).env_remove("HTTPS_PROXY")).await?;
    ensure!(by_variable > 0 && bo.proxy.tunnels() > by_variable, "igra went around the proxy");
    Ok(format!("each missing right was named; {} connections through the proxy", bo.proxy.tunnels()))
}

pub async fn an_administrator_cancels_and_resumes(stage: &Stage) -> Result<String> {
    let card = stage.environment.run_dir.join("admin.yaml");
    fs::write(&card, output(&mut owner(stage, &["access", "request", "--admin"])).await?)?;
    refused(owner(stage, &["access", "grant"]).arg(&card), "add --admin if you agree").await?;
    output(owner(stage, &["access", "grant", "--admin"]).arg(&card)).await?;
    // Only alpha gets the request, and the others cannot approve it.
    for member in ["beta", "gamma"] {
        let halt =
            format!("kubectl exec -n {GROUP} {} -- igra-signer halt --reason e2e", stage.fleet.pod(member));
        runbook::run(stage, &halt, "").await?;
    }
    let ask = Ask { id: "e2e-mistake", recipient: &stage.recipient, sompi: 1_300_000_000 };
    submit(&stage.member_api("alpha").await?, &ask).await?;

    for _ in 0..2 {
        output(&mut owner(stage, &["cancel", ask.id, "--reason", "sent by mistake"])).await?;
    }
    let in_advance = ["cancel", "e2e-unsent", "--source", "treasury-api", "--reason", "paid by hand"];
    refused(&mut owner(stage, &in_advance), "add --yes").await?;
    output(owner(stage, &in_advance).arg("--yes")).await?;
    cancel_takes_no_guess(stage, ask.id).await?;
    refused(&mut owner(stage, &["resume", "--reason", "over"]), "add --yes").await?;
    for _ in 0..2 {
        output(&mut owner(stage, &["resume", "--reason", "over", "--yes"])).await?;
    }

    stage.fleet.condition("Ready", "True", 60).await?;
    output(&mut owner(stage, &["pay", &stage.recipient, "1.4", "--id", "e2e-after"])).await?;
    refused(&mut owner(stage, &["cancel", "e2e-after", "--reason", "late"]), "it is too late").await?;
    let (status, answer) = stage.api.send(&Ask { id: "e2e-unsent", ..ask.clone() }).await?;
    let is_void = answer["state"] == "void";
    ensure!(
        answer["code"] == "cancelled" || is_void,
        "a request that was cancelled in advance got {status}: {answer}"
    );
    let why: Value =
        serde_json::from_str(&output(&mut owner(stage, &["why", ask.id, "--output", "json"])).await?)?;
    let mut members = why["members"].as_array().into_iter().flatten();
    let is_stopped = |member: &Value| {
        member["event"]["denial"]["code"] == "cancelled" || member["event"]["state"] == "void"
    };
    ensure!(members.all(is_stopped), "{why}");
    let coins = stage.node.coins(&stage.recipient).await?;
    ensure!(coins.iter().all(|(_, sompi)| *sompi != ask.sompi), "the cancelled payment was made");
    Ok("without kubectl exec; a second run of each changed nothing".to_owned())
}

/// An order for a wrong key would succeed, and the real payment would go on.
async fn cancel_takes_no_guess(stage: &Stage, known_id: &str) -> Result<()> {
    let cancel = |which: &[&str]| {
        owner(stage, &[&["cancel", "--reason", "e2e", "--yes", "--output", "json"], which].concat())
    };
    let cancelled_key = async |which: &[&str]| {
        let answer: Value = serde_json::from_str(&output(&mut cancel(which)).await?)?;
        answer["event"].as_str().map(str::to_owned).context("the answer has no key")
    };
    let known = cancelled_key(&[known_id]).await?;
    ensure!(
        cancelled_key(&[&known, "--source", "treasury-api"]).await? == known,
        "a key was taken for an id"
    );
    ensure!(
        cancelled_key(&["--id", &known, "--source", "treasury-api"]).await?
            == event_key(Network::Simnet, "treasury-api", &known).to_string(),
        "an id was taken for the key of another payment"
    );
    refused(&mut cancel(&[&known]), "add --id or --key").await?;
    refused(&mut cancel(&["e2e-other", "--source", "tresury-api"]), "has no source tresury-api").await?;
    let [plain, prefixed, id] = ["5e", "5f", "6f"].map(|byte| byte.repeat(32));
    refused(&mut cancel(&[&plain, "--source", "treasury-api"]), "pass its event key instead").await?;
    let of_request = cancelled_key(&[&format!("0x{id}"), "--source", "treasury-api"]).await?;
    ensure!(of_request != id, "an id was taken for a key");
    for (given, key) in [(&plain, &plain), (&format!("0x{prefixed}"), &prefixed)] {
        refused(&mut cancel(&[given]), "Add --key").await?;
        for _ in 0..2 {
            ensure!(cancelled_key(&[given, "--key"]).await? == *key, "another key was cancelled");
        }
    }
    Ok(())
}

/// The person who has made the group.
fn owner(stage: &Stage, arguments: &[&str]) -> Command {
    let mut igra = igra(&stage.environment, GROUP);
    igra.args(arguments).args(["--group", GROUP]);
    igra
}

impl<'a> Colleague<'a> {
    async fn new(stage: &'a Stage) -> Result<Self> {
        let kubectl = &stage.kubectl;
        let roles = stage.environment.samples.join("roles.yaml");
        kubectl.run(&["apply", "--namespace", GROUP, "--filename", &roles.to_string_lossy()]).await?;
        kubectl.run(&["create", "serviceaccount", "bo", "--namespace", GROUP]).await?;
        let token = kubectl.run(&["create", "token", "bo", "--namespace", GROUP]).await?;
        let mut config = kubectl.json(&["config", "view", "--minify", "--flatten"]).await?;
        config["users"][0]["user"] = json!({"token": token.trim()});
        let server = config["clusters"][0]["cluster"]["server"].as_str().context("no server")?;
        let proxy =
            Proxy::to(server.trim_start_matches("https://"), std::net::Ipv4Addr::LOCALHOST.into()).await?;
        let kubeconfig = stage.environment.run_dir.join("bo.kubeconfig");
        fs::write(&kubeconfig, config.to_string())?;
        Ok(Self { stage, kubeconfig, proxy })
    }

    async fn grant(&self, role: &str, kind: &str) -> Result<()> {
        let account = format!("--serviceaccount={GROUP}:bo");
        self.stage
            .kubectl
            .run(&["create", "rolebinding", role, kind, role, &account, "--namespace", GROUP])
            .await
            .map(drop)
    }

    fn igra(&self, arguments: &[&str]) -> Command {
        let mut igra = igra(&self.stage.environment, "bo");
        igra.env("KUBECONFIG", &self.kubeconfig).env("HTTPS_PROXY", self.proxy.url());
        igra.env_remove("NO_PROXY").env_remove("no_proxy").args(arguments).args(["--group", GROUP]);
        igra
    }

    /// Rights and tokens need a moment.
    async fn eventually(&self, arguments: &[&str]) -> Result<String> {
        until("the colleague to be let in", 120, async || {
            Ok(output(&mut self.igra(arguments)).await.map_err(|error| error.to_string()))
        })
        .await
    }
}
