//! `igra freeze` and `igra refuse`: a guardian stops all payments, or one.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_core::{MAX_REASON_BYTES, Says, UnixSeconds};
use igra_tx::EventKey;
use k8s_openapi::jiff::Timestamp;
use serde_json::json;

use super::{Contact, GroupFile, KeyFile, sure::Stop};
use crate::{desk::Members, output::Output, progress::Progress};

pub const FREEZE_EXAMPLES: &str = "Examples:
  igra freeze --reason \"the desk's laptop was stolen\"
  igra freeze --reason stolen --url https://alpha.example.org --config group.yaml --access anna

The policy must name you under `guardians`. The members then sign no payment and no move of the coins. What is signed already
may still be paid. It ends when a policy lists the stop's hash under `lifted`. The command fails unless the stop is sure.";

pub const REFUSE_EXAMPLES: &str = "Examples:
  igra refuse 4f0c… --reason \"unknown invoice\"

The policy must name you under `guardians`. The payment is held until its deadline passes, or until a policy lists the stop's
hash under `lifted`. `igra held` shows the keys of the events. The command fails unless the stop is sure.";

const EVERY: Duration = Duration::from_millis(250);

#[derive(Args, Debug)]
pub struct Refuse {
    /// The key of the payment's event
    #[arg(value_name = "EVENT")]
    event: EventKey,
    #[command(flatten)]
    stop: Freeze,
}

#[derive(Args, Debug)]
pub struct Freeze {
    /// Why; it is kept forever
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    members: Members,
    #[command(flatten)]
    group_file: GroupFile,
    #[command(flatten)]
    key_file: KeyFile,
    /// How long to wait until enough members hold the stop
    #[arg(long, value_name = "TIME", default_value = "15s")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Refuse {
    pub async fn run(self) -> Result<()> {
        self.stop.run(Some(self.event)).await
    }
}

impl Freeze {
    pub async fn run(self, event: Option<EventKey>) -> Result<()> {
        let time = UnixSeconds(Timestamp::now().as_second().unsigned_abs());
        let says = Says::Stop { time, reason: self.reason.clone(), event };
        ensure!(says.is_well_formed(), "a reason has from 1 to {MAX_REASON_BYTES} bytes, in one line");
        let (mut contact, progress) =
            (Contact::open(&self.members, &self.group_file).await?, Progress::new());
        let key = contact.key(&self.key_file)?;
        // A second run signs the same stop, so that the owners have only one to lift.
        let is_same = |stop: &Stop| {
            let earlier = &stop.ruling;
            (&earlier.public_key, earlier.says.event(), earlier.says.reason())
                == (&key.public_key(), event, says.reason())
        };
        let earlier = contact.stops().await.unwrap_or_default().into_iter().find(is_same);
        let ruling = contact.sign(earlier.map_or(says, |stop| stop.ruling.says), &key);
        let hash = ruling.says.hash(contact.group.id());
        progress.done(format!("{} took the stop {hash}", contact.send(&ruling, &progress).await?.join(", ")));
        let began = Instant::now();
        let stop = loop {
            let stops = contact.stops().await.context("could not see whether the stop is sure")?;
            let stop = stops
                .into_iter()
                .find(|stop| stop.hash == hash && stop.ruling.public_key == ruling.public_key);
            if stop.as_ref().is_some_and(|stop| stop.sure) || began.elapsed() > *self.timeout {
                break stop.context("no member shows the stop: has the payment ended, or expired?")?;
            }
            progress.doing("waiting for the other members");
            tokio::time::sleep(EVERY).await;
        };
        if self.output == Output::Json {
            println!("{}", json!(stop));
        }
        ensure!(
            stop.sure,
            "{}. Run this again with other members, or let their administrators halt them",
            stop.standing()
        );
        progress.done(stop.standing());
        if self.output == Output::Text {
            println!("To end it, the policy needs:\n  lifted: ['{hash}']");
        }
        Ok(())
    }
}
