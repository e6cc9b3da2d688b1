//! `igra budget`: shows how much the policy's volumes have left.

use std::time::{Duration, UNIX_EPOCH};

use anyhow::Result;
use clap::Args;
use igra_config::text::visible;
use igra_group::Sompi;
use serde::Deserialize;
use serde_json::Value;

use crate::{output::Output, reach::Reach, signer::first_answer};

pub const EXAMPLES: &str = "Examples:
  igra budget
  igra budget --output json | jq .budgets";

#[derive(Args, Debug)]
pub struct Budget {
    /// Ask this member [default: the first one that answers]
    #[arg(long, value_name = "NAME")]
    member: Option<String>,
    #[command(flatten)]
    reach: Reach,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Volume {
    rule: String,
    source: Option<String>,
    destination: Option<String>,
    limit_sompi: String,
    free_sompi: String,
    frees_at: Option<u64>,
}

impl Budget {
    pub async fn run(self) -> Result<()> {
        let signers = &mut self.reach.open().await?.readers(self.member.as_slice())?;
        let mut answer: Value = first_answer(signers, "/v1/budget").await?;
        if self.output == Output::Json {
            println!("{answer}");
            return Ok(());
        }
        let volumes: Vec<Volume> = serde_json::from_value(answer["budgets"].take())?;
        if volumes.is_empty() {
            println!("No volume of the policy counts anything.");
        }
        for volume in volumes {
            println!("{}", visible(&volume.in_words()?));
        }
        Ok(())
    }
}

impl Volume {
    fn in_words(&self) -> Result<String> {
        let (free, limit) = (Sompi(self.free_sompi.parse()?), Sompi(self.limit_sompi.parse()?));
        let of = self.source.as_ref().or(self.destination.as_ref()).map(|of| format!(" ({of})"));
        let at = self.frees_at.and_then(|at| UNIX_EPOCH.checked_add(Duration::from_secs(at)));
        let more = at.map(|at| format!(", and more from {}", humantime::format_rfc3339_seconds(at)));
        Ok(format!(
            "{}{}: {free} of {limit} left{}",
            self.rule,
            of.unwrap_or_default(),
            more.unwrap_or_default()
        ))
    }
}
