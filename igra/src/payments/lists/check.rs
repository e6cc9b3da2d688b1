//! Compares a list with the group's money and volumes, before anything is sent.

use std::collections::BTreeMap;

use anyhow::Result;
use igra_api::{Budget, routes};
use igra_config::{Scope, VolumeRule};
use igra_core::SessionState;
use igra_group::Sompi;

use super::lines::{Payment, Problem};
use crate::{
    connect::first_answer,
    payments::{payer::Payer, refills},
};

/// Roughly the fee of one payment in a full transaction, and that of the rest of a transaction, on a quiet network.
const FEE_OF_PAYMENT: u64 = 100_000;
const FEE_OF_TRANSACTION: u64 = 1_000_000;
/// A signer shows this many destinations of a volume: the fullest ones.
const SHOWN_DESTINATIONS: usize = 100;

/// The lines that repeat an earlier one under another id.
pub fn doubles(payments: &[Payment]) -> Vec<Problem> {
    let mut lines = BTreeMap::new();
    let doubles = payments.iter().filter_map(|Payment { line, request, .. }| {
        let first = lines.insert((&request.recipient, request.amount, &request.memo), *line)?;
        Some((
            *line,
            format!("the same payment as on line {first}; if this is intended, add --allow-doubles"),
        ))
    });
    doubles.collect()
}

/// The group's balance, and the reasons why some payments would have to wait.
pub async fn shortages(payments: &[Payment], payer: &mut Payer) -> Result<(Sompi, Vec<String>)> {
    let group = first_answer(&mut payer.signers, routes::GROUP, &()).await?;
    let balance = group.balance_sompi.0;
    let budgets = first_answer(&mut payer.signers, routes::BUDGETS, &()).await?.budgets;
    let mut shortages = Vec::new();
    let needing =
        |needs: fn(Needs) -> bool| payments.iter().filter(move |payment| needs(Needs::of(payment.state)));

    let fees = Sompi(FEE_OF_TRANSACTION + FEE_OF_PAYMENT * needing(|needs| needs.funds).count() as u64);
    let needed = total(needing(|needs| needs.funds));
    if let Some(missing @ Sompi(1..)) = needed.saturating_add(fees).checked_sub(balance) {
        let refill =
            group.reserve.map(|it| format!(", and {}", refills::towards(missing, &it))).unwrap_or_default();
        shortages.push(format!(
            "the list needs {needed} and about {fees} for fees, but the group has {balance}{refill}"
        ));
    }
    for volume in &payer.rules.policy.volumes {
        let mut sums: BTreeMap<Option<&String>, Sompi> = BTreeMap::new();
        for Payment { request, .. } in needing(|needs| needs.volume) {
            let sum =
                sums.entry((volume.scope == Scope::Destination).then_some(&request.recipient)).or_default();
            *sum = sum.saturating_add(request.amount);
        }
        for (to, sum) in sums {
            let free = room(volume, to, &payer.source.name, &budgets);
            if sum > free {
                let to = to.map(|address| format!(" to {address}")).unwrap_or_default();
                shortages.push(format!(
                    "the list pays {sum}{to}, but the spending limit {} has {free} left",
                    volume.name
                ));
                break;
            }
        }
    }
    Ok((balance, shortages))
}

/// The room that a volume certainly has, for one destination if it counts them separately.
fn room(volume: &VolumeRule, to: Option<&String>, source: &str, budgets: &[Budget]) -> Sompi {
    let is_ours = |budget: &&Budget| {
        budget.rule == volume.name && budget.source.as_deref().is_none_or(|name| name == source)
    };
    let shown = budgets.iter().filter(is_ours);
    match shown.clone().find(|budget| budget.destination.as_ref() == to) {
        Some(budget) => budget.free_sompi.0,
        None if shown.clone().count() < SHOWN_DESTINATIONS => volume.limit_sompi,
        None => shown.map(|budget| budget.free_sompi.0).max().unwrap_or_default(),
    }
}

/// Whether a line will still take something from the balance, and from the volumes.
struct Needs {
    funds: bool,
    volume: bool,
}

impl Needs {
    fn of(state: Option<SessionState>) -> Self {
        use SessionState::*;
        match state {
            None | Some(Verified | Held) => Self { funds: true, volume: true },
            Some(Approved | Signed | Assembled | Submitted) => Self { funds: true, volume: false },
            Some(Denied | Expired | Accepted | Settled | Paid | Void) => Self { funds: false, volume: false },
        }
    }
}

pub fn total<'a>(payments: impl IntoIterator<Item = &'a Payment>) -> Sompi {
    payments.into_iter().map(|payment| payment.request.amount).fold(Sompi::ZERO, Sompi::saturating_add)
}
