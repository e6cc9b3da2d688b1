//! The route of the provisional feed: payments and deposits before they are final.

use std::{sync::Arc, time::Duration};

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
    http::StatusCode,
};
use igra_api::{ErrorCode, FeedQuery, ProvisionalPage, ProvisionalQuery};
use tokio::time::{Instant, timeout_at};

use super::{
    cursor,
    feed::{DEFAULT_PAGE, LONGEST_WAIT, history_missing},
};
use crate::{
    api::{Api, error::ApiError, ledger::read_ledger},
    ledger::{Ledger, Listing, ProvisionalCursor, Unlisted},
    runtime::handle::NoAnswer,
};

const CURSOR: &str = "p1";

pub(crate) async fn list(
    State(api): State<Api>,
    query: Result<Query<ProvisionalQuery>, QueryRejection>,
) -> Result<Json<ProvisionalPage>, ApiError> {
    let (group, largest) = (api.identity.group, FeedQuery::LARGEST_PAGE);
    let fits = |query: &ProvisionalQuery| {
        query.limit.is_none_or(|limit| (1..=largest).contains(&limit)) && query.wait <= LONGEST_WAIT
    };
    let ProvisionalQuery { after, limit, wait, .. } =
        query.ok().map(|Query(query)| query).filter(fits).ok_or_else(|| {
            ApiError::malformed(format!(
                "the query accepts only after=CURSOR, limit=N with N from 1 to {largest}, and wait=SECONDS \
                 up to {LONGEST_WAIT}"
            ))
        })?;
    let after = after.map(|text| cursor::decode(CURSOR, group, &text, bookmark)).transpose()?;
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    let deadline = Instant::now() + Duration::from_secs(wait);
    let Listing { items, from, next, has_more } =
        await_news(&ledger, after, limit.unwrap_or(DEFAULT_PAGE), deadline).await?;
    let text = cursor::encode(CURSOR, group, &borsh::to_vec(&next).expect("a vector takes all bytes"));
    Ok(Json(ProvisionalPage::new(items, from, next.position, next.floor, text, has_more)))
}

fn bookmark(bytes: &[u8]) -> Option<ProvisionalCursor> {
    borsh::from_slice::<ProvisionalCursor>(bytes).ok().filter(|bookmark| bookmark.floor <= bookmark.position)
}

/// Long-polls the provisional feed. Each read continues after the previous empty one, so no block is read twice.
async fn await_news(
    ledger: &Arc<Ledger>,
    mut after: Option<ProvisionalCursor>,
    limit: usize,
    deadline: Instant,
) -> Result<Listing, ApiError> {
    let (mut blocks, mut from) = (ledger.watch_blocks(), u64::MAX);
    loop {
        let listing =
            read_ledger(ledger, move |ledger| ledger.provisional(after, limit)).await?.map_err(refusal)?;
        let has_rewound = after.is_some_and(|after| listing.from < after.position);
        from = from.min(listing.from);
        let is_news = !listing.items.is_empty() || listing.has_more || has_rewound;
        if is_news
            || Instant::now() >= deadline
            || timeout_at(deadline, ledger.until_blocks(&mut blocks)).await != Ok(true)
        {
            return Ok(Listing { from, ..listing });
        }
        after = Some(listing.next);
    }
}

pub(super) fn refusal(unlisted: Unlisted) -> ApiError {
    match unlisted {
        Unlisted::Gap(gap) => history_missing(
            &gap,
            "discard the cursor and the provisional items, and start again: the final feed has their outcome",
        ),
        Unlisted::NotCopied => {
            let message = "this member has not recorded the blocks in question, because it was started or \
                           upgraded recently: query another member, or try again later";
            ApiError::new(StatusCode::SERVICE_UNAVAILABLE, ErrorCode::Unavailable, message)
        }
    }
}
