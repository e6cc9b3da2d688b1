//! Finds the line that names the columns of a list, and the meaning of each column.

use super::{
    Line, ListError, address,
    column_names::{ADDRESS, AMOUNT, ID, MEMO, places},
    table::{self, Row, Rows},
    units::{self, Extra},
    words,
};

/// The beginning of a list.
pub(super) struct Head<'a> {
    pub columns: Columns,
    /// The payments.
    pub rows: Rows<'a>,
    pub extras: Vec<Extra>,
    /// The titles, and the names of the columns, if they may name another unit.
    pub refused: Vec<Line>,
    /// The last line with text above the names of the columns, or 0.
    pub titles: usize,
}

/// The places of the fields in a row.
#[derive(Clone, Copy)]
pub(super) struct Columns {
    pub id: Option<usize>,
    pub address: usize,
    pub amount: usize,
    pub memo: Option<usize>,
    /// Whether the name of the amounts' column states their unit.
    pub says_kas: bool,
    /// The number of columns up to the last one with a name.
    pub width: usize,
}

pub(super) fn find(text: &str, has_name: bool) -> Result<Head<'_>, ListError> {
    let Some((head, rows)) = table::find(text, |row| has(row, ADDRESS) && has(row, AMOUNT)) else {
        return without_names(text);
    };
    let mut columns = columns(&head)?;
    // Some templates have a column "id" that stays empty for KAS.
    columns.id = columns.id.filter(|id| {
        let mut rows = Rows::new(text, head.delimiter).map_while(Result::ok);
        !has_name || rows.any(|row| address::is_in(row.text) && !row.field(*id).is_empty())
    });
    let (mut titles, mut refused) = (0, Vec::new());
    for (line, number) in text.lines().zip(1..head.number) {
        if address::is_in(line) {
            return Err(ListError::AboveHead(number));
        }
        let has_text = line.contains(char::is_alphanumeric) || words::of(line).next().is_some();
        if has_text && !line.starts_with("sep=") {
            titles = number;
            let problem = units::check_text(line).err().filter(|_| !columns.says_kas);
            refused.extend(problem.map(|problem| Line { number, request: Err(problem) }));
        }
    }
    let used = [columns.id, Some(columns.address), Some(columns.amount), columns.memo];
    let unused = (0..columns.width).filter(|at| !used.contains(&Some(*at)));
    let problem =
        units::check_names(unused.clone().map(|at| head.field(at))).err().filter(|_| !columns.says_kas);
    refused.extend(problem.map(|problem| Line { number: head.number, request: Err(problem) }));
    let id = columns.id.map(|at| Extra::id(&head, at, columns.amount));
    let memo = columns.memo.map(|at| Extra::memo(&head, at, columns.amount));
    let free_text = id.into_iter().chain(memo).filter(|_| !columns.says_kas);
    let extras = free_text.chain(unused.map(|at| Extra::new(&head, at, columns.amount))).collect();
    Ok(Head { columns, rows, extras, refused, titles })
}

/// The places of the id and the amount, if these fields name the columns of a list.
pub fn id_and_amount(fields: &[String]) -> Option<(Option<usize>, usize)> {
    let first = |ranks: &[&str]| places(fields.iter().map(String::as_str), ranks).first().copied();
    first(ADDRESS)?;
    Some((first(ID), first(AMOUNT)?))
}

/// Wallets take lists that have only an address and an amount in each line.
fn without_names(text: &str) -> Result<Head<'_>, ListError> {
    let first = Rows::new(text, b',').next().ok_or(ListError::Empty)??.number;
    let is_payment = |row: &Row<'_>| {
        address::is_in(row.field(0))
            && !row.field(0).contains([',', ';', '\t', '|'])
            && !row.field(1).is_empty()
    };
    // Any text above the payments may say that the amounts are not KAS.
    let Some((row, _)) = table::find(text, |row| row.number == first && is_payment(row)) else {
        let has_address = table::find(text, |row| has(row, ADDRESS)).is_some();
        return Err(ListError::MissingColumn(if has_address { "amount" } else { "address" }));
    };
    let columns = Columns { id: None, address: 0, amount: 1, memo: None, says_kas: false, width: 2 };
    Ok(Head {
        columns,
        rows: Rows::new(text, row.delimiter),
        extras: Vec::new(),
        refused: Vec::new(),
        titles: 0,
    })
}

fn columns(head: &Row<'_>) -> Result<Columns, ListError> {
    let only = |ranks: &[&str]| match places(head.fields(), ranks)[..] {
        [] => Ok(None),
        [at] => Ok(Some(at)),
        [_, second, ..] => Err(ListError::StrangeColumn(head.field(second).to_owned())),
    };
    let amount = only(AMOUNT)?.ok_or(ListError::MissingColumn("amount"))?;
    Ok(Columns {
        id: only(ID)?,
        address: only(ADDRESS)?.ok_or(ListError::MissingColumn("address"))?,
        amount,
        memo: only(MEMO)?,
        says_kas: units::says_kas(head.field(amount)),
        width: head
            .fields()
            .zip(1..)
            .filter(|(name, _)| !name.is_empty())
            .last()
            .map_or(0, |(_, count)| count),
    })
}

fn has(row: &Row<'_>, ranks: &[&str]) -> bool {
    !places(row.fields(), ranks).is_empty()
}
