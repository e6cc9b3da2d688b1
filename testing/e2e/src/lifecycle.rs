//! Takes one group with production settings through its whole life, while a client pays and follows the feed.
//!
//! The group is 3-of-4, with owners, a timelock, an approval tier, TLS, declared backups and keys that Vault wraps, on a
//! node that prunes. Only the depths after `coin` and the timelock are shorter than on the main network.

mod bank;
mod client;
pub mod refills;
mod verdict;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use self::{
    bank::{Bank, GROUP, SUCCESSOR},
    client::Client,
};
use crate::{
    node::Node,
    progress::Progress,
    recipient,
    s3::S3,
    shell::Shell,
    stage::Stage,
    status,
    transit::{self, LOGIN},
    wait::until,
};

/// In blocks, of which the node makes ten a second.
const MEMORY: u64 = 3_000;
/// The requests besides the client's, by id and amount in KAS. The first two wait for a timelock.
const LARGE: (&str, u64) = ("large", 150);
const LARGER: (&str, u64) = ("larger", 250);
const REPLACEMENT: (&str, u64) = ("mistake-replaced", 6);
const INHERITED: (&str, u64) = ("inherited", 70);
const CANCELLED: [(&str, u64); 4] = [("mistake", 60), ("withdrawn", 61), ("unsent", 7), ("frozen", 8)];
const STALE: (&str, u64) = ("stale", 62);
const FUNDS_KAS: u64 = 2_000;
const LATE_DEPOSIT_KAS: u64 = 33;
const TIMELOCK_MINUTES: u64 = 3;
/// A timelock that has only just begun must be able to end within this time.
const TIMELOCK_WAIT_SECONDS: u64 = (TIMELOCK_MINUTES + 1) * 60;

pub async fn a_group_lives_through_everything(stage: &Stage) -> Result<String> {
    let (shell, progress) = (Shell::new(stage, GROUP)?, Progress::new());
    let node = Node::forgetful(&stage.environment, &shell.folder, MEMORY).await?;
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    let members = [(GROUP, "alpha,beta,gamma,delta"), (SUCCESSOR, "alpha,beta,gamma,epsilon")];
    let _vault = transit::start(&shell, &members).await?;
    let init = format!("{LOGIN}; igra init --vault vault.yaml");
    let bank = &Bank::draft(shell, node, &format!("{TIMELOCK_MINUTES}m"), &init).await?;
    bank.open().await?;
    let client = &Client::new(bank)?;
    let step = async |name: &str, done: Result<()>| {
        progress.step(name, async { done.and(bank.sync().await).map(|()| ((), String::new())) }).await
    };
    let life = async {
        let first_timelock = bank.loosen("200").await?;
        step("payments are held, cancelled and expire", requests_are_held_and_cancelled(bank).await).await?;
        step("halt and freeze end without exec", the_group_is_stopped_without_exec(bank).await).await?;
        step("a new certificate and a new disk", a_member_loses_its_disk(bank).await).await?;
        let second_timelock = the_policy_is_loosened_again(bank).await?;
        step("a lost namespace is recovered", the_namespace_is_lost(bank, client, second_timelock).await)
            .await?;
        step("a member is replaced", a_member_is_replaced(bank, client).await).await?;
        anyhow::Ok([(LARGE, first_timelock), (LARGER, second_timelock)])
    };
    let timelocks = tokio::select! {
        timelocks = life => timelocks?,
        failed = client.run() => return failed,
    };
    step("every request is sent again", client.send_everything_again().await).await?;
    let found = verdict::check(bank, client, timelocks).await?;
    transit::all_are_wrapped(&bank.shell, 8).await?;
    bank.shell.back_up_now(SUCCESSOR).await?;
    bank.shell.lose_namespace().await?;
    Ok(found)
}

async fn requests_are_held_and_cancelled(bank: &Bank<'_>) -> Result<()> {
    let [mistake, withdrawn, unsent, _] = CANCELLED;
    bank.request_by_git(STALE, GROUP, "40s").await?;
    for request in [LARGE, mistake, withdrawn] {
        bank.user(&bank.pay(request, GROUP)).await?;
    }
    bank.approve(LARGE.0, GROUP).await?;

    let cancel = |id: &str| format!("igra cancel {id} --source desk --group firm --reason mistake --yes");
    bank.user(&cancel(withdrawn.0)).await?;
    let of_a_bridge = format!("igra cancel --key {} --group firm --reason mine --yes", "5e".repeat(32));
    bank.refused_to_user(&of_a_bridge, "desk is not among the policy's `administrators`").await?;
    bank.user(&format!("IGRA_HOME=fay {}", cancel(unsent.0))).await?;
    let (landlord, kas) = (&bank.landlord, REPLACEMENT.1);
    let by_git = format!("igra pay {landlord} {kas} --id {}-replaced --group firm --manifest", unsent.0);
    bank.refused_to_user(&by_git, "cancelled by fay").await?;
    bank.user(&format!("igra pay {landlord} {kas} --replaces {} --group firm --timeout 4m", mistake.0))
        .await?;
    bank.request_is(STALE.0, "void").await
}

async fn the_group_is_stopped_without_exec(bank: &Bank<'_>) -> Result<()> {
    bank.refused_to_user("kubectl exec -n firm firm-alpha-0 -- true", "orbidden").await?;
    bank.user("igra halt --group firm --reason drill").await?;
    bank.refused_to_user(&bank.pay(("halted", 9), GROUP), "error").await?;
    // The first timelock may still be running.
    let status = "kubectl exec -n firm firm-alpha-0 -- igra-signer policy status --output json";
    let hash = serde_json::from_str::<Value>(&bank.shell.run(status).await?)?["signedPolicy"]["hash"].take();
    let resume = format!("igra resume --group firm --reason over --yes --accept-policy {hash}");
    let told = bank.user(&format!("! {resume} 2>&1")).await?;
    ensure!(told.contains("`administrators`") && !told.contains("again"), "{told}");
    bank.user(&format!("IGRA_HOME=fay {resume}; IGRA_HOME=fay {resume}")).await?;

    let freeze = "igra freeze --group firm --key cy.key --reason drill --output json";
    let stop: Value = serde_json::from_str(&bank.user(freeze).await?)?;
    status::holds_once_it_says(&bank.shell, &bank.landlord, "cannot pay: a guardian has frozen").await?;
    let [.., frozen] = CANCELLED;
    bank.refused_to_user(&bank.pay(frozen, GROUP).replace("0s", "10s"), "not known yet").await?;
    bank.user("igra cancel frozen --group firm --reason mistake").await?;
    bank.change_policy(|spec| spec["lifted"] = json!([stop["hash"]])).await?;
    bank.wait_for("Ready").await
}

async fn a_member_loses_its_disk(bank: &Bank<'_>) -> Result<()> {
    let shell = &bank.shell;
    bank.renew_certificate().await?;
    shell.run("kubectl annotate pvc firm-gamma -n firm igra.dev/confirm-delete=firm-gamma").await?;
    shell
        .run("kubectl delete pvc firm-gamma -n firm --wait=false; kubectl delete pod firm-gamma-0 -n firm")
        .await?;
    let told = shell.run("igra policy confirm git/policy.yaml --group firm --yes 2>&1 || true").await?;
    ensure!(told.contains("gamma has a new database or does not respond"), "{told}");
    bank.is_paid(LARGE).await?;
    until("gamma's peers to confirm its policy after their timelock", TIMELOCK_WAIT_SECONDS, async || {
        let ask = "sleep 3; kubectl exec -n firm firm-gamma-0 -- igra-signer policy status --output json | tr -d ' \\n'";
        let told = shell.run(ask).await?;
        Ok(if told.contains(r#""confirmed":true"#) { Ok(()) } else { Err(told) })
    })
    .await?;
    bank.wait_for("Ready").await?;
    bank.cancelled_requests_fail(GROUP).await
}

/// Returns the end of the new timelock.
async fn the_policy_is_loosened_again(bank: &Bank<'_>) -> Result<u64> {
    bank.shell.edit("git/group.yaml", |spec| spec["members"][3]["local"]["suspend"] = true.into())?;
    let timelock = bank.loosen("300").await?;
    bank.user(&bank.pay(LARGER, GROUP)).await?;
    bank.approve(LARGER.0, GROUP).await?;
    Ok(timelock)
}

async fn the_namespace_is_lost(bank: &Bank<'_>, client: &Client<'_>, timelock: u64) -> Result<()> {
    let shell = &bank.shell;
    let edit = json!({"spec": {"destinations": {"anyone": true, "allow": null}}});
    shell.run(&format!("kubectl patch grouppolicy firm -n firm --type merge --patch '{edit}'")).await?;
    shell.run("kubectl wait pod firm-delta-0 -n firm --for=delete --timeout 1m").await?;
    let saved = client.accepted();
    shell.back_up_now(GROUP).await?;
    ensure!(client::now() < timelock, "the timelock ended before the backup");
    shell.lose_namespace().await?;

    let recover = "igra recover firm --from s3://backups/igra --yes --timeout 6m";
    shell.run("kubectl create namespace firm; kubectl apply -f git/tls.yaml").await?;
    shell.refused(&format!("set -a; . ./s3.env; {recover}"), "--without-vault").await?;
    let recover = format!("{LOGIN}; {recover} --vault vault.yaml");
    let is_asked = "grep -q 'apply it now' recover.log";
    shell
        .run(&format!(
            "set -a; . ./s3.env; {recover} --policy last.yaml > recover.log 2>&1 &
             until {is_asked}; do kill -0 $! || {{ cat recover.log >&2; exit 1; }}; sleep 1; done
             kubectl apply -f git
             wait $! || {{ cat recover.log >&2; exit 1; }}
             igra access grant fay.yaml --group firm; kubectl annotate pods --all -n firm tokens=fay"
        ))
        .await?;
    bank.hire_user().await?;
    ensure!(bank.timelock_ends().await? >= timelock, "the recovery has shortened the timelock");
    bank.user(&bank.pay(LARGER, GROUP)).await?;
    bank.approve(LARGER.0, GROUP).await?;
    let theft = format!("igra pay {} 1 --id theft --policy client-policy.yaml", recipient::new_address());
    let refusal = bank.over_tls(&theft).await.err().map(|error| error.to_string());
    ensure!(refusal.as_ref().is_some_and(|it| it.contains("destination_not_allowed")), "{refusal:?}");
    bank.cancelled_requests_fail(GROUP).await?;
    bank.create_backup_secrets().await?;
    verdict::limit_has_counted(bank, GROUP, LARGE.1).await?;
    verdict::statement_has_ids(bank, &saved).await
}

async fn a_member_is_replaced(bank: &Bank<'_>, client: &Client<'_>) -> Result<()> {
    let shell = &bank.shell;
    let init = "igra init firm2 --succeeds firm --threshold 3 --members alpha,beta,gamma,epsilon --no-passphrase --yes";
    let move_ = "igra move firm --to firm2 --yes --timeout 6m";
    let ip = shell.run("kubectl get service firm-api -n firm -o jsonpath={.spec.clusterIP}").await?;
    shell.refused(init, "--without-vault").await?;
    let init = format!("{LOGIN}; {init} --vault vault.yaml --inherit-service");
    shell.run(&init).await?;
    bank.sign("firm2-policy.yaml").await?;
    shell.run(&format!("{init}; cp firm2-group.yaml firm2-policy.yaml git; {move_}")).await?;
    bank.sign("firm-move.yaml").await?;
    shell.run("cp firm-move.yaml git/policy.yaml").await?;
    bank.deliver_policy().await?;
    bank.request_by_git(INHERITED, GROUP, "1h").await?;
    let told = shell.run(&format!("! {move_} 2>&1")).await?;
    ensure!(told.contains("the owners' timelock blocks the move") && told.contains("firm2-api"), "{told}");
    bank.is_paid(LARGER).await?;
    until("the timelock to allow the move", TIMELOCK_WAIT_SECONDS, async || {
        Ok(shell.run(move_).await.map_err(|error| format!("{error:#}")))
    })
    .await?;
    client.follow_successor(&ip).await?;

    bank.request_is(INHERITED.0, "moved").await?;
    shell.run("kubectl delete -f git/inherited.yaml").await?;
    bank.request_by_git(INHERITED, SUCCESSOR, "1h").await?;
    bank.request_is(INHERITED.0, "held").await?;
    bank.approve(INHERITED.0, SUCCESSOR).await?;
    bank.request_is(INHERITED.0, "paid").await?;

    let old_address = bank.address(GROUP).await?;
    bank.node.fund(&old_address, &LATE_DEPOSIT_KAS.to_string()).await?;
    for has_coins in [true, false] {
        until("the late deposit to arrive and move on", 120, async || {
            let coins = bank.node.coins(&old_address).await?;
            Ok(if coins.is_empty() != has_coins { Ok(()) } else { Err(format!("{coins:?}")) })
        })
        .await?;
    }
    Ok(())
}
