//! `igra resume`: shows why the members of this cluster are halted, and lets them go on.

use anyhow::{Result, ensure};
use clap::Args;
use futures::future::join_all;
use serde_json::{Value, json};

use crate::{confirm, output::in_words, progress::Progress, reach::Reach};

pub const EXAMPLES: &str = "Examples:
  igra resume --reason \"the desk has a new key\"

An alarm can halt a member too, so the command shows each member's reasons and asks first. It clears only those that it has
shown. It needs an administrator's tokens: see `igra access --help`.";

#[derive(Args, Debug)]
pub struct Resume {
    /// Why the cause is gone; it is kept forever
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Give the order only to this member; repeat it for more [default: all of this cluster]
    #[arg(long, value_name = "NAME")]
    member: Vec<String>,
    /// Do not ask
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    reach: Reach,
}

impl Resume {
    pub async fn run(self) -> Result<()> {
        let (group, progress) = (self.reach.open().await?, Progress::new());
        let mut signers = group.administered(&self.member)?;
        let views = join_all(signers.iter_mut().map(|signer| signer.get::<Value>("/v1/group"))).await;
        let (mut halted, mut missed) = (Vec::new(), Vec::new());
        let mut miss = |member: &str, error: anyhow::Error| {
            progress.warn(format!("{member}: {}", in_words(&error)));
            missed.push(member.to_owned());
        };
        for (signer, view) in signers.iter_mut().zip(views) {
            match view.map(|view| view["halt"]["text"].as_str().map(str::to_owned)) {
                Ok(Some(text)) => {
                    progress.warn(format!("{} is halted: {text}", signer.member));
                    halted.push((signer, text));
                }
                Ok(None) => progress.done(format!("{} is not halted", signer.member)),
                Err(error) => miss(&signer.member, error),
            }
        }
        if !halted.is_empty() {
            confirm::ask("Is each of these causes gone?", self.yes)?;
        }
        for (signer, text) in halted {
            match signer.post::<Value>("/v1/halt/clear", &json!({"reason": self.reason, "halt": text})).await
            {
                Ok(_) => progress.done(format!("{} goes on", signer.member)),
                Err(error) => miss(&signer.member, error),
            }
        }
        group.warn_of_remote_members(&progress, "may still be halted");
        ensure!(missed.is_empty(), "{} may still be halted: run this command again", missed.join(", "));
        Ok(())
    }
}
