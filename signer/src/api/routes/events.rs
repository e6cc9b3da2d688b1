//! The routes that submit and show payment requests.

use axum::{
    Json,
    body::Bytes,
    extract::{Path, Query, State, rejection::QueryRejection},
    response::{IntoResponse, Response},
};
use igra_api::{ErrorCode, EventAnswer, EventPage, EventQuery, Lookup, RequestQuery, RequestStop, Search};
use igra_core::{SessionState, SessionView, SourceName};
use igra_events::Submission;
use igra_tx::{EventKey, Script};
use tokio::task::spawn_blocking;

use super::{authorized::Authorized, body::read};
use crate::runtime::handle::Reading;
use crate::{
    api::{
        Api,
        error::ApiError,
        ledger::{add_outputs, with_requests},
        objections,
    },
    date::utc_now,
};

const DEFAULT_PAGE: usize = 50;
pub(super) const MAX_SEARCH_BYTES: usize = 256 * 1024;
const UNKNOWN_STOPS: &str = "This id is void, so it can never be paid. This member does not know whether somebody \
                             has stopped the request, so do not request the payment again before you know.";

/// Submits a payment request. Sending the same one again is harmless, and returns its state.
pub(crate) async fn submit(Authorized { api, caller, body }: Authorized) -> Result<Response, ApiError> {
    let (status, receipt) = api.submit(Submission::parse(&body), caller.as_deref()).await?;
    Ok((status, Json(receipt)).into_response())
}

pub(crate) async fn event(
    State(api): State<Api>,
    Path(key): Path<String>,
) -> Result<Json<EventAnswer>, ApiError> {
    let event = event_key(&key, "key")?;
    match explained(&api, event).await {
        Err(error) if error == ApiError::unknown_event() => Err(with_rejection(&api, event, error).await),
        answer => answer,
    }
}

pub(crate) async fn look_up(State(api): State<Api>, body: Bytes) -> Result<Json<EventPage>, ApiError> {
    let Lookup { mut events, .. } = read(&body, "{\"events\": [\"KEY\", …]}")?;
    if events.len() > Lookup::MOST {
        return Err(ApiError::malformed(format!("at most {} keys are accepted", Lookup::MOST))
            .with("field", "events"));
    }
    events.sort_unstable();
    events.dedup();
    let sessions =
        api.handle.read(move |it| events.iter().filter_map(|key| it.coordinator.session(key)).collect());
    Ok(Json(EventPage::new(answers(&api, sessions.await?).await, None)))
}

/// Adds `rejected` to the 404. A member stores no request that it rejects, but a client may want to replace one.
async fn with_rejection(api: &Api, event: EventKey, unknown: ApiError) -> ApiError {
    match objections::rejections(api, vec![event]).await.and_then(|mut found| found.pop()) {
        Some(is_rejected) => unknown.with("rejected", is_rejected),
        None => unknown,
    }
}

pub(crate) async fn explained(api: &Api, event: EventKey) -> Result<Json<EventAnswer>, ApiError> {
    let (session, mut explanation) = api.handle.explain(event).await?.ok_or_else(ApiError::unknown_event)?;
    let named = session.denial.as_ref().and_then(|denial| RequestStop::named_by(explanation.reason, denial));
    let answer = answers(api, vec![session]).await.remove(0);
    let mut stopped = answer.all_stops();
    if answer.state == SessionState::Void && answer.stops.is_none() {
        explanation.text = UNKNOWN_STOPS.to_owned();
    } else if answer.state == SessionState::Void && !answer.is_known() && answer.rejected != Some(true) {
        explanation.text = format!(
            "{}This id is void, so it can never be paid, but this member has no request for it: if the id is \
             mistyped, a refund or replacement pays twice.",
            objections::in_words(&stopped)
        );
    } else if let Some(advice) = objections::advice(answer.state, &stopped) {
        explanation.text = format!("{}{advice}", objections::in_words(&stopped));
    } else {
        stopped.retain(|stop| Some(stop) != named.as_ref());
        explanation.text = format!("{}{}", objections::in_words(&stopped), explanation.text);
    }
    Ok(Json(answer.explained(explanation)))
}

pub(crate) async fn request(
    State(api): State<Api>,
    query: Result<Query<RequestQuery>, QueryRejection>,
) -> Result<Json<EventAnswer>, ApiError> {
    let Query(RequestQuery { source, id, .. }) =
        query.map_err(|_| ApiError::malformed("the query needs source=NAME and id=ID"))?;
    let event = EventKey::of_request(api.identity.network, &source, &id);
    // This query comes first. Otherwise the member could learn of the request in between, and report no doubt.
    let may_have_missed = api.handle.read(move |it| it.coordinator.may_have_missed(&event)).await?;
    match explained(&api, event).await {
        Ok(mut answer) => {
            (answer.source, answer.id) = (Some(SourceName(source)), Some(id));
            Ok(answer)
        }
        Err(error) if error == ApiError::unknown_event() => {
            let message = "this member has no request with this source and id. Another member may have it, \
                           so send it again only with the same id";
            let error = ApiError::new(error.status, ErrorCode::UnknownEvent, message);
            let error = error.with("event", event.to_string()).with("mayHaveMissed", may_have_missed);
            Err(with_rejection(&api, event, error).await)
        }
        Err(error) => Err(error),
    }
}

pub(crate) async fn answers(api: &Api, sessions: Vec<SessionView>) -> Vec<EventAnswer> {
    let mut answers = without_outputs(api, sessions).await;
    add_outputs(api, &mut answers).await;
    answers
}

/// Responses without output indexes. Each costs a read of its transaction, which is too slow for a whole page.
async fn without_outputs(api: &Api, sessions: Vec<SessionView>) -> Vec<EventAnswer> {
    let sessions = with_requests(api, sessions).await;
    let (reserve, now) = (api.handle.reserve(), utc_now());
    let answer = |session: SessionView| {
        let refill = reserve.as_ref().and_then(|reserve| reserve.refill(&session, now));
        let mut answer = EventAnswer::new(session, &api.identity);
        answer.refill = refill;
        answer
    };
    let mut answers = Vec::from_iter(sessions.into_iter().map(answer));
    objections::add(api, &mut answers).await;
    answers
}

/// Lists payment requests in the order of their event keys.
pub(crate) async fn list(
    State(api): State<Api>,
    query: Result<Query<EventQuery>, QueryRejection>,
) -> Result<Json<EventPage>, ApiError> {
    let Query(query) = query.map_err(|_| {
        let largest = EventQuery::LARGEST_PAGE;
        let message = format!(
            "the query accepts only after=KEY, limit=N with N up to {largest}, open=true and held=true"
        );
        ApiError::malformed(message)
    })?;
    let after = query.after.map(|key| event_key(&key, "after")).transpose()?;
    let limit = query.limit.unwrap_or(DEFAULT_PAGE);
    if !(1..=EventQuery::LARGEST_PAGE).contains(&limit) {
        let largest = EventQuery::LARGEST_PAGE;
        let message = format!("limit must be from 1 to {largest}");
        return Err(ApiError::malformed(message).with("field", "limit"));
    }
    // One request more than the limit shows whether there is a next page.
    let page = api.handle.read(move |it| match (query.held, query.open) {
        (true, _) => it.coordinator.held_sessions(after, limit + 1),
        (false, true) => it.coordinator.open_sessions(after, limit + 1),
        (false, false) => it.coordinator.sessions(after, limit + 1),
    });
    let mut sessions = page.await?;
    let more = sessions.len() > limit;
    sessions.truncate(limit);
    let next = sessions.last().filter(|_| more).map(|session| session.event);
    Ok(Json(EventPage::new(without_outputs(&api, sessions).await, next)))
}

pub(crate) async fn search(Authorized { api, body, .. }: Authorized) -> Result<Json<EventPage>, ApiError> {
    let Search { recipients, after, .. } = read(&body, "{\"recipients\": [ADDRESS, …], \"after\": KEY}")?;
    let malformed = |message: String| ApiError::malformed(message).with("field", "recipients");
    if recipients.len() > Search::MOST_RECIPIENTS {
        return Err(malformed(format!("a search can have at most {} addresses", Search::MOST_RECIPIENTS)));
    }
    let scripts = recipients.iter().map(|address| Script::of_address(api.identity.network, address));
    let scripts = scripts.collect::<Result<Vec<_>, _>>().map_err(|error| malformed(error.to_string()))?;
    let limit = EventQuery::LARGEST_PAGE;
    // The index is read second, so that it has each request that has stopped being open.
    let unpaid =
        api.handle.run(move |it, _| (it.coordinator.open_and_closed_keys(after, limit), it.store.clone()));
    let (mut keys, store) = unpaid.await?;
    let paid = spawn_blocking(move || store.payments_to(&scripts, after, limit)).await.ok().flatten();
    let page = api.handle.read(move |Reading { coordinator: core, .. }| {
        // Until the index is complete, any payment may be to these recipients.
        keys.extend(paid.unwrap_or_else(|| core.sessions(after, limit).iter().map(|it| it.event).collect()));
        let sessions = keys.iter().take(limit).filter_map(|key| core.session(key)).collect();
        (sessions, keys.iter().nth(limit - 1).copied())
    });
    let (sessions, next) = page.await?;
    Ok(Json(EventPage::new(without_outputs(&api, sessions).await, next)))
}

pub(crate) fn event_key(text: &str, field: &str) -> Result<EventKey, ApiError> {
    let bad = |_| ApiError::malformed("an event key must be 64 hex digits").with("field", field);
    text.parse().map_err(bad)
}
