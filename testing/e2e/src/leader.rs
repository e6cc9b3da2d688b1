//! Ends the operator's leader, and measures how soon another replica does its work.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use crate::{
    host::{HostProcess, Signal},
    stage::{GROUP, OPERATOR_NAMESPACE, Stage},
    status,
    wait::until,
};

pub async fn a_standby_takes_over(stage: &Stage) -> Result<String> {
    let (killed, terminated) =
        (repair_after(stage, Signal::KILL).await?, repair_after(stage, Signal::TERM).await?);
    Ok(format!("a deleted Service is back {killed:.1?} after SIGKILL, and {terminated:.1?} after SIGTERM"))
}

async fn repair_after(stage: &Stage, signal: Signal) -> Result<Duration> {
    let kubectl = &stage.kubectl;
    kubectl
        .run(&[
            "rollout",
            "status",
            "deployment/igra-operator",
            "--namespace",
            OPERATOR_NAMESPACE,
            "--timeout",
            "60s",
        ])
        .await?;
    let leader = holder(stage).await?;
    let (pod, _) = leader.split_once('_').context("the Lease names no pod")?;
    let pod = kubectl.json(&["get", "pod", pod, "--namespace", OPERATOR_NAMESPACE]).await?;
    let process =
        HostProcess::of("igra-operator", pod["metadata"]["uid"].as_str().context("a pod without uid")?)?;
    process.signal(signal)?;
    let began = Instant::now();
    // Otherwise the old leader could repair the Service itself.
    until("the leader's end", 60, async || {
        Ok(if process.is_gone() { Ok(()) } else { Err("it runs".to_owned()) })
    })
    .await?;
    kubectl.run(&["delete", "service", "treasury-api", "--namespace", GROUP, "--wait=false"]).await?;
    until("the Service to be back", 60, async || {
        Ok(kubectl
            .run(&["get", "service", "treasury-api", "--namespace", GROUP])
            .await
            .map_err(|error| error.to_string()))
    })
    .await?;
    let took = began.elapsed();
    ensure!(holder(stage).await? != leader, "a replica worked without the Lease");
    status::holds(stage, &["state    ready"]).await?;
    Ok(took)
}

async fn holder(stage: &Stage) -> Result<String> {
    stage
        .kubectl
        .run(&[
            "get",
            "lease",
            "igra-operator",
            "--namespace",
            OPERATOR_NAMESPACE,
            "--output",
            "jsonpath={.spec.holderIdentity}",
        ])
        .await
}
