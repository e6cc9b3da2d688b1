//! Checks the originals of a replacement: each must be void, and the user must consent if one was vetoed or cancelled.

use anyhow::{Result, anyhow, bail, ensure};
use igra_api::{EventAnswer, Refusal, RequestQuery, routes};
use igra_core::SessionState;
use igra_events::event_key;

use crate::connect::ask_each;
use crate::{
    payments::{
        consent::Consent,
        follow::{is_done, transaction_of},
        known_ids,
        payer::Payer,
        replacements::ids_before,
        stops::Past,
    },
    terminal::{Progress, in_words},
};

/// The id `X-replaced` counts as a replacement of `X` if the group knows `X` or may have paid it.
pub async fn check_originals(payer: &mut Payer, id: &str, consent: &mut Consent) -> Result<()> {
    let (source, progress) = (payer.source.name.clone(), Progress::new());
    for (place, original) in ids_before(id).enumerate() {
        let past = check_stops(payer, &source, original, consent, &progress).await?;
        if place == 0 && past.is_used {
            consent.check_was_sent(original, &past)?;
        }
    }
    if ids_before(id).next().is_none() || consent.allow_repeats {
        return Ok(());
    }
    let needed = payer.witnesses_at_hand().await.max(payer.members / 2 + 1);
    check_void(payer, id, needed).await.map_err(|error| {
        anyhow!("{}.\nIf {id} is a different invoice, add --allow-repeats", in_words(&error))
    })
}

pub async fn check_stops(
    payer: &mut Payer,
    source: &str,
    id: &str,
    consent: &mut Consent,
    progress: &Progress,
) -> Result<Past> {
    let key = event_key(payer.wallet.network, source, id);
    let past = Past::ask(&mut payer.signers, key).await;
    consent.ask_about_stops(id, &past, &payer.names, progress)?;
    Ok(past)
}

/// Fails unless each request that `id` replaces is unknown and unpaid, or void at `needed` members.
pub async fn check_void(payer: &mut Payer, id: &str, needed: usize) -> Result<()> {
    let source = payer.source.name.clone();
    for original in ids_before(id) {
        let events = known_ids::ask_all(payer, &source, original).await?;
        ensure!(
            events.is_empty() || is_void(original, &events, needed)?,
            "{id} replaces {original}, which too few members show as void: pass that id to --replaces"
        );
        if events.is_empty() {
            check_not_missed(payer, original).await?;
        }
    }
    Ok(())
}

/// For an id that no member has, such as a disputed one after a move. Fails unless most of the responding members rule
/// out that it was paid. A member that lies or is not synced is outvoted whenever the others are a quorum.
pub async fn check_not_missed(payer: &mut Payer, original: &str) -> Result<()> {
    let query = RequestQuery::new(payer.source.name.clone(), original.to_owned());
    let answers =
        ask_each(&mut payer.signers, async |signer| signer.call(routes::REQUEST, &query).await).await;
    let votes = Vec::from_iter(answers.into_iter().filter_map(|answer| {
        answer.err()?.downcast_ref::<Refusal>()?.details.get("mayHaveMissed")?.as_bool()
    }));
    let unsure = votes.iter().filter(|may_have_missed| **may_have_missed).count();
    ensure!(
        unsure == 0 || 2 * unsure < votes.len(),
        "{original} may have been paid, so it is not replaced. If `igra status` shows Kaspa nodes that are \
         not synced, try again later. Otherwise see \"The outcome of a payment is unknown\" in docs/runbook.md"
    );
    Ok(())
}

/// Fails if a member says that it was paid.
pub fn is_void(id: &str, events: &[EventAnswer], needed: usize) -> Result<bool> {
    if let Some(paid) = events.iter().find(|event| is_done(event.state)) {
        let transaction = transaction_of(paid);
        bail!("{id} was paid by the transaction {transaction}, so it is not replaced");
    }
    Ok(events.iter().filter(|event| event.state == SessionState::Void).count() >= needed)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn verdict(states: &[&str]) -> Result<bool> {
        let event =
            |state| serde_json::from_value(json!({"event": "11".repeat(32), "state": state})).unwrap();
        is_void("old", &Vec::from_iter(states.iter().map(event)), 2)
    }

    #[test]
    fn one_member_cannot_call_a_request_void() {
        assert!(verdict(&["void", "void", "denied"]).unwrap());
        assert!(!verdict(&["void", "expired", "denied"]).unwrap());
        assert!(verdict(&["void", "void", "settled"]).is_err());
    }
}
