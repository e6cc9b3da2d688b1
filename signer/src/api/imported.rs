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
    /// The number of requests that were stored.
    imported: usize,
}

/// Nothing is paid or refused because of an imported request, so its signatures are not checked.
pub(super) async fn import(
    _: IsBeside,
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<Imported>, ApiError> {
    let Import { requests } = read(&body, "{\"requests\": [\"…\"]}")?;
    let has_own_key = |event: &VerifiedEvent| {
        let id = event.evidence.request_id();
        id.is_none_or(|id| event_key(api.identity.network, &event.source.0, &id) == event.payment.event)
    };
    let decode = |text: &String| borsh::from_slice(&hex::decode(text).ok()?).ok().filter(has_own_key);
    let events: Vec<VerifiedEvent> = requests.iter().map(decode).collect::<Option<_>>().ok_or_else(|| {
        ApiError::bad_request(
            "malformed_request",
            "requests",
            "a request is damaged, or from another network",
        )
    })?;
    let books = api.handle.books().ok_or(NoAnswer::Stopping)?;
    in_books(&books, move |books| books.import(&events)).await?;
    Ok(Json(Imported { imported: requests.len() }))
}
