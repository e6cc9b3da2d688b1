//! Tests that one careless edit cannot do harm: it cannot give the keys to an unknown image, keep suspended pods
//! running, or run the same members twice.

use anyhow::{Context, Result, ensure};
use igra_crds::{GroupPolicy, RECONCILE, SignerGroup};
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{ConfigMap, Pod},
};
use kube::api::{DeleteParams, ListParams, PostParams};
use serde_json::{Value, json};

use super::{Case, Ground, NEXT_IMAGE, Stage, condition_of, sample, until};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("only_listed_images_get_the_keys", |stage| Box::pin(images(stage))),
        ("a_suspended_group_stops_even_if_it_is_invalid_or_not_reconciled", |stage| {
            Box::pin(suspended_in_trouble(stage))
        }),
        ("a_suspended_member_stops_even_without_a_policy", |stage| Box::pin(one_suspended(stage))),
        ("a_group_is_suspended_once_its_last_pod_is_gone", |stage| Box::pin(last_pod(stage))),
        ("a_second_group_with_the_same_keys_is_refused", |stage| Box::pin(same_keys(stage))),
        ("another_group_gets_a_wallet_when_no_pod_signs_for_it_any_more", |stage| Box::pin(passed_on(stage))),
    ]
}

async fn images(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("images").await?;
    ground.create_samples().await?;
    stage.with_operator(name_images(&ground)).await
}

async fn name_images(ground: &Ground) -> Result<()> {
    ground.condition("treasury", "Synced", "True", "UpToDate").await?;
    let before = sets(ground).await?;
    let name = async |image: &str| {
        ground.merge::<SignerGroup>("treasury", json!({"spec": {"image": image}})).await.map(drop)
    };
    name("evil.example/signer:1").await?;
    let status = ground.condition("treasury", "Valid", "False", "ImageNotAllowed").await?;
    let message = condition_of(&status, "Valid")["message"].as_str().unwrap_or_default();
    ensure!(message.starts_with("spec.image: evil.example/signer:1"), "{message}");
    ensure!(sets(ground).await? == before, "the sets changed: {:?}", sets(ground).await?);

    ground.merge::<GroupPolicy>("treasury", json!({"spec": {"amount": {"max": "3"}}})).await?;
    until("a stricter policy to arrive although the group is invalid", async || {
        let data = ground.api::<ConfigMap>().get("treasury-gamma").await?.data.unwrap_or_default();
        Ok(if data["policy.yaml"].contains("maxSompi: 300000000") { Ok(()) } else { Err(data) })
    })
    .await?;

    name(NEXT_IMAGE).await?;
    ground.condition("treasury", "Valid", "True", "Valid").await?;
    until("the first set to have the image that is allowed", async || {
        let sets = sets(ground).await?;
        Ok(if sets[0].1 == NEXT_IMAGE { Ok(()) } else { Err(sets) })
    })
    .await
}

/// Tests each problem by itself. A row has the patch for the group, and whether its policy is deleted.
async fn suspended_in_trouble(stage: &Stage) -> Result<()> {
    for (name, trouble, policy_goes) in [
        ("nopolicy", json!({}), true),
        ("disabled", json!({"metadata": {"annotations": {RECONCILE: "disabled"}}}), false),
        ("paused", json!({"spec": {"paused": true}}), false),
        ("noimage", json!({"spec": {"image": "evil.example/signer:1"}}), false),
    ] {
        let ground = stage.namespace(&format!("suspended-{name}")).await?;
        ground.create_samples().await?;
        // This StatefulSet has the group's labels but does not belong to the group.
        ground.api::<StatefulSet>().create(&PostParams::default(), &foreign_set()?).await?;
        stage
            .with_operator(async {
                ground.condition("treasury", "Synced", "True", "UpToDate").await?;
                if policy_goes {
                    ground.api::<GroupPolicy>().delete("treasury", &DeleteParams::default()).await?;
                    ground.condition("treasury", "Valid", "False", "PolicyNotFound").await?;
                }
                let mut patch = trouble.clone();
                patch["spec"]["suspend"] = json!(true);
                ground.merge::<SignerGroup>("treasury", patch).await?;
                ground.condition("treasury", "Ready", "False", "Suspended").await?;
                let wanted =
                    [("foreign", 1), ("treasury-alpha", 0), ("treasury-beta", 0), ("treasury-gamma", 0)];
                let found = replicas(&ground).await?;
                ensure!(found == wanted.map(|(name, count)| (name.to_owned(), count)), "{name}: {found:?}");
                let pods = ground.api::<Pod>().list(&ListParams::default().labels("igra.dev/member")).await?;
                ensure!(pods.items.is_empty(), "{name}: suspended with {} pods", pods.items.len());
                Ok(())
            })
            .await?;
    }
    Ok(())
}

async fn one_suspended(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("suspended-member").await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground.api::<GroupPolicy>().delete("treasury", &DeleteParams::default()).await?;
            let mut members = ground.group()?["spec"]["members"].clone();
            members[1]["local"]["suspend"] = json!(true);
            ground.merge::<SignerGroup>("treasury", json!({"spec": {"members": members}})).await?;
            until("beta alone to be suspended", async || {
                let status = serde_json::to_value(ground.api::<SignerGroup>().get("treasury").await?.status)?;
                Ok(if status["members"][1]["findings"][0]["code"] == "suspended" {
                    Ok(())
                } else {
                    Err(status)
                })
            })
            .await?;
            let wanted = [("treasury-alpha", 1), ("treasury-beta", 0), ("treasury-gamma", 1)];
            let found = replicas(&ground).await?;
            ensure!(found == wanted.map(|(name, count)| (name.to_owned(), count)), "{found:?}");
            Ok(())
        })
        .await
}

async fn last_pod(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("stopping").await?;
    ground.create_samples().await?;
    stage
        .with_operator(async {
            until("alpha's pod", async || {
                Ok(ground.api::<Pod>().get_opt("treasury-alpha-0").await?.map(drop).ok_or("not there"))
            })
            .await?;
            ground.merge::<Pod>("treasury-alpha-0", held(&["igra.dev/test"])).await?;
            ground.merge::<SignerGroup>("treasury", json!({"spec": {"suspend": true}})).await?;
            until("only alpha to be stopping", async || {
                let status = ground.condition("treasury", "Ready", "False", "Stopping").await?;
                let codes = [0, 1, 2].map(|member| &status["members"][member]["findings"][0]["code"]);
                Ok(if codes == ["stopping", "suspended", "suspended"] { Ok(()) } else { Err(status) })
            })
            .await?;
            ground.merge::<Pod>("treasury-alpha-0", held(&[])).await?;
            ground.condition("treasury", "Ready", "False", "Suspended").await.map(drop)
        })
        .await
}

async fn same_keys(stage: &Stage) -> Result<()> {
    let (first, second) = (stage.namespace("keys-first").await?, stage.namespace("keys-second").await?);
    first.create_samples().await?;
    stage
        .with_operator(async {
            first.condition("treasury", "Synced", "True", "UpToDate").await?;
            let before = sets(&first).await?;
            copy(&first, &second).await?;
            let status = second.condition("copy", "Valid", "False", "WalletTaken").await?;
            let message = condition_of(&status, "Valid")["message"].as_str().unwrap_or_default();
            ensure!(message.starts_with("spec.members: SignerGroup keys-first/treasury has"), "{message}");
            ensure!(sets(&second).await?.is_empty(), "the copy has StatefulSets");
            ensure!(sets(&first).await? == before, "the first one's sets changed");
            Ok(())
        })
        .await?;
    // When an operator starts, it sees both groups together. The order in which it reads them must not matter.
    stage
        .with_operator(async {
            for (ground, name, valid) in [(&first, "treasury", "True"), (&second, "copy", "False")] {
                let spec = json!({"spec": {"resources": {"limits": {"memory": "1Gi"}}}});
                ground.merge::<SignerGroup>(name, spec).await?;
                let reason = if valid == "True" { "Valid" } else { "WalletTaken" };
                ground.condition(name, "Valid", valid, reason).await?;
            }
            ensure!(sets(&second).await?.is_empty(), "the copy has StatefulSets after a start");
            Ok(())
        })
        .await
}

async fn passed_on(stage: &Stage) -> Result<()> {
    let (first, second) = (stage.namespace("keys-old").await?, stage.namespace("keys-new").await?);
    first.create_samples().await?;
    stage
        .with_operator(async {
            until("alpha's pod", async || {
                Ok(first.api::<Pod>().get_opt("treasury-alpha-0").await?.map(drop).ok_or("not there"))
            })
            .await?;
            first.merge::<Pod>("treasury-alpha-0", held(&["igra.dev/test"])).await?;
            copy(&first, &second).await?;
            second.condition("copy", "Valid", "False", "WalletTaken").await?;
            first.delete_group("treasury").await?;
            until("the copy to wait for the last pod", async || {
                let status = serde_json::to_value(second.api::<SignerGroup>().get("copy").await?.status)?;
                let message = condition_of(&status, "Valid")["message"].as_str().unwrap_or_default();
                Ok(if message.contains("pod keys-old/treasury-alpha-0 still") { Ok(()) } else { Err(status) })
            })
            .await?;
            ensure!(sets(&second).await?.is_empty(), "two pods would sign with alpha's key");
            first.merge::<Pod>("treasury-alpha-0", held(&[])).await?;
            second.condition("copy", "Synced", "True", "UpToDate").await.map(drop)
        })
        .await
}

/// Creates a copy of a group in another namespace, with another name.
async fn copy(from: &Ground, to: &Ground) -> Result<()> {
    let mut group = from.group()?;
    group["metadata"]["name"] = json!("copy");
    to.create_policy(&sample("policy.yaml")?).await?;
    to.create(&group).await.map(drop)
}

/// A finalizer keeps a deleted pod in the cluster, like a machine that needs long to stop it.
fn held(finalizers: &[&str]) -> Value {
    json!({"metadata": {"finalizers": finalizers}})
}

fn foreign_set() -> Result<StatefulSet> {
    let labels = json!({"app.kubernetes.io/managed-by": "igra-operator", "igra.dev/group": "treasury"});
    let set = json!({
        "metadata": {"name": "foreign", "labels": labels},
        "spec": {
            "serviceName": "foreign",
            "selector": {"matchLabels": {"app": "foreign"}},
            "template": {
                "metadata": {"labels": {"app": "foreign"}},
                "spec": {"containers": [{"name": "web", "image": "web"}]},
            },
        },
    });
    Ok(serde_json::from_value(set)?)
}

/// The name and the wanted replicas of each StatefulSet.
async fn replicas(ground: &Ground) -> Result<Vec<(String, i32)>> {
    let all = ground.api::<StatefulSet>().list(&ListParams::default()).await?;
    let one = |set: StatefulSet| Some((set.metadata.name?, set.spec?.replicas?));
    all.into_iter().map(|set| one(set).context("a set without a name or replicas")).collect()
}

/// The name, image and generation of each StatefulSet.
async fn sets(ground: &Ground) -> Result<Vec<(String, String, i64)>> {
    let all = ground.api::<StatefulSet>().list(&ListParams::default()).await?;
    let one = |set: StatefulSet| {
        let pod = set.spec?.template.spec?;
        Some((set.metadata.name?, pod.containers.first()?.image.clone()?, set.metadata.generation?))
    };
    all.into_iter().map(|set| one(set).context("a set without a name, an image or a generation")).collect()
}
