//! Tests the chart's admission policy for Kaspa nodes against the real controllers. The cases play the kubelet.

use anyhow::Result;
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{Event, Namespace, Pod},
    policy::v1::PodDisruptionBudget,
};
use kube::{
    Api, ResourceExt,
    api::{DeleteParams, ListParams, Patch, PatchParams, PostParams},
};
use serde_json::{from_value, json};

use super::{Case, Ground, Stage, admission::refused, until};

const OLD: &str = "igra.dev/kaspad:old";
const NEW: &str = "igra.dev/kaspad:new";
const REFUSAL: &str = "allows no disruption";

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_revert_deletes_no_ready_kaspa_node_while_another_is_unready", |stage| Box::pin(revert(stage))),
        ("a_revert_replaces_a_kaspa_node_that_never_became_ready", |stage| Box::pin(bad_image(stage))),
        ("only_the_statefulset_controller_waits_for_the_kaspa_nodes_budget", |stage| Box::pin(users(stage))),
        ("kaspa_nodes_can_be_scaled_to_zero_and_deleted", |stage| Box::pin(removal(stage))),
    ]
}

async fn revert(stage: &Stage) -> Result<()> {
    let ground = three_ready_nodes(stage, "nodes-revert").await?;
    set_image(&ground, NEW).await?;
    set_ready(&ground, 2, NEW, true).await?;
    await_pod(&ground, 1, NEW).await?;
    await_budget(&ground, 0).await?;

    set_image(&ground, OLD).await?;

    until("the controller to report the refusal", async || {
        let events = json!(ground.api::<Event>().list(&ListParams::default()).await?.items).to_string();
        Ok(if events.contains(REFUSAL) { Ok(()) } else { Err(events) })
    })
    .await?;
    await_pod(&ground, 2, NEW).await?;
    // The refusal names this way out.
    ground.api::<Pod>().delete("kaspad-1", &DeleteParams::default()).await?;
    set_ready(&ground, 1, OLD, true).await?;
    await_pod(&ground, 2, OLD).await.map(drop)
}

async fn bad_image(stage: &Stage) -> Result<()> {
    let ground = three_ready_nodes(stage, "nodes-bad-image").await?;
    set_image(&ground, NEW).await?;
    set_ready(&ground, 2, NEW, false).await?;
    await_budget(&ground, 0).await?;

    set_image(&ground, OLD).await?;

    await_pod(&ground, 2, OLD).await.map(drop)
}

async fn users(stage: &Stage) -> Result<()> {
    let ground = three_ready_nodes(stage, "nodes-users").await?;
    let as_controller: Api<Pod> = Api::namespaced(stage.server.client("sets").await?, &ground.namespace);
    let trial = DeleteParams::default().dry_run();
    set_ready(&ground, 0, OLD, false).await?;

    refused(REFUSAL, async || as_controller.delete("kaspad-2", &trial).await).await?;

    as_controller.delete("kaspad-0", &trial).await?;
    ground.api::<Pod>().delete("kaspad-2", &trial).await?;
    ground.api::<PodDisruptionBudget>().delete("kaspad", &DeleteParams::default()).await?;
    until("a deletion without a budget", async || {
        Ok(as_controller.delete("kaspad-2", &trial).await.map(drop))
    })
    .await
}

async fn removal(stage: &Stage) -> Result<()> {
    let scaled = three_ready_nodes(stage, "nodes-scaled").await?;
    scaled.merge::<StatefulSet>("kaspad", json!({"spec": {"replicas": 0}})).await?;
    await_no_pods(&scaled).await?;

    let without_set = three_ready_nodes(stage, "nodes-without-set").await?;
    let without_namespace = three_ready_nodes(stage, "nodes-without-namespace").await?;
    for ground in [&without_set, &without_namespace] {
        set_ready(ground, 0, OLD, false).await?;
        await_budget(ground, 0).await?;
    }
    without_set.api::<StatefulSet>().delete("kaspad", &DeleteParams::default()).await?;
    let namespaces = Api::<Namespace>::all(stage.admin.clone());
    namespaces.delete(&without_namespace.namespace, &DeleteParams::default()).await?;
    await_no_pods(&without_set).await?;
    await_no_pods(&without_namespace).await
}

/// A StatefulSet and its budget, with the names, the label and the pod management policy that `igra init` writes.
async fn three_ready_nodes(stage: &Stage, namespace: &str) -> Result<Ground> {
    let ground = stage.namespace(namespace).await?;
    let labels = json!({"igra.dev/kaspa-node": "true"});
    let security = json!({
        "runAsNonRoot": true,
        "allowPrivilegeEscalation": false,
        "capabilities": {"drop": ["ALL"]},
        "seccompProfile": {"type": "RuntimeDefault"},
    });
    let pod = json!({"containers": [{"name": "kaspad", "image": OLD, "securityContext": security}]});
    let set: StatefulSet = from_value(json!({
        "metadata": {"name": "kaspad"},
        "spec": {
            "replicas": 3,
            "podManagementPolicy": "Parallel",
            "minReadySeconds": 1,
            "serviceName": "kaspad",
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        },
    }))?;
    let budget: PodDisruptionBudget = from_value(json!({
        "metadata": {"name": "kaspad"},
        "spec": {"maxUnavailable": 1, "selector": {"matchLabels": labels}},
    }))?;
    ground.api::<StatefulSet>().create(&PostParams::default(), &set).await?;
    ground.api::<PodDisruptionBudget>().create(&PostParams::default(), &budget).await?;
    for ordinal in 0..3 {
        set_ready(&ground, ordinal, OLD, true).await?;
    }
    await_budget(&ground, 1).await?;
    Ok(ground)
}

async fn set_image(ground: &Ground, image: &str) -> Result<()> {
    let patch = json!({"spec": {"template": {"spec": {"containers": [{"name": "kaspad", "image": image}]}}}});
    ground.api::<StatefulSet>().patch("kaspad", &PatchParams::default(), &Patch::Strategic(patch)).await?;
    Ok(())
}

/// Waits for the pod with this image, and reports its readiness. Like a kubelet, it follows a pod that is replaced.
async fn set_ready(ground: &Ground, ordinal: u8, image: &str, is_ready: bool) -> Result<()> {
    let status = if is_ready { "True" } else { "False" };
    until(&format!("kaspad-{ordinal} to take its status"), async || {
        let pod = await_pod(ground, ordinal, image).await?;
        let ready =
            json!({"type": "Ready", "status": status, "lastTransitionTime": pod.creation_timestamp()});
        let report = json!({"phase": "Running", "conditions": [ready]});
        Ok(ground.merge_status::<Pod>(&pod.name_any(), report).await.map(drop))
    })
    .await
}

async fn await_pod(ground: &Ground, ordinal: u8, image: &str) -> Result<Pod> {
    let name = format!("kaspad-{ordinal}");
    until(&format!("{name} with the image {image}"), async || {
        let pod = ground.api::<Pod>().get_opt(&name).await?;
        let seen = json!(pod);
        Ok(pod.filter(|_| seen["spec"]["containers"][0]["image"] == image).ok_or(seen))
    })
    .await
}

async fn await_budget(ground: &Ground, allowed: i32) -> Result<()> {
    until(&format!("a budget of {allowed}"), async || {
        let status = json!(ground.api::<PodDisruptionBudget>().get("kaspad").await?.status);
        Ok(if status["disruptionsAllowed"] == allowed { Ok(()) } else { Err(status) })
    })
    .await
}

async fn await_no_pods(ground: &Ground) -> Result<()> {
    until(&format!("the pods of {} to go", ground.namespace), async || {
        let pods = ground.api::<Pod>().list(&ListParams::default()).await?.items.len();
        Ok(if pods == 0 { Ok(()) } else { Err(pods) })
    })
    .await
}
