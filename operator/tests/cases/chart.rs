//! Tests that the chart's values reach the operator's pods, also if another chart includes it.

use std::{fs, path::Path, process::Command};

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::{
    apps::v1::Deployment,
    core::v1::{Pod, ServiceAccount},
};
use kube::{Api, api::PostParams};
use serde_json::{Value, from_value, json};

use super::{Case, Stage};
use crate::server::CHART;

const PARENT: &str = "
apiVersion: v2
name: platform
version: 1.0.0
dependencies: [{name: igra-operator, version: '*', condition: igra-operator.enabled}]
";

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_parent_chart_sets_labels_placement_and_security", |stage| Box::pin(subchart(stage))),
        ("the_default_image_is_never_pulled_and_no_user_is_fixed", |stage| Box::pin(defaults(stage))),
    ]
}

async fn subchart(stage: &Stage) -> Result<()> {
    let (ground, folder) = (stage.namespace("subchart").await?, tempfile::tempdir()?);
    let term = json!({"matchExpressions": [{"key": "pool", "operator": "Exists"}]});
    let affinity = json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}});
    let values = json!({
        "enabled": true,
        "replicas": 0,
        "watchNamespaces": ["subchart"],
        "crds": {"enabled": false},
        "admission": {"deletionGuards": false},
        "image": {"repository": "example.org/operator", "pullPolicy": "Always"},
        "commonLabels": {"team": "money", "app.kubernetes.io/name": "another"},
        "podLabels": {"team": "pods"},
        "podAnnotations": {"mesh": "false"},
        "deploymentAnnotations": {"owner": "treasury"},
        "securityContext": {"runAsUser": 1_000_650_000},
        "containerSecurityContext": {"readOnlyRootFilesystem": false},
        "affinity": affinity,
        "topologySpreadConstraints": [{"maxSkew": 1, "topologyKey": "zone", "whenUnsatisfiable": "DoNotSchedule"}],
    });
    let parent =
        parent_chart(folder.path(), &json!({"global": {"region": "north"}, "igra-operator": values}))?;

    stage.server.helm("subchart", &["install", "platform", parent])?;

    let deployment = json!(ground.api::<Deployment>().get("platform-operator").await?);
    let check: Value = serde_yaml::from_str(&stage.server.helm("subchart", &["get", "hooks", "platform"])?)?;
    stage.server.helm("subchart", &["uninstall", "platform"])?;
    let template = &deployment["spec"]["template"];
    let (pod, container) = (&template["spec"], &template["spec"]["containers"][0]);
    for (found, wanted) in [
        (&deployment["metadata"]["labels"]["team"], &json!("money")),
        (&deployment["metadata"]["annotations"]["owner"], &json!("treasury")),
        (&template["metadata"]["labels"]["team"], &json!("pods")),
        (&template["metadata"]["labels"]["app.kubernetes.io/name"], &json!("igra-operator")),
        (&template["metadata"]["annotations"]["mesh"], &json!("false")),
        (&check["metadata"]["labels"], &json!({"team": "pods"})),
        (&check["metadata"]["annotations"]["mesh"], &json!("false")),
        (&pod["securityContext"]["runAsUser"], &json!(1_000_650_000)),
        (&pod["affinity"], &affinity),
        (&pod["topologySpreadConstraints"][0]["topologyKey"], &json!("zone")),
        (&pod["topologySpreadConstraints"][0]["labelSelector"], &deployment["spec"]["selector"]),
        (&container["securityContext"]["readOnlyRootFilesystem"], &json!(false)),
        (&container["imagePullPolicy"], &json!("Always")),
    ] {
        ensure!(found == wanted, "{found} is not {wanted}");
    }
    is_restricted(stage, "subchart-pods", pod).await
}

async fn defaults(stage: &Stage) -> Result<()> {
    let operators = Api::<Deployment>::namespaced(stage.admin.clone(), "igra-system");
    let deployment = json!(operators.get("igra-operator").await?);

    let pod = &deployment["spec"]["template"]["spec"];

    ensure!(pod["containers"][0]["imagePullPolicy"] == "Never", "{pod}");
    ensure!(pod["securityContext"].get("runAsUser").is_none(), "{pod}");
    is_restricted(stage, "default-pods", pod).await
}

/// Writes a chart that includes ours, and returns its path.
fn parent_chart<'a>(folder: &'a Path, values: &Value) -> Result<&'a str> {
    fs::write(folder.join("Chart.yaml"), PARENT)?;
    fs::write(folder.join("values.yaml"), values.to_string())?;
    fs::create_dir(folder.join("charts"))?;
    let copied = Command::new("cp").args(["-R", CHART]).arg(folder.join("charts")).status()?;
    ensure!(copied.success(), "could not copy the chart");
    folder.to_str().context("the folder's name is not text")
}

/// The namespaces of the cases admit only pods of the level *restricted*.
async fn is_restricted(stage: &Stage, namespace: &str, spec: &Value) -> Result<()> {
    let ground = stage.namespace(namespace).await?;
    let account = from_value(json!({"metadata": {"name": spec["serviceAccountName"]}}))?;
    ground.api::<ServiceAccount>().create(&PostParams::default(), &account).await?;
    let pod: Pod = from_value(json!({"metadata": {"name": "operator"}, "spec": spec}))?;
    ground.api().create(&PostParams { dry_run: true, ..PostParams::default() }, &pod).await?;
    Ok(())
}
