//! Brings a production group into situations in which `igra status`, `igra pay` or `igra why` could mislead.

use anyhow::{Result, ensure};
use serde_json::json;

use super::{follow_the_guide, recreated::change_policy};
use crate::{recipient, s3::S3, shell::Shell, stage::Stage, status::Status};

const GROUP: &str = "triage";

pub async fn each_has_its_true_status(stage: &Stage) -> Result<String> {
    let (shell, payee) = (&Shell::new(stage, GROUP)?, &recipient::new_address());
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    follow_the_guide(shell, payee, false, |policy| policy).await?;
    let play = async {
        an_unfunded_cancel_ends_the_wait(shell, payee).await?;
        missing_funds_have_one_sum(shell, payee).await?;
        no_node_means_no_balance(shell).await?;
        another_certificate_is_a_warning(shell).await?;
        a_deleted_secret_is_named(shell, payee).await?;
        a_loss_after_a_halt_in_a_timelock_is_recovered(shell, payee).await
    };
    stage.with_more_blocks(play).await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok("funds, nodes, a certificate, a Secret, a timelock and a lost namespace had their status".to_owned())
}

async fn an_unfunded_cancel_ends_the_wait(shell: &Shell<'_>, payee: &str) -> Result<()> {
    shell
        .run(&format!(
            "igra pay {payee} 4 --id mistake --group {GROUP} --timeout 0s
             igra cancel mistake --group {GROUP} --reason hunter2 --yes"
        ))
        .await?;
    let wait =
        format!("timeout 3m igra pay {payee} 4 --id mistake --group {GROUP} --timeout 1h; test $? = 124");
    shell.refused(&wait, "hunter2").await?;
    let why = shell.run(&format!("igra why mistake --group {GROUP}")).await?;
    ensure!(why.matches("hunter2").count() == 1, "{why}");
    Ok(())
}

async fn missing_funds_have_one_sum(shell: &Shell<'_>, payee: &str) -> Result<()> {
    let address = shell.run(&format!("igra status {GROUP} | sed -n 's/^address //p'")).await?;
    shell.stage.node.fund(address.trim(), "2").await?;
    shell.stage.node.mine(150).await?;
    let void = format!(
        "until igra why mistake --group {GROUP} | tee why | grep -q ': void'; do sleep 0.3; done; cat why"
    );
    let why = shell.run(&format!("timeout 3m sh -c \"{void}\"")).await?;
    ensure!(!why.contains("accepted") && !why.contains("\ntransaction"), "{why}");

    for id in ["a", "b", "c"] {
        shell.run(&format!("igra pay {payee} 5 --id {id} --memo {id} --group {GROUP} --timeout 0s")).await?;
    }
    Status::with_code(shell, "funds_missing").await?;
    Status::with(shell, GROUP, "send at least 14.").await?;
    shell.stage.node.fund(address.trim(), "100").await?;
    shell.stage.node.mine(150).await?;
    Status::with(shell, GROUP, "state    ready\n").await?;
    shell.has_coins(payee, 3).await.map(drop)
}

async fn no_node_means_no_balance(shell: &Shell<'_>) -> Result<()> {
    shell.stage.node.set_paused(true).await?;
    let status = Status::with(shell, GROUP, "money    unknown").await;
    shell.stage.node.set_paused(false).await?;
    status?.says(&["kaspa-node", "--member alpha"])?;
    Status::with(shell, GROUP, "state    ready\n").await.map(drop)
}

async fn another_certificate_is_a_warning(shell: &Shell<'_>) -> Result<()> {
    shell
        .run(&format!(
            "igra access create shop --role read --group {GROUP} --out shop.json
             kubectl get secret {GROUP}-tls -n {GROUP} -o 'jsonpath={{.data}}' > first.json"
        ))
        .await?;
    let patch = format!("kubectl patch secret {GROUP}-tls -n {GROUP} --type merge --patch");
    for name in ["other.example".to_owned(), format!("*.{GROUP}-gossip.{GROUP}.svc")] {
        let made = rcgen::generate_simple_self_signed([name])?;
        let files =
            json!({"stringData": {"tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem()}});
        std::fs::write(shell.folder.join("other.json"), files.to_string())?;
        shell.run(&format!("{patch}-file other.json")).await?;
        Status::with_code(shell, "certificate_untrusted").await?;
    }
    shell.run(&format!("{patch} \"{{\\\"data\\\": $(cat first.json)}}\"")).await?;
    Status::with(shell, GROUP, "state    ready\n").await.map(drop)
}

async fn a_deleted_secret_is_named(shell: &Shell<'_>, payee: &str) -> Result<()> {
    shell.stage.kubectl.remove_keys(GROUP, &format!("{GROUP}--backup")).await?;
    Status::with_code(shell, "secrets_missing").await?.holds(shell, payee).await?;
    shell.run(&format!("kubectl annotate pods --all -n {GROUP} tokens=new")).await?;
    Status::with(shell, GROUP, "state    ready\n").await.map(drop)
}

async fn a_loss_after_a_halt_in_a_timelock_is_recovered(shell: &Shell<'_>, payee: &str) -> Result<()> {
    change_policy(shell, |spec| spec["destinations"] = json!({"allow": [payee, recipient::new_address()]}))
        .await?;
    let status = Status::with(shell, GROUP, "timelock").await?.says(&["state    ready\n"])?;
    ensure!(status.count("timelock") == 1 && status.advice().is_none(), "{status}");

    shell.run(&format!("igra halt {GROUP} --reason thief")).await?;
    shell.back_up_now(GROUP).await?;
    shell.lose_namespace().await?;
    shell.run(&format!("kubectl create namespace {GROUP}; kubectl apply -k production")).await?;
    let lost = Status::with_code(shell, "secrets_missing").await?;
    let advice = lost.advice().filter(|it| it.starts_with("igra recover")).map(str::to_owned);
    let advice = advice.ok_or_else(|| anyhow::anyhow!("{lost}"))?;

    let told = Status::follow(shell, &format!("{advice} --passphrase-file passphrase --timeout 5m")).await?;
    ensure!(told.contains("recognise"), "{told}");
    Status::with(shell, GROUP, "timelock").await.map(drop)
}
