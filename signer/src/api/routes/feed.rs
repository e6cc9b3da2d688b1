//! The route of the feed: all final payments, fees and deposits, in an order that is the same at every member.

use std::{sync::Arc, time::Duration};

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
    http::StatusCode,
};
use igra_api::{Amount, FeedGap, FeedPage, FeedQuery};
use igra_core::{DenialCode, UnixSeconds};
use igra_group::GroupId;
use tokio::time::{Instant, timeout_at};

use super::{cursor, times};
use crate::{
    api::{Api, error::ApiError, ledger::read_ledger},
    date,
    ledger::{FeedExcerpt, FeedRange, Gap, Ledger, Start},
    runtime::handle::NoAnswer,
};

pub(super) const DEFAULT_PAGE: usize = 100;
/// The longest long poll, in seconds. It must stay below `REQUEST_TIMEOUT`, and the example clients use this value.
pub(super) const LONGEST_WAIT: u64 = 8;

pub(crate) async fn list(
    State(api): State<Api>,
    query: Result<Query<FeedQuery>, QueryRejection>,
) -> Result<Json<FeedPage>, ApiError> {
    let fits = |query: &FeedQuery| query.limit <= Some(FeedQuery::LARGEST_PAGE) && query.wait <= LONGEST_WAIT;
    let query = query.ok().map(|Query(query)| query).filter(fits).ok_or_else(|| {
        let largest = FeedQuery::LARGEST_PAGE;
        let message = format!(
            "the query accepts only after=CURSOR, since=SECONDS, until=SECONDS, limit=N with N up to \
             {largest}, wait=SECONDS up to {LONGEST_WAIT}, and gaps=true"
        );
        ApiError::malformed(message)
    })?;
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    page(&ledger, api.identity.group, query, date::utc_now()).await.map(Json)
}

/// Reads one page of the feed. `clock` is this member's time.
pub(crate) async fn page(
    ledger: &Arc<Ledger>,
    group: GroupId,
    query: FeedQuery,
    clock: UnixSeconds,
) -> Result<FeedPage, ApiError> {
    let FeedQuery { after, since, until, limit, wait, gaps, .. } = query;
    times::check_unit("since", since)?;
    times::check_unit("until", until)?;
    // `since` and `after` may be combined, so that a client can always send its start time.
    let after = after.map(|text| cursor::read(group, &text)).transpose()?;
    let since = UnixSeconds(since.unwrap_or(0));
    // Without a cursor, a future time asks for the end of the feed. With one, it would move the cursor past new items.
    if after.is_some() {
        times::check_past(since, clock.max(UnixSeconds(ledger.checked().time)))?;
    }
    let start = Start { after, since: since.0 };
    let wanted = FeedRange { start, until, limit: limit.unwrap_or(DEFAULT_PAGE), passes_gaps: gaps };
    let excerpt = await_news(ledger, wanted, Instant::now() + Duration::from_secs(wait)).await?;
    if let Some(gap) = excerpt.blocking_gap() {
        let otherwise = format!("skip it with since={}", gap.to.time + 1);
        return Err(history_missing(&gap, &otherwise));
    }
    let FeedExcerpt { mut items, next, balance, has_more, gaps, through, .. } = excerpt;
    // The ledger may not have reached `since` when the cursor was issued.
    items.retain(|item| item.time >= since);
    let gaps = gaps.iter().map(|gap| FeedGap::new(UnixSeconds(gap.from.time), UnixSeconds(gap.to.time)));
    let (next, balance) = (cursor::write(group, next), balance.map(Amount));
    Ok(FeedPage::new(items, next, has_more, balance, gaps.collect(), UnixSeconds(through)))
}

async fn await_news(
    ledger: &Arc<Ledger>,
    mut wanted: FeedRange,
    deadline: Instant,
) -> Result<FeedExcerpt, ApiError> {
    loop {
        let excerpt = read_ledger(ledger, move |ledger| ledger.read(wanted)).await?;
        let is_over = wanted.until.is_some_and(|until| until <= excerpt.through);
        let is_news = !excerpt.items.is_empty() || !excerpt.gaps.is_empty() || excerpt.has_more || is_over;
        if is_news || Instant::now() >= deadline {
            return Ok(excerpt);
        }
        if timeout_at(deadline, ledger.until_beyond(excerpt.next)).await != Ok(true) {
            return Ok(excerpt);
        }
        wanted.start.after = Some(excerpt.next);
    }
}

/// The error for a gap in the ledger. `otherwise` is the advice for the case that every member has the gap.
pub(super) fn history_missing(Gap { from, to, .. }: &Gap, otherwise: &str) -> ApiError {
    let message = format!(
        "this member cannot account for the time from {} to {}, so items may be missing: query another \
         member. If no member covers that period, {otherwise}",
        date::time(UnixSeconds(from.time)),
        date::time(UnixSeconds(to.time))
    );
    ApiError::new(StatusCode::CONFLICT, DenialCode::HistoryMissing, message)
        .with("from", from.time)
        .with("to", to.time)
}
