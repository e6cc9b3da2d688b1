//! Tells the totals and remarks below the last payment from payments that lack their address.

use igra_group::Sompi;

use super::{Amount, DecimalMark, Line, head::Columns, quoted, table::Row, units, words::is_among};

/// The most rows of a footer.
pub(super) const MAX_ROWS: usize = 50;

/// The label of a total begins with one of these.
const TOTALS: &str = "total sum grand subtotal gesamt somme soma totaal итого 合计 合計";
/// The label of the number of payments has one of these words.
const COUNTS: &str = "count rows lines records payments payouts recipients transfers transactions";
const REMARKS: &str = "end eof generated printed exported";

/// Removes the lines of the footer, and returns a note about each. `rows` are those of the last `lines`.
pub(super) fn take(
    rows: &[Row<'_>],
    lines: &mut Vec<Line>,
    columns: Columns,
    mark: Option<DecimalMark>,
) -> Vec<String> {
    let (count, mut notes) = (lines.len() - rows.len(), Vec::new());
    if count == 0 || rows.is_empty() {
        return notes;
    }
    let below = lines.split_off(count);
    let amounts = lines.iter().map(|line| Some(line.request.as_ref().ok()?.amount));
    let sum = amounts.collect::<Option<Vec<_>>>().and_then(Sompi::checked_sum);
    let footer = Footer { columns, mark, count, sum };
    for (row, line) in rows.iter().zip(below) {
        match footer.meaning(row) {
            Ok(Some(meaning)) => notes.push(format!("line {} is {meaning}", line.number)),
            Ok(None) => lines.push(line),
            Err(problem) => lines.push(Line { number: line.number, request: Err(problem) }),
        }
    }
    notes
}

/// The facts with which a footer must agree.
struct Footer {
    columns: Columns,
    mark: Option<DecimalMark>,
    count: usize,
    /// `None` if a payment has an error.
    sum: Option<Sompi>,
}

impl Footer {
    /// `None` if the row may be a payment.
    fn meaning(&self, row: &Row<'_>) -> Result<Option<String>, String> {
        let fields = Vec::from_iter(row.fields().filter(|field| !field.is_empty()));
        let text = fields.join(" ");
        let left_out = |remark: &str, meaning: String| match self.columns.says_kas {
            true => Ok(Some(meaning)),
            false => units::check_text(remark).map(|()| Some(meaning)),
        };
        let amount = row.field(self.columns.amount);
        let number = match amount {
            "" => text.trim_start_matches(|letter: char| !letter.is_ascii_digit()),
            amount => amount,
        };
        let words = || text.split([' ', ':']);
        let is_count = number.parse() == Ok(self.count) && words().any(|word| is_among(word, COUNTS));
        let is_label = |field: &str| TOTALS.split(' ').any(|word| field.to_lowercase().starts_with(word));
        let is_total = !is_count && !number.is_empty() && row.fields().any(is_label);
        if (is_total || (text == amount && self.count > 1)) && self.is_sum(number) {
            let label = text.replacen(number, "", 1);
            return left_out(&label, "the total of the other lines, and is not paid".to_owned());
        }
        if let Some(sum) = self.sum.filter(|_| is_total) {
            return Err(format!("the total is {}, but the lines add up to {sum}", quoted(number)));
        }
        // A single word may be the id or the address of a payment that was cut off.
        let is_prose = fields.len() == 1 && amount.is_empty() && text.contains(' ');
        let is_remark = words().next().is_some_and(|word| is_among(word, REMARKS))
            && !amount.contains(|letter: char| letter.is_ascii_digit());
        let is_footer = is_count || is_prose || is_remark || !text.contains(char::is_alphanumeric);
        if !is_footer {
            return Ok(None);
        }
        let remark = if is_count { text.replacen(number, "", 1) } else { text.clone() };
        left_out(&remark, format!("a footer, and is ignored: {}", quoted(&text)))
    }

    fn is_sum(&self, text: &str) -> bool {
        [DecimalMark::Point, DecimalMark::Comma].into_iter().any(|mark| {
            Amount::read(text, self.mark.or(Some(mark))).is_ok_and(|total| Some(total.sompi) == self.sum)
        })
    }
}
