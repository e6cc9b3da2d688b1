//! Tests that helm cannot go back to a version that would lose a limit. The case has an API server of its own, because it
//! changes the definitions.

use std::{fs, path::Path, process::Command};

use anyhow::{Context, Result, ensure};
use igra_crds::GroupPolicy;
use k8s_openapi::{
    api::{
        admissionregistration::v1::ValidatingAdmissionPolicyBinding,
        apps::v1::{Deployment, DeploymentSpec},
    },
    apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition,
};
use kube::{
    Api, Client,
    api::{DeleteParams, Patch, PatchParams, PostParams},
};
use serde_json::{Value, json};

use super::{Case, sample, until};
use crate::server::{CHART, Server, programs};

const ABOUT: &str = "/spec/versions/0/schema/openAPIV3Schema/description";

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![("a_rollback_that_would_erase_a_limit_is_refused", |_| Box::pin(rollback()))]
}

async fn rollback() -> Result<()> {
    let server = Server::start(&programs()?).await?;
    let (client, folder) = (server.client("admin").await?, tempfile::tempdir()?);
    let older = older_chart(folder.path())?;
    let helm = |arguments: &[&str]| server.helm("default", arguments);
    helm(&["install", "igra", &older])?;
    helm(&["upgrade", "igra", CHART])?;
    let policies: Api<GroupPolicy> = Api::default_namespaced(client.clone());
    let mut policy = sample("policy.yaml")?;
    policy["spec"]["destinations"] = json!({"anyone": true, "deny": policy["spec"]["destinations"]["allow"]});
    let policy: GroupPolicy = serde_json::from_value(policy)?;
    until("the new definition", async || {
        let tried = policies.create(&PostParams { dry_run: true, ..PostParams::default() }, &policy).await;
        Ok(tried.ok().filter(|tried| tried.spec == policy.spec).ok_or("it lacks deny"))
    })
    .await?;
    policies.create(&PostParams::default(), &policy).await?;
    guards_are_in_force(&client).await?;
    let has_limit = async || anyhow::Ok(policies.get("treasury").await?.spec == policy.spec);

    // Flux tries again, and helm then starts from the attempt that failed.
    for _ in 0..2 {
        let told = helm(&["rollback", "igra", "1"]).err().context("the rollback was made")?.to_string();
        ensure!(told.contains("would erase the fields"), "{told}");
        ensure!(has_limit().await?, "the limit is gone");
        ensure!(is_strict(&client).await?, "the operator is the older one");
    }
    helm(&["upgrade", "igra", CHART])?;
    helm(&["uninstall", "igra"])?;
    ensure!(helm(&["install", "igra", &older]).is_err(), "the older chart was installed");
    let operators: Api<Deployment> = Api::default_namespaced(client.clone());
    ensure!(has_limit().await? && operators.get_opt("igra-operator").await?.is_none(), "the limit is gone");

    // The refusal names this way out, and the loss that it warns of is real.
    for guard in ["older-definition", "older-operator"] {
        let bindings: Api<ValidatingAdmissionPolicyBinding> = Api::all(client.clone());
        bindings.delete(&format!("{guard}.igra-operator.default"), &DeleteParams::default()).await?;
    }
    until("the older chart", async || Ok(helm(&["upgrade", "--install", "igra", &older]))).await?;
    until("the loss", async || Ok(if has_limit().await? { Err("the limit stays") } else { Ok(()) })).await
}

/// The chart as the first releases had it: without the guards and their signs, and without `destinations.deny`.
fn older_chart(folder: &Path) -> Result<String> {
    let chart = folder.join("older");
    ensure!(Command::new("cp").arg("-r").arg(CHART).arg(&chart).status()?.success(), "could not copy");
    let templates = chart.join("templates");
    fs::remove_file(templates.join("admission-rollback.yaml"))?;
    let definitions = fs::read_dir(templates.join("crds"))?.map(|file| Ok(file?.path()));
    for file in definitions.chain([anyhow::Ok(templates.join("deployment.yaml"))]) {
        let file = file?;
        let text =
            fs::read_to_string(&file)?.replace("  deny:\n", "  other:\n").replace(" fields", " things");
        fs::write(file, text.replace("- --refuse-unknown-fields", ""))?;
    }
    Ok(chart.display().to_string())
}

/// The API server takes up new policies after a moment. One field fewer is enough for a refusal, and one more is none.
async fn guards_are_in_force(client: &Client) -> Result<()> {
    let trial = PatchParams::default().dry_run();
    let definitions: Api<CustomResourceDefinition> = Api::all(client.clone());
    for name in ["grouppolicies.igra.dev", "signergroups.igra.dev", "paymentrequests.igra.dev"] {
        let installed = json!(definitions.get(name).await?);
        let about = installed.pointer(ABOUT).and_then(Value::as_str).context("it has no description")?;
        let fields: u32 = about.rsplit(' ').nth(1).unwrap_or_default().parse()?;
        let is_taken = async |fields: u32| {
            let patch = json!([{"op": "replace", "path": ABOUT, "value": format!("{fields} fields")}]);
            let patch = Patch::Json::<()>(serde_json::from_value(patch)?);
            anyhow::Ok(definitions.patch(name, &trial, &patch).await.is_ok())
        };
        until("the guard", async || Ok(if is_taken(fields - 1).await? { Err(name) } else { Ok(()) })).await?;
        ensure!(is_taken(fields + 1).await?, "a newer {name} is refused");
    }
    let operators: Api<Deployment> = Api::default_namespaced(client.clone());
    let older =
        json!({"spec": {"template": {"spec": {"containers": [{"name": "operator", "args": ["run"]}]}}}});
    until("the guard of the operator", async || {
        Ok(operators.patch("igra-operator", &trial, &Patch::Strategic(&older)).await.err().ok_or("taken"))
    })
    .await
    .map(drop)
}

async fn is_strict(client: &Client) -> Result<bool> {
    let operators: Api<Deployment> = Api::default_namespaced(client.clone());
    let spec: Option<DeploymentSpec> = operators.get("igra-operator").await?.spec;
    Ok(json!(spec).to_string().contains("--refuse-unknown-fields"))
}
