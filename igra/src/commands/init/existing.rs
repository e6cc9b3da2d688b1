//! Continues with a group that exists already, and changes none of its settings.

use anyhow::{Result, ensure};
use igra_crds::{SignerGroup, convert::group_of};
use igra_keys::Backup;
use igra_status::kubectl;
use kube::ResourceExt;
use serde_json::json;

use super::Init;
use crate::{
    keys::{Joined, KeyLocations, KeysAre, entries, member},
    terminal::Progress,
};

impl Init {
    pub(super) async fn continue_with(
        &self,
        group: &SignerGroup,
        joined: Option<&[Joined]>,
        places: &KeyLocations<'_>,
        progress: &Progress,
    ) -> Result<()> {
        let cluster = places.cluster;
        let has_hidden_secrets = joined.into_iter().flatten().any(|member| member.keys == KeysAre::Hidden);
        self.compare(group)?;
        progress.done(format!("the group {} already exists and was not changed", self.name));
        if self.directory.dir.is_none() {
            self.advice_on_other_settings(group)?.into_iter().for_each(|advice| progress.warn(advice));
        }
        let wallet = joined.map(|members| self.wallet(members)).transpose()?;
        // Each person who ran `igra keys join` has a backup of their own, which still lacks the other public keys.
        if let Some((members, wallet)) = joined.zip(wallet.as_ref()) {
            let is_same = group_of(&group.spec)
                .is_some_and(|found| found.wallet().address() == wallet.wallet().address());
            ensure!(
                is_same,
                "the keys of the group {} differ from these member entries: do not send funds to its address",
                self.name
            );
            entries::complete_backups(members, wallet, places, progress)?;
        }
        if let Some(wallet) = wallet.as_ref().filter(|_| has_hidden_secrets) {
            for own in joined.into_iter().flatten().filter(|member| member.keys == KeysAre::Here) {
                let name = &own.entry.name;
                let is_complete =
                    Backup::read(&places.backup(name)).is_ok_and(|backup| backup.wallet.is_some());
                ensure!(
                    is_complete,
                    "the key backup of {name} is missing or incomplete: specify its directory with --backup"
                );
            }
            self.print_key_holder(wallet, &cluster.namespace);
            return Ok(());
        }
        let has_demands =
            places.owners.is_some() || self.wrapping.vault.is_some() || self.wrapping.without_vault;
        for member in group.spec.members.iter().filter(|member| member.local.is_some() && has_demands) {
            if let Some(found) = member::find(cluster, &member::secret_name(&self.name, &member.name)).await?
            {
                places.check_pin(&member.name, found.owners)?;
                found.check_wrapping(&self.wrapping, places.names(&member.name))?;
            }
        }
        if let Some(dir) = &self.directory.dir {
            return self.print_is_applied(dir, group, progress);
        }
        self.finish(cluster, progress, wallet.as_ref(), false).await
    }

    /// Fails if the group that is there is another one than the one that was asked for.
    fn compare(&self, group: &SignerGroup) -> Result<()> {
        let names: Vec<&str> = group.spec.members.iter().map(|member| member.name.as_str()).collect();
        let network = serde_json::to_value(group.spec.network)?;
        let is_same = group.spec.threshold == self.threshold
            && network == self.network().as_str()
            && (self.old.is_none() || group.spec.predecessor == self.group(&[])?.spec.predecessor)
            && (self.members.is_empty() || names == self.members);
        ensure!(
            is_same,
            "a different group named {} already exists: {}-of-{} on {}, with the members {}",
            self.name,
            group.spec.threshold,
            names.len(),
            network.as_str().unwrap_or_default(),
            names.join(", ")
        );
        Ok(())
    }

    /// A second run changes nothing, so somebody who corrects an argument has to learn how to apply it.
    pub(super) fn advice_on_other_settings(&self, group: &SignerGroup) -> Result<Vec<String>> {
        let (asked, found) =
            (serde_json::to_value(self.group(&[])?.spec)?, serde_json::to_value(&group.spec)?);
        let fields =
            ["kaspaNode", "storage", "gossip"].into_iter().filter(|field| asked[field] != found[field]);
        let changes = fields.map(|field| (field, json!({field: asked[field]})));
        // A merge patch keeps the other settings of spec.pod, which have no flags.
        let secrets = self.has_other_pull_secrets(group).then(|| {
            ("pod.imagePullSecrets", json!({"pod": {"imagePullSecrets": asked["pod"]["imagePullSecrets"]}}))
        });
        let namespace = group.namespace().unwrap_or_default();
        let advice = changes.chain(secrets).map(|(field, spec)| {
            format!(
                "the group's spec.{field} differs from these arguments. To apply them, run: {}",
                kubectl::patch("signergroup", &self.name, &namespace, &json!({"spec": spec}))
            )
        });
        Ok(advice.collect())
    }

    /// Without the flag, the group's own pull Secrets are right.
    pub(super) fn has_other_pull_secrets(&self, group: &SignerGroup) -> bool {
        !self.image_pull_secret.is_empty() && self.image_pull_secret != pull_secrets(group)
    }
}

pub(super) fn pull_secrets(group: &SignerGroup) -> Vec<String> {
    let secrets = group.spec.pod.iter().flat_map(|pod| &pod.image_pull_secrets).flatten();
    secrets.map(|secret| secret.name.clone()).collect()
}
