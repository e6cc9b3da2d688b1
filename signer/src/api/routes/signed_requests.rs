//! Accepts signed payment requests from callers without a token, for sources whose policy allows that. The operator
//! submits PaymentRequests this way, and repeats them to learn their state.

use axum::{Json, body::Bytes, extract::State, http::StatusCode};
use igra_api::EventAnswer;
use igra_events::{RequestJson, Submission};

use super::events::explained;
use crate::api::{Api, error::ApiError};

pub(crate) async fn submit(State(api): State<Api>, body: Bytes) -> Result<Json<EventAnswer>, ApiError> {
    let json = RequestJson::parse(&body)?;
    let request = json.request()?;
    if !(api.verifier)().needs_no_token(&request.source) {
        let message = format!("the policy has no source {:?} with api.withoutToken: true", request.source);
        return Err(ApiError::forbidden(message).with("field", "source"));
    }
    let key = request.event_key(api.identity.network);
    if let Err(refusal) = api.submit(Ok(Submission::Request(json)), None).await {
        // The request may have been accepted before its approver was removed, or before a halt. An error would then
        // hide a payment. Only a caller who knows the whole request gets its state.
        let payload = request.payload_hash(&request.check(api.identity.network)?);
        let session = api.handle.at_read_priority().session(key).await?;
        let is_known = session.is_some_and(|known| known.payload == Some(payload));
        let is_denied = refusal.status == StatusCode::UNPROCESSABLE_ENTITY;
        if is_denied || !is_known {
            return Err(refusal);
        }
    }
    explained(&api, key).await
}
