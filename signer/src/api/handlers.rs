//! The routes for events, for the group and for the signer's identity.

use axum::{
    Json,
    body::Bytes,
    extract::{Path, Query, State, rejection::QueryRejection},
    http::StatusCode,
    response::{IntoResponse, Response},
};
use igra_core::{SessionView, VerifiedEvent};
use igra_events::Submission;
use igra_tx::EventKey;
use serde::Deserialize;

use crate::api::{
    Api,
    answers::{EventAnswer, GroupAnswer, Identity, Page},
    auth::{MayRead, MaySubmit},
    error::ApiError,
    feed::in_books,
};

const DEFAULT_PAGE: usize = 50;
const LARGEST_PAGE: usize = 500;

/// Takes an event. Sending the same one again is harmless, and returns its state.
pub async fn submit(caller: MaySubmit, State(api): State<Api>, body: Bytes) -> Result<Response, ApiError> {
    let (status, receipt) = api.take(Submission::parse(&body), caller.caller.as_deref()).await?;
    Ok((status, Json(receipt)).into_response())
}

pub async fn event(
    _: MayRead,
    State(api): State<Api>,
    Path(key): Path<String>,
) -> Result<Json<EventAnswer>, ApiError> {
    explained(&api, event_key(&key, "key")?).await
}

/// An event, with the reason why it is where it is.
pub(super) async fn explained(api: &Api, event: EventKey) -> Result<Json<EventAnswer>, ApiError> {
    let (session, explanation) = api.handle.explain(event).await?.ok_or_else(unknown_event)?;
    let answer = answers(api, vec![session]).await.remove(0);
    Ok(Json(answer.explained(explanation)))
}

/// The query of `GET /v1/request`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RequestQuery {
    source: String,
    id: String,
}

pub async fn request(
    _: MayRead,
    State(api): State<Api>,
    query: Result<Query<RequestQuery>, QueryRejection>,
) -> Result<Json<EventAnswer>, ApiError> {
    let Query(RequestQuery { source, id }) = query.map_err(|_| {
        ApiError::new(StatusCode::BAD_REQUEST, "malformed_request", "the query needs source=NAME and id=ID")
    })?;
    let event = EventKey::of_request(api.identity.network, &source, &id);
    // This comes first. In the other order, the member could learn of the event between the two questions.
    let may_have_missed = api.handle.may_have_missed(event).await?;
    match explained(&api, event).await {
        Ok(Json(answer)) => Ok(Json(answer.of_request(source, id))),
        Err(error) if error == unknown_event() => {
            let message = "this member has no request with this source and id. Another one may have it, so send it \
                           again only with the same id";
            let error = ApiError { message: message.to_owned(), ..error };
            Err(error.with("event", event.to_string()).with("mayHaveMissed", may_have_missed))
        }
        Err(error) => Err(error),
    }
}

/// The core forgets the request of an event that has ended, but the audit log has it.
pub(super) async fn answers(api: &Api, mut sessions: Vec<SessionView>) -> Vec<EventAnswer> {
    let ended: Vec<EventKey> = sessions.iter().filter(|it| it.source.is_none()).map(|it| it.event).collect();
    if let Some(books) = api.handle.books().filter(|_| !ended.is_empty()) {
        let asked = in_books(&books, move |books| ended.iter().map(|event| books.asked(event)).collect());
        // The state of a payment must not depend on an old entry of the log.
        let asked: Vec<Option<VerifiedEvent>> = asked.await.unwrap_or_default();
        for (session, asked) in sessions.iter_mut().filter(|it| it.source.is_none()).zip(asked) {
            let Some(asked) = asked else { continue };
            (session.source, session.id) = (Some(asked.source), asked.evidence.request_id());
            session.memo = Some(asked.memo).filter(|_| session.payload == Some(asked.payment.payload));
        }
    }
    sessions.into_iter().map(|session| EventAnswer::new(session, &api.identity)).collect()
}

/// The query of `GET /v1/events`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PageQuery {
    after: Option<String>,
    limit: Option<usize>,
    /// Only events that are neither final nor closed.
    #[serde(default)]
    open: bool,
    /// Only events that are held.
    #[serde(default)]
    held: bool,
}

/// Events in order of their keys.
pub async fn list(
    _: MayRead,
    State(api): State<Api>,
    query: Result<Query<PageQuery>, QueryRejection>,
) -> Result<Json<Page>, ApiError> {
    let Query(query) = query.map_err(|_| {
        let message = format!(
            "the query may have after=KEY, limit=N with N up to {LARGEST_PAGE}, open=true and held=true"
        );
        ApiError::new(StatusCode::BAD_REQUEST, "malformed_request", message)
    })?;
    let after = query.after.map(|key| event_key(&key, "after")).transpose()?;
    let limit = query.limit.unwrap_or(DEFAULT_PAGE);
    if !(1..=LARGEST_PAGE).contains(&limit) {
        let message = format!("a page has from 1 to {LARGEST_PAGE} events");
        return Err(ApiError::bad_request("malformed_request", "limit", message));
    }
    // One event more than wanted shows whether there is a next page.
    let mut sessions = match query.held {
        true => api.handle.held(after, limit + 1).await?,
        false => api.handle.sessions(after, limit + 1, query.open).await?,
    };
    let more = sessions.len() > limit;
    sessions.truncate(limit);
    let next = sessions.last().filter(|_| more).map(|session| session.event);
    Ok(Json(Page { events: answers(&api, sessions).await, next }))
}

pub async fn group(_: MayRead, State(api): State<Api>) -> Result<Json<GroupAnswer>, ApiError> {
    Ok(Json(GroupAnswer::new(api.handle.group().await?, &api.identity)))
}

pub async fn identity(_: MayRead, State(api): State<Api>) -> Json<Identity> {
    Json((*api.identity).clone())
}

pub(super) fn unknown_event() -> ApiError {
    ApiError::new(StatusCode::NOT_FOUND, "unknown_event", "this signer knows no event with this key")
}

pub(super) fn event_key(text: &str, field: &str) -> Result<EventKey, ApiError> {
    let bad = |_| ApiError::bad_request("malformed_request", field, "an event key has 64 digits of hex");
    text.parse().map_err(bad)
}
