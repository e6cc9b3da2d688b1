//! The routes for signed admin commands. The policy says whose signature counts, so they work at a member with owners,
//! which does not trust admin tokens.

use std::sync::Arc;

use axum::{Extension, Json, body::Bytes, extract::State, http::StatusCode};
use igra_api::{CommandReceipt, ErrorCode};
use igra_core::Input;
use igra_events::{
    SignedRequest, VerifyCode,
    command::{Challenge, Command, SignedCommand},
    event_key,
};
use igra_group::{Approver, PublicKey};
use igra_tx::EventKey;

use super::{
    admin_commands::{nothing_to_do, refuse_if_moved, with_caller},
    body::read,
    challenges::Challenges,
    events::explained,
};
use crate::api::{
    Api,
    error::ApiError,
    ledger::{caught_up, read_ledger},
};

/// Limits requesters' cancels of unknown event keys. A key that fewer than a quorum have cancelled is never voided.
const MAX_CANCELLED_KEYS: usize = 256;

pub(crate) async fn challenge(
    State(api): State<Api>,
    Extension(challenges): Extension<Arc<Challenges>>,
) -> Json<Challenge> {
    Json(Challenge::new(api.identity.member.clone(), challenges.issue()))
}

pub(crate) async fn execute(
    State(api): State<Api>,
    Extension(challenges): Extension<Arc<Challenges>>,
    body: Bytes,
) -> Result<Json<CommandReceipt>, ApiError> {
    let shape = "{\"publicKey\": \"…\", \"challenge\": {…}, \"command\": {…}, \"signature\": \"…\"}";
    let signed: SignedCommand = read(&body, shape)?;
    // This route needs no token, so an invalid signature is rejected before it reaches the main loop.
    let person = signatory(&api, &signed)?;
    if signed.challenge.member != api.identity.member || !challenges.redeem(&signed.challenge.nonce) {
        let message = "the challenge is used, expired or from another member: get a new one, and sign again";
        return Err(ApiError::new(StatusCode::CONFLICT, ErrorCode::ChallengeInvalid, message));
    }
    let is_administrator = api.handle.group().await?.administrators.contains(&person.public_key);
    let name = Some(person.name.as_str());
    let mut receipt = CommandReceipt::new(api.identity.member.clone(), person.name.clone());
    match signed.command {
        Command::Cancel { event, reason, request } => {
            if !is_administrator && !is_requester(&api, &person, event, request).await? {
                return Err(not_an_administrator(&person, ", nor the requester of this payment"));
            }
            let by = with_caller(name, &reason)?;
            tracing::warn!(%event, by, "a signed command cancels a request");
            let obeyed = api.handle.admin_command(Input::Forbid { event, by }).await?;
            refuse_if_moved(&api).await?;
            receipt.known = explained(&api, event).await.ok().map(|answer| answer.is_known());
            obeyed.map_err(|why| nothing_to_do(&why).with("known", receipt.known))?;
        }
        Command::Resume { .. } if !is_administrator => return Err(not_an_administrator(&person, "")),
        Command::Resume { halt, reason } => {
            api.handle
                .admin_command(Input::ClearHalt { reason: with_caller(name, &reason)?, read: Some(halt) })
                .await?
                .map_err(|why| nothing_to_do(&why))?;
        }
        _ => return Err(ApiError::malformed("unknown command").with("field", "command")),
    }
    Ok(Json(receipt))
}

fn signatory(api: &Api, signed: &SignedCommand) -> Result<Approver, ApiError> {
    let person = (api.verifier)().approver(&signed.public_key).cloned();
    let person = person.ok_or_else(|| forbidden("the policy does not have this key under `approvers`"))?;
    let hash = signed.command.hash(api.identity.group, &signed.challenge);
    if !has_signed(&person, &hash, &signed.signature) {
        let message = "the signature is not for this command, this challenge and this group";
        return Err(ApiError::bad_request(VerifyCode::InvalidSignature, "signature", message));
    }
    Ok(person)
}

/// Whether the request that this member has accepted carries the person's signature. A name is not enough, because a
/// later policy may assign it to another key.
///
/// A member that has rejected or missed the request cannot check its signatures. It accepts the cancel of a person who
/// may sign requests of that source alone, because such a person could use up the id anyway.
async fn is_requester(
    api: &Api,
    person: &Approver,
    event: EventKey,
    request: Option<(String, String)>,
) -> Result<bool, ApiError> {
    let ((ledger, _), network) = (caught_up(api).await?, api.identity.network);
    let Some(accepted) = read_ledger(&ledger, move |ledger| ledger.accepted_request(&event)).await? else {
        let owns_id = request.is_some_and(|(source, id)| {
            event_key(network, &source, &id) == event && (api.verifier)().may_request_alone(person, &source)
        });
        if owns_id && api.handle.group().await?.cancelled_keys >= MAX_CANCELLED_KEYS {
            return Err(forbidden(format!(
                "this member has not accepted the request, and {MAX_CANCELLED_KEYS} cancels of such \
                 requests are still waiting for their void. Until some are voided, only an administrator \
                 can cancel another such request"
            )));
        }
        return Ok(owns_id);
    };
    Ok(SignedRequest::decode(&accepted.evidence.bytes).is_ok_and(|SignedRequest { request, approvals }| {
        let hash = request.hash(network, api.identity.group);
        approvals.iter().any(|approval| has_signed(person, &hash, &approval.signature))
    }))
}

fn has_signed(person: &Approver, hash: &[u8; 32], signature: &[u8; 64]) -> bool {
    PublicKey::of(person).is_some_and(|key| key.verifies(hash, signature))
}

fn not_an_administrator(person: &Approver, more: &str) -> ApiError {
    forbidden(format!(
        "{} is not among the policy's `administrators` in force{more}. That field counts only in a \
         confirmed policy that the owners signed, and new administrators only after its timelock",
        person.name
    ))
}

fn forbidden(message: impl Into<String>) -> ApiError {
    ApiError::forbidden(message).with("field", "publicKey")
}
