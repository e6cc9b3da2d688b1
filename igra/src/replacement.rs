//! Replaces a member's Secret with a new one from its key backup, to change the pin or the wrapping of its keys.
//!
//! The key backup is written before the Secret is deleted, so a key is never in only one place that is about to go. Each
//! step looks at what is there, so a command can be run again after any interruption.

mod login;

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use igra_config::VaultSettings;
use igra_crds::{ConditionType, LocalMember, MemberSpec, SignerGroup, convert::group_of};
use igra_group::Digest;
use igra_keys::{Backup, MemberSecrets};
use k8s_openapi::api::core::v1::{Pod, Secret};
use kube::{ResourceExt, api::ListParams};
use serde_json::json;

pub use self::login::LoginCheck;
use crate::{
    cluster::{Cluster, Suspension, SuspensionAnnotation},
    connect::PodExec,
    keys::{
        Passphrase, Wrapping, key_files,
        member::{self, Found},
        secret_name,
        vault::{self, Names},
    },
    policy::local_members,
    terminal::Progress,
};

pub struct SecretReplacement<'a> {
    pub name: &'a str,
    pub local: &'a LocalMember,
    pub pod: PodExec,
    pub secret: String,
    pub found: Option<Found>,
    pub vault: Option<VaultSettings>,
    cluster: &'a Cluster,
    group: &'a SignerGroup,
    file: PathBuf,
    /// The directory from which the keys came, until `file` is written.
    key_files: Option<PathBuf>,
    backup: Backup,
    pin_in_backup: Option<Digest>,
    secrets: MemberSecrets,
}

/// The local members with these names, or all of them if there are no names.
pub async fn choose<'a>(
    cluster: &Cluster,
    group: &'a SignerGroup,
    names: &[String],
    progress: &Progress,
) -> Result<Vec<(&'a MemberSpec, &'a LocalMember)>> {
    let (chosen, others): (Vec<_>, Vec<_>) = (local_members(cluster, group, progress).await?.into_iter())
        .partition(|(member, _)| names.is_empty() || names.contains(&member.name));
    for name in names {
        ensure!(chosen.iter().any(|(member, _)| member.name == *name), "this cluster runs no member {name}");
    }
    for (MemberSpec { name, .. }, _) in others {
        ensure!(
            !SuspensionAnnotation::REPLACING.has(group, name),
            "{name} is suspended while its key is being pinned, wrapped or unwrapped: wait until its key \
             holder has finished that command"
        );
    }
    Ok(chosen)
}

/// Fails if the operator would not start a member again.
pub fn check_operator(group: &SignerGroup) -> Result<()> {
    let status = group.status.clone().unwrap_or_default();
    for kind in [ConditionType::Valid, ConditionType::Synced] {
        let found =
            kind.among(&status.conditions).context("the operator has not reconciled the group yet")?;
        ensure!(
            found.status == "True",
            "the operator would not be able to restart the members: {}",
            found.message
        );
    }
    Ok(())
}

impl<'a> SecretReplacement<'a> {
    /// Opens the member's key backup in this folder, and changes nothing.
    pub async fn open(
        cluster: &'a Cluster,
        group: &'a SignerGroup,
        (member, local): (&'a MemberSpec, &'a LocalMember),
        folder: &Path,
        passphrase: &Passphrase,
        wrapping: &Wrapping,
    ) -> Result<Self> {
        let (name, secret) = (member.name.as_str(), secret_name(&group.name_any(), &member.name));
        // Otherwise the old Secret would stay in the namespace, and an editor could name it again.
        ensure!(
            local.key_secret_ref.name == secret,
            "the keySecretRef of {name} must name the Secret {secret}"
        );
        let file = folder.join(format!("{secret}.yaml"));
        let key_files = if file.exists() { None } else { key_files::read(folder, name)? };
        let backup = match &key_files {
            Some(secrets) => key_files::backup(group, name, secrets, passphrase)?,
            None => Backup::read(&file).with_context(|| {
                format!(
                    "specify with --backup the directory that has the key backups, or the key files of \
                     `igra-signer keygen` in a subdirectory {name}. For your own member alone, add --member"
                )
            })?,
        };
        let key_files = key_files.map(|_| folder.join(name));
        ensure!(
            (&backup.public_key, &backup.transport_id) == (&member.public_key, &member.transport_id),
            "the keys in {} are not the keys of the member {name}",
            key_files.as_ref().unwrap_or(&file).display()
        );
        let found = match member::find(cluster, &secret).await? {
            Some(Found { public_key: None, .. }) => Some(key_files::inspect(cluster, local, &backup).await?),
            found => found,
        };
        ensure!(
            found.as_ref().is_none_or(|found| found.public_key.as_ref() == Some(&backup.public_key)),
            "igra did not create the Secret {secret} from this key backup, and will not replace it"
        );
        let uses_vault = backup.wrapped || local.vault.is_some() || found.iter().any(|it| it.vault.is_some());
        let vault = wrapping.choose(
            Names { namespace: &cluster.namespace, group: &group.name_any(), member: name },
            uses_vault,
        )?;
        vault.iter().try_for_each(|settings| vault::check_is_own(settings, name, &group.spec.members))?;
        let secrets = member::open(&backup, passphrase).with_context(|| file.display().to_string())?;
        let (pod, pin_in_backup) = (PodExec::new(cluster, group, name), secrets.signing().owners());
        Ok(Self {
            name,
            local,
            pod,
            secret,
            found,
            vault,
            cluster,
            group,
            file,
            key_files,
            backup,
            pin_in_backup,
            secrets,
        })
    }

    pub fn pinned(self, owners: Digest) -> Self {
        Self { secrets: self.secrets.pinned(owners), ..self }
    }

    pub fn pin(&self) -> Option<Digest> {
        self.secrets.signing().owners()
    }

    pub fn public_key(&self) -> &str {
        &self.backup.public_key
    }

    /// Whether the Secret and `local.vault` need no change.
    pub fn is_current(&self) -> bool {
        let vault = self.vault.as_ref();
        vault::is_declared(self.local, vault)
            && self.found.iter().any(|found| found.owners == self.pin() && found.is_wrapped_with(vault))
    }

    /// Whether an earlier run has stopped the member, and not started it again.
    pub fn was_interrupted(&self) -> bool {
        SuspensionAnnotation::REPLACING.has(self.group, self.name)
    }

    pub fn is_suspended(&self) -> bool {
        self.group.spec.suspend || self.local.suspend && !self.was_interrupted()
    }

    /// Whether a quorum is ready besides this member. Members in other clusters count as ready.
    pub async fn others_pay(&self) -> Result<bool> {
        let mut ready = 0;
        for other in self.group.spec.members.iter().filter(|other| other.name != self.name) {
            let is_ready = other.local.is_none()
                || PodExec::new(self.cluster, self.group, &other.name).is_ready().await? == Some(true);
            ready += u8::from(is_ready);
        }
        Ok(group_of(&self.group.spec).is_some_and(|wallet| ready >= wallet.quorum().get()))
    }

    /// Builds the new Secret, and changes nothing. The later steps do not need Vault.
    pub async fn new_secret(&self, login: &LoginCheck) -> Result<Secret> {
        if let Some(vault) = &self.vault {
            login.run(self.cluster, &format!("{}-{}", self.group.name_any(), self.name), vault).await?;
        }
        let password = member::password(self.cluster, self.local).await?;
        let password = password.as_deref().map(String::as_str);
        member::secret(&self.secret, &self.backup, &self.secrets, password, self.vault.as_ref()).await
    }

    /// Stops the member, gives it the new Secret, and starts it. Without a Secret, it only finishes an earlier run.
    pub async fn apply(
        &mut self,
        secret: Option<&Secret>,
        passphrase: &Passphrase,
        timeout: Duration,
        progress: &Progress,
    ) -> Result<()> {
        if secret.is_some() {
            let api = &self.group.spec.api;
            let mounted = api.tokens_secret_ref.iter().chain(&api.tls_secret_ref).map(|it| it.name.clone());
            let missing = self.cluster.missing_secrets(mounted).await?.join(" and ");
            ensure!(
                missing.is_empty(),
                "{} could not start again without the Secret {missing}: see docs/runbook.md#a-secret-is-missing",
                self.name
            );
        }
        self.update_backup(passphrase, progress)?;
        if secret.is_none() && !self.was_interrupted() {
            return Ok(());
        }
        let mut suspension =
            Suspension::of(self.cluster, self.group, self.name, SuspensionAnnotation::REPLACING);
        if !vault::is_declared(self.local, self.vault.as_ref()) {
            suspension = suspension.changing(json!({"vault": self.vault}));
        }
        // A kubelet caches an immutable Secret for as long as any of its pods names it, also as a pull secret.
        let unused = async || {
            // An apply from Git may end the suspension at any time.
            if !self.is_suspended() {
                suspension.set(true).await?;
            }
            let pod = user_of(self.cluster, &self.secret).await?;
            anyhow::Ok(
                pod.map(|pod| format!("the pod {pod}, which references the Secret {}, to stop", self.secret)),
            )
        };
        if let Some(secret) = secret {
            progress.wait(timeout, &unused).await?;
            member::delete(self.cluster, &self.secret).await?;
            member::create(self.cluster, secret).await?;
        }
        progress.wait(timeout, &unused).await?;
        suspension.set(false).await
    }

    fn update_backup(&mut self, passphrase: &Passphrase, progress: &Progress) -> Result<()> {
        if let Some(folder) = self.key_files.take() {
            self.backup.write_new(&self.file)?;
            progress.warn(format!(
                "the new key backup {} replaces the key files in {}. Store it offline, and then delete \
                 every copy of those files",
                self.file.display(),
                folder.display()
            ));
        }
        if self.pin() != self.pin_in_backup {
            let passphrase = passphrase.for_existing(&self.backup)?;
            let passphrase = passphrase.as_deref().map(String::as_str);
            self.backup = Backup::read(&self.file)?.replace_keys(&self.secrets, passphrase, &self.file)?;
            progress.done(format!("the key backup {} is pinned to the owners", self.file.display()));
        }
        Ok(self.backup.set_wrapped(self.vault.is_some(), &self.file)?)
    }
}

/// The name of a pod that names this Secret in any field.
async fn user_of(cluster: &Cluster, secret: &str) -> Result<Option<String>> {
    let pods = cluster.api::<Pod>().list(&ListParams::default()).await.context("could not list the pods")?;
    let quoted = json!(secret).to_string();
    Ok(pods.iter().find(|pod| json!(pod.spec).to_string().contains(&quoted)).map(Pod::name_any))
}
