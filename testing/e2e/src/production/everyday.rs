//! Follows the guides for everyday tasks in a production group, and counts their commands.

use std::fs;

use anyhow::{Context, Result, ensure};

use super::{follow_the_guide, recreated::lose_disks};
use crate::{quick_start::commands_in, recipient, s3::S3, shell::Shell, stage::Stage, status::Status};

const GROUP: &str = "daily";
const POLICY: &str = "production/policy.yaml";
const OWNERS_GUIDE: &str = "guides/require-signed-policies.md";

pub async fn tasks_take_few_commands(stage: &Stage) -> Result<String> {
    let (shell, payee) = (&Shell::new(stage, GROUP)?, &recipient::new_address());
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    follow_the_guide(shell, payee, false, |policy| policy).await?;
    let address = shell.run(&format!("igra status {GROUP} | sed -n 's/^address //p'")).await?;
    stage.node.fund(address.trim(), "100").await?;
    stage.node.mine(150).await?;
    let outcome = stage.with_more_blocks(play(shell, payee)).await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok(outcome)
}

async fn play(shell: &Shell<'_>, payee: &str) -> Result<String> {
    shell.run(&format!("igra pay {payee} 1 --id before --group {GROUP}")).await?;
    let add = shell.commands(OWNERS_GUIDE, "Change the policy")?;
    let sign_and_apply =
        String::from_iter(add.split_inclusive('\n').filter(|it| !it.contains("add-recipient")));

    let recipient = change(shell, &add.replace("ADDRESS", &recipient::new_address()), 4).await?;
    shell.refused(&format!("igra pay landlord 1 --group {GROUP}"), "its timelock has ended").await?;

    let roles = shell.stage.environment.samples.join("roles.yaml");
    shell.run(&format!("kubectl apply -n {GROUP} -f {roles:?}")).await?;
    let grant = shell.commands("guides/grant-access.md", "Grant access to a person")?;
    let grant = grant.replace("igra access request", "IGRA_HOME=fay igra access request");
    let colleague = change(shell, &(grant + &sign_and_apply), 6).await?;
    shell.run(&format!("IGRA_HOME=fay igra show limits {GROUP}")).await?;

    let create =
        shell.commands("guides/connect-an-application.md", "Create credentials for your application")?;
    let application = change(shell, &(create.replace("treasury/", "") + &sign_and_apply), 6).await?;

    allow_many(shell, &sign_and_apply).await?;

    shell.run(&format!("igra pay {payee} 60 --id large --group {GROUP} --timeout 0s")).await?;
    shell.back_up_now(GROUP).await?;
    lose_disks(shell, "--server-side --force-conflicts").await?;
    let lost = Status::with(shell, GROUP, "igra recover").await?;
    lost.says(&["cannot pay: 0 of 4"])?.holds(shell, payee).await?;
    Status::with(shell, GROUP, "state    ready").await?.holds(shell, payee).await?;
    shell.has_coins(payee, 2).await?;
    Ok(format!(
        "a recipient took {recipient} commands, a colleague {colleague}, an application {application}; a lost group \
         paid after apply, status, recover and status"
    ))
}

/// Runs the commands of one task, and returns their number.
async fn change(shell: &Shell<'_>, commands: &str, most: usize) -> Result<usize> {
    let count = commands_in(commands);
    ensure!(count <= most, "the guide has {count} commands: {commands}");
    let comments = || anyhow::Ok(fs::read_to_string(shell.folder.join(POLICY))?.matches('#').count());
    let before = comments()?;
    let commands = commands.replace("treasury", GROUP).replace("policy sign", "policy sign --yes");
    let told = shell.run(&format!("exec 2>&1\n{}", commands.replace("policy.yaml", POLICY))).await?;
    ensure!(
        told.contains("added:") && !told.contains("transport id"),
        "owners see more than the change: {told}"
    );
    ensure!(comments()? == before, "the policy has lost a comment");
    await_policy(shell).await?;
    Ok(count)
}

/// Fills the policy with recipients, so that the backup and the recovery have the largest policy.
async fn allow_many(shell: &Shell<'_>, sign_and_apply: &str) -> Result<()> {
    let sign = sign_and_apply.replace("policy.yaml", POLICY).replace("policy sign", "policy sign --yes");
    let sign = String::from_iter(sign.split_inclusive('\n').filter(|it| it.starts_with("igra")));
    let file = shell.folder.join(POLICY);
    let before = fs::read_to_string(&file)?;
    fs::write(file.with_added_extension("old"), &before)?;
    let allow = |count| {
        let mut policy: serde_yaml::Value = serde_yaml::from_str(&before)?;
        let allowed = policy["spec"]["destinations"]["allow"].as_sequence_mut().context("no allow list")?;
        allowed.resize_with(count, || recipient::new_address().into());
        anyhow::Ok(fs::write(&file, serde_yaml::to_string(&policy)?)?)
    };
    allow(6_000)?;
    shell.refused(&sign, "about 5 000 recipients").await?;
    allow(5_000)?;
    shell
        .run(&format!("{{ {sign} }} 2> described | sed -n 's/.*Apply it: //p' | grep kubectl | sh -e"))
        .await?;
    await_policy(shell).await?;
    let allowed =
        format!("kubectl get grouppolicy {GROUP} -n {GROUP} -o jsonpath={{.spec.destinations.allow}}");
    ensure!(shell.run(&allowed).await?.split(',').count() == 5_000, "the cluster has the earlier policy");
    Ok(())
}

/// The annotation makes the kubelet deliver the policy and the tokens at once.
async fn await_policy(shell: &Shell<'_>) -> Result<()> {
    let wait = format!(
        "sleep 2; kubectl annotate pods --all -n {GROUP} --overwrite policy=$(date +%s)
         kubectl wait grouppolicy {GROUP} -n {GROUP} --for=condition=Programmed --timeout 3m"
    );
    shell.run(&wait).await.map(drop)
}
