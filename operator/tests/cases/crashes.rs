//! Kills the operator's process in the middle of its work, or cuts it off from the API server.

use std::{collections::BTreeMap, process::Stdio};

use anyhow::{Context, Result, ensure};
use igra_crds::SignerGroup;
use igra_operator::build::Kind;
use k8s_openapi::api::coordination::v1::Lease;
use kube::{
    Api, ResourceExt,
    api::{DeleteParams, ListParams},
};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, BufReader},
    time::timeout,
};

use super::{Case, Ground, Stage, until};
use crate::{
    proxy::{Cut, Proxy},
    server::{PATIENCE, operator},
};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_crash_after_every_write_leaves_the_same_objects", |stage| Box::pin(after_every_write(stage))),
        ("a_leader_that_is_cut_off_stops_before_a_standby_begins", |stage| Box::pin(cut_off(stage))),
        ("a_leader_keeps_its_lease_after_a_write_conflict", |stage| Box::pin(conflict(stage))),
    ]
}

/// The cases that take minutes.
pub fn long_cases() -> Vec<(&'static str, Case)> {
    vec![("a_crash_at_any_request_leaves_the_same_objects", |stage| Box::pin(at_each_request(stage)))]
}

async fn after_every_write(stage: &Stage) -> Result<()> {
    let (ground, expected) = without_crash(stage, "crash-writes").await?;
    start_over(&ground).await?;
    let mut crashes = 0;
    while crashes < 100 && crashed(stage, &ground, Cut::FirstWrite).await? {
        crashes += 1;
    }
    ensure!((expected.len()..100).contains(&crashes), "{crashes} crashes for {} objects", expected.len());
    compare(&ground, &expected).await
}

async fn at_each_request(stage: &Stage) -> Result<()> {
    let (ground, expected) = without_crash(stage, "crash-requests").await?;
    for count in 0.. {
        start_over(&ground).await?;
        if !crashed(stage, &ground, Cut::After(count)).await? {
            ensure!(count > expected.len(), "only {count} requests");
            println!("    crashed at each of {count} requests");
            break;
        }
        crashed(stage, &ground, Cut::Never).await?;
        compare(&ground, &expected).await.with_context(|| format!("after a crash at request {count}"))?;
    }
    Ok(())
}

async fn cut_off(stage: &Stage) -> Result<()> {
    let arguments = ["--watch-namespace", "default", "--lease", "igra-system/igra-operator"];
    let leases: Api<Lease> = Api::namespaced(stage.admin.clone(), "igra-system");
    let holder = async || {
        anyhow::Ok(leases.get_opt("igra-operator").await?.and_then(|lease| lease.spec?.holder_identity))
    };
    let proxy = Proxy::start(stage.operator.clone(), Cut::Never).await?;
    let mut leader = operator(proxy.kubeconfig.path()).args(arguments).stdout(Stdio::piped()).spawn()?;
    let mut log = BufReader::new(leader.stdout.take().context("no log")?).lines();
    let mut logs = async |words: &str| {
        while !log.next_line().await?.context("the leader ended")?.contains(words) {}
        anyhow::Ok(())
    };
    timeout(PATIENCE, logs("is the leader")).await??;
    let first = holder().await?;
    let _standby = operator(&stage.server.kubeconfig_file("operator")).args(arguments).spawn()?;

    proxy.cut_now();

    timeout(PATIENCE, logs("has lost the Lease")).await??;
    ensure!(holder().await? == first, "two replicas led at the same time");
    until("the standby to lead", async || Ok(if holder().await? != first { Ok(()) } else { Err(&first) }))
        .await
}

/// A renewal that arrives after its timeout causes the same conflict as this label.
async fn conflict(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("lease").await?;
    let arguments = ["--watch-namespace", "lease", "--lease", "lease/leader"];
    let mut leader =
        operator(&stage.server.kubeconfig_file("admin")).args(arguments).stdout(Stdio::piped()).spawn()?;
    let leases = ground.api::<Lease>();
    until("the Lease", async || Ok(leases.get_opt("leader").await?.ok_or("there is none"))).await?;

    let changed: Lease = ground.merge("leader", json!({"metadata": {"labels": {"team": "money"}}})).await?;

    until("a renewal", async || {
        Ok((leases.get("leader").await?.spec != changed.spec).then_some(()).ok_or("none"))
    })
    .await?;
    leader.start_kill()?;
    let log = String::from_utf8(leader.wait_with_output().await?.stdout)?;
    ensure!(log.contains("is the leader") && !log.contains("has lost the Lease"), "{log}");
    Ok(())
}

async fn without_crash(stage: &Stage, namespace: &str) -> Result<(Ground, BTreeMap<String, Value>)> {
    let ground = stage.namespace(namespace).await?;
    ground.create_samples().await?;
    crashed(stage, &ground, Cut::Never).await?;
    let objects = objects(&ground).await?;
    Ok((ground, objects))
}

/// Runs an operator until the group's objects stand, or until the proxy cuts it off. Then it is killed.
async fn crashed(stage: &Stage, ground: &Ground, cut: Cut) -> Result<bool> {
    let proxy = Proxy::start(stage.operator.clone(), cut).await?;
    let mut process =
        operator(proxy.kubeconfig.path()).args(["--watch-namespace", &ground.namespace]).spawn()?;
    let crashed = tokio::select! {
        () = proxy.was_cut() => true,
        done = ground.condition("treasury", "Synced", "True", "UpToDate") => done.map(|_| false)?,
    };
    process.kill().await?;
    Ok(crashed)
}

/// Deletes everything that the operator has written.
async fn start_over(ground: &Ground) -> Result<()> {
    for kind in Kind::ALL {
        kind.api(&ground.admin, &ground.namespace)
            .delete_collection(&DeleteParams::default(), &ours())
            .await?;
    }
    until("the objects to go", async || {
        let left: Vec<String> = objects(ground).await?.into_keys().collect();
        Ok(if left.is_empty() { Ok(()) } else { Err(left) })
    })
    .await?;
    ground.merge_status::<SignerGroup>("treasury", Value::Null).await.map(drop)
}

async fn compare(ground: &Ground, expected: &BTreeMap<String, Value>) -> Result<()> {
    let found = objects(ground).await?;
    ensure!(found.keys().eq(expected.keys()), "{:?} instead of {:?}", found.keys(), expected.keys());
    for (name, object) in found {
        ensure!(object == expected[&name], "{name} is {object} instead of {}", expected[&name]);
    }
    Ok(())
}

/// The group's objects, without the values that the API server chooses. The UID of a claim is replaced by its name.
async fn objects(ground: &Ground) -> Result<BTreeMap<String, Value>> {
    let (mut objects, mut claims) = (BTreeMap::new(), Vec::new());
    for kind in Kind::ALL {
        for mut object in kind.api(&ground.admin, &ground.namespace).list(&ours()).await? {
            if kind == Kind::PersistentVolumeClaim {
                claims.push((object.uid().unwrap_or_default(), object.name_any()));
            }
            object.data["status"].take();
            object.data["spec"]["clusterIP"].take();
            object.data["spec"]["clusterIPs"].take();
            let text = json!([object.labels(), object.owner_references(), object.data]).to_string();
            let text = claims.iter().fold(text, |text, (uid, name)| text.replace(uid, name));
            objects.insert(format!("{} {}", kind.as_str(), object.name_any()), serde_json::from_str(&text)?);
        }
    }
    Ok(objects)
}

fn ours() -> ListParams {
    ListParams::default().labels("igra.dev/group=treasury")
}
