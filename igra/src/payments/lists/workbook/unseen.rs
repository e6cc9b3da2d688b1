//! Finds the cells in which a person sees something else than the stored value.

use std::{collections::HashSet, ops::RangeInclusive};

use anyhow::{Result, bail};
use calamine::Style;
use igra_lists::table::column_letters;
use quick_xml::events::{BytesStart, Event};

use super::xml::{attribute, position};

const ALL: RangeInclusive<u32> = 0..=u32::MAX;

/// Such cells of one sheet. Rows and columns are counted from 0.
#[derive(Default)]
pub struct Unseen {
    areas: Vec<Area>,
    /// The first row with a formula that has no result.
    uncalculated: Option<u32>,
    /// Comments and check boxes lie on top of the cells.
    pub has_comments: bool,
}

/// Follows the XML of a sheet, or that of the shared strings.
#[derive(Default)]
pub struct XmlScanner {
    pub unseen: Unseen,
    /// The index of the last row, cell and shared string that has begun.
    row: Option<u32>,
    column: Option<u32>,
    string: Option<usize>,
    cell_type: String,
    is_in_cell: bool,
    is_in_value: bool,
    lacks_result: bool,
}

struct Area {
    rows: RangeInclusive<u32>,
    columns: RangeInclusive<u32>,
    cause: Cause,
}

enum Cause {
    HiddenRow,
    HiddenColumn,
    HiddenByFormat,
    Struck,
    Merged,
}

impl Unseen {
    pub fn add_style(&mut self, row: u32, column: u32, style: Option<&Style>) {
        let Some(Style { font, number_format, .. }) = style else { return };
        if font.as_ref().is_some_and(|font| font.has_strikethrough()) {
            self.add(row..=row, column..=column, Cause::Struck);
        } else if number_format.as_ref().is_some_and(|format| format.format_code.starts_with(';')) {
            self.add(row..=row, column..=column, Cause::HiddenByFormat);
        }
    }

    pub fn check_formulas(&self) -> Result<()> {
        let Some(row) = self.uncalculated else { return Ok(()) };
        bail!(
            "row {} has a formula without a result: open the workbook in a spreadsheet, and save it",
            row.saturating_add(1)
        )
    }

    /// Fails for such a cell in one of these sorted rows. `role` is what the column has, such as "amount".
    pub fn check(&self, role: &str, column: u32, rows: &[u32]) -> Result<()> {
        let mut areas = self.areas.iter().filter(|area| area.columns.contains(&column));
        let found = areas.find_map(|area| {
            let row = rows.get(rows.partition_point(|row| row < area.rows.start()))?;
            area.rows.contains(row).then_some((row + 1, &area.cause))
        });
        let Some((row, cause)) = found else { return Ok(()) };
        let column = column_letters(column as usize);
        let cell = format!("the {role} in {column}{row}");
        match cause {
            Cause::HiddenRow => bail!(
                "row {row} is hidden or filtered out. Show all rows, and delete those that must not be paid"
            ),
            Cause::HiddenColumn if matches!(role, "address" | "amount") => bail!(
                "{cell} is in a hidden column. Choose a visible column with --{role}-column NAME, or show \
                 column {column} if that is the one to pay"
            ),
            Cause::HiddenColumn => bail!("{cell} is in a hidden column: show column {column}"),
            Cause::HiddenByFormat => bail!("{cell} is hidden by its format: give it a plain format"),
            Cause::Struck => bail!(
                "{cell} is struck through. Delete the row if it must not be paid, or else remove the strikethrough"
            ),
            Cause::Merged => {
                bail!("{cell} is hidden under a merged cell: unmerge the cells, and check their values")
            }
        }
    }

    fn add(&mut self, rows: RangeInclusive<u32>, columns: RangeInclusive<u32>, cause: Cause) {
        self.areas.push(Area { rows, columns, cause });
    }
}

impl XmlScanner {
    /// `struck` has the indexes of the shared strings that are struck through.
    pub fn read(&mut self, event: &Event<'_>, struck: &mut HashSet<usize>) {
        match event {
            Event::Start(tag) => self.start(tag, struck),
            Event::Text(text) if self.is_in_value => {
                self.lacks_result = false;
                if self.cell_type == "s" && text.trim().parse().is_ok_and(|at| struck.contains(&at)) {
                    self.strike_cell();
                }
            }
            Event::End(tag) if tag.local_name().into_inner() == "c" => {
                self.is_in_cell = false;
                self.unseen.uncalculated =
                    self.unseen.uncalculated.or(self.row.filter(|_| self.lacks_result));
            }
            Event::End(_) => self.is_in_value = false,
            _ => {}
        }
    }

    fn start(&mut self, tag: &BytesStart<'_>, struck: &mut HashSet<usize>) {
        let place = |name: &str| attribute(tag, name).parse::<u32>().ok()?.checked_sub(1);
        let next = |last: Option<u32>| last.map_or(0, |last| last.saturating_add(1));
        let is_hidden = |size: &str| {
            matches!(attribute(tag, "hidden").as_str(), "1" | "true")
                || attribute(tag, size).parse().is_ok_and(|size: f64| size < 1.0)
        };
        match tag.local_name().into_inner() {
            "col" if is_hidden("width") => {
                self.unseen.add(
                    ALL,
                    place("min").unwrap_or(0)..=place("max").unwrap_or(u32::MAX),
                    Cause::HiddenColumn,
                );
            }
            "row" => {
                let row = place("r").unwrap_or(next(self.row));
                (self.row, self.column) = (Some(row), None);
                if is_hidden("ht") {
                    self.unseen.add(row..=row, ALL, Cause::HiddenRow);
                }
            }
            "c" => {
                self.column =
                    Some(position(&attribute(tag, "r")).map_or(next(self.column), |(_, column)| column));
                (self.cell_type, self.is_in_cell, self.lacks_result) = (attribute(tag, "t"), true, false);
            }
            "f" => self.lacks_result = true,
            // An empty text is a result too.
            "v" | "t" => {
                (self.is_in_value, self.lacks_result) = (true, self.lacks_result && self.cell_type != "str")
            }
            "si" => self.string = Some(self.string.map_or(0, |last| last + 1)),
            "strike" if matches!(attribute(tag, "val").as_str(), "0" | "false") => {}
            "strike" if self.is_in_cell => self.strike_cell(),
            "strike" => struck.extend(self.string),
            "legacyDrawing" => self.unseen.has_comments = true,
            "mergeCell" => {
                let corners = Vec::from_iter(attribute(tag, "ref").split(':').filter_map(position));
                // Only the first cell of the range is shown.
                if let [(top, left), (bottom, right)] = corners[..] {
                    self.unseen.add(top..=top, left + 1..=right, Cause::Merged);
                    self.unseen.add(top + 1..=bottom, left..=right, Cause::Merged);
                }
            }
            _ => {}
        }
    }

    fn strike_cell(&mut self) {
        if let (Some(row), Some(column)) = (self.row, self.column) {
            self.unseen.add(row..=row, column..=column, Cause::Struck);
        }
    }
}
