//! Asks all members what they know of one id, so that `igra` neither pays it again nor reports another payment as this one.

use anyhow::{Context, Result, bail};
use futures::future::join_all;
use igra_core::SessionState;
use igra_events::{Request, event_key};

use crate::{
    desk::Desk,
    follow::{Event, Likeness, is_done},
    signer::Refused,
};

/// What each member has under the request's id. Fails if the id is new to its source, but was used under a former one,
/// or for the same payment under another one.
pub async fn find(desk: &mut Desk, request: &Request) -> Result<Vec<Event>> {
    let former = desk.former_sources().await?;
    let events = ask_all(desk, &request.source, &request.id).await?;
    for source in former.iter().filter(|_| events.is_empty()) {
        let events = ask_all(desk, source, &request.id).await?;
        let furthest =
            events.iter().max_by_key(|event| is_done(event.state) || event.state == SessionState::Void);
        if let Some(event) = furthest.filter(|event| event.state != SessionState::Void) {
            bail!(Renamed(under_former_source(&request.id, source, event)));
        }
    }
    let others = desk.present_sources().await?;
    for source in others.iter().filter(|source| events.is_empty() && **source != request.source) {
        let is_twin = |event: &Event| {
            event.state != SessionState::Void && event.moves_same_money(request) == Some(true)
        };
        if ask_all(desk, source, &request.id).await?.iter().any(is_twin) {
            bail!(Renamed(format!(
                "the source {source} has the id {} with the same address and amount. Go on there with --source {source}. A \
                 second payment needs a new id",
                request.id
            )));
        }
    }
    Ok(events)
}

/// The id was used under another source.
#[derive(Debug)]
pub struct Renamed(String);

impl std::fmt::Display for Renamed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

/// Says why an id of a former source is not sent.
pub fn under_former_source(id: &str, source: &str, event: &Event) -> String {
    let gone = format!("the source {source}, which the policy has no more");
    match event.transaction.as_ref().filter(|_| is_done(event.state)) {
        Some(transaction) => {
            format!(
                "the id {id} was paid under {gone}, by the transaction {transaction}. A new payment needs a new id"
            )
        }
        None => format!(
            "the id {id} was sent under {gone}, and it is not known whether it is paid there. Give the source its old \
             name back to go on. A new id is safe only when the event {} is void",
            event.event
        ),
    }
}

/// Of the members' answers for a paid id, the one that shows best that this request was paid. Fails if none shows it.
pub fn confirmed(desk: &Desk, request: &Request, events: impl IntoIterator<Item = Event>) -> Result<Event> {
    let likeness = |event: &Event| event.likeness(request, desk.wallet.network);
    let paid = events.into_iter().filter(|event| is_done(event.state));
    let event = paid.max_by_key(likeness).context("no member here says that it is paid")?;
    match likeness(&event).doubt(&request.id, event.transaction.as_deref()) {
        Some(doubt) => bail!(doubt),
        None => Ok(event),
    }
}

/// The same for one member's answer. The others are asked if that one leaves a doubt.
pub async fn confirm(desk: &mut Desk, request: &Request, event: Event) -> Result<Event> {
    if event.likeness(request, desk.wallet.network) == Likeness::Same {
        return Ok(event);
    }
    let others = ask_all(desk, &request.source, &request.id).await.unwrap_or_default();
    confirmed(desk, request, [event].into_iter().chain(others))
}

/// Fails only if no member answers.
async fn ask_all(desk: &mut Desk, source: &str, id: &str) -> Result<Vec<Event>> {
    let path = format!("/v1/events/{}", event_key(desk.wallet.network, source, id));
    let mut answers = join_all(desk.signers.iter_mut().map(|signer| signer.get::<Event>(&path))).await;
    let is_silence =
        |answer: &Result<Event>| answer.as_ref().is_err_and(|error| !Refused::is(error, "unknown_event"));
    if answers.iter().all(is_silence) {
        answers.pop().transpose()?;
    }
    Ok(answers.into_iter().flatten().collect())
}
