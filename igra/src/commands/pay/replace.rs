//! `igra pay --replaces`: cancels a request and waits for its void, so that its replacement cannot be paid beside it.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use igra_api::EventAnswer;
use igra_core::{DenialCode, SessionState};
use igra_events::{command::Cancel, event_key};

use crate::{
    connect::{Failures, Target, admin_commands},
    members::replies::check_separate,
    payments::{
        Payer,
        consent::{Consent, is_interactive},
        known_ids, known_sources,
        originals::{check_stops, check_void, is_void},
        replacements::{ReplacementSearch, arguments_for, id_after, ids_before},
        stops::reason_for,
    },
    terminal::{Progress, confirm, in_words},
};

/// Returns when the old request can never be paid. `consent` is None if the group has the replacement already.
pub async fn void(
    payer: &mut Payer,
    target: &Target,
    old: &str,
    mut consent: Option<&mut Consent>,
    timeout: Duration,
) -> Result<()> {
    let (source, progress) = (payer.source.name.clone(), Progress::new());
    // The void of an id under one source says nothing about the same id under another.
    for other in known_sources(&mut payer.signers).await?.into_iter().filter(|name| *name != source) {
        let events = known_ids::ask_all(payer, &other, old).await?;
        ensure!(
            events.iter().all(|event| event.state == SessionState::Void),
            "the source {other} also has a request with the id {old}, which is not void: see igra why {}",
            arguments_for(&other, old)
        );
        let elsewhere =
            ReplacementSearch::of(&other, old).find(payer.wallet.network, &mut payer.signers).await;
        ensure!(
            !elsewhere.exists(),
            "the source {other} has already replaced {old}. {}. If that is a different invoice, wait until yours is void, and \
             pass --id {} instead of --replaces",
            elsewhere.advice(),
            id_after(old)
        );
        if let Some(consent) = consent.as_deref_mut().filter(|_| !events.is_empty()) {
            check_stops(payer, &other, old, consent, &progress).await?;
        }
    }
    let events = known_ids::ask_all(payer, &source, old).await?;
    let witnesses = payer.witnesses().await;
    if witnesses > 1 {
        check_separate(&target.urls).await?;
    }
    let needed = witnesses.max(payer.members / 2 + 1);
    ensure!(
        needed <= payer.members,
        "{needed} members must show that {old} is void, because a single member could be dishonest: pass \
         a --url for at least that many members"
    );
    // The id of a replacement can be voided while its original is still open.
    if consent.as_deref().is_some_and(|consent| !consent.allow_repeats) {
        check_void(payer, old, needed).await?;
    }
    let is_void_now = is_void(old, &events, needed)?;
    if let Some(consent) = consent.as_deref_mut() {
        for original in ids_before(old) {
            check_stops(payer, &source, original, consent, &progress).await?;
        }
        let past = check_stops(payer, &source, old, consent, &progress).await?;
        consent.check_was_sent(old, &past)?;
        if past.witnesses.len() < witnesses && !consent.allow_unknown {
            progress.warn(format!("too few members have had a request {old}. If the id is mistyped, the real request can still be paid"));
            // Only the member that got a request records its rejection, so a script continues.
            progress.ask(|| confirm::ask("Is this exactly the id that was sent?", !is_interactive()))?;
        }
    }
    // An expired request needs the cancel too: a member that has only a record of it starts no void.
    if !is_void_now {
        let (cancelled, failures) = cancel(payer, target, old, &progress).await?;
        ensure!(
            cancelled.max(events.iter().filter(|event| awaits_void(event)).count()) >= needed,
            "too few members have cancelled {old}, so it may still be paid. {}",
            failures.advice()
        );
    }
    let awaited = async || {
        Ok(match known_ids::ask_all(payer, &source, old).await {
            Ok(events) if is_void(old, &events, needed)? => None,
            Ok(_) => Some(format!("{needed} members to show {old} as void, which takes an hour on mainnet")),
            Err(error) => Some(format!("a member to respond ({})", in_words(&error))),
        })
    };
    progress.wait(timeout, awaited).await.context("the replacement was not sent")?;
    progress.done(format!("{old} is void"));
    // A guardian may have vetoed the request during the wait.
    if let Some(consent) = consent.filter(|_| !is_void_now) {
        check_stops(payer, &source, old, consent, &progress).await?;
    }
    Ok(())
}

fn awaits_void(event: &EventAnswer) -> bool {
    matches!(event.state, SessionState::Expired | SessionState::Void)
        || event.is_voiding()
        || event.denial.as_ref().is_some_and(|denial| denial.code == DenialCode::Cancelled)
}

/// Returns the number of members that have accepted the cancel, and the members that have not.
async fn cancel(
    payer: &mut Payer,
    target: &Target,
    old: &str,
    progress: &Progress,
) -> Result<(usize, Failures)> {
    let event = event_key(payer.wallet.network, &payer.source.name, old);
    let cancel =
        Cancel::new(event, reason_for(&id_after(old)), Some((payer.source.name.clone(), old.to_owned())));
    let mut members = target.administered(&[]).await?;
    members.warn_of_others(progress, &format!("may have to cancel {old} too"));
    let (cancelled, failures) =
        admin_commands::cancel_all(&mut members.signers, &[cancel], payer.wallet.group, || {
            Ok(payer.source.key())
        })
        .await?;
    failures.print(progress);
    if !cancelled.is_empty() {
        progress.done(format!("{old} is cancelled at {}", cancelled.join(", ")));
    }
    Ok((cancelled.len(), failures))
}
