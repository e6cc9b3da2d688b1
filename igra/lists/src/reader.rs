//! Turns the rows of a list into payment requests.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use igra_config::text;
use igra_group::{Network, Sompi};

use super::{
    Amount, Columns, DecimalMark, Line, Options, address, amount, column_names, encoding, head::Head, ids,
    quoted, table::Row, units,
};
use igra_events::Request;

pub(super) struct Reader<'a> {
    columns: Columns,
    head: &'a Head<'a>,
    /// The indexes of the currency columns, from left to right.
    currencies: Vec<usize>,
    /// Whether a comma may have split an amount into two fields.
    may_be_split: bool,
    /// Whether every payment is as wide as the header, and has a number or nothing in the column after the amount.
    has_numbers_next: bool,
    source: &'a str,
    network: Network,
    options: &'a Options,
    /// The decimal marks of the amounts that have only one reading.
    marks: BTreeSet<DecimalMark>,
    /// The amounts like 1.250, by line. Their mark may separate thousands.
    doubtful: BTreeMap<usize, (DecimalMark, Sompi)>,
    /// How often each address has occurred in a list without ids, by the address's hash.
    addresses: HashMap<[u8; 32], usize>,
}

impl<'a> Reader<'a> {
    pub(super) fn new(
        head: &'a Head<'a>,
        columns: Columns,
        source: &'a str,
        network: Network,
        options: &'a Options,
    ) -> Self {
        let currencies = columns.unused().filter(|at| units::is_currency_column(head.name(*at))).collect();
        let (marks, doubtful, addresses) = Default::default();
        // A comma that splits an amount would also shift an address on its right.
        let may_be_split = head.delimiter == b','
            && options.decimal_mark != Some(DecimalMark::Point)
            && columns.address < columns.amount;
        let next = columns.amount + 1;
        let is_numeric = |row: Row<'_>| {
            row.width() == head.names.len()
                && (row.field(next).is_empty() || amount::is_number(row.field(next)))
        };
        let has_numbers_next = may_be_split
            && next < columns.width
            && Some(next) != columns.memo
            && !column_names::is_text(head.name(next))
            && head.payments().all(is_numeric);
        Self {
            columns,
            head,
            currencies,
            may_be_split,
            has_numbers_next,
            source,
            network,
            options,
            marks,
            doubtful,
            addresses,
        }
    }

    /// The names of the columns that have no effect.
    pub(super) fn ignored(&self) -> Vec<String> {
        let name = |at: usize| match self.head.name(at) {
            "" => format!("number {}", at + 1),
            name => name.to_owned(),
        };
        self.columns.unused().filter(|at| self.currencies.binary_search(at).is_err()).map(name).collect()
    }

    pub(super) fn request(&mut self, row: &Row<'_>) -> Result<Request, String> {
        encoding::check_row(self.head, &self.columns, row)?;
        self.check_shape(row)?;
        if row.field(self.columns.address).is_empty() {
            return Err(
                "the address is missing. If the line is a heading or a subtotal, remove it".to_owned()
            );
        }
        let recipient = address(row.field(self.columns.address), self.network)?;
        let amount = self.amount(row)?;
        let id = match self.columns.id {
            Some(at) => match (row.field(at).trim_matches(text::is_invisible), &self.options.name) {
                (id, Some(name)) if !id.is_empty() => ids::scope_of(name) + id,
                (id, _) => id.to_owned(),
            },
            None => self.id_for(&recipient),
        };
        let memo = self.columns.memo.map_or("", |memo| row.field(memo)).to_owned();
        let request = Request { source: self.source.to_owned(), id, recipient, amount, deadline: None, memo };
        request.check_all_but_recipient().map_err(|error| match error.field.as_deref() {
            Some("id") if request.id.is_empty() => "the id is missing".to_owned(),
            Some("id") if self.columns.id.is_none() => {
                format!("the name of the list is too long, or has spaces or special characters: {error}")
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
        if row.text.contains('"') && row.fields().enumerate().any(is_open) {
            return Err("a quote (\") opens in this line and does not close in it. Close it, or remove the line break".to_owned());
        }
        let count = row.width();
        // A note beside the table is below an empty header field, or follows an empty column.
        let may_have_note =
            count <= self.head.names.len() || (self.head.number > 0 && row.field(width).is_empty());
        if !may_have_note && row.fields().skip(width).any(|field| !field.is_empty()) {
            return Err(match self.head.number {
                0 => "the line has more fields than an address and an amount: add a header line that names them",
                _ => "the line has more fields than the header: is there a comma in an amount or a memo?",
            }
            .to_owned());
        }
        let next = Some(row.field(amount + 1))
            .filter(|next| !next.is_empty() && self.head.name(amount + 1).is_empty());
        if let Some(next) = next.filter(|next| amount::is_bare_number(next) || units::is_other_unit(next)) {
            return Err(format!(
                "{} follows the amount, in a column without a header: name or remove that column",
                quoted(next)
            ));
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
        self.check_currency(row)?;
        if let Some(next) = self.split_digits(row) {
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

    fn check_currency(&self, row: &Row<'_>) -> Result<(), String> {
        // A short row in a wide table costs only as much as its own fields.
        let mut places = self.currencies.iter().zip(row.fields()).map(|(at, _)| *at);
        let Some(at) = places.find(|at| !units::allows_kas(row.field(*at), self.network)) else {
            return Ok(());
        };
        Err(format!(
            "{} in the column {} suggests another currency, but amounts are KAS. Remove the line, or remove the \
             column if all amounts are KAS",
            quoted(row.field(at)),
            quoted(self.head.name(at))
        ))
    }

    /// The field after the amount, if it may be the amount's own digits after a comma.
    fn split_digits<'r>(&self, row: &'r Row<'_>) -> Option<&'r str> {
        let Columns { id, amount, memo, .. } = self.columns;
        let (whole, next, after_next) = (row.field(amount), row.field(amount + 1), row.field(amount + 2));
        // A row with a split amount fits the header only if it omits its last field, and its numbers move right.
        let may_have_spilled = memo.is_some_and(|memo| memo > amount) && amount::is_number(after_next);
        let is_explained = self.has_numbers_next && !may_have_spilled;
        let is_last_id = id == Some(amount + 1) && after_next.is_empty();
        if !self.may_be_split || is_explained || is_last_id || !amount::is_digits(whole) {
            return None;
        }
        let number = amount::without_unit(next);
        let looks_torn = number.splitn(2, '.').all(amount::is_digits)
            && amount::is_bare_number(&format!("{whole},{number}"));
        (looks_torn && row.text.contains(&format!("{whole},{next}"))).then_some(next)
    }

    pub(super) fn id_for(&mut self, recipient: &str) -> String {
        let hash = ids::hash_of(recipient);
        let count = self.addresses.entry(hash).or_default();
        *count += 1;
        ids::derived(self.options.name.as_deref().unwrap_or_default(), &hash, *count)
    }

    /// Rejects ambiguous amounts. 1.250 is 1.25 KAS only if other amounts show that the decimal mark is the point.
    pub(super) fn reject_ambiguous(&self, lines: &mut [Line]) {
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
