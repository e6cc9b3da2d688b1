//! Tests the settings of pods, volumes and Services on a real API server.

use anyhow::{Result, ensure};
use igra_crds::SignerGroup;
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{PersistentVolume, PersistentVolumeClaim, Service},
    networking::v1::NetworkPolicy,
    storage::v1::StorageClass,
};
use kube::api::DeleteParams;
use serde_json::{Value, from_value, json, to_value};

use super::{Case, Ground, Stage, confirmation, sample, until};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("pods_get_the_settings_of_their_group_and_their_own", |stage| Box::pin(pods(stage))),
        ("the_status_shows_a_volume_that_grows", |stage| Box::pin(growth(stage))),
        ("a_claim_without_a_volume_says_why_and_can_be_corrected", |stage| Box::pin(pending(stage))),
        ("no_member_is_restarted_while_a_claim_is_being_deleted", |stage| Box::pin(deleted_claim(stage))),
        ("an_exposed_member_shows_its_address", |stage| Box::pin(exposed(stage))),
    ]
}

async fn pods(stage: &Stage) -> Result<()> {
    let ground = group_with(stage, "pod-settings", |spec| {
        spec["pod"] = json!({
            "labels": {"team": "pay"},
            "annotations": {"example.org/note": "hello"},
            "nodeSelector": {"disk": "ssd"},
            "imagePullSecrets": [{"name": "registry"}],
            "tolerations": [{"key": "", "operator": "Exists"}],
            "topologySpreadConstraints": [],
        });
        spec["members"][1]["local"]["pod"] =
            json!({"labels": {"owner": "bo"}, "nodeSelector": {"zone": "b"}});
    })
    .await?;
    stage.with_operator(ground.condition("treasury", "Synced", "True", "UpToDate")).await?;
    let set = to_value(ground.api::<StatefulSet>().get("treasury-beta").await?)?;
    let (metadata, pod) = (&set["spec"]["template"]["metadata"], &set["spec"]["template"]["spec"]);
    ensure!(metadata["labels"]["team"] == "pay" && metadata["labels"]["owner"] == "bo", "{metadata}");
    ensure!(metadata["annotations"]["example.org/note"] == "hello", "{metadata}");
    ensure!(
        pod["nodeSelector"] == json!({"zone": "b"}) && pod["imagePullSecrets"][0]["name"] == "registry",
        "{pod}"
    );

    change(&ground, json!({"pod": {"labels": {"igra.dev/group": "other"}}})).await?;
    stage.with_operator(ground.condition("treasury", "Valid", "False", "InvalidSpec")).await.map(drop)
}

async fn growth(stage: &Stage) -> Result<()> {
    let class = json!({"metadata": {"name": "growing"}, "provisioner": "example.org/disks", "allowVolumeExpansion": true});
    stage.apply_cluster_wide(&from_value::<StorageClass>(class)?).await?;
    let ground =
        group_with(stage, "growth", |spec| spec["storage"]["storageClassName"] = json!("growing")).await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            bind(&ground, "treasury-alpha", "1Gi").await?;
            change(&ground, json!({"storage": {"size": "2Gi"}})).await?;
            ground.condition("treasury", "StorageResizing", "True", "Resizing").await?;
            let spec = claim(&ground, "treasury-alpha").await?["spec"].take();
            ensure!(spec["resources"]["requests"]["storage"] == "2Gi", "{spec}");
            // No storage driver runs here, so the test reports the new size.
            ground
                .merge_status::<PersistentVolumeClaim>(
                    "treasury-alpha",
                    json!({"capacity": {"storage": "2Gi"}}),
                )
                .await?;
            ground.condition("treasury", "StorageResizing", "False", "SizeReached").await.map(drop)
        })
        .await
}

async fn pending(stage: &Stage) -> Result<()> {
    let ground =
        group_with(stage, "pending", |spec| spec["storage"]["storageClassName"] = json!("fsat")).await?;
    stage
        .with_operator(async {
            let says = |text: &str| {
                text.contains("\"fsat\" not found") && text.contains("kubectl delete pvc treasury-alpha")
            };
            first_member(&ground, "message", says).await?;
            change(&ground, json!({"storage": {"storageClassName": "fast"}})).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground.api::<PersistentVolumeClaim>().delete("treasury-alpha", &DeleteParams::default()).await?;
            until("a claim of the corrected class", async || {
                let claim = claim(&ground, "treasury-alpha").await?;
                Ok(if claim["spec"]["storageClassName"] == "fast" { Ok(()) } else { Err(claim) })
            })
            .await
        })
        .await
}

async fn deleted_claim(stage: &Stage) -> Result<()> {
    let ground = group_with(stage, "deleted-claim", |_| {}).await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            bind(&ground, "treasury-alpha", "1Gi").await?;
            ground.merge::<PersistentVolumeClaim>("treasury-alpha", confirmation("treasury-alpha")).await?;
            // On a machine, the pod would hold the claim.
            ground
                .merge::<PersistentVolumeClaim>(
                    "treasury-alpha",
                    json!({"metadata": {"finalizers": ["igra.dev/test"]}}),
                )
                .await?;
            ground.api::<PersistentVolumeClaim>().delete("treasury-alpha", &DeleteParams::default()).await?;
            ground.condition("treasury", "Ready", "False", "ClaimDeleted").await?;
            change(&ground, json!({"restartRevision": "now"})).await?;
            ground.condition("treasury", "Progressing", "Unknown", "ClaimDeleted").await.map(drop)
        })
        .await
}

async fn exposed(stage: &Stage) -> Result<()> {
    let ground =
        group_with(stage, "exposed", |spec| spec["gossip"] = json!({"expose": {"type": "LoadBalancer"}}))
            .await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground
                .merge_status::<Service>(
                    "treasury-alpha",
                    json!({"loadBalancer": {"ingress": [{"hostname": "a.example.org"}]}}),
                )
                .await?;
            first_member(&ground, "gossipAddress", |address| address == "a.example.org:31120").await?;

            change(&ground, json!({"gossip": {"expose": null}, "networkPolicy": {"enabled": false}})).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ensure!(
                ground.api::<Service>().get_opt("treasury-alpha").await?.is_none(),
                "the Service is still there"
            );
            ensure!(
                ground.api::<NetworkPolicy>().get_opt("treasury").await?.is_none(),
                "the NetworkPolicy is still there"
            );
            Ok(())
        })
        .await
}

/// Gives a claim a volume, as a provisioner would.
pub async fn bind(ground: &Ground, name: &str, size: &str) -> Result<()> {
    let wanted = claim(ground, name).await?;
    let volume: PersistentVolume = from_value(json!({
        "metadata": {"name": format!("{}-{name}", ground.namespace)},
        "spec": {
            "capacity": {"storage": size},
            "accessModes": wanted["spec"]["accessModes"],
            "storageClassName": wanted["spec"]["storageClassName"],
            "csi": {"driver": "disks.example.org", "volumeHandle": name},
            "claimRef": {"namespace": ground.namespace, "name": name, "uid": wanted["metadata"]["uid"]},
        },
    }))?;
    kube::Api::all(ground.admin.clone()).create(&Default::default(), &volume).await?;
    until("a bound claim", async || {
        let status = claim(ground, name).await?["status"].take();
        Ok(if status["phase"] == "Bound" { Ok(()) } else { Err(status) })
    })
    .await
}

async fn group_with(stage: &Stage, namespace: &str, settings: impl FnOnce(&mut Value)) -> Result<Ground> {
    let ground = stage.namespace(namespace).await?;
    let mut group = ground.group()?;
    settings(&mut group["spec"]);
    ground.create_policy(&sample("policy.yaml")?).await?;
    ground.create(&group).await?;
    Ok(ground)
}

async fn change(ground: &Ground, spec: Value) -> Result<SignerGroup> {
    ground.merge("treasury", json!({"spec": spec})).await
}

async fn claim(ground: &Ground, name: &str) -> Result<Value> {
    Ok(to_value(ground.api::<PersistentVolumeClaim>().get_opt(name).await?)?)
}

async fn first_member(ground: &Ground, field: &str, fits: impl Fn(&str) -> bool) -> Result<()> {
    until(&format!("the {field} of alpha"), async || {
        let status = to_value(ground.api::<SignerGroup>().get("treasury").await?.status)?;
        Ok(if status["members"][0][field].as_str().is_some_and(&fits) { Ok(()) } else { Err(status) })
    })
    .await
}
