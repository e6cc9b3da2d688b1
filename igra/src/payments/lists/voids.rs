//! Finds the replacements of a list's void lines, and the new lines that would pay beside a replacement or its original.

use std::collections::HashSet;

use igra_core::SessionState;
use igra_events::event_key;

use super::{
    known,
    lines::{Payment, Problem},
    repeats,
    results::Fate,
};
use crate::payments::{
    payer::Payer,
    replacements::{Replacement, ids_before},
};

/// Tells each void line what has become of its payment.
pub async fn explain(payments: &mut [Payment], payer: &mut Payer) {
    let void = Vec::from_iter(payments.iter_mut().filter(|it| it.state == Some(SessionState::Void)));
    let found = find(void.iter().map(|it| it.request.id.as_str()).collect(), payer).await;
    for (payment, replacement) in void.into_iter().zip(found) {
        payment.is_replaced = replacement.exists();
        let next = if payment.is_replaced { ". Remove this line from the list" } else { "" };
        payment.refused = Some(format!("the request is void. {}{next}", replacement.advice()));
    }
}

/// The new lines that repeat a void line which has left the list, under any id but that of its replacement. Somebody else
/// could send that replacement too.
pub async fn replaced_twice(payments: &[Payment], left: &[Fate], payer: &mut Payer) -> Vec<Problem> {
    let void = Vec::from_iter(left.iter().filter(|fate| fate.state() == Some(SessionState::Void)));
    let found = find(void.iter().map(|fate| fate.id.as_str()).collect(), payer).await;
    let derived = HashSet::<String>::from_iter(found.iter().map(Replacement::id));
    let replacing = HashSet::<_>::from_iter(
        payments.iter().filter(|it| derived.contains(&it.request.id)).map(|it| it.line),
    );
    let problem = |id: &str, old: &str| {
        format!(
            "the id {id} is new, but the line repeats the payment {old}, which is void. Restore the id, and run the list \
             again to see how to replace that payment only once. For a different invoice, add --allow-repeats"
        )
    };
    let mut problems = repeats::among(payments, void, problem);
    problems.retain(|(line, _)| !replacing.contains(line));
    problems
}

/// The new lines with the id of a replacement, whose original some member shows in another state than void.
pub async fn replaced_early(payments: &[Payment], payer: &mut Payer) -> Vec<Problem> {
    let new = payments.iter().filter(|payment| payment.state.is_none());
    let originals =
        Vec::from_iter(new.flat_map(|it| ids_before(&it.request.id).map(move |id| (it.line, id))));
    let keys = originals.iter().map(|(_, id)| event_key(payer.wallet.network, &payer.source.name, id));
    let (asked, mut problems) = (Vec::from_iter(keys.zip(0..)), Vec::new());
    for member in payer.signers.chunks_mut(1) {
        known::ask_if_there(member, asked.clone(), |at, event| {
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
    problems
}

/// `Replacement::find` for many ids, in batches.
async fn find(ids: Vec<&str>, payer: &mut Payer) -> Vec<Replacement> {
    let network = payer.wallet.network;
    let mut found = Vec::from_iter(ids.into_iter().map(|id| Replacement::of(&payer.source.name, id)));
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
