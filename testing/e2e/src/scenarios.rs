//! The end-to-end scenarios. They run one after the other on the same real cluster, with a real Kaspa node.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::{
    api::{Ask, PAID, http_client, submit},
    draining, editor,
    environment::Environment,
    first_hour,
    fleet::{self, Fleet, MEMBERS, Wish, condition_of},
    hanging,
    host::{HostProcess, Signal},
    key_holders, leader, lifecycle, mistakes, monitors, moving, owners, people, plain, process, production,
    progress::Progress,
    quick_start, recovery, rolling, runbook, sources,
    stage::{GROUP, OPERATOR_NAMESPACE, Stage},
    timelock, tls, two_clusters,
    wait::until,
    watching, wrapping,
};

/// Runs the scenarios, or those whose name contains `only`. Prints a line for each, and fails if one failed.
pub async fn test(environment: Environment, all: bool, only: Option<&str>) -> Result<()> {
    let progress = Progress::new();
    let stage = &mut Stage::set(environment, &progress).await?;
    let mut run = Run { progress, all, only, count: 0, failed: Vec::new() };
    run.short("a new installation is healthy", a_new_installation_is_healthy(stage)).await;
    run.short("an event is paid and its coin found", an_event_is_paid(stage)).await;
    run.short("the quick start with manifests", quick_start::leads_to_a_payment(stage)).await;
    run.short("a first hour with igra", first_hour::from_nothing_to_payouts(stage)).await;
    run.short("a kaspawallet pays under each sample policy", sources::each_sample_pays(stage)).await;
    run.long("a list of 10 000 payments", sources::a_long_list_arrives(stage)).await;
    run.long("a group with owners follows no editor", owners::an_editor_moves_nothing(stage)).await;
    run.long("an editor tries everything against owners", editor::tries_everything(stage)).await;
    run.long("a lost group is recovered", recovery::a_lost_group_comes_back(stage)).await;
    run.long("a member is replaced while a list is paid", moving::a_member_is_replaced(stage)).await;
    run.long("a group with owners moves and comes back", moving::owners_move_and_recover(stage)).await;
    run.long("a recovery keeps the owners' timelock", timelock::survives_a_recovery(stage)).await;
    run.long("plain manifests and a locked bucket", plain::comes_back_from_a_locked_bucket(stage)).await;
    run.long("three key holders share a cluster", key_holders::each_keeps_one_key(stage)).await;
    run.long("the lifecycle of a production group", lifecycle::a_group_lives_through_everything(stage)).await;
    run.long(
        "a reserve refills through a recovery and a move",
        lifecycle::refills::continue_through_everything(stage),
    )
    .await;
    // It is a benchmark, and takes too long for a run of all.
    if only.is_some() {
        run.long("a million payments are saved and given back", recovery::a_million_payments_stream(stage))
            .await;
    }
    run.short("bad requests are refused", bad_requests_are_refused(stage)).await;
    run.short("Prometheus finds the signers", watching::signers_are_scraped(stage)).await;
    run.long("the Prometheus operator accepts the monitors", monitors::every_pod_is_scraped_once(stage))
        .await;
    run.short("people: a colleague gets in and out", people::a_colleague_gets_in_and_out(stage)).await;
    run.short(
        "people: an administrator cancels and resumes",
        people::an_administrator_cancels_and_resumes(stage),
    )
    .await;
    run.long("signers run under a user that the platform assigns", any_user_will_do(stage)).await;
    run.long("TLS is switched on and renewed", tls::is_switched_on_and_renewed(stage)).await;
    run.short("the orders in the docs", runbook::orders_work(stage)).await;
    run.short("a signer killed before it answers", a_signer_killed_before_it_answers(stage)).await;
    run.short("a wrong key in a Secret", a_wrong_key_shows_in_the_status(stage)).await;
    run.short("an invalid group", an_invalid_group_is_refused(stage)).await;
    run.short("a namespace deleted by mistake", mistakes::deleted_namespace(stage)).await;
    run.short("a volume that cannot grow", mistakes::volume_too_large(stage)).await;
    run.short("the operator's token in wrong hands", mistakes::leaked_token(stage)).await;
    run.short("a standby replaces the leader", leader::a_standby_takes_over(stage)).await;
    run.short("an outage of the Kaspa node", an_outage_restarts_nothing(stage)).await;
    run.long("the runbook says why a payment hangs", hanging::the_runbook_says_why(stage)).await;
    run.long("new settings reach one member after another", rolling::settings_arrive_one_by_one(stage)).await;
    run.long("the production sample runs its companions", production::runs_its_companions(stage)).await;
    run.long("a paying group is wrapped by Vault", wrapping::a_paying_group_is_wrapped(stage)).await;
    run.long("a node is drained", draining::both_groups_let_it_end(stage)).await;
    run.long("members in two clusters pay together", two_clusters::pay_together(stage)).await;
    run.short("a member restored by the runbook", runbook::a_member_is_restored(stage)).await;
    run.short("a group without a policy is suspended", a_group_without_policy_stops(stage)).await;
    ensure!(run.count > 0, "no scenario has such a name");
    ensure!(run.failed.is_empty(), "{}", run.failed.join("\n"));
    Ok(())
}

struct Run<'a> {
    progress: Progress,
    all: bool,
    only: Option<&'a str>,
    count: usize,
    /// The name and the error of each scenario that failed.
    failed: Vec<String>,
}

impl Run<'_> {
    async fn short(&mut self, name: &'static str, scenario: impl Future<Output = Result<String>>) {
        if self.only.is_some_and(|part| !name.contains(part)) {
            return;
        }
        self.count += 1;
        if let Err(error) = self.progress.step(name, Box::pin(async { Ok(((), scenario.await?)) })).await {
            println!("          {error:#}");
            self.failed.push(format!("{error:#}"));
        }
    }

    /// A scenario that takes about a minute or more runs only if all are asked for, or if it is named.
    async fn long(&mut self, name: &'static str, scenario: impl Future<Output = Result<String>>) {
        if self.all || self.only.is_some() {
            self.short(name, scenario).await;
        }
    }
}

async fn a_new_installation_is_healthy(stage: &Stage) -> Result<String> {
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

async fn an_event_is_paid(stage: &Stage) -> Result<String> {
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

async fn bad_requests_are_refused(stage: &Stage) -> Result<String> {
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

async fn a_signer_killed_before_it_answers(stage: &Stage) -> Result<String> {
    let pod = stage.fleet.pod_json("gamma").await?;
    let uid = pod["metadata"]["uid"].as_str().context("a pod without uid")?.to_owned();
    let victim = HostProcess::of("igra-signer", &uid)?;
    // The signer is stopped first, so that it cannot answer. It is killed when the others have paid.
    victim.signal(Signal::STOP)?;
    let alpha = stage.member_api("alpha").await?;
    let ask = Ask { id: "e2e-killed", recipient: &stage.recipient, sompi: 3_000_000_000 };
    let key = submit(&alpha, &ask).await?;
    let session = alpha.event_in(&key, &PAID, 120).await;
    victim.signal(Signal::KILL)?;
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

async fn a_wrong_key_shows_in_the_status(stage: &Stage) -> Result<String> {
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
    stage.kubectl.remove_group(namespace, name).await?;
    Ok(message)
}

/// The ids are of the kind that OpenShift chooses. The volumes have files of the usual user already.
async fn any_user_will_do(stage: &Stage) -> Result<String> {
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

async fn an_invalid_group_is_refused(stage: &Stage) -> Result<String> {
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

async fn an_outage_restarts_nothing(stage: &mut Stage) -> Result<String> {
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
    stage.node.resume().await?;
    stage.fleet.condition("Ready", "True", 120).await?;
    let after = stage.fleet.lives().await?;
    ensure!(before == after, "pods were restarted or replaced: {before:?} before, {after:?} after");
    Ok(format!("all live and none ready meanwhile ({reason}); no pod restarted"))
}

/// Follows `docs/guides/change-a-group.md`.
async fn a_group_without_policy_stops(stage: &Stage) -> Result<String> {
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
    suspend(false).await?;
    stage.fleet.condition("Ready", "True", 120).await?;
    Ok("no pod was left when the status said so; with its policy back it is Ready again".to_owned())
}

/// Sends a paid event again. The answer must be the same, and after some blocks there must still be only one payment.
pub(crate) async fn not_paid_again(stage: &Stage, ask: &Ask<'_>, key: &str) -> Result<String> {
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
