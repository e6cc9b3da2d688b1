//! The items that only a running group shows in full.

use std::path::Path;

use anyhow::{Context, Result};
use futures::future::{join_all, try_join_all};
use igra_api::routes;
use igra_crds::{
    ConditionType, SettingsState, SignerGroup, SignerGroupStatus,
    checklist::{Id, Item, Settings},
    role::Role,
};
use igra_status::{Finding, check};
use k8s_openapi::{api::core::v1::Pod, apimachinery::pkg::apis::meta::v1::Condition};
use kube::ResourceExt;

use super::bucket;
use crate::{
    backup::Damaged,
    cluster::{Cluster, operator::Stored, secrets_of},
    connect::{ClusterGroup, port_forward},
    keys::member,
    terminal::{Progress, duration, in_words, now},
};

const NOT_RUNNING: &str = "only a running group shows this";
const OUTDATED: &str = "the operator is not running, or has not processed the latest change";

/// What the cluster and the members say. Each error makes an item unknown.
pub struct RunningGroup {
    /// `None` if it is out of date.
    status: Option<SignerGroupStatus>,
    /// The health checks of each member that the status calls ready. The status learns of a halt only seconds later.
    checks: Result<Vec<(String, Vec<Finding>)>>,
    images: Result<Vec<String>>,
    /// In seconds. `None` if there was no backup.
    backup_age: Result<Option<u64>>,
    /// The same for the newest backup in the bucket.
    age_in_bucket: Result<Option<u64>>,
    /// The Secrets that the group names, and that do not exist.
    missing_secrets: Result<Vec<String>>,
    /// The Secrets that hold a member's keys unwrapped, as far as this person may list them.
    plain_copies: Result<Vec<String>>,
}

impl RunningGroup {
    pub async fn read(cluster: &Cluster, group: &SignerGroup, bucket_env: Option<&Path>) -> Self {
        let (stored, checks, images, backup_age, newest, missing_secrets, plain_copies) = tokio::join!(
            Stored::of(cluster, group),
            checks(cluster, group),
            images(cluster, group),
            backup_age(cluster, group),
            bucket::newest(cluster, group, bucket_env),
            cluster.missing_secrets(secrets_of(group).into_keys()),
            plain_copies(cluster, group)
        );
        if let Stored::Unchecked(_) = stored {
            stored.finding().iter().for_each(|finding| Progress::new().warn(finding.to_string()));
        }
        let status = group.status.clone().filter(|_| !stored.is_outdated());
        let age_in_bucket = newest.map(|time| time.map(|time| now().saturating_sub(time)));
        Self { status, checks, images, backup_age, age_in_bucket, missing_secrets, plain_copies }
    }
}

async fn checks(cluster: &Cluster, group: &SignerGroup) -> Result<Vec<(String, Vec<Finding>)>> {
    let ready = group.status.iter().flat_map(|status| &status.members).filter(|member| member.ready);
    try_join_all(ready.map(async |member| {
        let (name, health) = (&member.name, port_forward::health(cluster, group, &member.name).await);
        Ok((name.clone(), check::findings(&health.with_context(|| format!("could not ask {name}"))?)))
    }))
    .await
}

async fn plain_copies(cluster: &Cluster, group: &SignerGroup) -> Result<Vec<String>> {
    let copies = group.spec.members.iter().map(|it| member::unwrapped_copies(cluster, &it.public_key));
    Ok(try_join_all(copies).await?.concat())
}

async fn images(cluster: &Cluster, group: &SignerGroup) -> Result<Vec<String>> {
    let mut images = Vec::new();
    for member in group.spec.members.iter().filter(|it| it.local.is_some()) {
        let pod = cluster.api::<Pod>().get(&format!("{}-{}-0", group.name_any(), member.name)).await?;
        let containers = pod.spec.into_iter().flat_map(|spec| spec.containers);
        images.extend(containers.filter(|it| it.name == "signer").filter_map(|it| it.image));
    }
    Ok(images)
}

async fn backup_age(cluster: &Cluster, group: &SignerGroup) -> Result<Option<u64>> {
    let mut signers = ClusterGroup::of(cluster.clone(), group.clone())?.readers(&[])?;
    // A member that was down has not heard of the last backup.
    let (responses, errors): (Vec<_>, Vec<_>) =
        join_all(signers.iter_mut().map(|it| it.call(routes::LAST_BACKUP, &())))
            .await
            .into_iter()
            .partition(Result::is_ok);
    if let Some(Err(error)) = errors.into_iter().next().filter(|_| responses.is_empty()) {
        return Err(error);
    }
    Ok(responses
        .into_iter()
        .flatten()
        .filter_map(|last| last.saved)
        .map(|saved| now().saturating_sub(saved.0))
        .min())
}

/// `running` is `None` for manifests.
pub fn items(settings: &Settings<'_>, running: Option<&RunningGroup>) -> Vec<Item> {
    let status = running.ok_or(NOT_RUNNING).and_then(|it| it.status.as_ref().ok_or(OUTDATED));
    let mut local = settings.group.members.iter().flat_map(|member| &member.local);
    let items = [
        Some(health(settings, running)),
        running.map(secrets),
        settings.owners.is_some().then(|| pinned_keys(status)),
        local.all(|it| it.vault.is_some()).then(|| plain_keys(status, running)),
        Some(image(settings, running)),
        running.zip(settings.oldest_backup()).map(|(running, oldest)| backups(running, oldest)),
    ];
    items.into_iter().flatten().collect()
}

fn health(settings: &Settings<'_>, running: Option<&RunningGroup>) -> Item {
    let Some(RunningGroup { status: Some(status), checks, .. }) = running else {
        return Id::Health.unknown(running.map_or(NOT_RUNNING, |_| OUTDATED));
    };
    let kinds = [ConditionType::Ready].into_iter().chain(Role::declared(settings.group).map(Role::condition));
    let conditions = kinds.filter_map(|kind| match kind.among(&status.conditions) {
        Some(found) if found.status == "True" => None,
        found => {
            Some(format!("{} is not True: {}", kind.as_ref(), found.map_or("missing", |it| &it.message)))
        }
    });
    let outdated =
        status.members.iter().filter(|it| it.settings.is_some_and(|it| it != SettingsState::Updated));
    let outdated = outdated.map(|member| format!("{} does not run the current settings yet", member.name));
    let causes =
        igra_status::causes(checks.iter().flatten().map(|(name, found)| (name.as_str(), found.as_slice())));
    let warnings = causes.iter().map(ToString::to_string);
    match (Vec::from_iter(conditions.chain(outdated).chain(warnings)).join("; "), checks) {
        (troubles, _) if !troubles.is_empty() => {
            Id::Health.unmet(troubles, "look up the cause in docs/runbook.md#start-here")
        }
        (_, Err(error)) => Id::Health.unknown(in_words(error)),
        (_, Ok(_)) => Id::Health.met("all local members and companions work"),
    }
}

fn secrets(running: &RunningGroup) -> Item {
    match running.missing_secrets.as_deref() {
        Ok([]) => Id::Secrets.met("all Secrets of the group exist"),
        Ok(missing) => Id::Secrets.unmet(
            format!("a pod cannot restart, because these Secrets are missing: {}", missing.join(", ")),
            "see docs/runbook.md#a-secret-is-missing",
        ),
        Err(error) => Id::Secrets.warning(in_words(error), "run this command with the Role igra-founder"),
    }
}

fn pinned_keys(status: Result<&SignerGroupStatus, &str>) -> Item {
    as_condition(Id::PinnedKeys, ConditionType::OwnersRequired, status, "run igra policy pin")
}

fn plain_keys(status: Result<&SignerGroupStatus, &str>, running: Option<&RunningGroup>) -> Item {
    let fix = "run igra keys wrap: see docs/guides/wrap-keys-with-vault.md";
    match running.map(|it| it.plain_copies.as_deref()) {
        Some(Ok([copy, ..])) => Id::PlainKeys.unmet(
            format!("the Secret {copy} has unwrapped keys"),
            "delete it if it is a copy, or run igra keys wrap",
        ),
        Some(Err(error)) => Id::PlainKeys.unknown(in_words(error)),
        Some(Ok([])) | None => as_condition(Id::PlainKeys, ConditionType::KeysWrapped, status, fix),
    }
}

fn as_condition(id: Id, kind: ConditionType, status: Result<&SignerGroupStatus, &str>, fix: &str) -> Item {
    match status.map(|status| kind.among(&status.conditions)) {
        Ok(Some(Condition { status, message, .. })) if status == "True" => id.met(message),
        Ok(Some(Condition { status, message, .. })) if status == "False" => id.unmet(message, fix),
        Ok(Some(Condition { message, .. })) => id.unknown(message),
        Ok(None) => id.unknown(format!("the operator reports no condition {}", kind.as_ref())),
        Err(why) => id.unknown(why),
    }
}

fn image(settings: &Settings<'_>, running: Option<&RunningGroup>) -> Item {
    let mut members = running.iter().flat_map(|it| &it.status).flat_map(|status| &status.members);
    if let Some(member) = members.find(|it| it.findings().contains(&Finding::OtherImage)) {
        return Id::Image.unmet(
            format!("{} {}", member.name, Finding::OtherImage),
            "find out who changed the image, because it can read the member's keys. Then delete the pod",
        );
    }
    let images = match (running.map(|it| &it.images), &settings.group.image) {
        (Some(Ok(images)), _) => images.as_slice(),
        (None, Some(declared)) => std::slice::from_ref(declared),
        (Some(Err(error)), _) => {
            return Id::Image.unknown(format!("could not read the pods: {}", in_words(error)));
        }
        (None, None) => return Id::Image.unknown(NOT_RUNNING),
    };
    // The operator never pulls an image of igra.dev.
    match images.iter().find(|image| !image.contains("@sha256:") && !image.starts_with("igra.dev/")) {
        None => Id::Image.met("nobody can replace the signer's image in a registry"),
        Some(image) => Id::Image.warning(
            format!("anyone who can push to {image} gets the keys at the next restart"),
            "name the image by its digest, in the chart's value signerImage or in spec.image",
        ),
    }
}

/// `oldest` is the age in seconds that the newest backup may have.
fn backups(running: &RunningGroup, oldest: u64) -> Item {
    let fix = "see docs/runbook.md#backups-are-old";
    let old = |age: &u64| format!("the last backup is {} old", duration(*age));
    match (&running.backup_age, &running.age_in_bucket) {
        (Err(error), _) => Id::Backups.unknown(format!("could not ask a member: {}", in_words(error))),
        (Ok(None), _) => Id::Backups.unmet(
            "no backup has succeeded yet",
            "the first one begins within a minute after a member is ready, and igra status shows why it fails",
        ),
        (Ok(Some(age)), _) | (_, Ok(Some(age))) if *age > oldest => Id::Backups.unmet(old(age), fix),
        (_, Ok(Some(age))) => Id::Backups.met(format!("{}, and is intact", old(age))),
        (_, Ok(None)) => Id::Backups.unmet("the bucket no longer has a backup", fix),
        (_, Err(error)) if error.is::<Damaged>() => Id::Backups.unmet(in_words(error), fix),
        (Ok(Some(age)), Err(error)) => Id::Backups.warning(
            format!("{}, but could not be read: {}", old(age), in_words(error)),
            "run this command where the bucket is reachable, with its settings in --bucket-env",
        ),
    }
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;
    use igra_crds::{GroupPolicySpec, checklist::ItemStatus, convert::group_of};
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn each_item_of_a_running_group_can_fail_or_be_unknown() {
        type Change = fn(&mut RunningGroup);
        let cases: [(Change, &[(Id, ItemStatus)]); 24] = [
            (|it| it.age_in_bucket = Ok(None), &[(Id::Backups, ItemStatus::Unmet)]),
            (|it| it.age_in_bucket = Ok(Some(2 * 3_600)), &[(Id::Backups, ItemStatus::Unmet)]),
            (|it| it.age_in_bucket = Err(anyhow!("no route")), &[(Id::Backups, ItemStatus::Warning)]),
            (|it| it.missing_secrets = Ok(vec!["tls".to_owned()]), &[(Id::Secrets, ItemStatus::Unmet)]),
            (|it| it.missing_secrets = Err(anyhow!("forbidden")), &[(Id::Secrets, ItemStatus::Warning)]),
            (|it| it.plain_copies = Ok(vec!["old".to_owned()]), &[(Id::PlainKeys, ItemStatus::Unmet)]),
            (|_| {}, &[]),
            (|it| condition(it, 0, "False"), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| condition(it, 1, "False"), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| condition(it, 2, "False"), &[(Id::PlainKeys, ItemStatus::Unmet)]),
            (|it| condition(it, 2, "Unknown"), &[(Id::PlainKeys, ItemStatus::Unknown)]),
            (
                |it| it.status.as_mut().unwrap().members[0].settings = Some(SettingsState::Outdated),
                &[(Id::Health, ItemStatus::Unmet)],
            ),
            (|it| check(it, Finding::KeyNotWrapped), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| check(it, Finding::Frozen), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| check(it, Finding::PolicyUnconfirmed), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| check(it, Finding::Timelock { until: igra_core::UnixSeconds(5) }), &[]),
            (|it| it.checks = Err(anyhow!("forbidden")), &[(Id::Health, ItemStatus::Unknown)]),
            (
                |it| it.status = None,
                &[(Id::Health, ItemStatus::Unknown), (Id::PlainKeys, ItemStatus::Unknown)],
            ),
            (
                |it| it.images.as_mut().unwrap().push("signer:0.3".to_owned()),
                &[(Id::Image, ItemStatus::Warning)],
            ),
            (
                |it| it.status.as_mut().unwrap().members[0].findings = vec![json!(Finding::OtherImage)],
                &[(Id::Image, ItemStatus::Unmet)],
            ),
            (|it| it.images = Err(anyhow!("forbidden")), &[(Id::Image, ItemStatus::Unknown)]),
            (|it| it.backup_age = Ok(Some(2 * 3_600)), &[(Id::Backups, ItemStatus::Unmet)]),
            (|it| it.backup_age = Ok(None), &[(Id::Backups, ItemStatus::Unmet)]),
            (|it| it.backup_age = Err(anyhow!("no token")), &[(Id::Backups, ItemStatus::Unknown)]),
        ];
        let (group, policy) = (group(), GroupPolicySpec::default());
        let wallet = group_of(&group.spec).unwrap();
        let settings = Settings::new(&group.spec, &wallet, &policy);
        for (number, (change, expected)) in cases.into_iter().enumerate() {
            let mut running = healthy();
            change(&mut running);

            let items = items(&settings, Some(&running)).into_iter().map(|item| (item.id, item.status));

            let open = items.filter(|(_, status)| *status != ItemStatus::Met);
            assert_eq!(Vec::from_iter(open), expected, "case {number}");
        }
    }

    fn group() -> SignerGroup {
        let mut group: Value =
            serde_yaml::from_str(include_str!("../../../../manifests/samples/group.yaml")).unwrap();
        group["spec"]["backup"] = json!({"to": "s3://backups"});
        for member in group["spec"]["members"].as_array_mut().unwrap() {
            member["local"]["vault"] =
                json!({"address": "https://vault", "ca": "PEM", "role": "a", "key": "a"});
        }
        serde_json::from_value(group).unwrap()
    }

    fn healthy() -> RunningGroup {
        let conditions = ["Ready", "BackupReady", "KeysWrapped"].map(|kind| {
            json!({"type": kind, "status": "True", "reason": "", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"})
        });
        let status = json!({"conditions": conditions, "members": [{"name": "alpha", "ready": true}]});
        RunningGroup {
            status: serde_json::from_value(status).unwrap(),
            checks: Ok(Vec::new()),
            images: Ok(vec!["signer@sha256:00".to_owned()]),
            backup_age: Ok(Some(3_700)),
            age_in_bucket: Ok(Some(3_700)),
            missing_secrets: Ok(Vec::new()),
            plain_copies: Ok(Vec::new()),
        }
    }

    fn check(running: &mut RunningGroup, finding: Finding) {
        running.checks = Ok(vec![("alpha".to_owned(), vec![finding])]);
    }

    fn condition(running: &mut RunningGroup, at: usize, status: &str) {
        status.clone_into(&mut running.status.as_mut().unwrap().conditions[at].status);
    }
}
