//! `igra init --owners`: the policy that the owners sign between two runs of the command.
//!
//! Owners sign for the members' public keys, so the keys are created first, and already with the pin.

use std::path::PathBuf;

use anyhow::{Context, Result, bail, ensure};
use igra_config::{Binding, Owners, PolicyFile, SharedSettings, SignedPolicy};
use igra_crds::{
    GroupPolicy, SignerGroup,
    convert::{group_of, rules_of},
};
use serde_json::json;

use super::Init;
use crate::{
    cluster::Cluster,
    connect::PodExec,
    keys::{Credentials, member},
    policy::{
        Document, check_for,
        confirmation::{PolicyConfirmation, QUESTION, show},
        file, group_file, local_members, would_skip_timelock,
    },
    terminal::{Output, Progress, confirm, now},
};

impl Init {
    /// The GroupPolicy, once enough owners have signed it. Until then this writes the files for them, and says so.
    pub(super) fn signed_policy(
        &self,
        owners: &Owners,
        group: &SignerGroup,
        access: &Credentials,
    ) -> Result<Option<GroupPolicy>> {
        let file = self.policy_file();
        if !file.exists() {
            self.write_draft(owners, group, access)?;
        }
        let Document::Resource { yaml, rules, signed: Some(signed) } = Document::read(&file)? else {
            bail!(
                "{} is not a GroupPolicy with spec.signed for the owners to sign: specify another file with \
                 --policy",
                file.display()
            );
        };
        ensure!(
            signed.binding().owners == owners.hash(),
            "the owners in {} differ from --owners",
            file.display()
        );
        if signed.lacks() > 0 {
            self.ask_owners(&signed);
            return Ok(None);
        }
        check_for(&signed, group).with_context(|| file.display().to_string())?;
        ensure!(
            signed.rules(&file)? == rules,
            "{} was changed after the owners had signed it",
            file.display()
        );
        for (member, nodes) in group_file::nodes_of(&group.spec) {
            ensure!(
                signed.binding().nodes.get(&member).is_some_and(|named| !named.is_disjoint(&nodes)),
                "the policy lists none of the Kaspa nodes of the member with the key {member}: have the \
                 owners sign it with --config {}",
                self.write_group(group)?.display()
            );
        }
        let GroupPolicy { spec, .. } = serde_yaml::from_value(yaml)?;
        Ok(Some(GroupPolicy::new(&self.name, spec)))
    }

    pub(super) fn policy_file(&self) -> PathBuf {
        self.policy.clone().unwrap_or_else(|| format!("{}-policy.yaml", self.name).into())
    }

    fn group_file(&self) -> PathBuf {
        self.policy_file().with_file_name(format!("{}-group.yaml", self.name))
    }

    fn write_draft(&self, owners: &Owners, group: &SignerGroup, access: &Credentials) -> Result<()> {
        let mut policy = self.first_policy(group, access)?;
        policy.metadata.namespace.clone_from(&group.metadata.namespace);
        let draft = self.sign_as_creator(draft(owners, group, &rules_of(&policy.spec)?)?, access)?;
        self.write_group(group)?;
        file::write(&self.policy_file(), &draft, Some(serde_yaml::to_value(policy)?))
    }

    /// Owners and approvers get the group's public keys from this file.
    fn write_group(&self, group: &SignerGroup) -> Result<PathBuf> {
        let file = self.group_file();
        std::fs::write(&file, serde_yaml::to_string(group)?)
            .with_context(|| format!("could not write {}", file.display()))?;
        Ok(file)
    }

    fn ask_owners(&self, signed: &SignedPolicy) {
        let (file, lacks) = (self.policy_file().display().to_string(), signed.lacks());
        match self.output {
            Output::Json => {
                println!("{}", json!({"group": self.name, "policyFile": file, "lacksSignatures": lacks}))
            }
            Output::Text => println!(
                "
The group has not been created yet: {lacks} more of its owners must sign its policy.

Next:
1. Each approver other than you runs: igra access request --name NAME --config {}
2. Complete the rules and the approvers in {file}.
   Without `administrators`, cancelling and resuming require kubectl exec.
   The owners must sign every later change.
3. Each owner runs: igra policy sign {file} --key KEY
4. Run this command again.",
                self.group_file().display()
            ),
        }
    }

    /// Pinned members would not start under a policy without signatures.
    pub(super) async fn check_pins_have_policy(&self, cluster: &Cluster, group: &SignerGroup) -> Result<()> {
        let policy = cluster.policies().get_opt(&self.name).await?;
        for member in group.spec.members.iter().filter(|member| member.local.is_some()) {
            let found = member::find(cluster, &member::secret_name(&self.name, &member.name)).await?;
            ensure!(
                found.is_none_or(|found| found.owners.is_none())
                    || policy.iter().any(|it| it.spec.signed.is_some()),
                "the keys of {} are pinned to owners: add --owners, or first apply the policy that the \
                 owners signed",
                member.name
            );
        }
        Ok(())
    }

    /// A member with a new database signs nothing until it gets this admin command.
    pub(super) async fn confirm_policy(
        &self,
        cluster: &Cluster,
        group: &SignerGroup,
        is_new: bool,
        progress: &Progress,
    ) -> Result<()> {
        let signed = file::complete(&self.policy_file())?;
        // A policy that the creator has just signed is the newest, and has no timelock.
        let is_own = is_new && self.is_creator_owner;
        if !is_own {
            show(&signed);
        }
        let skipped =
            if is_new { Vec::new() } else { would_skip_timelock(cluster, group, &signed, progress).await };
        confirm::ask(QUESTION, self.yes || is_own)?;
        let order = PolicyConfirmation {
            signed: &signed,
            reason: "igra init",
            ends_delay: false,
            timeout: self.timeout.into(),
        };
        for (member, local) in local_members(cluster, group, progress).await? {
            if skipped.contains(&member.name) {
                continue;
            }
            match local.suspend || group.spec.suspend || order.timeout.is_zero() {
                true => progress.warn(format!(
                    "when {} runs, confirm the policy with `igra policy confirm`",
                    member.name
                )),
                false => order.give(&PodExec::new(cluster, group, &member.name), progress).await?,
            }
        }
        Ok(())
    }
}

/// The rules for this group, which no owner has signed yet.
pub fn draft(owners: &Owners, group: &SignerGroup, rules: &PolicyFile) -> Result<SignedPolicy> {
    let wallet = group_of(&group.spec).context("these arguments do not describe a valid group")?;
    let binding = Binding {
        group: wallet.id(),
        settings: SharedSettings::of(&wallet),
        owners: owners.hash(),
        serial: now(),
        nodes: group_file::nodes_of(&group.spec),
    };
    Ok(SignedPolicy::new(binding, rules, owners.clone()))
}
