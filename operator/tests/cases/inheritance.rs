//! Tests that clients keep their URL when a successor inherits the API Service of a group.

use anyhow::{Result, ensure};
use igra_crds::{GroupPolicy, SignerGroup};
use k8s_openapi::api::core::v1::Service;
use kube::ResourceExt;
use serde_json::json;

use super::{
    Case, Ground, Stage,
    companions::with_operator,
    health::{Signer, run},
    sample, samples, until,
};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![("a_successor_inherits_the_api_service_and_can_return_it", |stage| Box::pin(inherited(stage)))]
}

async fn inherited(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("inherited").await?;
    let (mut old, mut policy) = (samples::group("predecessor")?, sample("policy.yaml")?);
    old["metadata"]["name"] = json!("old");
    old["spec"]["policyRef"]["name"] = json!("old");
    policy["metadata"]["name"] = json!("old");
    ground.create_policy(&policy).await?;
    ground.create(&old).await?;
    let mut new = ground.group()?;
    let keys = [0, 1, 2].map(|member| &old["spec"]["members"][member]["publicKey"]);
    new["spec"]["predecessor"] = json!({"threshold": 2, "publicKeys": keys});
    ground.create_policy(&sample("policy.yaml")?).await?;
    ground.create(&new).await?;
    with_operator(stage, &ground, hand_over(&ground)).await
}

async fn hand_over(ground: &Ground) -> Result<()> {
    let inherit = async |groups: &[&str]| {
        ground.merge::<SignerGroup>("treasury", json!({"spec": {"api": {"inheritServices": groups}}})).await
    };
    let first = leads_to(ground, "old").await?;
    inherit(&["old"]).await?;
    let signer = Signer::start().await?;
    signer.works();
    for member in ["alpha", "beta", "gamma"] {
        run(ground, member, &signer).await?;
    }
    let status = ground.condition("treasury", "Available", "True", "QuorumReady").await?;
    ground.condition("treasury", "ServicesInherited", "False", "AwaitsPredecessor").await?;

    ground.merge::<GroupPolicy>("old", json!({"spec": {"successor": status["address"]}})).await?;
    ensure!(leads_to(ground, "treasury").await?.uid() == first.uid(), "the Service has lost its IP address");
    ground.condition("treasury", "ServicesInherited", "True", "UpToDate").await?;
    until("a Service for the old feed", async || Ok(ground.api::<Service>().get("old--moved").await)).await?;
    ground.condition("old", "Synced", "True", "UpToDate").await?;

    inherit(&[]).await?;
    leads_to(ground, "old").await.map(drop)
}

/// Waits until the old group's Service selects the pods of this group, and is deleted only with it.
async fn leads_to(ground: &Ground, group: &str) -> Result<Service> {
    until(&format!("the Service to lead to {group}"), async || {
        let service = ground.api::<Service>().get_opt("old-api").await?.unwrap_or_default();
        let is_owned = service.owner_references().iter().map(|owner| owner.name.as_str()).eq([group]);
        let selects = json!(service.spec)["selector"]["igra.dev/group"] == group;
        Ok(if is_owned && selects { Ok(service) } else { Err(service) })
    })
    .await
}
