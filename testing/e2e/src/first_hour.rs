//! What a newcomer does with `igra`: a group from nothing, the first payment, a list, a lost Secret, a halt.

use std::{fs, io, path::Path};

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::process::Command;

use crate::{
    fleet::igra,
    process::{output, refused},
    recipient, runbook,
    stage::Stage,
    wait::until,
};

const NAME: &str = "shop";

/// Follows the steps that `igra init` prints.
pub async fn from_nothing_to_payouts(stage: &Stage) -> Result<String> {
    let folder = stage.environment.run_dir.join(NAME);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder)?;
    fs::write(folder.join("passphrase"), "correct horse battery staple\n")?;

    let told = output(&mut init(stage, &folder)).await?;
    let again = output(&mut init(stage, &folder)).await?;
    ensure!(told == again, "the second run said something else: {again}");
    let address = told.lines().find_map(|line| line.strip_prefix("The group's address: "));
    let address = address.context("igra init printed no address")?;
    for kas in ["100", "100"] {
        stage.node.fund(address, kas).await?;
    }
    stage.node.mine(150).await?;

    let shop = recipient::new_address();
    refused(&mut pay(stage, &folder, &[&shop, "1.5"]), "destinations.allow").await?;
    let steps: Vec<&str> = told.lines().filter(|line| line.trim().starts_with("kubectl ")).collect();
    runbook::run(stage, &steps.join(" &&").replace("ADDRESS", &shop), "").await?;
    // The policy is in force now, so the first try must work.
    output(&mut pay(stage, &folder, &[&shop, "1.5"])).await?;
    refused(&mut pay(stage, &folder, &[&shop, "1.5"]), "an identical payment was paid earlier").await?;

    let lines = (1..=20).map(|number| format!("payout-{number},{shop},0.{},\n", 50 + number));
    let list = format!("id,address,amount,memo\n{}", lines.collect::<String>());
    fs::write(folder.join("bad.csv"), list.replace("payout-7,", "payout-6,").replace("0.59", "-1"))?;
    refused(&mut pay(stage, &folder, &["--file", "bad.csv", "--yes"]), "2 problems").await?;
    fs::write(folder.join("payouts.csv"), list)?;
    for expected in ["20 settled now, 0 paid earlier", "0 settled now, 20 paid earlier"] {
        let said = output(&mut pay(stage, &folder, &["--file", "payouts.csv", "--yes"])).await?;
        ensure!(said.starts_with(expected), "{said}");
    }
    let coins = stage.node.coins(&shop).await?;
    ensure!(coins.len() == 21, "the shop has {} coins: {coins:?}", coins.len());
    let results = fs::read_to_string(folder.join("payouts.results.csv"))?;
    ensure!(
        results.lines().filter(|line| line.contains("settled") || line.contains("paid")).count() == 20,
        "{results}"
    );

    let status = output(command(stage, &folder).args(["status", NAME, "--output", "json"])).await?;
    let status: Value = serde_json::from_str(&status)?;
    ensure!(status["funds"]["balanceSompi"].as_str().is_some_and(|sompi| sompi.len() >= 10), "{status}");
    // The reader is gone, as in `igra status | head`.
    for arguments in [
        &["status", NAME][..],
        &["pay", "--file", "payouts.csv", "--group", NAME],
        &["show", "completions", "bash"],
    ] {
        let (_, closed) = io::pipe()?;
        let ended = command(stage, &folder)
            .args(arguments)
            .stdout(closed.try_clone()?)
            .stderr(closed)
            .status()
            .await?;
        ensure!(ended.success(), "igra {arguments:?} into a closed pipe: {ended}");
    }

    let secret = ["get", "secret", "shop-beta", "--namespace", NAME];
    let before = stage.kubectl.json(&secret).await?;
    stage.kubectl.remove_keys(NAME, "shop-beta").await?;
    let restore = ["keys", "restore", "keys/shop-beta.yaml", "--passphrase-file", "passphrase"];
    output(command(stage, &folder).args(restore)).await?;
    ensure!(stage.kubectl.json(&secret).await?["data"] == before["data"], "the restored keys are others");

    output(command(stage, &folder).args(["halt", NAME, "--reason", "e2e: enough"])).await?;
    until("the status to show the halt", 30, async || {
        let status =
            stage.kubectl.json(&["get", "signergroup", NAME, "--namespace", NAME]).await?["status"].take();
        Ok(if (0..3).all(|at| status["members"][at]["halted"] == true) {
            Ok(())
        } else {
            Err(status.to_string())
        })
    })
    .await?;
    stage.kubectl.remove_group(NAME, NAME).await?;
    Ok("a second run of each command changed nothing; 21 payments, one coin for each".to_owned())
}

fn init(stage: &Stage, folder: &Path) -> Command {
    let mut init = command(stage, folder);
    init.args(["init", NAME, "--network", "simnet", "--threshold", "2", "--members", "alpha,beta,gamma"]);
    init.args(["--node", &stage.node.endpoint(), "--storage", "1Gi", "--passphrase-file", "passphrase"]);
    init
}

fn pay(stage: &Stage, folder: &Path, arguments: &[&str]) -> Command {
    let mut pay = command(stage, folder);
    pay.arg("pay").args(arguments).args(["--group", NAME]);
    pay
}

fn command(stage: &Stage, folder: &Path) -> Command {
    let mut igra = igra(&stage.environment, NAME);
    igra.current_dir(folder);
    igra
}
