//! Halts the production sample, and reverts all its volumes in place to a snapshot from before the halt.

use std::pin::pin;

use anyhow::{Result, anyhow, ensure};

use super::{follow_the_guide, recreated::prints};
use crate::{recipient, s3::S3, shell::Shell, stage::Stage};

const GROUP: &str = "purse";
const MEMBERS: [&str; 4] = ["alpha", "beta", "gamma", "delta"];
/// The file `ORIGIN` stays the same file, as it does on a reverted block device.
const SNAPSHOT: &str = "cp -a $volume/store snapshot-$member; rm snapshot-$member/ORIGIN";
const REVERT: &str =
    "find $volume/store -type f ! -name ORIGIN -delete; cp -a snapshot-$member/. $volume/store";
const RECOVER: &str = "set -a; . ./s3.env; igra recover purse --from s3://backups/igra --timeout 5m --yes";

pub async fn pays_nothing_after_a_halt(stage: &Stage) -> Result<String> {
    let (shell, payee) = (&Shell::new(stage, GROUP)?, &recipient::new_address());
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    follow_the_guide(shell, payee, false, |policy| policy).await?;
    let address = shell.run("kubectl get signergroup purse -n purse -o 'jsonpath={.status.address}'").await?;
    stage.node.fund(address.trim(), "100").await?;
    stage.node.mine(150).await?;
    stage.with_more_blocks(play(shell, payee)).await?;
    recover_beside_a_late_node(shell).await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok("all members found the mark of their halt, and paid nothing until they were recovered".to_owned())
}

async fn play(shell: &Shell<'_>, payee: &str) -> Result<()> {
    shell.run(&format!("igra pay {payee} 1 --id before --group purse")).await?;
    shell.back_up_now(GROUP).await?;
    shell.run(RECOVER).await?;
    while_suspended(shell, SNAPSHOT).await?;
    shell.run("kubectl wait signergroup purse -n purse --for=condition=Ready --timeout 3m").await?;
    shell.run("igra halt --group purse --reason incident").await?;
    prints(shell, "igra status purse --output json | tr -d ' '", &[r#""hasUnmarkedStop":false"#]).await?;

    while_suspended(shell, REVERT).await?;

    for member in MEMBERS {
        let status = format!("kubectl exec -n purse purse-{member}-0 -- igra-signer quarantine status");
        prints(shell, &status, &["missing: confirmation", "copy: false"]).await?;
    }
    shell.run("igra policy confirm production/policy.yaml --group purse --yes --timeout 4m").await?;
    shell.run(&format!("! igra pay {payee} 2 --id after --group purse --timeout 30s")).await?;
    prints(shell, "igra status purse", &["igra recover"]).await?;
    shell.has_coins(payee, 1).await.map(drop)
}

/// The snapshots remember that a recovery has ended, and the members find their marks only after the next one has
/// begun. That recovery must still hold them until a person has repeated the stops.
async fn recover_beside_a_late_node(shell: &Shell<'_>) -> Result<()> {
    let node = &shell.stage.node;
    node.set_paused(true).await?;
    let mut recover = pin!(async {
        while_suspended(shell, REVERT).await?;
        shell.run(&format!("{RECOVER} > recover.log 2>&1 || {{ cat recover.log >&2; exit 1; }}")).await
    });
    let briefed = tokio::select! {
        ended = &mut recover => Err(anyhow!("the recovery has ended without a Kaspa node: {ended:?}")),
        briefed = prints(shell, "grep 'is running, and has' recover.log", &MEMBERS) => briefed,
    };
    node.set_paused(false).await.and(briefed)?;
    shell.stage.with_more_blocks(recover).await?;
    for member in MEMBERS {
        let status =
            format!("kubectl exec -n purse purse-{member}-0 -- igra-signer halt status --output json");
        let status = shell.run(&status).await?;
        let holds = status.matches("cancels and stops were repeated").count();
        ensure!(holds == 2, "{holds} of the 2 recoveries have held {member}: {status}");
    }
    Ok(())
}

/// Runs a script for each member, with the directory of its volume on this machine.
async fn while_suspended(shell: &Shell<'_>, script: &str) -> Result<()> {
    let suspend = |is_so: bool| {
        format!(
            r#"kubectl patch signergroup purse -n purse --type merge -p '{{"spec":{{"suspend":{is_so}}}}}'"#
        )
    };
    let script = format!(
        "{}
         kubectl wait pod -n purse -l app.kubernetes.io/name=igra-signer --for=delete --timeout 2m
         for member in {}; do
           pv=$(kubectl get pvc purse-$member -n purse -o 'jsonpath={{.spec.volumeName}}')
           volume=$(kubectl get pv $pv -o 'jsonpath={{.spec.local.path}}{{.spec.hostPath.path}}')
           test -d \"$volume/store\"
           {script}
         done
         {}",
        suspend(true),
        MEMBERS.join(" "),
        suspend(false)
    );
    shell.run(&script).await.map(drop)
}
