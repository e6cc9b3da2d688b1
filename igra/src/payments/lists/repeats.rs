//! Finds lines that were sent before under another id. A spreadsheet turns 001 into 1 and may-1 into a date, and the group
//! would pay the new ids.

pub mod named;
pub mod other_ids;

use std::collections::{BTreeSet, HashMap, HashSet};

use anyhow::{Result, ensure};
use igra_api::{EventAnswer, EventQuery, Refusal, Search, routes};
use igra_core::SessionState;
use igra_events::{Request, event_key};

use super::{
    batches, ids, known,
    lines::{ListPayment, Problem, Recorded},
    lookalikes::Lookalikes,
    results::Fate,
};
use crate::{
    connect::{Signer, first_answer},
    payments::{
        follow::{moves_same_money, read_events},
        payer::Payer,
    },
    terminal::Progress,
};

/// The group is asked about this many lines, spread over the whole list. One match is enough to stop the list.
const PROBED_LINES: usize = 256;

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// The new lines that repeat one that has left the list: by their id, or by their amount and the gist of their memo.
pub fn in_results(payments: &[ListPayment], left: &[Fate]) -> Vec<Problem> {
    among(payments, left.iter().filter(|fate| fate.state() != Some(SessionState::Void)).collect(), problem)
}

/// The same for chosen lines that have left. `problem` gets the new and the old id.
pub fn among(payments: &[ListPayment], left: Vec<&Fate>, problem: fn(&str, &str) -> String) -> Vec<Problem> {
    let new = payments.iter().filter(|payment| !left.is_empty() && is_new(payment));
    let (lookalikes, mut sent, mut repeats) = (Lookalikes::new(new.clone()), HashMap::new(), HashMap::new());
    for fate in &left {
        sent.insert((fate.address.as_str(), fate.sompi(), gist(&fate.memo)), &fate.id);
        repeats.extend(lookalikes.find(&fate.address, &fate.id).map(|payment| (payment.line, &fate.id)));
    }
    let problems = new.filter_map(|ListPayment { line, request, .. }| {
        let Request { id, recipient, amount, memo, .. } = request;
        let with = |gist: Option<String>| sent.get(&(recipient.as_str(), Some(*amount), gist)).copied();
        // Without a gist, any memo fits.
        let old = repeats.get(line).copied().or_else(|| with(gist(memo))).or_else(|| with(None))?;
        Some((*line, problem(id, old)))
    });
    problems.collect()
}

/// The lines whose ids a spreadsheet has visibly destroyed. A list that the group has begun to pay under such ids must
/// keep them, so it passes.
pub fn damaged(payments: &[ListPayment]) -> Vec<Problem> {
    let damaged = payments.iter().filter(|payment| ids::is_damaged(payment.scope_and_id().1));
    if damaged.clone().any(|payment| payment.state.is_some()) {
        return Vec::new();
    }
    let problem = |ListPayment { line, request, .. }: &ListPayment| {
        let problem = format!(
            "the id {} is a number that a spreadsheet has rounded, or a spreadsheet error value, so the \
             line may have been paid under its real id. Use the original file, or import its ids as \
             text. If this is the real id, add --allow-repeats",
            request.id
        );
        (*line, problem)
    };
    damaged.map(problem).collect()
}

/// The lines that were on their way at the last run, and that no member knows. A spreadsheet may have changed their ids
/// in the list and in the results alike.
pub fn vanished(payments: &[ListPayment]) -> Vec<Problem> {
    let unknown = payments.iter().filter(|payment| payment.state.is_none() && !payment.has_unconfirmed_end);
    let vanished = unknown.filter(|payment| payment.recorded == Recorded::Sent);
    let problem = |ListPayment { line, request, .. }: &ListPayment| {
        let problem = format!(
            "the results file says that the id {} was sent, but none of the queried members knows it. If \
             a spreadsheet has changed the ids, restore them. To send the line as it is, add \
             --allow-repeats",
            request.id
        );
        (*line, problem)
    };
    vanished.map(problem).collect()
}

/// The lines that are new to the group, and that it has in a usual spelling of their id, or under another source. This
/// also works if the members know only the hashes of the ids, as after a recovery.
pub async fn in_group(payments: &[ListPayment], payer: &mut Payer) -> Result<Vec<Problem>> {
    let new = Vec::from_iter(payments.iter().filter(|payment| payment.state.is_none()));
    let probed = new.iter().step_by(new.len().div_ceil(PROBED_LINES).max(1));
    let sources = Vec::from_iter(payer.rules.sources().map(|(name, _)| name.clone()));
    let twins = Vec::from_iter(probed.flat_map(|payment| {
        let Request { source, id, .. } = &payment.request;
        let elsewhere = sources.iter().filter(move |other| *other != source).map(|other| (other, id.clone()));
        let (scope, own) = payment.scope_and_id();
        let twins =
            ids::spellings(own).into_iter().map(move |id| (source, format!("{scope}{id}"))).chain(elsewhere);
        twins.map(move |(source, id)| (*payment, source, id))
    }));
    let keys = twins.iter().map(|(_, source, id)| event_key(payer.wallet.network, source, id));
    let (asked, mut problems) = (keys.zip(0..).collect(), Vec::new());
    batches::look_up(&mut payer.signers, asked, |at, event| {
        let (ListPayment { line, request, .. }, source, id) = &twins[at];
        if event.state != SessionState::Void && moves_same_money(&event, request) != Some(false) {
            let old =
                if **source == request.source { id.clone() } else { format!("{id} of the source {source}") };
            problems.push((*line, problem(&request.id, &old)));
        }
    })
    .await?;
    Ok(problems)
}

/// The new lines whose address the group has paid under an id that a spreadsheet takes for the same value. This needs no
/// results, so it works under any file name.
pub async fn in_history(payments: &[ListPayment], signers: &mut [Signer]) -> Result<Vec<Problem>> {
    let lookalikes = Lookalikes::new(payments.iter().filter(|payment| payment.state.is_none()));
    if lookalikes.payments().next().is_none() {
        return Ok(Vec::new());
    }
    let addresses: HashSet<_> = lookalikes.payments().map(|payment| &payment.request.recipient).collect();
    let listed: HashSet<_> = payments.iter().map(|payment| &payment.request.id).collect();
    let repeat = |event: &EventAnswer| -> Option<Problem> {
        let old = event.id.as_ref().filter(|id| !listed.contains(*id))?;
        let ListPayment { line, request, .. } = lookalikes.find(event.recipient.as_ref()?, old)?;
        Some((*line, problem(&request.id, old)))
    };
    let (mut problems, mut nameless) = (Vec::new(), BTreeSet::new());
    each_event(signers, &Vec::from_iter(addresses.iter().copied().cloned()), |event| {
        problems.extend(repeat(event));
        let may_be_ours = event.recipient.as_ref().is_none_or(|to| addresses.contains(to));
        if may_be_ours && event.id.is_none() && event.transaction.is_some() {
            nameless.insert(event.event);
        }
    })
    .await?;
    // A member that was away knows a payment only from the chain, which has no ids.
    for member in signers.chunks_mut(1) {
        let asked = nameless.iter().map(|key| (*key, 0)).collect();
        known::ask_if_there(member, asked, |_, event| {
            if event.id.is_some() {
                nameless.remove(&event.event);
                problems.extend(repeat(&event));
            }
        })
        .await;
    }
    if !nameless.is_empty() {
        Progress::new().warn(format!(
            "no member knows the ids of {} earlier payments, so the list's ids were not compared with them",
            nameless.len()
        ));
    }
    Ok(problems)
}

/// Visits the requests that are not void, and may be to these addresses. One member suffices for the final ones, but may
/// have missed open ones.
async fn each_event(
    signers: &mut [Signer],
    addresses: &[String],
    mut seen: impl FnMut(&EventAnswer),
) -> Result<()> {
    let mut has_final_ones = false;
    let mut unless_void = |event: EventAnswer| {
        if event.state != SessionState::Void {
            seen(&event);
        }
    };
    for member in signers.chunks_mut(1) {
        let read = match has_final_ones {
            true => read_events(member, EventQuery::open, usize::MAX, &mut unless_void).await.map(drop),
            false => search(member, addresses, &mut unless_void).await,
        };
        match read {
            Ok(()) => has_final_ones = true,
            Err(error) => Progress::new().warn(format!("{error:#}")),
        }
    }
    ensure!(
        has_final_ones,
        "nothing was sent, because no member returned its payment history: run the command again"
    );
    Ok(())
}

async fn search(
    member: &mut [Signer],
    addresses: &[String],
    mut each: impl FnMut(EventAnswer),
) -> Result<()> {
    for some in addresses.chunks(Search::MOST_RECIPIENTS) {
        let mut search = Search::new(some.to_vec(), None);
        loop {
            let page = match first_answer(member, routes::SEARCH, &search).await {
                // A member of 0.4 can only list everything.
                Err(error) if error.downcast_ref().is_some_and(|it: &Refusal| it.status == 404) => {
                    return read_events(member, EventQuery::all, usize::MAX, each).await.map(drop);
                }
                page => page?,
            };
            page.events.into_iter().for_each(&mut each);
            search.after = page.next;
            if page.next.is_none() {
                break;
            }
        }
    }
    Ok(())
}

fn is_new(payment: &ListPayment) -> bool {
    payment.state.is_none() && payment.recorded == Recorded::Nothing
}

/// The part of a memo that survives a spreadsheet. Nothing does of a number or a formula, and only the month of a date.
fn gist(memo: &str) -> Option<String> {
    let memo = memo.to_lowercase();
    let letters = memo.replace(|letter: char| !letter.is_alphabetic(), "");
    if matches!(letters.as_str(), "" | "e") || memo.starts_with(['\'', '=', '+', '-', '@']) {
        return None;
    }
    // A spreadsheet may have damaged the other letters.
    let letters = letters.replace(|letter: char| !letter.is_ascii(), "");
    let month =
        MONTHS.into_iter().find(|month| letters.starts_with(month) && letters.len() <= "september".len());
    Some(
        month.map_or_else(|| memo.replace(|letter: char| !letter.is_ascii_alphanumeric(), ""), str::to_owned),
    )
}

fn problem(id: &str, old: &str) -> String {
    format!(
        "the id {id} is new, but the line repeats the payment {old}, which was sent earlier. If a spreadsheet has \
         changed the ids, restore them. If you mean to pay again, add --allow-repeats"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::lists::results::tests::{paid, payment, resume};

    #[test]
    fn rounded_ids_stop_a_list_unless_the_group_has_begun_to_pay_them() {
        let ids =
            ["1.7904123456789E+018", "1,79E+18", "#REF!", "####", "12e345", "#7", "1790412345678901234"];
        let mut list = ids.map(|id| payment((id, "5", "")));
        list[6].state = Some(SessionState::Settled);
        assert_eq!(damaged(&list).len(), 4);

        list[0].state = Some(SessionState::Settled);

        assert!(damaged(&list).is_empty());
    }

    #[test]
    fn a_line_that_a_spreadsheet_has_changed_is_a_repeat_and_next_months_line_is_not() {
        for (before, after, is_repeat) in [
            (("001", "5", ""), ("1", "5", ""), true),
            (("001", "5.125", "rent"), ("1", "5.13", "rent"), true),
            (("may-1", "5", "May 2026"), ("1-May", "5", "May-26"), true),
            (("1234567890123456", "5", "2026-05"), ("1.23457E+15", "5", "May-26"), true),
            (("3-1", "5", "Müller"), ("1-Mar", "5", "M?ller"), true),
            (("a", "5", "-5 % discount"), ("b", "5", "#NAME?"), true),
            (("may-1", "5", "May 2026"), ("june-1", "5", "June 2026"), false),
            (("w12", "5", "week 12"), ("w13", "5", "week 13"), false),
            (("may-1", "5.125", ""), ("1-May", "5.13", ""), true),
            (("a", "5", ""), ("b", "6", ""), false),
            (("a", "5", ""), ("a", "5", ""), false),
        ] {
            let mut list = [payment(after)];
            let results = resume(&paid(&[before]), &mut list).unwrap();
            assert_eq!(
                in_results(&list, &results.left).len(),
                usize::from(is_repeat),
                "{before:?} {after:?}"
            );
        }
    }
}
