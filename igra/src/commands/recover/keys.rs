//! Finds the backups of a lost group's keys, and checks that they fit the group and its policy.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use igra_config::VaultSettings;
use igra_crds::SignerGroup;
use igra_group::{Digest, Group, Network, TransportId};
use igra_keys::Backup;
use igra_status::kubectl;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt;

use crate::{
    cluster::Cluster,
    connect::hosts,
    keys::{
        Passphrase, Wrapping,
        certificate::{self, Certificate},
        key_files, member,
        vault::Names,
    },
    policy::group_file,
};

/// The backups of the keys are kept offline, so they decide which group it is.
pub struct KeyBackups {
    folder: PathBuf,
    backups: Vec<Backup>,
    /// The group as the person's own manifest has it.
    described: Option<Group>,
}

/// The members whose keys are at hand, and the Secrets that the cluster lacks for them.
#[derive(Default)]
pub struct Restored {
    pub members: Vec<String>,
    pub secrets: Vec<Secret>,
    /// The `local.vault` that the flags ask for, by member.
    pub vault: BTreeMap<String, Option<VaultSettings>>,
    /// The name of the TLS Secret and its saved certificate, if the cluster lacks it.
    pub certificate: Option<(String, Certificate)>,
    /// The commands that delete Secrets whose keys predate the owners, if current key backups can replace them.
    deletions: Vec<String>,
}

impl Restored {
    /// Its advice stops members, so call it only when nothing else can prevent the recovery.
    pub fn check_has_no_old_secrets(&self) -> Result<()> {
        ensure!(
            self.deletions.is_empty(),
            "some Secrets predate the owners, but your key backups of those members are current. In the cluster \
             that you recover into, run `{}`, and then this command again",
            self.deletions.join(" && ")
        );
        Ok(())
    }
}

impl KeyBackups {
    /// For a group whose Secrets were made without `igra`, and are in the cluster again.
    pub fn described_by(manifest: &Path) -> Result<Self> {
        ensure!(
            !manifest.with_file_name("backup.json").exists(),
            "{} is part of a backup, so it cannot prove that the backup is genuine: pass your own manifest \
             with --config",
            manifest.display()
        );
        let described = Some(group_file::read(manifest)?.0);
        Ok(Self { folder: manifest.to_owned(), backups: Vec::new(), described })
    }

    pub fn find(folder: &Path, group: &str) -> Result<Self> {
        let advice = "pass the directory with the key backups as --keys. If the Secrets are in the cluster, pass \
             your SignerGroup manifest with --config instead";
        let files =
            folder.read_dir().with_context(|| format!("could not read {}: {advice}", folder.display()))?;
        let mut backups = Vec::<Backup>::new();
        for file in files {
            let (file, prefix) = (file?.path(), format!("{group}-"));
            let member =
                file.file_name().and_then(|name| name.to_str()?.strip_prefix(&prefix)?.strip_suffix(".yaml"));
            if member.is_none_or(|name| member::member_name(name).is_err()) {
                continue;
            }
            match Backup::read(&file) {
                // `igra init` and `igra move` write manifests with such names, perhaps into this folder.
                Err(_) if group_file::manifests(&file).is_ok_and(|found| !found.is_empty()) => {}
                backup => backups.push(backup?),
            }
        }
        for name in folder.read_dir()?.flatten().filter_map(|entry| entry.file_name().into_string().ok()) {
            if member::member_name(&name).is_err() || backups.iter().any(|it| it.member == name) {
                continue;
            }
            let Some(secrets) = key_files::read(folder, &name)? else { continue };
            // This backup is never written, and the recovery takes the network from the SignerGroup.
            backups.push(Backup::new(group, &name, Network::Mainnet, &secrets, None)?);
        }
        ensure!(
            !backups.is_empty(),
            "{} has no file {group}-MEMBER.yaml or MEMBER/signing.key: {advice}",
            folder.display()
        );
        Ok(Self { folder: folder.to_owned(), backups, described: None })
    }

    pub fn address(&self) -> Option<&str> {
        self.backups.iter().find_map(|backup| Some(backup.wallet.as_ref()?.address.as_str()))
    }

    /// The transport ids of all members that the backups name.
    pub fn members(&self) -> Vec<TransportId> {
        let others = self
            .backups
            .iter()
            .flat_map(|it| &it.wallet)
            .flat_map(|it| &it.members)
            .map(|it| &it.transport_id);
        others
            .chain(self.backups.iter().map(|it| &it.transport_id))
            .filter_map(|id| id.parse().ok())
            .chain(self.described.iter().flat_map(Group::members).map(|member| member.transport))
            .collect()
    }

    /// Opens the keys, and changes nothing. `owners` are those of the policy.
    pub async fn open(
        &self,
        cluster: &Cluster,
        group: &SignerGroup,
        owners: Option<Digest>,
        passphrase: &Passphrase,
        wrapping: &Wrapping,
    ) -> Result<Restored> {
        let (mut restored, group_name) = (Restored::default(), group.name_any());
        for (member, local) in group.spec.members.iter().filter_map(|it| Some((it, it.local.as_ref()?))) {
            let (name, secret) = (&member.name, &local.key_secret_ref.name);
            let names = Names { namespace: &cluster.namespace, group: &group_name, member: name };
            let has_its_keys =
                |it: &Backup| it.public_key == member.public_key && it.transport_id == member.transport_id;
            let backup = self.backups.iter().find(|it| it.member == *name);
            let mut pin_in_secret = None;
            if let Some(found) = member::find(cluster, secret).await? {
                let fits = found.public_key.as_ref().is_none_or(|key| *key == member.public_key);
                ensure!(fits, "the Secret {secret} already exists, but its keys are not the keys of {name}");
                // The Secret of another program does not show its owners. The signer checks them at its start.
                let pin = found.public_key.as_ref().map_or(owners, |_| found.owners);
                let is_old = pin.is_none() && owners.is_some();
                // An old Secret is replaced or refused, so its wrapping does not matter.
                if found.public_key.is_some() && !is_old {
                    found.check_wrapping(wrapping, names)?;
                    wrapping.check_is_decided(name, found.vault.is_some() && local.vault.is_none())?;
                }
                // The Secret may be the last copy, unless the key backup opens.
                if let Some(backup) = backup.filter(|it| is_old && has_its_keys(it))
                    && member::open(backup, passphrase)?.signing().owners() == owners
                {
                    restored.deletions.push(deletion(secret, names));
                } else {
                    pin_in_secret = Some(pin);
                }
            }
            let (pin, copy) = match (pin_in_secret, backup) {
                (None, None) => continue,
                (Some(pin), _) => (pin, format!("the Secret {secret}")),
                (None, Some(backup)) => {
                    let shown = format!("the key backup of {name} in {}", self.folder.display());
                    ensure!(
                        has_its_keys(backup),
                        "{shown} does not match that member's keys in the SignerGroup"
                    );
                    let vault = wrapping.choose(names, backup.wrapped || local.vault.is_some())?;
                    let opened = member::open(backup, passphrase).with_context(|| shown.clone())?;
                    let password = member::password(cluster, local).await;
                    let password = password
                        .with_context(|| format!("first create the Secret with a password for {name}"))?;
                    let password = password.as_deref().map(String::as_str);
                    restored
                        .secrets
                        .push(member::secret(secret, backup, &opened, password, vault.as_ref()).await?);
                    (opened.signing().owners(), shown)
                }
            };
            ensure!(
                pin.is_some() || owners.is_none(),
                "the policy has owners, but {copy} predates them. With --keys, pass the key backups that `igra policy \
                 pin` or `igra init` wrote last. If those are lost, pass an unsigned policy with --policy, which \
                 recovers the group without owners"
            );
            ensure!(
                pin == owners,
                "{copy} and the policy have different owners. Use the newest key backups, and \
                 pass the newest policy with --policy"
            );
            restored.members.push(name.clone());
            if wrapping.vault.is_some() || wrapping.without_vault {
                restored.vault.insert(name.clone(), wrapping.choose(names, false)?);
            }
        }
        if let Some(name) = certificate::missing(cluster, group).await? {
            let hosts = hosts::all(group, &cluster.namespace);
            let mut saved = self
                .backups
                .iter()
                .filter(|it| it.has_certificate())
                .map(|it| Certificate::saved_in(it, passphrase, &hosts));
            restored.certificate = saved.find_map(|it| it.ok().flatten()).map(|saved| (name, saved));
        }
        wrapping.check_serves(restored.members.len())?;
        ensure!(
            !restored.members.is_empty(),
            "neither {} nor the Secrets in namespace {} have the keys of a member of this backup",
            self.folder.display(),
            cluster.namespace
        );
        Ok(restored)
    }
}

/// The commands that delete a member's Secret, and the pod that would keep its old key.
fn deletion(secret: &str, Names { namespace, group, member }: Names<'_>) -> String {
    let confirm =
        kubectl::annotate("secret", secret, namespace, &format!("igra.dev/confirm-delete={secret}"));
    format!(
        "{confirm} && kubectl delete secret/{secret} pod/{group}-{member}-0 -n {namespace} --ignore-not-found"
    )
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    const GROUP: &str = include_str!("../../../../manifests/samples/group.yaml");
    const POLICY: &str = include_str!("../../../../manifests/samples/policy.yaml");

    #[test]
    fn a_manifest_may_have_other_resources_but_must_not_come_from_the_backup() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("all.yaml");
        fs::write(&file, format!("{POLICY}---\n{GROUP}")).unwrap();
        assert_eq!(KeyBackups::described_by(&file).unwrap().members().len(), 3);

        fs::write(folder.path().join("backup.json"), "{}").unwrap();

        assert!(KeyBackups::described_by(&file).err().unwrap().to_string().contains("part of a backup"));
    }

    #[test]
    fn key_files_stand_in_for_a_member_that_has_no_key_backup() {
        let folder = tempfile::tempdir().unwrap();
        let [alpha, stale, beta] = [(); 3].map(|()| igra_keys::MemberSecrets::generate(Network::Simnet));
        let backup = Backup::new("till", "alpha", Network::Simnet, &alpha, None).unwrap();
        backup.write_new(&folder.path().join("till-alpha.yaml")).unwrap();
        stale.write_new(&folder.path().join("alpha")).unwrap();
        beta.write_new(&folder.path().join("beta")).unwrap();

        let found = KeyBackups::find(folder.path(), "till").unwrap();

        assert_eq!(found.members(), [alpha.transport_id(), beta.transport_id()]);
    }

    #[test]
    fn manifests_among_the_backups_are_skipped_and_a_damaged_backup_is_not() {
        let folder = tempfile::tempdir().unwrap();
        let error = || format!("{:#}", KeyBackups::find(folder.path(), "till").err().unwrap());
        fs::write(folder.path().join("till-move.yaml"), POLICY).unwrap();
        assert!(error().contains("has no file till-MEMBER.yaml"), "{}", error());

        fs::write(folder.path().join("till-alpha.yaml"), "member: [").unwrap();

        assert!(error().contains("till-alpha.yaml"), "{}", error());
    }
}
