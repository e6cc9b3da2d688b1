//! Splits the text of a CSV file into rows, whatever its separator and its line ends are.

use std::borrow::Cow;

use csv::{Reader, ReaderBuilder, StringRecord};

/// The header of a table is among this many first rows.
const MAX_TITLES: usize = 50;

/// The rows of a text, without the empty ones.
pub struct Rows<'a> {
    text: &'a str,
    delimiter: u8,
    reader: Reader<&'a [u8]>,
}

/// One row. It spans several lines if a quoted field has line breaks.
#[derive(Debug)]
pub struct Row<'a> {
    /// Its first line, counted from 1.
    pub number: usize,
    /// The row as the file has it.
    pub text: &'a str,
    /// The separator at which the row was split into fields.
    pub delimiter: u8,
    /// Whether the file ends in it, without a line end.
    pub is_unfinished: bool,
    record: StringRecord,
}

/// Ends each line with `\n`, as [`Rows`] needs it.
pub fn with_plain_line_ends(text: Cow<'_, str>) -> Cow<'_, str> {
    // The CSV reader accepts `\r\n`, so a long list with such line ends is not copied.
    match text.match_indices('\r').all(|(at, _)| text[at..].starts_with("\r\n")) {
        true => text,
        false => text.replace("\r\n", "\n").replace('\r', "\n").into(),
    }
}

/// Finds the first row that fits, with any of the usual separators. Returns it, and the rows that follow.
pub fn find<'a>(text: &'a str, fits: impl Fn(&Row<'_>) -> bool) -> Option<(Row<'a>, Rows<'a>)> {
    let with = |delimiter| {
        let mut rows = Rows::new(text, delimiter);
        let row = rows.by_ref().take(MAX_TITLES).map_while(Result::ok).find(&fits)?;
        Some((row, rows))
    };
    b",;\t|".iter().copied().filter_map(with).min_by_key(|(row, _)| row.number)
}

/// The name that a spreadsheet gives to the column with this index: A for 0, and AA for 26.
pub fn column_letters(at: usize) -> String {
    let start = (at / 26).checked_sub(1).map(column_letters).unwrap_or_default();
    format!("{start}{}", char::from(b'A' + (at % 26) as u8))
}

impl<'a> Rows<'a> {
    /// Reads from the first line, and treats no row as a header. The text must have [plain line
    /// ends](with_plain_line_ends).
    pub fn new(text: &'a str, delimiter: u8) -> Self {
        let reader = ReaderBuilder::new()
            .delimiter(delimiter)
            .has_headers(false)
            .flexible(true)
            .from_reader(text.as_bytes());
        Self { text, delimiter, reader }
    }

    fn row(&mut self) -> csv::Result<Option<Row<'a>>> {
        let (start, mut record) = (self.reader.position().clone(), StringRecord::new());
        if !self.reader.read_record(&mut record)? {
            return Ok(None);
        }
        let read =
            self.text.get(start.byte() as usize..self.reader.position().byte() as usize).unwrap_or_default();
        // The reader counts empty lines as a part of the row that follows them.
        let text = read.trim_start_matches(['\r', '\n']);
        let number = start.line() as usize + read[..read.len() - text.len()].matches('\n').count();
        let is_unfinished = !text.ends_with(['\r', '\n']);
        Ok(Some(Row { number, text, delimiter: self.delimiter, is_unfinished, record }))
    }
}

impl<'a> Iterator for Rows<'a> {
    type Item = csv::Result<Row<'a>>;

    fn next(&mut self) -> Option<Self::Item> {
        std::iter::from_fn(|| self.row().transpose()).find(|row| !row.as_ref().is_ok_and(Row::is_empty))
    }
}

impl Row<'_> {
    /// A field without the blanks around it. It is empty if the row ends before it.
    pub fn field(&self, at: usize) -> &str {
        self.record.get(at).unwrap_or_default().trim()
    }

    /// All fields from left to right, without the blanks around them.
    pub fn fields(&self) -> impl Iterator<Item = &str> {
        self.record.iter().map(str::trim)
    }

    pub(super) fn width(&self) -> usize {
        self.record.len()
    }

    pub(super) fn filled(&self) -> impl Iterator<Item = &str> {
        self.fields().filter(|field| !field.is_empty())
    }

    pub(super) fn joined(&self, separator: &str) -> String {
        Vec::from_iter(self.filled()).join(separator)
    }

    /// Whether it is a horizontal line, as database clients and Markdown draw it.
    pub(super) fn is_rule(&self) -> bool {
        self.text.bytes().all(|byte| b"-=+|:,; \t\r\n\"".contains(&byte))
            && (self.text.contains("---") || self.text.contains("==="))
    }

    /// The fence around code in a chat counts as empty, and so does the mark at the end of a file from DOS.
    fn is_empty(&self) -> bool {
        self.fields().all(str::is_empty) || matches!(self.text.trim(), "```" | "```csv" | "\u{1a}")
    }
}
