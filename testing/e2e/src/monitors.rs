//! Tests the chart's monitors and rules with the real Prometheus operator, and a real Prometheus that has the
//! configuration which that operator wrote. Both run on this machine.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use igra_ports::free_port;
use serde_json::{Value, json};
use tokio::process::Command;

use crate::{
    api::http_client,
    fleet::MEMBERS,
    process, quick_start, runbook,
    stage::{GROUP, OPERATOR_NAMESPACE, Stage},
    wait::until,
};

/// It selects by a label, as kube-prometheus-stack does. The version is that of the program which xtask provides.
const PROMETHEUS: &str = "
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: main, namespace: igra-system}
spec:
  version: v2.34.0
  replicas: 0
  serviceMonitorSelector: {matchLabels: {release: stack}}
  podMonitorSelector: {matchLabels: {release: stack}}
  ruleSelector: {matchLabels: {release: stack}}
";

pub async fn every_pod_is_scraped_once(stage: &Stage) -> Result<String> {
    let programs = &stage.environment.prometheus_operator()?;
    let folder = stage.environment.run_dir.join("monitors");
    fs::create_dir_all(&folder)?;
    let definitions = programs.join("definitions").display().to_string();
    stage.kubectl.run(&["apply", "--server-side", "--filename", &definitions]).await?;
    stage.kubectl.run(&["wait", "--for=condition=Established", "--filename", &definitions]).await?;
    let mut operator = Command::new(programs.join("operator"));
    operator.arg(format!("--web.listen-address={}", free_port()?));
    // A build without the project's Makefile knows no version for this image, which nothing here runs.
    operator.arg("--prometheus-config-reloader=igra.dev/reloader:v1");
    let _operator = process::keep(
        operator.env("KUBECONFIG", &stage.environment.kubeconfig),
        &folder.join("operator.log"),
    )?;
    stage.kubectl.apply(PROMETHEUS).await?;
    let order = async |order: &str| {
        let pod = stage.fleet.pod("gamma");
        runbook::run(stage, &format!("kubectl exec -n {GROUP} {pod} -- igra-signer {order} --reason e2e"), "")
            .await
    };
    order("halt").await?;
    stage.fleet.condition("Ready", "False", 60).await?;

    let scraped = async {
        for (job, values) in [
            ("serviceMonitor", "serviceMonitor.interval=2s"),
            ("podMonitor", "podMonitor.interval=2s,podMonitor.enabled=true,podMonitor.labels.release=stack"),
        ] {
            quick_start::enable_monitoring(stage, "stack", values).await?;
            let config = configuration(stage, job).await?;
            all_are_found(stage, &programs.join("prometheus"), &folder.join(job), config).await?;
        }
        anyhow::Ok(())
    };
    let scraped = scraped.await;
    order("halt clear").await?;
    stage.fleet.condition("Ready", "True", 60).await?;
    scraped
        .map(|()| "by serviceMonitor alone, and with podMonitor; also a signer that is not ready".to_owned())
}

/// Waits until the Prometheus operator has written a job of this kind for the signers, and none of the other kind.
async fn configuration(stage: &Stage, kind: &str) -> Result<Value> {
    let read = "kubectl get secret prometheus-main -n igra-system \
                -o 'jsonpath={.data.prometheus\\.yaml\\.gz}' | base64 -d | gunzip";
    let wanted = [format!("{kind}/igra-system/igra-operator-signers/0")];
    until("the configuration of Prometheus", 90, async || {
        let Ok(text) = runbook::run(stage, read, "").await else {
            return Ok(Err("there is none".to_owned()));
        };
        let config: Value = serde_yaml::from_str(&text)?;
        let jobs = list(&config["scrape_configs"]).iter().filter_map(|job| job["job_name"].as_str());
        let jobs = Vec::from_iter(jobs.filter(|job| job.contains("signers")).map(str::to_owned));
        Ok(if jobs == wanted { Ok(config) } else { Err(format!("{jobs:?}")) })
    })
    .await
}

async fn all_are_found(stage: &Stage, program: &Path, folder: &Path, mut config: Value) -> Result<()> {
    fs::create_dir_all(folder)?;
    // In a pod, Prometheus would have a token and the rules as files, and a helper would fill in the number of its shard.
    for job in config["scrape_configs"].as_array_mut().context("no jobs")? {
        job["kubernetes_sd_configs"][0]["kubeconfig_file"] = json!(stage.environment.kubeconfig);
    }
    config["rule_files"] = json!([folder.join("rules.yaml")]);
    fs::write(folder.join("rules.yaml"), rules(stage).await?)?;
    fs::write(folder.join("prometheus.yml"), config.to_string().replace("$(SHARD)", "0"))?;
    let address = free_port()?;
    let mut prometheus = Command::new(program);
    prometheus.arg(format!("--web.listen-address={address}")).current_dir(folder);
    let _running = process::keep(&mut prometheus, &folder.join("prometheus.log"))?;
    let ask = async |path: &str| -> Result<Value> {
        let answer = http_client()?.get(format!("http://{address}/api/v1/{path}")).send().await?;
        Ok(answer.error_for_status()?.json::<Value>().await?["data"].take())
    };

    let wanted = [&MEMBERS[..], &["igra-operator"; 2]].concat();
    until("each pod once in Prometheus", 90, async || {
        let targets = ask("targets").await.unwrap_or_default();
        let ours = |target: &&Value| {
            [GROUP, OPERATOR_NAMESPACE].map(Value::from).contains(&target["labels"]["namespace"])
        };
        let targets = Vec::from_iter(list(&targets["activeTargets"]).iter().filter(ours));
        let name = |labels: &Value| {
            labels["member"].as_str().or(labels["job"].as_str()).unwrap_or_default().to_owned()
        };
        let mut names = Vec::from_iter(targets.iter().map(|target| name(&target["labels"])));
        names.sort();
        let are_up = targets.iter().all(|target| target["health"] == "up");
        Ok(if names == wanted && are_up { Ok(()) } else { Err(format!("{names:?}, all up: {are_up}")) })
    })
    .await?;
    until("the alert for the halted member", 90, async || {
        let alerts = ask("alerts").await?;
        let is_it = |alert: &Value| {
            ["alertname", "group", "member"].map(|label| &alert["labels"][label])
                == ["IgraSignerHalted", GROUP, "gamma"]
        };
        Ok(if list(&alerts["alerts"]).iter().any(is_it) { Ok(()) } else { Err(alerts.to_string()) })
    })
    .await
}

/// The rules that the Prometheus operator has accepted.
async fn rules(stage: &Stage) -> Result<String> {
    until("the rules of Prometheus", 60, async || {
        let map = ["get", "configmap", "prometheus-main-rulefiles-0", "--namespace", OPERATOR_NAMESPACE];
        let map = stage.kubectl.json(&map).await.unwrap_or_default();
        let files = Vec::from_iter(
            map["data"].as_object().into_iter().flatten().filter_map(|(_, text)| text.as_str()),
        );
        ensure!(files.len() <= 1, "there are several files of rules");
        Ok(files.first().map(ToString::to_string).ok_or_else(|| map.to_string()))
    })
    .await
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}
