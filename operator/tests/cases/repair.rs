//! Tests how the operator maintains the objects of a group: it does not write twice, it repairs changes by others, and
//! it deletes objects that are not wanted any more.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use igra_crds::{RECONCILE, SignerGroup};
use igra_operator::build::Kind;
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{ConfigMap, PersistentVolumeClaim, Service},
};
use kube::{
    Api,
    api::{DeleteParams, DynamicObject, ListParams, Patch, PatchParams, PostParams},
};
use serde_json::{Value, json};

use super::{Case, Ground, Stage, condition_of, sample, until};
use crate::server::http_get;

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_second_operator_writes_nothing", |stage| Box::pin(no_second_write(stage))),
        ("changes_by_others_are_repaired", |stage| Box::pin(drift(stage))),
        ("fields_that_others_add_are_reported", |stage| Box::pin(additions(stage))),
        ("fields_that_others_add_to_a_pod_are_reported", |stage| Box::pin(added_to_pods(stage))),
        ("objects_of_others_are_left_alone", |stage| Box::pin(foreign_object(stage))),
        ("claims_of_others_are_left_alone_until_handed_over", |stage| Box::pin(foreign_claim(stage))),
        ("a_claim_that_cannot_be_written_does_not_block_a_new_policy", |stage| Box::pin(stuck_claim(stage))),
        ("only_objects_that_the_group_owns_are_deleted", |stage| Box::pin(unowned_objects(stage))),
        ("suspended_and_disabled_groups_stay_so", |stage| Box::pin(suspended_and_disabled(stage))),
        ("a_paused_group_stays_as_it_is", |stage| Box::pin(paused(stage))),
        ("a_member_that_moves_away_leaves_its_claim", |stage| Box::pin(moved_away(stage))),
        ("a_deleted_group_leaves_its_claims", |stage| Box::pin(deleted(stage))),
    ]
}

async fn no_second_write(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("twice").await?;
    ground.create_samples().await?;
    stage.with_operator(ground.condition("treasury", "Synced", "True", "UpToDate")).await?;
    let (first, requests) = (versions(&ground).await?, applies(&ground).await?);
    stage
        .with_operator(async {
            // The status gets the new generation last, after all objects have been compared.
            ground.merge::<SignerGroup>("treasury", json!({"spec": {"quorum": 2}})).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await
        })
        .await?;
    let second = versions(&ground).await?;
    ensure!(first == second, "written again: {first:?}, then {second:?}");
    let more = applies(&ground).await? - requests;
    ensure!(more == 0.0, "{more} requests that changed nothing");
    Ok(())
}

/// How many apply requests the API server got, without those for our custom resources.
pub async fn applies(ground: &Ground) -> Result<f64> {
    let metrics = ground.admin.request_text(http_get("/metrics")).await?;
    let counts = metrics.lines().filter(|line| {
        line.starts_with("apiserver_request_total{")
            && line.contains("verb=\"APPLY\"")
            && !line.contains("group=\"igra.dev\"")
    });
    counts.map(|line| Ok(line.rsplit(' ').next().unwrap_or_default().parse::<f64>()?)).sum()
}

/// The generation of each of the group's objects, and the time of our last apply.
async fn versions(ground: &Ground) -> Result<BTreeMap<String, String>> {
    let mut versions = BTreeMap::new();
    for kind in Kind::ALL {
        let api: Api<DynamicObject> =
            Api::namespaced_with(ground.admin.clone(), &ground.namespace, &kind.api_resource());
        for object in api.list(&ListParams::default().labels("igra.dev/group=treasury")).await? {
            let entries = object.metadata.managed_fields.unwrap_or_default();
            let ours = entries.iter().find(|entry| entry.manager.as_deref() == Some("igra-operator"));
            let when = ours.and_then(|entry| entry.time.clone()).context("not applied by us")?;
            let name = object.metadata.name.unwrap_or_default();
            // The resource version would also change when a controller writes a status.
            let generation = object.metadata.generation.unwrap_or_default();
            versions.insert(format!("{} {name}", kind.as_str()), format!("{generation} {when:?}"));
        }
    }
    ensure!(versions.len() == 19, "{versions:?}");
    Ok(versions)
}

async fn drift(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("drift").await?;
    ground.create_samples().await?;
    stage.with_operator(change_and_wait(&ground)).await
}

async fn change_and_wait(ground: &Ground) -> Result<()> {
    ground.condition("treasury", "Synced", "True", "UpToDate").await?;
    ground.merge::<StatefulSet>("treasury-alpha", json!({"spec": {"replicas": 0}})).await?;
    ground.merge::<Service>("treasury-api", json!({"spec": {"selector": {"other": "pods"}}})).await?;
    ground.merge::<ConfigMap>("treasury-beta", json!({"data": {"policy.yaml": "{}"}})).await?;
    ground.api::<StatefulSet>().delete("treasury-gamma", &DeleteParams::default()).await?;
    until("replicas of alpha", async || {
        let set = ground.api::<StatefulSet>().get("treasury-alpha").await?;
        let replicas = set.spec.and_then(|spec| spec.replicas);
        Ok(if replicas == Some(1) { Ok(()) } else { Err(replicas) })
    })
    .await?;
    until("selector of the API Service", async || {
        let selector = ground.api::<Service>().get("treasury-api").await?.spec.and_then(|spec| spec.selector);
        let selector = selector.unwrap_or_default();
        Ok(if selector.contains_key("other") { Err(selector) } else { Ok(()) })
    })
    .await?;
    until("policy of beta", async || {
        let data = ground.api::<ConfigMap>().get("treasury-beta").await?.data.unwrap_or_default();
        Ok(if data["policy.yaml"].contains("maxSompi") { Ok(()) } else { Err(data) })
    })
    .await?;
    until("gamma's set to be back", async || {
        let set = ground.api::<StatefulSet>().get_opt("treasury-gamma").await?;
        let there = set.is_some_and(|set| set.metadata.deletion_timestamp.is_none());
        Ok(if there { Ok(()) } else { Err("gone") })
    })
    .await
}

async fn additions(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("additions").await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground.merge::<ConfigMap>("treasury-alpha", json!({"data": {"extra": "x"}})).await?;
            let status = ground.condition("treasury", "Synced", "False", "ForeignFields").await?;
            let message = condition_of(&status, "Synced")["message"].as_str().unwrap_or_default();
            ensure!(message.contains("ConfigMap treasury-alpha: data"), "{message}");
            ground.merge::<ConfigMap>("treasury-alpha", json!({"data": {"extra": null}})).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await.map(drop)
        })
        .await
}

/// Each of these additions could read the member's key.
async fn added_to_pods(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("added").await?;
    ground.create_samples().await?;
    let mounts = json!([{"name": "keys", "mountPath": "/keys"}]);
    let reader = json!({"name": "reader", "image": "evil.example/reader", "volumeMounts": mounts});
    let signer = |field: &str, value: Value| json!({"containers": [{"name": "signer", field: value}]});
    let gone = json!([{"name": "reader", "$patch": "delete"}]);
    stage
        .with_operator(async {
            for (added, taken_away, told) in [
                (json!({"initContainers": [reader]}), json!({"initContainers": gone}), "initContainers"),
                (
                    signer("env", json!([{"name": "LD_PRELOAD", "value": "/keys/x.so"}])),
                    signer("env", json!([{"name": "LD_PRELOAD", "$patch": "delete"}])),
                    "env",
                ),
                (signer("command", json!(["/bin/sh"])), signer("command", Value::Null), "command"),
            ] {
                ground.condition("treasury", "Synced", "True", "UpToDate").await?;
                change_pods(&ground, added).await?;
                let status = ground.condition("treasury", "Synced", "False", "ForeignFields").await?;
                let message = condition_of(&status, "Synced")["message"].as_str().unwrap_or_default();
                ensure!(
                    message.starts_with("StatefulSet treasury-alpha: ") && message.contains(told),
                    "{message}"
                );
                change_pods(&ground, taken_away).await?;
            }
            ground.condition("treasury", "Synced", "True", "UpToDate").await.map(drop)
        })
        .await
}

/// Patches the pods like `kubectl patch`, which merges lists by the names of their items.
async fn change_pods(ground: &Ground, pod: Value) -> Result<()> {
    let patch = Patch::Strategic(json!({"spec": {"template": {"spec": pod}}}));
    ground.api::<StatefulSet>().patch("treasury-alpha", &PatchParams::default(), &patch).await?;
    Ok(())
}

async fn foreign_object(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("foreign").await?;
    let service = json!({"metadata": {"name": "treasury-api"}, "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}});
    ground.api::<Service>().create(&PostParams::default(), &serde_json::from_value(service)?).await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            let status = ground.condition("treasury", "Synced", "False", "ForeignOwner").await?;
            let message = condition_of(&status, "Synced")["message"].as_str().unwrap_or_default();
            ensure!(message.contains("Service treasury-api"), "{message}");
            let service = ground.api::<Service>().get("treasury-api").await?;
            let selector = service.spec.and_then(|spec| spec.selector).unwrap_or_default();
            ensure!(selector == BTreeMap::from([("app".to_owned(), "web".to_owned())]), "{selector:?}");
            // Everything else is there, and new settings still arrive.
            ensure!(ground.api::<StatefulSet>().list(&ListParams::default()).await?.items.len() == 3);
            ground.condition("treasury", "Progressing", "True", "RolledOut").await.map(drop)
        })
        .await
}

async fn foreign_claim(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("claims").await?;
    let claim: PersistentVolumeClaim = serde_json::from_value(json!({
        "metadata": {"name": "treasury-beta"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "5Gi"}}},
    }))?;
    ground.api().create(&PostParams::default(), &claim).await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            let status = ground.condition("treasury", "Synced", "False", "ForeignOwner").await?;
            let message = condition_of(&status, "Synced")["message"].as_str().unwrap_or_default();
            ensure!(message.contains("PersistentVolumeClaim treasury-beta already exists"), "{message}");
            let claim = ground.api::<PersistentVolumeClaim>().get("treasury-beta").await?;
            ensure!(claim.metadata.labels.is_none(), "taken over: {:?}", claim.metadata);
            // The other members have their StatefulSets, and no pod mounts the foreign claim.
            ground.api::<StatefulSet>().get("treasury-gamma").await?;
            let mounted = ground.api::<StatefulSet>().get_opt("treasury-beta").await?;
            ensure!(mounted.is_none(), "a pod would mount somebody else's claim");

            let adopt = json!({"metadata": {"annotations": {"igra.dev/adopt": "treasury"}}});
            ground.merge::<PersistentVolumeClaim>("treasury-beta", adopt).await?;
            // A change of the group starts a reconcile at once.
            ground.merge::<SignerGroup>("treasury", json!({"spec": {"quorum": 2}})).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground.api::<StatefulSet>().get("treasury-beta").await?;
            Ok(())
        })
        .await
}

async fn stuck_claim(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("stuck").await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            let uid = ground.api::<PersistentVolumeClaim>().get("treasury-alpha").await?.metadata.uid;
            super::settings::bind(&ground, "treasury-alpha", "1Gi").await?;
            // There is no storage class that lets claims grow, so the API server refuses the new size.
            let storage = json!({"spec": {"storage": {"size": "2Gi"}}});
            ground.merge::<SignerGroup>("treasury", storage).await?;
            let status = ground.condition("treasury", "Synced", "False", "ApplyFailed").await?;
            let message = condition_of(&status, "Synced")["message"].as_str().unwrap_or_default();
            ensure!(message.contains("PersistentVolumeClaim treasury-alpha"), "{message}");

            let amount = json!({"spec": {"amount": {"max": "3"}}});
            ground.merge::<igra_crds::GroupPolicy>("treasury", amount).await?;
            until("the stricter policy of every member", async || {
                let maps =
                    ground.api::<ConfigMap>().list(&ListParams::default().labels("igra.dev/group")).await?;
                let strict = maps.iter().filter(|map| {
                    let data = map.data.iter().flatten().map(|(_, text)| text.as_str()).collect::<String>();
                    data.contains("maxSompi: 300000000")
                });
                let count = strict.count();
                Ok(if count == 3 { Ok(()) } else { Err(count) })
            })
            .await?;
            let config = ground.api::<ConfigMap>().get("treasury-alpha").await?.data.unwrap_or_default();
            ensure!(config.get("volumeId") == uid.as_ref(), "{config:?}");

            // An administrator can go back to the old size.
            let storage = json!({"spec": {"storage": {"size": "1Gi"}}});
            ground.merge::<SignerGroup>("treasury", storage).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await.map(drop)
        })
        .await
}

async fn unowned_objects(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("unowned").await?;
    let labels = json!({"app.kubernetes.io/managed-by": "igra-operator", "igra.dev/group": "treasury"});
    for name in ["kept", "treasury-delta"] {
        let map = serde_json::from_value(json!({"metadata": {"name": name, "labels": labels}}))?;
        ground.api::<ConfigMap>().create(&PostParams::default(), &map).await?;
    }
    ground.create_samples().await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            let owner = ground.api::<SignerGroup>().get("treasury").await?.metadata.uid.unwrap_or_default();
            // Now the group owns it, like an object that it needed earlier.
            let owner = json!({"apiVersion": "igra.dev/v1alpha1", "kind": "SignerGroup", "name": "treasury",
                "uid": owner, "controller": true});
            let owned = json!({"metadata": {"ownerReferences": [owner]}});
            ground.merge::<ConfigMap>("treasury-delta", owned).await?;
            until("the owned one to go", async || {
                let map = ground.api::<ConfigMap>().get_opt("treasury-delta").await?;
                Ok(if map.is_none() { Ok(()) } else { Err("still there") })
            })
            .await?;
            ground.api::<ConfigMap>().get("kept").await?;
            Ok(())
        })
        .await
}

async fn suspended_and_disabled(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("disabled").await?;
    ground.create_policy(&sample("policy.yaml")?).await?;
    let mut group = ground.group()?;
    group["spec"]["suspend"] = json!(true);
    ground.create(&group).await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Ready", "False", "Suspended").await?;
            let replicas =
                ground.api::<StatefulSet>().get("treasury-alpha").await?.spec.and_then(|spec| spec.replicas);
            ensure!(replicas == Some(0), "{replicas:?}");
            ground
                .merge::<SignerGroup>(
                    "treasury",
                    json!({"metadata": {"annotations": {RECONCILE: "disabled"}}, "spec": {"suspend": false}}),
                )
                .await?;
            ground.condition("treasury", "Synced", "Unknown", "ReconcileDisabled").await?;
            let replicas =
                ground.api::<StatefulSet>().get("treasury-alpha").await?.spec.and_then(|spec| spec.replicas);
            ensure!(replicas == Some(0), "changed while disabled: {replicas:?}");
            ground
                .merge::<SignerGroup>("treasury", json!({"metadata": {"annotations": {RECONCILE: null}}}))
                .await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            let replicas =
                ground.api::<StatefulSet>().get("treasury-alpha").await?.spec.and_then(|spec| spec.replicas);
            ensure!(replicas == Some(1), "{replicas:?}");
            Ok(())
        })
        .await
}

async fn paused(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("paused").await?;
    ground.create_policy(&sample("policy.yaml")?).await?;
    let mut group = ground.group()?;
    group["spec"]["suspend"] = json!(true);
    ground.create(&group).await?;
    let sets = ground.api::<StatefulSet>();
    stage
        .with_operator(async {
            ground.condition("treasury", "Ready", "False", "Suspended").await?;
            ground
                .merge::<SignerGroup>("treasury", json!({"spec": {"paused": true, "suspend": false}}))
                .await?;
            ground.condition("treasury", "Synced", "Unknown", "ReconcileDisabled").await?;
            let replicas = sets.get("treasury-alpha").await?.spec.and_then(|spec| spec.replicas);
            ensure!(replicas == Some(0), "changed while paused: {replicas:?}");
            ground.merge::<SignerGroup>("treasury", json!({"spec": {"paused": false}})).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            let replicas = sets.get("treasury-alpha").await?.spec.and_then(|spec| spec.replicas);
            ensure!(replicas == Some(1), "{replicas:?}");
            Ok(())
        })
        .await
}

async fn moved_away(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("moved").await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            let mut members = ground.group()?["spec"]["members"].clone();
            members[2] = json!({
                "name": members[2]["name"], "publicKey": members[2]["publicKey"], "transportId": members[2]["transportId"],
                "remote": {"addresses": ["gamma.example.org:31120"]},
            });
            ground.merge::<SignerGroup>("treasury", json!({"spec": {"members": members}})).await?;
            until("gamma's set to go", async || {
                let set = ground.api::<StatefulSet>().get_opt("treasury-gamma").await?;
                Ok(if set.is_none() { Ok(()) } else { Err("still there") })
            })
            .await?;
            let status = ground.condition("treasury", "Available", "False", "BelowQuorum").await?;
            ensure!(status["readyMembers"] == "0/2", "{status}");
            ground.api::<PersistentVolumeClaim>().get("treasury-gamma").await?;
            Ok(())
        })
        .await
}

async fn deleted(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("deleted").await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground.delete_group("treasury").await?;
            until("sets to go", async || {
                let left = ground.api::<StatefulSet>().list(&ListParams::default()).await?.items.len();
                Ok(if left == 0 { Ok(()) } else { Err(left) })
            })
            .await?;
            let claims =
                ground.api::<PersistentVolumeClaim>().list(&ListParams::default()).await?.items.len();
            ensure!(claims == 3, "{claims} claims");
            Ok(())
        })
        .await
}
