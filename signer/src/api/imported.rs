//! The route that gives a new database the requests from an earlier audit log, so that its feed can name them.

use axum::{Json, body::Bytes, extract::State};
use igra_core::VerifiedEvent;
use igra_events::event_key;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Api, auth::IsBeside, error::ApiError, feed::in_books, moving::read};
use crate::node::NoAnswer;

/// The body of `POST /v1/requests/import`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Import {
    /// Each request as an audit entry stores it, in hex.
    requests: Vec<String>,
}

/// The response to an import.
#[derive(Serialize, JsonSchema)]
pub(super) struct Imported {
    /// The number of requests that were stored. One whose source and id do not give its key is left out.
    imported: usize,
}

/// Nothing is paid or refused because of an imported request, so its signatures are not checked.
pub(super) async fn import(
    _: IsBeside,
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<Imported>, ApiError> {
    let Import { requests } = read(&body, "{\"requests\": [\"…\"]}")?;
    let decode = |text: &String| borsh::from_slice(&hex::decode(text).ok()?).ok();
    let events: Option<Vec<VerifiedEvent>> = requests.iter().map(decode).collect();
    let mut events = events
        .ok_or_else(|| ApiError::bad_request("malformed_request", "requests", "a request is damaged"))?;
    let verifier = (api.verifier)();
    events.retain(|event| match event.evidence.request_id() {
        Some(id) => event_key(api.identity.network, &event.source.0, &id) == event.payment.event,
        None => verifier.is_bridge(&event.source.0),
    });
    let imported = events.len();
    let books = api.handle.books().ok_or(NoAnswer::Stopping)?;
    in_books(&books, move |books| books.import(&events)).await?;
    Ok(Json(Imported { imported }))
}
