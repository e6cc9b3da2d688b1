//! Tests what the operator does with resources that it cannot read, because a newer version has defined them.

use anyhow::{Result, ensure};
use igra_crds::{GroupPolicy, SignerGroup, definitions};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::{
    Api, Resource,
    api::{DeleteParams, DynamicObject, Patch, PatchParams, PostParams},
    core::ApiResource,
};
use serde_json::{Value, json};

use super::{Case, Ground, Stage, condition_of, confirmation, sample, until};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_resource_that_cannot_be_read_hides_no_other", |stage| Box::pin(hides_no_other(stage))),
        ("a_field_that_the_operator_does_not_know_is_not_ignored", |stage| Box::pin(unknown_field(stage))),
    ]
}

async fn unknown_field(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("unknown-field").await?;
    ground.create_samples().await?;
    let limit = json!({"type": "string"});
    extend(stage, "grouppolicies", "amount/properties/perYear", &limit).await?;
    extend(stage, "signergroups", "perYear", &limit).await?;
    let case = async {
        ground.condition("treasury", "Synced", "True", "UpToDate").await?;
        set::<GroupPolicy>(&ground, json!({"amount": {"perYear": "9"}}), true).await?;
        for condition in ["Accepted", "Programmed"] {
            says::<GroupPolicy>(&ground, condition, "unknown field spec.amount.perYear").await?;
        }
        let status = ground.condition("treasury", "Valid", "False", "Unreadable").await?;
        ensure!(condition_of(&status, "PolicyProgrammed")["status"] == "False", "{status}");

        set::<GroupPolicy>(&ground, json!({"amount": {"perYear": null}}), false).await?;
        set::<SignerGroup>(&ground, json!({"perYear": "9"}), true).await?;
        says::<SignerGroup>(&ground, "Valid", "unknown field spec.perYear").await?;
        says::<GroupPolicy>(&ground, "Programmed", "cannot read SignerGroup treasury").await?;
        set::<SignerGroup>(&ground, json!({"perYear": null}), false).await?;
        ground.condition("treasury", "Valid", "True", "Valid").await.map(drop)
    };
    let told = stage.with_operator(case).await;
    for definition in definitions() {
        stage.apply_cluster_wide(&definition).await?;
    }
    told
}

/// Changes the spec. The API server drops a new field until it has taken up the changed definition.
async fn set<K: Resource<DynamicType = ()>>(ground: &Ground, spec: Value, has_field: bool) -> Result<()> {
    let patch = Patch::Merge(json!({"spec": spec}));
    until("a field that only a newer version knows", async || {
        let changed = any::<K>(ground).patch("treasury", &PatchParams::default(), &patch).await?.data;
        Ok(if changed["spec"].to_string().contains("perYear") == has_field { Ok(()) } else { Err(changed) })
    })
    .await
}

/// Waits until a condition is False, with these words.
async fn says<K: Resource<DynamicType = ()>>(ground: &Ground, condition: &str, words: &str) -> Result<()> {
    until(words, async || {
        let found = condition_of(&any::<K>(ground).get("treasury").await?.data["status"], condition).clone();
        Ok(if found["status"] == "False" && found.to_string().contains(words) { Ok(()) } else { Err(found) })
    })
    .await
}

async fn hides_no_other(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("unreadable").await?;
    allow(stage, "signergroups", "network", "testnet-99").await?;
    allow(stage, "grouppolicies", "approvers/items/properties/scheme", "rsa").await?;
    allow(stage, "signergroups", "imagePullPolicy", "Sometimes").await?;
    let mut policy = sample("policy.yaml")?;
    policy["metadata"]["name"] = json!("newer");
    policy["spec"]["approvers"] = json!([{"name": "anna", "scheme": "rsa", "publicKey": "11".repeat(32)}]);
    create::<GroupPolicy>(&ground, &policy).await?;
    let mut group = ground.group()?;
    group["metadata"] = confirmation("newer")["metadata"].take();
    group["metadata"]["name"] = json!("newer");
    group["spec"]["network"] = json!("testnet-99");
    create::<SignerGroup>(&ground, &group).await?;
    ground.create_samples().await?;
    let told = stage.with_operator(look(&ground)).await;
    // No other case should find them.
    any::<SignerGroup>(&ground).delete("newer", &DeleteParams::default()).await?;
    any::<GroupPolicy>(&ground).delete("newer", &DeleteParams::default()).await?;
    for definition in definitions() {
        stage.apply_cluster_wide(&definition).await?;
    }
    told
}

async fn look(ground: &Ground) -> Result<()> {
    ground.condition("treasury", "Synced", "True", "UpToDate").await?;
    let group = refused::<SignerGroup>(ground, "Valid").await?;
    let policy = refused::<GroupPolicy>(ground, "Accepted").await?;

    ground.merge::<SignerGroup>("treasury", json!({"spec": {"policyRef": {"name": "newer"}}})).await?;
    let status = ground.condition("treasury", "Valid", "False", "Unreadable").await?;
    let message = condition_of(&status, "Valid")["message"].as_str().unwrap_or_default();
    ensure!(message.contains("cannot read GroupPolicy newer") && message.contains("rsa"), "{message}");
    // The operator writes each status once, although the time goes on.
    let versions =
        (refused::<SignerGroup>(ground, "Valid").await?, refused::<GroupPolicy>(ground, "Accepted").await?);
    ensure!(versions == (group, policy), "written again");

    let stop = Patch::Merge(json!({"spec": {"imagePullPolicy": "Sometimes", "suspend": true}}));
    any::<SignerGroup>(ground).patch("treasury", &PatchParams::default(), &stop).await?;
    until("a group that cannot be read to stop", async || {
        let replicas =
            ground.api::<StatefulSet>().get("treasury-alpha").await?.spec.and_then(|spec| spec.replicas);
        Ok(if replicas == Some(0) { Ok(()) } else { Err(replicas) })
    })
    .await?;
    ground.merge::<SignerGroup>("treasury", json!({"spec": {"imagePullPolicy": null}})).await.map(drop)
}

/// Waits until the status says that the object cannot be read. Returns the object's version.
async fn refused<K: Resource<DynamicType = ()>>(ground: &Ground, condition: &str) -> Result<Option<String>> {
    until("the status of an unreadable object", async || {
        let object = any::<K>(ground).get("newer").await?;
        let found = condition_of(&object.data["status"], condition).clone();
        let is_told = found["reason"] == "Unreadable" && found["status"] == "False";
        Ok(if is_told { Ok(object.metadata.resource_version) } else { Err(found) })
    })
    .await
}

/// Adds a value to an enum of a definition, as a newer version of the definition would.
async fn allow(stage: &Stage, plural: &str, field: &str, value: &str) -> Result<()> {
    extend(stage, plural, &format!("{field}/enum/-"), &json!(value)).await
}

/// Adds something to the schema of a definition's spec.
async fn extend(stage: &Stage, plural: &str, place: &str, value: &Value) -> Result<()> {
    let path = format!("/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/{place}");
    let patch = serde_json::from_value(json!([{"op": "add", "path": path, "value": value}]))?;
    let api: Api<CustomResourceDefinition> = Api::all(stage.admin.clone());
    let name = format!("{plural}.igra.dev");
    api.patch(&name, &PatchParams::default(), &Patch::Json::<()>(patch)).await?;
    Ok(())
}

/// The API server takes up a changed definition after a moment.
async fn create<K: Resource<DynamicType = ()>>(ground: &Ground, object: &Value) -> Result<()> {
    let object: DynamicObject = serde_json::from_value(object.clone())?;
    until("a value that only a newer version knows", async || {
        Ok(any::<K>(ground).create(&PostParams::default(), &object).await.map(drop))
    })
    .await
}

fn any<K: Resource<DynamicType = ()>>(ground: &Ground) -> Api<DynamicObject> {
    Api::namespaced_with(ground.admin.clone(), &ground.namespace, &ApiResource::erase::<K>(&()))
}
