//! Reads a list of payments in CSV, as programs and spreadsheets write it. If a file can mean two things, the reader
//! names both and takes neither.

mod address;
mod amount;
mod column_names;
mod columns;
mod footer;
mod head;
mod overview;
mod reader;
pub mod table;
#[cfg(test)]
mod tests;
mod units;
mod words;

use std::{borrow::Cow, collections::HashMap};

use igra_config::text;
use igra_group::Network;

pub use self::{
    address::{address, is_in as has_address},
    amount::{Amount, DecimalMark},
    columns::{Choice, Columns},
    head::{id_and_amount, is_amount_name, is_payment},
    units::check_title,
};
use self::{head::Head, overview::Overview, reader::Reader};
use crate::{
    Request,
    quote::{quoted, shortened},
};

/// The most lines of a file. A spreadsheet has as many rows.
pub const MAX_LINES: usize = 1 << 20;
/// The size of the largest file.
pub const MAX_BYTES: usize = 256 << 20;

const HEAD: &str = "the list needs a header line above the payments, such as id,address,amount,memo";

/// What the user says about a list.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The name of a list without ids. Its ids are made from the name and the addresses.
    pub name: Option<String>,
    /// The decimal mark of all amounts. With `None` the reader infers it, and refuses amounts that stay ambiguous.
    pub decimal_mark: Option<DecimalMark>,
}

/// All that a file has.
#[derive(Debug, Default)]
pub struct List {
    /// The payments in the order of the file, including those with errors. A footer is left out.
    pub lines: Vec<Line>,
    /// The names of the columns that were not read.
    pub ignored: Vec<String>,
    /// What else was left out or assumed, for the user.
    pub notes: Vec<String>,
}

/// One line of a list.
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    /// Counted from 1.
    pub number: usize,
    /// The checked request, or what is wrong with the line.
    pub request: Result<Request, String>,
}

/// Why no line of a list can be read.
#[derive(Debug, thiserror::Error)]
pub enum ListError {
    /// The file begins like a ZIP archive, an old Excel workbook or UTF-32 text.
    #[error(
        "the file is an unsupported or password-protected workbook, or is not a text file: save it as \
         \"CSV UTF-8\""
    )]
    Encoding,
    /// No column has the addresses, or none has the amounts. The value is `address` or `amount`.
    #[error("the file has no column {0:?}; {HEAD}")]
    MissingColumn(&'static str),
    /// Two columns have the same meaning. The value is the name of the second one.
    #[error(
        "the column {0:?} has the same meaning as another column: remove or rename the column that should \
         not be used"
    )]
    StrangeColumn(String),
    /// The CSV reader could not read a row.
    #[error(transparent)]
    Csv(#[from] csv::Error),
    /// The file has no row with content.
    #[error("the file is empty")]
    Empty,
    /// The file exceeds [`MAX_LINES`] or [`MAX_BYTES`].
    #[error("a list can have at most {MAX_LINES} lines and {} MiB: split it", MAX_BYTES >> 20)]
    TooLong,
    /// The list has no column of ids, and [`Options::name`] is not set.
    #[error(
        "the file has no column \"id\", and only an id prevents a duplicate payment. Add that column, or \
         give the list a unique name from which the ids are derived, for example --name prizes-may"
    )]
    NoIds,
    /// The list has a column of ids, and [`Options::name`] is set too.
    #[error("the list has its own ids, so omit --name")]
    NeedlessName,
    /// The line with this number has an address, but comes before the names of the columns. It may be a payment.
    #[error("line {0} has an address, but is above the header: move or remove the line")]
    AboveHead(usize),
    /// Two columns may have the addresses, or the amounts.
    #[error(
        "the columns {first} and {second} may both have the {role} to pay: choose one with --{role}-column NAME"
    )]
    #[non_exhaustive]
    TwoCandidates {
        /// `address` or `amount`.
        role: &'static str,
        /// The left column, for a person.
        first: String,
        /// The right column, for a person.
        second: String,
    },
    /// No header is known to stand for amounts of KAS. The value lists the numeric columns.
    #[error(
        "the file has no column \"amount\", and no other column says that it has the KAS to pay. Columns with \
         numbers: {0}. If one of them does, choose it with --amount-column NAME"
    )]
    UnknownAmount(String),
    /// The header of the amounts, which is the value, has another unit.
    #[error(
        "the column {0} has another unit, but only KAS can be paid: add a column \"amount (KAS)\" with the converted amounts"
    )]
    OtherUnit(String),
    /// A name in the [`Choice`] fits no column, or several.
    #[error(
        "{name} is not the header or letter of exactly one column. The header has these columns: {columns}"
    )]
    #[non_exhaustive]
    UnknownColumn {
        /// What the user has chosen.
        name: String,
        /// What there is, for a person.
        columns: String,
    },
}

/// Reads all lines as requests of one source. Empty lines are left out.
pub fn read(content: &[u8], source: &str, network: Network) -> Result<Vec<Line>, ListError> {
    read_with(content, source, network, &Options::default()).map(|list| list.lines)
}

/// The same with the user's options. It also tells what it has left out.
pub fn read_with(
    content: &[u8],
    source: &str,
    network: Network,
    options: &Options,
) -> Result<List, ListError> {
    read_chosen(content, source, network, options, &Choice::default()).map(|(list, _)| list)
}

/// The same with the user's choice of columns. It also returns lines for a person to read before paying: the titles, the
/// columns used, and a summary of the others.
pub fn read_chosen(
    content: &[u8],
    source: &str,
    network: Network,
    options: &Options,
    choice: &Choice,
) -> Result<(List, Vec<String>), ListError> {
    let mut notes = Vec::new();
    let text = decode(content, &mut notes)?;
    let head = Head::find(&text, choice.amount_column.as_deref())?;
    let mut columns = Columns::below(&head, choice)?;
    // Some templates have a column "id" that stays empty for KAS.
    columns.id = columns
        .id
        .filter(|id| options.name.is_none() || head.payments().any(|row| !row.field(*id).is_empty()));
    match (columns.id, &options.name) {
        (None, None) => return Err(ListError::NoIds),
        (Some(_), Some(_)) => return Err(ListError::NeedlessName),
        (_, _) => {}
    }
    notes.extend(
        head.titles()
            .last()
            .map(|row| format!("the text above the header is ignored, up to line {}", row.number)),
    );
    let mut reader = Reader::new(&head, columns, source, network, options);
    let (mut lines, mut below, mut overview) = (Vec::new(), Vec::new(), Overview::default());
    for row in head.rows() {
        let row = row?;
        if choice.address_column.is_none() {
            columns.check_one_address(&head, &row)?;
        }
        let (number, request) = (row.number, reader.request(&row));
        if request.is_ok() || address::is_in(row.text) {
            overview.add(&row, &columns);
            below.clear();
        } else if row.fields().take(columns.width).all(amount::is_zero) {
            let note = row.fields().find(|field| !amount::is_zero(field));
            notes.extend(
                note.map(|note| format!("line {number} has only a note beside the table: {}", quoted(note))),
            );
            continue;
        } else {
            below.push(row);
        }
        lines.push(Line { number, request });
    }
    reader.refuse_doubtful(&mut lines);
    let amount_name = head.name(columns.amount);
    notes.extend(footer::take(&below, &mut lines, columns, units::says_kas(amount_name)));
    refuse_repeated_ids(&mut lines);
    let refused_titles = head.titles().filter_map(|row| {
        Some(Line { number: row.number, request: Err(check_title(&row.joined(" "), amount_name).err()?) })
    });
    lines.splice(..0, refused_titles);
    Ok((List { lines, ignored: reader.ignored(), notes }, overview.lines(&head, &columns)))
}

fn decode<'a>(content: &'a [u8], notes: &mut Vec<String>) -> Result<Cow<'a, str>, ListError> {
    if content.len() > MAX_BYTES {
        return Err(ListError::TooLong);
    }
    if content.starts_with(b"PK\x03\x04")
        || content.starts_with(b"\xd0\xcf\x11\xe0")
        || content.starts_with(b"\xff\xfe\0\0")
    {
        return Err(ListError::Encoding);
    }
    let text = text::unicode(content).unwrap_or_else(|| {
        notes.push("the file is not Unicode, so it is read as Windows-1252".to_owned());
        text::windows(content)
    });
    let text = table::with_plain_line_ends(text);
    if text.lines().nth(MAX_LINES).is_some() {
        return Err(ListError::TooLong);
    }
    Ok(text)
}

fn refuse_repeated_ids(lines: &mut [Line]) {
    let mut first = HashMap::with_capacity(lines.len());
    let repeats = lines.iter().enumerate().filter_map(|(at, line)| {
        let id = line.request.as_ref().ok()?.id.as_str();
        Some((at, format!("the id {id} is on line {} too", first.insert(id, line.number)?)))
    });
    for (at, problem) in Vec::from_iter(repeats) {
        lines[at].request = Err(problem);
    }
}
