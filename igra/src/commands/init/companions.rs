//! `igra init --succeeds`: copies the Secrets of the companions that the new group inherits. A companion reads only the
//! Secret with its own name.

use anyhow::{Context, Result};
use igra_crds::{SignerGroup, role::Role};
use k8s_openapi::api::core::v1::Secret;
use kube::{
    ResourceExt,
    api::{ObjectMeta, PostParams},
};

use super::create::create;
use crate::{cluster::Cluster, terminal::Progress};

/// A Secret that the new group already has is not changed.
pub async fn copy_secrets(
    cluster: &Cluster,
    old: &str,
    new: &SignerGroup,
    progress: &Progress,
) -> Result<()> {
    let secrets = cluster.api::<Secret>();
    for role in Role::declared(&new.spec) {
        let (from, to) = (role.object_name(old), role.object_name(&new.name_any()));
        let failed = || format!("could not copy the Secret {from} to {to}");
        let Some(secret) = secrets.get_opt(&from).await.with_context(failed)? else { continue };
        let copy =
            Secret { metadata: ObjectMeta { name: Some(to.clone()), ..ObjectMeta::default() }, ..secret };
        if create(&secrets, &copy, &PostParams::default()).await.with_context(failed)? {
            progress.done(format!("Secret {to}, copied from {from}"));
        }
    }
    Ok(())
}
