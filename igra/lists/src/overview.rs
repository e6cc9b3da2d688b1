//! Summarizes the text that the reader does not interpret, so that a person can judge it before paying.

use super::{
    columns::Columns,
    head::Head,
    labels::label,
    quoted, shortened,
    table::{Row, column_letters},
};

const MAX_COLUMNS: usize = 256;
/// The most distinct values that are counted per column.
const MAX_VALUES: usize = 8;
/// The number of values shown for a column in which no value repeats.
const EXAMPLES: usize = 3;

#[derive(Default)]
pub(super) struct Overview {
    columns: Vec<Values>,
    rows: usize,
}

#[derive(Default)]
struct Values {
    counts: Vec<(String, usize)>,
    /// The fields that are not empty, including those without room in `counts`.
    filled: usize,
}

impl Overview {
    pub(super) fn add(&mut self, row: &Row<'_>, columns: &Columns) {
        self.rows += 1;
        let is_shown = |at| Some(at) != columns.id && at != columns.address && at != columns.amount;
        let width = row.width().min(MAX_COLUMNS);
        self.columns.resize_with(width.max(self.columns.len()), Values::default);
        for at in (0..width).filter(|at| is_shown(*at)) {
            self.columns[at].add(row.field(at));
        }
    }

    pub(super) fn lines(&self, head: &Head<'_>, columns: &Columns) -> Vec<String> {
        let titles = head.titles().map(|row| format!("Title: {}", quoted(&row.joined(" "))));
        let used =
            Vec::from_iter(columns.used().map(|(role, at)| format!("{role} from {}", label(head, at))));
        let others = self.columns.iter().enumerate().filter(|(_, values)| values.filled > 0);
        let others = others.map(|(at, values)| match head.name(at) {
            "" => format!("  column {}: {}", column_letters(at), values.summary(self.rows)),
            name => format!("  {}: {}", shortened(name, 40), values.summary(self.rows)),
        });
        let others = Vec::from_iter(others);
        let heading =
            others.first().map(|_| "Every line is paid in full, whatever these columns say:".to_owned());
        titles.chain([format!("Columns: {}", used.join(", "))]).chain(heading).chain(others).collect()
    }
}

impl Values {
    fn add(&mut self, field: &str) {
        if field.is_empty() {
            return;
        }
        self.filled += 1;
        match self.counts.iter().position(|(value, _)| value == field) {
            Some(at) => self.counts[at].1 += 1,
            None if self.counts.len() < MAX_VALUES => self.counts.push((field.to_owned(), 1)),
            None => {}
        }
    }

    fn summary(&self, rows: usize) -> String {
        let repeats = self.filled < rows || self.counts.iter().any(|(_, count)| *count > 1);
        let shown =
            self.counts.iter().take(if repeats || rows <= MAX_VALUES { MAX_VALUES } else { EXAMPLES });
        let mut parts = Vec::from_iter(shown.clone().map(|(value, count)| match shortened(value, 40) {
            value if !repeats => value,
            value if !value.chars().all(char::is_alphabetic) => format!("{value} ({count}×)"),
            value => format!("{value} {count}"),
        }));
        let more = self.filled - shown.map(|(_, count)| count).sum::<usize>();
        parts.extend((self.filled < rows).then(|| format!("(empty) {}", rows - self.filled)));
        parts.extend((more > 0).then(|| format!("and {more} more")));
        parts.join(", ")
    }
}
