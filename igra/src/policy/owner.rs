//! Signs a policy without a further command, if this person is the group's only owner.

use std::{path::Path, thread::sleep, time::Duration};

use anyhow::{Result, ensure};
use igra_config::{ApproverScheme, SignedPolicy};
use igra_keys::ApproverKey;

use super::record::Record;
use crate::{
    keys::{Credentials, personal},
    terminal::now,
};

pub struct SoleOwner {
    name: String,
    key: ApproverKey,
    record: Record,
}

impl SoleOwner {
    /// `None` unless this is the last policy that the person has signed. Anybody who can edit the file could otherwise
    /// put an older one there, and have its rules signed again unseen.
    pub fn of_last(policy: &SignedPolicy) -> Result<Option<Self>> {
        let file = Credentials::owner_key_for(policy.binding().group);
        let is_theirs = |file: &_| policy.owners().keys.len() == 1 && Record::beside(file).ends_with(policy);
        let Some(file) = file.filter(|file| is_theirs(file.as_path())) else { return Ok(None) };
        Ok(Self::with(personal::read(&file, ApproverScheme::Schnorr)?, &file, policy))
    }

    /// `None` if the key from this file is not that of an owner.
    pub fn with(key: ApproverKey, file: &Path, policy: &SignedPolicy) -> Option<Self> {
        let owner = policy.owners().keys.iter().find(|owner| owner.public_key == key.public_key())?;
        Some(Self { name: owner.name.clone(), key, record: Record::beside(file) })
    }

    pub fn sign(&self, policy: &mut SignedPolicy) -> Result<()> {
        Ok(policy.add(&self.name, &self.key.sign(&policy.hash().0))?)
    }

    /// Call this once the policy is saved.
    pub fn remember(&self, policy: &SignedPolicy) {
        self.record.add(policy);
    }
}

/// A serial is a time in seconds, so the second of two quick changes waits.
pub fn serial_after(earlier: &SignedPolicy) -> Result<u64> {
    if now() == earlier.binding().serial {
        sleep(Duration::from_secs(1));
    }
    ensure!(
        now() > earlier.binding().serial,
        "the last policy is dated in the future, so members would reject this one: check this machine's clock"
    );
    Ok(now())
}
