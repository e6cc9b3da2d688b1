//! Ordinary mistakes of administrators, none of which may lose anything.

use anyhow::{Result, ensure};
use serde_json::json;

use crate::{
    fleet::condition_of,
    stage::{GROUP, OPERATOR_NAMESPACE, Stage},
    status,
    wait::until,
};

pub async fn deleted_namespace(stage: &Stage) -> Result<String> {
    // A dry run passes admission too. Without the guard, a real deletion would end all later scenarios.
    let delete = ["delete", "namespace", GROUP, "--dry-run=server"];
    stage.kubectl.refused(&delete, "igra.dev/confirm-delete=treasury").await
}

pub async fn volume_too_large(stage: &Stage) -> Result<String> {
    stage.fleet.change(json!({"storage": {"size": "20Gi"}})).await?;
    let status = until("the refused growth", 30, async || {
        let status = stage.fleet.status().await?;
        let is_refused = condition_of(&status, "StorageResizing")["reason"] == "ResizeRefused";
        Ok(if is_refused { Ok(status) } else { Err(status.to_string()) })
    })
    .await?;
    ensure!(condition_of(&status, "Ready")["status"] == "False", "{status}");
    let shown = status::holds(stage, &["ready, but see the warnings"]).await;
    stage.fleet.change(json!({"storage": {"size": "1Gi"}})).await?;
    shown?;
    stage.fleet.wait_for_change().await?;
    Ok("ResizeRefused, and Ready again with the old size".to_owned())
}

pub async fn leaked_token(stage: &Stage) -> Result<String> {
    let kubectl = &stage.kubectl;
    let token = kubectl.run(&["create", "token", "igra-operator", "--namespace", OPERATOR_NAMESPACE]).await?;
    let mut config = kubectl.json(&["config", "view", "--flatten", "--minify"]).await?;
    config["users"][0]["user"] = json!({"token": token.trim()});
    let file = stage.environment.run_dir.join("operator.kubeconfig").display().to_string();
    std::fs::write(&file, config.to_string())?;
    let refused = async |arguments: &[&str], words| {
        kubectl.refused(&[arguments, &["--kubeconfig", &file, "--namespace", GROUP]].concat(), words).await
    };
    refused(&["get", "secret", "treasury-alpha"], "cannot get resource").await?;
    for (pod, words) in [
        (json!({"containers": [{"name": "signer", "image": "evil.example/signer"}]}), "the image must be"),
        (json!({"containers": [{"name": "signer", "command": ["sh"]}]}), "no other command"),
        (
            json!({"volumes": [{"name": "more", "secret": {"secretName": "treasury-beta"}}]}),
            "no other volumes",
        ),
    ] {
        let patch = json!({"spec": {"template": {"spec": pod}}}).to_string();
        refused(&["patch", "statefulset", "treasury-alpha", "--patch", &patch], words).await?;
    }
    Ok("no Secret, no other image, no command, no other volume".to_owned())
}
