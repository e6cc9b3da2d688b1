//! Writes a statement's rows as an Excel workbook with typed cells. The rows wait in temporary files, not in memory.

use std::io::Write;

use anyhow::{Context, Result};
use igra_config::text::{plural, visible};
use igra_group::Sompi;
use rust_xlsxwriter::{ExcelDateTime, Format, FormatAlign, Workbook};

use super::rows::{COLUMNS, StatementCell, StatementRow};
use crate::terminal::time;

/// The rows that a sheet holds, including its header.
const SHEET_ROWS: u32 = 1_048_576;
/// The significant digits that a spreadsheet keeps of a number.
const DIGITS: usize = 15;

pub struct Sheets {
    workbook: Workbook,
    sheet_rows: u32,
    sheets: usize,
    /// The first free row of the last sheet.
    row: u32,
    /// The amounts that are text, because a number would be rounded.
    long_amounts: usize,
    time: Format,
    amount: Format,
    long_amount: Format,
    text: Format,
}

impl Sheets {
    pub fn new() -> Self {
        // The text format keeps a cell from becoming a number or a formula when someone edits it.
        let text = Format::new().set_num_format("@");
        Self {
            workbook: Workbook::new(),
            sheet_rows: SHEET_ROWS,
            sheets: 0,
            row: 0,
            long_amounts: 0,
            time: Format::new().set_num_format(r#"yyyy-mm-dd hh:mm:ss" UTC""#).set_align(FormatAlign::Left),
            amount: Format::new().set_num_format("#,##0.00000000"),
            long_amount: text.clone().set_align(FormatAlign::Right),
            text,
        }
    }

    pub fn add(&mut self, cells: StatementRow) -> Result<()> {
        if self.sheets == 0 || self.row == self.sheet_rows {
            self.add_sheet()?;
        }
        let (sheet, row) = (self.workbook.worksheet_from_index(self.sheets - 1)?, self.row);
        for (column, cell) in (0..).zip(cells) {
            match cell {
                StatementCell::Empty => continue,
                StatementCell::Time(seconds) => {
                    let date = ExcelDateTime::from_timestamp(time(seconds).as_second())?;
                    sheet.write_datetime_with_format(row, column, date, &self.time)?
                }
                StatementCell::Amount(amount) => match exact_kas(amount) {
                    Some(kas) => sheet.write_number_with_format(row, column, kas, &self.amount)?,
                    None => {
                        self.long_amounts += 1;
                        sheet.write_string_with_format(row, column, amount.to_kas(), &self.long_amount)?
                    }
                },
                StatementCell::Text(text) => {
                    sheet.write_string_with_format(row, column, visible(&text), &self.text)?
                }
            };
        }
        self.row += 1;
        Ok(())
    }

    /// Returns the warnings for a person who computes with the workbook.
    pub fn save(mut self, out: impl Write + Send) -> Result<Vec<String>> {
        self.workbook.save_to_writer(out)?;
        let mut warnings = Vec::new();
        if self.sheets > 1 {
            warnings.push(format!("the statement has too many rows for one sheet: it fills {}", self.sheets));
        }
        if self.long_amounts > 0 {
            warnings.push(format!(
                "{} more than the {DIGITS} digits that a spreadsheet keeps of a number. Such a cell is text, \
                 and SUM skips it: for exact totals, use --output json",
                plural(self.long_amounts, "amount has", "amounts have")
            ));
        }
        Ok(warnings)
    }

    fn add_sheet(&mut self) -> Result<()> {
        let sheet = self
            .workbook
            .add_worksheet_with_constant_memory()
            .context("could not create a temporary file: set TMPDIR to a directory that you can write to")?;
        (self.sheets, self.row) = (self.sheets + 1, 1);
        let name =
            if self.sheets == 1 { "Statement".to_owned() } else { format!("Statement {}", self.sheets) };
        sheet.set_name(name)?.set_freeze_panes(1, 0)?;
        let bold = Format::new().set_bold();
        for (column, (name, width)) in (0..).zip(COLUMNS) {
            sheet.set_column_width(column, width)?.write_string_with_format(0, column, name, &bold)?;
        }
        Ok(())
    }
}

/// None if a spreadsheet would round the amount.
fn exact_kas(amount: Sompi) -> Option<f64> {
    let digits = amount.0.to_string().trim_end_matches('0').len();
    amount.to_kas().parse().ok().filter(|_| digits <= DIGITS)
}

#[cfg(test)]
mod tests {
    use std::io::{Cursor, read_to_string};

    use calamine::{Data, Reader, Xlsx};

    use super::*;
    use crate::commands::show::statement::rows;

    fn of_period(at: u64, kind: &str, balance: Option<Sompi>, memo: &str) -> StatementRow {
        rows::of_period(at, kind, balance, memo, "")
    }

    const BALANCE: usize = 4;
    const MEMO: usize = 8;

    #[test]
    fn an_amount_is_a_number_unless_that_would_round_it() {
        let amounts = [0, 1, 999_999_999_999_999, 2_000_000_000_050_000_000, 1_000_000_000_000_001, u64::MAX];

        let (file, warnings) =
            saved(Sheets::new(), amounts.map(|sompi| of_period(0, "", Some(Sompi(sompi)), "")));

        let numbers = [0.0, 0.000_000_01, 9_999_999.999_999_99, 20_000_000_000.5].map(Data::Float);
        let texts = ["10000000.00000001", "184467440737.09551615"].map(text);
        assert_eq!(column(&file, "Statement", BALANCE)[1..], [&numbers[..], &texts[..]].concat());
        assert!(warnings.len() == 1 && warnings[0].starts_with("2 amounts have more"), "{warnings:?}");
    }

    #[test]
    fn users_text_stays_text() {
        let memos = ["Müller 👩", "12345678901234567890", "007", "=1+1", "{=A1}", "TRUE", " <b>&", "_x0041_"];

        let (file, warnings) = saved(Sheets::new(), memos.map(|memo| of_period(0, "", None, memo)));

        assert_eq!(column(&file, "Statement", MEMO)[1..], memos.map(text));
        assert!(!xml(&file).contains("<f") && warnings.is_empty());
    }

    #[test]
    fn control_characters_are_shown_by_their_codes() {
        let (file, _) = saved(Sheets::new(), [of_period(0, "", None, "a\0\u{1b}\n\u{202e}b")]);

        assert_eq!(column(&file, "Statement", MEMO)[1], text(r"a\0\u{1b}\n\u{202e}b"));
    }

    #[test]
    fn a_time_is_a_date_below_a_frozen_header() {
        let (file, _) = saved(Sheets::new(), [1_796_061_600, u64::MAX].map(|at| of_period(at, "", None, "")));

        let times = column(&file, "Statement", 0);
        let [_, Data::DateTime(usual), Data::DateTime(latest)] = &times[..] else { panic!("{times:?}") };
        assert_eq!(usual.to_ymd_hms_milli(), (2026, 11, 30, 18, 0, 0, 0));
        assert!(latest.as_f64() > usual.as_f64());
        assert!(xml(&file).contains(r#"state="frozen""#));
    }

    #[test]
    fn rows_that_a_sheet_cannot_hold_continue_on_the_next() {
        let sheets = Sheets { sheet_rows: 3, ..Sheets::new() };

        let (file, warnings) = saved(sheets, ["a", "b", "c", "d"].map(|memo| of_period(0, "", None, memo)));

        assert_eq!(column(&file, "Statement", MEMO), ["memo", "a", "b"].map(text));
        assert_eq!(column(&file, "Statement 2", MEMO), ["memo", "c", "d"].map(text));
        assert_eq!(warnings, ["the statement has too many rows for one sheet: it fills 2"]);
    }

    fn saved(mut sheets: Sheets, rows: impl IntoIterator<Item = StatementRow>) -> (Vec<u8>, Vec<String>) {
        rows.into_iter().for_each(|row| sheets.add(row).unwrap());
        let mut file = Vec::new();
        let warnings = sheets.save(&mut file).unwrap();
        (file, warnings)
    }

    fn column(file: &[u8], sheet: &str, column: usize) -> Vec<Data> {
        let cells = Xlsx::new(Cursor::new(file)).unwrap().worksheet_range(sheet).unwrap();
        cells.rows().map(|row| row[column].clone()).collect()
    }

    fn xml(file: &[u8]) -> String {
        let mut archive = zip::ZipArchive::new(Cursor::new(file)).unwrap();
        read_to_string(archive.by_name("xl/worksheets/sheet1.xml").unwrap()).unwrap()
    }

    fn text(text: &str) -> Data {
        Data::String(text.to_owned())
    }
}
