//! Signs and sends a guardian's veto or freeze, and waits until enough members have it.

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_core::{MAX_REASON_BYTES, Says, UnixSeconds};
use igra_tx::EventKey;
use serde_json::json;

use super::{Contact, GroupFile, KeyFile, confirmed_stops::GuardianStop};
use crate::{
    connect::Target,
    payments::lists::ListPayment,
    terminal::{Output, Progress, now},
};

const EVERY: Duration = Duration::from_millis(250);
#[derive(Args, Debug)]
pub struct GuardianStopFlags {
    /// The reason for the veto or freeze; it is recorded permanently
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    group_file: GroupFile,
    #[command(flatten)]
    key_file: KeyFile,
    /// How long to wait until the veto or freeze is binding
    #[arg(long, value_name = "TIME", default_value = "15s")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
}

impl GuardianStopFlags {
    pub async fn open(&self) -> Result<(Contact, Progress)> {
        Ok((Contact::open(&self.target, &self.group_file).await?, Progress::new()))
    }

    /// Fails unless the stop becomes binding. Each run signs a new stop, so no earlier message can vouch for it.
    pub async fn give(
        &self,
        contact: &mut Contact,
        event: Option<EventKey>,
        progress: &Progress,
    ) -> Result<GuardianStop> {
        let says = Says::Stop { time: UnixSeconds(now()), reason: self.reason.clone(), event };
        ensure!(says.is_well_formed(), "--reason must be a single line of 1 to {MAX_REASON_BYTES} bytes");
        let ruling = contact.sign(says, &self.key_file)?;
        let hash = ruling.says.hash(contact.group.id());
        let mut accepted = contact.send(&ruling, progress).await?;
        progress.done(format!("{} accepted the veto or freeze {hash}", accepted.join(", ")));
        let began = Instant::now();
        let stop = loop {
            let stops = contact.stops(UnixSeconds(0), Some(&ruling)).await.context(
                "could not check whether the veto or freeze is binding; the check needs a token or a \
                 correct clock",
            )?;
            let stop = stops
                .into_iter()
                .find(|stop| stop.hash == hash && stop.ruling.public_key == ruling.public_key);
            if stop.as_ref().is_some_and(|stop| stop.sure) || began.elapsed() > *self.timeout {
                break stop.context(
                    "no member reports the veto or freeze: the payment may already have finished or expired",
                )?;
            }
            progress.doing("waiting for the other members");
            tokio::time::sleep(EVERY).await;
        };
        if self.output == Output::Json {
            println!("{}", json!(stop));
        }
        accepted.retain(|name| contact.group.index_by_name(name).is_some() && !stop.members.contains(name));
        ensure!(
            stop.sure || accepted.is_empty(),
            "{}. It is stored at {}, but a member confirms it only once its own policy is confirmed, for \
             example by `igra recover`. Do not send it to them again: `igra show held` shows when it is binding. If \
             no recovery is under way, ask the members' administrators to halt them",
            stop.standing(),
            accepted.join(", ")
        );
        let advice =
            "Run this command again against the other members, or ask their administrators to halt them";
        ensure!(stop.sure, "{}. {advice}", stop.standing());
        Ok(stop)
    }

    /// Vetoes each of these lines, and fails unless all vetoes become binding.
    pub async fn give_all(
        &self,
        contact: &mut Contact,
        lines: &[&ListPayment],
        progress: &Progress,
    ) -> Result<Vec<GuardianStop>> {
        let time = UnixSeconds(now());
        let veto = |line: &&ListPayment| {
            let says = Says::Stop { time, reason: self.reason.clone(), event: Some(line.key) };
            ensure!(says.is_well_formed(), "--reason must be a single line of 1 to {MAX_REASON_BYTES} bytes");
            contact.sign(says, &self.key_file)
        };
        let rulings = lines.iter().map(veto).collect::<Result<Vec<_>>>()?;
        contact.send_all(&rulings, lines).await?;
        let mut stops = Vec::new();
        let awaited = async || {
            stops = contact.stops(UnixSeconds(0), rulings.last()).await?;
            stops.retain(|stop| stop.sure && rulings.contains(&stop.ruling));
            Ok((stops.len() < rulings.len())
                .then(|| format!("{} vetoes to be binding", rulings.len() - stops.len())))
        };
        progress.wait(*self.timeout, awaited).await.context("the group may still pay lines of the list")?;
        match self.output {
            Output::Json => println!("{}", json!(stops)),
            Output::Text => println!(
                "The vetoes are binding. To lift them, add this to the policy:\n  lifted: {}",
                json!(Vec::from_iter(stops.iter().map(|stop| stop.hash)))
            ),
        }
        Ok(stops)
    }

    pub async fn report(
        &self,
        contact: &mut Contact,
        stop: &GuardianStop,
        progress: &Progress,
    ) -> Result<()> {
        progress.done(stop.standing());
        if self.output == Output::Text {
            let all = contact.stops(UnixSeconds(0), Some(&stop.ruling)).await.unwrap_or_default();
            let same = all.iter().filter(|other| other.ruling.says.event() == stop.ruling.says.event());
            let hashes = BTreeSet::from_iter(same.chain([stop]).map(|stop| stop.hash));
            println!("To lift the veto or freeze, add this to the policy:\n  lifted: {}", json!(hashes));
        }
        Ok(())
    }
}
