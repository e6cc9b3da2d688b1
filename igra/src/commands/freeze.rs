//! `igra freeze`: a guardian stops all payments.

use anyhow::Result;
use clap::Args;

use crate::approvals::stop::StopFlags;

pub const EXAMPLES: &str = "Examples:
  igra freeze --reason \"the desk's laptop was stolen\"
  igra freeze --reason stolen --url https://alpha.example.org --config group.yaml --access anna

The policy must name you under `guardians`. The members then sign no payment and no move of the coins. What any of them has
signed already may still be paid. It ends when a policy lists the stop's hash under `lifted`. The command fails unless the stop is sure.";

#[derive(Args, Debug)]
pub struct Freeze {
    #[command(flatten)]
    stop: StopFlags,
}

impl Freeze {
    pub async fn run(self) -> Result<()> {
        let (mut contact, progress) = self.stop.open().await?;
        let stop = self.stop.give(&mut contact, None, &progress).await?;
        if stop.members.len() < contact.group.members().len() {
            progress
                .warn("a member that lacks the stop can complete a payment that others had signed before");
        }
        self.stop.report(&mut contact, &stop, &progress).await
    }
}
