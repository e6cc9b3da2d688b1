//! `igra show audit`: prints the audit log of one member.

use std::{
    io::{ErrorKind, Write, stdout},
    time::{Duration, UNIX_EPOCH},
};

use anyhow::Result;
use clap::Args;
use igra_api::{AuditHeader, AuditItem, AuditQuery, routes};
use igra_config::text::visible;

use crate::{
    connect::{Target, first_answer},
    payments::lookup::Which,
    terminal::{Output, Progress},
};

pub const EXAMPLES: &str = "Examples:
  igra show audit --since 1h
  igra show audit --payment invoice-17
  igra show audit --member alpha --output json > audit-alpha.jsonl

Each member keeps its own audit log, which records everything that the member has learnt about payments and funds.";

#[derive(Args, Debug)]
pub struct Audit {
    /// Show only entries newer than this, for example 15m, 1h or 7days
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    since: Option<Duration>,
    /// Show only the entries for this payment, specified by its id or its event key
    #[arg(long, value_name = "PAYMENT")]
    payment: Option<String>,
    /// The source of the payment [default: the source that has the id]
    #[arg(long, value_name = "NAME", requires = "payment")]
    source: Option<String>,
    /// Treat the value of --payment as an event key
    #[arg(long, requires = "payment", conflicts_with = "source")]
    key: bool,
    /// Treat the value of --payment as the id of a request, even if it looks like an event key
    #[arg(long, requires = "payment", conflicts_with = "key")]
    id: bool,
    /// Show the log of this member [default: the first member that responds]
    #[arg(long, value_name = "NAME")]
    member: Option<String>,
    /// The output format; json prints one object per line
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
}

impl Audit {
    pub async fn run(self) -> Result<()> {
        let mut members = self.target.readers(self.member.as_slice()).await?;
        let signers = &mut members.signers;
        let since = self.since.map(|since| UNIX_EPOCH.elapsed().unwrap_or_default().saturating_sub(since));
        let since = since.unwrap_or_default().as_secs();
        let follows_payment = self.payment.is_some();
        let mut query = AuditQuery::default();
        match self.payment {
            // An entry `signed` is found only by its approval, which may be older than `since`.
            Some(payment) => {
                let which = Which { payment, source: self.source, is_key: self.key, is_id: self.id };
                query.event = Some(which.key(members.wallet.network, signers).await?.to_string());
            }
            None => query.since = Some(since),
        }
        let mut page = first_answer(signers, routes::AUDIT, &query).await?;
        // Each member numbers its entries in its own way, so all pages come from the one that has answered.
        let signer = &mut signers[0];
        Progress::new().done(format!("the log of {}", signer.member));
        let mut is_recent = !follows_payment;
        loop {
            let mut shown = Vec::new();
            for entry in &page.entries {
                let AuditHeader { fact, proposal, time, .. } = entry.head()?;
                let approved = proposal.filter(|_| follows_payment && fact == "approved");
                query.proposals.extend(approved.map(|proposal| format!("{proposal},")));
                let time = time.and_then(|time| humantime::parse_rfc3339(&time).ok());
                is_recent |= time.is_none_or(|time| time >= UNIX_EPOCH + Duration::from_secs(since));
                shown.extend(is_recent.then_some(entry));
            }
            let text = |entry: &AuditItem| match self.output {
                Output::Text => visible(&entry.text) + "\n",
                Output::Json => format!("{}\n", entry.line),
            };
            match stdout().write_all(String::from_iter(shown.into_iter().map(text)).as_bytes()) {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => return Ok(()),
                written => written?,
            }
            let Some(after) = page.next else { return Ok(()) };
            query.after = after;
            page = signer.call(routes::AUDIT, &query).await?;
        }
    }
}
