//! The routes for signed admin commands. The policy says whose signature counts, so they work at a member with owners,
//! which does not trust admin tokens.

use std::sync::Arc;

use axum::{Extension, Json, body::Bytes, extract::State, http::StatusCode};
use igra_api::{CommandReceipt, ErrorCode};
use igra_core::Input;
use igra_events::{
    SignedRequest, VerifyCode,
    command::{Cancel, Challenge, Command, SignedCommand},
    event_key,
};
use igra_group::{Approver, PublicKey};
use tokio::sync::Mutex;

use super::{
    admin_commands::{forbid_all, nothing_to_do, refuse_if_moved, with_caller, within_limit},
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
/// Requesters cancel one after the other, so that each check of that limit counts all earlier cancels.
static REQUESTERS: Mutex<()> = Mutex::const_new(());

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
    let admit = async |cancels: &[Cancel]| match is_administrator {
        true => Ok(None),
        false => {
            let turn = REQUESTERS.lock().await;
            check_requester(&api, &person, cancels).await.map(|()| Some(turn))
        }
    };
    match signed.command {
        Command::Cancel { event, reason, request } => {
            let _turn = admit(&[Cancel::new(event, reason.clone(), request)]).await?;
            let by = with_caller(name, &reason)?;
            tracing::warn!(%event, by, "a signed command cancels a request");
            let obeyed = api.handle.admin_command(Input::Forbid { event, by }).await?;
            refuse_if_moved(&api).await?;
            receipt.known = explained(&api, event).await.ok().map(|answer| answer.is_known());
            obeyed.map_err(|why| nothing_to_do(&why).with("known", receipt.known))?;
        }
        Command::CancelMany(cancels) => {
            let cancels = within_limit(&cancels)?;
            let _turn = admit(cancels).await?;
            forbid_all(&api, name, cancels).await?;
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

/// Fails unless each request that this member has accepted carries the person's signature. A name is not enough, because
/// a later policy may assign it to another key.
///
/// A member that has rejected or missed the request cannot check its signatures. It accepts the cancel of a person who
/// may sign requests of that source alone, because such a person could use up the id anyway.
async fn check_requester(api: &Api, person: &Approver, cancels: &[Cancel]) -> Result<(), ApiError> {
    let ((ledger, _), network) = (caught_up(api).await?, api.identity.network);
    let mut unknown = 0;
    for Cancel { event, request, .. } in cancels {
        let event = *event;
        let is_requester = match read_ledger(&ledger, move |ledger| ledger.accepted_request(&event)).await? {
            Some(accepted) => SignedRequest::decode(&accepted.evidence.bytes).is_ok_and(|signed| {
                let hash = signed.request.hash(network, api.identity.group);
                signed.approvals.iter().any(|approval| has_signed(person, &hash, &approval.signature))
            }),
            None => {
                unknown += 1;
                request.as_ref().is_some_and(|(source, id)| {
                    event_key(network, source, id) == event
                        && (api.verifier)().may_request_alone(person, source)
                })
            }
        };
        if !is_requester {
            return Err(not_an_administrator(person, ", nor the requester of this payment"));
        }
    }
    if unknown > 0 && api.handle.group().await?.cancelled_keys + unknown > MAX_CANCELLED_KEYS {
        return Err(forbidden(format!(
            "this member has not accepted the request, and at most {MAX_CANCELLED_KEYS} cancels of such \
             requests may wait for their void. Until some are voided, only an administrator can cancel \
             another such request"
        )));
    }
    Ok(())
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
