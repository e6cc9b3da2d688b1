//! `igra policy sign`: signs a policy as one of its owners. It needs only files.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use igra_config::{Binding, Owners, PolicyFile, SIGNED_POLICY_FILE, SharedSettings, SignedPolicy, text};
use igra_keys::ApproverKey;
use igra_tx::Script;
use serde_json::json;

use crate::{
    keys::{Credentials, personal},
    policy::{Document, describe, file, group_file, owner::serial_after, record::Record},
    terminal::{Output, confirm, now, time},
};

pub const EXAMPLES: &str = "Examples:
  igra policy sign policy.yaml
  igra policy sign policy.yaml --owners owners.yaml --config group.yaml --key anna.key
  igra policy sign policy.yaml --old last.yaml --key bo.key

The command describes the policy, or with --old its changes and what they loosen, and asks before it signs.
It notes each policy that you sign in the file KEY.signed, and shows only the changes if --old is the last of them.
For a GroupPolicy, the signatures are written to spec.signed, and the rest of the file is kept. For a signer's
policy.yaml, they are written to signed-policy.yaml. Each further owner signs the file that contains the signatures.";

#[derive(Args, Debug)]
pub struct SignPolicy {
    /// A GroupPolicy, a signer's policy.yaml, or a signed-policy.yaml
    #[arg(value_name = "FILE")]
    policy: PathBuf,
    /// Your owner key file [default: owner.key from your credentials]
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// The last signed policy, to compare with. It also supplies the owners, the group and the Kaspa nodes [default:
    /// the file's spec.signed, if the rules have changed since]
    #[arg(long, value_name = "FILE")]
    old: Option<PathBuf>,
    /// With --old: describe the whole policy, and not only its changes
    #[arg(long)]
    full: bool,
    /// A file that lists the owners, for the first signed policy or if they differ from those of --old
    #[arg(long, value_name = "FILE")]
    owners: Option<PathBuf>,
    /// The SignerGroup, or a member's config.yaml, which supplies the group and the Kaspa nodes; repeat for more
    #[arg(long, value_name = "FILE")]
    config: Vec<PathBuf>,
    /// The output file [default: the input file, or signed-policy.yaml if the input is a signer's policy.yaml]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Sign without asking for confirmation
    #[arg(long)]
    yes: bool,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl SignPolicy {
    pub fn run(self) -> Result<()> {
        let document = Document::read(&self.policy)?;
        let old = self.old.as_deref().map(file::complete).transpose()?.or_else(|| self.last_in(&document));
        let (mut signed, file, resource) = self.choose(document, old.as_ref())?;
        let (rules, serial) = (signed.rules(&self.policy)?, signed.binding().serial);
        ensure!(
            serial <= now(),
            "the policy's serial (its creation time) is in the future, so members would reject later policies"
        );
        // Members accept a signed policy that they cannot read, and then sign nothing.
        let (destinations, network) = (&rules.destinations, signed.binding().settings.network);
        for address in destinations.allow.iter().chain(&destinations.deny).chain(&rules.successor) {
            Script::of_address(network, address).with_context(|| format!("the policy names {address:?}"))?;
        }
        if resource.is_some() {
            file::check_fits(&signed)?;
        }
        let loosens = old.as_ref().map(|old| loosens(&signed, &rules, old)).transpose()?;
        let key_file = self.key.clone().or_else(|| Credentials::owner_key_for(signed.binding().group));
        let key_file =
            key_file.context("your credentials have no owner key for this group: pass it with --key")?;
        let ((owner, key), record) = (owner(&key_file, signed.owners())?, Record::beside(&key_file));
        let last = record.newest_apart_from(&signed);
        // Only what this owner has already read and signed may be left out.
        let is_their_last =
            |old: &&SignedPolicy| last == Some((old.binding().serial, old.hash().to_string()));
        let description = match old.as_ref().filter(is_their_last).filter(|_| !self.full) {
            Some(old) => describe::changes((&signed, &rules), (old, &old.rules(&self.policy)?)),
            None => describe::policy(&signed, &rules),
        };
        let comparison = describe::comparison(old.as_ref().zip(loosens.as_deref()));
        for line in [description, comparison, describe::warnings(&signed, &rules, old.as_ref())].concat() {
            eprintln!("{}", text::visible(&line));
        }
        if let Some((last, _)) =
            last.filter(|last| old.as_ref().is_some_and(|old| old.binding().serial < last.0))
        {
            eprintln!(
                "Warning: you signed a policy dated {}, which is newer than --old. This policy may undo its changes.",
                time(last)
            );
        }
        confirm::ask(&format!("Sign this policy as {owner}?"), self.yes)?;
        signed.add(&owner, &key.sign(&signed.hash().0))?;
        let is_resource = resource.is_some();
        match resource {
            Some(resource) if self.policy.is_file() => {
                file::write_like(&self.policy, &file, &signed, resource)?
            }
            // A pipe cannot be read again.
            resource => file::write(&file, &signed, resource)?,
        }
        record.add(&signed);
        // Otherwise the copy of the key in the credentials would take an earlier policy for the last one.
        let own = Credentials::owner_key_for(signed.binding().group).filter(|own| *own != key_file);
        own.iter().for_each(|own| Record::beside(own).add(&signed));
        self.report(&signed, &file, is_resource.then(|| file::apply_command(&file)).transpose()?, loosens);
        Ok(())
    }

    /// The complete signed policy that a GroupPolicy still has after an edit of its rules.
    fn last_in(&self, document: &Document) -> Option<SignedPolicy> {
        let Document::Resource { rules, signed: Some(signed), .. } = document else { return None };
        let is_edited = signed.rules(&self.policy).is_ok_and(|signed| signed != *rules);
        (is_edited && signed.lacks() == 0 && self.owners.is_none()).then(|| (**signed).clone())
    }

    /// The policy to sign, the file for it, and the resource that it is a part of. If a file has begun the same policy,
    /// that one is chosen, so that the same command again loses no signature.
    fn choose(
        &self,
        document: Document,
        old: Option<&SignedPolicy>,
    ) -> Result<(SignedPolicy, PathBuf, Option<serde_yaml::Value>)> {
        let is_plain = self.owners.is_none() && self.config.is_empty();
        let out = |otherwise: PathBuf| self.out.clone().unwrap_or(otherwise);
        match document {
            Document::Signed(begun) => {
                ensure!(
                    is_plain,
                    "this file already specifies the owners and the group: remove --owners and --config"
                );
                Ok((begun, out(self.policy.clone()), None))
            }
            Document::Resource { mut yaml, mut rules, signed } => {
                if carry_lifted(&mut rules, old) {
                    yaml["spec"]["lifted"] = serde_yaml::to_value(&rules.restrictions.lifted)?;
                }
                if let Some(former) = carry_former_reserves(&mut rules, old) {
                    yaml["spec"]["reserve"]["formerAddresses"] = serde_yaml::to_value(former)?;
                }
                let is_later = |signed: &SignedPolicy| {
                    old.is_none_or(|old| old.binding().serial < signed.binding().serial)
                };
                let begun = signed.map(|signed| *signed).filter(is_later);
                // The draft of `igra init` has no signature yet, and its rules are there to be changed.
                let has_rules = |begun: &&SignedPolicy| {
                    begun.signed_by().is_empty() && old.is_none()
                        || begun.rules(&self.policy).is_ok_and(|own| own == rules)
                };
                if let Some(signed) = begun.as_ref().filter(|begun| !has_rules(begun)) {
                    let changed =
                        format!("the rules were changed after {} signed", signed.signed_by().join(", "));
                    let advice = "specify the last signed policy with --old, or pass --owners and --config if this \
                         is the first";
                    ensure!(
                        old.is_some() || self.owners.is_some(),
                        "{changed}, so the owners must sign again: {advice}"
                    );
                    eprintln!("Warning: {changed}. Those signatures no longer count.");
                }
                // A begun policy may name other owners or nodes than the old one. The words say so.
                let new = self.draft(&rules, begun.as_ref().filter(has_rules).or(old))?;
                Ok((
                    begun.filter(|begun| is_same(begun, &new, &rules)).unwrap_or(new),
                    out(self.policy.clone()),
                    Some(yaml),
                ))
            }
            Document::Rules(mut rules) => {
                carry_lifted(&mut rules, old);
                carry_former_reserves(&mut rules, old);
                let (new, file) =
                    (self.draft(&rules, old)?, out(self.policy.with_file_name(SIGNED_POLICY_FILE)));
                if !file.exists() {
                    return Ok((new, file, None));
                }
                let begun = SignedPolicy::load(&file).ok().filter(|begun| is_same(begun, &new, &rules));
                let other = format!(
                    "{} already contains a different policy: rename it and pass it as --old, or use --out",
                    file.display()
                );
                Ok((begun.context(other)?, file, None))
            }
        }
    }

    /// A new text for these rules. The arguments give its owners, group and nodes, or else the earlier policy does.
    fn draft(&self, rules: &PolicyFile, earlier: Option<&SignedPolicy>) -> Result<SignedPolicy> {
        let owners = match (&self.owners, earlier) {
            (Some(file), _) => Owners::load(file)?,
            (None, Some(earlier)) => earlier.owners().clone(),
            (None, None) => {
                bail!(
                    "specify the last signed policy with --old, or the owners with --owners if this is \
                     their first policy"
                )
            }
        };
        let mut nodes = earlier.map(|earlier| earlier.binding().nodes.clone()).unwrap_or_default();
        let mut named = None;
        for file in &self.config {
            let (group, its_nodes) = group_file::read(file)?;
            let ids = (group.id(), SharedSettings::of(&group));
            ensure!(
                *named.get_or_insert(ids.clone()) == ids,
                "the members or settings in {} differ from those in the first --config",
                file.display()
            );
            nodes.extend(its_nodes);
        }
        let kept = earlier.map(|earlier| (earlier.binding().group, earlier.binding().settings.clone()));
        let (group, settings) = named.or(kept).context(
            "specify the SignerGroup or each member's config.yaml with --config, or the last signed policy \
             with --old",
        )?;
        let serial = earlier.filter(|it| it.binding().serial == now()).map_or(Ok(now()), serial_after)?;
        Ok(SignedPolicy::new(
            Binding { group, settings, owners: owners.hash(), serial, nodes },
            rules,
            owners,
        ))
    }

    fn report(
        &self,
        signed: &SignedPolicy,
        file: &Path,
        apply: Option<String>,
        loosens: Option<Vec<String>>,
    ) {
        let (hash, owners, lacks, file) =
            (signed.hash(), signed.binding().owners, signed.lacks(), file.display().to_string());
        match self.output {
            Output::Json => println!(
                "{}",
                json!({
                    "file": file, "hash": hash, "owners": owners, "signedBy": signed.signed_by(), "lacks": lacks,
                    "loosens": loosens,
                })
            ),
            Output::Text if lacks > 0 => {
                println!("Signed. {lacks} more must sign: send {file} to the next owner.")
            }
            Output::Text => {
                match apply {
                    Some(apply) => println!("The policy has enough signatures. Apply it: {apply}"),
                    None => println!("The policy has enough signatures. Copy {file} to each member."),
                }
                println!("hash of the policy  {hash}\nhash of the owners  {owners}");
            }
        }
    }
}

fn owner(file: &Path, owners: &Owners) -> Result<(String, ApproverKey)> {
    let secret = personal::secret(file)?;
    for owner in &owners.keys {
        let key = ApproverKey::from_secret(owner.scheme, &secret, &file.display().to_string())?;
        if key.public_key() == owner.public_key {
            return Ok((owner.name.clone(), key));
        }
    }
    let names: Vec<&str> = owners.keys.iter().map(|owner| owner.name.as_str()).collect();
    bail!("{} is not the key of an owner: the owners are {}", file.display(), names.join(", "))
}

/// Copies the old policy's lifted vetoes and freezes, so that none applies again. Returns whether any was missing.
fn carry_lifted(rules: &mut PolicyFile, old: Option<&SignedPolicy>) -> bool {
    let mut missing =
        old.and_then(|old| old.rules(Path::new("")).ok()).unwrap_or_default().restrictions.lifted;
    missing.retain(|stop| !rules.restrictions.lifted.contains(stop));
    rules.restrictions.lifted.extend(&missing);
    !missing.is_empty()
}

/// Adds the reserves that the old policy knows, so that none of them is paid again. Returns the list if it has changed.
fn carry_former_reserves(rules: &mut PolicyFile, old: Option<&SignedPolicy>) -> Option<Vec<String>> {
    let (new, old) = (rules.restrictions.reserve.as_mut()?, old?);
    let SharedSettings { network, address, .. } = &old.binding().settings;
    let previous = old.rules(Path::new("")).ok()?.restrictions.reserve?;
    let missing = igra_config::reserve::missing_former_addresses(new, &previous, *network, address);
    new.former_addresses.extend_from_slice(&missing);
    (!missing.is_empty()).then(|| new.former_addresses.clone())
}

/// Whether two policies differ only in their serials and signatures.
fn is_same(begun: &SignedPolicy, new: &SignedPolicy, rules: &PolicyFile) -> bool {
    Binding { serial: begun.binding().serial, ..new.binding().clone() } == *begun.binding()
        && begun.rules(Path::new("")).is_ok_and(|own| own == *rules)
}

fn loosens(signed: &SignedPolicy, rules: &PolicyFile, old: &SignedPolicy) -> Result<Vec<String>> {
    ensure!(old.binding().group == signed.binding().group, "the policy in --old belongs to another group");
    ensure!(
        old.binding().serial < signed.binding().serial,
        "this policy is not newer than the policy in --old, so members would reject it"
    );
    Ok(describe::loosens((signed, rules), (old, &old.rules("the old policy".as_ref())?)))
}
