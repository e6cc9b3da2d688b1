//! The items that only a running group shows in full.

use anyhow::{Context, Result};
use futures::future::{join_all, try_join_all};
use igra_api::{CheckStatus, HealthCheck, routes};
use igra_config::health::OWNERS;
use igra_crds::{
    ConditionType, MemberStatus, SettingsState, SignerGroup, SignerGroupStatus, convert::policy::seconds,
    role::Role,
};
use k8s_openapi::{api::core::v1::Pod, apimachinery::pkg::apis::meta::v1::Condition};
use kube::ResourceExt;

use super::{
    item::{Id, Item},
    settings::Settings,
};
use crate::{
    cluster::{Cluster, operator::Stored},
    connect::{ClusterGroup, port_forward},
    keys::member,
    terminal::{Progress, duration, in_words, now},
};

const NOT_RUNNING: &str = "only a running group shows this";
const OUTDATED: &str = "the operator is not running, or has not processed the latest change";
/// The age at which the alert `IgraBackupOld` fires.
const OLD_BACKUP_SECONDS: u64 = 16 * 3_600;
/// The default of `spec.backup.every`.
const BACKUP_SECONDS: u64 = 3_600;
/// A large backup takes a while.
const BACKUP_TAKES_SECONDS: u64 = 1_800;

/// What the cluster and the members say. Each error makes an item unknown.
pub struct RunningGroup {
    /// `None` if it is out of date.
    status: Option<SignerGroupStatus>,
    /// The health checks of each member that the status calls ready. The status learns of a halt only seconds later.
    checks: Result<Vec<(String, Vec<HealthCheck>)>>,
    images: Result<Vec<String>>,
    /// In seconds. `None` if there was no backup.
    backup_age: Result<Option<u64>>,
    /// The Secrets that hold a member's keys unwrapped, as far as this person may list them.
    plain_copies: Result<Vec<String>>,
}

impl RunningGroup {
    pub async fn read(cluster: &Cluster, group: &SignerGroup) -> Self {
        let (stored, checks, images, backup_age, plain_copies) = tokio::join!(
            Stored::of(cluster, group),
            checks(cluster, group),
            images(cluster, group),
            backup_age(cluster, group),
            plain_copies(cluster, group)
        );
        if let Stored::Unchecked(_) = stored {
            stored.trouble().iter().for_each(|trouble| Progress::new().warn(trouble));
        }
        let status = group.status.clone().filter(|_| !stored.is_outdated());
        Self { status, checks, images, backup_age, plain_copies }
    }
}

async fn checks(cluster: &Cluster, group: &SignerGroup) -> Result<Vec<(String, Vec<HealthCheck>)>> {
    let ready = group.status.iter().flat_map(|status| &status.members).filter(|member| member.ready);
    try_join_all(ready.map(async |member| {
        let (name, health) = (&member.name, port_forward::health(cluster, group, &member.name).await);
        Ok((name.clone(), health.with_context(|| format!("could not ask {name}"))?.checks))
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
pub fn items(settings: &Settings<'_>, running: Option<&RunningGroup>) -> [Item; 5] {
    let status = running.ok_or(NOT_RUNNING).and_then(|it| it.status.as_ref().ok_or(OUTDATED));
    [
        health(settings, running),
        pinned_keys(settings, status),
        plain_keys(settings, status, running),
        image(settings, running),
        backups(settings, running),
    ]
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
    let warnings = checks.iter().flatten().flat_map(|(member, checks)| {
        let troubles = checks.iter().filter(|check| check.status != CheckStatus::Pass && !is_timelock(check));
        troubles.map(move |HealthCheck { name, message, .. }| format!("{member}: {name}: {message}"))
    });
    match (Vec::from_iter(conditions.chain(outdated).chain(warnings)).join("; "), checks) {
        (troubles, _) if !troubles.is_empty() => {
            Id::Health.unmet(troubles, "look up the cause in docs/runbook.md#start-here")
        }
        (_, Err(error)) => Id::Health.unknown(in_words(error)),
        (_, Ok(_)) => Id::Health.met("all local members and companions work"),
    }
}

/// Every change of a signed policy causes this warning, and waiting is the only safe way to end it.
fn is_timelock(check: &HealthCheck) -> bool {
    check.name == OWNERS && check.status == CheckStatus::Warn
}

fn pinned_keys(settings: &Settings<'_>, status: Result<&SignerGroupStatus, &str>) -> Item {
    let fix = "have the owners sign the policy, and run igra policy pin";
    match settings.signed() {
        None => Id::PinnedKeys.unmet("the members accept a policy without signatures", fix),
        Some(_) => as_condition(Id::PinnedKeys, ConditionType::OwnersRequired, status, fix),
    }
}

fn plain_keys(
    settings: &Settings<'_>,
    status: Result<&SignerGroupStatus, &str>,
    running: Option<&RunningGroup>,
) -> Item {
    let fix = "run igra keys wrap: see docs/guides/wrap-keys-with-vault.md. If you guard every etcd backup like the \
               keys, pass --accept plain-keys";
    let plain =
        settings.group.members.iter().filter(|it| it.local.as_ref().is_some_and(|it| it.vault.is_none()));
    match Vec::from_iter(plain.map(|member| member.name.as_str())).join(", ") {
        names if names.is_empty() => match running.map(|it| it.plain_copies.as_deref()) {
            Some(Ok([copy, ..])) => Id::PlainKeys.unmet(
                format!("the Secret {copy} has unwrapped keys"),
                "delete it if it is a copy, or run igra keys wrap",
            ),
            Some(Err(error)) => Id::PlainKeys.unknown(in_words(error)),
            Some(Ok([])) | None => as_condition(Id::PlainKeys, ConditionType::KeysWrapped, status, fix),
        },
        names => Id::PlainKeys.unmet(format!("Secrets and etcd backups contain the keys of {names}"), fix),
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
    if let Some(member) =
        members.find(|it| it.message.iter().any(|it| it.contains(MemberStatus::OTHER_IMAGE)))
    {
        return Id::Image.unmet(
            format!("{} {}", member.name, MemberStatus::OTHER_IMAGE),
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
        Some(image) => Id::Image.unmet(
            format!("anyone who can push to {image} gets the keys at the next restart"),
            "name the image by its digest, in the chart's value signerImage or in spec.image",
        ),
    }
}

fn backups(settings: &Settings<'_>, running: Option<&RunningGroup>) -> Item {
    let Some(declared) = &settings.group.backup else {
        return Id::Backups.unmet(
            "no backups are declared, and without one a recovered group cannot tell which requests it has paid",
            "set spec.backup: see docs/guides/back-up-and-recover.md. If a CronJob makes them, pass --accept backups",
        );
    };
    let oldest = declared.every.as_deref().and_then(seconds).unwrap_or(BACKUP_SECONDS) + BACKUP_TAKES_SECONDS;
    if oldest > OLD_BACKUP_SECONDS {
        return Id::Backups.unmet("the backups are too rare", "set spec.backup.every to a few hours at most");
    }
    let fix = "see docs/runbook.md#backups-are-old";
    let old = |age: u64| format!("the last backup is {} old", duration(age));
    match running.map(|it| &it.backup_age) {
        Some(Ok(Some(age))) if *age <= oldest => Id::Backups.met(old(*age)),
        Some(Ok(Some(age))) => Id::Backups.unmet(old(*age), fix),
        Some(Ok(None)) => Id::Backups.unmet(
            "no backup has succeeded yet",
            "the first one begins within a minute after a member is ready, and igra status shows why it fails",
        ),
        Some(Err(error)) => Id::Backups.unknown(format!("could not ask a member: {}", in_words(error))),
        None => Id::Backups.met(format!("backups go to {}", declared.to)),
    }
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;
    use igra_crds::{GroupPolicySpec, convert::group_of};
    use serde_json::{Map, Value, json};

    use super::{super::item::ItemStatus, *};

    #[test]
    fn each_item_of_a_running_group_can_fail_or_be_unknown() {
        type Change = fn(&mut RunningGroup);
        let cases: [(Change, &[(Id, ItemStatus)]); 19] = [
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
            (|it| check(it, "certificate", CheckStatus::Warn), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| check(it, "alarm", CheckStatus::Fail), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| check(it, OWNERS, CheckStatus::Fail), &[(Id::Health, ItemStatus::Unmet)]),
            (|it| check(it, OWNERS, CheckStatus::Warn), &[]),
            (|it| it.checks = Err(anyhow!("forbidden")), &[(Id::Health, ItemStatus::Unknown)]),
            (
                |it| it.status = None,
                &[(Id::Health, ItemStatus::Unknown), (Id::PlainKeys, ItemStatus::Unknown)],
            ),
            (
                |it| it.images.as_mut().unwrap().push("signer:0.3".to_owned()),
                &[(Id::Image, ItemStatus::Unmet)],
            ),
            (
                |it| {
                    it.status.as_mut().unwrap().members[0].message =
                        Some(MemberStatus::OTHER_IMAGE.to_owned())
                },
                &[(Id::Image, ItemStatus::Unmet)],
            ),
            (|it| it.images = Err(anyhow!("forbidden")), &[(Id::Image, ItemStatus::Unknown)]),
            (|it| it.backup_age = Ok(Some(2 * 3_600)), &[(Id::Backups, ItemStatus::Unmet)]),
            (|it| it.backup_age = Ok(None), &[(Id::Backups, ItemStatus::Unmet)]),
            (|it| it.backup_age = Err(anyhow!("no token")), &[(Id::Backups, ItemStatus::Unknown)]),
        ];
        let (group, policy) = (group(), GroupPolicySpec::default());
        let wallet = group_of(&group.spec).unwrap();
        let settings = Settings { name: "treasury", group: &group.spec, wallet: &wallet, policy: &policy };
        for (number, (change, expected)) in cases.into_iter().enumerate() {
            let mut running = healthy();
            change(&mut running);

            let items = items(&settings, Some(&running)).map(|item| (item.id, item.status));

            let open =
                items.into_iter().filter(|(id, status)| *status != ItemStatus::Met && *id != Id::PinnedKeys);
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
            plain_copies: Ok(Vec::new()),
        }
    }

    fn check(running: &mut RunningGroup, name: &str, status: CheckStatus) {
        let check = HealthCheck::new(name.to_owned(), status, String::new(), Map::new(), 0);
        running.checks = Ok(vec![("alpha".to_owned(), vec![check])]);
    }

    fn condition(running: &mut RunningGroup, at: usize, status: &str) {
        status.clone_into(&mut running.status.as_mut().unwrap().conditions[at].status);
    }
}
