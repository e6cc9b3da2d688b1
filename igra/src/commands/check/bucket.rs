//! Reads the newest backup from the group's bucket. The members know only that a backup was saved, not that it is still there.

use std::{path::Path, time::Duration};

use anyhow::{Context, Result};
use igra_crds::{SignerGroup, convert::group_of, role::Role};
use kube::ResourceExt;
use tokio::time::timeout;

use crate::{
    backup::{BackupLocation, Saved, layout},
    cluster::Cluster,
    keys::companion::{CompanionSecret, Given},
};

/// The bucket may be reachable only from inside the cluster.
const RESPONDS_WITHIN: Duration = Duration::from_secs(10);

/// When the newest backup was created. `None` if the bucket has none, or the group declares no backups.
pub async fn newest(cluster: &Cluster, group: &SignerGroup, variables: Option<&Path>) -> Result<Option<u64>> {
    let Some(declared) = &group.spec.backup else { return Ok(None) };
    let variables = match variables {
        Some(_) => Given::variables(Role::Backup, variables)?.as_text(),
        None => CompanionSecret::read(cluster, group, Role::Backup, Given::default()).await?.s3_variables(),
    };
    let place = BackupLocation::open_with(&declared.to, &group.name_any(), &variables)?;
    let names = timeout(RESPONDS_WITHIN, layout::names(&place)).await;
    let wallet = group_of(&group.spec).context("the SignerGroup is not valid")?;
    let members = Vec::from_iter(wallet.members().iter().map(|member| member.transport));
    for name in names.ok().with_context(|| format!("{place} does not respond"))?? {
        if let Some((saved, _)) = Saved::read(&place, &name, None, &members).await? {
            return Ok(Some(saved.about.time));
        }
    }
    Ok(None)
}
