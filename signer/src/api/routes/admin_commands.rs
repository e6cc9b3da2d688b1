//! The routes for admin commands: halt or resume, cancel a request, declare it paid or its UTXOs lost, confirm or
//! release a quarantine, and end the wait for the predecessor.

use axum::{Json, extract::Path};
use igra_api::{AdminRequest, ClearHalt, ErrorCode, EventAnswer, GroupAnswer, Halt, HaltAnswer};
use igra_core::{Ignored, Input};
use igra_events::command::{Cancel, Cancels};
use igra_tx::EventKey;

use super::{authorized::Authorized, body::read};
use crate::api::{
    Api,
    error::ApiError,
    routes::events::{self, event_key},
    server::auth::AT_THE_SOCKET,
};

/// Longest reason, in bytes.
const LONGEST_REASON: usize = 500;

/// Halts this signer. The response omits the group's state, because the caller may lack the role `read`.
pub(crate) async fn halt(order: Authorized) -> Result<Json<HaltAnswer>, ApiError> {
    let (api, reason) = (&order.api, reason_of(&order)?);
    match api.handle.admin_command(Input::Halt { reason }).await? {
        // A repeated halt is not an error.
        Ok(()) | Err(Ignored::Stopped) => {}
        Err(why) => return Err(nothing_to_do(&why)),
    }
    let group = api.handle.group().await?;
    let members = group.members.into_iter().map(|member| member.name).collect();
    Ok(Json(HaltAnswer::new(
        api.identity.member.clone(),
        group.halt.map(|halt| Halt::new(halt, group.halt_stops)),
        members,
    )))
}

/// Cancels a payment request. It ends as expired, cancelled or void, or as paid if the cancel comes too late.
pub(crate) async fn cancel(
    Path(key): Path<String>,
    order: Authorized,
) -> Result<Json<EventAnswer>, ApiError> {
    let (event, by) = parse_request_command(&order, &key).await?;
    tracing::warn!(%event, by, "an administrator cancels a request");
    cancel_or_forbid(&order.api, event, Input::Cancel { event, by }).await
}

/// Cancels a request that may be unknown here. It is a separate command, so that `cancel` can reject a mistyped key.
pub(crate) async fn forbid(
    Path(key): Path<String>,
    order: Authorized,
) -> Result<Json<EventAnswer>, ApiError> {
    let (event, by) = (event_key(&key, "key")?, reason_of(&order)?);
    tracing::warn!(%event, by, "an administrator cancels a request that may be unknown here");
    cancel_or_forbid(&order.api, event, Input::Forbid { event, by }).await
}

pub(crate) async fn forbid_many(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<GroupAnswer>, ApiError> {
    let cancels = read(&body, "{\"cancels\": […]}")?;
    forbid_all(&api, caller.as_deref(), within_limit(&cancels)?).await?;
    group_after_command(&api).await
}

pub(crate) fn within_limit(Cancels { cancels, .. }: &Cancels) -> Result<&[Cancel], ApiError> {
    if cancels.len() > Cancels::MOST {
        let message = format!("at most {} cancels are accepted at once", Cancels::MOST);
        return Err(ApiError::malformed(message).with("field", "cancels"));
    }
    Ok(cancels)
}

/// Cancels in one write to the database. A cancel that changes nothing is not an error.
pub(crate) async fn forbid_all(api: &Api, caller: Option<&str>, cancels: &[Cancel]) -> Result<(), ApiError> {
    let named = |Cancel { event, reason, .. }: &Cancel| Ok((*event, with_caller(caller, reason)?));
    let named = cancels.iter().map(named).collect::<Result<Vec<_>, ApiError>>()?;
    let input = |(event, by): (EventKey, String)| {
        tracing::warn!(%event, by, "a command cancels a request among others");
        Input::Forbid { event, by }
    };
    api.handle.admin_commands(named.into_iter().map(input).collect()).await?;
    refuse_if_moved(api).await
}

/// The administrator declares that the missing UTXOs of the request's transactions will never reappear.
pub(crate) async fn coins_lost(
    Path(key): Path<String>,
    order: Authorized,
) -> Result<Json<EventAnswer>, ApiError> {
    let (event, reason) = parse_request_command(&order, &key).await?;
    tracing::warn!(%event, reason, "an administrator declares the missing UTXOs of a request lost");
    run_for_request(&order.api, event, Input::CoinsLost { event, reason }).await
}

/// The administrator declares that a request was paid in a part of the chain that the Kaspa node did not show.
pub(crate) async fn event_paid(
    Path(key): Path<String>,
    order: Authorized,
) -> Result<Json<EventAnswer>, ApiError> {
    let (event, reason) = (event_key(&key, "key")?, reason_of(&order)?);
    tracing::warn!(%event, reason, "an administrator declares that a request with an unknown outcome was paid");
    let answer = run_for_request(&order.api, event, Input::EventPaid { event, reason }).await;
    // A disputed request may be unknown here until this command has marked it as paid, so the lookup comes last.
    parse_request_command(&order, &key).await.and(answer)
}

/// Clears a halt. The command quotes the halt's text as the administrator read it, so that it does not clear a reason
/// that was added later.
pub(crate) async fn clear_halt(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<GroupAnswer>, ApiError> {
    let ClearHalt { reason, halt: read, .. } = serde_json::from_slice(&body).map_err(|_| {
        reason_missing(
            "the body must be {\"reason\": \"…\", \"halt\": \"the halt's text\"}, with no other fields",
        )
    })?;
    let reason = with_caller(caller.as_deref(), &reason)?;
    run_command(&api, Input::ClearHalt { reason, read }).await
}

/// Ends the quarantine. The administrator declares that the signing records are complete.
pub(crate) async fn release_quarantine(order: Authorized) -> Result<Json<GroupAnswer>, ApiError> {
    run_command(&order.api, Input::ReleaseQuarantine { reason: reason_of(&order)? }).await
}

/// The administrator declares that the original of this signer's database will never run again.
pub(crate) async fn rejoin(order: Authorized) -> Result<Json<GroupAnswer>, ApiError> {
    run_command(&order.api, Input::Rejoin { reason: reason_of(&order)? }).await
}

/// The administrator declares that the database has every cancel, veto, freeze and timelock that must still apply.
pub(crate) async fn confirm_records(order: Authorized) -> Result<Json<GroupAnswer>, ApiError> {
    let too_early = "this signer has not read the chain yet: wait until its Kaspa node is synced, and retry";
    let confirmed =
        order.api.handle.admin_command(Input::ConfirmRecords { reason: reason_of(&order)? }).await?;
    confirmed.map_err(|why| ApiError::nothing_to_do(&why, too_early))?;
    group_after_command(&order.api).await
}

/// The administrator declares that the predecessor pays nothing more, and that this signer knows its payments.
pub(crate) async fn release_predecessor(order: Authorized) -> Result<Json<GroupAnswer>, ApiError> {
    run_command(&order.api, Input::ReleasePredecessor { reason: reason_of(&order)? }).await
}

pub(crate) async fn run_command(api: &Api, input: Input) -> Result<Json<GroupAnswer>, ApiError> {
    api.handle.admin_command(input).await?.map_err(|why| nothing_to_do(&why))?;
    group_after_command(api).await
}

pub(crate) async fn group_after_command(api: &Api) -> Result<Json<GroupAnswer>, ApiError> {
    super::group::answer(&api.handle, &api.identity).await
}

/// Returns the event key and the reason of an admin command. Fails if this member does not know the request.
async fn parse_request_command(order: &Authorized, key: &str) -> Result<(EventKey, String), ApiError> {
    let (api, event, reason) = (&order.api, event_key(key, "key")?, reason_of(order)?);
    api.handle.session(event).await?.ok_or_else(ApiError::unknown_event)?;
    Ok((event, reason))
}

async fn run_for_request(api: &Api, event: EventKey, input: Input) -> Result<Json<EventAnswer>, ApiError> {
    api.handle.admin_command(input).await?.map_err(|why| nothing_to_do(&why))?;
    events::explained(api, event).await
}

async fn cancel_or_forbid(api: &Api, event: EventKey, input: Input) -> Result<Json<EventAnswer>, ApiError> {
    let answer = run_for_request(api, event, input).await;
    refuse_if_moved(api).await.and(answer)
}

/// Fails after a move: the successor may have the payment history already, so a cancel or veto here does not bind it.
pub(crate) async fn refuse_if_moved(api: &Api) -> Result<(), ApiError> {
    let group = api.handle.group().await?;
    if group.history.moved {
        Err(ApiError::moved(
            &group,
            "only a veto, freeze or cancel sent to the successor prevents it from paying",
        ))
    } else {
        Ok(())
    }
}

fn reason_of(order: &Authorized) -> Result<String, ApiError> {
    let AdminRequest { reason, .. } = serde_json::from_slice(&order.body)
        .map_err(|_| reason_missing("the body must be {\"reason\": \"…\"}, with no other fields"))?;
    with_caller(order.caller.as_deref(), &reason)
}

/// Validates the reason of an admin command, and prefixes it with the caller's name.
pub(crate) fn with_caller(caller: Option<&str>, reason: &str) -> Result<String, ApiError> {
    let reason = reason.trim();
    if reason.is_empty() || reason.len() > LONGEST_REASON {
        return Err(reason_missing("specify a reason of 1 to 500 bytes, which is kept for later review"));
    }
    if reason.chars().any(char::is_control) {
        return Err(reason_missing("the reason must not contain line breaks or other control characters"));
    }
    // Version 0.4 splits a halt's text at "; ", so a caller could otherwise forge a reason from the Unix socket.
    let reason = reason.replace(&format!("; {AT_THE_SOCKET}: "), &format!(", {AT_THE_SOCKET}: "));
    Ok(match caller {
        Some(name) => format!("{name}: {reason}"),
        None => reason,
    })
}

fn reason_missing(message: &str) -> ApiError {
    ApiError::bad_request(ErrorCode::ReasonMissing, "reason", message)
}

pub(crate) fn nothing_to_do(why: &Ignored) -> ApiError {
    let message = match why {
        Ignored::FinalEvent => "it is too late: the payment request is already paid or void",
        Ignored::OtherSuccessor => "the policy in force names a different successor, or none",
        Ignored::OtherHalt => {
            "the command does not quote the halt's current text, to which a reason may have been added: \
             read the text again, and retry"
        }
        Ignored::NotFollowed => {
            "the payment history ends before the pruning window of this signer's Kaspa node starts: export \
             the history again"
        }
        Ignored::MissingTooShort => {
            "the UTXO may still reappear, and then the request would be paid twice: wait until the UTXO has \
             been missing for the group's final depth"
        }
        Ignored::MaybePaid => {
            "this request, or another one that needs the same UTXOs, may have been paid in a part of the \
             chain that this signer's Kaspa node did not show, so the UTXOs do not count as lost: do not \
             request the payment under a new id yet, and run `igra why` for this request and the other \
             unfinished ones, to see which is in doubt or disputed and whether `igra-signer paid` applies"
        }
        Ignored::AwaitsHistory => {
            "this signer is still waiting for its payment history: import a history file, or release its \
             quarantine first"
        }
        Ignored::NotInDoubt => {
            "nothing suggests that the request was paid in a part of the chain that this signer's Kaspa \
             node did not show"
        }
        _ => "this command would change nothing",
    };
    ApiError::nothing_to_do(why, message)
}
