//! `igra policy confirm`: tells the members of this cluster which policy is the newest of their owners.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::Args;

use crate::{
    connect::{GroupFlags, PodExec},
    policy::{
        check_for,
        confirmation::{Order, QUESTION, show},
        file, local_members, would_skip_timelock,
    },
    terminal::{Progress, confirm, in_words},
};

pub const EXAMPLES: &str = "Examples:
  igra policy confirm policy.yaml --reason \"anna sent me the file\"

A member with owners signs nothing after a new volume or a quarantine, until it gets this order. Take the file from the owners,
and not from the cluster: somebody may have put an old policy there. You need the right to exec into the members' pods.";

#[derive(Args, Debug)]
pub struct Confirm {
    /// The newest policy that the owners signed
    #[arg(value_name = "FILE")]
    policy: PathBuf,
    /// Where you have the file from; it is kept forever
    #[arg(long, value_name = "TEXT", default_value = "igra policy confirm")]
    reason: String,
    /// Allow at once what the policy loosens, although its delay has not ended
    #[arg(long)]
    end_delay: bool,
    #[command(flatten)]
    reach: GroupFlags,
    /// Do not ask
    #[arg(long)]
    yes: bool,
    /// How long to wait for each member, which needs the policy and its Kaspa node first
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
        show(&signed);
        if !self.end_delay {
            missed = would_skip_timelock(&cluster, &group, &signed, &progress).await;
        }
        confirm::ask(QUESTION, self.yes)?;
        for (member, _) in members {
            if missed.contains(&member.name) {
                continue;
            }
            let order = Order {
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
            "the policy is not confirmed at {}: run this command again",
            missed.join(", ")
        );
        Ok(())
    }
}
