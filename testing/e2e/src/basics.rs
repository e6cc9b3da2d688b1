//! The basic scenarios: a group is installed, pays, refuses bad input, and survives everyday failures.

use anyhow::{Context, Result, ensure};
use igra_status::Finding;
use serde_json::{Value, json};

use crate::{
    api::{Ask, PAID, http_client, submit},
    fleet::{self, Fleet, MEMBERS, Wish, condition_of},
    host::{HostProcess, Signal},
    process,
    shell::Shell,
    stage::{GROUP, OPERATOR_NAMESPACE, Stage},
    status::{self, Status},
    wait::until,
};

pub async fn a_new_installation_is_healthy(stage: &Stage) -> Result<String> {
    process::output(&mut stage.kubectl.helm(&["test", "igra", "--namespace", OPERATOR_NAMESPACE])).await?;
    let status = stage.fleet.condition("PolicyProgrammed", "True", 30).await?;
    let alpha = &status["members"][0];
    ensure!(alpha["version"] == env!("CARGO_PKG_VERSION") && alpha["quarantined"] == false, "{alpha}");
    ensure!(status["policyInForce"] == "treasury@1", "{status}");
    let warnings = stage
        .kubectl
        .json(&["get", "events", "--namespace", GROUP, "--field-selector", "type=Warning"])
        .await?;
    let warnings = warnings["items"].as_array().context("no list of Events")?;
    let events = stage.kubectl.run(&["get", "events", "--namespace", GROUP]).await?;
    ensure!(events.contains("AllMembersReady"), "the operator's Events are missing: {events}");
    // The kubelet warns of a pod that starts slowly, which depends on the machine.
    ensure!(warnings.iter().all(|event| event["involvedObject"]["kind"] != "SignerGroup"), "{warnings:?}");
    let reasons: Vec<&str> = warnings.iter().filter_map(|event| event["message"].as_str()).collect();
    Ok(format!("helm test passes; no warning from the operator, and from Kubernetes: {reasons:?}"))
}

pub async fn an_event_is_paid(stage: &Stage) -> Result<String> {
    let ask = Ask { id: "e2e-first", recipient: &stage.recipient, sompi: 2_500_000_000 };
    let key = submit(&stage.api, &ask).await?;
    let session = stage.api.event_in(&key, &PAID, 120).await?;
    let transaction = transaction_of(&session)?;
    let sompi = stage.paid_coin(&transaction).await?;
    ensure!(sompi == ask.sompi, "the coin holds {sompi} sompi, not {}", ask.sompi);
    for member in MEMBERS {
        let theirs = stage.member_api(member).await?.event_in(&key, &PAID, 60).await?;
        ensure!(transaction_of(&theirs)? == transaction, "{member} says {theirs}");
    }
    let again = not_paid_again(stage, &ask, &key).await?;
    Ok(format!("all members name transaction {transaction}; sent again: {again}"))
}

pub async fn bad_requests_are_refused(stage: &Stage) -> Result<String> {
    let good = Ask { id: "e2e-bad", recipient: &stage.recipient, sompi: 2_500_000_000 };
    let body = |field: &str, value: Value| {
        let mut body = good.body();
        body[field] = value;
        body.to_string()
    };
    let token = Some(stage.api.token());
    let foreign = "kaspa:qpauqsvk7yf9unexwmxsnmg547mhyga37csh0kj53q6xxgl24ydxjsgzthw5j";
    let cases: [(&str, String, Option<&str>, u16); 9] = [
        ("a wrong token", good.body().to_string(), Some("wrong"), 401),
        ("no token", good.body().to_string(), None, 401),
        ("malformed JSON", "{".to_owned(), token, 400),
        ("amount 0", body("amountSompi", "0".into()), token, 400),
        ("an amount over 64 bits", body("amountSompi", "18446744073709551616".into()), token, 400),
        ("an address of another network", body("recipient", foreign.into()), token, 400),
        ("an unknown source", body("source", "nobody".into()), token, 400),
        ("over the policy's limit", body("amountSompi", "90000000000000".into()), token, 422),
        ("a body that is too large", body("memo", "x".repeat(2_000_000).into()), token, 413),
    ];
    for (name, body, token, wanted) in &cases {
        let (status, answer) = stage.api.post(body, *token).await.with_context(|| (*name).to_owned())?;
        ensure!(status.as_u16() == *wanted, "{name}: {status} {answer}");
        ensure!(answer["code"].is_string() && answer["requestId"].is_string(), "{name}: {answer}");
    }
    Ok(format!("{} kinds", cases.len()))
}

pub async fn a_signer_killed_before_it_answers(stage: &Stage) -> Result<String> {
    let pod = stage.fleet.pod_json("gamma").await?;
    let uid = pod["metadata"]["uid"].as_str().context("a pod without uid")?.to_owned();
    let victim = HostProcess::of("igra-signer", &uid)?;
    // The signer is stopped first, so that it cannot answer. It is killed when the others have paid.
    victim.signal(Signal::STOP)?;
    let alpha = stage.member_api("alpha").await?;
    let ask = Ask { id: "e2e-killed", recipient: &stage.recipient, sompi: 3_000_000_000 };
    let key = submit(&alpha, &ask).await?;
    let session = alpha.event_in(&key, &PAID, 120).await;
    let shown = status::holds(stage, &["can pay, with 2 of 3"]).await;
    victim.signal(Signal::KILL)?;
    shown?;
    let transaction = transaction_of(&session?)?;
    stage.paid_coin(&transaction).await?;
    until("gamma runs again", 60, async || {
        let pod = stage.fleet.pod_json("gamma").await?;
        let container = &pod["status"]["containerStatuses"][0];
        Ok(if container["ready"] == true && container["restartCount"] != 0 {
            Ok(())
        } else {
            Err(container.to_string())
        })
    })
    .await?;
    let gamma = stage.member_api("gamma").await?;
    let session = gamma.event_in(&key, &PAID, 60).await?;
    ensure!(transaction_of(&session)? == transaction, "gamma says {session}");
    let coins = stage.node.coins(&stage.recipient).await?;
    ensure!(
        coins.iter().filter(|(_, sompi)| *sompi == ask.sompi).count() == 1,
        "the recipient holds {coins:?}"
    );
    Ok("paid by the other two; it caught up and agrees".to_owned())
}

pub async fn a_wrong_key_shows_in_the_status(stage: &Stage) -> Result<String> {
    let (namespace, name) = ("wrong-key", "wrong");
    let node = stage.node.endpoint();
    let wish = Wish { namespace, name, node: &node, recipient: &stage.recipient, members: &MEMBERS };
    let fleet = Fleet::apply(&stage.environment, &stage.kubectl, &wish).await?;
    let secret = format!("{name}-beta");
    stage.kubectl.remove_keys(namespace, &secret).await?;
    fleet::wrong_keys(&stage.environment, &wish, "beta").await?;
    // The pod may have started with the right key before the Secret was replaced.
    stage
        .kubectl
        .run(&["delete", "pod", &fleet.pod("beta"), "--namespace", namespace, "--ignore-not-found"])
        .await?;
    let message = until("the member's line names the wrong key", 90, async || {
        let status = fleet.status().await?;
        let members = status["members"].as_array().map(Vec::as_slice).unwrap_or_default();
        let beta = members.iter().find(|member| member["name"] == "beta").unwrap_or(&Value::Null);
        let message = beta["message"].as_str().unwrap_or_default();
        Ok(if message.contains("beta") && message.contains("exit code 78") {
            Ok(message.to_owned())
        } else {
            Err(status.to_string())
        })
    })
    .await?;
    let shell = &Shell::new(stage, namespace)?;
    Status::with(shell, name, "kubectl describe pod wrong-beta-0").await?.says(&["exit code 78"])?;
    Status::with(shell, name, &format!("cannot pay: {}", Finding::Unfunded))
        .await?
        .holds(shell, &stage.recipient)
        .await?;
    stage.node.fund(&fleet.address()?, "100").await?;
    stage.node.mine(50).await?;
    let funded = Status::with(shell, name, "can pay, with 2 of 3").await?;
    funded.says(&["kubectl describe pod wrong-beta-0"])?.holds(shell, &stage.recipient).await?;
    stage.kubectl.remove_group(namespace, name).await?;
    Ok(message)
}

/// The ids are of the kind that OpenShift chooses. The volumes have files of the usual user already.
pub async fn any_user_will_do(stage: &Stage) -> Result<String> {
    let (name, user) = ("assigned", 1_000_650_000);
    let fleet = stage.two_of_two(name).await?;
    fleet.change(json!({"pod": {"securityContext": {"runAsUser": user}}})).await?;
    fleet.wait_for_change().await?;
    for member in &MEMBERS[..2] {
        let id =
            stage.kubectl.run(&["exec", &fleet.pod(member), "--namespace", name, "--", "id", "-u"]).await?;
        ensure!(id.trim() == user.to_string(), "{member} runs as {id}");
    }
    stage.kubectl.remove_group(name, name).await?;
    Ok(format!("Ready as user {user}"))
}

pub async fn an_invalid_group_is_refused(stage: &Stage) -> Result<String> {
    let node = stage.node.endpoint();
    let wish = Wish {
        namespace: GROUP,
        name: "invalid",
        node: &node,
        recipient: &stage.recipient,
        members: &MEMBERS,
    };
    let group = fleet::group(&stage.environment, &wish, &stage.fleet.members)?;
    let words = stage.kubectl.apply_refused(&group.replace("threshold: 2", "threshold: 4")).await?;
    ensure!(words.contains("spec.threshold"), "the refusal names no field: {words}");
    Ok(words)
}

pub async fn an_outage_restarts_nothing(stage: &mut Stage) -> Result<String> {
    let before = stage.fleet.lives().await?;
    stage.node.halt().await?;
    stage.fleet.condition("Ready", "False", 90).await?;
    let reason = until("the group's status says what its signers lack", 60, async || {
        let ready = condition_of(&stage.fleet.status().await?, "Ready").clone();
        let message = ready["message"].as_str().unwrap_or_default();
        Ok(if message.contains("kaspa-node: ") { Ok(message.to_owned()) } else { Err(ready.to_string()) })
    })
    .await?;
    // If liveness depended on the Kaspa node, the kubelet would restart the pod only after a minute. So the test asks
    // for the liveness itself.
    for member in MEMBERS {
        let admin = stage.member_admin(member).await?;
        let live = http_client()?.get(format!("{}/health/live", admin.url())).send().await?;
        ensure!(live.status().is_success(), "{member} is not live without its Kaspa node: {}", live.status());
        // The group is not Ready as soon as one member is not. The others may notice the outage later.
        until(&format!("{member} not ready without its Kaspa node"), 60, async || {
            let ready = http_client()?.get(format!("{}/health/ready", admin.url())).send().await?.status();
            Ok(if ready == 503 { Ok(()) } else { Err(format!("it answers {ready}")) })
        })
        .await?;
    }
    let shown = status::holds(stage, &["cannot pay", "kaspa-node: "]).await;
    stage.node.resume().await?;
    shown?;
    stage.fleet.condition("Ready", "True", 120).await?;
    let after = stage.fleet.lives().await?;
    ensure!(before == after, "pods were restarted or replaced: {before:?} before, {after:?} after");
    Ok(format!("all live and none ready meanwhile ({reason}); no pod restarted"))
}

/// Follows `docs/guides/change-a-group.md`.
pub async fn a_group_without_policy_stops(stage: &Stage) -> Result<String> {
    let in_group =
        async |arguments: &[&str]| stage.kubectl.run(&[arguments, &["--namespace", GROUP]].concat()).await;
    let suspend = async |suspend: bool| stage.fleet.change(json!({"suspend": suspend})).await;
    in_group(&["delete", "grouppolicy", GROUP]).await?;
    suspend(true).await?;
    let suspended = r#"--for=jsonpath={.status.conditions[?(@.type=="Ready")].reason}=Suspended"#;
    in_group(&["wait", "signergroup", GROUP, suspended, "--timeout", "60s"]).await?;
    let left = in_group(&["get", "pods", "--output", "name"]).await?;
    ensure!(left.trim().is_empty(), "the status says suspended, but these pods still run: {left}");

    let node = stage.node.endpoint();
    let wish =
        Wish { namespace: GROUP, name: GROUP, node: &node, recipient: &stage.recipient, members: &MEMBERS };
    stage.kubectl.apply(&fleet::policy(&stage.environment, &wish)?).await?;
    status::holds(stage, &["cannot pay", "kubectl "]).await?;
    suspend(false).await?;
    stage.fleet.condition("Ready", "True", 120).await?;
    Ok("no pod was left when the status said so; with its policy back it is Ready again".to_owned())
}

/// Sends a paid event again. The answer must be the same, and after some blocks there must still be only one payment.
pub async fn not_paid_again(stage: &Stage, ask: &Ask<'_>, key: &str) -> Result<String> {
    let paid = |coins: &[(String, u64)]| coins.iter().filter(|(_, sompi)| *sompi == ask.sompi).count();
    let first = stage.api.event(key).await?.context("a paid event is known")?;
    let (status, answer) = stage.api.send(ask).await?;
    ensure!(status.is_success() && answer["event"] == key, "the API answered {status}: {answer}");
    stage.node.mine(60).await?;
    let second = stage.api.event_in(key, &PAID, 60).await?;
    ensure!(first["transaction"] == second["transaction"], "first {first}, then {second}");
    let coins = stage.node.coins(&stage.recipient).await?;
    ensure!(paid(&coins) == 1, "the recipient holds {coins:?}");
    Ok(format!(
        "{}, and the recipient still has one UTXO 60 blocks later",
        answer["state"].as_str().unwrap_or("?")
    ))
}

fn transaction_of(session: &Value) -> Result<String> {
    Ok(session["transaction"].as_str().with_context(|| format!("no transaction in {session}"))?.to_owned())
}
