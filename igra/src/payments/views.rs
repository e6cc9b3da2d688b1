//! Reads the members' views of one payment, and finds the end on which enough of them agree.

use std::collections::HashMap;

use anyhow::{Context, Result};
use igra_api::{ErrorCode, EventAnswer, Lookup, routes, rpc};
use igra_core::SessionState;
use igra_events::limits::MAX_SUBMISSIONS;
use igra_tx::EventKey;

use crate::connect::{Round, Signer, ask_each, is_refusal};

/// One member's view of an event. `None` if it does not know the event.
pub async fn view_of(signer: &mut Signer, key: EventKey) -> Result<Option<EventAnswer>> {
    match signer.call(routes::EVENT.of(key), &()).await {
        Err(error) if is_refusal(&error, ErrorCode::UnknownEvent) => Ok(None),
        answer => answer.map(Some),
    }
}

/// The views of all signers but the first, which is the one that has responded to `first_answer`.
pub async fn other_views(signers: &mut [Signer], key: EventKey) -> Vec<EventAnswer> {
    let others = signers.get_mut(1..).unwrap_or_default();
    let views = Round::needing(0).ask_each(others, async |signer| view_of(signer, key).await).await;
    views.into_iter().flatten().flatten().collect()
}

/// Each member's view, in the order of the signers.
pub async fn views_of(signers: &mut [Signer], key: EventKey) -> Vec<Result<Option<EventAnswer>>> {
    ask_each(signers, async |signer| view_of(signer, key).await).await
}

/// For each key, the views of the members that have it. Also returns how many members have responded for all keys, and
/// fails if none has.
pub async fn views_of_many(
    signers: &mut [Signer],
    keys: &[EventKey],
) -> Result<(Vec<Vec<EventAnswer>>, usize)> {
    let (mut all, mut responded) = (Vec::with_capacity(keys.len()), signers.len());
    for part in keys.chunks(Lookup::MOST) {
        let round = Round::needing_majority_of(signers.len());
        let responses = round.ask_each(signers, async |signer| look_up(signer, part).await).await;
        let (responses, mut errors): (Vec<_>, Vec<_>) = responses.into_iter().partition(Result::is_ok);
        if responses.is_empty() {
            errors.pop().context("no member can be asked")??;
        }
        let responses = Vec::from_iter(responses.into_iter().flatten());
        responded = responded.min(responses.len());
        all.extend(part.iter().map(|key| responses.iter().filter_map(|it| it.get(key).cloned()).collect()));
    }
    Ok((all, responded))
}

async fn look_up(signer: &mut Signer, keys: &[EventKey]) -> Result<HashMap<EventKey, EventAnswer>> {
    let mut events = Vec::new();
    match signer.call(routes::LOOKUP, &Lookup::new(keys.to_vec())).await {
        // A member of 0.4 lacks the route.
        Err(error) if is_refusal(&error, ErrorCode::NotFound) => {
            for part in keys.chunks(MAX_SUBMISSIONS) {
                let params = Vec::from_iter(part.iter().copied().map(rpc::ByEvent::new));
                events.extend(signer.batch(&rpc::STATUS, &params).await?.into_iter().flatten());
            }
        }
        page => events = page?.events,
    }
    Ok(events.into_iter().map(|event| (event.event, event)).collect())
}

/// The first view with an end that `needed` members show: a void, or a payment by one transaction.
pub fn agreed_end(views: &[EventAnswer], needed: usize) -> Option<&EventAnswer> {
    let end = |view: &EventAnswer| match view.state {
        SessionState::Void => Some((false, None)),
        SessionState::Settled | SessionState::Paid => Some((true, view.transaction)),
        _ => None,
    };
    let is_agreed =
        |view: &&EventAnswer| views.iter().filter(|other| end(other) == end(view)).count() >= needed;
    views.iter().filter(|view| end(view).is_some()).find(is_agreed)
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn one_member_neither_invents_an_end_nor_hides_that_of_the_others() {
        let end = |shown: &[(&str, &str)], needed| {
            let views = shown.iter().map(|(state, transaction)| {
                from_value(
                    json!({"event": "00".repeat(32), "state": state, "transaction": transaction.repeat(32)}),
                )
            });
            agreed_end(&Vec::from_iter(views.map(Result::unwrap)), needed).map(|view| view.state)
        };

        assert_eq!(end(&[("settled", "aa"), ("verified", "aa")], 2), None);
        assert_eq!(end(&[("settled", "aa"), ("settled", "bb")], 2), None);
        assert_eq!(end(&[("void", "aa"), ("settled", "bb"), ("paid", "bb")], 2), Some(SessionState::Settled));
        assert_eq!(end(&[("paid", "aa"), ("void", "bb"), ("void", "bb")], 2), Some(SessionState::Void));
        assert_eq!(end(&[("settled", "aa")], 1), Some(SessionState::Settled));
    }
}
