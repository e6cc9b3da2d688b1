//! Lets Git recreate the production sample after it has lost its disks, and then does only what the messages say.

use anyhow::{Result, ensure};
use igra_events::event_key;
use igra_group::{Network, SOMPI_PER_KAS};
use serde_json::{Value, json};

use super::follow_the_guide;
use crate::{recipient, s3::S3, shell::Shell, stage::Stage, status::Status, wait::until};

const GROUP: &str = "fund";
const RECOVER: &str = "set -a; . ./s3.env; igra recover fund --from s3://backups/igra --timeout 5m";

pub async fn pays_nothing_forbidden(stage: &Stage) -> Result<String> {
    let (shell, payee) = (&Shell::new(stage, GROUP)?, &recipient::new_address());
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    follow_the_guide(shell, payee, false, |policy| policy).await?;
    let address = shell.run("kubectl get signergroup fund -n fund -o 'jsonpath={.status.address}'").await?;
    stage.node.fund(address.trim(), "100").await?;
    stage.node.mine(150).await?;
    let outcome = stage.with_more_blocks(play(shell, payee)).await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok(outcome)
}

async fn play(shell: &Shell<'_>, payee: &str) -> Result<String> {
    let newcomer = recipient::new_address();
    let [paid, frozen, cancelled, timelocked] = [
        (payee, 1, "paid"),
        (payee, 2, "frozen"),
        (payee, 3, "cancelled"),
        (newcomer.as_str(), 7, "timelocked"),
    ]
    .map(|(to, kas, id)| format!("igra pay {to} {kas} --id {id} --group fund"));
    shell.run(&paid).await?;
    change_policy(shell, |spec| {
        spec["destinations"] = json!({"allow": [payee, newcomer]});
    })
    .await?;
    // The other members adopt a cancel that two members have, so the request may be void before the disks are lost.
    let key = event_key(Network::Simnet, "desk", "cancelled");
    for member in ["alpha", "beta"] {
        shell
            .run(&format!(
                "kubectl exec -n fund fund-{member}-0 -- igra-signer forbid --reason mistake {key}"
            ))
            .await?;
    }
    let freeze: Value =
        serde_json::from_str(&shell.run("igra freeze --group fund --reason stolen --output json").await?)?;
    Status::of(shell, GROUP).await?.says(&["cannot pay"])?.holds(shell, payee).await?;
    // Without an answer to its question, the command only shows the newest backup.
    prints(shell, &format!("{RECOVER} < /dev/null"), &["stolen", "Its timelock restarts"]).await?;

    lose_disks(shell, "").await?;
    shell.run("igra policy confirm production/policy.yaml --group fund --yes --timeout 4m").await?;
    for request in [&paid, &frozen, &cancelled, &timelocked] {
        shell.run(&format!("{request} --timeout 0s || true")).await?;
    }
    let ask =
        "kubectl exec -n fund fund-alpha-0 -- igra-signer quarantine status --output json | tr -d ' \\n'";
    prints(shell, ask, &[r#"{"missing":"confirmation"}"#]).await?;
    let findings = "kubectl get signergroup fund -n fund -o 'jsonpath={.status.members[*].findings}'";
    prints(shell, findings, &["quarantined", "confirmation"]).await?;
    recover(shell).await?;
    shell.has_coins(payee, 1).await?;

    change_policy(shell, |spec| spec["lifted"] = json!([freeze["hash"]])).await?;
    shell.run("kubectl wait signergroup fund -n fund --for=condition=Ready --timeout 3m").await?;
    shell.run(&format!("{timelocked} --timeout 0s; {paid}; {frozen}")).await?;
    shell.stays_cancelled(&cancelled).await?;
    prints(shell, "igra why timelocked --group fund --output json", &["baseline"]).await?;
    let mut amounts = Vec::from_iter(
        shell.stage.node.coins(payee).await?.into_iter().map(|(_, sompi)| sompi / SOMPI_PER_KAS),
    );
    amounts.sort_unstable();
    ensure!(amounts == [1, 2], "the payee has {amounts:?}");
    shell.has_coins(&newcomer, 0).await?;
    Ok("the freeze, the cancel and the timelock came back, and the group pays again".to_owned())
}

pub(super) async fn change_policy(shell: &Shell<'_>, change: impl FnOnce(&mut Value)) -> Result<()> {
    shell.run("cp production/policy.yaml old.yaml").await?;
    shell.edit("production/policy.yaml", change)?;
    // The annotation makes the kubelet deliver the policy at once.
    let group = shell.group;
    shell
        .run(&format!(
            "for owner in anna bo; do igra policy sign production/policy.yaml --old old.yaml --key $owner.key --yes; done
             kubectl apply -k production; sleep 2; kubectl annotate pods --all -n {group} --overwrite policy=$(date +%s)
             kubectl wait grouppolicy {group} -n {group} --for=condition=Programmed --timeout 3m"
        ))
        .await
        .map(drop)
}

/// The Secrets stay, as they do with SOPS or External Secrets.
pub(super) async fn lose_disks(shell: &Shell<'_>, apply_flags: &str) -> Result<()> {
    let group = shell.group;
    shell
        .run(&format!(
            "for it in signergroup/{group} $(kubectl get pvc -n {group} -o name); do
               kubectl annotate $it -n {group} igra.dev/confirm-delete=${{it#*/}}
             done
             kubectl delete signergroup {group} -n {group} --cascade=foreground
             kubectl delete pvc --all -n {group}
             kubectl apply {apply_flags} -k production",
        ))
        .await
        .map(drop)
}

async fn recover(shell: &Shell<'_>) -> Result<()> {
    let recover = format!("{RECOVER} --bucket-env s3.env --yes");
    for secret in ["fund-tls", "fund--backup"] {
        shell.stage.kubectl.remove_keys(GROUP, secret).await?;
    }
    for step in ["the timelock runs at", "repeat every cancel"] {
        shell.kill_at(&recover, step).await?;
    }
    let told = shell.run(&recover).await?;
    ensure!(told.contains("The group is frozen") && !told.contains("Create the Secret"), "{told}");
    shell.run("kubectl annotate pods --all -n fund tokens=new").await?;
    shell.back_up_now(GROUP).await
}

pub(super) async fn prints(shell: &Shell<'_>, command: &str, texts: &[&str]) -> Result<()> {
    until(&format!("{command} to print {texts:?}"), 180, async || {
        let told = shell.run(&format!("sleep 1; ({command}) 2>&1 || true")).await?;
        Ok(if texts.iter().all(|text| told.contains(text)) { Ok(()) } else { Err(told) })
    })
    .await
}
