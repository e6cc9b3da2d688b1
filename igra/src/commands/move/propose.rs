//! Writes the successor into the old group's policy. That alone moves no coin.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use igra_api::GroupAnswer;
use igra_config::{Binding, SignedPolicy};
use igra_crds::{
    GroupPolicy,
    convert::{rules_as_signed, rules_of, signed_policy},
};
use kube::{
    ResourceExt,
    api::{Patch, PatchParams},
};
use serde_json::json;

use crate::{
    connect::ClusterGroup,
    policy::{Document, file},
    terminal::now,
};

/// For a group without owners.
pub async fn patch(old: &ClusterGroup, address: &str) -> Result<()> {
    let (name, patch) =
        (&old.group.spec.policy_ref.name, Patch::Merge(json!({"spec": {"successor": address}})));
    let patched = old.cluster.policies().patch(name, &PatchParams::default(), &patch).await;
    patched.map(drop).with_context(|| format!("could not change the policy {name}"))
}

/// Writes the policy that the owners have to sign, unless it is there, and returns its file. `None` if the group has no
/// owners, or if they have named the successor already.
pub async fn draft(old: &ClusterGroup, address: &str, members: &[GroupAnswer]) -> Result<Option<PathBuf>> {
    let policy = old.policy().await?;
    let is_named = policy.spec.successor.as_deref() == Some(address);
    let Some(last) = signed_policy(&policy.spec).transpose()?.filter(|_| !is_named) else { return Ok(None) };
    let file = PathBuf::from(format!("{}-move.yaml", old.group.name_any()));
    if file.exists() {
        let is_ours = matches!(Document::read(&file)?, Document::Resource { rules, .. } if rules.successor.as_deref() == Some(address));
        ensure!(
            is_ours,
            "{} already exists, but does not name the successor {address}: rename or remove the file",
            file.display()
        );
        return Ok(Some(file));
    }
    // The owners would sign an editor's change together with the move.
    rules_as_signed(&policy.spec)?;
    // They would also sign an older policy again that Git has put back.
    ensure!(
        members
            .iter()
            .filter_map(|it| it.signed_policy.as_ref())
            .all(|followed| followed.signature.hash == last.hash()),
        "members enforce a policy that differs from the GroupPolicy: first apply the newest policy that \
         the owners signed"
    );
    let mut draft = GroupPolicy::new(&policy.name_any(), policy.spec);
    (draft.metadata.namespace, draft.spec.successor) =
        (Some(old.cluster.namespace.clone()), Some(address.to_owned()));
    let rules = rules_of(&draft.spec)?;
    let serial = next_serial(last.binding().serial, now())?;
    let signed =
        SignedPolicy::new(Binding { serial, ..last.binding().clone() }, &rules, last.owners().clone());
    file::write(&file, &signed, Some(serde_yaml::to_value(draft)?))?;
    Ok(Some(file))
}

fn next_serial(last: u64, now: u64) -> Result<u64> {
    let next = last
        .checked_add(1)
        .context("the signed policy has the highest possible serial, so no policy can follow it")?;
    Ok(now.max(next))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_draft_has_a_higher_serial_than_the_last_policy_or_is_refused() {
        let serials = [5, 100, u64::MAX].map(|last| next_serial(last, 100).ok());

        assert_eq!(serials, [Some(100), Some(101), None]);
    }
}
