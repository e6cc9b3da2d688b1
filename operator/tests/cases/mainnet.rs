//! The operator holds back a new mainnet group that fails the checklist, and never one that has run.

use anyhow::{Result, ensure};
use igra_crds::{RECOVERED, SignerGroup};
use k8s_openapi::api::apps::v1::StatefulSet;
use serde_json::{Value, json};

use super::{Case, Ground, Stage, condition_of, until};
use crate::samples::sample;

const UNMET: [&str; 9] = [
    "group-size",
    "shared-nodes",
    "owners",
    "administrators",
    "guardians",
    "large-payments",
    "tls",
    "network-policy",
    "backups",
];

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_new_mainnet_group_starts_only_with_each_risk_accepted", |stage| Box::pin(accepted(stage))),
        ("a_recovered_mainnet_group_starts_whatever_it_lacks", |stage| Box::pin(recovered(stage))),
    ]
}

async fn accepted(stage: &Stage) -> Result<()> {
    let ground = &stage.namespace("mainnet").await?;
    let group = create(ground).await?;
    let accept = async |risks: &[&str]| {
        ground.merge::<SignerGroup>("treasury", json!({"spec": {"acceptedRisks": risks}})).await
    };
    let case = async {
        let message = is_held_back(ground).await?;
        ensure!(UNMET.iter().all(|item| message.contains(&format!("{item}: "))), "{message}");
        ensure!(accept(&["health"]).await.is_err(), "an editor can hide an incident from igra check");
        accept(&UNMET[1..]).await?;
        let message = is_held_back(ground).await?;
        ensure!(message.contains("use 3-of-4") && !message.contains("tls: "), "{message}");
        accept(&UNMET).await?;
        ground.condition("treasury", "Synced", "True", "UpToDate").await?;

        accept(&[]).await?;
        ground.condition("treasury", "Valid", "True", "Valid").await?;
        // Its PVCs show that it has run.
        ground.delete_group("treasury").await?;
        until("the group to be created again", async || Ok(ground.create(&group).await)).await?;
        ground.condition("treasury", "Valid", "True", "Valid").await.map(drop)
    };
    stage.with_operator(case).await
}

async fn recovered(stage: &Stage) -> Result<()> {
    let ground = &stage.namespace("recovered").await?;
    create(ground).await?;
    let case = async {
        ensure!(is_held_back(ground).await?.contains("igra recover"));
        ground
            .merge::<SignerGroup>("treasury", json!({"metadata": {"annotations": {RECOVERED: "true"}}}))
            .await?;
        ground.condition("treasury", "Synced", "True", "UpToDate").await.map(drop)
    };
    stage.with_operator(case).await
}

/// The samples for a first trial, on mainnet.
async fn create(ground: &Ground) -> Result<Value> {
    let (mut group, mut policy) = (ground.group()?, sample("policy.yaml")?);
    (group["spec"]["network"], group["spec"]["depths"]) = (json!("mainnet"), Value::Null);
    policy["spec"]["destinations"] = json!({"anyone": true});
    let key = crate::samples::group("anna")?["spec"]["members"][0]["publicKey"].take();
    policy["spec"]["approvers"] = json!([{"name": "anna", "scheme": "schnorr", "publicKey": key}]);
    policy["spec"]["sources"] = json!([{"name": "desk", "api": {"approvers": ["anna"], "approvals": 1}}]);
    ground.create_policy(&policy).await?;
    ground.create(&group).await?;
    Ok(group)
}

async fn is_held_back(ground: &Ground) -> Result<String> {
    let status = ground.condition("treasury", "Valid", "False", "UnsafeForMainnet").await?;
    let sets = ground.api::<StatefulSet>().list(&Default::default()).await?;
    ensure!(sets.items.is_empty(), "the group has StatefulSets");
    Ok(condition_of(&status, "Valid")["message"].as_str().unwrap_or_default().to_owned())
}
