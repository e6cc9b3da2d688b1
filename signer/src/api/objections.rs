//! Adds to a response who has cancelled or vetoed a request and why, in place of the core's advice to pay again.

use std::time::Duration;

use igra_api::{EventAnswer, RequestStop};
use igra_core::{SessionState, SessionView};
use igra_tx::EventKey;
use tokio::time::timeout;

use super::{Api, ledger::read_ledger};

/// The time limit for the ledger lookup, so that the response to a cancel does not wait for all other readers.
const WITHIN: Duration = Duration::from_secs(2);

/// Whether this member has rejected each request on arrival. None, not an error, if the ledger is unavailable.
pub(super) async fn rejections(api: &Api, events: Vec<EventKey>) -> Option<Vec<bool>> {
    if events.is_empty() {
        return Some(Vec::new());
    }
    let ledger = api.handle.ledger()?;
    timeout(WITHIN, read_ledger(&ledger, move |ledger| ledger.rejections(&events))).await.ok()?.ok()?
}

/// Adds the rejections to the responses. Clients poll the payments in progress, so those are not looked up.
pub(super) async fn add(api: &Api, answers: &mut [EventAnswer]) {
    let has_ended = |answer: &EventAnswer| matches!(answer.state, SessionState::Expired | SessionState::Void);
    let unpaid = Vec::from_iter(
        answers.iter_mut().filter(|it| has_ended(it) || it.denial.is_some() || it.is_voiding()),
    );
    let found = rejections(api, unpaid.iter().map(|answer| answer.event).collect()).await;
    for (answer, is_rejected) in unpaid.into_iter().zip(found.unwrap_or_default()) {
        answer.rejected = Some(is_rejected);
    }
}

/// The cancels and vetoes that the core knows of a request.
pub(super) fn of(view: &SessionView) -> Vec<RequestStop> {
    view.stops.iter().flatten().cloned().map(RequestStop::from).collect()
}

/// A sentence for each cancel or veto, each followed by a space.
pub(super) fn in_words(stops: &[RequestStop]) -> String {
    String::from_iter(stops.iter().map(|stop| format!("The request was {stop}. ")))
}

/// The advice that follows a request's cancels and vetoes. None where the core's explanation advises no new payment.
pub(super) fn advice(state: SessionState, stops: &[RequestStop]) -> Option<String> {
    let outcome = match state {
        SessionState::Void => "It is void, so it can never be paid",
        SessionState::Expired => "Its deadline has passed, but it is not void yet",
        _ => return None,
    };
    (!stops.is_empty())
        .then(|| format!("{outcome}. Do not request the payment again unless whoever stopped it agrees."))
}
