//! Finds mistakes in the arguments before any key or object is created.

use anyhow::{Context, Result, ensure};
use igra_keys::{Entry, MemberSecrets};
use kube::{ResourceExt, api::PostParams};

use super::Init;
use crate::{
    cluster::Cluster,
    keys::{Joined, KeysAre, member},
};

impl Init {
    pub(super) fn check(&self) -> Result<()> {
        let count = self.count();
        ensure!(
            (1..=count).contains(&usize::from(self.threshold)),
            "--threshold {} is out of range: it must be between 1 and the number of members, {count}",
            self.threshold
        );
        for (at, name) in self.members.iter().enumerate() {
            ensure!(!self.members[..at].contains(name), "--members lists {name} twice");
        }
        Ok(())
    }

    /// Wrapped keys need `local.vault` to start, and a successor must not drop Vault because a flag was forgotten.
    pub(super) async fn check_wrapping(&self, cluster: &Cluster, joined: &[Joined]) -> Result<()> {
        if let Some(old) = &self.old {
            let uses_vault =
                old.group.spec.members.iter().flat_map(|it| &it.local).any(|it| it.vault.is_some());
            self.wrapping.check_is_decided(&old.group.name_any(), uses_vault)?;
        }
        let here = joined.iter().filter(|it| it.keys == KeysAre::Here).map(|it| &it.entry.name);
        let local = Vec::from_iter(here.chain(&self.members));
        for name in &local {
            let found = member::find(cluster, &member::secret_name(&self.name, name)).await?;
            self.wrapping.check_is_decided(name, found.is_some_and(|found| found.vault.is_some()))?;
        }
        self.wrapping.check_serves(local.len())
    }

    /// Asks the API server whether it would accept such a group, before keys are created for it.
    pub(super) async fn rehearse(&self, cluster: &Cluster) -> Result<()> {
        self.dry_run(cluster, &self.stand_ins()?).await.context("no keys were created")
    }

    /// The members with keys that are thrown away.
    pub(super) fn stand_ins(&self) -> Result<Vec<Joined>> {
        let stand_in = |name: &String| {
            let secrets = MemberSecrets::generate(self.network());
            let entry = Entry {
                name: name.clone(),
                network: self.network(),
                public_key: secrets.public_key()?.to_string(),
                transport_id: secrets.transport_id().to_string(),
                addresses: Vec::new(),
                kaspawallet: None,
            };
            Ok(Joined { entry, keys: KeysAre::Here })
        };
        self.members.iter().map(stand_in).collect()
    }

    pub(super) async fn dry_run(&self, cluster: &Cluster, members: &[Joined]) -> Result<()> {
        let trial = PostParams { dry_run: true, ..PostParams::default() };
        cluster.groups().create(&trial, &self.group(members)?).await?;
        Ok(())
    }
}
