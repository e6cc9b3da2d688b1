//! Upgrades chart, operator and signers from an earlier version while a group pays.

use anyhow::{Result, ensure};

use crate::{
    environment::Environment,
    fleet::MEMBERS,
    kubectl::Kubectl,
    progress::Progress,
    rolling::while_paying,
    stage::{OPERATOR_NAMESPACE, Stage},
    wait::until,
};

pub async fn play(environment: Environment) -> Result<()> {
    let progress = Progress::new();
    let stage = Stage::set(environment.earlier()?, &progress).await?;
    let upgrade = async { Ok(((), while_paying(&stage, "upgrade", upgrade(&stage, &environment)).await?)) };
    progress.step("helm upgrade, until all members run the new version", upgrade).await
}

/// Returns when the stage's group runs the new signer image.
pub(crate) async fn upgrade(stage: &Stage, new: &Environment) -> Result<()> {
    Kubectl::new(new).install_operator(OPERATOR_NAMESPACE).await?;
    for member in MEMBERS {
        until(&format!("the new image at {member}"), 120, async || {
            let pod = stage.fleet.pod_json(member).await.unwrap_or_default();
            let image = &pod["spec"]["containers"][0]["image"];
            Ok(if *image == new.signer_image { Ok(()) } else { Err(image.to_string()) })
        })
        .await?;
    }
    stage.fleet.wait_for_change().await?;
    let status = stage.fleet.condition("PolicyProgrammed", "True", 30).await?;
    ensure!(status["address"] == stage.address, "the group has another address: {status}");
    Ok(())
}
