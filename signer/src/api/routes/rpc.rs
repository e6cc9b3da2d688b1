//! Answers JSON-RPC 2.0, for relayers and for clients that send many payments at once.

use axum::{
    Extension, Json,
    body::{Body, to_bytes},
    extract::State,
    http::{HeaderMap, StatusCode},
    response::{IntoResponse, Response},
};
use futures::{StreamExt, stream};
use igra_api::routes::Callers;
use igra_api::{
    Amount, ErrorCode,
    rpc::{
        self, ByEvent, ByMessage, ByMessageId, ByRoute, Delivered, RoundedDelivery, TakenMessages, Validators,
    },
};
use igra_config::Role;
use igra_core::{DenialCode, GroupView, SessionState};
use igra_events::{
    Submission, VerifyCode, VerifyError,
    hyperlane::{self, Delivery, Message},
    parse_object,
    rpc::{Call, Calls, Fault},
};
use igra_group::{Quorum, Sompi, Threshold};
use serde::Serialize;
use serde_json::{Value, json, value::RawValue};

use super::events::answers;
use crate::{
    api::{
        Api, MAX_BATCH_BYTES,
        error::ApiError,
        ledger::{caught_up, read_ledger},
        server::auth,
    },
    date::utc_now,
    runtime::handle::NoAnswer,
};

/// The most calls of one batch at the main loop at once. They share a database write, and must not fill its queue.
const CONCURRENT_CALLS: usize = 16;
const MAX_MESSAGES: usize = 200;

const METHOD_NOT_FOUND: i32 = -32601;
const INVALID_PARAMS: i32 = -32602;
const REFUSED: i32 = -32000;
const TRY_AGAIN: i32 = -32001;

struct RpcCaller {
    name: Option<String>,
    may_read: bool,
}

#[derive(Serialize)]
struct RpcResponse<'a> {
    jsonrpc: &'static str,
    id: Option<&'a RawValue>,
    #[serde(flatten)]
    outcome: Outcome,
}

#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
enum Outcome {
    Result(Value),
    Error(Value),
}

pub(crate) async fn serve(
    State(api): State<Api>,
    Extension(auth::Caller(name)): Extension<auth::Caller>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, ApiError> {
    let body = to_bytes(body, MAX_BATCH_BYTES).await.map_err(|_| {
        let message = format!("the body is larger than {} KiB, or is not complete", MAX_BATCH_BYTES / 1024);
        ApiError::new(StatusCode::PAYLOAD_TOO_LARGE, ErrorCode::BodyTooLarge, message)
            .with("allowedBytes", MAX_BATCH_BYTES)
    })?;
    let caller =
        RpcCaller { name, may_read: auth::admit(&api.access, &headers, Callers::With(Role::Read)).is_ok() };
    let text = igra_config::text::unicode(&body).unwrap_or_default();
    let Calls { is_batch, calls } = Calls::parse(text.as_bytes());
    let answers: Vec<_> = calls.into_iter().map(|call| answer(&api, &caller, call)).collect();
    let answers: Vec<_> = stream::iter(answers).buffered(CONCURRENT_CALLS).collect().await;
    Ok(match Vec::from_iter(answers.into_iter().flatten()).as_slice() {
        [] => StatusCode::NO_CONTENT.into_response(),
        [only] if !is_batch => Json(only).into_response(),
        all => Json(all).into_response(),
    })
}

async fn answer<'a>(api: &Api, caller: &RpcCaller, call: Result<Call<'a>, Fault>) -> Option<RpcResponse<'a>> {
    let (outcome, id) = match call {
        Ok(call) => {
            let outcome = perform(api, caller, &call).await.map_or_else(refusal, Outcome::Result);
            // A call without an id is performed, but not answered.
            let id = call.id?;
            (outcome, Some(id))
        }
        Err(fault) => (Outcome::Error(json!({"code": fault.code(), "message": fault.to_string()})), None),
    };
    Some(RpcResponse { jsonrpc: "2.0", id, outcome })
}

/// Dispatches a call by its method. `docs/reference/sources.md` lists the same methods.
async fn perform(api: &Api, caller: &RpcCaller, call: &Call<'_>) -> Result<Value, ApiError> {
    let params = call.params();
    match call.method.as_str() {
        name if name == rpc::SUBMIT.name => submit(api, caller, Submission::parse(params)).await,
        name if name == rpc::STATUS.name => status(api, caller, parse_object(params)?).await,
        name if name == rpc::DELIVER.name => {
            submit(api, caller, parse_object(params).and_then(|it| submission_of(api, it))).await
        }
        name if name == rpc::VALIDATORS.name => validators(api, parse_object(params)?),
        name if name == rpc::DELIVERED.name => delivered(api, parse_object(params)?).await,
        name if name == rpc::TAKEN.name => taken(api, parse_object(params)?).await,
        name if name == rpc::PROOF.name => proof(api, parse_object(params)?).await,
        _ => Err(ApiError::new(
            StatusCode::METHOD_NOT_ALLOWED,
            ErrorCode::MethodNotAllowed,
            "there is no such method",
        )),
    }
}

async fn submit(
    api: &Api,
    caller: &RpcCaller,
    parsed: Result<Submission, VerifyError>,
) -> Result<Value, ApiError> {
    api.submit(parsed, caller.name.as_deref()).await.map(|(_, receipt)| json!(receipt))
}

fn submission_of(api: &Api, delivery: RoundedDelivery) -> Result<Submission, VerifyError> {
    let RoundedDelivery { message, metadata, round_down, .. } = delivery;
    let parsed = Message::parse(&message.0)?;
    let transfer = (api.verifier)().body_format(parsed.route()).and_then(|format| format.read(&parsed));
    if !round_down && transfer.is_ok_and(|transfer| transfer.is_rounded) {
        let message =
            "the amount has a fraction of a sompi: upgrade the relayer, or set roundDown".to_owned();
        return Err(VerifyError { code: VerifyCode::UndecodableBody, field: None, message });
    }
    Ok(Submission::Hyperlane(Delivery { message, metadata }))
}

async fn status(api: &Api, caller: &RpcCaller, ByEvent { event, .. }: ByEvent) -> Result<Value, ApiError> {
    if !caller.may_read {
        return Err(ApiError::lacks_role(Role::Read));
    }
    let session = api.handle.at_read_priority().session(event).await?.ok_or_else(ApiError::unknown_event)?;
    Ok(json!(answers(api, vec![session]).await[0]))
}

fn validators(api: &Api, ByMessage { message, .. }: ByMessage) -> Result<Value, ApiError> {
    let verifier = (api.verifier)();
    let source = verifier.source_of(&Message::parse(&message.0)?)?;
    Ok(json!(Validators::new(source.validators.clone(), source.threshold, source.first_nonce)))
}

/// Whether a bridge message is paid. It needs no role `read`: payments are public, and a delivery reveals a cancel.
async fn delivered(api: &Api, ByMessageId { message_id, .. }: ByMessageId) -> Result<Value, ApiError> {
    let session = api.handle.at_read_priority().session(hyperlane::event_key(message_id)).await?;
    let denial = session.as_ref().and_then(|session| Some(session.denial.as_ref()?.code));
    let is_void = session.as_ref().is_some_and(|session| session.state == SessionState::Void);
    let paid = session.filter(|session| matches!(session.state, SessionState::Settled | SessionState::Paid));
    let is_final = paid.as_ref().is_some_and(|session| session.state == SessionState::Paid);
    let is_cancelled = paid.is_none() && (is_void || denial == Some(DenialCode::Cancelled));
    let mut delivered =
        Delivered::new(paid.is_some(), is_final, is_cancelled, paid.and_then(|it| it.transaction));
    delivered.is_void = is_void;
    Ok(json!(delivered))
}

/// Lists the bridge messages that this member has accepted. It needs no role `read`: the chains show all of it.
async fn taken(api: &Api, ByRoute { route, from_nonce, .. }: ByRoute) -> Result<Value, ApiError> {
    let body_format = (api.verifier)().body_format(route)?;
    let (ledger, group) = caught_up(&Api { handle: api.handle.at_read_priority(), ..api.clone() }).await?;
    let (messages, before) = read_ledger(&ledger, move |ledger| {
        Ok((ledger.messages(route, from_nonce, MAX_MESSAGES)?, ledger.message_before(route, from_nonce)?))
    })
    .await?;
    let (more, members) = (messages.len() == MAX_MESSAGES, group.members.len());
    let needed = members - usize::from(group.quorum) + 1;
    let liars = Threshold::new(api.identity.network, group.threshold, members)
        .and_then(|threshold| Ok(Quorum::new(threshold, Some(group.quorum))?.tolerates_lying(threshold)))
        .expect("the group was checked at the start");
    let mut taken = TakenMessages::new(more, messages, before, api.identity.member.clone(), needed, liars);
    (taken.body_format, taken.backing_sompi) = (Some(body_format), backing(api, &group));
    Ok(json!(taken))
}

/// The funds of the group and of its reserve. `None` until this member has read both.
fn backing(api: &Api, group: &GroupView) -> Option<Amount> {
    let in_reserve = match api.handle.reserve() {
        Some(reserve) => {
            reserve.status(utc_now()).funds.map(|it| it.balance_sompi.0.0 + it.cold_balance_sompi.0.0)?
        }
        None => 0,
    };
    group.node_synced.then_some(Amount(Sompi(group.balance.0 + in_reserve)))
}

/// Returns a Hyperlane message's proof. It needs no role `read`, because validators publish their signatures.
async fn proof(api: &Api, ByMessageId { message_id, .. }: ByMessageId) -> Result<Value, ApiError> {
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    let delivery = read_ledger(&ledger, move |ledger| ledger.delivery(message_id)).await?;
    Ok(json!(delivery.ok_or_else(ApiError::unknown_event)?))
}

fn refusal(error: ApiError) -> Outcome {
    let code = match error.status {
        StatusCode::METHOD_NOT_ALLOWED => METHOD_NOT_FOUND,
        StatusCode::BAD_REQUEST => INVALID_PARAMS,
        status if status.is_server_error() => TRY_AGAIN,
        _ => REFUSED,
    };
    Outcome::Error(json!({"code": code, "message": error.refusal.message, "data": error.of_item()}))
}
