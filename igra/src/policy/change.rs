//! Changes the recipients or the approvers in a policy's file, and keeps the file's comments. A sole owner also signs it.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow, bail, ensure};
use igra_config::{Approver, Binding, PolicyFile, SignedPolicy, text};
use igra_crds::{SignerGroup, convert::signed_policy};
use igra_group::{GroupId, Network};
use igra_lists as list;
use serde_yaml::Value;

use super::{
    Document, describe, edit, file,
    owner::{SoleOwner, serial_after},
};
use crate::{
    cluster::Cluster,
    payments::Wallet,
    terminal::{Progress, shell_word},
};

/// A policy's file, with changes that are not saved yet.
pub struct Change {
    file: PathBuf,
    content: Vec<u8>,
    before: Value,
    after: Value,
    rules: PolicyFile,
    is_resource: bool,
    signed: Option<Box<SignedPolicy>>,
}

/// A change whose result is a valid policy.
pub struct CheckedChange {
    change: Change,
    /// `None` if the file has all changes already.
    text: Option<String>,
    /// The new policy in that text, if this person has signed it.
    signed: Option<(SoleOwner, SignedPolicy)>,
}

impl Change {
    pub fn of(path: &Path) -> Result<Self> {
        let (content, before) = file::read_yaml(path)?;
        let (rules, is_resource, signed) = match Document::parse(path, &content, before.clone())? {
            Document::Resource { rules, signed, .. } => (rules, true, signed),
            Document::Rules(rules) => (rules, false, None),
            Document::Signed(_) => {
                bail!("{} cannot be edited: pass the policy.yaml from which it was signed", path.display())
            }
        };
        Ok(Self { file: path.to_owned(), content, after: before.clone(), before, rules, is_resource, signed })
    }

    /// Also fails if the cluster has a later policy, which this change would undo.
    pub async fn for_group(path: &Path, cluster: &Cluster, group: &SignerGroup) -> Result<Self> {
        let change = Self::of(path)?;
        change.check_group(Wallet::of(group)?.group)?;
        let applied = cluster.policies().get(&group.spec.policy_ref.name).await.ok();
        let applied = applied.and_then(|applied| signed_policy(&applied.spec)?.ok());
        let is_outdated = change.signed.as_ref().zip(applied).is_some_and(|(own, applied)| {
            applied.owners() == own.owners()
                && applied.lacks() == 0
                && applied.binding().serial > own.binding().serial
        });
        ensure!(
            !is_outdated,
            "{} is older than the policy in the cluster: get the newest file first",
            path.display()
        );
        Ok(change)
    }

    /// Only a signed policy names its group.
    pub fn check_group(&self, group: GroupId) -> Result<()> {
        let is_ours = self.signed.as_ref().is_none_or(|signed| signed.binding().group == group);
        ensure!(is_ours, "{} is the policy of another group", self.file.display());
        Ok(())
    }

    pub fn add_recipient(&mut self, address: &str, name: Option<&str>) -> Result<()> {
        let address = list::address(address, self.network_for(address)).map_err(|why| anyhow!("{why}"))?;
        let destinations = &self.rules.destinations;
        ensure!(
            !destinations.deny.contains(&address),
            "the policy forbids payments to {address}: remove it from destinations.deny first"
        );
        if let Some((name, known)) = name.and_then(|name| destinations.names.get_key_value(name)) {
            ensure!(*known == address, "the name {name} already stands for {known}: choose another name");
        }
        if !destinations.anyone {
            add(&mut self.spec()["destinations"]["allow"], address.as_str().into());
        }
        if let Some(name) = name {
            self.spec()["destinations"]["names"][name] = address.into();
        }
        Ok(())
    }

    pub fn add_approver(&mut self, approver: &Approver) -> Result<()> {
        let name = &approver.name;
        match self.rules.approver(name) {
            Some(known) => ensure!(
                known.public_key == approver.public_key,
                "the policy already has an approver {name} with another key: choose another name, or remove \
                 that approver first"
            ),
            None => add(&mut self.spec()["approvers"], serde_yaml::to_value(approver)?),
        }
        Ok(())
    }

    pub fn lacks_source(&self, name: &str) -> bool {
        self.rules.sources.iter().all(|source| source.name != name)
    }

    pub fn add_source(&mut self, name: &str, approver: &str) -> Result<()> {
        let source = serde_json::json!({"name": name, "api": {"approvers": [approver]}});
        add(&mut self.spec()["sources"], serde_yaml::to_value(source)?);
        Ok(())
    }

    /// Lets the approver sign the requests of a source, by default those of the only one.
    pub fn add_to_source(&mut self, source: Option<&str>, approver: &str) -> Result<()> {
        let sources =
            Vec::from_iter(self.rules.sources.iter().enumerate().filter(|(_, it)| it.api().is_some()));
        let fitting =
            Vec::from_iter(sources.iter().filter(|(_, it)| source.is_none_or(|name| it.name == name)));
        let [&(at, chosen)] = fitting[..] else {
            let names = Vec::from_iter(sources.iter().map(|(_, it)| it.name.as_str())).join(", ");
            bail!("choose one of the policy's sources of requests with --source: {names}");
        };
        if chosen.api().is_some_and(|api| !api.trust_ingress) {
            add(&mut self.spec()["sources"][at]["api"]["approvers"], approver.into());
        }
        Ok(())
    }

    /// `list` is `guardians` or `administrators`.
    pub fn add_to(&mut self, list: &str, approver: &str) {
        add(&mut self.spec()[list], approver.into());
    }

    /// Removes the key, and the name from every list of approvers.
    pub fn remove_approver(&mut self, name: &str) {
        if self.rules.approver(name).is_none() {
            let names = Vec::from_iter(self.rules.approvers.iter().map(|it| it.name.as_str())).join(", ");
            Progress::new().warn(format!("the policy has no approver {name}, only these: {names}"));
        }
        remove_approver(self.spec(), name);
    }

    pub fn check(self) -> Result<CheckedChange> {
        if self.after == self.before {
            return Ok(CheckedChange { change: self, text: None, signed: None });
        }
        let place = self.file.display();
        if let Some(begun) = self.signed.as_ref().filter(|it| it.lacks() > 0 && !it.signed_by().is_empty()) {
            bail!(
                "{} signed an earlier change in {place}, and this one would void the signature: have the other \
                 owners sign first",
                begun.signed_by().join(", ")
            );
        }
        let old = text::unicode(&self.content).ok_or(text::NotUnicode).with_context(|| place.to_string())?;
        let mut wanted = file::without_fields_of_cluster(self.after.clone());
        let changed = Document::parse(&self.file, serde_yaml::to_string(&wanted)?.as_bytes(), wanted.clone());
        let signed = self.sign(changed.context("the changed policy would be invalid")?)?;
        if let Some((_, signed)) = &signed {
            file::check_fits(signed)?;
            wanted = file::with_signatures(wanted, signed);
        }
        let text = edit::keeping_layout(&old, &wanted)
            .filter(|text| text.matches('#').count() >= old.matches('#').count())
            .with_context(|| {
                format!("the change does not fit into the layout of {place}: edit it by hand")
            })?;
        Ok(CheckedChange { change: self, text: Some(text), signed })
    }

    /// Signs only if this command's changes are all that differs from the person's last signed policy.
    fn sign(&self, changed: Document) -> Result<Option<(SoleOwner, SignedPolicy)>> {
        let last = self.signed.as_ref().filter(|it| it.rules(&self.file).is_ok_and(|it| it == self.rules));
        let (Some(last), Document::Resource { rules, .. }) = (last, changed) else { return Ok(None) };
        let Some(owner) = SoleOwner::of_last(last)? else { return Ok(None) };
        let binding = Binding { serial: serial_after(last)?, ..last.binding().clone() };
        let mut signed = SignedPolicy::new(binding, &rules, last.owners().clone());
        let changes = describe::changes((&signed, &rules), (last, &self.rules)).split_off(1);
        eprintln!("You sign these changes to {}:", describe::name(last));
        changes.iter().for_each(|line| eprintln!("{}", text::visible(line)));
        owner.sign(&mut signed)?;
        Ok(Some((owner, signed)))
    }

    fn spec(&mut self) -> &mut Value {
        if self.is_resource { &mut self.after["spec"] } else { &mut self.after }
    }

    /// An unsigned policy shows its network only by its other addresses.
    fn network_for(&self, address: &str) -> Network {
        let known = self.rules.destinations.allow.first().map_or(address, String::as_str);
        let mut all = [Network::Testnet10, Network::Devnet, Network::Simnet].into_iter();
        let guessed = all.find(|network| list::address(known, *network).is_ok()).unwrap_or(Network::Mainnet);
        self.signed.as_ref().map_or(guessed, |signed| signed.binding().settings.network)
    }
}

impl CheckedChange {
    /// Writes the file, and says what comes next. Owners compare with the last signed policy, so that is kept beside it.
    pub fn save(self) -> Result<()> {
        let Change { file, content, is_resource, signed, .. } = &self.change;
        let (place, progress) = (shell_word(&file.display().to_string()), Progress::new());
        let Some(text) = &self.text else {
            progress.done(format!("{place} already has this change"));
            return Ok(());
        };
        if let Some((owner, signed)) = &self.signed {
            file::write_text(file, text, content)?;
            owner.remember(signed);
            progress
                .done(format!("changed and signed {place}. Next, apply it: {}", file::apply_command(file)?));
            return Ok(());
        }
        // The suffix keeps `kubectl apply -f DIR` from applying the copy.
        let old = signed.as_ref().filter(|it| it.lacks() == 0).map(|_| file.with_added_extension("old"));
        // After an earlier edit, the file's rules are no longer the signed ones.
        let is_kept = |old: &&PathBuf| {
            file::complete(old).ok().map(|it| it.hash()) == signed.as_ref().map(|it| it.hash())
        };
        if let Some(old) = old.as_ref().filter(|old| !is_kept(old)) {
            crate::file::replace(old, content)?;
        }
        file::write_text(file, text, content)?;
        let next = match (old, signed) {
            (Some(old), _) => format!(
                "each owner signs it: igra policy sign {place} --old {} --key KEY",
                shell_word(&old.display().to_string())
            ),
            (None, Some(_)) => format!("each owner signs it: igra policy sign {place} --key KEY"),
            (None, None) if *is_resource => format!("apply it: {}", file::apply_command(file)?),
            (None, None) => {
                "copy it to each member, or have the owners sign it if the group has any".to_owned()
            }
        };
        progress.done(format!("changed {place}. Next, {next}"));
        Ok(())
    }
}

fn add(list: &mut Value, item: Value) {
    match list.as_sequence_mut() {
        Some(items) if items.contains(&item) => {}
        Some(items) => items.push(item),
        None => *list = Value::Sequence(vec![item]),
    }
}

fn remove_approver(rules: &mut Value, name: &str) {
    for (field, value) in rules.as_mapping_mut().into_iter().flatten() {
        match (field.as_str(), value) {
            (Some("approvers" | "guardians" | "administrators"), Value::Sequence(list)) => {
                list.retain(|entry| entry.get("name").unwrap_or(entry) != name);
            }
            (_, Value::Sequence(list)) => list.iter_mut().for_each(|entry| remove_approver(entry, name)),
            (_, value) => remove_approver(value, name),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLICY: &str = "\
amount: {maxSompi: 100000000000}
destinations: {anyone: true}
approvers:
# the founder
- {name: anna, scheme: schnorr, publicKey: 79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798}
- {name: bo, scheme: schnorr, publicKey: c6047f9441ed7d6d3045406e95c07cd85c778e4b8cef3ca7abac09b95c709ee5}
sources:
- name: bo # not a person
  api:
    approvers: [anna, bo]
    approvals: 1
restrictions:
  above:
  - {amount: '50', approvals: 1, approvers: [bo, anna]}
  guardians:
  - bo
  administrators: [anna, bo]
";

    fn without(name: &str, policy: &str) -> Result<Option<String>> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, policy).unwrap();
        let mut change = Change::of(file.path()).unwrap();
        change.remove_approver(name);
        change.check().map(|checked| checked.text)
    }

    #[test]
    fn a_removed_approver_keeps_no_role() {
        let text = without("bo", POLICY).unwrap().unwrap();

        assert_eq!(text.matches("bo").count(), "name: bo, above".matches("bo").count(), "{text}");
        assert!(text.contains("# the founder") && text.contains("name: bo # not a person"), "{text}");
        assert_eq!(without("bo", &text).unwrap(), None);
    }

    #[test]
    fn an_approver_stays_if_a_source_needs_every_signature() {
        let error = without("bo", &POLICY.replace("    approvals: 1", "    approvals: 2")).unwrap_err();

        assert!(format!("{error:#}").contains("the changed policy would be invalid"), "{error:#}");
    }
}
