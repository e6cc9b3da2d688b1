//! `igra veto`: a guardian vetoes one payment.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use anyhow::{Result, bail, ensure};
use clap::Args;
use igra_api::EventAnswer;
use igra_config::text::visible;
use igra_core::{MAX_STOPS, SessionState};
use igra_tx::EventKey;

use crate::{
    approvals::{Contact, list::keys_of, stop::GuardianStopFlags},
    payments::{
        lists::{
            Format,
            review::{ReviewedLine, count_and_total},
        },
        lookup::keys_meant_by,
        summary, views,
    },
    terminal::{Progress, confirm},
};

pub const EXAMPLES: &str = "Examples:
  igra veto invoice-17 --reason \"unknown invoice\"
  igra veto --file payouts.csv --reason \"not the list that we agreed on\"

The policy must list you under `guardians`. A vetoed payment is held until its deadline passes, or until a policy lists
the veto's hash under `lifted`. `igra show held` lists the held payments. The command fails unless the veto
arrives in time and is binding: so many members have it that the others cannot pay.";

#[derive(Args, Debug)]
pub struct Veto {
    /// The payment's id or event key
    #[arg(value_name = "PAYMENT", required_unless_present_any = ["event", "file"], conflicts_with = "Format")]
    payment: Option<String>,
    /// The payment's event key, instead of PAYMENT. It is never taken for an id
    #[arg(long, value_name = "KEY", conflicts_with_all = ["payment", "source"])]
    event: Option<EventKey>,
    /// The source under which the payment was requested. PAYMENT is then an id, even if it looks like an event key
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    /// Veto the payment even if no member knows it yet. An id then needs --source
    #[arg(long)]
    unseen: bool,
    /// Veto every open request under the ids of this list
    #[arg(long, value_name = "FILE", conflicts_with_all = ["payment", "event", "unseen"])]
    file: Option<PathBuf>,
    /// With --file: do not ask for confirmation
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    stop: GuardianStopFlags,
    #[command(flatten)]
    format: Format,
}

impl Veto {
    pub async fn run(self) -> Result<()> {
        let (mut contact, progress) = self.stop.open().await?;
        if let Some(file) = &self.file {
            return self.veto_list(file, &mut contact, &progress).await;
        }
        let event = match self.event {
            Some(key) => key,
            None => {
                let payment = self.payment.as_deref().unwrap_or_default();
                ensure!(
                    !self.unseen
                        || self.source.is_some()
                        || payment.trim_start_matches("0x").parse::<EventKey>().is_ok(),
                    "with --unseen, an id needs --source NAME"
                );
                contact.event_of(payment, self.source.as_deref()).await?
            }
        };
        let events = match self.source {
            Some(_) => vec![event],
            None => {
                let has_prefix = self.payment.as_ref().is_some_and(|it| it.starts_with("0x"));
                keys_meant_by(event, has_prefix, contact.group.network(), &mut contact.signers).await
            }
        };
        let mut results = Vec::new();
        for event in events {
            results.push(self.veto(event, &mut contact, &progress).await);
        }
        results.into_iter().collect()
    }

    async fn veto_list(&self, file: &Path, contact: &mut Contact, progress: &Progress) -> Result<()> {
        let review = contact.review((file, &self.format), self.source.as_deref()).await?;
        review.show();
        let all_arrived = review.check_all_arrived();
        let open = review.with(ReviewedLine::is_open);
        ensure!(!open.is_empty(), "the group has no open request of this list, so nothing is vetoed");
        ensure!(
            open.len() <= MAX_STOPS,
            "a guardian can veto only {MAX_STOPS} payments: freeze the group with `igra freeze`, and have an administrator run \
             `igra cancel --file`"
        );
        confirm::ask(&format!("Veto {}?", count_and_total(&open)), self.yes)?;
        let stops = self.stop.give_all(contact, &open, progress).await?;
        let confirmed = stops.iter().map(|stop| stop.members.len()).min().unwrap_or_default();
        let (lacking, needed) =
            (contact.group.members().len() - confirmed, contact.group.threshold().needed());
        let (views, _) = views::views_of_many(&mut contact.signers, &keys_of(&open)).await?;
        let late = open
            .iter()
            .zip(views)
            .filter(|(_, views)| views.iter().any(|view| is_too_late(view, lacking, needed)));
        let late = Vec::from_iter(late.map(|(line, _)| line.request.id.as_str()));
        ensure!(
            late.is_empty(),
            "too late for {}, which may have enough signatures: see igra why",
            visible(&late.join(", "))
        );
        all_arrived
    }

    async fn veto(&self, event: EventKey, contact: &mut Contact, progress: &Progress) -> Result<()> {
        // A mistyped key would stop nothing.
        let views = views_of(contact, event).await;
        match &views {
            Some(views) if views.is_empty() => ensure!(
                self.unseen,
                "no member knows this payment: check it against `igra show held`. Add --source NAME if you passed \
                 an id, and also --unseen if the request has not arrived yet"
            ),
            views => views.iter().flatten().take(1).for_each(|(_, view)| eprintln!("{}", summary(view))),
        }
        let stop = self.stop.give(contact, Some(event), progress).await?;
        let lacking = contact.group.members().len() - stop.members.len();
        let latest = views_of(contact, event).await;
        check_in_time([&views, &latest], lacking, contact.group.threshold().needed())?;
        self.stop.report(contact, &stop, progress).await?;
        if latest.is_none() {
            progress.warn(
                "no member has shown this payment's state. If it is already signed, the veto is too late",
            );
        }
        if views.is_none_or(|views| views.is_empty()) {
            let doubt = match self.source {
                Some(_) => "mistyped the id",
                None => "mistyped the event key, or passed an id without --source",
            };
            progress.warn(format!(
                "no member has confirmed that this payment exists. If you {doubt}, the payment is NOT vetoed"
            ));
        }
        Ok(())
    }
}

/// The view of each member that knows an event, by the member's position. `None` if no member has responded.
type Views = Option<BTreeMap<usize, EventAnswer>>;

async fn views_of(contact: &mut Contact, event: EventKey) -> Views {
    let answers =
        Vec::from_iter(views::views_of(&mut contact.signers, event).await.into_iter().map(Result::ok));
    let is_answered = answers.iter().any(Option::is_some);
    is_answered.then(|| (0..).zip(answers).filter_map(|(at, answer)| Some((at, answer??))).collect())
}

/// Checks each member's newest view, which is that of the first lookup if the member missed the second.
fn check_in_time(lookups: [&Views; 2], lacking: usize, needed: u8) -> Result<()> {
    let newest = BTreeMap::from_iter(lookups.into_iter().flatten().flatten());
    let late = newest.into_values().find(|view| is_too_late(view, lacking, needed));
    late.map_or(Ok(()), |view| bail!("too late: {}", visible(view.why())))
}

/// Whether the payment has its partial signatures, or could get them from the members that lack the veto.
fn is_too_late(view: &EventAnswer, lacking: usize, needed: u8) -> bool {
    use SessionState::{Accepted, Assembled, Paid, Settled, Submitted};
    let is_signed = matches!(view.state, Assembled | Submitted | Accepted | Settled | Paid);
    !view.is_voiding() && (is_signed || view.partials.len() + lacking >= usize::from(needed))
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_members_newest_view_counts_even_if_it_misses_the_second_lookup() {
        let view = |state, kind| from_value(json!({"event": "ab".repeat(32), "state": state, "kind": kind}));
        let of = |member, state, kind| Some(BTreeMap::from([(member, view(state, kind).unwrap())]));
        let signed = of(0, "submitted", "pay");

        for latest in [None, Some(BTreeMap::new()), of(1, "verified", "pay"), of(1, "submitted", "void")] {
            assert!(check_in_time([&signed, &latest], 0, 2).is_err(), "{latest:?}");
        }
        assert!(check_in_time([&signed, &of(0, "submitted", "void")], 0, 2).is_ok());
        assert!(check_in_time([&of(0, "verified", "pay"), &signed], 0, 2).is_err());
    }
}
