//! Reads a list of payments in CSV, as programs and spreadsheets write it. If a file is ambiguous, the reader names
//! both meanings and rejects it.
#![warn(unreachable_pub)]

mod address;
mod amount;
mod amount_column;
mod amount_headers;
mod column_names;
mod columns;
mod encoding;
mod footer;
mod head;
mod ids;
mod labels;
mod net;
mod overview;
mod reader;
mod status;
pub mod table;
#[cfg(test)]
mod tests;
mod units;
mod words;

use std::collections::{HashMap, HashSet};

use igra_group::Network;

pub use self::{
    address::{address, is_in as has_address},
    amount::{Amount, DecimalMark},
    columns::{Choice, Columns},
    head::{id_and_amount, is_amount_name, is_payment},
    ids::{is_derived_id, is_of_list, scope_of},
    status::{Standing, Statuses},
    units::check_title,
};
use self::{head::Head, ids::Candidates, overview::Overview, reader::Reader, status::Selection};
use igra_events::{
    Request,
    quote::{quoted, shortened},
};

/// The most lines of a file. A spreadsheet has as many rows.
pub const MAX_LINES: usize = 1 << 20;
/// The size of the largest file.
pub const MAX_BYTES: usize = 256 << 20;

const HEAD: &str = "the list needs a header line above the payments, such as id,address,amount,memo";

/// The user's options for reading a list.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The name of the list. It precedes the list's own ids. Without those, the ids are made from it and the addresses.
    pub name: Option<String>,
    /// The decimal mark of all amounts. With `None` the reader infers it, and refuses amounts that stay ambiguous.
    pub decimal_mark: Option<DecimalMark>,
    /// Columns with values. A line is read only if it has one of the values of each column.
    pub conditions: Vec<(String, String)>,
}

/// The payments of a file, and the parts of it that were ignored.
#[derive(Debug, Default)]
pub struct List {
    /// The payments in the order of the file, including those with errors. A footer is left out.
    pub lines: Vec<Line>,
    /// The names of the columns that were not read.
    pub ignored: Vec<String>,
    /// Notes for the user on other omissions and assumptions.
    pub notes: Vec<String>,
}

/// A list, and the warnings about its file that a payer should see.
#[derive(Debug)]
pub struct Reading {
    /// The payments.
    pub list: List,
    /// Lines for a person to read before paying: the titles, the columns used, and a summary of the others.
    pub overview: Vec<String>,
    /// The ids that lines would have if another column were chosen, each after the number of its line, in order.
    /// It is empty if the ids come from a column that the reader has found by its header.
    pub other_ids: Vec<(usize, String)>,
    pub statuses: Statuses,
    /// What precedes the list's own ids. It is empty for a list without ids or without a name.
    pub scope: String,
    /// The value for `--id-column`, if the reader has chosen that column by itself.
    pub guessed_id_column: Option<String>,
}

/// One line of a list.
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    /// Counted from 1.
    pub number: usize,
    /// The checked request, or the line's error message.
    pub request: Result<Request, String>,
}

/// Why no line of a list can be read.
#[derive(Debug, thiserror::Error)]
pub enum ListError {
    /// The text has a NUL, as a ZIP archive, an old Excel workbook and UTF-32 text do.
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
    /// The text is in another format. The value names it.
    #[error("the file is {0}, but a list must be CSV or an .xlsx workbook: save it as one of these")]
    OtherFormat(&'static str),
    /// A program has put each whole line into quotes.
    #[error(
        "each line is one field in quotes: remove the quotes around the lines, or split them into columns"
    )]
    QuotedLines,
    /// The line with this number has an address, but comes before the names of the columns. It may be a payment.
    #[error("line {0} has an address, but is above the header: move or remove the line")]
    AboveHead(usize),
    /// Two columns may have the ids, the addresses, or the amounts.
    #[error(
        "the columns {first} and {second} may both have the {role}: choose one with --{role}-column NAME"
    )]
    TwoCandidates {
        /// `id`, `address` or `amount`.
        role: &'static str,
        /// The left column, for a person.
        first: String,
        /// The right column, for a person.
        second: String,
    },
    /// No header is known to stand for amounts of KAS. The value lists the numeric columns.
    #[error(
        "the file has no column \"amount\", and no other header says clearly that it has the KAS to pay. \
         Columns with numbers: {0}. If one of them does, choose it with --amount-column NAME"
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
    UnknownColumn {
        /// The header or letter that the user has chosen.
        name: String,
        /// The file's columns, for a person.
        columns: String,
    },
    /// Like [`Self::NoIds`], but a column could have the ids. The value suggests it.
    #[error(
        "the file has no column \"id\", and only an id prevents a duplicate payment. {0}. Otherwise give the list a \
         unique name from which the ids are derived, for example --name prizes-may"
    )]
    UnchosenIds(String),
    /// The [`Choice`] assigns two roles to one column. The value names the column.
    #[error("the column {0} can have only one of the id, the address and the amount: choose another column")]
    SameColumn(String),
    /// The line with this number has only blanks between its address and its amount.
    #[error(
        "line {0} has only spaces between the address and the amount, but a space is not a separator: use a comma, \
         a semicolon or a tab"
    )]
    BlankSeparator(usize),
    /// The header or a title is in another encoding, such as Windows-1252.
    #[error("the header cannot be read, because the file {}", encoding::SAVE)]
    UnknownEncoding,
}

/// Reads all lines as requests of one source. Empty lines are left out.
pub fn read(
    content: &[u8],
    source: &str,
    network: Network,
    options: &Options,
    choice: &Choice,
) -> Result<Reading, ListError> {
    let (text, mut notes) = (encoding::decode(content)?, Vec::new());
    let head = encoding::check_head(&text, Head::find(&text, choice.amount_column.as_deref()))?;
    let mut columns = Columns::below(&head, choice)?;
    let selection = Selection::new(&head, &options.conditions)?;
    let other_columns = settle_ids(&head, &mut columns, options, choice, &mut notes)?;
    notes.extend(
        head.titles()
            .last()
            .map(|row| format!("the text above the header is ignored, up to line {}", row.number)),
    );
    let mut reader = Reader::new(&head, columns, source, network, options);
    let (mut lines, mut below, mut overview) = (Vec::new(), Vec::new(), Overview::default());
    let (mut other_ids, mut unselected) = (Vec::new(), HashSet::new());
    for row in head.rows() {
        let row = row?;
        if row.is_rule() {
            notes.push(format!("line {} is a horizontal rule, and is ignored", row.number));
            continue;
        }
        if choice.address_column.is_none() {
            columns.check_one_address(&head, &row)?;
        }
        let (number, request) = (row.number, reader.request(&row));
        let is_payment = request.is_ok() || address::is_in(row.text);
        if is_payment && !selection.has(&row) {
            unselected.insert(number);
            below.clear();
        } else if is_payment {
            overview.add(&row, &columns);
            let others = other_columns.iter().filter_map(|at| ids::id_in(&row, *at));
            other_ids.extend(others.map(|id| (number, id.to_owned())));
            // An earlier version of the named list may have lacked its ids.
            let named = request.as_ref().ok().filter(|_| columns.id.is_some() && options.name.is_some());
            other_ids.extend(named.map(|request| (number, reader.id_for(&request.recipient))));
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
    reader.reject_ambiguous(&mut lines);
    let amount_name = head.name(columns.amount);
    notes.extend(footer::remove(&below, &mut lines, columns, units::says_kas(amount_name)));
    // A footer's total and number include these lines.
    lines.retain(|line| !unselected.contains(&line.number));
    notes.extend(
        (!unselected.is_empty()).then(|| format!("--where leaves out {} of the lines", unselected.len())),
    );
    refuse_repeated_ids(&mut lines);
    let refused_titles = head.titles().filter_map(|row| {
        Some(Line { number: row.number, request: Err(check_title(&row.joined(" "), amount_name).err()?) })
    });
    lines.splice(..0, refused_titles);
    let list = List { lines, ignored: reader.ignored(), notes };
    Ok(Reading {
        list,
        overview: overview.lines(&head, &columns),
        other_ids,
        statuses: Statuses::find(&head, &columns, &selection),
        scope: columns.id.and(options.name.as_deref()).map(scope_of).unwrap_or_default(),
        guessed_id_column: columns
            .id
            .filter(|_| choice.id_column.is_none())
            .map(|at| labels::flag_value(&head, at)),
    })
}

/// Fails unless the list has either ids or a name. Returns the other columns from which an earlier run may have taken ids.
fn settle_ids(
    head: &Head<'_>,
    columns: &mut Columns,
    options: &Options,
    choice: &Choice,
    notes: &mut Vec<String>,
) -> Result<Vec<usize>, ListError> {
    let (is_chosen, has_name) = (choice.id_column.is_some(), options.name.is_some());
    // Some templates have a column "id" that stays empty for KAS.
    let is_filled = |id: usize| head.payments().any(|row| !row.field(id).is_empty());
    let is_unknown = || !has_name && head.payments().next().is_none();
    columns.id = columns.id.filter(|id| is_chosen || is_filled(*id) || is_unknown());
    let candidates = Candidates::find(head, columns);
    match (columns.id, has_name) {
        (None, false) => return Err(candidates.offer(head).map_or(ListError::NoIds, ListError::UnchosenIds)),
        // Under a name, the ids of an earlier list may recur.
        (Some(at), true) => return Ok(vec![at]),
        // The list's other columns, such as a subscription's id, may equal the ids of an earlier list by chance.
        (Some(_), false) if !is_chosen => return Ok(Vec::new()),
        (Some(_), false) => {}
        (None, true) => notes.extend(candidates.offer(head).map(|offer| {
            format!(
                "--name ignores the list's own ids. A payment that is in two lists is paid twice under two names, and \
                 a new payment can count as paid earlier under the same name. {offer}, and omit --name"
            )
        })),
    }
    Ok([candidates.likely, candidates.unlikely].concat())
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
