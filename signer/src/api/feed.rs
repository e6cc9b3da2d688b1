//! The route of the feed: all final payments, fees and deposits, in an order that is the same at every member.

use std::{sync::Arc, time::Duration};

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
    http::StatusCode,
};
use igra_core::{GroupView, UnixSeconds};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout, timeout_at};

use super::{Api, answers::sompi, auth::MayRead, cursor, error::ApiError};
use crate::{
    books::{Books, BooksError, Excerpt, Item, Start, Wanted},
    date,
    node::{NoAnswer, in_one_line, on_reader_thread},
};

const DEFAULT_PAGE: usize = 100;
/// `igra statement` asks for pages of this size.
const LARGEST_PAGE: usize = 2_000;
/// In seconds. It must stay below `REQUEST_TIMEOUT`, and the example clients ask for all of it.
const LONGEST_WAIT: u64 = 8;
/// How long a response waits for the books to read the audit log.
const BOOKS_WITHIN: Duration = Duration::from_secs(3);

/// The query of `GET /v1/feed`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FeedQuery {
    after: Option<String>,
    since: Option<u64>,
    until: Option<u64>,
    limit: Option<usize>,
    #[serde(default)]
    wait: u64,
    #[serde(default)]
    gaps: bool,
}

/// A part of the feed.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FeedPage {
    items: Vec<Item>,
    /// The `after` of the next page, at any member. Keep it together with what you made of the items.
    next: String,
    /// Whether the next page is there already.
    more: bool,
    /// The balance after the items. Null within a gap, and where this member has not come yet.
    balance_sompi: Option<String>,
    /// The times for which this member cannot account, from this page on and before `until`.
    gaps: Vec<FeedGap>,
    /// Everything before this time is final, was compared with the coins of this member's node, and is in the feed.
    through: UnixSeconds,
}

/// Items of this time may be missing.
#[derive(Debug, Serialize, JsonSchema)]
struct FeedGap {
    from: UnixSeconds,
    to: UnixSeconds,
}

pub async fn list(
    _: MayRead,
    State(api): State<Api>,
    query: Result<Query<FeedQuery>, QueryRejection>,
) -> Result<Json<FeedPage>, ApiError> {
    let query = query.ok().map(|Query(query)| query);
    let since = UnixSeconds(query.as_ref().and_then(|query| query.since).unwrap_or(0));
    let (wanted, wait) = check(&api, query)?;
    let books = api.handle.books().ok_or(NoAnswer::Stopping)?;
    let excerpt = await_news(&books, wanted, Instant::now() + wait).await?;
    let gaps = excerpt
        .gaps
        .iter()
        .map(|gap| FeedGap { from: UnixSeconds(gap.from.time), to: UnixSeconds(gap.to.time) });
    let gaps: Vec<FeedGap> = gaps.collect();
    if let Some(gap) = gaps.first().filter(|_| excerpt.is_at_gap && excerpt.items.is_empty()) {
        return Err(history_missing(gap));
    }
    Ok(Json(FeedPage {
        // The books may not have reached that time when the cursor was made.
        items: excerpt.items.into_iter().filter(|item| item.time >= since).collect(),
        next: cursor::write(api.identity.group, excerpt.next),
        more: excerpt.has_more,
        balance_sompi: excerpt.balance.map(sompi),
        gaps,
        through: UnixSeconds(excerpt.through),
    }))
}

/// The books, once they have all that this member's audit log has now, and the group at that moment.
pub(super) async fn caught_up(api: &Api) -> Result<(Arc<Books>, GroupView), ApiError> {
    let books = api.handle.books().ok_or(NoAnswer::Stopping)?;
    let group = api.handle.group().await?;
    let head = group.members.iter().find(|member| member.index == group.me).and_then(|me| me.audit);
    timeout(BOOKS_WITHIN, books.until_entry(head.map_or(0, |head| head.number))).await.map_err(|_| {
        let message = "the member's books have not read all of its audit log yet";
        ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "late", message)
            .with("withinMs", BOOKS_WITHIN.as_millis() as u64)
    })?;
    Ok((books, group))
}

/// Reads the books on another thread.
pub(crate) async fn in_books<T: Send + 'static>(
    books: &Arc<Books>,
    read: impl FnOnce(&Books) -> Result<T, BooksError> + Send + 'static,
) -> Result<T, ApiError> {
    let books = books.clone();
    let read = on_reader_thread(move || read(&books)).await?;
    read.map_err(|error| ApiError::new(StatusCode::CONFLICT, "audit_unreadable", in_one_line(&error)))
}

fn check(api: &Api, query: Option<FeedQuery>) -> Result<(Wanted, Duration), ApiError> {
    let fits = |query: &FeedQuery| query.limit <= Some(LARGEST_PAGE) && query.wait <= LONGEST_WAIT;
    let FeedQuery { after, since, until, limit, wait, gaps } = query.filter(fits).ok_or_else(|| {
        let message = format!(
            "the query may have after=CURSOR, since=SECONDS, until=SECONDS, limit=N with N up to {LARGEST_PAGE}, \
             wait=SECONDS up to {LONGEST_WAIT}, and gaps=true"
        );
        ApiError::new(StatusCode::BAD_REQUEST, "malformed_request", message)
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

fn history_missing(FeedGap { from, to }: &FeedGap) -> ApiError {
    let message = format!(
        "this member cannot account for the time from {} to {}, so items may be missing: ask another member. If none \
         knows that time, go on after it with since={}",
        date::time(*from),
        date::time(*to),
        to.0 + 1
    );
    ApiError::new(StatusCode::CONFLICT, "history_missing", message).with("from", from.0).with("to", to.0)
}
