//! Lists the backup's tokens for confirmation, because a token that was revoked after the backup is still among them.

use anyhow::{Context, Result};
use igra_api::AcceptedToken;
use igra_config::text::table;
use igra_crds::role::Role;
use kube::ResourceExt;

use super::plan::Plan;
use crate::{
    cluster::Cluster,
    keys::Credentials,
    terminal::{Progress, confirm, time},
};

/// `None` if the Secret with the tokens exists, or the group needs none. Companions get new tokens, as theirs are lost.
pub async fn to_restore(
    cluster: &Cluster,
    Plan { group, saved, .. }: &Plan,
    wants_none: bool,
    yes: bool,
) -> Result<Option<Vec<AcceptedToken>>> {
    let secret = group.spec.api.tokens_secret_ref.as_ref().map(|secret| secret.name.clone());
    if cluster.missing_secrets(secret.clone()).await?.is_empty() {
        if let Some(secret) = secret.filter(|_| wants_none) {
            Progress::new().warn(format!(
                "the Secret {secret} exists, so its tokens stay valid: remove any stolen one with `igra access revoke`"
            ));
        }
        return Ok(None);
    }
    if wants_none {
        Credentials::to(group, saved.about.group_id)?.renew_tokens()?;
    }
    let mut tokens = saved.about.tokens.clone();
    tokens.retain(|token| !wants_none && Role::of_object(&group.name_any(), &token.name).is_none());
    if !tokens.is_empty() {
        eprintln!("These API tokens were valid at {}:", time(saved.about.time));
        let row = |AcceptedToken { name, member, roles, .. }: &AcceptedToken| {
            let at = member.as_ref().map(|member| format!(" at {member}")).unwrap_or_default();
            [format!("  {name}"), roles.join(", ") + &at]
        };
        eprint!("{}", table(tokens.iter().map(row)));
        eprintln!("To remove one again, run `igra access revoke NAME` while the members are still halted.");
        confirm::ask("Restore these tokens?", yes).context("to restore none, add --without-tokens")?;
    }
    Ok(Some(tokens))
}
