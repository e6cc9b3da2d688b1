//! Runs the commands in `docs/guides/run-signers-by-hand.md` and `docs/runbook.md` exactly as they are written there.

use std::{env, ffi::OsString, fs};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;
use tokio::process::Command;

use crate::{
    api::{Ask, PAID, submit},
    fleet::{MEMBERS, condition_of},
    owners, process,
    shell::Shell,
    stage::Stage,
    wait::until,
};

/// Runs every command of the section "Run admin commands in a pod". Each one must work, or say that it has nothing to do.
pub async fn orders_work(stage: &Stage) -> Result<String> {
    fs::write(stage.environment.run_dir.join("halt.token"), stage.fleet.halt_token()?)?;
    let commands = commands(stage)?;
    let (halt, clear) = (with(&commands, " halt --reason")?, with(&commands, " halt clear")?);
    // While the other members are halted, the group cannot pay, so the event is still open when it is cancelled.
    for member in ["beta", "gamma"] {
        run(stage, &at(halt, member), "").await?;
    }
    let ask = Ask { id: "e2e-cancelled", recipient: &stage.recipient, sompi: 1_700_000_000 };
    let event = submit(&stage.member_api("alpha").await?, &ask).await?;
    for command in &commands {
        let done = run(stage, command, &event).await;
        match done {
            // A healthy member answers that it has nothing to do. That shows that the order has reached it.
            Err(error) if is_for_trouble(command) && error.to_string().contains("nothing_to_do") => {}
            done => drop(done?),
        }
        if command.contains("--all") {
            ensure!(halted(stage, &commands).await? == MEMBERS, "not all members halted");
        }
    }
    ensure!(halted(stage, &commands).await? == ["beta", "gamma"], "alpha did not go on");
    for member in ["beta", "gamma"] {
        run(stage, &at(clear, member), "").await?;
    }
    stage.fleet.condition("Ready", "True", 60).await?;
    Ok(format!("{} commands", commands.len()))
}

/// Restores a member from a copy, and then rescues it from a deleted PVC. A restore and a save are killed on the way.
pub async fn a_member_is_restored(stage: &Stage) -> Result<String> {
    let shell = Shell::new(stage, "treasury")?;
    let save = in_namespace(&shell, "Restore a member from a backup")?;
    let rescue = rescue_command(&shell)?;
    let restore = |file: &str| format!("igra database restore -n treasury --yes {file}");
    shell
        .run(&format!("{save}; mv copies old; head -c 2000 old/treasury-alpha.* > treasury-alpha.tar"))
        .await?;
    shell.refused(&restore("treasury-alpha.tar"), "not a complete copy").await?;

    shell.kill_at(&restore("old/treasury-alpha.*"), "alpha is suspended").await?;
    shell.run("kubectl wait pod treasury-alpha-0 -n treasury --for=delete --timeout 1m").await?;
    shell
        .refused("igra database restore -n treasury old/treasury-beta.*", "alpha is down or in quarantine")
        .await?;
    shell.kill_at(&format!("{save} --member alpha"), "the temporary pod treasury-alpha-0 to start").await?;
    let saved: Value =
        serde_json::from_str(&shell.run(&format!("{save} --member alpha --output json")).await?)?;
    let file = saved["saved"][0]["file"].as_str().context("the suspended member was not saved")?;
    shell.run(&format!("tar --list --file {file} store/CURRENT")).await?;
    shell.refused(&rescue, &format!("`igra database restore --group treasury -n treasury {file}`")).await?;
    shell.run(&restore("old/treasury-alpha.*")).await?;
    is_quarantined_as_a_backup(stage).await?;
    let in_alpha = "kubectl exec -n treasury treasury-alpha-0 --";
    shell.run(&format!("{in_alpha} sh -c 'test -f /var/lib/igra/store.replaced-*/CURRENT'")).await?;
    leaves_quarantine(stage).await?;

    shell.run(&format!("{in_alpha} igra-signer halt --reason kept")).await?;
    delete_pvc(&shell, "alpha").await?;
    shell.refused(&restore("old/treasury-alpha.*"), "first run `igra database rescue").await?;
    let told = shell.run(&format!("exec 2>&1; {rescue}; {rescue}")).await?;
    ensure!(told.matches("alpha is restored").count() == 1, "{told}");
    is_quarantined_as_a_backup(stage).await?;
    let commands = commands(stage)?;
    ensure!(halted(stage, &commands).await? == ["alpha"], "the rescued database has lost its halt");
    run(stage, with(&commands, " halt clear")?, "").await?;

    leaves_quarantine(stage).await?;
    let ask = Ask { id: "e2e-restored", recipient: &stage.recipient, sompi: 1_900_000_000 };
    let alpha = stage.member_api("alpha").await?;
    alpha.event_in(&submit(&alpha, &ask).await?, &PAID, 120).await?;
    Ok("quarantined as a backup; the group swept its coins, and it pays again".to_owned())
}

/// Rescues two members of a 3-of-4 group with owners, where a moved member signs nothing until its policy is confirmed.
pub(crate) async fn a_rescue_keeps_the_quorum(stage: &Stage) -> Result<String> {
    stage.with_more_blocks(rescue_two_members(stage)).await
}

async fn rescue_two_members(stage: &Stage) -> Result<String> {
    let shell = Shell::new(stage, "safe")?;
    create_three_of_four(&shell).await?;
    let rescue = rescue_command(&shell)?;
    let impatient = format!("{rescue} --timeout 0s");
    let beta = "kubectl get pvc/safe-beta pod/safe-beta-0 -n safe -o jsonpath='{.items[*].metadata.uid}'";
    let before = shell.run(beta).await?;
    delete_pvc(&shell, "alpha").await?;
    delete_pvc(&shell, "beta").await?;

    // While gamma is halted, too few members can confirm alpha's policy and sweep for it.
    let gamma = "kubectl exec -n safe safe-gamma-0 -- igra-signer halt";
    shell.kill_at(&rescue, "alpha is restored").await?;
    shell.run(&format!("{gamma} --reason test")).await?;
    shell.refused(&impatient, "alpha").await?;
    ensure!(shell.run(beta).await? == before, "beta was taken away while alpha could not sign");

    shell.run(&format!("{gamma} clear --reason test")).await?;
    shell.run("kubectl wait pod safe-gamma-0 -n safe --for=condition=Ready --timeout 1m").await?;
    let told = shell.run(&format!("{rescue} 2>&1")).await?;
    ensure!(told.contains("beta is restored") && !told.contains("alpha is restored"), "{told}");

    // Now beta is in quarantine, so one halt leaves too few members.
    shell.run(&format!("{gamma} --reason test")).await?;
    shell.run("kubectl wait pod safe-gamma-0 -n safe --for=condition=Ready=false --timeout 1m").await?;
    shell.refused(&impatient, "the quorum is 3, and 2 can sign, but not beta, gamma").await?;
    stage.kubectl.remove_group(shell.group, shell.group).await?;
    Ok("beta stayed until alpha could sign; the command failed without a quorum".to_owned())
}

/// The group gets a UTXO, because only a sweep ends a quarantine.
async fn create_three_of_four(shell: &Shell<'_>) -> Result<()> {
    owners::name_owners(shell, None).await?;
    let commands = owners::commands_on(shell, "reference/commands.md", "`igra init` with owners")?
        .replace("testnet-10", "simnet --storage 1Gi --no-passphrase --approver desk --yes")
        .replace(
            "--threshold 2 --members alpha,beta,gamma",
            "--threshold 3 --members alpha,beta,gamma,delta",
        );
    shell.run(&format!("EDITOR=true\n{commands}")).await?;
    let status = shell.fleet().await?.condition("Ready", "True", 60).await?;
    let address = status["address"].as_str().context("the group's status has no address")?;
    shell.stage.node.fund(address, "500").await.map(drop)
}

fn rescue_command(shell: &Shell<'_>) -> Result<String> {
    Ok(in_namespace(shell, "A PVC was deleted by mistake")? + " --yes")
}

/// The runbook's command under a heading, for the shell's group.
fn in_namespace(shell: &Shell<'_>, heading: &str) -> Result<String> {
    Ok(format!("{} -n {}", owners::commands_on(shell, "runbook.md", heading)?.trim(), shell.group))
}

pub(crate) async fn delete_pvc(shell: &Shell<'_>, member: &str) -> Result<()> {
    let (group, pvc) = (shell.group, format!("{}-{member}", shell.group));
    shell.run(&format!("kubectl annotate pvc {pvc} -n {group} igra.dev/confirm-delete={pvc}")).await?;
    shell.run(&format!("kubectl delete pvc {pvc} -n {group} --wait=false")).await.map(drop)
}

async fn is_quarantined_as_a_backup(stage: &Stage) -> Result<()> {
    let status = at(with(&commands(stage)?, " quarantine status")?, "alpha");
    until("alpha is quarantined", 60, async || {
        Ok(match run(stage, &status, "").await {
            Ok(told) if told.contains("backup") => Ok(()),
            Ok(told) => Err(told),
            // It may not have started yet.
            Err(error) => Err(format!("{error:#}")),
        })
    })
    .await
}

async fn leaves_quarantine(stage: &Stage) -> Result<()> {
    until("the group has swept its coins", 300, async || {
        stage.node.mine(20).await?;
        let state =
            run(stage, "kubectl exec -n treasury treasury-alpha-0 -- igra-signer quarantine status", "")
                .await;
        if !state.is_ok_and(|state| state.contains("quarantine: null")) {
            return Ok(Err("alpha is still in quarantine".to_owned()));
        }
        let status = stage.fleet.status().await?;
        let ready = condition_of(&status, "Ready");
        Ok(if ready["status"] == "True" { Ok(()) } else { Err(status["members"].to_string()) })
    })
    .await
}

/// The command that says why a payment is where it is, as the section "Payments are stuck" has it.
pub(crate) fn inspection(stage: &Stage) -> Result<String> {
    let section = section(stage, "runbook.md", "## Payments are stuck")?;
    let line = section.lines().find(|line| line.contains("inspect-request"));
    Ok(line.context("the section has no command that inspects a request")?.to_owned())
}

/// The commands in the section "Run admin commands in a pod", for the source that this group has.
fn commands(stage: &Stage) -> Result<Vec<String>> {
    let section = section(stage, "guides/run-signers-by-hand.md", "## Run admin commands in a pod")?;
    let lines = section.lines().filter(|line| line.starts_with("kubectl exec "));
    Ok(lines.map(|line| line.replace("--source desk", "--source treasury-api")).collect())
}

/// The text under a heading.
pub(crate) fn section(stage: &Stage, page: &str, heading: &str) -> Result<String> {
    let file = stage.environment.chart.join("../../docs").join(page);
    let text = fs::read_to_string(&file).with_context(|| format!("could not read {}", file.display()))?;
    let section = text.split(&format!("{heading}\n")).nth(1);
    let section = section.with_context(|| format!("{page} has no section \"{heading}\""))?;
    Ok(section.split("\n## ").next().unwrap_or_default().to_owned())
}

fn with<'a>(commands: &'a [String], part: &str) -> Result<&'a str> {
    let found = commands.iter().find(|command| command.contains(part));
    found.map(String::as_str).with_context(|| format!("the runbook has no command with \"{part}\""))
}

/// The same command for another member.
fn at(command: &str, member: &str) -> String {
    command.replace("treasury-alpha-0", &format!("treasury-{member}-0"))
}

fn is_for_trouble(command: &str) -> bool {
    [" quarantine release", " predecessor release", " lost ", " paid ", " unpaid "]
        .iter()
        .any(|order| command.contains(order))
}

async fn halted(stage: &Stage, commands: &[String]) -> Result<Vec<&'static str>> {
    let status = with(commands, " halt status")?;
    let mut halted = Vec::new();
    for member in MEMBERS {
        let told = run(stage, &(at(status, member) + " --output json"), "").await?;
        let told: Value = serde_json::from_str(&told).with_context(|| format!("{member} said {told}"))?;
        if told["stopped"] == true {
            halted.push(member);
        }
    }
    Ok(halted)
}

/// Runs a line in a shell, with this cluster's kubectl.
pub(crate) async fn run(stage: &Stage, line: &str, event: &str) -> Result<String> {
    let environment = &stage.environment;
    let kubectl = environment.kubectl.parent().context("kubectl is in a folder")?;
    let others = env::var_os("PATH").unwrap_or_default();
    let path: OsString = env::join_paths([kubectl.to_owned()].into_iter().chain(env::split_paths(&others)))?;
    let mut shell = Command::new("sh");
    shell.args(["-c", line]).current_dir(&environment.run_dir);
    shell.env("PATH", path).env("KUBECONFIG", &environment.kubeconfig).env("EVENT", event);
    let done = process::run(&mut shell, None).await?;
    if !done.status.success() {
        bail!("{}", process::failure(&shell, &done));
    }
    Ok(String::from_utf8(done.stdout)?)
}
