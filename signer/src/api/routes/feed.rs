//! The route of the feed: all final payments, fees and deposits, in an order that is the same at every member.

use std::{sync::Arc, time::Duration};

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
    http::StatusCode,
};
use igra_api::{Amount, FeedGap, FeedPage, FeedQuery};
use igra_core::{DenialCode, UnixSeconds};
use tokio::time::{Instant, timeout_at};

use super::cursor;
use crate::{
    api::{Api, books::in_books, error::ApiError},
    books::{Books, Excerpt, Start, Wanted},
    date,
    handle::NoAnswer,
};

const DEFAULT_PAGE: usize = 100;
/// In seconds. It must stay below `REQUEST_TIMEOUT`, and the example clients ask for all of it.
const LONGEST_WAIT: u64 = 8;

pub async fn list(
    State(api): State<Api>,
    query: Result<Query<FeedQuery>, QueryRejection>,
) -> Result<Json<FeedPage>, ApiError> {
    let query = query.ok().map(|Query(query)| query);
    let since = UnixSeconds(query.as_ref().and_then(|query| query.since).unwrap_or(0));
    let (wanted, wait) = check(&api, query)?;
    let books = api.handle.books().ok_or(NoAnswer::Stopping)?;
    let excerpt = await_news(&books, wanted, Instant::now() + wait).await?;
    let gaps =
        excerpt.gaps.iter().map(|gap| FeedGap::new(UnixSeconds(gap.from.time), UnixSeconds(gap.to.time)));
    let gaps: Vec<FeedGap> = gaps.collect();
    if let Some(gap) = gaps.first().filter(|_| excerpt.is_at_gap && excerpt.items.is_empty()) {
        return Err(history_missing(gap));
    }
    // The books may not have reached that time when the cursor was made.
    let items = excerpt.items.into_iter().filter(|item| item.time >= since).collect();
    let (next, balance) = (cursor::write(api.identity.group, excerpt.next), excerpt.balance.map(Amount));
    Ok(Json(FeedPage::new(items, next, excerpt.has_more, balance, gaps, UnixSeconds(excerpt.through))))
}

fn check(api: &Api, query: Option<FeedQuery>) -> Result<(Wanted, Duration), ApiError> {
    let fits = |query: &FeedQuery| query.limit <= Some(FeedQuery::LARGEST_PAGE) && query.wait <= LONGEST_WAIT;
    let FeedQuery { after, since, until, limit, wait, gaps, .. } = query.filter(fits).ok_or_else(|| {
        let largest = FeedQuery::LARGEST_PAGE;
        let message = format!(
            "the query accepts only after=CURSOR, since=SECONDS, until=SECONDS, limit=N with N up to \
             {largest}, wait=SECONDS up to {LONGEST_WAIT}, and gaps=true"
        );
        ApiError::malformed(message)
    })?;
    // A client may always send the time at which it began, and its cursor once it has one.
    let after = after.map(|text| cursor::read(api.identity.group, &text)).transpose()?;
    let start = Start { after, since: since.unwrap_or(0) };
    let wanted = Wanted { start, until, limit: limit.unwrap_or(DEFAULT_PAGE), passes_gaps: gaps };
    Ok((wanted, Duration::from_secs(wait)))
}

async fn await_news(books: &Arc<Books>, mut wanted: Wanted, deadline: Instant) -> Result<Excerpt, ApiError> {
    loop {
        let excerpt = in_books(books, move |books| books.read(wanted)).await?;
        let is_over = wanted.until.is_some_and(|until| until <= excerpt.through);
        let is_news = !excerpt.items.is_empty() || !excerpt.gaps.is_empty() || excerpt.has_more || is_over;
        if is_news || Instant::now() >= deadline {
            return Ok(excerpt);
        }
        if timeout_at(deadline, books.until_beyond(excerpt.next)).await != Ok(true) {
            return Ok(excerpt);
        }
        wanted.start.after = Some(excerpt.next);
    }
}

fn history_missing(FeedGap { from, to, .. }: &FeedGap) -> ApiError {
    let message = format!(
        "this member cannot account for the time from {} to {}, so items may be missing: query another \
         member. If no member covers that period, skip it with since={}",
        date::time(*from),
        date::time(*to),
        to.0 + 1
    );
    ApiError::new(StatusCode::CONFLICT, DenialCode::HistoryMissing, message)
        .with("from", from.0)
        .with("to", to.0)
}
