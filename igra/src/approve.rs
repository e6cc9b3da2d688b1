//! `igra approve`: adds a signature to a request that somebody else has begun.

use std::{fs, path::PathBuf, time::Duration};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_events::{RequestJson, event_key};

use crate::{
    confirm, follow,
    pay::{From, send},
    progress::Progress,
    rules,
};

pub const EXAMPLES: &str = "Examples:
  igra approve invoice-42.json

`igra pay` writes such a file if the policy asks for several approvers. The command shows the payment and asks before it signs.";

#[derive(Args, Debug)]
pub struct Approve {
    /// The request
    #[arg(value_name = "FILE")]
    request: PathBuf,
    #[command(flatten)]
    from: From,
    /// Sign without asking first
    #[arg(long)]
    yes: bool,
    /// How long to wait until the payment is settled; 0s does not wait
    #[arg(long, value_name = "TIME", default_value = "10m")]
    timeout: humantime::Duration,
}

impl Approve {
    pub async fn run(self) -> Result<()> {
        let file = self.request.display().to_string();
        let text = fs::read(&self.request).with_context(|| format!("could not read {file}"))?;
        let mut json = RequestJson::parse(&text).with_context(|| file.clone())?;
        let mut desk = self.from.open().await?;
        let (network, group) = json.signed_for()?;
        ensure!(
            (network, group) == (desk.wallet.network, desk.wallet.group),
            "{file} is a request to another group than {}",
            desk.group
        );
        ensure!(
            json.source == desk.source.name,
            "{file} is a request of the source {}: use --source",
            json.source
        );
        let request = json.request()?;
        request.check(network)?;
        if let Some(refusal) = rules::refusal(&desk.policy, &request.recipient, request.amount) {
            anyhow::bail!(refusal);
        }
        eprintln!(
            "{} to {}\nid {:?}, memo {:?}",
            request.amount, request.recipient, request.id, request.memo
        );
        confirm::ask("Sign this payment?", self.yes)?;
        let progress = Progress::new();
        let is_complete = desk.source.add_signature(desk.wallet, &mut json)?;
        fs::write(&self.request, serde_json::to_string_pretty(&json)? + "\n")
            .with_context(|| format!("could not write {file}"))?;
        progress.done("signed");
        if !is_complete {
            println!(
                "{} of {} approvers have signed. Send {file} to the next one.",
                json.approvals.len(),
                desk.source.needed
            );
            return Ok(());
        }
        send(&mut desk.signers, &json).await?;
        progress.done("sent to the group");
        let timeout: Duration = self.timeout.into();
        if !timeout.is_zero() {
            let key = event_key(network, &request.source, &request.id).to_string();
            let event = follow::until_settled(&mut desk.signers, &key, timeout, &progress).await?;
            println!("settled, transaction {}", event.transaction.unwrap_or_default());
        }
        Ok(())
    }
}
