//! The routes for the wallet's UTXOs and their consolidation.

use axum::{Json, body::Bytes, extract::State};
use igra_api::{ConsolidationQuery, Consolidations, WalletActivity, WalletAnswer};

use crate::{
    api::{Api, error::ApiError, ledger::read_ledger},
    ledger::Ledger,
    runtime::handle::NoAnswer,
};

pub(crate) async fn summary(State(api): State<Api>) -> Result<Json<WalletAnswer>, ApiError> {
    Ok(Json(WalletAnswer::new(api.handle.read(|it| it.coordinator.utxo_summary()).await?)))
}

pub(crate) async fn activity(State(api): State<Api>) -> Result<Json<WalletActivity>, ApiError> {
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    read_ledger(&ledger, Ledger::activity).await.map(Json)
}

pub(crate) async fn consolidations(
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<Consolidations>, ApiError> {
    let most = ConsolidationQuery::MOST_TRANSACTIONS;
    let query = serde_json::from_slice::<ConsolidationQuery>(&body).ok();
    let query = query.filter(|query| query.transactions.len() <= most).ok_or_else(|| {
        ApiError::malformed(format!(
            "the body needs transactions, a list of at most {most} ids, and sinceDaaScore"
        ))
    })?;
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    let found = read_ledger(&ledger, move |ledger| {
        ledger.consolidations_for(&query.transactions, query.since_daa_score)
    });
    Ok(Json(Consolidations::new(found.await?)))
}
