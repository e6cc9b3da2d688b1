//! Compares a list with the group's funds and spending limits, before anything is sent.

use std::collections::BTreeMap;

use anyhow::Result;
use igra_api::{Budget, routes};
use igra_config::text::visible;
use igra_core::SessionState;
use igra_group::Sompi;
use igra_lists::{Standing, Statuses};
use serde_json::{Value, json};

use super::{
    holds,
    lines::{ListPayment, Problem, Recorded},
    waits::{Reason, Unpaid, Wait},
};
use crate::{
    connect::first_answer,
    payments::{payer::Payer, rules::Rules},
    terminal::time,
};

pub const DAY: u64 = 86_400;
/// A signer shows this many destinations of a spending limit: the fullest ones.
const SHOWN_DESTINATIONS: usize = 100;

/// The group's funds before a list is sent, and what the list will wait for.
pub struct Outlook {
    pub balance: Sompi,
    pub spendable: Sompi,
    /// The DAA score at which the member saw these funds.
    pub daa_score: u64,
    pub waits: Vec<Wait>,
}

impl Outlook {
    pub fn add_to(&self, mut all: Value) -> Value {
        all["spendableSompi"] = json!(self.spendable.0.to_string());
        all["waitsFor"] = json!(self.waits);
        all
    }
}

/// The lines that repeat an earlier one under another id.
pub fn doubles(payments: &[ListPayment]) -> Vec<Problem> {
    let mut lines = BTreeMap::new();
    let doubles = payments.iter().filter_map(|ListPayment { line, request, .. }| {
        let first = lines.insert((&request.recipient, request.amount, &request.memo), *line)?;
        Some((
            *line,
            format!("the same payment as on line {first}; if this is intended, add --allow-doubles"),
        ))
    });
    doubles.collect()
}

/// The columns in which the lines that are not paid yet may be marked as not due.
pub fn objections(payments: &[ListPayment], statuses: &Statuses) -> Vec<Problem> {
    let standing = |line| {
        let payment = payments.binary_search_by_key(&line, |it| it.line).map(|at| &payments[at]);
        match payment {
            Ok(it) if it.state.is_none() && !it.has_unconfirmed_end => Standing::New,
            Ok(it) if it.has_paid_id() && it.recorded != Recorded::Nothing => Standing::Sent,
            Ok(it) if it.has_paid_id() => Standing::Other,
            // A correction would send it again.
            Ok(it)
                if it.other.is_some()
                    || matches!(it.state, Some(SessionState::Expired | SessionState::Void)) =>
            {
                Standing::New
            }
            Ok(it) if it.recorded != Recorded::Nothing => Standing::Open,
            Ok(_) | Err(_) => Standing::Other,
        }
    };
    statuses.objections(standing)
}

/// The lines that another list has paid long ago. Their ids may be staff numbers, which recur every month.
pub fn recurring(payments: &[ListPayment], id_column: &str, now: u64) -> Vec<Problem> {
    let of_others = payments.iter().filter(|it| it.paid_earlier && it.recorded == Recorded::Nothing);
    let problem = |ListPayment { line, request, since, .. }: &ListPayment| {
        let since = since.filter(|since| since + DAY < now)?;
        let problem = format!(
            "the id {} was paid at {}, and not by this list. If the ids recur in each list, add a new --name. If each \
             identifies one payment for ever, add --id-column {id_column}",
            request.id,
            time(since)
        );
        Some((*line, problem))
    };
    of_others.filter_map(problem).collect()
}

/// Compares the payments that are not made yet with the group's UTXOs, spending limits and holds.
pub async fn outlook(payments: &[ListPayment], payer: &mut Payer) -> Result<Outlook> {
    let group = first_answer(&mut payer.signers, routes::GROUP, &()).await?;
    let budgets = first_answer(&mut payer.signers, routes::BUDGETS, &()).await?.budgets;
    let (balance, spendable, source) = (group.balance_sompi.0, group.spendable_sompi.0, &payer.source.name);
    let needing =
        |needs: fn(Needs) -> bool| payments.iter().filter(move |payment| needs(Needs::of(payment.state)));

    let amounts = needing(|needs| needs.funds).map(|payment| payment.request.amount).collect();
    let mut waits = match Unpaid::new(amounts, source, group.reserve.as_deref()) {
        None => Vec::new(),
        Some(unpaid) => unpaid.waits(&first_answer(&mut payer.signers, routes::WALLET, &()).await?),
    };
    let mut volumes: BTreeMap<&str, Vec<&Budget>> = BTreeMap::new();
    for budget in budgets.iter().filter(|budget| budget.source.as_ref().is_none_or(|name| name == source)) {
        volumes.entry(&budget.rule).or_default().push(budget);
    }
    waits.extend(volumes.values().filter_map(|shown| excess(needing(|needs| needs.volume), shown)));
    if needing(|needs| needs.funds).next().is_some() {
        waits.extend(holds::of_group(&group));
        // A connection file has no tiers. A warning needs no second witness.
        let of_members = Rules::of_members(&mut payer.signers, 1).await;
        let restrictions = &of_members.as_ref().unwrap_or(&payer.rules).policy.restrictions;
        waits.extend(holds::of_tiers(payments, restrictions, payer.source.approver().as_deref()));
    }
    Ok(Outlook { balance, spendable, daa_score: group.virtual_daa, waits })
}

/// The first sum that exceeds a spending limit. `shown` are the member's entries for that limit.
fn excess<'a>(payments: impl Iterator<Item = &'a ListPayment>, shown: &[&Budget]) -> Option<Wait> {
    let Budget { rule, scope, .. } = shown.first()?;
    let mut sums: BTreeMap<Option<&String>, Sompi> = BTreeMap::new();
    for ListPayment { request, .. } in payments {
        let sum = sums.entry((scope == "destination").then_some(&request.recipient)).or_default();
        *sum = sum.saturating_add(request.amount);
    }
    let (to, sum) = sums.into_iter().find(|(to, sum)| *sum > room(*to, shown))?;
    let (free, to) = (room(to, shown), to.map(|address| format!(" to {address}")).unwrap_or_default());
    let message =
        format!("the list pays {sum}{to}, but the spending limit {} has {free} left", visible(rule));
    Some(Wait::shortage(Reason::SpendingLimit, message))
}

/// The amount that certainly remains of a spending limit, for one destination if it counts them separately.
fn room(to: Option<&String>, shown: &[&Budget]) -> Sompi {
    let room = match shown.iter().find(|budget| budget.destination.as_ref() == to) {
        Some(budget) => Some(budget.free_sompi.0),
        None if shown.len() < SHOWN_DESTINATIONS => shown.first().map(|budget| budget.limit_sompi.0),
        None => shown.iter().map(|budget| budget.free_sompi.0).max(),
    };
    room.unwrap_or_default()
}

/// Whether a line will still count against the balance, and against the spending limits.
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

pub fn total<'a>(payments: impl IntoIterator<Item = &'a ListPayment>) -> Sompi {
    payments.into_iter().map(|payment| payment.request.amount).fold(Sompi::ZERO, Sompi::saturating_add)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::lists::results::tests::payment;

    #[test]
    fn an_id_stops_the_list_if_another_list_has_paid_it_over_a_day_ago() {
        let paid = |(line, age, recorded): (usize, u64, Recorded)| ListPayment {
            line,
            recorded,
            paid_earlier: true,
            since: Some(40 * DAY - age),
            ..payment(("E-001", "1", ""))
        };
        let list =
            [(2, 28 * DAY, Recorded::Nothing), (3, DAY, Recorded::Nothing), (4, 28 * DAY, Recorded::Seen)]
                .map(paid);

        let [(2, problem)] = &recurring(&list, "ID", 40 * DAY)[..] else { panic!() };

        assert!(problem.contains("1970-01-13") && problem.contains("--id-column ID"), "{problem}");
    }
}
