//! Chooses the columns of a payment. Each has exactly one candidate, or the user must choose.

use super::{
    ListError, address, amount_column,
    column_names::{ADDRESS, ID, MEMO, indexes},
    head::Head,
    labels::{by_choice, label, two_candidates},
    table::Row,
    units::has_other_unit,
    words,
};

/// The columns that the user has chosen, each by its header or its letter.
#[derive(Clone, Debug, Default)]
pub struct Choice {
    /// The recipients' addresses.
    pub address_column: Option<String>,
    /// The amounts in KAS.
    pub amount_column: Option<String>,
    /// The ids of the payments.
    pub id_column: Option<String>,
}

/// The indexes of a payment's fields in a row, counted from 0.
#[derive(Clone, Copy, Debug)]
pub struct Columns {
    /// `None` in a list without ids.
    pub id: Option<usize>,
    /// The recipient's address.
    pub address: usize,
    /// The amount in KAS.
    pub amount: usize,
    /// `None` in a list without memos.
    pub memo: Option<usize>,
    /// The number of the header's line, or 0 in a list without a header.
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
        let id = chosen(&choice.id_column)?;
        let Some(last) = head.names.iter().rposition(|name| !name.is_empty()) else {
            return Ok(Self { id: None, address: 0, amount: 1, memo: None, header_line: 0, width: 2 });
        };
        let address = address.map_or_else(|| address_column(head), Ok)?;
        let named_id = id.or_else(|| by_name(head, ID, |at| at != address).first().copied());
        let amount = amount.map_or_else(|| amount_column::find(head, address, named_id), Ok)?;
        if amount == address || id == Some(address) || id == Some(amount) {
            return Err(ListError::SameColumn(label(
                head,
                if id == Some(amount) { amount } else { address },
            )));
        }
        if has_other_unit(head.name(amount)) {
            return Err(ListError::OtherUnit(label(head, amount)));
        }
        let named = |ranks: &[&str]| by_name(head, ranks, |at| at != address && at != amount);
        let id = match (id, &named(ID)[..]) {
            (Some(at), _) | (None, &[at]) => Some(at),
            (None, &[]) => None,
            (None, &[first, second, ..]) => return Err(two_candidates(head, "id", [first, second])),
        };
        let memos = named(MEMO);
        if let Some(second) = memos.get(1) {
            return Err(ListError::StrangeColumn(head.name(*second).to_owned()));
        }
        let memo = memos.first().copied();
        Ok(Self { id, address, amount, memo, header_line: head.number, width: last + 1 })
    }

    /// Fails if the row has a different address in a second column, such as "new wallet". That can happen in any row.
    pub(super) fn check_one_address(&self, head: &Head<'_>, row: &Row<'_>) -> Result<(), ListError> {
        let is_other = |(at, field): &(usize, &str)| {
            *at != self.address
                && address::leading(field)
                    .is_some_and(|other| Some(other) != address::leading(row.field(self.address)))
        };
        // Without a header or an address of its own, the row is too wide, shifted or incomplete, and gets an error anyway.
        let is_regular = |_: &(usize, &str)| head.number > 0 && address::is_like(row.field(self.address));
        let other = row.fields().enumerate().find(is_other).filter(is_regular);
        other.map_or(Ok(()), |(at, _)| Err(two_candidates(head, "address", [self.address, at])))
    }
}

/// Finds the address column. Its header decides only between columns with the same addresses, or if no column has any.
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
    rival.map_or(Ok(found), |rival| Err(two_candidates(head, "address", [found, rival])))
}

fn by_name(head: &Head<'_>, ranks: &[&str], is_eligible: impl Fn(usize) -> bool) -> Vec<usize> {
    indexes((0..head.names.len()).map(|at| if is_eligible(at) { head.name(at) } else { "" }), ranks)
}
