//! Tests the operator with what other platforms bring: restores, assigned users, IPv6, and namespaces that are deleted.

use std::future::pending;

use anyhow::{Context, Result, bail, ensure};
use axum::http::Request;
use igra_operator::{Options, SignerImages};
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{ConfigMap, Namespace},
};
use kube::{
    Api, Client, Config,
    api::{DeleteParams, PostParams},
};
use serde_json::{Value, from_value, json};
use tokio::time::timeout;

use super::{Case, Ground, Stage, until, with_operator_of};
use crate::{
    proxy::{Cut, Proxy},
    server::{IMAGE, PATIENCE, Server, operator, programs},
};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_set_that_a_restore_has_made_again_is_taken_back", |stage| Box::pin(restored(stage))),
        ("a_crash_while_a_set_is_taken_back_leaves_nothing_of_the_restore", |stage| Box::pin(crash(stage))),
        ("a_group_can_leave_the_user_of_its_pods_to_the_platform", |stage| Box::pin(assigned_user(stage))),
        ("signers_listen_on_ipv6_in_a_cluster_of_that_family", |_| Box::pin(ipv6())),
        ("a_deleted_namespace_does_not_stop_the_others", |stage| Box::pin(deleted_namespace(stage))),
        ("an_operator_without_any_namespace_is_not_ready", |stage| Box::pin(no_namespace(stage))),
    ]
}

async fn restored(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("restored").await?;
    ground.create_samples().await?;
    let change = async |pod: Value| {
        ground.merge::<igra_crds::SignerGroup>("treasury", json!({"spec": {"pod": pod}})).await?;
        ground.condition("treasury", "Synced", "True", "UpToDate").await.map(drop)
    };
    stage.with_operator(change(json!({"priorityClassName": "high"}))).await?;
    restore_alpha(&ground).await?;

    stage.with_operator(change(Value::Null)).await?;

    let pod = pod_of_alpha(&ground).await?;
    ensure!(pod.get("priorityClassName").is_none(), "a setting of the restored set has stayed: {pod}");
    Ok(())
}

async fn crash(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("half-restored").await?;
    ground.create_samples().await?;
    stage.with_operator(ground.condition("treasury", "Synced", "True", "UpToDate")).await?;
    let other = json!({"spec": {"template": {"spec": {"priorityClassName": "high"}}}});
    ground.merge::<StatefulSet>("treasury-alpha", other).await?;
    restore_alpha(&ground).await?;
    let proxy = Proxy::start(stage.operator.clone(), Cut::FirstWriteTo("/statefulsets/")).await?;
    let mut process =
        operator(proxy.kubeconfig.path()).args(["--watch-namespace", &ground.namespace]).spawn()?;
    timeout(PATIENCE, proxy.was_cut()).await?;
    process.kill().await?;

    let is_gone =
        async || Ok(pod_of_alpha(&ground).await?.get("priorityClassName").cloned().map_or(Ok(()), Err));

    stage.with_operator(until("the setting of the restored set to go", is_gone)).await
}

/// Makes the set again as Velero does: without owner, status and managed fields.
async fn restore_alpha(ground: &Ground) -> Result<()> {
    let sets = ground.api::<StatefulSet>();
    let saved = json!(sets.get("treasury-alpha").await?);
    sets.delete("treasury-alpha", &DeleteParams::background()).await?;
    let kept = |field: &str| saved["metadata"][field].clone();
    let metadata =
        json!({"name": kept("name"), "labels": kept("labels"), "annotations": kept("annotations")});
    let velero = PostParams { field_manager: Some("velero".to_owned()), ..PostParams::default() };
    sets.create(&velero, &from_value(json!({"metadata": metadata, "spec": saved["spec"]}))?).await?;
    Ok(())
}

async fn assigned_user(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("assigned").await?;
    let mut group = ground.group()?;
    group["spec"]["pod"] = json!({"securityContext": {}});
    ground.create_policy(&crate::samples::sample("policy.yaml")?).await?;
    ground.create(&group).await?;

    stage.with_operator(ground.condition("treasury", "Synced", "True", "UpToDate")).await?;

    let context = pod_of_alpha(&ground).await?["securityContext"].take();
    let is_open = ["runAsUser", "runAsGroup", "fsGroup"].iter().all(|field| context.get(field).is_none());
    ensure!(is_open && context["runAsNonRoot"] == true, "{context}");
    ensure!(
        context["fsGroupChangePolicy"] == "Always",
        "files of an earlier user would stay closed: {context}"
    );
    Ok(())
}

async fn ipv6() -> Result<()> {
    let stage = Stage::prepare(Server::start_on(&programs()?, "::1", "fd00:96::/112").await?).await?;
    let ground = stage.namespace("six").await?;
    ground.create_samples().await?;

    stage.with_operator(ground.condition("treasury", "Synced", "True", "UpToDate")).await?;

    let maps = ground.api::<ConfigMap>().list(&Default::default()).await?.into_iter();
    let files =
        maps.filter_map(|map| map.data).find(|it| it.contains_key("config.yaml")).context("no settings")?;
    let config: Value = serde_yaml::from_str(&files["config.yaml"])?;
    let listen = ["gossip", "api", "admin"].map(|part| config[part]["listen"].clone());
    ensure!(listen == ["[::]:31120", "[::]:8080", "[::]:9090"], "{listen:?}");
    let generation = ground.api::<StatefulSet>().get("treasury-alpha").await?.metadata.generation;
    ensure!(generation == Some(1), "the first pods had other settings");
    Ok(())
}

async fn deleted_namespace(stage: &Stage) -> Result<()> {
    let (stays, _) = (stage.namespace("stays").await?, stage.namespace("goes").await?);
    let values = ["watchNamespaces={stays,goes}", "crds.enabled=false", "admission.deletionGuards=false"];
    stage.server.install("lodger", &values)?;
    let namespaces = Api::<Namespace>::all(stage.admin.clone());
    namespaces.delete("goes", &DeleteParams::default()).await?;
    until("the namespace to be gone", async || Ok(namespaces.get_opt("goes").await?.map_or(Ok(()), Err)))
        .await?;
    stays.create_samples().await?;

    let synced = stays.condition("treasury", "Synced", "True", "UpToDate");

    with_operator_of(&stage.server.client("lodger").await?, &["stays", "goes"], synced).await.map(drop)
}

async fn no_namespace(stage: &Stage) -> Result<()> {
    let admin = igra_ports::free_port()?;
    let signer_images = SignerImages { default: IMAGE.to_owned(), others: Vec::new() };
    let options =
        Options { signer_images, admin: Some(admin), namespaces: vec!["gone".into()], election: None };
    let mut config = Config::new(format!("http://{admin}").parse()?);
    config.default_retry = false;
    let probe = Client::try_from(config)?;
    let says_why = async || {
        let answer = probe.request_text(Request::get("/readyz").body(Vec::new())?).await;
        Ok(if format!("{answer:?}").contains("permissions in none") { Ok(()) } else { Err(answer) })
    };

    tokio::select! {
        said = until("the operator to say why it is not ready", says_why) => said,
        ended = igra_operator::run(stage.server.client("nobody").await?, options, pending()) => bail!("{ended:?}"),
    }
}

async fn pod_of_alpha(ground: &Ground) -> Result<Value> {
    Ok(json!(ground.api::<StatefulSet>().get("treasury-alpha").await?)["spec"]["template"]["spec"].take())
}
