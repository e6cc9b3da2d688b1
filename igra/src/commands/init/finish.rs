//! The end of `igra init`: waits for the new group, and says what to do next.

use anyhow::{Result, ensure};
use igra_config::SignedPolicy;
use igra_crds::{ConditionStatus, ConditionType};
use igra_group::Group;
use igra_status::kubectl;
use serde_json::json;

use super::Init;
use crate::{
    cluster::{Cluster, ready},
    policy::file,
    terminal::{Output, Progress},
};

impl Init {
    /// Ends the run of a person who has only completed their own key backup.
    pub(super) fn print_key_holder(&self, wallet: &Group, namespace: &str) {
        let (id, address) = (wallet.id(), wallet.wallet().address().to_string());
        match self.output {
            Output::Json => {
                println!(
                    "{}",
                    json!({"namespace": namespace, "group": self.name, "groupId": id, "address": address})
                );
            }
            Output::Text => println!(
                "\nThe group's address: {address}\n\nCompare this address with the other key holders, \
                 and move your key backup offline."
            ),
        }
    }

    /// Waits until the group is ready, compares its address with the one computed here, and prints the next steps.
    pub(super) async fn finish(
        &self,
        cluster: &Cluster,
        progress: &Progress,
        wallet: Option<&Group>,
        is_new: bool,
    ) -> Result<()> {
        let mut group = cluster.groups().get(&self.name).await?;
        let is_suspended = group.spec.suspend
            || group.spec.members.iter().flat_map(|member| &member.local).any(|local| local.suspend);
        // With the default depths, the members' first sweep takes longer than anybody waits for a command.
        let sweeps_for_long = group.spec.expected_address.is_some() && group.spec.depths.is_none();
        if sweeps_for_long {
            progress.warn(
                "if the wallet has funds, the members start in quarantine and first sweep the funds to the \
                 same address. This takes an hour",
            );
        }
        let is_ready = group
            .status
            .as_ref()
            .is_some_and(|status| status.has(ConditionType::Ready, ConditionStatus::True));
        let has_owners = self.owners.is_some()
            || self.old.as_ref().is_some_and(|old| old.owners.is_some())
            || self.is_creator_owner && self.policy_file().exists();
        if has_owners && (!is_ready || self.old.is_some()) {
            self.confirm_policy(cluster, &group, is_new, progress).await?;
        }
        if group.spec.expected_address.is_some() && !is_ready {
            self.complete_history(cluster, &group, progress).await?;
        }
        if !self.timeout.is_zero() && !is_suspended && !sweeps_for_long {
            group = ready::wait(ConditionType::Ready, cluster, &self.name, *self.timeout, progress).await?;
        }
        let status = group.status.clone().unwrap_or_default();
        let (mut address, mut id) = (status.address.unwrap_or_default(), status.group_id.unwrap_or_default());
        if let Some(wallet) = wallet {
            let expected = wallet.wallet().address().to_string();
            ensure!(
                address.is_empty() || expected == address,
                "the cluster reports the group's address as {address}, but the members' keys produce \
                 {expected}: do not send funds to this group"
            );
            (address, id) = (expected, wallet.id().to_string());
        }
        if self.output == Output::Json {
            let made = json!({"namespace": cluster.namespace, "group": self.name, "groupId": id, "address": address});
            println!("{made}");
            return Ok(());
        }
        let (name, namespace) = (&self.name, &cluster.namespace);
        if let Some(old) = &self.succeeds {
            println!(
                "
The group's address: {address}

Next:
1. Copy the key backups in {backup} to safe offline locations.
2. If the group has no owners, everyone who holds admin tokens needs tokens for the new members:
   igra access request --admin --group {name} | igra access grant --admin --group {name} -
3. Move the funds. Until the move, {old} pays and {name} does not:
   igra move {old} --to {name}",
                backup = self.backup.display(),
            );
            return Ok(());
        }
        let policy = self.policy_file();
        let allow = match has_owners {
            true => format!("Allow a recipient:\n   igra policy add-recipient {} ADDRESS", policy.display()),
            false => format!(
                "Allow a recipient:
   {}
   kubectl wait grouppolicy {name} -n {namespace} --for=condition=Programmed --timeout 3m",
                kubectl::patch(
                    "grouppolicy",
                    name,
                    namespace,
                    &json!({"spec": {"destinations": {"allow": ["ADDRESS"]}}})
                )
            ),
        };
        let (keys, quorum) =
            (self.backup.display(), usize::from(self.threshold).max(group.spec.members.len() / 2 + 1));
        let steps = [
            self.is_production()
                .then(|| format!("Check the group and its key backups:\n   igra check {name} --keys {keys}")),
            Some(format!(
                "Move the files in {keys} to safe offline locations.\n   If the cluster is lost, you need the key \
                 backups of {quorum} members to recover the funds."
            )),
            group
                .spec
                .backup
                .is_none()
                .then(|| "Enable backups of the group's payment history: see igra backup --help.".to_owned()),
            Some(match self.is_production() {
                true => {
                    "Only when the check has passed, send a small amount to the group's address.".to_owned()
                }
                false => {
                    "Send a small amount to the group's address, unless it already has funds.".to_owned()
                }
            }),
            Some(allow),
            Some(format!("Pay:\n   igra pay ADDRESS 1.5 --group {name}")),
        ];
        println!("\nThe group's address: {address}\n\nNext:");
        for (number, step) in (1..).zip(steps.into_iter().flatten()) {
            println!("{number}. {step}");
        }
        self.print_advice(&group, file::complete(&policy).ok().as_ref().map(SignedPolicy::owners));
        Ok(())
    }
}
