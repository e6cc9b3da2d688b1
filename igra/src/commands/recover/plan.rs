//! Plans a recovery from a backup and the arguments. Nothing here changes the cluster.

use std::{collections::BTreeMap, path::Path};

use anyhow::{Context, Result, anyhow, bail, ensure};
use igra_config::{PolicyFile, SignedPolicy, VaultSettings, text::plural};
use igra_crds::{
    GroupPolicy, SignerGroup, SignerGroupSpec,
    convert::{group_of, local_nodes, rules_as_signed, signed_policy},
};
use igra_group::Digest;
use igra_status::kubectl;
use kube::{Api, ResourceExt, api::ListParams};
use serde_json::{Value, json};

use super::keys::KeyBackups;
use crate::{
    backup::{BackupLocation, Damaged, Saved, layout},
    cluster::{Cluster, SuspensionAnnotation, as_applied},
    keys::vault,
    policy::{Document, check_for, confirmation::show, describe, unknown_field},
    terminal::{lines_as_text, time},
};

pub const NO_BACKUP: &str = "found no backup. Set --from to the location that you passed to `igra backup --to`. If you have \
                             none from before the loss, see docs/runbook.md#after-a-loss-or-restore-of-all-pvcs";

pub struct Plan {
    pub saved: Saved,
    /// The name of the token with which the backup was made.
    made_by: String,
    pub group: SignerGroup,
    pub signed: Option<SignedPolicy>,
    /// The policies in the backup and in `--policy` that the same owners signed before that one.
    pub older: Vec<SignedPolicy>,
    /// The policy in `older` with which the timelock restarts.
    pub previous: Option<SignedPolicy>,
    rules: PolicyFile,
    /// The resources that the cluster lacks.
    pub new_group: Option<Value>,
    pub new_policy: Option<Value>,
}

/// The newest backup, or the named one. An older one is never taken unasked, because it may lack cancels.
pub async fn choose(
    place: &BackupLocation,
    named: Option<&str>,
    keys: &KeyBackups,
) -> Result<(Saved, String)> {
    let names = layout::names(place).await?;
    for (at, name) in names.iter().enumerate().filter(|(_, name)| named.is_none_or(|named| named == *name)) {
        match (Saved::read(place, name, keys.address(), &keys.members()).await, names.get(at + 1)) {
            (Ok(Some(found)), _) => return Ok(found),
            (Ok(None), _) => {}
            (Err(error), Some(older)) if error.is::<Damaged>() => {
                bail!("{error}. To use the previous backup, add --at {older}")
            }
            (Err(error), _) => return Err(error),
        }
    }
    match named.zip(names.first()) {
        Some((named, newest)) => {
            bail!("{place} has no finished backup {named}; its newest directory is {newest}")
        }
        None => Err(anyhow!("{place} has no backup").context(NO_BACKUP)),
    }
}

impl Plan {
    /// Resources that the cluster has already stay as they are.
    pub async fn make(
        (saved, made_by): (Saved, String),
        cluster: &Cluster,
        patch: Option<&Value>,
        policy_file: Option<&Path>,
        awaited: Option<Digest>,
    ) -> Result<Self> {
        let mut group = saved.group.clone();
        patch.into_iter().for_each(|patch| json_patch::merge(&mut group["spec"], patch));
        let found = cluster.groups().get_opt(group["metadata"]["name"].as_str().unwrap_or_default()).await?;
        let new_group = found.is_none().then(|| as_applied(group)).transpose()?.map(suspended);
        let group = found.map_or_else(|| serde_path_to_error::deserialize(json!(new_group)), Ok);
        let group: SignerGroup = group.map_err(|error| anyhow!("the SignerGroup is not valid: {error}"))?;
        patch.into_iter().try_for_each(|patch| check_patch(&group, patch, &cluster.namespace))?;
        let wallet = group_of(&group.spec).context("the SignerGroup is not valid")?;
        ensure!(
            wallet.id() == saved.about.group_id,
            "the backup is of the wallet {}, but the group in namespace {} has or would get the wallet {}",
            saved.about.address,
            cluster.namespace,
            wallet.wallet().address()
        );

        check_alone(cluster, &saved.about.address).await?;

        let (name, mut policy) = (&group.spec.policy_ref.name, saved.policy.clone());
        if policy["kind"].is_null() {
            ensure!(
                policy_file.is_some(),
                "this group ran without Kubernetes: pass its rules as a GroupPolicy with --policy"
            );
            policy = json!(GroupPolicy::new(name, Default::default()));
        }
        policy["metadata"]["name"] = json!(name);
        if let Some(file) = policy_file {
            let Document::Resource { yaml, .. } = Document::read(file)? else {
                bail!("{} is not a GroupPolicy", file.display())
            };
            policy["spec"] = json!(yaml["spec"]);
        }
        let (found, wanted) =
            (cluster.policies().get_opt(name).await?, serde_json::from_value::<GroupPolicy>(policy.clone())?);
        let named = signed_in(&policy);
        if let Some((file, found)) = policy_file.zip(found.as_ref()) {
            // Git, or the person during an earlier run, has applied the policy that follows the named one.
            let is_awaited = signed_in(&json!(found)).zip(named.as_ref()).is_some_and(|(found, named)| {
                let is_followed = saved.about.policies.iter().any(|it| it.hash == found.hash());
                precedes(named, &found) && awaited.map_or(is_followed, |hash| hash == found.hash())
            });
            ensure!(
                is_awaited || found.spec == wanted.spec,
                "a different GroupPolicy {name} already exists: omit --policy if the existing policy is \
                 newer, or run {}. If Flux or Argo CD created the GroupPolicy, suspend its \
                 reconciliation first",
                crate::policy::file::apply_command(file)?
            );
        }
        let (new_policy, policy) =
            (found.is_none().then(|| as_applied(policy)).transpose()?, found.unwrap_or(wanted));
        let (rules, signed) = (rules_of(&policy)?, signed_policy(&policy.spec).transpose()?);
        if let Some(signed) = &signed {
            check_for(signed, &group).context("pass the owners' newest policy with --policy")?;
        }
        let files = saved.about.previous_policies.iter().filter_map(|file| stored(file));
        let mut older = Vec::from_iter(named.into_iter().chain(signed_in(&saved.policy)).chain(files));
        older.retain(|old| {
            signed.as_ref().is_some_and(|new| precedes(old, new)) && check_for(old, &group).is_ok()
        });
        Ok(Self { saved, made_by, group, signed, older, previous: None, rules, new_group, new_policy })
    }

    /// Gives the members of a new group the `local.vault` that fits their Secrets. An existing group must have it.
    pub fn declare_vault(&mut self, wanted: &BTreeMap<String, Option<VaultSettings>>) -> Result<()> {
        for (at, member) in self.group.spec.members.iter().enumerate() {
            let Some((local, settings)) = member.local.as_ref().zip(wanted.get(&member.name)) else {
                continue;
            };
            match &mut self.new_group {
                Some(group) => {
                    json_patch::merge(&mut group["spec"]["members"][at]["local"], &json!({"vault": settings}))
                }
                // Unwrapped keys start with any settings.
                None => ensure!(
                    settings.is_none() || vault::is_declared(local, settings.as_ref()),
                    "the group already exists, and `local.vault` of {} differs from --vault. First set it to {}",
                    member.name,
                    json!(settings)
                ),
            }
        }
        Ok(())
    }

    /// Also starts these members, which a person had suspended before the backup.
    pub fn resume(&mut self, members: &[String]) {
        let Some(group) = &mut self.new_group else { return };
        let marked = &mut group["metadata"]["annotations"][SuspensionAnnotation::RECOVERING.0];
        let all = marked
            .as_str()
            .unwrap_or_default()
            .split_terminator(',')
            .chain(members.iter().map(String::as_str));
        *marked = json!(Vec::from_iter(all).join(","));
    }

    /// Shows what the person agrees to. The policy may have been tightened since the backup.
    pub fn show(&self) {
        let (Saved { about, history, .. }, by) = (&self.saved, &self.made_by);
        let nodes = local_nodes(&self.group.spec).flat_map(|(_, nodes)| nodes.iter().map(String::as_str));
        let nodes = Vec::from_iter(std::collections::BTreeSet::from_iter(nodes)).join(", ");
        let say = |line: &str| eprintln!("{}", lines_as_text(&line.replace('\n', " ")));
        let (address, made, events) = (&about.address, time(about.time), history.summary.events);
        say(&format!("The backup of {address} was created at {made} with the token {by:?}."));
        let payments = plural(events, "payment", "payments");
        say(&format!("It contains {payments}. The members will query {nodes} for later payments."));
        for stop in &about.stops {
            say(&format!("{} has {}. This will be in force again.", stop.by, stop.ruling.says));
        }
        for (member, why) in &about.halts {
            say(&format!("{member} was halted, and the recovery will not restore that halt: {why}"));
        }
        if history.summary.moved {
            say("The group has moved to its successor, and makes no payments.");
        }
        if about.before_move {
            say("The backup predates the move, so the members will be halted.");
        }
        say("The policy:");
        for line in describe::limits(&self.rules) {
            say(&format!("  {}", line.trim_start()));
        }
        self.signed.iter().for_each(show);
        if let Some(previous) = &self.previous {
            say(&format!(
                "Its timelock restarts. Until it ends, a payment must also satisfy {}.",
                describe::name(previous)
            ));
        }
    }
}

fn signed_in(policy: &Value) -> Option<SignedPolicy> {
    SignedPolicy::parse("".as_ref(), policy["spec"]["signed"].as_str()?.as_bytes()).ok()
}

fn stored(file: &str) -> Option<SignedPolicy> {
    SignedPolicy::stored("".as_ref(), file).ok()
}

fn precedes(old: &SignedPolicy, new: &SignedPolicy) -> bool {
    old.binding().owners == new.binding().owners && old.binding().serial < new.binding().serial
}

/// Somebody may have edited a signed policy before the backup, and the person must not take that edit for the owners'.
fn rules_of(policy: &GroupPolicy) -> Result<PolicyFile> {
    rules_as_signed(&policy.spec)
        .map_err(|it| anyhow!("the GroupPolicy cannot be used: {it}. Pass the correct policy with --policy"))
}

/// Fails if the group does not have all that the patch says.
fn check_patch(group: &SignerGroup, patch: &Value, namespace: &str) -> Result<()> {
    let mut spec = json!(group.spec);
    json_patch::merge(&mut spec, patch);
    let wanted: SignerGroupSpec = serde_json::from_value(spec).context("--patch")?;
    if let Some(field) = unknown_field(&serde_yaml::to_value(patch)?, &serde_yaml::to_value(&wanted)?) {
        bail!("--patch: a SignerGroup has no field spec{field}");
    }
    // Only a group that is there has a uid. A new one differs by the members that it suspends.
    ensure!(
        group.metadata.uid.is_none() || json!(wanted) == json!(group.spec),
        "the group already exists with different settings. First patch it ({}): {}",
        kubectl::UNLESS_IN_GIT,
        kubectl::patch("signergroup", &group.name_any(), namespace, &json!({"spec": patch}))
    );
    Ok(())
}

/// The operator would refuse a second group with these keys, but only after they were copied. It also has the last word
/// if this person may not list all groups.
async fn check_alone(cluster: &Cluster, address: &str) -> Result<()> {
    let all = Api::<SignerGroup>::all(cluster.groups().into_client()).list(&ListParams::default()).await;
    let has_wallet =
        |it: &SignerGroup| it.status.as_ref().and_then(|it| it.address.as_deref()) == Some(address);
    let namespaces = all.into_iter().flatten().filter(has_wallet).filter_map(|it| it.namespace());
    match Vec::from_iter(namespaces).as_slice() {
        all @ [other, ..] if !all.contains(&cluster.namespace) => {
            bail!(
                "the group already exists in namespace {other}: add --namespace {other}, or delete it there"
            )
        }
        _ => Ok(()),
    }
}

/// The group with all local members suspended, so that they can start one after another. A member that a person had
/// suspended gets no annotation, and stays suspended.
fn suspended(mut group: Value) -> Value {
    let mut names = Vec::new();
    for member in group["spec"]["members"]
        .as_array_mut()
        .into_iter()
        .flatten()
        .filter(|it| it["local"].is_object() && it["local"]["suspend"] != true)
    {
        member["local"]["suspend"] = true.into();
        names.extend(member["name"].as_str().map(str::to_owned));
    }
    let metadata = json!({"annotations": {SuspensionAnnotation::RECOVERING.0: names.join(",")}});
    json_patch::merge(
        &mut group,
        &json!({"metadata": metadata, "spec": {"suspend": false, "paused": false}}),
    );
    group
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_is_refused_if_it_would_have_no_effect() {
        let sample = include_str!("../../../../manifests/samples/group.yaml");
        let mut group: SignerGroup = serde_yaml::from_str(sample).unwrap();
        group.metadata.uid = Some("there".to_owned());
        let refusal =
            |patch| check_patch(&group, &patch, "till").err().map(|it| it.to_string()).unwrap_or_default();

        assert!(
            refusal(json!({"kaspanode": {"endpoints": ["grpc://a:1"]}})).contains("no field spec.kaspanode")
        );
        assert!(
            refusal(json!({"kaspaNode": {"endpoints": ["grpc://a:1"]}}))
                .contains("kubectl patch signergroup treasury -n till --field-manager=igra")
        );
        assert_eq!(refusal(json!({"threshold": group.spec.threshold})), "");
    }

    #[test]
    fn rules_that_differ_from_the_signed_text_are_not_shown_as_the_owners() {
        let edited = include_str!("../../../../releases/0.1-third/resources/policy.yaml");
        let mut policy: GroupPolicy = serde_yaml::from_str(edited).unwrap();
        assert!(rules_of(&policy).is_ok());

        policy.spec.signed =
            Some(include_str!("../../../../releases/0.1-third/owners/signed-policy.yaml").to_owned());

        let error = rules_of(&policy).unwrap_err().to_string();
        assert!(error.contains("the owners signed other rules") && error.contains("--policy"), "{error}");
    }

    #[tokio::test]
    async fn vault_is_declared_in_a_new_group_and_must_match_in_an_existing_one() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../releases/formats/0.1-third/backup-1");
        let keys = KeyBackups::find(folder.as_ref(), "till").unwrap();
        let (saved, made_by) =
            choose(&BackupLocation::open(folder, "till").unwrap(), None, &keys).await.unwrap();
        let rules = rules_of(&serde_json::from_value(saved.policy.clone()).unwrap()).unwrap();
        let (group, new_group) =
            (serde_json::from_value(saved.group.clone()).unwrap(), Some(saved.group.clone()));
        let mut plan = Plan {
            saved,
            made_by,
            group,
            signed: None,
            older: Vec::new(),
            previous: None,
            rules,
            new_group,
            new_policy: None,
        };
        let settings = VaultSettings::new("https://127.0.0.1", "ca", "role", "key");
        let [with, without] =
            [Some(settings.clone()), None].map(|it| BTreeMap::from([("beta".to_owned(), it)]));

        plan.declare_vault(&with).unwrap();
        assert_eq!(json!(plan.new_group)["spec"]["members"][1]["local"]["vault"], json!(settings));
        plan.declare_vault(&without).unwrap();
        assert_eq!(plan.new_group.take().unwrap(), plan.saved.group);

        assert!(plan.declare_vault(&with).is_err() && plan.declare_vault(&without).is_ok());
    }

    #[tokio::test]
    async fn the_frozen_backup_of_the_present_format_and_of_each_earlier_one_opens() {
        let backups: [&str; crate::backup::saved::DIFFERENTIAL as usize] =
            ["0.1-third/backup-1", "0.5/backup-2"];
        for (backup, format) in backups.into_iter().zip(1..) {
            let folder = format!("{}/../releases/formats/{backup}", env!("CARGO_MANIFEST_DIR"));
            let keys = KeyBackups::find(folder.as_ref(), "till").unwrap();

            let (saved, by) =
                choose(&BackupLocation::open(&folder, "till").unwrap(), None, &keys).await.unwrap();

            assert_eq!(saved.about.format, format);
            let group: SignerGroup = serde_json::from_value(suspended(saved.group)).unwrap();
            assert_eq!(group_of(&group.spec).unwrap().id(), saved.about.group_id);
            assert!(SuspensionAnnotation::RECOVERING.has(&group, "gamma") && by == "owner");
            let paid = "3a47de358c102faff1cd63945a44945b9574c7b463fe818ae3a863d2cb5ba0da".parse().unwrap();
            assert_eq!(saved.history.ended_among(&[paid].into()).unwrap().len(), 1);
        }
    }
}
