//! Reports the state of a payment request to a caller who knows its whole content, without submitting it. The operator
//! uses this for a PaymentRequest that it must not send again, or whose source has left the policy.

use axum::{Json, body::Bytes, extract::State, http::StatusCode};
use igra_api::{ErrorCode, EventAnswer};
use igra_core::{DenialCode, SessionState, SessionView};
use igra_events::{Request, RequestJson};
use igra_tx::{PayloadHash, ProposalKind};

use super::events::explained;
use crate::{
    api::{Api, error::ApiError},
    date::utc_now,
};

/// A clock that is corrected may go back a little, so a deadline has passed for good only this much later.
const CLOCK_MARGIN_SECONDS: u64 = 60;

pub(crate) async fn show(State(api): State<Api>, body: Bytes) -> Result<Json<EventAnswer>, ApiError> {
    let request = RequestJson::parse(&body)?.request()?;
    if (api.verifier)().needs_token(&request.source) {
        let message = format!("the source {:?} lacks api.withoutToken: true", request.source);
        return Err(ApiError::forbidden(message).with("field", "source"));
    }
    let network = api.identity.network;
    let (key, payload) = (request.event_key(network), request.payload_hash(&request.check(network)?));
    // This query comes first. Otherwise the member could learn of the request in between, and wrongly rule it out.
    let may_have_missed = api.handle.read(move |it| it.coordinator.may_have_missed(&key)).await?;
    let session = api.handle.session(key).await?;

    let is_over = request.deadline.is_some_and(|at| at.saturating_add(CLOCK_MARGIN_SECONDS) < utc_now().0);
    let is_cancelled =
        session.as_ref().and_then(|known| Some(known.denial.as_ref()?.code)) == Some(DenialCode::Cancelled);
    // A restore from a backup may undo a cancel, but not the signed deadline.
    let is_ruled_out = is_over && session.as_ref().is_none_or(is_closed) && !may_have_missed;
    let unknown = |message| ApiError::new(StatusCode::NOT_FOUND, ErrorCode::UnknownEvent, message);
    let unpaid = |code: DenialCode, message| ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, code, message);
    let conflict = |code: ErrorCode, message| ApiError::new(StatusCode::CONFLICT, code, message);
    let refusal = match session
        .as_ref()
        .map_or(RequestComparison::Nothing, |known| compare(known, &request, payload))
    {
        RequestComparison::Other => {
            conflict(ErrorCode::EventReplayed, "this id was already used for a different request")
        }
        RequestComparison::Unconfirmed => conflict(
            ErrorCode::PaymentUnknown,
            "a transaction names this id, but this member does not know its amount and recipient",
        ),
        RequestComparison::Same | RequestComparison::Nothing if is_ruled_out && is_cancelled => {
            unpaid(DenialCode::Cancelled, "the request was not paid, and it is cancelled")
        }
        RequestComparison::Same | RequestComparison::Nothing if is_ruled_out => {
            unpaid(DenialCode::DeadlinePassed, "the request was not paid, and its deadline has passed")
        }
        RequestComparison::Same => return explained(&api, key).await,
        RequestComparison::Nothing if may_have_missed => {
            unknown("this member may have missed payments that the group has paid or approved")
                .with("mayHaveMissed", true)
        }
        RequestComparison::Nothing if is_cancelled => {
            unknown("the request is cancelled at this member, but its deadline has not passed")
        }
        RequestComparison::Nothing => {
            unknown("this member does not have the request, but could still accept it")
        }
    };
    Err(refusal.with("event", key.to_string()))
}

enum RequestComparison {
    Same,
    Other,
    /// The id was paid, but this member does not know the amount and the recipient.
    Unconfirmed,
    /// This member has no request with the id, only at most a cancel of it.
    Nothing,
}

fn compare(known: &SessionView, request: &Request, payload: PayloadHash) -> RequestComparison {
    let same_if = |is_same| if is_same { RequestComparison::Same } else { RequestComparison::Other };
    match (known.payload, known.amount) {
        (Some(first), _) => same_if(first == payload),
        // The chain shows the amount and the recipient, but neither deadline nor memo.
        (None, Some(amount)) => {
            same_if(amount == request.amount && known.recipient.as_ref() == Some(&request.recipient))
        }
        (None, None) if is_closed(known) => RequestComparison::Nothing,
        // A void ends every request with this id.
        (None, None) if known.kind == Some(ProposalKind::Void) => RequestComparison::Same,
        (None, None) => RequestComparison::Unconfirmed,
    }
}

/// Whether the request expired or was denied, and the core has dropped its content. An open request has its source.
fn is_closed(known: &SessionView) -> bool {
    known.source.is_none() && matches!(known.state, SessionState::Expired | SessionState::Denied)
}
