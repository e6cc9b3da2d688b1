//! Makes the creator of a mainnet group its one owner. The owner's key lies beside the key backups, under their passphrase.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use igra_config::{ApproverScheme, Owners, SignedPolicy};
use igra_crds::checklist::Id;
use igra_keys::{ApproverKey, Backup, Secret};
use serde_json::json;
use zeroize::Zeroizing;

use super::Init;
use crate::{
    keys::{Credentials, KeyLocations, member, secret_name},
    policy::owner::SoleOwner,
    terminal::Progress,
};

impl Init {
    /// A key is pinned to its owners when it is created, so keys that exist without this owner cannot get one here.
    pub(super) fn may_own(&self) -> bool {
        let has_keys =
            |name: &String| self.backup.join(format!("{}.yaml", secret_name(&self.name, name))).exists();
        self.is_production()
            && self.old.is_none()
            && self.entry.is_empty()
            && !self.accept.contains(&Id::Owners)
            && (self.owners_file().exists() || !self.members.iter().any(has_keys))
    }

    /// The passphrase of the key backups, if it also encrypts the creator's own keys.
    pub(super) fn passphrase_of_keys(&self, places: &KeyLocations<'_>) -> Result<Option<Zeroizing<String>>> {
        if !self.is_production() || self.members.is_empty() {
            return Ok(None);
        }
        let Some(file) = self.members.iter().map(|name| places.backup(name)).find(|file| file.exists())
        else {
            return self.passphrase.for_new(self.network());
        };
        let backup = Backup::read(&file)?;
        member::open(&backup, &self.passphrase).with_context(|| file.display().to_string())?;
        self.passphrase.for_existing(&backup)
    }

    /// Creates the owner's key and the owners file, unless an earlier run has.
    pub(super) async fn make_owner(
        &self,
        places: &KeyLocations<'_>,
        passphrase: Option<&str>,
        progress: &Progress,
    ) -> Result<Owners> {
        // If the key backups were moved away, a second key with the same name could later overwrite the real one.
        for name in &self.members {
            places.check(name).await?;
        }
        let (key, file) = (self.owner_key(), self.owners_file());
        if !file.exists() && !key.exists() {
            fs::create_dir_all(&self.backup)
                .with_context(|| format!("could not create {}", self.backup.display()))?;
            Secret::generate(self.network()).write_with(&key, passphrase)?;
        }
        let unusable =
            || format!("{} is not an owner's key for this group: choose another --backup", key.display());
        let secret = Secret::read_with(&key, passphrase).with_context(unusable)?;
        let public_key =
            ApproverKey::from_secret(ApproverScheme::Schnorr, &secret, "the owner's key")?.public_key();
        if !file.exists() {
            crate::file::replace(&file, serde_yaml::to_string(&self.sole_owner(&public_key)?)?.as_bytes())?;
        }
        let owners = Owners::load(&file)?;
        let is_listed = owners.keys.iter().any(|owner| owner.public_key == public_key);
        ensure!(is_listed && secret.network() == Some(self.network()), unusable());
        progress.done(format!("your key as the group's owner, in {}", key.display()));
        Ok(owners)
    }

    pub(super) fn sole_owner(&self, public_key: &str) -> Result<Owners> {
        let owner = json!({"name": self.approver_name(), "scheme": "schnorr", "publicKey": public_key});
        Ok(serde_json::from_value(json!({"threshold": 1, "keys": [owner]}))?)
    }

    /// Leaves the policy of other owners unsigned.
    pub(super) fn sign_as_creator(
        &self,
        mut policy: SignedPolicy,
        access: &Credentials,
    ) -> Result<SignedPolicy> {
        if self.is_creator_owner {
            let file = access.keep_owner_key(&self.owner_key())?;
            let owner = SoleOwner::with(access.open(&file)?, &file, &policy);
            let owner =
                owner.with_context(|| format!("{} is not the key of the group's owner", file.display()))?;
            owner.sign(&mut policy)?;
            owner.remember(&policy);
        }
        Ok(policy)
    }

    fn owner_key(&self) -> PathBuf {
        self.backup.join(format!("{}.owner.key", self.name))
    }

    fn owners_file(&self) -> PathBuf {
        self.backup.join(format!("{}.owners.yaml", self.name))
    }
}
