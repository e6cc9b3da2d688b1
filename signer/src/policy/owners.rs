//! Chooses the signed policy of a member whose key is pinned to owners, and reloads it from its file.
//!
//! The database has the newest policy that the member ever accepted. The file can only replace it with a later one.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use igra_config::{Config, ConfigError, PolicyFile, Problem, SIGNED_POLICY_FILE, SignedPolicy};
use igra_core::{PolicySignature, Records};
use igra_group::{Digest, Group};

use super::{PolicyContext, Reader, Rules, Signed};
use crate::{error::PolicyError, events::Verifier};

/// The name of the stored policy in errors.
const STORED: &str = "the policy in the database";

#[derive(Clone)]
pub(crate) struct Pinned {
    pin: Digest,
    setting: PolicyContext,
    /// The member's public key, under which a signed policy lists its Kaspa nodes.
    member: String,
    pub(crate) file: PathBuf,
}

impl Pinned {
    pub(crate) fn new(pin: Digest, config: &Config, group: &Group) -> Self {
        let me = group.members().iter().find(|member| member.name == config.member);
        Self {
            pin,
            setting: PolicyContext::of(config, group),
            member: me.map(|me| me.key.to_string()).unwrap_or_default(),
            file: config.policy_file.with_file_name(SIGNED_POLICY_FILE),
        }
    }

    /// The rules with which the member starts: those of the file if `admit` accepts it, and otherwise the stored ones.
    ///
    /// The settings may have changed since the last start, so the stored policy is checked again. Without a policy that
    /// fits them, the member does not start: it would trust peers and Kaspa nodes that the owners never named.
    pub(crate) fn at_start(&self, records: &Records) -> Result<Rules, PolicyError> {
        let stored = records.signed_policy().filter(|(signature, _)| signature.owners == self.pin);
        let content = igra_config::limits::read_enough(&self.file)
            .map_err(|source| ConfigError::Read { file: self.file.clone(), source });
        let offered = content.and_then(|content| {
            Ok((self.admit(&self.file, &content, stored.map(|(signature, _)| signature))?, content))
        });
        match (offered, stored) {
            (Ok((signed, content)), _) => self.rules(&self.file, &signed, &content),
            (Err(_), Some((_, file))) => self.stored(file),
            (Err(error), None) => Err(error.into()),
        }
    }

    pub(crate) fn stored(&self, file: &str) -> Result<Rules, PolicyError> {
        let name = STORED.as_ref();
        let signed = self.check(name, SignedPolicy::stored(name, file)?, None)?;
        self.rules(name, &signed, file.as_bytes())
    }

    /// The rules of any policy that the owners signed for this group. The name is for errors.
    pub(super) fn read(&self, name: &Path, file: &str) -> Result<Rules, PolicyError> {
        self.rules(name, &self.admit(name, file.as_bytes(), None)?, file.as_bytes())
    }

    /// The previous policy's verifier and Kaspa nodes. That policy only narrows what the newest one allows, so its
    /// binding to the group is not checked again. If it cannot be read, it allows nothing.
    pub(crate) fn previous_verifier_and_nodes(&self, file: &str) -> (Option<Verifier>, BTreeSet<String>) {
        let Ok(signed) = SignedPolicy::stored(STORED.as_ref(), file) else {
            return Default::default();
        };
        let verifier = signed
            .rules(STORED.as_ref())
            .ok()
            .and_then(|rules| Verifier::new(&self.setting.group, &rules).ok());
        (verifier, self.signed(&signed, true).nodes)
    }

    pub(crate) fn reader(self, mut last: Rules) -> Reader {
        Box::new(move |content| {
            let (rules, unread) = self.next(content, &last)?;
            last = rules.clone();
            Ok((rules, unread))
        })
    }

    /// A later policy that cannot be read may be stricter. So the member accepts it all the same, and approves and
    /// signs nothing under it.
    fn next(&self, content: &[u8], last: &Rules) -> Result<(Rules, Option<PolicyError>), PolicyError> {
        let signed = self.admit(&self.file, content, last.signed.as_ref().map(|last| &last.signature))?;
        Ok(match self.rules(&self.file, &signed, content) {
            Ok(rules) => (rules, None),
            Err(error) => (Rules { signed: Some(self.signed(&signed, false)), ..last.clone() }, Some(error)),
        })
    }

    /// Reads an offered policy that passes [`Self::check`].
    fn admit(
        &self,
        file: &Path,
        content: &[u8],
        last: Option<&PolicySignature>,
    ) -> Result<SignedPolicy, ConfigError> {
        if content.is_empty() {
            let what = "there is no signed policy, and this member's key is pinned to owners";
            return Err(problem(file, "", what.to_owned()));
        }
        self.check(file, SignedPolicy::parse(file, content)?, last)
    }

    /// Checks that the owners signed the policy for this group, and that it is no rollback to before `last`.
    fn check(
        &self,
        file: &Path,
        signed: SignedPolicy,
        last: Option<&PolicySignature>,
    ) -> Result<SignedPolicy, ConfigError> {
        signed
            .check_for(&self.setting.group, self.pin)
            .map_err(|problem| Problem { file: file.to_owned(), ..problem })?;
        let serial = signed.binding().serial;
        match last.filter(|last| last.hash != signed.hash() && last.serial >= serial) {
            Some(PolicySignature { serial: last, .. }) => {
                let what = format!(
                    "{serial} is not after {last}: to roll back, the owners must sign the old rules again"
                );
                Err(problem(file, "text.serial", what))
            }
            None => Ok(signed),
        }
    }

    fn rules(&self, file: &Path, signed: &SignedPolicy, content: &[u8]) -> Result<Rules, PolicyError> {
        let rules = Rules::of(file, &signed.rules(file)?, PolicyFile::hash(content), &self.setting)?;
        Ok(Rules { signed: Some(self.signed(signed, true)), ..rules })
    }

    fn signed(&self, signed: &SignedPolicy, is_read: bool) -> Signed {
        let binding = signed.binding();
        let (owners, serial) = (binding.owners, binding.serial);
        Signed {
            signature: PolicySignature { owners, serial, hash: signed.hash(), signed_by: signed.signed_by() },
            file: signed.to_yaml(),
            nodes: binding.nodes.get(&self.member).cloned().unwrap_or_default(),
            delay: signed.owners().delay,
            is_read,
        }
    }
}

/// Checks that a member could start with a new database and the signed policy in its folder, if its key had this pin.
pub(crate) fn check_pin(pin: Digest, config: &Config, group: &Group) -> Result<(), PolicyError> {
    let rules = Pinned::new(pin, config, group).at_start(&Records::default())?;
    check_nodes(&config.kaspa_node.endpoints, &rules)
}

/// Checks that the member may use one of its Kaspa nodes. A dishonest node can cause a request to be paid repeatedly.
pub(crate) fn check_nodes(configured: &[String], rules: &Rules) -> Result<(), PolicyError> {
    let Some(Signed { nodes, .. }) = &rules.signed else { return Ok(()) };
    if !configured.iter().any(|url| nodes.contains(url)) {
        return Err(PolicyError::NoNode { allowed: nodes.clone() });
    }
    for node in configured.iter().filter(|url| !nodes.contains(*url)) {
        tracing::warn!(node, "the owners' policy does not name this Kaspa node, so it is not used");
    }
    Ok(())
}

fn problem(file: &Path, key: &str, what: String) -> ConfigError {
    Problem { file: file.to_owned(), place: None, variable: None, key: key.to_owned(), what }.into()
}
