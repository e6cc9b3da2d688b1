//! Finds lines that were sent before under another id. A spreadsheet turns 001 into 1 and may-1 into a date, and the group
//! would pay the new ids.

use std::collections::HashMap;

use anyhow::Result;
use igra_core::SessionState;
use igra_events::{Request, event_key};
use igra_group::Sompi;

use super::{
    batches,
    list::{Payment, Problem, Recorded},
    results::Fate,
};
use crate::desk::Desk;

/// The group is asked about this many lines, spread over the whole list. One match is enough to stop the list.
const PROBED_LINES: usize = 256;
/// The most digits of such a spelling.
const WIDEST: usize = 12;

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// A way to recognise a payment to an address after a spreadsheet has saved it.
#[derive(PartialEq, Eq, Hash)]
enum Trace<'a> {
    /// The id without its leading zeros.
    Id(&'a str),
    /// The amount and the gist of the memo. Without a gist, any memo fits.
    Content(Option<Sompi>, Option<String>),
}

/// The new lines that repeat one that has left the list.
pub fn in_results(payments: &[Payment], left: &[Fate]) -> Vec<Problem> {
    let mut sent = HashMap::new();
    for fate in left.iter().filter(|fate| fate.state() != Some(SessionState::Void)) {
        for trace in
            [Trace::Id(fate.id.trim_start_matches('0')), Trace::Content(fate.sompi(), gist(&fate.memo))]
        {
            sent.insert((fate.address.as_str(), trace), &fate.id);
        }
    }
    let new = payments.iter().filter(|payment| !sent.is_empty() && is_new(payment));
    let repeats = new.filter_map(|Payment { line, request, .. }| {
        let Request { id, recipient, amount, memo, .. } = request;
        let content = |gist| Trace::Content(Some(*amount), gist);
        let traces = [Trace::Id(id.trim_start_matches('0')), content(gist(memo)), content(None)];
        let old = traces.into_iter().find_map(|trace| sent.get(&(recipient.as_str(), trace)).copied())?;
        Some((*line, problem(id, old)))
    });
    repeats.collect()
}

/// The lines that were on their way at the last run, and that no member knows. A spreadsheet may have changed their ids
/// in the list and in the results alike.
pub fn vanished(payments: &[Payment]) -> Vec<Problem> {
    let vanished =
        payments.iter().filter(|payment| payment.state.is_none() && payment.recorded == Recorded::Sent);
    let problem = |Payment { line, request, .. }: &Payment| {
        let problem = format!(
            "the results say that the id {} was sent, but no member here knows it. If a spreadsheet has changed the ids, \
             restore them. To send it as it is, add --allow-repeats",
            request.id
        );
        (*line, problem)
    };
    vanished.map(problem).collect()
}

/// The lines that are new to the group, and that it has with more or fewer leading zeros, or under another source. This
/// also works for a list that was saved under another name, and so has no results.
pub async fn in_group(payments: &[Payment], desk: &mut Desk) -> Result<Vec<Problem>> {
    let new = Vec::from_iter(payments.iter().filter(|payment| payment.state.is_none()));
    let probed = new.iter().step_by(new.len().div_ceil(PROBED_LINES).max(1));
    let sources = desk.rules.source_names();
    let twins = Vec::from_iter(probed.flat_map(|payment| {
        let Request { source, id, .. } = &payment.request;
        let elsewhere = sources.iter().filter(move |other| *other != source).map(|other| (other, id.clone()));
        let twins = spellings(id).map(move |id| (source, id)).chain(elsewhere);
        twins.map(move |(source, id)| (*payment, source, id))
    }));
    let keys = twins.iter().map(|(_, source, id)| event_key(desk.wallet.network, source, id));
    let (asked, mut problems) = (keys.zip(0..).collect(), Vec::new());
    batches::look_up(&mut desk.signers, asked, |at, event| {
        let (Payment { line, request, .. }, source, id) = &twins[at];
        if event.state != SessionState::Void && event.moves_same_money(request) != Some(false) {
            let old =
                if **source == request.source { id.clone() } else { format!("{id} of the source {source}") };
            problems.push((*line, problem(&request.id, &old)));
        }
    })
    .await?;
    problems.sort();
    Ok(problems)
}

/// A number with more or fewer leading zeros.
fn spellings(id: &str) -> impl Iterator<Item = String> {
    let number = id.trim_start_matches('0');
    let widths =
        (number.len().max(1)..=WIDEST).filter(|width| *width != id.len() && id.parse::<u64>().is_ok());
    widths.map(move |width| format!("{number:0>width$}"))
}

fn is_new(payment: &Payment) -> bool {
    payment.state.is_none() && payment.recorded == Recorded::Nothing
}

/// The part of a memo that survives a spreadsheet. Nothing does of a number or a formula, and only the month of a date.
fn gist(memo: &str) -> Option<String> {
    let memo = memo.to_lowercase();
    let letters = memo.replace(|letter: char| !letter.is_alphabetic(), "");
    if matches!(letters.as_str(), "" | "e") || memo.starts_with(['\'', '=', '+', '-', '@']) {
        return None;
    }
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
    use crate::payouts::results::tests::{paid, payment, resume};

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
