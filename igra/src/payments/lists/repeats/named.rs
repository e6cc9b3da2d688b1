//! Finds lines that carry their own id, but were recently paid as part of a named list, under that list's ids.
//!
//! The name of that list is unknown, so its ids cannot be looked up, and only the address and the amount connect a line
//! with its payment. Customers repeat both, so only the latest payment with the same address and amount counts. Every run
//! makes this check, so it reads a bounded part of the history.

use std::collections::{BTreeMap, HashMap};

use anyhow::Result;
use igra_api::{EventAnswer, EventQuery, FeedItem, FeedItemKind, FeedQuery, ProvisionalQuery, routes};
use igra_core::SessionState;
use igra_group::Sompi;
use igra_lists::{is_derived_id, scope_of};
use igra_tx::EventKey;

use super::other_ids::{FROM_NAME, RECENT_SECONDS, problem};
use crate::{
    connect::{Signer, first_answer},
    payments::{
        follow::read_events,
        lists::{
            batches,
            lines::{ListPayment, Problem},
        },
    },
    terminal::{Progress, now},
};

/// The most items that are read of the final feed, and the most open requests that are read at each member.
const MAX_ITEMS: usize = 10_000;
const FIRST_PERIOD_SECONDS: u64 = 3600;

/// For the address and amount of each new line, what the group has paid.
struct Latest<'a> {
    by_money: HashMap<(&'a str, Sompi), Matches<'a>>,
    /// The times of matching payments whose ids the member did not know.
    nameless: BTreeMap<EventKey, u64>,
}

/// A line, and the latest payments with its address and amount. Times are in seconds since 1970.
struct Matches<'a> {
    line: &'a ListPayment,
    /// The time and the id of one from a named list.
    named: Option<(u64, String)>,
    /// The time of one with any other id.
    other: Option<u64>,
}

/// The new lines that may repeat a payment of a named list.
pub async fn in_recent_payments(payments: &[ListPayment], signers: &mut [Signer]) -> Vec<Problem> {
    let mut latest = Latest::new(payments);
    if latest.by_money.is_empty() {
        return Vec::new();
    }
    // A payment moves through these three places in this order, so none is missed.
    for member in signers.chunks_mut(1) {
        let note =
            |event: EventAnswer| latest.note_event(&event, event.first_seen.map_or_else(now, |seen| seen.0));
        // The other members have the same requests, unless they were away.
        let _ = read_events(member, EventQuery::open, MAX_ITEMS / EventQuery::LARGEST_PAGE, note).await;
    }
    let mut query = ProvisionalQuery::default();
    query.limit = Some(FeedQuery::LARGEST_PAGE);
    if let Ok(page) = first_answer(signers, routes::PROVISIONAL, &query).await {
        page.items.iter().for_each(|listed| latest.note_item(&listed.item));
    }
    // Only a warning: a failing feed must not stop payments.
    if let Err(error) = read_feed(signers, &mut latest).await {
        Progress::new()
            .warn(format!("the list was not compared with the payments of named lists: {error:#}"));
    }
    for signer in signers {
        let asked = latest.nameless.keys().map(|key| (*key, 0)).collect();
        batches::look_up_once(signer, asked, |_, event| {
            if let Some(time) = latest.nameless.remove(&event.event) {
                latest.note_event(&event, time);
            }
        })
        .await;
    }
    latest.problems()
}

/// The feed runs only forwards, so this reads ever earlier periods of it.
async fn read_feed(signers: &mut [Signer], latest: &mut Latest<'_>) -> Result<()> {
    let mut count = 0;
    for (since, until) in periods(now()) {
        let mut query = FeedQuery::default();
        (query.since, query.until) = (Some(since), until);
        (query.limit, query.gaps) = (Some(FeedQuery::LARGEST_PAGE), true);
        loop {
            let page = first_answer(signers, routes::FEED, &query).await?;
            page.items.iter().for_each(|item| latest.note_item(item));
            // A page that has a successor counts as full, so that no member can keep the list waiting.
            count += if page.more { FeedQuery::LARGEST_PAGE } else { page.items.len() };
            if count >= MAX_ITEMS {
                return Ok(());
            }
            if !page.more {
                break;
            }
            query.after = Some(page.next);
        }
    }
    Ok(())
}

/// The start and the end of each period, the newest one first. That one has no end.
fn periods(now: u64) -> Vec<(u64, Option<u64>)> {
    let (mut periods, mut age, mut until) = (Vec::new(), FIRST_PERIOD_SECONDS, None);
    loop {
        let since = now.saturating_sub(age.min(RECENT_SECONDS));
        periods.push((since, until));
        if age >= RECENT_SECONDS {
            return periods;
        }
        (age, until) = (4 * age, Some(since));
    }
}

impl<'a> Latest<'a> {
    fn new(payments: &'a [ListPayment]) -> Self {
        let is_wanted = |line: &&ListPayment| {
            line.state.is_none()
                && line.scope_bytes == 0
                && !is_derived_id(&line.request.id, &line.request.recipient)
        };
        let entry = |line: &'a ListPayment| {
            (
                (line.request.recipient.as_str(), line.request.amount),
                Matches { line, named: None, other: None },
            )
        };
        Self { by_money: payments.iter().filter(is_wanted).map(entry).collect(), nameless: BTreeMap::new() }
    }

    fn note_event(&mut self, event: &EventAnswer, time: u64) {
        let (Some(recipient), Some(amount)) = (&event.recipient, event.amount_sompi) else { return };
        if event.state != SessionState::Void {
            self.note(event.event, event.id.as_deref(), (recipient.as_str(), amount.0), time);
        }
    }

    fn note_item(&mut self, item: &FeedItem) {
        let (Some(key), Some(recipient), Some(amount)) = (item.event, &item.recipient, item.amount_sompi)
        else {
            return;
        };
        if item.kind == FeedItemKind::Paid {
            self.note(key, item.id.as_deref(), (recipient.as_str(), amount.0), item.time.0);
        }
    }

    fn note(&mut self, key: EventKey, id: Option<&str>, (recipient, amount): (&str, Sompi), time: u64) {
        // `get_mut` needs a key that lives as long as those of the map.
        let lines: &HashMap<(&str, Sompi), Matches<'a>> = &self.by_money;
        let Some(line) = lines.get(&(recipient, amount)).map(|matches| matches.line) else { return };
        let Some(matches) = self.by_money.get_mut(&(line.request.recipient.as_str(), amount)) else { return };
        match id {
            Some(id)
                if is_derived_id(id, recipient)
                    || id
                        .strip_suffix(&line.request.id)
                        .is_some_and(|name| name.ends_with(&scope_of(""))) =>
            {
                matches.named = matches.named.take().max(Some((time, id.to_owned())))
            }
            Some(_) => matches.other = matches.other.max(Some(time)),
            None => {
                self.nameless.insert(key, time);
            }
        }
    }

    fn problems(&self) -> Vec<Problem> {
        let repeats = self.by_money.values().filter_map(|Matches { line, named, other }| {
            let (time, id) = named.as_ref()?;
            (*other <= Some(*time)).then(|| problem(line, id, FROM_NAME))
        });
        repeats.collect()
    }
}

#[cfg(test)]
mod tests {
    use std::slice;

    use super::*;
    use crate::payments::lists::repeats::other_ids::tests::{named, with_id};

    #[test]
    fn a_line_is_a_repeat_while_the_latest_payment_with_its_money_is_from_a_named_list() {
        for (earlier, is_repeat) in [
            (vec![named("may", "5")], true),
            (vec![with_id("w-0", "5"), named("may", "5")], true),
            (vec![named("may", "5"), with_id("w-0", "6")], true),
            (vec![named("may", "5"), with_id("w-0", "5")], false),
            (vec![named("may", "6")], false),
            (vec![with_id("w-0", "5")], false),
        ] {
            assert_eq!(problems(&with_id("w-1", "5"), &earlier).len(), usize::from(is_repeat), "{earlier:?}");
        }
    }

    #[test]
    fn a_named_list_is_compared_with_nothing() {
        assert!(problems(&named("june", "5"), &[named("may", "5")]).is_empty());
    }

    #[test]
    fn six_periods_cover_the_recent_time_without_a_gap() {
        let now = 10 * RECENT_SECONDS;

        let periods = periods(now);

        assert_eq!((periods.len(), periods[0].1, periods[5].0), (6, None, now - RECENT_SECONDS));
        assert!(periods.windows(2).all(|pair| pair[1].1 == Some(pair[0].0)));
    }

    /// `earlier` starts with the oldest payment, and is read from its end, as the feed is.
    fn problems(line: &ListPayment, earlier: &[ListPayment]) -> Vec<Problem> {
        let mut latest = Latest::new(slice::from_ref(line));
        for (time, ListPayment { key, request, .. }) in earlier.iter().enumerate().rev() {
            latest.note(
                *key,
                Some(request.id.as_str()),
                (request.recipient.as_str(), request.amount),
                time as u64,
            );
        }
        latest.problems()
    }
}
