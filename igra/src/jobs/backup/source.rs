//! Finds the resources and the members of the group to back up: in a cluster, or in files and at URLs.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use igra_crds::{GroupPolicy, SignerGroup, convert::group_of};
use igra_group::Group;
use kube::{Resource, ResourceExt, api::DynamicObject};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use crate::{
    cluster::Cluster,
    connect::{Signer, urls::CompanionUrlFlags},
    keys::Credentials,
    policy::{Document, file, group_file},
};

/// The group's manifests and the members' URLs, for a backup without the cluster.
pub struct SourceFiles {
    pub config: Option<PathBuf>,
    pub policy: Option<PathBuf>,
    pub urls: CompanionUrlFlags,
}

pub struct BackupSource {
    pub name: String,
    pub wallet: Group,
    pub manifest: Value,
    pub policy: Value,
    pub signers: Vec<Signer>,
}

impl SourceFiles {
    pub fn policy_file(&self) -> Option<Vec<u8>> {
        igra_config::limits::read_enough(self.policy.as_ref()?).ok()
    }

    /// `None` without `--config`.
    pub async fn source(&self) -> Result<Option<BackupSource>> {
        let urls = self.urls.resolve()?;
        let Some(config) = &self.config else {
            ensure!(
                !urls.are_given(),
                "--url needs the group's manifest or a member's config.yaml: add --config"
            );
            return Ok(None);
        };
        let (group, wallet) = group_file::as_resource(config)?;
        let name = group.metadata.name.clone();
        let name = name.with_context(|| format!("{} has no metadata.name", config.display()))?;
        let (manifest, policy) = match group_file::manifests(config)?.is_empty() {
            true => (
                json!(group),
                of_member(&self.policy.clone().map_or_else(|| group_file::policy_of(config), Ok)?)?,
            ),
            false => {
                let policy = self.policy.as_ref().unwrap_or(config);
                (
                    in_file::<SignerGroup>(config, &name)?,
                    in_file::<GroupPolicy>(policy, &group.spec.policy_ref.name)?,
                )
            }
        };
        let token = urls.access().and_then(|access| access.backup_token());
        let signers = urls.signers(&token.map_or_else(|| urls.token(), |token| Ok(Some(token)))?).await;
        for (at, Signer { member, .. }) in signers.iter().enumerate() {
            ensure!(
                group.spec.members.iter().any(|it| it.name == *member),
                "{member} is not the name of a member of {name}: pass each URL as --url NAME=URL"
            );
            ensure!(signers[..at].iter().all(|it| it.member != *member), "--url names {member} twice");
        }
        // With fewer members, the backup would claim to have cancels that only the others know.
        for local in group.spec.members.iter().filter(|it| it.local.is_some()).map(|it| &it.name) {
            ensure!(
                signers.iter().any(|it| it.member == *local),
                "a local member is missing: add --url {local}=URL"
            );
        }
        let made = urls.access().and_then(|access| fs::metadata(access.folder).ok()?.modified().ok());
        let signers = signers.into_iter().map(|signer| signer.with_token_of(made)).collect();
        Ok(Some(BackupSource { name, wallet, manifest, policy, signers }))
    }
}

impl BackupSource {
    pub async fn in_cluster(
        cluster: &Cluster,
        group: &SignerGroup,
        token_file: Option<&Path>,
    ) -> Result<Self> {
        let wallet =
            group_of(&group.spec).context("the SignerGroup is not valid: run `igra status` for details")?;
        let (token, made) = match token_file {
            _ if group.spec.api.tokens_secret_ref.is_none() => (Zeroizing::default(), None),
            None => {
                let access = Credentials::to(group, wallet.id())?;
                (access.backup_token().map_or_else(|| access.token(), Ok)?, None)
            }
            Some(file) => {
                let text = fs::read_to_string(file).map(Zeroizing::new);
                let text = text.with_context(|| format!("could not read {}", file.display()))?;
                (Zeroizing::new(text.trim().to_owned()), fs::metadata(file)?.modified().ok())
            }
        };
        let local = group.spec.members.iter().filter(|member| member.local.is_some());
        Ok(Self {
            name: group.name_any(),
            wallet,
            manifest: fetch::<SignerGroup>(cluster, &group.name_any()).await?,
            policy: fetch::<GroupPolicy>(cluster, &group.spec.policy_ref.name).await?,
            signers: local
                .map(|it| Signer::of(cluster, group, &it.name, &token).with_token_of(made))
                .collect(),
        })
    }
}

/// A signer's own policy file, once it has been found valid.
fn of_member(file: &Path) -> Result<Value> {
    let (content, yaml) = file::read_yaml(file)?;
    Document::parse(file, &content, yaml.clone())?;
    Ok(serde_json::to_value(yaml)?)
}

fn in_file<K: Resource<DynamicType = ()>>(file: &Path, name: &str) -> Result<Value> {
    let (kind, manifests) = (K::kind(&()), group_file::manifests(file)?);
    let found = manifests.into_iter().find(|it| it["kind"] == *kind && it["metadata"]["name"] == name);
    let found = found.with_context(|| format!("{} does not contain the {kind} {name}", file.display()))?;
    let found =
        serde_yaml::from_value(found).with_context(|| format!("{} is not a valid {kind}", file.display()))?;
    Ok(portable::<K>(found))
}

async fn fetch<K: Resource<DynamicType = ()>>(cluster: &Cluster, name: &str) -> Result<Value> {
    let found = cluster.untyped::<K>().get(name).await;
    found.map(portable::<K>).with_context(|| format!("could not read the {} {name}", K::kind(&())))
}

/// A resource without its status, and without what ties it to this cluster.
fn portable<K: Resource<DynamicType = ()>>(mut found: DynamicObject) -> Value {
    let is_kept = |key: &String| !key.starts_with("igra.dev/") && !key.starts_with("kubectl.kubernetes.io/");
    found.annotations_mut().retain(|key, _| is_kept(key));
    let metadata =
        json!({"name": found.name_any(), "labels": found.labels(), "annotations": found.annotations()});
    json!({"apiVersion": K::api_version(&()), "kind": K::kind(&()), "metadata": metadata, "spec": found.data["spec"]})
}
