//! `igra audit`: prints the audit log of one member.

use std::{
    io::{ErrorKind, Write, stdout},
    time::{Duration, UNIX_EPOCH},
};

use anyhow::{Result, bail};
use clap::Args;
use igra_config::text::visible;
use serde::Deserialize;
use serde_json::{Value, value::RawValue};

use crate::{
    output::Output,
    progress::Progress,
    reach::Reach,
    signer::{Refused, first_answer},
    why::Which,
};

pub const EXAMPLES: &str = "Examples:
  igra audit --since 1h
  igra audit --payment invoice-17
  igra audit --member alpha --output json > audit-alpha.jsonl

Each member has its own log, with every fact about money that it has learnt.";

#[derive(Args, Debug)]
pub struct Audit {
    /// Show only what was written within this time: 15m, 1h, 7days
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    since: Option<Duration>,
    /// Show only what concerns this payment: its id, or the key of its event
    #[arg(long, value_name = "PAYMENT")]
    payment: Option<String>,
    /// The source of that payment [default: the one that has the id]
    #[arg(long, value_name = "NAME", requires = "payment")]
    source: Option<String>,
    /// That payment is given by the key of its event
    #[arg(long, requires = "payment", conflicts_with = "source")]
    key: bool,
    /// Show the log of this member [default: the first one that answers]
    #[arg(long, value_name = "NAME")]
    member: Option<String>,
    #[command(flatten)]
    reach: Reach,
    /// With json, one object a line
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// A page of `GET /v1/audit`.
#[derive(Deserialize)]
pub struct Page {
    pub entries: Vec<Entry>,
    pub next: Option<u64>,
}

#[derive(Deserialize)]
pub struct Entry {
    pub line: Box<RawValue>,
    text: String,
}

impl Audit {
    pub async fn run(self) -> Result<()> {
        let group = self.reach.open().await?;
        let signers = &mut group.readers(self.member.as_slice())?;
        let since = self.since.map(|since| UNIX_EPOCH.elapsed().unwrap_or_default().saturating_sub(since));
        let since = since.unwrap_or_default().as_secs();
        let follows_payment = self.payment.is_some();
        let path = match self.payment {
            // An entry `signed` is found only by its approval, which may be older than `since`.
            Some(payment) => {
                let which = Which { payment, source: self.source, is_key: self.key };
                format!("/v1/audit?event={}", which.key(group.wallet.network, signers).await?)
            }
            None => format!("/v1/audit?since={since}"),
        };
        let mut page: Page = match first_answer(signers, &path).await {
            Err(error) if Refused::is(&error, "not_found") => {
                bail!("the signers are too old for this: upgrade the group")
            }
            page => page?,
        };
        // Each member numbers its entries in its own way, so all pages come from the one that has answered.
        let signer = &mut signers[0];
        Progress::new().done(format!("the log of {}", signer.member));
        let (mut proposals, mut is_recent) = (String::new(), !follows_payment);
        loop {
            let mut shown = Vec::new();
            for entry in &page.entries {
                let line: Value = serde_json::from_str(entry.line.get())?;
                let approved =
                    line["proposal"].as_str().filter(|_| follows_payment && line["fact"] == "approved");
                proposals.extend(approved.map(|proposal| format!("{proposal},")));
                let time = line["time"].as_str().and_then(|time| humantime::parse_rfc3339(time).ok());
                is_recent |= time.is_none_or(|time| time >= UNIX_EPOCH + Duration::from_secs(since));
                shown.extend(is_recent.then_some(entry));
            }
            let text = |entry: &Entry| match self.output {
                Output::Text => visible(&entry.text).to_string() + "\n",
                Output::Json => format!("{}\n", entry.line),
            };
            match stdout().write_all(String::from_iter(shown.into_iter().map(text)).as_bytes()) {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => return Ok(()),
                written => written?,
            }
            let Some(after) = page.next else { return Ok(()) };
            page = signer.get(&format!("{path}&after={after}&proposals={proposals}")).await?;
        }
    }
}
