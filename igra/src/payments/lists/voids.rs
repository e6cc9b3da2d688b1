//! Finds the replacements of a list's void lines, and the new lines that would pay beside a replacement or its original,
//! or against a veto or a cancel.

use std::collections::HashSet;

use anyhow::Result;
use igra_api::EventAnswer;
use igra_core::SessionState;
use igra_events::event_key;

use super::{
    batches, known,
    lines::{ListPayment, Problem},
    repeats,
    results::Fate,
};
use crate::payments::{
    consent::Consent,
    originals::check_not_missed,
    payer::Payer,
    replacements::{ReplacementSearch, ids_before},
    stops::Past,
};

/// Tells each void line what has become of its payment.
pub async fn explain(payments: &mut [ListPayment], payer: &mut Payer) {
    let void = Vec::from_iter(payments.iter_mut().filter(|it| it.state == Some(SessionState::Void)));
    let found = find(void.iter().map(|it| it.request.id.as_str()).collect(), payer).await;
    for (payment, replacement) in void.into_iter().zip(found) {
        payment.refused = Some(format!("the request is void. {}", replacement.advice()));
    }
}

/// The new lines that repeat a void line which has left the list, under any id but that of its replacement. Somebody else
/// could send that replacement too.
pub async fn replaced_twice(payments: &[ListPayment], left: &[Fate], payer: &mut Payer) -> Vec<Problem> {
    let void = Vec::from_iter(left.iter().filter(|fate| fate.state() == Some(SessionState::Void)));
    let found = find(void.iter().map(|fate| fate.id.as_str()).collect(), payer).await;
    let derived = HashSet::<String>::from_iter(found.iter().map(ReplacementSearch::id));
    let replacing = HashSet::<_>::from_iter(
        payments.iter().filter(|it| derived.contains(&it.request.id)).map(|it| it.line),
    );
    let problem = |id: &str, old: &str| {
        format!(
            "the id {id} is new, but the line repeats the payment {old}, which is void. Restore the id, and the list \
             replaces that payment only once. For a different invoice, add --allow-repeats"
        )
    };
    let mut problems = repeats::among(payments, void, problem);
    problems.retain(|(line, _)| !replacing.contains(line));
    problems
}

/// The new lines with the id of a replacement, whose original some member shows in another state than void, or that may
/// have been paid although no member has it.
pub async fn replaced_early(payments: &[ListPayment], payer: &mut Payer) -> Vec<Problem> {
    let new = payments.iter().filter(|payment| payment.state.is_none());
    let originals =
        Vec::from_iter(new.flat_map(|it| ids_before(&it.request.id).map(move |id| (it.line, id))));
    let keys = originals.iter().map(|(_, id)| event_key(payer.wallet.network, &payer.source.name, id));
    let (asked, mut problems) = (Vec::from_iter(keys.zip(0..)), Vec::new());
    let mut known_at = HashSet::<usize>::new();
    for member in payer.signers.chunks_mut(1) {
        known::ask_if_there(member, asked.clone(), |at, event| {
            known_at.insert(at);
            if event.state != SessionState::Void {
                let (line, id) = originals[at];
                let problem = format!(
                    "the line replaces {id}, which is not void, so both could be paid: restore the line's id"
                );
                problems.push((line, problem));
            }
        })
        .await;
    }
    for (_, (line, id)) in originals.into_iter().enumerate().filter(|(at, _)| !known_at.contains(at)) {
        let checked = check_not_missed(payer, id).await;
        problems.extend(checked.err().map(|problem| (line, problem.to_string())));
    }
    problems
}

/// The new lines with the id of a replacement, whose original was stopped or never sent, unless the caller confirms that.
pub async fn unconfirmed(
    payments: &[ListPayment],
    payer: &mut Payer,
    consent: &Consent,
) -> Result<Vec<Problem>> {
    let new = payments.iter().filter(|payment| payment.state.is_none());
    let originals = Vec::from_iter(
        new.flat_map(|it| ids_before(&it.request.id).enumerate().map(move |id| (it.line, id))),
    );
    let keys = Vec::from_iter(
        originals.iter().map(|(_, (_, id))| event_key(payer.wallet.network, &payer.source.name, id)),
    );
    let mut pasts = Vec::from_iter(keys.iter().map(|_| Past::default()));
    let mut answers = Vec::new();
    for member in payer.signers.chunks_mut(1) {
        let name = member[0].member.clone();
        let note = |at: usize, event: EventAnswer| pasts[at].note(&name, &event);
        answers.push(batches::look_up(member, keys.iter().copied().zip(0..).collect(), note).await);
    }
    if answers.iter().all(Result::is_err) {
        answers.pop().transpose()?;
    }
    let mut problems = Vec::new();
    for ((line, (place, id)), past) in originals.into_iter().zip(pasts).filter(|(_, past)| past.is_used) {
        let mut checked = consent.check_stops(id, &past, &payer.names);
        if place == 0 {
            checked = checked.and_then(|()| consent.check_was_sent(id, &past));
        }
        problems.extend(checked.err().map(|problem| (line, problem.to_string())));
    }
    Ok(problems)
}

/// `ReplacementSearch::find` for many ids, in batches.
async fn find(ids: Vec<&str>, payer: &mut Payer) -> Vec<ReplacementSearch> {
    let network = payer.wallet.network;
    let mut found = Vec::from_iter(ids.into_iter().map(|id| ReplacementSearch::of(&payer.source.name, id)));
    for member in payer.signers.chunks_mut(1) {
        let asked = found.iter().map(|it| it.void_key(network)).zip(0..).collect();
        known::ask_if_there(member, asked, |at, event| found[at].note_void(&event)).await;
    }
    let mut open = Vec::from_iter(0..found.len());
    while !open.is_empty() {
        for member in payer.signers.chunks_mut(1) {
            let asked = open.iter().map(|at| (found[*at].key(network), *at)).collect();
            known::ask_if_there(member, asked, |at, event| found[at].note(event)).await;
        }
        open.retain(|at| found[*at].skip_void());
    }
    found
}
