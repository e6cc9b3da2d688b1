//! Compares the second person's own copy of a list with the group, before they approve, veto or cancel all of it.

use std::{collections::HashSet, path::Path};

use anyhow::{Context, Result, bail};
use igra_api::{EventAnswer, EventQuery};
use igra_config::text::{plural, visible};
use igra_core::SessionState;
use igra_events::event_key;
use igra_group::{Network, Sompi};
use igra_lists::Statuses;

use super::{
    Format, check,
    lines::{self, ListPayment, MAX_SHOWN},
};
use crate::{
    connect::Signer,
    payments::{
        follow::{Likeness, is_done, read_events, summary},
        lookup::{check_source, known_sources},
        replacements::id_after,
        stops::{describe, makes_way_for, stops_of},
        views::{agreed_end, views_of_many},
    },
    terminal::{Progress, time},
};

/// So many lines show under which source a list was sent.
const PROBED_LINES: usize = 200;
const MAX_PAGES: usize = 40;

pub struct Review {
    pub lines: Vec<ReviewedLine>,
    pub statuses: Statuses,
    /// The source's open requests that the list does not have.
    others: Vec<EventAnswer>,
}

pub struct ReviewedLine {
    pub payment: ListPayment,
    pub verdict: Verdict,
    /// Of each member that has the id.
    pub views: Vec<EventAnswer>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    NeedsApproval,
    UnderWay,
    Paid,
    Unsent,
    /// The group has this other payment under the id.
    Differs(String),
    /// Why it cannot be paid.
    Dead(String),
}

impl Review {
    /// `witnesses` members must agree that a line has ended, or has a replacement.
    pub async fn read(
        (file, format): (&Path, &Format),
        source: Option<&str>,
        (network, witnesses): (Network, usize),
        signers: &mut [Signer],
    ) -> Result<Self> {
        let list = lines::read(file, source.unwrap_or("any"), network, format)?;
        lines::refuse(list.problems)?;
        let progress = Progress::new();
        progress.doing("comparing the list with the group's requests");
        let source = source_of(&list.payments, source, network, signers).await?;
        let under_source = |it: &ListPayment| it.under(&source, it.request.id.clone(), network);
        let mut payments = Vec::from_iter(list.payments.iter().map(under_source));
        let (mut views, _) =
            views_of_many(signers, &Vec::from_iter(payments.iter().map(|it| it.key))).await?;
        let mut open = lines::replaceable(&payments, |_| true);
        while !open.is_empty() {
            open.retain(|at| {
                agreed_end(&views[*at], witnesses).is_some_and(|end| end.state == SessionState::Void)
            });
            let keys = Vec::from_iter(open.iter().map(|at| payments[*at].replacement(network).key));
            let found = std::mem::take(&mut open).into_iter().zip(views_of_many(signers, &keys).await?.0);
            for (at, of_replacement) in found.filter(|(_, views)| views.len() >= witnesses) {
                (payments[at], views[at]) = (payments[at].replacement(network), of_replacement);
                open.push(at);
            }
        }
        let (listed, mut others) = (HashSet::<_>::from_iter(payments.iter().map(|it| it.key)), Vec::new());
        read_events(signers, EventQuery::open, MAX_PAGES, |event| {
            if event.source.as_ref().is_some_and(|it| it.0 == source)
                && !is_done(event.state)
                && !event.is_voiding()
                && !listed.contains(&event.event)
            {
                others.push(event);
            }
        })
        .await?;
        let line = |(payment, views): (ListPayment, Vec<EventAnswer>)| ReviewedLine {
            verdict: Verdict::of(&payment, &views, network, witnesses),
            payment,
            views,
        };
        Ok(Self {
            lines: payments.into_iter().zip(views).map(line).collect(),
            statuses: list.statuses,
            others,
        })
    }

    /// Prints the total and the differences. Returns how many lines the group cannot pay as they are.
    pub fn show(&self) -> usize {
        let (progress, source) =
            (Progress::new(), self.lines.first().map(|it| it.payment.request.source.as_str()));
        let all = Vec::from_iter(self.lines.iter().map(|it| &it.payment));
        eprintln!(
            "The list has {}, for the source {}.",
            count_and_total(&all),
            visible(source.unwrap_or_default())
        );
        for (verdict, words) in [
            (Verdict::NeedsApproval, "held for approval"),
            (Verdict::UnderWay, "under way, without a need for approval"),
            (Verdict::Paid, "paid"),
        ] {
            let lines = self.with(|it| it.verdict == verdict);
            if !lines.is_empty() {
                eprintln!("  {words}: {}", count_and_total(&lines));
            }
        }
        let held =
            self.lines.iter().filter(|it| it.verdict == Verdict::NeedsApproval).flat_map(|it| &it.views);
        held.filter_map(|view| view.deadline)
            .min()
            .inspect(|first| eprintln!("  the first expires at {}", time(first.0)));
        let differences = Vec::from_iter(self.lines.iter().filter_map(ReviewedLine::difference));
        differences.iter().take(MAX_SHOWN).for_each(|difference| progress.warn(visible(difference)));
        if differences.len() > MAX_SHOWN {
            progress.warn(format!("and {} more lines", differences.len() - MAX_SHOWN));
        }
        for line in self.lines.iter().filter(|it| it.verdict == Verdict::NeedsApproval) {
            warn_of_stops(&line.payment.request.id, &line.views);
        }
        if !self.others.is_empty() {
            let amounts = self.others.iter().filter_map(|it| it.amount_sompi);
            progress.warn(format!(
                "the group also has {} of this source that your list lacks, and that this command leaves alone: {}",
                plural(self.others.len(), "open request", "open requests"),
                amounts.fold(Sompi::ZERO, |sum, it| sum.saturating_add(it.0))
            ));
            self.others.iter().take(MAX_SHOWN).for_each(|other| eprintln!("  {}", summary(other)));
        }
        differences.len()
    }

    /// Warns of the lines that the sender can still send after a stop of the open requests. The error is for the command's end.
    pub fn check_all_arrived(&self) -> Result<()> {
        let is_to_come = |it: &ReviewedLine| {
            let replacement = id_after(&it.payment.request.id);
            it.views.is_empty() || stops_of(&it.views).iter().any(|stop| makes_way_for(stop, &replacement))
        };
        let lines = self.with(is_to_come);
        let Some(first) = lines.first() else { return Ok(()) };
        let count = plural(lines.len(), "line or its replacement", "lines or their replacements");
        Progress::new().warn(format!(
            "the group does not have {count} yet, starting with line {}. Have the sender end their run, and run this command \
             again, or stop each by its id with `igra cancel`",
            first.line
        ));
        bail!("{count} can still be sent: see above")
    }

    pub fn with(&self, is_chosen: impl Fn(&ReviewedLine) -> bool) -> Vec<&ListPayment> {
        self.lines.iter().filter(|line| is_chosen(line)).map(|line| &line.payment).collect()
    }
}

impl ReviewedLine {
    /// Whether a member has a request under the id that has not ended there, whatever its content is.
    pub fn is_open(&self) -> bool {
        self.verdict != Verdict::Paid
            && self.views.iter().any(|it| !is_done(it.state) && it.state != SessionState::Void)
    }

    fn difference(&self) -> Option<String> {
        let ListPayment { line, request, .. } = &self.payment;
        let what = match &self.verdict {
            Verdict::NeedsApproval | Verdict::UnderWay | Verdict::Paid => return None,
            Verdict::Unsent => format!("the group has no request {}", request.id),
            Verdict::Differs(theirs) => format!(
                "the list has {} to {}, but the group has {theirs}",
                request.amount, request.recipient
            ),
            Verdict::Dead(why) => why.clone(),
        };
        Some(format!("line {line}: {what}"))
    }
}

impl Verdict {
    fn of(payment: &ListPayment, views: &[EventAnswer], network: Network, witnesses: usize) -> Self {
        let of_most = |fits: &dyn Fn(&EventAnswer) -> bool| {
            let fitting = Vec::from_iter(views.iter().filter(|view| fits(view)));
            fitting.first().copied().filter(|_| 2 * fitting.len() >= views.len())
        };
        if let Some(other) = of_most(&|view| Likeness::of(view, &payment.request, network) == Likeness::Other)
        {
            Self::Differs(summary(other))
        } else if agreed_end(views, witnesses).is_some_and(|end| is_done(end.state)) {
            Self::Paid
        } else if let Some(why) = why_dead(&payment.request.id, views, witnesses) {
            Self::Dead(why)
        } else if views.is_empty() {
            Self::Unsent
        } else if views
            .iter()
            .flat_map(|view| &view.above)
            .any(|tier| tier.answered.len() < usize::from(tier.approvals))
        {
            Self::NeedsApproval
        } else {
            Self::UnderWay
        }
    }
}

/// Why an approval would be in vain. A single member could make up a stop.
pub fn why_dead(id: &str, views: &[EventAnswer], witnesses: usize) -> Option<String> {
    let is_stopped =
        views.iter().filter(|view| !view.all_stops().is_empty()).count() >= witnesses.min(views.len());
    let stops = if is_stopped { stops_of(views) } else { Vec::new() };
    let is_dead = |view: &&EventAnswer| {
        view.is_voiding() || matches!(view.state, SessionState::Expired | SessionState::Void)
    };
    match views.iter().filter(is_dead).count() {
        _ if !stops.is_empty() => Some(describe(id, &stops)),
        dead => (dead > 0 && 2 * dead >= views.len()).then(|| format!("{id} has expired")),
    }
}

pub fn warn_of_stops(id: &str, views: &[EventAnswer]) {
    if let stops @ [_, ..] = &stops_of(views)[..] {
        Progress::new().warn(format!(
            "a member says that {}, and the others do not confirm that yet",
            describe(id, stops)
        ));
    }
}

/// For example `3 payments, 40 KAS`.
pub fn count_and_total(payments: &[&ListPayment]) -> String {
    format!("{}, {}", plural(payments.len(), "payment", "payments"), check::total(payments.iter().copied()))
}

/// The chosen source, or else the only one that has ids of the list.
async fn source_of(
    payments: &[ListPayment],
    chosen: Option<&str>,
    network: Network,
    signers: &mut [Signer],
) -> Result<String> {
    let known = known_sources(signers).await?;
    if let Some(chosen) = chosen {
        return check_source(chosen, &known).map(|()| chosen.to_owned());
    }
    let (probed, mut found) = (payments.iter().step_by(payments.len().div_ceil(PROBED_LINES)), Vec::new());
    for source in known {
        let keys = Vec::from_iter(probed.clone().map(|it| event_key(network, &source, &it.request.id)));
        let (views, _) = views_of_many(signers, &keys).await?;
        found.extend(views.iter().any(|views| !views.is_empty()).then_some(source));
    }
    if found.len() > 1 {
        bail!("the sources {} each have ids of the list: choose one with --source", found.join(" and "));
    }
    found.pop().context(
        "the group has none of the list's ids: pass the --name and the --id-column with which it was sent",
    )
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, from_value, json};

    use super::*;
    use crate::payments::lists::results::tests::payment;

    #[test]
    fn only_a_line_that_matches_and_lives_needs_an_approval() {
        let tier = |answered: &[&str]| json!([{"approvals": 2, "answered": answered, "unanswered": [], "until": null}]);
        let held = json!({"state": "held", "recipient": "anna", "amountSompi": "500000000", "above": tier(&["anna"])});
        let with = |field: &str, value: Value| {
            let mut view = held.clone();
            view[field] = value;
            view
        };
        let (other, expired) = (with("amountSompi", json!("1")), with("state", json!("expired")));
        let vetoed = with("stops", json!([{"kind": "veto", "by": "cy", "reason": "forged"}]));
        let (approved, paid) = (with("above", tier(&["anna", "bo"])), with("state", json!("paid")));
        for (views, expected) in [
            (vec![&held, &held, &held], "NeedsApproval"),
            (vec![&other, &held, &held], "NeedsApproval"),
            (vec![&paid, &expired, &held], "NeedsApproval"),
            (vec![&other, &other, &held], "Differs"),
            (vec![&vetoed, &vetoed, &held], "Dead"),
            (vec![&vetoed, &held, &held], "NeedsApproval"),
            (vec![&expired, &expired, &held], "Dead"),
            (vec![&approved, &approved], "UnderWay"),
            (vec![&paid, &paid, &held], "Paid"),
            (vec![], "Unsent"),
        ] {
            let views = Vec::from_iter(views.into_iter().map(|view| {
                let mut view = view.clone();
                view["event"] = json!("11".repeat(32));
                from_value(view).unwrap()
            }));

            let verdict = Verdict::of(&payment(("a", "5", "")), &views, Network::Simnet, 2);

            assert!(format!("{verdict:?}").starts_with(expected), "{verdict:?} for {views:?}");
        }
    }
}
