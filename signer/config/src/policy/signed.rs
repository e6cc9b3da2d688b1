//! Defines `signed-policy.yaml`: the text of a policy, its owners, and their signatures.
//!
//! Owners sign the exact bytes of the text. So a later version that writes policies differently breaks no signature.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use igra_group::{Digest, Group, GroupId, tagged_hash};
use serde::{Deserialize, Serialize};

use super::{fail, no_doubles, reserve};
use crate::{Approver, ConfigError, Owners, PolicyFile, Problem, PublicKey, SharedSettings, load};

/// The file beside the policy that a member with owners reads in its place.
pub const SIGNED_POLICY_FILE: &str = "signed-policy.yaml";

const TEXT_TAG: &str = "igra.dev 2026 signed policy v1";
const WRITABLE: &str = "a policy has only keys that YAML can write";

/// A policy with the signatures that its owners have given so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedPolicy {
    form: Form,
    binding: Binding,
}

/// The fields of the signed text besides its rules. They prevent a replay in another group, or after a later policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Binding {
    /// The id of the group.
    pub group: GroupId,
    /// The settings that all members share.
    pub settings: SharedSettings,
    /// The hash of the owners.
    pub owners: Digest,
    /// The time of the first signature, in seconds since 1970. A member accepts a new policy only with a higher serial.
    pub serial: u64,
    /// For the public key of each member, the Kaspa nodes that it may use.
    pub nodes: BTreeMap<String, BTreeSet<String>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Form {
    text: String,
    owners: Owners,
    signatures: Vec<Signature>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Signature {
    owner: String,
    signature: String,
}

impl SignedPolicy {
    /// A policy that nobody has signed yet.
    ///
    /// # Panics
    /// If the binding names other owners.
    pub fn new(binding: Binding, rules: &PolicyFile, owners: Owners) -> Self {
        assert_eq!(binding.owners, owners.hash(), "a policy names the owners that sign it");
        let mut text = mapping(&binding);
        text.extend(mapping(rules));
        let text = serde_yaml::to_string(&text).expect(WRITABLE);
        Self { form: Form { text, owners, signatures: Vec::new() }, binding }
    }

    pub fn load(file: &Path) -> Result<Self, ConfigError> {
        Self::parse(file, &load::bytes(file)?)
    }

    /// Checks the form of the content, and that each signature in it is valid. There may be too few of them, and the
    /// rules are not read yet. The path is only for errors.
    pub fn parse(file: &Path, content: &[u8]) -> Result<Self, ConfigError> {
        let form: Form = load::yaml(file, content)?;
        load::decode(&file.join("text"), form.text.as_bytes())?;
        Self::of_form(file, form)
    }

    /// Like [`Self::parse`], for a policy that a member has accepted and stored. No limit applies to its size.
    pub fn stored(name: &Path, content: &str) -> Result<Self, ConfigError> {
        Self::of_form(name, load::yaml_of(name, content)?)
    }

    fn of_form(file: &Path, form: Form) -> Result<Self, ConfigError> {
        let binding = load::yaml_of(&file.join("text"), &form.text)?;
        let signed = Self { form, binding };
        signed.check().map_err(|problem| Problem { file: file.to_owned(), ..problem })?;
        Ok(signed)
    }

    pub fn to_yaml(&self) -> String {
        serde_yaml::to_string(&self.form).expect(WRITABLE)
    }

    /// The hash of the text. Owners sign it, and an administrator confirms it.
    pub fn hash(&self) -> Digest {
        Digest(tagged_hash(TEXT_TAG, self.form.text.as_bytes()))
    }

    /// The group, the settings and the time for which it is signed.
    pub fn binding(&self) -> &Binding {
        &self.binding
    }

    /// The people who may sign it.
    pub fn owners(&self) -> &Owners {
        &self.form.owners
    }

    pub fn signed_by(&self) -> Vec<String> {
        self.form.signatures.iter().map(|signature| signature.owner.clone()).collect()
    }

    /// How many more owners must sign.
    pub fn lacks(&self) -> usize {
        usize::from(self.form.owners.threshold).saturating_sub(self.form.signatures.len())
    }

    /// Adds an owner's signature of [`Self::hash`], in place of an earlier one.
    pub fn add(&mut self, owner: &str, signature: &[u8; 64]) -> Result<(), Problem> {
        let signature = Signature { owner: owner.to_owned(), signature: hex::encode(signature) };
        self.verify(&signature)?;
        self.form.signatures.retain(|other| other.owner != owner);
        self.form.signatures.push(signature);
        Ok(())
    }

    /// Reads the rules. This fails if they have a field that only a later version knows.
    pub fn rules(&self, file: &Path) -> Result<PolicyFile, ConfigError> {
        let file = file.join("text");
        let mut text: serde_yaml::Mapping = load::yaml_of(&file, &self.form.text)?;
        mapping(&self.binding).keys().for_each(|key| drop(text.remove(key)));
        let rules = PolicyFile::of_text(&file, &serde_yaml::to_string(&text).expect(WRITABLE))?;
        let SharedSettings { network, address, .. } = &self.binding.settings;
        rules
            .check_at(*network, address)
            .and_then(|()| reserve::check_refill_key(&rules, "policy owner", &self.form.owners.keys))
            .map_err(|problem| Problem { file: file.clone(), ..problem })?;
        match rules.sources.iter().find(|source| source.trusts_ingress()) {
            Some(source) => {
                let what = format!(
                    "{} has trustIngress, so a token alone could authorise a payment: list approvers instead",
                    source.name
                );
                Err(Problem::at(&file, "sources", what).into())
            }
            None => Ok(rules),
        }
    }

    /// Checks that the policy is valid for a member of this group, whose key is pinned to the owners with the hash
    /// `pin`. The problem's file is empty.
    pub fn check_for(&self, group: &Group, pin: Digest) -> Result<(), Problem> {
        let (Binding { group: id, settings, owners, .. }, threshold) =
            (&self.binding, self.form.owners.threshold);
        if *owners != pin {
            return fail(
                "owners",
                format!("the owners have the hash {owners}, but the member's key is pinned to {pin}"),
            );
        }
        if self.lacks() > 0 {
            let given = self.form.signatures.len();
            return fail(
                "signatures",
                format!("{threshold} owners must sign the policy, but only {given} signed"),
            );
        }
        if *id != group.id() {
            return fail(
                "text.group",
                format!("the policy is for the group {id}, but this group is {}", group.id()),
            );
        }
        if *settings != SharedSettings::of(group) {
            let what = "the owners signed the policy for different transport ids, quorum, depths, dust or \
                        predecessor: undo the change to these settings, or have the owners sign a policy for \
                        the new settings";
            return fail("text.settings", what);
        }
        Ok(())
    }

    fn check(&self) -> Result<(), Problem> {
        let Form { text: _, owners, signatures } = &self.form;
        owners.check().map_err(|problem| Problem { key: format!("owners.{}", problem.key), ..problem })?;
        if self.binding.owners != owners.hash() {
            return fail("owners", "these are not the owners that the signed text names");
        }
        no_doubles("signatures", signatures.iter().map(|signature| &signature.owner))?;
        signatures.iter().try_for_each(|signature| self.verify(signature))
    }

    fn verify(&self, Signature { owner, signature }: &Signature) -> Result<(), Problem> {
        let is_owner = |known: &&Approver| known.name == *owner;
        let Some(key) = self.form.owners.keys.iter().find(is_owner).and_then(PublicKey::of) else {
            return fail("signatures", format!("{owner:?} is not an owner"));
        };
        let mut bytes = [0; 64];
        if hex::decode_to_slice(signature, &mut bytes).is_err() || !key.verifies(&self.hash().0, &bytes) {
            return fail("signatures", format!("{owner} did not sign this text: was it changed afterwards?"));
        }
        Ok(())
    }
}

fn mapping(value: &impl Serialize) -> serde_yaml::Mapping {
    serde_yaml::to_value(value).and_then(serde_yaml::from_value).expect(WRITABLE)
}

#[cfg(test)]
mod tests;
