//! The routes for people's approvals, vetoes and freezes. Their signatures authorise them, unless the key was replaced.

use std::collections::HashSet;

use axum::{Json, body::Bytes, extract::State, http::StatusCode};
use igra_api::{RulingReceipt, RulingReceipts, Rulings, SavedStop, Stops};
use igra_core::{Ignored, Input, MAX_REASON_BYTES, MAX_STOPS, Ruling, Says};
use igra_events::VerifyCode;

use super::{admin_commands::refuse_if_moved, authorized::Authorized, body::read};
use crate::{
    api::{Api, error::ApiError},
    date::utc_now,
};

/// Users filter the log by this target.
const LOG: &str = "igra_signer::api::routes::rulings";

/// For this long, a signed veto or freeze entitles its sender to read all vetoes and freezes. The time is short,
/// because every reader has a copy of the signature, and may lose their token later.
const FRESH_SECONDS: u64 = 15 * 60;

const IN_ONE_TURN: usize = 64;

/// Accepts an approver's approval, or a guardian's veto or freeze. Sending it twice is not an error.
pub(crate) async fn submit(State(api): State<Api>, body: Bytes) -> Result<Json<RulingReceipt>, ApiError> {
    let ruling: Ruling = read(&body, "{\"publicKey\": \"…\", \"says\": {…}, \"signature\": \"…\"}")?;
    check(&api, &ruling)?;
    let (hash, is_stop) = (ruling.says.hash(api.identity.group), ruling.says.is_stop());
    let is_fresh =
        matches!(ruling.says, Says::Stop { time, .. } if time.0.abs_diff(utc_now().0) <= FRESH_SECONDS);
    let taken = api.handle.admin_command(Input::Ruling(ruling)).await?;
    if is_stop {
        refuse_if_moved(&api).await?;
    }
    match taken {
        Ok(()) | Err(Ignored::Duplicate) => {
            let shown = if is_fresh { Some(stops(&api).await?) } else { None };
            Ok(Json(RulingReceipt::new(hash, taken.is_ok(), shown)))
        }
        Err(why) => Err(refusal(&why, is_stop)),
    }
}

/// The same for many, which share the writes to the database.
pub(crate) async fn submit_many(
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<RulingReceipts>, ApiError> {
    let Rulings { rulings, .. } = read(&body, "{\"rulings\": […]}")?;
    if rulings.len() > Rulings::MOST {
        return Err(ApiError::malformed(format!("at most {} are accepted at once", Rulings::MOST))
            .with("field", "rulings"));
    }
    if rulings.iter().any(|ruling| ruling.public_key != rulings[0].public_key) {
        return Err(ApiError::malformed("all must have the same public key").with("field", "publicKey"));
    }
    let hashes = HashSet::<_>::from_iter(rulings.iter().map(|ruling| ruling.says.hash(api.identity.group)));
    if hashes.len() < rulings.len() {
        return Err(ApiError::malformed("each may occur only once").with("field", "rulings"));
    }
    // A stranger gets no further than the first one. Between two parts, the loop handles more urgent commands.
    let ((first, rest), mut refusals) = (rulings.split_at(rulings.len().min(1)), Vec::new());
    for part in [first].into_iter().chain(rest.chunks(IN_ONE_TURN)) {
        part.iter().try_for_each(|ruling| check(&api, ruling))?;
        let taken = api.handle.admin_commands(part.iter().cloned().map(Input::Ruling).collect()).await?;
        if let Some((why, ruling)) = taken.iter().zip(part).find_map(|(taken, ruling)| {
            Some((taken.as_ref().err().filter(|why| **why == Ignored::UnknownPerson)?, ruling))
        }) {
            return Err(refusal(why, ruling.says.is_stop()));
        }
        refusals.extend(taken.into_iter().zip(part).map(|(taken, ruling)| {
            let why = taken.err().filter(|why| *why != Ignored::Duplicate)?;
            Some(refusal(&why, ruling.says.is_stop()).refusal.message.clone())
        }));
    }
    if rulings.iter().any(|ruling| ruling.says.is_stop()) {
        refuse_if_moved(&api).await?;
    }
    Ok(Json(RulingReceipts::new(refusals)))
}

/// The routes need no token, so an invalid signature is rejected before it reaches the main loop.
fn check(api: &Api, ruling: &Ruling) -> Result<(), ApiError> {
    if !ruling.says.is_well_formed() {
        let message =
            format!("the reason must have 1 to {MAX_REASON_BYTES} bytes, and no control characters");
        return Err(ApiError::malformed(message).with("field", "reason"));
    }
    Ok((api.verifier)().check_ruling(ruling).map(drop)?)
}

/// Restores a veto or freeze that, as the administrator declares, the guardian signed. Repeating it is not an error.
pub(crate) async fn restore(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<RulingReceipt>, ApiError> {
    let SavedStop { ruling, by, .. } = read(&body, "{\"ruling\": {…}, \"by\": \"…\"}")?;
    let hash = ruling.says.hash(api.identity.group);
    tracing::warn!(target: LOG, %hash, by, caller, "an administrator restores a saved veto or freeze");
    let taken = api.handle.admin_command(Input::SavedStop { ruling, by }).await?;
    match taken {
        Ok(()) | Err(Ignored::Duplicate) => Ok(Json(RulingReceipt::new(hash, taken.is_ok(), None))),
        Err(Ignored::VerifyFailed) => {
            let message = "this is not a veto or freeze with a valid signature for this group";
            Err(ApiError::bad_request(VerifyCode::InvalidSignature, "ruling", message))
        }
        Err(why @ Ignored::UnknownPerson) => {
            Err(ApiError::nothing_to_do(&why, "the policy does not list this name under `guardians`"))
        }
        Err(why @ (Ignored::Lifted | Ignored::FinalEvent)) => Err(refusal(&why, true)),
        // `igra recover` reads `nothing_to_do` as proof that the veto or freeze is not in force.
        Err(_) => Err(ApiError::of_status(StatusCode::INTERNAL_SERVER_ERROR)),
    }
}

pub(crate) async fn list(State(api): State<Api>) -> Result<Json<Stops>, ApiError> {
    stops(&api).await.map(Json)
}

async fn stops(api: &Api) -> Result<Stops, ApiError> {
    let handle = api.handle.at_read_priority();
    let (stops, proofs) =
        handle.read(|it| (it.coordinator.stops(), it.coordinator.proofs_of_stops())).await?;
    Ok(Stops::new(api.identity.member.clone(), stops, proofs.iter().map(hex::encode).collect()))
}

fn refusal(why: &Ignored, is_stop: bool) -> ApiError {
    let not_allowed = |message| ApiError::forbidden(message).with("field", "publicKey");
    let message = match why {
        Ignored::UnknownEvent => return ApiError::unknown_event(),
        Ignored::UnknownPerson if is_stop => {
            return not_allowed("the policy does not name this key under `guardians`");
        }
        Ignored::UnknownPerson => {
            return not_allowed("no approval tier (`above`) of the policy names this key");
        }
        Ignored::VerifyFailed => {
            return not_allowed("the signature is not valid for this key and this group");
        }
        Ignored::Mismatch => {
            "this member has a different payment under this event key, so the approval does \
             not count at this member"
        }
        Ignored::Lifted => "the policy has lifted this veto or freeze: sign a new one",
        Ignored::TooMany => &format!(
            "this guardian has reached the limit of {MAX_STOPS} vetoes and freezes: have the owners lift \
             some, or freeze the group"
        ),
        Ignored::ClosedEvent => "the payment request has expired, or was cancelled or denied",
        _ => "a transaction has already paid or voided the payment request",
    };
    ApiError::nothing_to_do(why, message)
}
