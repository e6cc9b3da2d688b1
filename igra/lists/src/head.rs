//! Finds the header of a list, and the titles above it.

use super::{
    ListError, address, amount,
    column_names::{ADDRESS, AMOUNT, ID, amount_rank, indexes, is_fee, plain},
    table::{self, Row, Rows},
    units,
};

const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];

/// The text of a list, divided at its header.
pub(super) struct Head<'a> {
    text: &'a str,
    pub delimiter: u8,
    /// The header's line, or 0 in a list without one.
    pub number: usize,
    /// The header's fields, including empty ones.
    pub names: Vec<String>,
}

impl<'a> Head<'a> {
    pub(super) fn find(text: &'a str, amount_column: Option<&str>) -> Result<Self, ListError> {
        let first = table::find(text, |row| is_payment(&Vec::from_iter(row.fields()))).map(|(row, _)| row);
        let above = Vec::from_iter(first.iter().flat_map(|first| possible_headers(text, first)));
        let is_over_amount = |(name, field): (&str, &str)| {
            let is_chosen = amount_column.is_some_and(|chosen| plain(chosen) == plain(name));
            (is_chosen || is_amount_name(name)) && amount::is_number(field)
        };
        let names_amount =
            |row: &&Row<'_>| row.fields().zip(first.iter().flat_map(Row::fields)).any(is_over_amount);
        // With the names alone, a list whose addresses are all wrong still gets an error for each line.
        let by_names = table::find(text, |row| has(row, ADDRESS) && has(row, AMOUNT)).map(|(row, _)| row);
        let named = above.iter().filter(names_amount).max_by_key(|row| (has(row, ID), has(row, ADDRESS)));
        let Some(header) = named.or(by_names.as_ref()).or(above.last()) else {
            return Self::without_names(text, first.is_some());
        };
        let may_be_payment = |line: &str| {
            address::is_in(line)
                && line
                    .split(|letter| SEPARATORS.contains(&letter) || " \"".contains(letter))
                    .any(amount::is_number)
        };
        if let Some(at) = text.lines().take(header.number).position(may_be_payment) {
            return Err(ListError::AboveHead(at + 1));
        }
        let names = header.fields().map(str::to_owned).collect();
        Ok(Self { text, delimiter: header.delimiter, number: header.number, names })
    }

    /// Reads a list without a header. Other wallets accept lists that have only an address and an amount in each line.
    fn without_names(text: &'a str, has_address: bool) -> Result<Self, ListError> {
        let first = Rows::new(text, b',').next().ok_or(ListError::Empty)??;
        if first.width() == 1
            && first.text.starts_with('"')
            && first.field(0).contains(SEPARATORS)
            && first.text.matches('"').count() == 2
        {
            return Err(ListError::QuotedLines);
        }
        let first = first.number;
        if let Some(at) = text.lines().take(first + 1).position(has_blank_separator) {
            return Err(ListError::BlankSeparator(at + 1));
        }
        let is_pair = |row: &Row<'_>| {
            address::is_in(row.field(0)) && !row.field(0).contains(SEPARATORS) && !row.field(1).is_empty()
        };
        // Any text above the payments may say that the amounts are not KAS.
        let Some((row, _)) = table::find(text, |row| row.number == first && is_pair(row)) else {
            let has_address = has_address || table::find(text, |row| has(row, ADDRESS)).is_some();
            return Err(ListError::MissingColumn(if has_address { "amount" } else { "address" }));
        };
        Ok(Self { text, delimiter: row.delimiter, number: 0, names: Vec::new() })
    }

    pub(super) fn titles(&self) -> impl Iterator<Item = Row<'a>> {
        let rows = Rows::new(self.text, self.delimiter).map_while(Result::ok);
        rows.take_while(|row| row.number < self.number).filter(|row| !row.text.starts_with("sep="))
    }

    /// All rows below the header.
    pub(super) fn rows(&self) -> impl Iterator<Item = csv::Result<Row<'a>>> {
        Rows::new(self.text, self.delimiter)
            .skip_while(|row| row.as_ref().is_ok_and(|row| row.number <= self.number))
    }

    /// The rows below the header that have an address.
    pub(super) fn payments(&self) -> impl Iterator<Item = Row<'a>> {
        self.rows().map_while(Result::ok).filter(|row| row.fields().any(address::is_like))
    }

    pub(super) fn name(&self, at: usize) -> &str {
        self.names.get(at).map_or("", String::as_str)
    }
}

/// Whether a row has an address and a number. Either may still be wrong.
pub fn is_payment(fields: &[&str]) -> bool {
    fields.iter().any(|field| address::is_like(field) && !field.contains(SEPARATORS))
        && fields.iter().any(|field| amount::is_number(field))
}

/// Whether a numeric column with this header is a candidate for the amounts to pay.
pub fn is_amount_name(name: &str) -> bool {
    let is_other = || is_fee(name) || !indexes([name].into_iter(), ADDRESS).is_empty();
    amount_rank(name).is_some() || (units::says_kas(name) && !amount::is_number(name) && !is_other())
}

/// The indexes of the id column and the amount column, if these fields are the header of a list.
pub fn id_and_amount(fields: &[String]) -> Option<(Option<usize>, usize)> {
    let first = |ranks: &[&str]| indexes(fields.iter().map(String::as_str), ranks).first().copied();
    first(ADDRESS)?;
    Some((first(ID), first(AMOUNT)?))
}

fn possible_headers<'a>(text: &'a str, first_payment: &Row<'_>) -> Vec<Row<'a>> {
    let rows = Rows::new(text, first_payment.delimiter).map_while(Result::ok);
    let above = rows.take_while(|row| row.number < first_payment.number);
    // A row with a number may be a payment that lacks its address.
    let has_names = |row: &Row<'_>| has(row, ADDRESS) || !row.fields().any(amount::is_bare_number);
    let is_text = |row: &Row<'_>| row.filled().count() > 1 && !row.is_rule() && !address::is_in(row.text);
    above.filter(|row| is_text(row) && has_names(row)).collect()
}

/// Whether only blanks stand between a whole address and a number. An address may have a stray blank inside it.
fn has_blank_separator(line: &str) -> bool {
    let is_address = |word: &str| {
        let is_whole =
            word.rsplit(':').next().is_some_and(|payload| payload.len() >= address::SHORTEST_PAYLOAD);
        is_whole && address::is_like(word) && !word.contains(SEPARATORS)
    };
    let is_amount = |word: &str| word.starts_with(char::is_numeric) && word.ends_with(char::is_alphanumeric);
    let words = Vec::from_iter(line.split(' ').filter(|word| !word.is_empty()));
    words.windows(2).any(|pair| {
        (is_address(pair[0]) && is_amount(pair[1])) || (is_amount(pair[0]) && is_address(pair[1]))
    })
}

fn has(row: &Row<'_>, ranks: &[&str]) -> bool {
    !indexes(row.fields(), ranks).is_empty()
}
