//! Chooses the columns of a payment. Each has exactly one candidate, or the user must choose.

use super::{
    ListError, address, amount,
    column_names::{ADDRESS, ID, MEMO, amount_rank, is_fee, places, plain},
    head::{Head, is_amount_name},
    quoted,
    table::{Row, column_letters},
    units::{has_other_unit, says_kas},
    words,
};

/// Each candidate may cost a pass over the file.
const MAX_CANDIDATES: usize = 16;

/// The columns that the user has chosen, each by its header or its letter.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Choice {
    /// The recipients' addresses.
    pub address_column: Option<String>,
    /// The amounts in KAS.
    pub amount_column: Option<String>,
}

/// The places of a payment's fields in a row, counted from 0.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Columns {
    /// `None` in a list without ids.
    pub id: Option<usize>,
    /// The recipient's address.
    pub address: usize,
    /// The amount in KAS.
    pub amount: usize,
    /// `None` in a list without memos.
    pub memo: Option<usize>,
    /// The line that names them, or 0 in a list without a header.
    pub header_line: usize,
    /// The number of columns up to the last one with a name.
    pub(super) width: usize,
}

impl Columns {
    /// The columns that the reader will use for this CSV text.
    pub fn find(text: &str, choice: &Choice) -> Result<Self, ListError> {
        Self::below(&Head::find(text, choice.amount_column.as_deref())?, choice)
    }

    /// The id, the address, the amount and the memo, as far as the list has them.
    pub fn used(&self) -> impl Iterator<Item = (&'static str, usize)> {
        let places = [self.id, Some(self.address), Some(self.amount), self.memo];
        ["id", "address", "amount", "memo"].into_iter().zip(places).filter_map(|(role, at)| Some((role, at?)))
    }

    pub(super) fn unused(&self) -> impl Iterator<Item = usize> {
        (0..self.width).filter(|at| self.used().all(|(_, used)| used != *at))
    }

    pub(super) fn below(head: &Head<'_>, choice: &Choice) -> Result<Self, ListError> {
        let chosen = |name: &Option<String>| name.as_deref().map(|name| by_choice(head, name)).transpose();
        let (address, amount) = (chosen(&choice.address_column)?, chosen(&choice.amount_column)?);
        let Some(last) = head.names.iter().rposition(|name| !name.is_empty()) else {
            return Ok(Self { id: None, address: 0, amount: 1, memo: None, header_line: 0, width: 2 });
        };
        let address = address.map_or_else(|| address_column(head), Ok)?;
        let amount = amount.map_or_else(|| amount_column(head, address), Ok)?;
        if has_other_unit(head.name(amount)) {
            return Err(ListError::OtherUnit(label(head, amount)));
        }
        let only = |ranks: &[&str]| match by_name(head, ranks, |at| at != address && at != amount)[..] {
            [] => Ok(None),
            [at] => Ok(Some(at)),
            [_, second, ..] => Err(ListError::StrangeColumn(head.name(second).to_owned())),
        };
        Ok(Self {
            id: only(ID)?,
            address,
            amount,
            memo: only(MEMO)?,
            header_line: head.number,
            width: last + 1,
        })
    }

    /// A second candidate can show in any row, as a column "new wallet" does.
    pub(super) fn check_one_address(&self, head: &Head<'_>, row: &Row<'_>) -> Result<(), ListError> {
        let is_other = |(at, field): &(usize, &str)| {
            *at != self.address
                && address::leading(field)
                    .is_some_and(|other| Some(other) != address::leading(row.field(self.address)))
        };
        // Without an address of its own, the row is shifted or incomplete, and gets an error anyway.
        let other =
            row.fields().enumerate().find(is_other).filter(|_| address::is_like(row.field(self.address)));
        other.map_or(Ok(()), |(at, _)| Err(two(head, "address", [self.address, at])))
    }
}

/// A column as the user can name it in a flag: by its header if that is unique, and otherwise by its letter.
pub(super) fn label(head: &Head<'_>, at: usize) -> String {
    let (name, letters) = (head.name(at), column_letters(at));
    match with_name(head, name).len() {
        _ if name.is_empty() => letters,
        1 => quoted(name),
        _ => format!("{letters} ({})", quoted(name)),
    }
}

fn by_choice(head: &Head<'_>, name: &str) -> Result<usize, ListError> {
    let by_letter = (0..head.names.len()).find(|at| column_letters(*at).eq_ignore_ascii_case(name));
    match (&with_name(head, name)[..], by_letter) {
        (&[at], _) | (&[], Some(at)) => Ok(at),
        (_, _) => {
            Err(ListError::UnknownColumn { name: quoted(name), columns: labels(head, 0..head.names.len()) })
        }
    }
}

/// The name decides only between columns with the same addresses, or if no column has any.
fn address_column(head: &Head<'_>) -> Result<usize, ListError> {
    let first = head.payments().next();
    let has_address = |at: usize| first.as_ref().is_some_and(|row| address::is_like(row.field(at)));
    // An address among the ids or the memos is more likely in a shifted row.
    let taken = [ID, MEMO].map(|ranks| by_name(head, ranks, |_| true).first().copied());
    let any = (0..head.names.len()).filter(|at| has_address(*at) && !taken.contains(&Some(*at)));
    let mut all =
        by_name(head, ADDRESS, has_address).into_iter().chain(any).chain(by_name(head, ADDRESS, |_| true));
    let found = all.next().ok_or(ListError::MissingColumn("address"))?;
    // If the recipients' addresses are missing, the only ones left may be somebody else's.
    let named = by_name(head, ADDRESS, |at| words::has(head.name(at), "address wallet to")).first().copied();
    let rival = named.filter(|_| words::has(head.name(found), "from sender source refund deposit old"));
    rival.map_or(Ok(found), |rival| Err(two(head, "address", [found, rival])))
}

fn amount_column(head: &Head<'_>, address: usize) -> Result<usize, ListError> {
    let named = amount_names(head, address);
    if named.len() > MAX_CANDIDATES {
        return Err(two(head, "amount", [named[0], named[1]]));
    }
    let rank = |at: usize| amount_rank(head.name(at));
    let has_numbers = |at: usize| head.payments().any(|row| amount::is_number(row.field(at)));
    let has_known = named.iter().any(|at| rank(*at).is_some() && has_numbers(*at));
    // Where amounts are missing, or show an error such as #REF!, a less likely column must not take their place.
    let lacks_amounts = |at: usize| {
        let has_text = || head.payments().any(|row| row.field(at).starts_with(char::is_alphanumeric));
        rank(at) == Some(0) || !(has_known || has_text())
    };
    let numeric = Vec::from_iter(named.iter().copied().filter(|at| has_numbers(*at) || lacks_amounts(*at)));
    let found = numeric.iter().find(|at| is_amount_name(head.name(**at)));
    let Some(&found) = found else {
        let first = head.payments().next();
        let has_number = |at: &usize| first.as_ref().is_some_and(|row| amount::is_number(row.field(*at)));
        return Err(ListError::UnknownAmount(labels(head, (0..head.names.len()).filter(has_number))));
    };
    let differs = |at: &usize| {
        *at != found && head.payments().any(|row| !amount::are_equal(row.field(found), row.field(*at)))
    };
    numeric.into_iter().find(differs).map_or(Ok(found), |other| Err(two(head, "amount", [found, other])))
}

/// The columns that may have the amounts, by their headers alone.
fn amount_names(head: &Head<'_>, address: usize) -> Vec<usize> {
    let names = || head.names.iter().enumerate().filter(|(at, name)| *at != address && !is_fee(name));
    let best = names().filter_map(|(_, name)| amount_rank(name)).min();
    let best_says_kas = names().any(|(_, name)| amount_rank(name) == best && says_kas(name));
    let is_vague = best > Some(0) && !best_says_kas;
    let is_about_money = |name: &str| {
        let has_known_word = words::of(name).iter().any(|word| amount_rank(word).is_some());
        words::has(name, "amount") || (has_known_word && has_other_unit(name))
    };
    let is_candidate = |name: &str| match amount_rank(name) {
        // Beside "Total (KAS)", the column "Amount" may have dollars.
        _ if says_kas(name) && !best_says_kas => true,
        rank @ Some(_) => rank == best,
        // Beside "Amount due", the column "Quantity" may have hours.
        None => is_amount_name(name) || (is_vague && is_about_money(name)),
    };
    names().filter(|(_, name)| is_candidate(name)).map(|(at, _)| at).collect()
}

fn by_name(head: &Head<'_>, ranks: &[&str], is_eligible: impl Fn(usize) -> bool) -> Vec<usize> {
    places((0..head.names.len()).map(|at| if is_eligible(at) { head.name(at) } else { "" }), ranks)
}

fn with_name(head: &Head<'_>, name: &str) -> Vec<usize> {
    let name = plain(name);
    (0..head.names.len()).filter(|at| !head.name(*at).is_empty() && plain(head.name(*at)) == name).collect()
}

fn two(head: &Head<'_>, role: &'static str, mut places: [usize; 2]) -> ListError {
    places.sort_unstable();
    let [first, second] = places.map(|at| label(head, at));
    ListError::TwoCandidates { role, first, second }
}

fn labels(head: &Head<'_>, places: impl Iterator<Item = usize>) -> String {
    let labels = Vec::from_iter(places.take(30).map(|at| label(head, at)));
    if labels.is_empty() { "none".to_owned() } else { labels.join(", ") }
}
