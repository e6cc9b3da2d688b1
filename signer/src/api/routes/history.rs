//! The routes for a move to another group: they confirm the successor's address, and transfer the payment history.

use std::collections::BTreeSet;

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
};
use igra_api::{
    GroupAnswer, HistoryComplete, HistoryPage, HistoryQuery, HistoryUpload, SuccessorConfirmation,
};
use igra_core::{Input, SourceName};
use igra_tx::{EventKey, Script};

use super::{authorized::Authorized, body::read};
use crate::api::{
    Api,
    error::ApiError,
    routes::{
        admin_commands::{run_command, with_caller},
        events::event_key,
    },
};

/// The default page size. A page of this size also fits into the body of one request.
const USUAL_PAGE: usize = 100;

/// Allows this member to move the group's funds to the address that the policy names as successor.
pub(crate) async fn confirm_successor(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<GroupAnswer>, ApiError> {
    let SuccessorConfirmation { address, reason, .. } =
        read(&body, "{\"address\": \"kaspa:…\", \"reason\": \"…\"}")?;
    let reason = with_caller(caller.as_deref(), &reason)?;
    let successor = Script::of_address(api.identity.network, &address)
        .map_err(|error| ApiError::malformed(error.to_string()).with("field", "address"))?;
    tracing::warn!(address, reason, "an administrator confirms the successor");
    run_command(&api, Input::ConfirmSuccessor { successor, reason }).await
}

/// Lists the group's finished, cancelled, expired and denied requests, in the order of their event keys.
pub(crate) async fn history(
    State(api): State<Api>,
    query: Result<Query<HistoryQuery>, QueryRejection>,
) -> Result<Json<HistoryPage>, ApiError> {
    let query = query
        .ok()
        .filter(|query| query.limit.is_none_or(|limit| (1..=HistoryQuery::LARGEST_PAGE).contains(&limit)));
    let Query(HistoryQuery { after, limit, amounts, since, .. }) = query.ok_or_else(|| {
        let largest = HistoryQuery::LARGEST_PAGE;
        let message = format!(
            "the query accepts only after=KEY, amounts=true, since=CURSOR, and a limit from 1 to {largest}"
        );
        ApiError::malformed(message)
    })?;
    let (after, limit) =
        (after.map(|key| event_key(&key, "after")).transpose()?, limit.unwrap_or(USUAL_PAGE));
    let page = api.handle.run(move |signer, _| {
        let (core, history_changes) = (&signer.coordinator, &signer.history_changes);
        let lists = match since.and_then(|cursor| history_changes.since(&cursor)) {
            Some(changed) => core.changed_events(&changed, after, limit + 1),
            None => (core.past_events(after, limit + 1), core.closed_events(after, limit + 1)),
        };
        (core.knows_ended_through(), lists, core.has_read_all_stops().then(|| history_changes.cursor()))
    });
    let (through, (mut events, mut closed), cursor) = page.await?;
    events.iter_mut().filter(|_| !amounts).for_each(|past| *past = past.ended.into());
    let ended = events.iter().map(|past| past.ended.event);
    let keys: BTreeSet<EventKey> = ended.chain(closed.iter().map(|closed| closed.event)).collect();
    let next = keys.iter().nth(limit - 1).copied().filter(|_| keys.len() > limit);
    events.retain(|past| next.is_none_or(|last| past.ended.event <= last));
    closed.retain(|closed| next.is_none_or(|last| closed.event <= last));
    let (through, incomplete) = (through.ok(), through.err());
    let view = api.handle.group().await?;
    let (group, sources, moved) = (view.group, view.known_sources, view.history.migrated);
    let mut page = HistoryPage::new(group, through, incomplete, events, closed, sources, moved, next);
    page.cursor = cursor;
    Ok(Json(page))
}

/// Imports a page of the payment history of the group's predecessor, or of this group.
pub(crate) async fn import_history(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<GroupAnswer>, ApiError> {
    let shape =
        "{\"events\": […], \"closed\": […], \"reason\": \"…\"}, with the lists of a page of /v1/history";
    let HistoryUpload { events: ended, closed, sources, moved, reason, .. } = read(&body, shape)?;
    let reason = with_caller(caller.as_deref(), &reason)?;
    tracing::warn!(
        ended = ended.len(),
        closed = closed.len(),
        reason,
        "an administrator imports payment history: these requests will not be paid"
    );
    if moved {
        let _ = run_command(&api, Input::Moved).await?;
    }
    if !sources.is_empty() {
        let taken =
            run_command(&api, Input::SourceNames(sources.into_iter().map(SourceName).collect())).await?;
        if ended.is_empty() && closed.is_empty() {
            return Ok(taken);
        }
    }
    if !closed.is_empty() {
        let taken = run_command(&api, Input::ClosedElsewhere { closed, reason: reason.clone() }).await?;
        if ended.is_empty() {
            return Ok(taken);
        }
    }
    run_command(&api, Input::PastEvents { events: ended, reason }).await
}

/// The administrator declares that the imported pages were the whole payment history.
pub(crate) async fn declare_complete(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<GroupAnswer>, ApiError> {
    let HistoryComplete { group, through, reason, .. } =
        read(&body, "{\"through\": DAA score, \"reason\": \"…\"}")?;
    let reason = with_caller(caller.as_deref(), &reason)?;
    if group == Some(api.identity.group) {
        tracing::warn!(through, reason, "an administrator declares the group's payment history complete");
        return run_command(&api, Input::HistoryKnown { through, reason }).await;
    }
    tracing::warn!(through, reason, "an administrator declares the predecessor's payment history complete");
    run_command(&api, Input::PredecessorKnown { through, reason }).await
}
