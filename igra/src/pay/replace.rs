//! `igra pay --replaces`: cancels a request and waits for its void, so that its replacement cannot be paid beside it.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use igra_core::SessionState;
use igra_events::event_key;
use serde_json::{Value, json};

use crate::{
    desk::{Desk, Members},
    earlier,
    follow::{Event, is_done},
    output::in_words,
    progress::Progress,
    signer::Refused,
};

/// The id of a replacement that has none of its own. It depends on the old id alone, so a request is replaced only once.
pub fn id_after(old: &str) -> String {
    format!("{old}-replaced")
}

/// Returns when the old request can never be paid.
pub async fn void(
    desk: &mut Desk,
    members: &Members,
    (old, new): (&str, &str),
    timeout: Duration,
) -> Result<()> {
    ensure!(old != new, "the replacement of {old} needs another id");
    let (source, progress) = (desk.source.name.clone(), Progress::new());
    for former in desk.former_sources().await {
        let events = earlier::ask_all(desk, &former, old).await?;
        if let Some(event) = events.iter().find(|event| event.state != SessionState::Void) {
            bail!(earlier::under_former_source(old, &former, event));
        }
    }
    let events = earlier::ask_all(desk, &source, old).await?;
    // With a mistyped id, the real request would stay open.
    ensure!(
        !events.is_empty(),
        "no member knows a request {old} of the source {source}. If the id is right, first run: igra cancel {old} --source \
         {source} --reason REASON"
    );
    let needed = desk.signers.len().min(2);
    if !is_void(old, &events, needed)? {
        match cancel(desk, members, old, new).await {
            Ok(()) => progress.done(format!("{old} is cancelled")),
            Err(_) if events.iter().any(awaits_void) => {}
            Err(error) => {
                return Err(error.context(format!(
                    "could not cancel {old}: let the members' administrators cancel it, and run this command again"
                )));
            }
        }
    }
    let awaited = async || {
        Ok(match earlier::ask_all(desk, &source, old).await {
            Ok(events) if is_void(old, &events, needed)? => None,
            Ok(_) => Some(format!("the void of {old} to be final, which takes an hour on the main network")),
            Err(error) => Some(format!("a member to respond ({})", in_words(&error))),
        })
    };
    progress.wait(timeout, awaited).await.context("the replacement was not sent")?;
    progress.done(format!("{old} is void"));
    Ok(())
}

/// Fails if a member says that it was paid. Two members must show the void if there are two, because one may be faulty.
fn is_void(id: &str, events: &[Event], needed: usize) -> Result<bool> {
    if let Some(paid) = events.iter().find(|event| is_done(event.state)) {
        let transaction = paid.transaction.as_deref().unwrap_or("of another member");
        bail!("{id} was paid, by the transaction {transaction}, so it is not replaced");
    }
    Ok(events.iter().filter(|event| event.state == SessionState::Void).count() >= needed)
}

fn awaits_void(event: &Event) -> bool {
    matches!(event.state, SessionState::Expired | SessionState::Void)
        || event.kind.as_deref() == Some("void")
        || event.denial.as_ref().is_some_and(|denial| denial.code == "cancelled")
}

async fn cancel(desk: &Desk, members: &Members, old: &str, new: &str) -> Result<()> {
    let path = format!("/v1/events/{}/forbid", event_key(desk.wallet.network, &desk.source.name, old));
    for mut signer in members.administered(&desk.signers).await? {
        match signer.post::<Value>(&path, &json!({"reason": format!("replaced by {new}")})).await {
            Err(error) if !Refused::is(&error, "nothing_to_do") => return Err(error.context(signer.member)),
            Ok(_) | Err(_) => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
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
