//! The part of `igra status` that needs a token: funds, stops and waiting payments.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use futures::future::join_all;
use igra_api::{EventAnswer, EventQuery, GroupAnswer, Reason, RefillState, Refusal, routes};
use igra_config::text::visible;
use igra_core::{Says, SessionState};
use igra_group::Sompi;
use igra_status::Finding;
use itertools::Itertools;
use serde_json::{Value, json};

use super::{inflow, reserve};
use crate::{
    connect::{Signer, deadline::Deadline, first_answer},
    payments::{event_json, explanation::with_other_views, read_events, summary},
};

/// Payments that are shown with their reason.
const MAX_SHOWN: usize = 10;
/// A payment stays open for an hour, so a busy group has many pages of them.
const MAX_PAGES: usize = 100;
const UNMARKED: &str = "a stop has no mark on the chain yet, so reverting all volumes would undo it. The mark needs a \
                        spendable UTXO, a quorum of members that can sign, and room in the policy's internalFees";
const WHO: &str = "the member";

/// What a transaction and its change need beyond the amounts, at most.
const MARGIN: Sompi = Sompi(igra_group::SOMPI_PER_KAS);

/// The members that respond, and their views. One with a synced Kaspa node comes first.
pub struct Reached {
    signers: Vec<Signer>,
    views: Vec<GroupAnswer>,
}

pub struct Inside {
    pub seen: GroupAnswer,
    pub others: Vec<GroupAnswer>,
    /// The sum of the payments that only need a transaction.
    due: Sompi,
    /// The first ones, each with its explanation.
    waiting: Vec<EventAnswer>,
    /// Whether there are more events than were looked at.
    more: bool,
    /// When the last backup was saved, in seconds since 1970.
    pub last_backup: Option<u64>,
    /// The warning that UTXOs arrive too fast for `internalFees`.
    inflow: Option<String>,
}

impl Reached {
    /// Asks all at once, so that a member that hangs delays no later request.
    pub async fn among(mut all: Vec<Signer>, deadline: Deadline) -> Result<Self> {
        let views =
            join_all(all.iter_mut().map(|it| deadline.wait_briefly(WHO, it.call(routes::GROUP, &())))).await;
        let signers = all.into_iter().zip(&views).filter(|(_, view)| view.is_ok()).map(|(signer, _)| signer);
        let signers = signers.collect();
        let (mut views, errors): (Vec<_>, Vec<_>) = views.into_iter().partition_result();
        if views.is_empty() {
            // A member that is down must not hide why the others refuse.
            let error = errors.into_iter().min_by_key(|error: &anyhow::Error| !error.is::<Refusal>());
            return Err(error.context("the group has no members in this cluster")?);
        }
        views.sort_by_key(|view: &GroupAnswer| (!view.node_synced, view.balance_sompi.0 == Sompi::ZERO));
        Ok(Self { signers, views })
    }

    /// At the deadline, it returns the waiting payments that it has by then.
    pub async fn look_inside(self, deadline: Deadline) -> Result<Inside> {
        let Self { mut signers, views: mut others } = self;
        let last_backup = deadline.wait(WHO, first_answer(&mut signers, routes::LAST_BACKUP, &())).await?;
        let last_backup = last_backup.saved.map(|at| at.0);
        let (seen, due) = (others.remove(0), Sompi::ZERO);
        let mut inside =
            Inside { seen, others, due, waiting: Vec::new(), more: true, last_backup, inflow: None };
        deadline.wait(WHO, async { Ok(inside.read_payments(&mut signers).await) }).await.unwrap_or(Ok(()))?;
        Ok(inside)
    }
}

impl Inside {
    async fn read_payments(&mut self, signers: &mut [Signer]) -> Result<()> {
        let mut keys = Vec::new();
        let saw_all = read_events(signers, EventQuery::open, MAX_PAGES, |event| {
            if event.state < SessionState::Submitted {
                keys.push(event.event);
                let amount = event
                    .amount_sompi
                    .filter(|_| event.denial.is_none() && event.state != SessionState::Expired);
                self.due = self.due.saturating_add(amount.unwrap_or_default().0);
            }
        })
        .await?;
        for key in keys.iter().take(MAX_SHOWN) {
            let first = first_answer(signers, routes::EVENT.of(*key), &()).await?;
            self.waiting.push(with_other_views(first, signers).await);
        }
        self.more = !saw_all || keys.len() > MAX_SHOWN;
        self.inflow = inflow::warning(signers).await;
        Ok(())
    }

    /// A payment that a refill will cover needs no deposit.
    pub fn findings(&self) -> Vec<Finding> {
        let Some(balance) = self.balance() else { return Vec::new() };
        let lacks_funds = |it: &EventAnswer| {
            it.explanation.as_ref().is_some_and(|it| it.reason == Reason::FundsMissing)
                && it.refill.is_none_or(|refill| refill.state != RefillState::Expected)
        };
        let missing = self.due.saturating_add(MARGIN).checked_sub(balance).unwrap_or(MARGIN);
        let findings = [
            self.views().any(|view| view.has_moved()).then_some(Finding::Moved),
            (balance == Sompi::ZERO).then_some(Finding::Unfunded),
            self.waiting.iter().any(lacks_funds).then_some(Finding::FundsMissing { amount: missing }),
        ];
        findings.into_iter().flatten().collect()
    }

    /// `None` unless a member has a synced Kaspa node.
    fn balance(&self) -> Option<Sompi> {
        self.seen.node_synced.then_some(self.seen.balance_sompi.0)
    }

    fn views(&self) -> impl Iterator<Item = &GroupAnswer> {
        [&self.seen].into_iter().chain(&self.others)
    }

    /// The members that are halted, by who halted them and why. The health checks leave that out.
    fn halts(&self) -> BTreeMap<&str, Vec<&str>> {
        let halts =
            self.views().filter_map(|view| Some((view.halt.as_ref()?.text.as_str(), view.member.as_str())));
        halts.sorted().into_group_map().into_iter().collect()
    }

    fn has_unmarked_stop(&self) -> bool {
        self.views().any(|view| view.has_unmarked_stop)
    }

    pub fn add_to(&self, all: &mut Value) {
        let Self { seen, waiting, more, last_backup, inflow, .. } = self;
        all["halts"] =
            self.halts().iter().map(|(text, members)| json!({"members": members, "text": text})).collect();
        all["lastBackup"] = json!(last_backup);
        all["warnings"] =
            inflow.iter().map(|message| json!({"reason": "internal_fees", "message": message})).collect();
        all["hasUnmarkedStop"] = json!(self.has_unmarked_stop());
        all["moved"] = json!(seen.has_moved());
        all["more"] = json!(more);
        let funds = json!({"balanceSompi": seen.balance_sompi, "spendableSompi": seen.spendable_sompi});
        all["funds"] = json!(self.balance().map(|_| funds));
        all["peers"] = seen
            .members
            .iter()
            .map(|it| json!({"name": it.name, "up": it.up, "version": it.version, "trouble": it.trouble}))
            .collect();
        all["signedPolicy"] = json!(seen.signed_policy);
        all["reserve"] = json!(seen.reserve);
        all["stops"] = json!(seen.stops);
        all["waiting"] = waiting.iter().map(event_json).collect();
    }
}

pub fn print_money(Inside { seen, inflow, .. }: &Inside) {
    let (balance, spendable) = (seen.balance_sompi, seen.spendable_sompi);
    match spendable == balance {
        _ if !seen.node_synced => println!("money    unknown, because no member has a synced Kaspa node"),
        true => println!("money    {balance}"),
        false => println!("money    {balance}, of which {spendable} can be spent now"),
    }
    if let Some(warning) = inflow {
        println!("warning  {warning}");
    }
    if let Some(status) = &seen.reserve {
        reserve::print(status, spendable.0);
    }
}

pub fn print_holds(inside @ Inside { seen, .. }: &Inside) {
    for (text, members) in inside.halts() {
        println!("halted   {}: {}", visible(&members.join(", ")), visible(text));
    }
    if inside.has_unmarked_stop() {
        println!("warning  {UNMARKED}");
    }
    if seen.has_moved() {
        let successor = seen.successor.as_ref().map_or("its successor", |successor| &successor.address);
        println!("moved    to {}, and makes no more payments", visible(successor));
    }
    for stop in &seen.stops {
        if let Says::Stop { reason, event: None, .. } = &stop.ruling.says {
            println!(
                "frozen   by {}: {}. `igra show held` shows whether the freeze is binding",
                visible(&stop.by),
                visible(reason)
            );
        }
    }
}

pub fn print_payments(Inside { waiting, more, .. }: &Inside) {
    if waiting.is_empty() && !more {
        println!("\nNo payments are waiting.");
        return;
    }
    println!("\nWaiting payments:");
    for event in waiting {
        println!("- {}\n  {}", summary(event), visible(event.why()));
    }
    if *more {
        println!("More payments may be waiting. The group's web page shows the total.");
    }
}
