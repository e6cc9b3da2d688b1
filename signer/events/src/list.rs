//! Reads a list of payments in CSV, as programs and spreadsheets write it. If a file can mean two things, the reader
//! names both and takes neither.

mod address;
mod amount;
mod column_names;
mod footer;
mod head;
mod quantities;
pub mod table;
#[cfg(test)]
mod tests;
mod units;
mod words;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use igra_config::text;
use igra_group::{Network, Sompi, tagged_hash};

pub use self::{
    address::address,
    amount::{Amount, DecimalMark},
    head::id_and_amount,
    units::check_title,
};
use self::{
    head::{Columns, Head},
    table::Row,
    units::Extra,
};
use crate::Request;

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
    if content.len() > MAX_BYTES {
        return Err(ListError::TooLong);
    }
    if content.starts_with(b"PK\x03\x04")
        || content.starts_with(b"\xd0\xcf\x11\xe0")
        || content.starts_with(b"\xff\xfe\0\0")
    {
        return Err(ListError::Encoding);
    }
    let mut notes = Vec::new();
    let text = text::unicode(content).unwrap_or_else(|| {
        notes.push("the file is not Unicode, so it is read as Windows-1252".to_owned());
        text::windows(content)
    });
    let text = table::with_plain_line_ends(text);
    if text.lines().nth(MAX_LINES).is_some() {
        return Err(ListError::TooLong);
    }
    let Head { columns, rows, extras, refused, titles } = head::find(&text, options.name.is_some())?;
    match (columns.id, &options.name) {
        (None, None) => return Err(ListError::NoIds),
        (Some(_), Some(_)) => return Err(ListError::NeedlessName),
        (_, _) => {}
    }
    if titles > 0 {
        notes.push(format!("the text above the header is ignored, up to line {titles}"));
    }
    let ignored = extras.iter().filter(|extra| extra.is_ignored()).map(|extra| extra.name.clone()).collect();
    let (marks, doubtful, addresses) = Default::default();
    let mut reader = Reader { columns, extras, source, network, options, marks, doubtful, addresses };
    let (mut lines, mut below) = (Vec::new(), Vec::new());
    for row in rows {
        let row = row?;
        let (number, request) = (row.number, reader.request(&row));
        if request.is_ok() || address::is_in(row.text) || below.len() == footer::MAX_ROWS {
            below.clear();
        } else {
            below.push(row);
        }
        lines.push(Line { number, request });
    }
    reader.refuse_doubtful(&mut lines);
    notes.extend(footer::take(&below, &mut lines, columns, options.decimal_mark));
    refuse_repeated_ids(&mut lines);
    lines.splice(..0, refused);
    Ok(List { lines, ignored, notes })
}

/// Turns rows into requests.
struct Reader<'a> {
    columns: Columns,
    extras: Vec<Extra>,
    source: &'a str,
    network: Network,
    options: &'a Options,
    /// The decimal marks of the amounts that have only one reading.
    marks: BTreeSet<DecimalMark>,
    /// The amounts like 1.250, by line. Their mark may separate thousands.
    doubtful: BTreeMap<usize, (DecimalMark, Sompi)>,
    /// How often each address came in a list without ids.
    addresses: HashMap<[u8; 32], usize>,
}

impl Reader<'_> {
    fn request(&mut self, row: &Row<'_>) -> Result<Request, String> {
        self.check_shape(row)?;
        let recipient = address(row.field(self.columns.address), self.network)?;
        let amount = self.amount(row)?;
        let id = match self.columns.id {
            Some(id) => row.field(id).trim_matches(text::is_invisible).to_owned(),
            None => self.id_for(&recipient),
        };
        let memo = self.columns.memo.map_or("", |memo| row.field(memo)).to_owned();
        let request = Request { source: self.source.to_owned(), id, recipient, amount, deadline: None, memo };
        request.check_all_but_recipient().map_err(|error| match error.field.as_deref() {
            Some("id") if request.id.is_empty() => {
                "the id is missing. If no line has an id, add --name NAME".to_owned()
            }
            Some("id") => format!("{} is not a valid id: {error}", quoted(&request.id)),
            Some("memo") => format!("{} is not a valid memo: {error}", quoted(&request.memo)),
            _ => error.message,
        })?;
        Ok(request)
    }

    fn check_shape(&self, row: &Row<'_>) -> Result<(), String> {
        let Columns { id, address, amount, memo, width, .. } = self.columns;
        // A note may have several lines. But an open quote must not hide the payments that follow it.
        let is_open = |(at, field): (usize, &str)| {
            field.contains('\n')
                && ([id, Some(address), Some(amount), memo].contains(&Some(at)) || address::is_in(field))
        };
        if row.fields().enumerate().any(is_open) {
            return Err("a quote (\") opens in this line and does not close in it. Close it, or remove the line break".to_owned());
        }
        let count = row.fields().count();
        if row.fields().skip(width).any(|field| !field.is_empty()) {
            return Err("the line has more fields than the header: is there a comma in an amount or a memo?"
                .to_owned());
        }
        if row.is_unfinished && count == amount + 1 && count < width {
            return Err(
                "the file ends at this amount, so it may be truncated. If the file is complete, add a \
                 final newline"
                    .to_owned(),
            );
        }
        Ok(())
    }

    fn amount(&mut self, row: &Row<'_>) -> Result<Sompi, String> {
        let text = row.field(self.columns.amount);
        // A short row in a wide table costs only as much as its own fields.
        self.extras.iter().zip(row.fields()).try_for_each(|(extra, _)| extra.check(row, self.network))?;
        if let Some(next) = self.torn_off(row) {
            return Err(format!(
                "{text},{next} is ambiguous: one amount, or {text} KAS and another field. Write the amount with a \
                 decimal point and without commas. If it is {text} KAS, you can also add --decimal-mark point"
            ));
        }
        let Amount { sompi, mark, is_doubtful } = Amount::read(text, self.options.decimal_mark)?;
        match mark {
            // Spreadsheets put commas between fields only in countries that have a decimal point.
            Some(DecimalMark::Point) if row.delimiter == b',' => drop(self.marks.insert(DecimalMark::Point)),
            Some(mark) if is_doubtful => drop(self.doubtful.insert(row.number, (mark, sompi))),
            mark => self.marks.extend(mark),
        }
        Ok(sompi)
    }

    /// The field after the amount, if it may be the amount's own digits after a comma.
    fn torn_off<'r>(&self, row: &'r Row<'_>) -> Option<&'r str> {
        let Columns { id, address, amount, .. } = self.columns;
        let (whole, next) = (row.field(amount), row.field(amount + 1));
        let number = amount::without_unit(next);
        // A torn amount would also move the address, or take the place of the id.
        let is_possible = row.delimiter == b','
            && self.options.decimal_mark != Some(DecimalMark::Point)
            && address < amount
            && (id != Some(amount + 1) || !row.field(amount + 2).is_empty());
        let looks_torn = amount::is_digits(whole) && number.splitn(2, '.').all(amount::is_digits);
        (is_possible && looks_torn && row.text.contains(&format!("{whole},{next}"))).then_some(next)
    }

    /// The id depends neither on the line's place nor on its amount, so a sorted or corrected list pays nobody again.
    fn id_for(&mut self, recipient: &str) -> String {
        let hash = tagged_hash("igra.dev 2026 id of a line", recipient.as_bytes());
        let count = self.addresses.entry(hash).or_default();
        *count += 1;
        format!("{}-{}-{count}", self.options.name.as_deref().unwrap_or_default(), hex::encode(&hash[..8]))
    }

    /// 1.250 is 1.25 KAS only if other amounts of the file show that the point is its decimal mark.
    fn refuse_doubtful(&self, lines: &mut [Line]) {
        for line in lines.iter_mut().filter(|line| line.request.is_ok()) {
            let Some((mark, small)) = self.doubtful.get(&line.number) else { continue };
            if !self.marks.iter().eq([mark]) {
                let large = small.0.checked_mul(1000).map(|large| Sompi(large).to_string());
                line.request = Err(format!(
                    "the amount is ambiguous: {small} with --decimal-mark {}, or {} with --decimal-mark {}",
                    mark.name(),
                    large.as_deref().unwrap_or("more than all KAS"),
                    mark.other().name()
                ));
            }
        }
    }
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

/// A text of the file for a message: short, and without side effects.
fn quoted(text: &str) -> String {
    let start: String = text.chars().take(100).collect();
    format!("\"{}{}\"", text::visible(&start), if start.len() < text.len() { "…" } else { "" })
}
