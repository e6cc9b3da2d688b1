//! `igra policy confirm`: tells the members of this cluster which policy is the newest of their owners.

mod early_end;

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::Args;

use crate::{
    connect::{GroupFlags, PodExec},
    policy::{
        check_for,
        confirmation::{PolicyConfirmation, QUESTION, show},
        file, local_members, would_skip_timelock,
    },
    terminal::{Progress, confirm, in_words},
};

pub const EXAMPLES: &str = "Examples:
  igra policy confirm policy.yaml --reason \"anna sent me the file\"

The members of a new group sign nothing until you confirm their policy. Neither does a member with a new PVC, unless a
quorum of the others can confirm it. Get the file from the owners, not from the cluster, where someone may have applied
an old policy. You need permission to exec into the members' pods.

If all members have lost their PVCs, run `igra recover` instead. It also restores cancels, vetoes, freezes and the
timelock.";

#[derive(Args, Debug)]
pub struct Confirm {
    /// The newest policy that the owners signed
    #[arg(value_name = "FILE")]
    policy: PathBuf,
    /// Where you got the file; the members record this text permanently
    #[arg(long, value_name = "TEXT", default_value = "igra policy confirm")]
    reason: String,
    /// End the policy's timelock early, so that its looser rules take effect immediately. Lists the payments that this releases
    #[arg(long)]
    end_delay: bool,
    #[command(flatten)]
    reach: GroupFlags,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    /// How long to wait for each member, which must first receive the policy and reach its Kaspa node
    #[arg(long, value_name = "TIME", default_value = "2m")]
    timeout: humantime::Duration,
}

impl Confirm {
    pub async fn run(self) -> Result<()> {
        let (signed, progress) = (file::complete(&self.policy)?, Progress::new());
        let (cluster, group) = self.reach.find().await?;
        check_for(&signed, &group)?;
        let mut missed = Vec::new();
        let members = local_members(&cluster, &group, &progress).await?;
        if self.end_delay {
            let pods = members.iter().map(|(member, _)| PodExec::new(&cluster, &group, &member.name));
            early_end::show(&signed, &Vec::from_iter(pods), &progress).await;
            confirm::ask(early_end::QUESTION, self.yes)?;
        } else {
            show(&signed);
            missed = would_skip_timelock(&cluster, &group, &signed, &progress).await;
            confirm::ask(QUESTION, self.yes)?;
        }
        for (member, _) in members {
            if missed.contains(&member.name) {
                continue;
            }
            let order = PolicyConfirmation {
                signed: &signed,
                reason: &self.reason,
                ends_delay: self.end_delay,
                timeout: self.timeout.into(),
            };
            if let Err(error) = order.give(&PodExec::new(&cluster, &group, &member.name), &progress).await {
                progress.warn(in_words(&error));
                missed.push(member.name.clone());
            }
        }
        ensure!(
            missed.is_empty(),
            "the policy is not confirmed at {}: fix the causes above, and run this command again",
            missed.join(", ")
        );
        Ok(())
    }
}
