//! Drains a node that runs the operator, a 2-of-3 group and a 2-of-2 group.

use anyhow::{Context, Result, ensure};

use crate::{rolling::while_paying, stage::Stage, wait::until};

const PAIR: &str = "pair";

pub async fn both_groups_let_it_end(stage: &Stage) -> Result<String> {
    let pair = stage.two_of_two(PAIR).await?;
    let before = stage.fleet.lives().await?;
    let paid = while_paying(stage, "draining", drain(stage)).await?;
    stage.fleet.wait_for_change().await?;
    pair.wait_for_change().await?;
    let after = stage.fleet.lives().await?;
    ensure!(before.iter().zip(&after).all(|(before, after)| before.0 != after.0), "a pod was not evicted");
    stage.kubectl.remove_group(PAIR, PAIR).await?;
    Ok(format!("it ended for 2-of-3 and 2-of-2; {paid}"))
}

/// The cluster has one node, so it is opened again as soon as a new pod needs a machine. The drain goes on until all pods
/// that it found are gone.
async fn drain(stage: &Stage) -> Result<()> {
    let kubectl = &stage.kubectl;
    let node = kubectl.node().await?;
    let node = node["metadata"]["name"].as_str().context("a node without a name")?;
    let open_again = async {
        until("a pod that waits for a machine", 60, async || {
            let pods = kubectl
                .run(&[
                    "get",
                    "pods",
                    "--all-namespaces",
                    "--field-selector",
                    "spec.nodeName=",
                    "--output",
                    "name",
                ])
                .await?;
            Ok(if pods.contains("treasury") { Ok(()) } else { Err(pods) })
        })
        .await?;
        kubectl.run(&["uncordon", node]).await
    };
    let drain = ["drain", node, "--timeout", "240s"];
    tokio::try_join!(kubectl.run(&drain), open_again).map(drop)
}
