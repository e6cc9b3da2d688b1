//! The part of the demo that shows a reserve: the node refuses a refill above the share, and the job refills the group.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::json;

use crate::{
    progress::Progress,
    reserve::Reserve,
    shell::Shell,
    stage::{GROUP, Stage},
    wait::until,
};

const FUNDS_KAS: &str = "10000";
const ABOVE_SHARE_KAS: &str = "500.00000001";
/// With these marks, the group needs a refill after its first payment.
const FLAGS: &str = "--share 5% --window 10s --low 3000 --target 3300 --high 5000";
const WINDOW_BLOCKS: u64 = 100;

pub async fn show(stage: &Stage, progress: &Progress) -> Result<()> {
    let shell = &Shell::new(stage, "reserve")?;
    let reserve =
        progress.step("igra reserve new creates a reserve (optional, unaudited)", create(shell)).await?;
    progress
        .step(&format!("the Kaspa node refuses a refill of {ABOVE_SHARE_KAS} KAS"), overdraw(shell))
        .await?;
    progress.step("the refill job tops up the group", refill(shell, &reserve)).await
}

async fn create(shell: &Shell<'_>) -> Result<(Reserve, String)> {
    let Stage { node, address, .. } = shell.stage;
    let flags = format!("--group-address {address} --balance {FUNDS_KAS} {FLAGS}");
    let reserve = Reserve::create(shell, GROUP, &flags).await?;
    let patch = json!({"spec": {"reserve": reserve.rule}});
    shell
        .run(&format!("kubectl patch grouppolicy {GROUP} -n {GROUP} --type merge --patch '{patch}'"))
        .await?;
    node.fund(&reserve.address, FUNDS_KAS).await?;
    shell.has_coins(&reserve.address, 1).await?;
    node.mine(WINDOW_BLOCKS + 1).await?;
    Ok((reserve, format!("it holds {FUNDS_KAS} KAS, and releases 5% in each window")))
}

/// `igra` does not build such a transaction, so the test network's own program does.
async fn overdraw(shell: &Shell<'_>) -> Result<((), String)> {
    let descriptor = serde_json::from_slice(&fs::read(shell.folder.join(format!("{GROUP}-reserve.json")))?)?;
    let key = shell.run(&format!("grep -oE '[0-9a-f]{{64}}' {GROUP}-refill.key")).await?;
    let refused = shell.stage.node.refill(&descriptor, key.trim(), ABOVE_SHARE_KAS).await;
    let refusal = refused.err().context("the node has accepted it")?;
    ensure!(refusal.to_string().contains("signature script"), refusal);
    Ok(((), "it has the refill key's signature, but the reserve's script fails".to_owned()))
}

async fn refill(shell: &Shell<'_>, reserve: &Reserve) -> Result<((), String)> {
    let Stage { node, address, fleet, .. } = shell.stage;
    let before = node.balance(address).await?;
    fs::write(shell.folder.join("refill.token"), fleet.token()?)?;
    reserve.create_secret(shell, GROUP).await?;
    fleet.change(json!({"reserve": reserve.job()})).await?;
    fleet.condition("ReserveReady", "True", 180).await?;
    until("the refill", 60, async || {
        let after = node.balance(address).await?;
        let change = format!("from {before} to {after}");
        Ok(if after > before { Ok(((), change)) } else { Err(change) })
    })
    .await
}
