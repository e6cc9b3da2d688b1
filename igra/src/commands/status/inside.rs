//! The part of `igra status` that needs a token: funds, stops and waiting payments.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use futures::future::join_all;
use igra_api::{EventAnswer, EventQuery, GroupAnswer, Refusal, routes};
use igra_config::text::visible;
use igra_core::{Says, SessionState};
use igra_group::Sompi;
use serde_json::{Value, json};

use super::{inflow, reserve};
use crate::{
    connect::{Signer, deadline::Deadline, first_answer},
    payments::{event_json, explanation::with_other_views, read_events, summary},
    terminal::time,
};

/// Payments that are shown with their reason.
const MAX_SHOWN: usize = 10;
/// A payment stays open for an hour, so a busy group has many pages of them.
const MAX_PAGES: usize = 100;
const UNMARKED: &str = "a stop has no mark on the chain yet, so reverting all volumes would undo it. The mark needs a \
                        spendable UTXO, a quorum of members that can sign, and room in the policy's internalFees";
const WHO: &str = "the member";

/// The members that respond, and the group as the first one sees it.
pub struct Reached {
    signers: Vec<Signer>,
    pub seen: GroupAnswer,
    /// Whether the highest balance that a member with a synced Kaspa node reports is zero.
    pub is_unfunded: bool,
    /// How many members report a freeze.
    pub frozen: usize,
    halts: Halts,
}

/// The members that are halted, by who halted them and why. The health checks leave that out.
type Halts = BTreeMap<String, Vec<String>>;

pub struct Inside {
    pub seen: GroupAnswer,
    halts: Halts,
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
        let balances =
            views.iter().flatten().filter(|view| view.node_synced).map(|view| view.balance_sompi.0);
        let is_unfunded = balances.max() == Some(Sompi::ZERO);
        let frozen = views.iter().flatten().filter(|view| view.freeze().is_some());
        let frozen = BTreeSet::from_iter(frozen.map(|view| &view.state.member)).len();
        let has_unmarked_stop = views.iter().flatten().any(|view| view.has_unmarked_stop);
        let mut halts = Halts::new();
        for view in views.iter().flatten() {
            if let Some(halt) = &view.halt {
                halts.entry(halt.text.clone()).or_default().push(view.member.clone());
            }
        }
        // A member that is down must not hide why the others refuse.
        let best =
            views.into_iter().min_by_key(|view| view.as_ref().err().map(|error| !error.is::<Refusal>()));
        let mut seen = best.context("the group has no members in this cluster")??;
        seen.state.has_unmarked_stop = has_unmarked_stop;
        Ok(Self { signers, is_unfunded, frozen, seen, halts })
    }

    /// At the deadline, it returns the waiting payments that it has by then.
    pub async fn look_inside(self, deadline: Deadline) -> Result<Inside> {
        let Self { mut signers, seen, halts, .. } = self;
        let last_backup = deadline.wait(WHO, first_answer(&mut signers, routes::LAST_BACKUP, &())).await?;
        let last_backup = last_backup.saved.map(|at| at.0);
        let mut inside = Inside { seen, halts, waiting: Vec::new(), more: true, last_backup, inflow: None };
        deadline.wait(WHO, async { Ok(inside.read_payments(&mut signers).await) }).await.unwrap_or(Ok(()))?;
        Ok(inside)
    }
}

impl Inside {
    async fn read_payments(&mut self, signers: &mut [Signer]) -> Result<()> {
        let mut keys = Vec::new();
        let saw_all = read_events(signers, EventQuery::open, MAX_PAGES, |event| {
            keys.extend((event.state < SessionState::Submitted).then_some(event.event))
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

    pub fn add_to(&self, all: &mut Value) {
        let Self { seen, halts, waiting, more, last_backup, inflow } = self;
        all["halts"] =
            halts.iter().map(|(text, members)| json!({"members": members, "text": text})).collect();
        all["lastBackup"] = json!(last_backup);
        all["warnings"] =
            inflow.iter().map(|message| json!({"reason": "internal_fees", "message": message})).collect();
        all["hasUnmarkedStop"] = json!(seen.has_unmarked_stop);
        all["moved"] = json!(seen.has_moved());
        all["more"] = json!(more);
        all["funds"] = json!({"balanceSompi": seen.balance_sompi, "spendableSompi": seen.spendable_sompi});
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

pub fn print_holds(Inside { seen, halts, .. }: &Inside) {
    for (text, members) in halts {
        println!("halted   {}: {}", visible(&members.join(", ")), visible(text));
    }
    if seen.has_unmarked_stop {
        println!("warning  {UNMARKED}");
    }
    if seen.has_moved() {
        let successor = seen.successor.as_ref().map_or("its successor", |successor| &successor.address);
        println!("moved    to {}, and makes no more payments", visible(successor));
    }
    if let Some(until) = seen.signed_policy.as_ref().and_then(|policy| policy.delayed_until) {
        let halted = if seen.halt.is_some() { ", and for as long as the halt lasts" } else { "" };
        println!(
            "delay    the timelock holds back the newest policy's looser rules, if any, until {}{halted}",
            time(until.0)
        );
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
