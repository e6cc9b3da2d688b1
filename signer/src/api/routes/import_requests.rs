//! The route that imports the requests of an earlier audit log into a new database, so that the feed can name them.

use axum::{Json, body::Bytes, extract::State};
use igra_api::{ImportReceipt, RequestImport};
use igra_core::VerifiedEvent;
use igra_events::event_key;

use super::body::read;
use crate::{
    api::{Api, error::ApiError, ledger::read_ledger},
    runtime::handle::NoAnswer,
};

/// Nothing is paid or refused because of an imported request, so its signatures are not checked.
pub(crate) async fn import(State(api): State<Api>, body: Bytes) -> Result<Json<ImportReceipt>, ApiError> {
    let RequestImport { requests, .. } = read(&body, "{\"requests\": [\"…\"]}")?;
    let decode = |text: &String| borsh::from_slice(&hex::decode(text).ok()?).ok();
    let events: Option<Vec<VerifiedEvent>> = requests.iter().map(decode).collect();
    let mut events = events.ok_or_else(|| {
        ApiError::malformed("one of the requests cannot be decoded").with("field", "requests")
    })?;
    let verifier = (api.verifier)();
    events.retain(|event| match event.evidence.request_id() {
        Some(id) => event_key(api.identity.network, &event.source.0, &id) == event.payment.event,
        None => verifier.is_bridge(&event.source.0),
    });
    let imported = events.len();
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    read_ledger(&ledger, move |ledger| ledger.import(&events)).await?;
    Ok(Json(ImportReceipt::new(imported)))
}
