//! Reads the cells of one sheet, and writes them as CSV with a line for each row.

use std::{io::Cursor, iter::repeat_n};

use anyhow::{Context, Result, ensure};
use calamine::{DataRef, Style, Xlsx};
use igra_lists::{
    Choice, Columns, ListError, MAX_BYTES, MAX_LINES, check_title, has_address, is_amount_name, is_payment,
};

use super::{UNREADABLE, cells, unseen::Unseen};

const MAX_COLUMNS: u32 = 256;
/// Every address is longer.
const LABEL_BYTES: usize = 60;
const MAX_TITLES: usize = 50;

pub struct Sheet {
    pub name: String,
    /// Those with a value, in reading order. The rectangle around two distant cells would not fit into memory.
    cells: Vec<SheetCell>,
    styles: Vec<Style>,
    pub unseen: Unseen,
}

struct SheetCell {
    row: u32,
    column: u32,
    text: String,
    number: Option<f64>,
    style: usize,
}

impl Sheet {
    pub fn read(workbook: &mut Xlsx<Cursor<&[u8]>>, name: &str, mut unseen: Unseen) -> Result<Self> {
        let mut reader = workbook.worksheet_cells_reader(name).context(UNREADABLE)?;
        let (mut cells, mut size) = (Vec::<SheetCell>::new(), 0);
        while let Some((cell, style)) = reader.next_cell_with_style_id().context(UNREADABLE)? {
            let ((row, column), text) = (cell.get_position(), cells::text(cell.get_value()));
            if text.is_empty() {
                continue;
            }
            // Many cells can share one long text.
            size += text.len();
            ensure!((row as usize) < MAX_LINES && size <= MAX_BYTES, ListError::TooLong);
            ensure!(cells.last().is_none_or(|last| (last.row, last.column) < (row, column)), UNREADABLE);
            unseen.add_style(row, column, reader.styles().get(style));
            let number = if let DataRef::Float(number) = cell.get_value() { Some(*number) } else { None };
            cells.push(SheetCell { row, column, text, number, style });
        }
        Ok(Self { name: name.to_owned(), cells, styles: reader.styles().to_vec(), unseen })
    }

    /// An address book and an empty template have none, but a list that lacks its amounts so far has.
    pub fn may_have_list(&self) -> bool {
        let address = self.cells.iter().find(|cell| has_address(&cell.text)).map(|cell| cell.column);
        let names_amounts = |cell: &SheetCell| Some(cell.column) != address && is_amount_name(&cell.text);
        let is_header = |row: &[SheetCell]| {
            row.len() > 1 && row.iter().all(|cell| cell.number.is_none()) && row.iter().any(names_amounts)
        };
        let may_have_address = address.is_some() || self.unseen.check_formulas().is_err();
        self.rows().any(has_payment) || (may_have_address && self.rows().take(MAX_TITLES).any(is_header))
    }

    pub fn into_list(mut self, choice: &Choice) -> Result<String> {
        self.unseen.check_formulas()?;
        let columns = Columns::find(&self.csv()?, choice)?;
        let body = self.cells.partition_point(|cell| (cell.row as usize) < columns.header_line);
        let is_its_header = |cell: &&SheetCell| {
            (cell.row as usize + 1, cell.column as usize) == (columns.header_line, columns.amount)
        };
        let amount_name = self.cells[..body].iter().find(is_its_header).map_or("", |cell| &cell.text);
        check_title(&self.name, amount_name).map_err(anyhow::Error::msg)?;
        self.check_visible(&columns)?;
        let last_payment = self
            .cells
            .iter()
            .rfind(|cell| cell.column as usize == columns.address && cell.text.len() > LABEL_BYTES)
            .map(|cell| cell.row);
        for cell in &mut self.cells[body..] {
            let (Some(number), column) = (cell.number, cell.column as usize) else { continue };
            let format = self.styles.get(cell.style).and_then(|style| style.number_format.as_ref());
            let place = || format!("row {}", cell.row + 1);
            if column == columns.amount {
                let digits = cells::amount(number, format).with_context(place)?;
                // Messages quote the footer.
                cell.text = if Some(cell.row) > last_payment { digits } else { cells::without_mark(digits) };
            } else if Some(column) == columns.id {
                cells::check_numeric_id(format).with_context(place)?;
            }
        }
        self.csv()
    }

    fn check_visible(&self, columns: &Columns) -> Result<()> {
        let has = |row: &[SheetCell], at: usize| row.iter().any(|cell| cell.column as usize == at);
        let payments = || {
            self.rows().filter(|row| row[0].row as usize >= columns.header_line && has(row, columns.address))
        };
        columns.used().try_for_each(|(role, at)| {
            let rows = Vec::from_iter(payments().filter(|row| has(row, at)).map(|row| row[0].row));
            self.unseen.check(role, at as u32, &rows)
        })
    }

    /// Between tabs, the reader of lists assumes no decimal mark. All rows are equally wide, as in a spreadsheet's export.
    fn csv(&self) -> Result<String> {
        let (last, row) = self.cells.iter().map(|cell| (cell.column, cell.row)).max().unwrap_or_default();
        ensure!(last < MAX_COLUMNS, "row {} has more than {MAX_COLUMNS} columns: remove the others", row + 1);
        let (mut text, mut line) = (String::new(), 0);
        for row in self.rows() {
            text.extend(repeat_n('\n', (row[0].row - line) as usize));
            line = row[0].row;
            let mut column = 0;
            for cell in row {
                text.extend(repeat_n('\t', (cell.column - column) as usize));
                column = cell.column;
                match cell.text.contains(['"', '\r', '\n']) {
                    true => {
                        text.extend(["\"", &cell.text.replace('"', "\"\"").replace(['\r', '\n'], " "), "\""])
                    }
                    false => text.extend(["\"", &cell.text, "\""]),
                }
            }
            text.extend(repeat_n('\t', (last - column) as usize));
            ensure!(text.len() < MAX_BYTES, ListError::TooLong);
        }
        Ok(text + "\n")
    }

    fn rows(&self) -> impl Iterator<Item = &[SheetCell]> {
        self.cells.chunk_by(|left, right| left.row == right.row)
    }
}

fn has_payment(row: &[SheetCell]) -> bool {
    is_payment(&Vec::from_iter(row.iter().map(|cell| cell.text.as_str())))
}
