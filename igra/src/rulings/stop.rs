//! `igra freeze` and `igra refuse`: a guardian stops all payments, or one.

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use futures::future::join_all;
use igra_config::text::visible;
use igra_core::{MAX_REASON_BYTES, Says, SessionState, UnixSeconds};
use igra_tx::EventKey;
use serde_json::json;
use tokio::time::timeout;

use super::{Contact, GroupFile, KeyFile, now, sure::Stop};
use crate::{desk::Members, follow::Event, output::Output, progress::Progress, signer::Refused};

pub const FREEZE_EXAMPLES: &str = "Examples:
  igra freeze --reason \"the desk's laptop was stolen\"
  igra freeze --reason stolen --url https://alpha.example.org --config group.yaml --access anna

The policy must name you under `guardians`. The members then sign no payment and no move of the coins. What any of them has
signed already may still be paid. It ends when a policy lists the stop's hash under `lifted`. The command fails unless the stop is sure.";

pub const REFUSE_EXAMPLES: &str = "Examples:
  igra refuse 4f0c… --reason \"unknown invoice\"

The policy must name you under `guardians`. The payment is held until its deadline passes, or until a policy lists the stop's
hash under `lifted`. `igra held` shows the keys of the events. The command fails unless the stop is sure and has come in time.";

const EVERY: Duration = Duration::from_millis(250);
/// The look at an event must not delay its stop for long.
const LOOK: Duration = Duration::from_secs(2);

#[derive(Args, Debug)]
pub struct Refuse {
    /// The key of the payment's event
    #[arg(value_name = "EVENT")]
    event: EventKey,
    /// Refuse it although no member knows it yet
    #[arg(long)]
    unseen: bool,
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
    /// How long to wait until enough members have the stop
    #[arg(long, value_name = "TIME", default_value = "15s")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Refuse {
    pub async fn run(self) -> Result<()> {
        let (mut contact, progress) = self.stop.open().await?;
        // A mistyped key would stop nothing.
        match contact.views_of(self.event).await {
            Some(views) if views.is_empty() => ensure!(
                self.unseen,
                "no member knows this event: compare it with `igra held`, or add --unseen if it is still to come"
            ),
            views => views.iter().flatten().take(1).for_each(|view| eprintln!("{}", view.summary())),
        }
        let stop = self.stop.give(&mut contact, Some(self.event), &progress).await?;
        let lacking = contact.group.members().len() - stop.members.len();
        for view in contact.views_of(self.event).await.unwrap_or_default() {
            ensure!(
                !is_too_late(&view, lacking, contact.group.threshold().needed()),
                "too late: {}",
                visible(view.why())
            );
        }
        self.stop.report(&mut contact, &stop, &progress).await
    }
}

impl Freeze {
    pub async fn run(self) -> Result<()> {
        let (mut contact, progress) = self.open().await?;
        let stop = self.give(&mut contact, None, &progress).await?;
        if stop.members.len() < contact.group.members().len() {
            progress
                .warn("a member that lacks the stop can complete a payment that others had signed before");
        }
        self.report(&mut contact, &stop, &progress).await
    }

    async fn open(&self) -> Result<(Contact, Progress)> {
        Ok((Contact::open(&self.members, &self.group_file).await?, Progress::new()))
    }

    /// Fails unless the stop becomes sure. Each run signs a new one, so no message from before it can vouch for it.
    async fn give(
        &self,
        contact: &mut Contact,
        event: Option<EventKey>,
        progress: &Progress,
    ) -> Result<Stop> {
        let says = Says::Stop { time: now(), reason: self.reason.clone(), event };
        ensure!(says.is_well_formed(), "a reason has from 1 to {MAX_REASON_BYTES} bytes, in one line");
        let ruling = contact.sign(says, &contact.key(&self.key_file)?);
        let hash = ruling.says.hash(contact.group.id());
        progress.done(format!("{} took the stop {hash}", contact.send(&ruling, progress).await?.join(", ")));
        let began = Instant::now();
        let stop = loop {
            let stops = contact
                .stops(UnixSeconds(0), Some(&ruling))
                .await
                .context("could not see whether the stop is sure; that needs a token or a correct clock")?;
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
        let advice = "Run this again with other members, or let their administrators halt them";
        ensure!(stop.sure, "{}. {advice}", stop.standing());
        Ok(stop)
    }

    async fn report(&self, contact: &mut Contact, stop: &Stop, progress: &Progress) -> Result<()> {
        progress.done(stop.standing());
        if self.output == Output::Text {
            let all = contact.stops(UnixSeconds(0), Some(&stop.ruling)).await.unwrap_or_default();
            let same = all.iter().filter(|other| other.ruling.says.event() == stop.ruling.says.event());
            let hashes = BTreeSet::from_iter(same.chain([stop]).map(|stop| stop.hash));
            println!("To end it, the policy needs:\n  lifted: {}", json!(hashes));
        }
        Ok(())
    }
}

impl Contact {
    /// What the members that know an event say of it. `None` if none of them says whether it does.
    async fn views_of(&mut self, event: EventKey) -> Option<Vec<Event>> {
        let path = format!("/v1/events/{event}");
        let asked = self.signers.iter_mut().map(|signer| timeout(LOOK, signer.get::<Event>(&path)));
        let answers = Vec::from_iter(join_all(asked).await.into_iter().flatten());
        let is_answer =
            |answer: &Result<Event>| answer.as_ref().err().is_none_or(|it| Refused::is(it, "unknown_event"));
        answers.iter().any(is_answer).then(|| answers.into_iter().flatten().collect())
    }
}

/// Whether the payment has its partials, or could get them from the members that lack the stop.
fn is_too_late(view: &Event, lacking: usize, needed: u8) -> bool {
    use SessionState::{Accepted, Assembled, Paid, Settled, Submitted};
    let is_signed = matches!(view.state, Assembled | Submitted | Accepted | Settled | Paid);
    view.kind.as_deref() != Some("void")
        && (is_signed || view.partials.len() + lacking >= usize::from(needed))
}
