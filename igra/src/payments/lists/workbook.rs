//! Turns the list in an `.xlsx` workbook into CSV with a line for each row, so that it gets the checks of any other list.

mod archive;
mod cells;
mod format;
#[cfg(test)]
mod tests;

use std::io::Cursor;

use anyhow::{Context, Result, bail, ensure};
use calamine::{DataRef, Reader, SheetType, SheetVisible, Xlsx};
use igra_events::list::{ListError, MAX_BYTES, MAX_LINES, check_title, id_and_amount};

use self::archive::Unseen;

const MAX_SHEETS: usize = 64;
const MAX_COLUMNS: usize = 256;
const UNREADABLE: &str =
    "the file is damaged, or not an .xlsx workbook: save it as .xlsx or as \"CSV UTF-8\"";

/// The rows of one sheet that have been read.
#[derive(Default)]
struct Table {
    text: String,
    rows: usize,
    /// The places of the id and the amount, from the row on that shows the sheet to be a list.
    columns: Option<(Option<usize>, usize)>,
    /// The name of the amounts' column, if it has one.
    amount_name: String,
}

pub fn is_one(content: &[u8]) -> bool {
    content.starts_with(b"PK\x03\x04")
}

/// Returns the CSV, and the names of the sheets that are left out.
pub fn read(content: &[u8]) -> Result<(String, Vec<String>)> {
    let unseen = archive::inspect(content, MAX_BYTES)?;
    let mut workbook = Xlsx::new(Cursor::new(content)).context(UNREADABLE)?;
    let sheets = workbook.sheets_metadata().to_vec();
    ensure!(sheets.len() == unseen.len(), UNREADABLE);
    let (mut found, mut others) = (None::<(String, String)>, Vec::new());
    for (sheet, unseen) in sheets.into_iter().zip(unseen) {
        let name = sheet.name;
        let list = match sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet {
            true => list_in(&mut workbook, &name, &unseen).with_context(|| format!("the sheet {name:?}"))?,
            false => None,
        };
        let Some(text) = list else {
            others.push(name);
            continue;
        };
        if let Some((first, _)) = &found {
            bail!("the sheets {first:?} and {name:?} both have a list: hide or remove one of them");
        }
        found = Some((name, text));
    }
    let (_, text) =
        found.context("no visible sheet has a header row with the columns id, address, amount, memo")?;
    Ok((text, others))
}

/// Reads cell by cell, because the rectangle around two distant cells does not fit into memory.
fn list_in(workbook: &mut Xlsx<Cursor<&[u8]>>, name: &str, unseen: &Unseen) -> Result<Option<String>> {
    let mut reader = workbook.worksheet_cells_reader(name).context(UNREADABLE)?;
    let (mut table, mut fields, mut size) = (Table::default(), Vec::<String>::new(), 0);
    while let Some((cell, style)) = reader.next_cell_with_style_id().context(UNREADABLE)? {
        let ((row, column), value) = (cell.get_position(), cell.get_value());
        let (row, column) = (row as usize, column as usize);
        if *value == DataRef::Empty {
            continue;
        }
        ensure!(row < MAX_LINES, ListError::TooLong);
        ensure!(
            column < MAX_COLUMNS,
            "row {} has more than {MAX_COLUMNS} columns: remove the others",
            row + 1
        );
        while table.rows < row {
            table.add(&std::mem::take(&mut fields));
        }
        ensure!(row == table.rows && column >= fields.len(), UNREADABLE);
        // A list without names of columns begins with an address and a number.
        let is_address = |field: &String| field.to_lowercase().starts_with("kaspa") && field.contains(':');
        if column == 1
            && size == fields.concat().len()
            && fields.iter().any(is_address)
            && cells::is_number(value)
        {
            table.columns = Some((None, 1));
        }
        let format = reader.styles().get(style).and_then(|style| style.number_format.as_ref());
        let field = match table.columns {
            Some((_, amount)) if amount == column => cells::amount(value, format),
            Some((id, _)) if id == Some(column) => cells::id(value, format),
            _ => Ok(cells::text(value)),
        };
        let field = field.with_context(|| format!("row {}", row + 1))?;
        // Many cells can share one long text.
        size += field.len() + column - fields.len();
        ensure!(size <= MAX_BYTES, ListError::TooLong);
        fields.resize(column, String::new());
        fields.push(field);
    }
    table.add(&fields);
    if table.columns.is_none() {
        return Ok(None);
    }
    unseen.check()?;
    check_title(name, &table.amount_name).map_err(anyhow::Error::msg)?;
    Ok(Some(table.text))
}

impl Table {
    /// Between tabs, the reader of lists assumes no decimal mark.
    fn add(&mut self, fields: &[String]) {
        if self.columns.is_none() && !fields.is_empty() {
            self.columns = id_and_amount(fields);
            self.amount_name = self.columns.map(|(_, amount)| fields[amount].clone()).unwrap_or_default();
        }
        let quoted = |field: &String| match field.is_empty() {
            true => String::new(),
            false => format!("\"{}\"", field.replace('"', "\"\"").replace(['\r', '\n'], " ")),
        };
        self.text += &Vec::from_iter(fields.iter().map(quoted)).join("\t");
        self.text.push('\n');
        self.rows += 1;
    }
}
