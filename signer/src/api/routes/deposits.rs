//! The route that lists an account's forwarded deposits that are not final.

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
};
use igra_api::{AccountDeposits, DepositsQuery, FeedQuery};

use super::{cursor, feed::DEFAULT_PAGE, provisional::refusal};
use crate::{
    api::{Api, error::ApiError, ledger::read_ledger},
    ledger::{LedgerPosition, Unlisted},
    runtime::handle::NoAnswer,
};

const CURSOR: &str = "d1";

pub(crate) async fn list(
    State(api): State<Api>,
    query: Result<Query<DepositsQuery>, QueryRejection>,
) -> Result<Json<AccountDeposits>, ApiError> {
    let (group, largest) = (api.identity.group, FeedQuery::LARGEST_PAGE);
    let fits = |query: &DepositsQuery| query.limit.is_none_or(|limit| (1..=largest).contains(&limit));
    let DepositsQuery { account, after, limit, .. } =
        query.ok().map(|Query(query)| query).filter(fits).ok_or_else(|| {
            ApiError::malformed(format!(
                "the query needs account=N with N from 0 to {}, and otherwise accepts only after=CURSOR and \
                 limit=N with N from 1 to {largest}",
                u32::MAX
            ))
        })?;
    let after =
        after.map(|text| cursor::decode(CURSOR, group, &text, LedgerPosition::from_bytes)).transpose()?;
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    let found =
        read_ledger(&ledger, move |ledger| ledger.forwards(account, after, limit.unwrap_or(DEFAULT_PAGE)))
            .await?
            .ok_or_else(|| refusal(Unlisted::NotCopied))?;
    let next = found.deposits.last().filter(|_| found.has_more).map(|last| {
        let place = LedgerPosition { daa_score: last.daa_score, transaction: last.transaction };
        cursor::encode(CURSOR, group, &place.to_bytes())
    });
    Ok(Json(AccountDeposits::new(account, found.deposits, found.daa_score, next)))
}
