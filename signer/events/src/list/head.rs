//! Finds the line that names the columns of a list, and the meaning of each column.

use super::{
    ListError, address,
    table::{self, Row, Rows},
};

// The names of a column, in lower case and without blanks and punctuation. The first one goes before the others. "No."
// is not an id, because the next list has the same numbers.
const ID: &[&str] = &["id", "paymentid", "payoutid", "invoiceid", "invoice", "invoiceno", "invoicenumber"];
const ADDRESS: &[&str] = &[
    "address",
    "kaspaaddress",
    "kasaddress",
    "walletaddress",
    "recipientaddress",
    "payoutaddress",
    "toaddress",
    "wallet",
    "recipient",
    "destination",
    "to",
];
const AMOUNT: &[&str] = &["amount", "amountkas", "amountinkas", "kasamount", "kas"];
const MEMO: &[&str] = &["memo", "note", "notes", "description", "comment", "message", "purpose"];
const UNIT: &[&str] = &["currency", "unit", "asset", "coin", "token"];

/// The beginning of a list.
pub(super) struct Head<'a> {
    pub columns: Columns,
    /// The payments.
    pub rows: Rows<'a>,
    pub ignored: Vec<String>,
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
    pub unit: Option<usize>,
    /// The number of columns up to the last one with a name.
    pub width: usize,
}

pub(super) fn find(text: &str) -> Result<Head<'_>, ListError> {
    let Some((head, rows)) = table::find(text, |row| has(row, ADDRESS) && has(row, AMOUNT)) else {
        return without_names(text);
    };
    let mut titles = 0;
    for (line, number) in text.lines().zip(1..head.number) {
        if address::is_in(line) {
            return Err(ListError::AboveHead(number));
        }
        if line.contains(char::is_alphanumeric) && !line.starts_with("sep=") {
            titles = number;
        }
    }
    let columns = columns(&head)?;
    let used = [columns.id, Some(columns.address), Some(columns.amount), columns.memo, columns.unit];
    let unused = head.fields().take(columns.width).enumerate().filter(|(at, _)| !used.contains(&Some(*at)));
    let name = |(at, name): (usize, &str)| {
        if name.is_empty() { format!("number {}", at + 1) } else { name.to_owned() }
    };
    Ok(Head { columns, rows, ignored: unused.map(name).collect(), titles })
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
    let columns = Columns { id: None, address: 0, amount: 1, memo: None, unit: None, width: 2 };
    Ok(Head { columns, rows: Rows::new(text, row.delimiter), ignored: Vec::new(), titles: 0 })
}

fn columns(head: &Row<'_>) -> Result<Columns, ListError> {
    let only = |places: Vec<usize>| match places[..] {
        [_, second, ..] => Err(ListError::StrangeColumn(head.field(second).to_owned())),
        _ => Ok(places.first().copied()),
    };
    let best = |names: &[&str]| match only(places(head, &names[..1]))? {
        None => only(places(head, names)),
        found => Ok(found),
    };
    Ok(Columns {
        id: best(ID)?,
        address: best(ADDRESS)?.ok_or(ListError::MissingColumn("address"))?,
        // Beside a column "KAS", the column "amount" may have dollars.
        amount: only(places(head, AMOUNT))?.ok_or(ListError::MissingColumn("amount"))?,
        memo: best(MEMO)?,
        unit: best(UNIT)?,
        width: head
            .fields()
            .zip(1..)
            .filter(|(name, _)| !name.is_empty())
            .last()
            .map_or(0, |(_, count)| count),
    })
}

fn has(row: &Row<'_>, names: &[&str]) -> bool {
    !places(row, names).is_empty()
}

/// "Amount ($)" keeps its sign, so it is not taken for KAS.
fn places(row: &Row<'_>, names: &[&str]) -> Vec<usize> {
    let is_filler = |letter: char| letter.is_whitespace() || "_-.:#*()[]\u{feff}".contains(letter);
    let is_named = |field: &str| names.contains(&field.to_lowercase().replace(is_filler, "").as_str());
    row.fields().enumerate().filter(|(_, field)| is_named(field)).map(|(at, _)| at).collect()
}
