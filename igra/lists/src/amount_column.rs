//! Finds the column with the amounts to pay.
//!
//! The headers determine the candidates, and the list is rejected if two candidates differ. A candidate without a known
//! name may be a threshold, a rate or a lifetime sum, so the list is then rejected if any other numeric column differs,
//! except the id and fees. A column with the amount after a deduction is a candidate under any header.

use std::collections::BTreeSet;

use super::{
    ListError, amount,
    amount_headers::{self, is_about_money, is_known, is_only_fee},
    column_names::amount_rank,
    head::{Head, is_amount_name},
    labels::{label, labels, two_candidates},
    net,
    units::has_other_unit,
};

/// Each candidate may cost a pass over the file.
const MAX_CANDIDATES: usize = 16;

/// The index of the amount column. `address` and `id` are the indexes of the address column and the id column.
pub(super) fn find(head: &Head<'_>, address: usize, id: Option<usize>) -> Result<usize, ListError> {
    let is_free = |at: usize| at != address && Some(at) != id;
    let eligible =
        Vec::from_iter((0..head.names.len()).filter(|at| is_free(*at) && !is_only_fee(head.name(*at))));
    let named = amount_headers::candidates(&Vec::from_iter(eligible.iter().map(|at| (*at, head.name(*at)))));
    if named.len() > MAX_CANDIDATES {
        return Err(two_candidates(head, "amount", [named[0], named[1]]));
    }
    let candidates = by_fields(head, &named);
    let first = |fits: fn(&str) -> bool| candidates.iter().copied().find(|at| fits(head.name(*at)));
    let numeric = || Vec::from_iter(with_numbers(head, None).into_iter().filter(|at| is_free(*at)));
    let Some(found) = first(is_known).or_else(|| first(is_amount_name)) else {
        return without_candidate(head, &named, &numeric());
    };
    let differs = |at: &usize| {
        *at != found && head.payments().any(|row| !amount::are_equal(row.field(found), row.field(*at)))
    };
    let rival = candidates.iter().copied().find(differs);
    if !is_known(head.name(found)) {
        let mut others = with_numbers(head, Some(found));
        others.retain(|at| Some(*at) != rival && eligible.binary_search(at).is_ok());
        if !others.is_empty() {
            return Err(unknown(head, &numeric()));
        }
    }
    let others = (0..head.names.len()).filter(|at| is_free(*at) && *at != found);
    let rival = rival.or_else(|| net::find(head, found, others));
    rival.map_or(Ok(found), |rival| Err(two_candidates(head, "amount", [found, rival])))
}

/// The columns of `named` whose fields are amounts, or should be.
fn by_fields(head: &Head<'_>, named: &[usize]) -> Vec<usize> {
    let rank = |at: usize| amount_rank(head.name(at));
    let has_numbers = |at: usize| head.payments().any(|row| amount::is_number(row.field(at)));
    let has_ranked = named.iter().any(|at| rank(*at).is_some() && has_numbers(*at));
    // Where amounts are missing, or show an error such as #REF!, a less likely column must not take their place.
    let lacks_amounts = |at: usize| {
        let has_text = || head.payments().any(|row| row.field(at).starts_with(char::is_alphanumeric));
        rank(at) == Some(0) || !(has_ranked || has_text())
    };
    named.iter().copied().filter(|at| has_numbers(*at) || lacks_amounts(*at)).collect()
}

/// The columns in which some payment has a number that differs from its number in the column `beside`.
fn with_numbers(head: &Head<'_>, beside: Option<usize>) -> BTreeSet<usize> {
    let mut places = BTreeSet::new();
    for row in head.payments() {
        for (at, field) in row.fields().take(head.names.len()).enumerate() {
            let is_other = || beside.is_none_or(|beside| !amount::are_equal(row.field(beside), field));
            if !places.contains(&at) && amount::is_number(field) && is_other() {
                places.insert(at);
            }
        }
    }
    places
}

/// Reports why no column has the amounts: its unit, its header, or its fields. Bad fields get an error per line.
fn without_candidate(head: &Head<'_>, named: &[usize], numeric: &[usize]) -> Result<usize, ListError> {
    let is_foreign_amount = |name: &str| has_other_unit(name) && is_about_money(name);
    if let Some(at) = numeric.iter().copied().find(|at| is_foreign_amount(head.name(*at))) {
        return Err(ListError::OtherUnit(label(head, at)));
    }
    if !numeric.is_empty() {
        return Err(unknown(head, numeric));
    }
    named.iter().copied().find(|at| is_amount_name(head.name(*at))).ok_or(ListError::MissingColumn("amount"))
}

/// A column with another unit is not offered, because it cannot be chosen.
fn unknown(head: &Head<'_>, numeric: &[usize]) -> ListError {
    let offered = Vec::from_iter(numeric.iter().copied().filter(|at| !has_other_unit(head.name(*at))));
    match numeric.first() {
        Some(at) if offered.is_empty() => ListError::OtherUnit(label(head, *at)),
        _ => ListError::UnknownAmount(labels(head, offered.into_iter())),
    }
}
