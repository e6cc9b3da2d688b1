//! A 2-of-3 group with two members in one cluster and the third in another. They reach each other through NodePorts.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use serde_json::json;

use crate::{
    environment::Environment,
    fleet::{self, Fleet, MEMBERS, Wish, igra},
    kubectl::Kubectl,
    process, recipient,
    shell::Shell,
    stage::{OPERATOR_NAMESPACE, Stage},
    status,
    wait::until,
};

const NAME: &str = "joint";

pub async fn pay_together(stage: &Stage) -> Result<String> {
    let (first, second) = (&stage.environment, &stage.environment.second()?);
    Kubectl::new(second).install_operator(OPERATOR_NAMESPACE).await?;
    let entries = [
        join(first, "alpha", 31201).await?,
        join(first, "beta", 31202).await?,
        join(second, "gamma", 31203).await?,
    ];
    let (node, recipient) = (stage.node.endpoint(), recipient::new_address());
    let wish = Wish { namespace: NAME, name: NAME, node: &node, recipient: &recipient, members: &MEMBERS };
    let (here, there) = tokio::try_join!(init(first, &wish, &entries), init(second, &wish, &entries))?;
    stage.node.fund(&here.address()?, "100").await?;
    stage.node.mine(150).await?;

    // Gamma cannot pay alone, and only gamma is asked.
    process::output(igra(second, NAME).args(["pay", &recipient, "2", "--group", NAME, "--timeout", "90s"]))
        .await?;
    let coins = stage.node.coins(&recipient).await?;
    ensure!(coins.len() == 1, "the recipient holds {coins:?}");

    drain_is(&here, true).await?;
    there.change(json!({"suspend": true})).await?;
    drain_is(&here, false).await?;
    status::holds_once_it_says(&Shell::new(stage, NAME)?, &recipient, "can pay, with 2 of 3").await?;
    there.change(json!({"suspend": false})).await?;
    drain_is(&here, true).await?;
    only_a_quorum_stops_the_group(first, second).await?;
    for fleet in [here, there] {
        fleet.kubectl.remove_group(NAME, NAME).await?;
    }
    Ok("paid; while the remote member was down, no local one could be drained".to_owned())
}

/// The first cluster has a quorum, and the second has not.
async fn only_a_quorum_stops_the_group(first: &Environment, second: &Environment) -> Result<()> {
    let halt = ["halt", NAME, "--reason", "drill"];
    until("gamma's halt to fail for want of a quorum", 60, async || {
        let told = process::refused(igra(second, NAME).args(halt), "the halt is not binding").await;
        Ok(told.map(drop).map_err(|error| error.to_string()))
    })
    .await?;
    process::output(igra(first, NAME).args(halt)).await?;
    until("gamma to see the other cluster's halt", 60, async || {
        let told = process::output(igra(second, NAME).args(halt)).await;
        Ok(told.map(drop).map_err(|error| error.to_string()))
    })
    .await
}

/// Returns the file with the member's entry.
async fn join(environment: &Environment, member: &str, port: u16) -> Result<PathBuf> {
    let node = Kubectl::new(environment).node().await?;
    let host = node["status"]["addresses"][0]["address"].as_str().context("a node without an address")?;
    let mut join = igra(environment, NAME);
    join.args([
        "keys",
        "join",
        NAME,
        "--member",
        member,
        "--network",
        "simnet",
        "--address",
        &format!("{host}:{port}"),
    ]);
    let entry =
        process::output(join.args(["--no-passphrase", "--backup"]).arg(environment.run_dir.join(NAME)))
            .await?;
    let file = environment.run_dir.join(format!("{member}.yaml"));
    std::fs::write(&file, entry)?;
    Ok(file)
}

async fn init(environment: &Environment, wish: &Wish<'_>, entries: &[PathBuf]) -> Result<Fleet> {
    Kubectl::new(environment).apply(&fleet::policy(environment, wish)?).await?;
    let mut init = igra(environment, NAME);
    init.args(["init", NAME, "--network", "simnet", "--threshold", "2", "--node", wish.node]);
    init.args(["--storage", "1Gi", "--expose", "NodePort", "--timeout", "2m"]);
    init.args(["--expose-annotation", "example.org/kind=network"]);
    for entry in entries {
        init.arg("--entry").arg(entry);
    }
    process::output(&mut init).await?;
    let services =
        Kubectl::new(environment).run(&["get", "services", "--namespace", NAME, "--output", "yaml"]).await?;
    anyhow::ensure!(
        services.contains("example.org/kind: network"),
        "no Service has the annotation: {services}"
    );
    Fleet::find(environment, wish).await
}

/// Waits until a dry run of a drain may evict alpha, or until the disruption budget forbids it.
async fn drain_is(fleet: &Fleet, allowed: bool) -> Result<()> {
    let node = fleet.kubectl.node().await?;
    let node = node["metadata"]["name"].as_str().context("a node without a name")?;
    let alpha = format!("igra.dev/group={NAME},igra.dev/member=alpha");
    until(&format!("a drain with allowed = {allowed}"), 90, async || {
        Ok(
            match fleet
                .kubectl
                .run(&["drain", node, "--pod-selector", &alpha, "--dry-run=server", "--timeout", "2s"])
                .await
            {
                Ok(_) if allowed => Ok(()),
                Err(error) if !allowed && error.to_string().contains("disruption budget") => Ok(()),
                other => Err(format!("{other:?}")),
            },
        )
    })
    .await
}
