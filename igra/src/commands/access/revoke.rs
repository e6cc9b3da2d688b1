//! `igra access revoke`: removes the tokens of a person or an application, and their key from a policy's file.

use std::path::PathBuf;

use anyhow::Result;
use clap::Args;

use super::grant::DELAY;
use crate::{
    connect::GroupFlags,
    keys::{Tokens, access_request::checked},
    policy::change::{Change, CheckedChange},
    terminal::Progress,
};

#[derive(Args, Debug)]
pub struct Revoke {
    /// The name of the person or application, as `list` shows it
    name: String,
    /// Also remove the approver of that name from this policy file, with all its roles
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
}

impl Revoke {
    /// The tokens go first, so that a policy which cannot do without the approver delays nothing else.
    pub async fn run(self, reach: &GroupFlags) -> Result<()> {
        let ((cluster, group), progress) = (reach.find().await?, Progress::new());
        let (name, mut tokens) = (&self.name, Tokens::read(&cluster, &group).await?);
        let removed = tokens.file.remove(name)?;
        if removed.is_empty() {
            // A second run is no failure, but a name in another spelling must not look like one.
            checked(name.clone())?;
            progress.warn(format!("{name} has no token: `igra access list` shows all names"));
        } else {
            tokens.write().await?;
            progress.done(format!("removed the tokens {}; {DELAY}", removed.join(", ")));
        }
        if let Some(file) = &self.policy {
            let mut change = Change::for_group(file, &cluster, &group).await?;
            change.remove_approver(name);
            return change.check().and_then(CheckedChange::save);
        }
        // The Role that keeps the tokens need not be able to read the policy.
        let policy = cluster.policies().get(&group.spec.policy_ref.name).await.ok();
        if policy.is_none_or(|policy| policy.spec.approvers.iter().any(|approver| approver.name == *name)) {
            progress.warn(format!("to remove a key of {name} from the policy too, add --policy FILE"));
        }
        Ok(())
    }
}
