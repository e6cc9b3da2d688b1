//! Tests the life of a group's companions: they are created, repaired, upgraded and deleted, and never affect a member.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use igra_crds::{GroupPolicy, SignerGroup};
use igra_operator::build::Kind;
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    batch::v1::CronJob,
    core::v1::{ConfigMap, PersistentVolumeClaim, Pod, Service, ServiceAccount},
};
use kube::{
    ResourceExt,
    api::{DeleteParams, ListParams, PostParams},
};
use serde_json::{Value, from_value, json};

use super::{
    Case, Ground, IMAGE, NEXT_IMAGE, Stage, condition_of, fleet, repair::applies, reserve, sample, until,
};

/// Each companion, and the type of its condition.
pub const COMPANIONS: [(&str, &str); 4] = [
    ("backup", "BackupReady"),
    ("relayer", "RelayerReady"),
    ("forwarder", "ForwarderReady"),
    ("reserve", "ReserveReady"),
];
const CLAIM: &str = "PersistentVolumeClaim treasury--relayer";

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("companions_get_their_objects_and_conditions", |stage| Box::pin(created(stage))),
        ("companions_are_not_written_twice", |stage| Box::pin(stable(stage))),
        ("companions_are_repaired", |stage| Box::pin(repaired(stage))),
        ("companions_are_upgraded_and_suspended_with_their_group", |stage| Box::pin(upgraded(stage))),
        ("companions_go_with_their_field_and_with_their_group", |stage| Box::pin(pruned(stage))),
        ("broken_companions_do_not_hold_up_the_members", |stage| Box::pin(broken(stage))),
        ("invalid_companions_keep_running_and_get_new_policies", |stage| Box::pin(invalid(stage))),
        ("companions_need_a_reserve_of_their_own_group", |stage| Box::pin(wrong_reserve(stage))),
        ("companions_leave_a_backup_cron_job_alone", |stage| Box::pin(cron_job(stage))),
    ]
}

/// Creates a namespace with a bridge group that declares all companions.
pub async fn declare(stage: &Stage, namespace: &str) -> Result<Ground> {
    let ground = stage.namespace(namespace).await?;
    let mut policy = sample("policies/bridge.yaml")?;
    policy["metadata"]["name"] = json!("treasury");
    policy["spec"]["reserve"] = json!(reserve::rule(&from_value(ground.group()?)?));
    ground.create_policy(&policy).await?;
    ground.create(&ground.group()?).await?;
    edit(&ground, serde_yaml::from_str(include_str!("../samples/companions.yaml"))?).await?;
    Ok(ground)
}

pub async fn edit(ground: &Ground, spec: Value) -> Result<SignerGroup> {
    ground.merge("treasury", json!({"spec": spec})).await
}

/// Waits until each companion has a pod with this image. The namespace admits only pods of the level *restricted*.
pub async fn started(ground: &Ground, image: &str) -> Result<()> {
    for (companion, condition) in COMPANIONS {
        ground.condition("treasury", condition, "False", "Starting").await?;
        has_image(ground, &format!("treasury--{companion}-0"), image).await?;
    }
    Ok(())
}

async fn created(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions").await?;
    let case = async {
        started(&ground, IMAGE).await?;
        only_objects_of(&ground, &["backup", "relayer", "forwarder", "reserve"]).await?;
        for (companion, condition) in COMPANIONS {
            say(&ground, companion, true, json!({"running": {}})).await?;
            let status = ground.condition("treasury", condition, "True", "Working").await?;
            ensure!(status["readyMembers"] == "0/3", "{companion} counts as a member: {status}");
        }
        let ended = json!({"terminated": {"exitCode": 1, "message": "no such bucket"}});
        say(&ground, "backup", false, ended).await?;
        let status = ground.condition("treasury", "BackupReady", "False", "Failing").await?;
        ensure!(condition_of(&status, "BackupReady").to_string().contains("no such bucket"), "{status}");
        Ok(())
    };
    with_operator(stage, &ground, case).await
}

async fn stable(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-twice").await?;
    with_operator(stage, &ground, started(&ground, IMAGE)).await?;
    let before = (applies(&ground).await?, pod_uids(&ground).await?);

    // Any edit would change the manifest that backups contain. A missing status also shows when the reconcile is done.
    ground.merge_status::<SignerGroup>("treasury", Value::Null).await?;
    with_operator(stage, &ground, started(&ground, IMAGE)).await?;

    let after = (applies(&ground).await?, pod_uids(&ground).await?);
    ensure!(before == after, "{before:?}, then {after:?}");
    Ok(())
}

async fn repaired(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-drift").await?;
    let (claims, now) = (ground.api::<PersistentVolumeClaim>(), DeleteParams::default());
    let written = async || {
        let set = ground.api::<StatefulSet>().get("treasury--forwarder").await?;
        anyhow::Ok((set.spec, ground.api::<ConfigMap>().get("treasury--backup").await?.data))
    };
    let case = async {
        started(&ground, IMAGE).await?;
        let (before, claim) = (written().await?, claims.get("treasury--relayer").await?);

        ground.merge::<StatefulSet>("treasury--forwarder", json!({"spec": {"replicas": 0}})).await?;
        ground.merge::<ConfigMap>("treasury--backup", json!({"data": {"group.yaml": "{}"}})).await?;
        ground.api::<Service>().delete("treasury--backup", &now).await?;
        // This is how an administrator resets the relayer's state.
        claims.delete("treasury--relayer", &now).await?;
        ground.api::<Pod>().delete("treasury--relayer-0", &now).await?;

        until("the repairs", async || {
            let after = written().await?;
            let is_new = claims.get_opt("treasury--relayer").await?.is_some_and(|it| it.uid() != claim.uid());
            Ok(if after == before && is_new { Ok(()) } else { Err((is_new, after)) })
        })
        .await?;
        only_objects_of(&ground, &["backup", "relayer", "forwarder", "reserve"]).await
    };
    with_operator(stage, &ground, case).await
}

/// A pod that does not work is replaced at once. One that works waits until a member has tried the image.
async fn upgraded(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-upgrade").await?;
    let case = async {
        started(&ground, IMAGE).await?;
        say(&ground, "backup", true, json!({"running": {}})).await?;
        ground.condition("treasury", "BackupReady", "True", "Working").await?;

        edit(&ground, json!({"image": NEXT_IMAGE})).await?;
        has_image(&ground, "treasury--forwarder-0", NEXT_IMAGE).await?;
        has_image(&ground, "treasury-alpha-0", NEXT_IMAGE).await?;
        has_image(&ground, "treasury--backup-0", IMAGE).await?;
        fleet::say(&ground, "alpha", true, json!({"running": {}}), json!({})).await?;
        started(&ground, NEXT_IMAGE).await?;

        edit(&ground, json!({"suspend": true})).await?;
        ground.condition("treasury", "RelayerReady", "False", "Suspended").await?;
        until("the pods to go", async || Ok(pod_uids(&ground).await?.pop().map_or(Ok(()), Err))).await?;
        edit(&ground, json!({"suspend": false})).await?;
        started(&ground, NEXT_IMAGE).await
    };
    with_operator(stage, &ground, case).await
}

async fn pruned(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-pruned").await?;
    let case = async {
        started(&ground, IMAGE).await?;
        let member = ground.api::<StatefulSet>().get("treasury-alpha").await?.spec;

        edit(&ground, json!({"relayer": null, "forwarder": null, "reserve": null})).await?;
        only_objects_of(&ground, &["backup"]).await?;
        let status = ground.condition("treasury", "Synced", "True", "UpToDate").await?;
        ensure!(condition_of(&status, "RelayerReady").is_null(), "{status}");
        ensure!(
            ground.api::<StatefulSet>().get("treasury-alpha").await?.spec == member,
            "a member has changed"
        );

        ground.delete_group("treasury").await?;
        only_objects_of(&ground, &[]).await
    };
    with_operator(stage, &ground, case).await
}

async fn broken(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-broken").await?;
    edit(&ground, json!({"relayer": {"source": "mistyped"}})).await?;
    let foreign: ServiceAccount = from_value(json!({"metadata": {"name": "treasury--backup"}}))?;
    ground.api().create(&PostParams::default(), &foreign).await?;
    let case = async {
        ground.condition("treasury", "RelayerReady", "False", "InvalidSpec").await?;
        ground.condition("treasury", "BackupReady", "False", "ApplyFailed").await?;
        ground.condition("treasury", "Synced", "True", "UpToDate").await
    };

    with_operator(stage, &ground, case).await?;

    let sets = ground.api::<StatefulSet>().list(&ListParams::default()).await?;
    let sets = Vec::from_iter(sets.iter().map(ResourceExt::name_any));
    ensure!(
        sets == [
            "treasury--forwarder",
            "treasury--reserve",
            "treasury-alpha",
            "treasury-beta",
            "treasury-gamma"
        ],
        "{sets:?}"
    );
    Ok(())
}

async fn invalid(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-invalid").await?;
    let case = async {
        started(&ground, IMAGE).await?;
        let pods = pod_uids(&ground).await?;
        edit(&ground, json!({"backup": {"every": "30h"}})).await?;
        ground.condition("treasury", "BackupReady", "False", "InvalidSpec").await?;

        ground.merge::<GroupPolicy>("treasury", json!({"spec": {"amount": {"max": "98765"}}})).await?;

        until("the new policy in the backup's files", async || {
            let files = ground.api::<ConfigMap>().get("treasury--backup").await?.data.unwrap_or_default();
            Ok(if files["grouppolicy.yaml"].contains("98765") { Ok(()) } else { Err(files) })
        })
        .await?;
        ensure!(pod_uids(&ground).await? == pods, "a pod was replaced");
        Ok(())
    };
    with_operator(stage, &ground, case).await
}

async fn wrong_reserve(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-reserve").await?;
    let foreign = json!(reserve::rule(&from_value(sample("group.yaml")?)?));
    let case = async {
        for (block, condition, reason, words) in [
            (foreign, "Valid", "InvalidPolicy", "policy.spec.reserve.address"),
            (Value::Null, "ReserveReady", "InvalidSpec", "policy has no reserve"),
        ] {
            ground.merge::<GroupPolicy>("treasury", json!({"spec": {"reserve": block}})).await?;
            let status = ground.condition("treasury", condition, "False", reason).await?;
            ensure!(condition_of(&status, condition).to_string().contains(words), "{status}");
        }
        Ok(())
    };
    with_operator(stage, &ground, case).await
}

/// `igra backup --schedule` of 0.4 has created objects with these names.
async fn cron_job(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-cron").await?;
    let (name, create) = ("treasury-backup", PostParams::default());
    let container =
        json!({"name": "backup", "image": IMAGE, "envFrom": [{"secretRef": {"name": "treasury-s3"}}]});
    let pod = json!({"restartPolicy": "Never", "serviceAccountName": name, "containers": [container]});
    let spec = json!({"schedule": "@yearly", "jobTemplate": {"spec": {"template": {"spec": pod}}}});
    let (jobs, accounts) = (ground.api::<CronJob>(), ground.api::<ServiceAccount>());
    let job = jobs.create(&create, &from_value(json!({"metadata": {"name": name}, "spec": spec}))?).await?;
    let account = accounts.create(&create, &from_value(json!({"metadata": {"name": name}}))?).await?;
    let case = async {
        started(&ground, IMAGE).await?;
        edit(&ground, json!({"backup": null})).await?;
        only_objects_of(&ground, &["relayer", "forwarder", "reserve"]).await
    };

    with_operator(stage, &ground, case).await?;

    ensure!(jobs.get(name).await?.spec == job.spec, "the CronJob has changed");
    ensure!(accounts.get(name).await? == account, "its ServiceAccount has changed");
    Ok(())
}

/// Runs an operator that sees only this case's namespace, so that all of its writes belong to the case.
pub async fn with_operator<T>(
    stage: &Stage,
    ground: &Ground,
    case: impl Future<Output = Result<T>>,
) -> Result<T> {
    super::with_operator_of(&stage.operator, &[&ground.namespace], case).await
}

/// Waits until exactly these companions have their objects. The relayer's PVC always stays.
async fn only_objects_of(ground: &Ground, companions: &[&str]) -> Result<()> {
    let mut wanted = BTreeSet::from([CLAIM.to_owned()]);
    for companion in companions {
        let kinds = ["StatefulSet", "ServiceAccount", "ConfigMap", "Service"];
        wanted.extend(kinds.map(|kind| format!("{kind} treasury--{companion}")));
        wanted.insert(format!("NetworkPolicy treasury.{companion}"));
    }
    until(&format!("the objects of {companions:?}"), async || {
        let mut found = BTreeSet::new();
        for kind in Kind::ALL {
            let objects = kind.api(&ground.admin, &ground.namespace).list(&of_companions()).await?;
            found.extend(objects.iter().map(|object| format!("{} {}", kind.as_str(), object.name_any())));
        }
        Ok(if found == wanted { Ok(()) } else { Err(found) })
    })
    .await
}

async fn has_image(ground: &Ground, name: &str, image: &str) -> Result<()> {
    until(&format!("pod {name} with {image}"), async || {
        let pod = json!(ground.api::<Pod>().get_opt(name).await?);
        Ok(if pod["spec"]["containers"][0]["image"] == image { Ok(()) } else { Err(pod) })
    })
    .await
}

async fn pod_uids(ground: &Ground) -> Result<Vec<String>> {
    Ok(ground.api::<Pod>().list(&of_companions()).await?.iter().filter_map(ResourceExt::uid).collect())
}

fn of_companions() -> ListParams {
    ListParams::default().labels("igra.dev/companion")
}

/// Writes the status of a companion's pod, as a kubelet would.
async fn say(ground: &Ground, companion: &str, ready: bool, state: Value) -> Result<Pod> {
    let status = json!({
        "phase": "Running",
        "conditions": [{"type": "Ready", "status": if ready { "True" } else { "False" }}],
        "containerStatuses": [{
            "name": "companion", "image": "i", "imageID": "i", "ready": ready, "restartCount": 1, "state": state,
        }],
    });
    ground.merge_status(&format!("treasury--{companion}-0"), status).await
}
