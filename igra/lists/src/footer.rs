//! Checks the totals and counts below the last payment, and distinguishes remarks from payments without an address.

use igra_config::text::REPLACEMENT;
use igra_group::Sompi;

use super::{
    Amount, Columns, DecimalMark, Line, amount, column_names::is_fee, encoding::SAVE, quoted, table::Row,
    units, words,
};

/// The label of a total has one of these words.
const TOTALS: &str = "total totals totale totales totaal totalt subtotal grand grandtotal sum suma summa summe somme soma \
    gesamt gesamtsumme gesamtbetrag gesamtergebnis ergebnis razem celkem összesen yhteensä toplam \
    jumlah tổng итог итого всего 合计 合計 总计 汇总 集計 합계";
/// The label of the number of payments has one of these words.
const COUNTS: &str = "count rows lines records entries items payments payouts recipients transfers transactions \
    withdrawals anzahl zahlungen pagos paiements";

/// Removes the footer from `lines`, and returns a note about each removed line. `rows` belong to the last `lines`.
pub(super) fn remove(
    rows: &[Row<'_>],
    lines: &mut Vec<Line>,
    columns: Columns,
    says_kas: bool,
) -> Vec<String> {
    let (count, mut notes) = (lines.len() - rows.len(), Vec::new());
    if count == 0 || rows.is_empty() {
        return notes;
    }
    let below = lines.split_off(count);
    let amounts = lines.iter().map(|line| Some(line.request.as_ref().ok()?.amount));
    let sum = amounts.collect::<Option<Vec<_>>>().and_then(Sompi::checked_sum);
    let last_id = lines[count - 1].request.as_ref().map(|request| request.id.clone()).unwrap_or_default();
    let footer = Footer { columns, count, sum, last_id };
    for (row, line) in rows.iter().zip(below) {
        let text = row.joined(" ");
        let unit = match says_kas {
            _ if text.contains(REPLACEMENT) => {
                Err(format!("the line cannot be read, because the file {SAVE}"))
            }
            true => Ok(()),
            false => units::check_text(&text),
        };
        match unit.and_then(|()| footer.meaning(row)) {
            Ok(Meaning::Total) => notes.push(format!(
                "line {} is the total of the other lines, and is not paid: {}",
                line.number,
                quoted(&text)
            )),
            Ok(Meaning::Remark) => {
                notes.push(format!("line {} is a footer, and is ignored: {}", line.number, quoted(&text)))
            }
            Ok(Meaning::Payment) => lines.push(line),
            Err(problem) => lines.push(Line { number: line.number, request: Err(problem) }),
        }
    }
    notes
}

/// The facts with which a footer must agree.
struct Footer {
    columns: Columns,
    count: usize,
    /// `None` if a payment has an error.
    sum: Option<Sompi>,
    last_id: String,
}

enum Meaning {
    Total,
    Remark,
    /// The row may be an incomplete payment, so it keeps its error.
    Payment,
}

impl Footer {
    fn meaning(&self, row: &Row<'_>) -> Result<Meaning, String> {
        let (text, amount) = (row.joined(", "), row.field(self.columns.amount));
        let is_total = words::has(&text, TOTALS) && !text.split(char::is_numeric).next().is_some_and(is_fee);
        let mut counts = stated_counts(&text);
        // The total row of a spreadsheet's table counts the fields of a text column.
        counts.extend(
            Some(row.field(self.columns.address)).filter(|field| is_total && amount::is_digits(field)),
        );
        let mut numbers = match amount::is_number(amount) {
            true => vec![amount],
            false if is_total => numbers_in(row),
            false => Vec::new(),
        };
        // Another line's error rejects the list anyway, and the footer may be right once that line is corrected.
        let Some(sum) = self.sum else {
            return Ok(if is_total || numbers.is_empty() { Meaning::Remark } else { Meaning::Payment });
        };
        // "Total payments" can be a count or a sum.
        let is_right = |count: &str| {
            count.replace([',', '.'], "").parse() == Ok(self.count) || (is_total && self.is_sum(count))
        };
        if let Some(wrong) = counts.iter().find(|count| !is_right(count)) {
            return Err(format!(
                "the footer counts {wrong} payments, but the list has {}: add the missing lines, or correct the footer",
                self.count
            ));
        }
        // A payment's amount may equal the sum by chance, so a row whose id resembles the others is not a total.
        let has_label = self.columns.id.is_some_and(|at| !row.field(at).is_empty()) && !self.has_id(row);
        let is_alone = self.count > 1 && row.filled().count() == 1 + usize::from(has_label);
        let may_be_total = words::has(&text, TOTALS) || !counts.is_empty() || is_alone;
        if may_be_total && numbers.iter().any(|number| self.is_sum(number)) {
            return Ok(Meaning::Total);
        }
        numbers.retain(|number| !counts.contains(number));
        let is_unused = row.field(self.columns.address).is_empty() && row.width() > self.columns.amount;
        let is_cut = row
            .field(self.columns.address)
            .split_once(':')
            .is_some_and(|(start, _)| start.starts_with("kaspa"));
        match numbers.first() {
            Some(number) if is_total => {
                Err(format!("the total is {}, but the lines add up to {sum}", quoted(number)))
            }
            Some(number) if !amount::is_zero(number) => Ok(Meaning::Payment),
            _ if is_cut || (self.has_id(row) && !(is_unused && amount::is_zero(amount))) => {
                Ok(Meaning::Payment)
            }
            _ => Ok(Meaning::Remark),
        }
    }

    /// Whether the row has an id with the same pattern as the last payment's id.
    fn has_id(&self, row: &Row<'_>) -> bool {
        let id = self.columns.id.map_or("", |at| row.field(at));
        let shape = |id: &str| {
            let mut kinds =
                Vec::from_iter(id.chars().map(|it| (it.is_lowercase(), it.is_uppercase(), it.is_numeric())));
            kinds.dedup();
            kinds
        };
        !id.is_empty()
            && !words::is_among(id, "end eof")
            && (shape(id) == shape(&self.last_id) || self.last_id.starts_with(id))
    }

    fn is_sum(&self, text: &str) -> bool {
        [DecimalMark::Point, DecimalMark::Comma]
            .into_iter()
            .any(|mark| Amount::read(text, Some(mark)).is_ok_and(|total| Some(total.sompi) == self.sum))
    }
}

/// The numbers in "Payments: 5" and "Total (5 rows)", but not those in "Week 5 payouts" or "Payouts 2027".
fn stated_counts(text: &str) -> Vec<&str> {
    let parts =
        Vec::from_iter(text.split_inclusive([' ', ':', '=']).map(str::trim).filter(|part| !part.is_empty()));
    let names_count = words::has(text, "number count");
    let is_stated = |at: &usize| {
        let (before, after) =
            (at.checked_sub(1).map_or("", |at| parts[at]), parts.get(at + 1).copied().unwrap_or_default());
        let starts = !before.ends_with(char::is_alphanumeric)
            || parts[*at].starts_with('(')
            || words::has(before, TOTALS);
        let ends = !parts[*at].ends_with(char::is_numeric) || !after.starts_with(char::is_alphanumeric);
        let label = parts[..*at].iter().rev().take(2).find(|part| part.contains(char::is_alphanumeric));
        match ends {
            true => {
                (starts || names_count || (after.is_empty() && words::has(parts[0], TOTALS)))
                    && label.is_some_and(|label| words::has(label, COUNTS))
            }
            false => starts && words::has(after, COUNTS),
        }
    };
    let is_whole = |at: &usize| {
        let mut groups = bare(parts[*at]).split([',', '.']).enumerate();
        groups.all(|(place, group)| amount::is_digits(group) && (place == 0 || group.len() == 3))
    };
    (0..parts.len().min(100)).filter(is_whole).filter(is_stated).map(|at| bare(parts[at])).collect()
}

fn numbers_in<'r>(row: &'r Row<'_>) -> Vec<&'r str> {
    // A number can have blanks in it.
    let ends = row.fields().map(|field| field.trim_start_matches(|letter: char| !letter.is_ascii_digit()));
    let words = row.fields().flat_map(str::split_whitespace).map(bare);
    ends.chain(words).filter(|number| amount::is_bare_number(number)).collect()
}

fn bare(word: &str) -> &str {
    word.trim_matches(|letter: char| letter.is_ascii_punctuation())
}
