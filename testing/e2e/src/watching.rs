//! Tests that a real Prometheus finds the signers with the configuration in `manifests/monitoring`.

use std::{collections::BTreeSet, fs, path::Path};

use anyhow::{Context, Result};
use igra_ports::free_port;
use reqwest::Response;
use serde_json::{Value, json};
use tokio::process::Command;

use crate::{
    api::http_client,
    fleet::MEMBERS,
    process,
    stage::{GROUP, Stage},
    wait::until,
};

/// Starts Prometheus on this machine and waits until it has metrics of each signer, with the right labels.
pub async fn signers_are_scraped(stage: &Stage) -> Result<String> {
    let folder = stage.environment.run_dir.join("prometheus");
    fs::create_dir_all(&folder)?;
    let (pods, config) = (folder.join("pods.json"), folder.join("prometheus.yaml"));
    fs::write(&pods, targets(stage).await?.to_string())?;
    fs::write(&config, configuration(stage, &pods)?.to_string())?;
    let address = free_port()?;
    let mut command = Command::new(&stage.environment.prometheus);
    command.arg(format!("--config.file={}", config.display()));
    command.arg(format!("--storage.tsdb.path={}", folder.join("data").display()));
    command.arg(format!("--web.listen-address={address}"));
    let _running = process::keep(&mut command, &folder.join("prometheus.log"))?;

    let url = format!("http://{address}/api/v1/query?query=igra_build_info");
    until("series of all signers in Prometheus", 60, async || {
        // While it starts, it does not listen at first, and then it answers 503.
        let answer = match http_client()?.get(&url).send().await.and_then(Response::error_for_status) {
            Ok(answer) => answer,
            Err(error) => return Ok(Err(error.to_string())),
        };
        let answer: Value = answer.json().await.context("Prometheus did not answer in JSON")?;
        Ok(if members_in(&answer) == BTreeSet::from(MEMBERS) { Ok(()) } else { Err(answer.to_string()) })
    })
    .await?;
    Ok(format!("{} signers by group and member", MEMBERS.len()))
}

/// The members of our group that have a series. Signers of an earlier scenario may still run, and do not count.
fn members_in(answer: &Value) -> BTreeSet<&str> {
    let labels = list(&answer["data"]["result"]).iter().map(|series| &series["metric"]);
    let of_group = labels.filter(|labels| {
        labels["job"] == "igra-signer" && labels["namespace"] == GROUP && labels["group"] == GROUP
    });
    of_group.filter_map(|labels| labels["member"].as_str()).collect()
}

/// The configuration for a Prometheus in the cluster, with one change: a file lists the pods, because Debian's
/// Prometheus cannot get them from Kubernetes.
fn configuration(stage: &Stage, pods: &Path) -> Result<Value> {
    let monitoring = stage.environment.chart.join("../../manifests/monitoring").canonicalize()?;
    let text = fs::read_to_string(monitoring.join("prometheus.yaml"))?;
    let mut config: Value = serde_yaml::from_str(&text)?;
    config["global"] = json!({ "scrape_interval": "1s", "evaluation_interval": "1s" });
    config["rule_files"] = json!([monitoring.join("rules.yaml")]);
    for job in config["scrape_configs"].as_array_mut().context("no scrape_configs")? {
        let job = job.as_object_mut().context("a job is an object")?;
        job.remove("kubernetes_sd_configs").context("a job does not look for pods")?;
        job.insert("file_sd_configs".to_owned(), json!([{ "files": [pods] }]));
    }
    Ok(config)
}

/// Every port of every pod in the cluster, with the labels that Prometheus would get from Kubernetes.
async fn targets(stage: &Stage) -> Result<Value> {
    let pods = stage.kubectl.json(&["get", "pods", "--all-namespaces"]).await?;
    let mut targets = Vec::new();
    for pod in list(&pods["items"]) {
        let mut labels = json!({
            "__meta_kubernetes_namespace": pod["metadata"]["namespace"],
            "__meta_kubernetes_pod_name": pod["metadata"]["name"],
            "__meta_kubernetes_pod_phase": pod["status"]["phase"],
        });
        for (name, value) in pod["metadata"]["labels"].as_object().into_iter().flatten() {
            let name = name.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_");
            labels[format!("__meta_kubernetes_pod_label_{name}")] = value.clone();
        }
        let address = pod["status"]["podIP"].as_str().unwrap_or_default();
        for port in list(&pod["spec"]["containers"]).iter().flat_map(|container| list(&container["ports"])) {
            labels["__meta_kubernetes_pod_container_port_name"] = port["name"].clone();
            let target = format!("{address}:{}", port["containerPort"]);
            targets.push(json!({ "targets": [target], "labels": labels }));
        }
    }
    Ok(json!(targets))
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}
