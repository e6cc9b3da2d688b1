//! Finds the list in an `.xlsx` workbook, and turns it into CSV, so that it gets the checks of any other list.

mod archive;
mod cells;
mod format;
mod sheet;
#[cfg(test)]
mod tests;
mod unseen;
mod xml;

use std::io::Cursor;

use anyhow::{Context, Result, bail, ensure};
use calamine::{Reader, SheetType, SheetVisible, Xlsx};
use igra_lists::{Choice, MAX_BYTES};

use self::sheet::Sheet;

const MAX_SHEETS: usize = 64;
const UNREADABLE: &str =
    "the file is damaged, or not an .xlsx workbook: save it as .xlsx or as \"CSV UTF-8\"";

pub fn is_one(content: &[u8]) -> bool {
    content.starts_with(b"PK\x03\x04")
}

/// Returns the CSV, and a line that says which sheet it is from.
pub fn read(content: &[u8], chosen: Option<&str>, choice: &Choice) -> Result<(String, String)> {
    // Such a file starts with its media type, which is not compressed.
    let is_ods =
        content.get(30..).is_some_and(|it| it.starts_with(b"mimetypeapplication/vnd.oasis.opendocument"));
    ensure!(!is_ods, igra_lists::ListError::OtherFormat("an .ods file"));
    let unseen = archive::inspect(content, MAX_BYTES)?;
    let mut workbook = Xlsx::new(Cursor::new(content)).context(UNREADABLE)?;
    let sheets = workbook.sheets_metadata().to_vec();
    ensure!(sheets.len() == unseen.len(), UNREADABLE);
    let (mut found, mut others) = (None::<Sheet>, Vec::new());
    for (calamine::Sheet { name, visible, typ, .. }, unseen) in sheets.into_iter().zip(unseen) {
        let is_visible = visible == SheetVisible::Visible;
        let is_eligible = is_visible
            && typ == SheetType::WorkSheet
            && chosen.is_none_or(|chosen| chosen.to_lowercase() == name.to_lowercase());
        let sheet = is_eligible.then(|| Sheet::read(&mut workbook, &name, unseen)).transpose();
        let sheet = sheet.with_context(|| format!("the sheet {name:?}"))?;
        let Some(sheet) = sheet.filter(|sheet| chosen.is_some() || sheet.may_have_list()) else {
            others.push(format!("{name:?}{}", if is_visible { "" } else { " (hidden)" }));
            continue;
        };
        if let Some(first) = found.replace(sheet) {
            bail!("the sheets {:?} and {name:?} both have a list: choose one with --sheet NAME", first.name);
        }
    }
    let others = others.join(", ");
    let sheet = found.with_context(|| match chosen {
        Some(name) => format!("no visible sheet is named {name:?}. The workbook has {others}"),
        None => format!("no visible sheet has Kaspa addresses with amounts. The workbook has {others}"),
    })?;
    let name = sheet.name.clone();
    let comments =
        if sheet.unseen.has_comments { ". It has comments or check boxes, which are not read" } else { "" };
    let text = sheet.into_list(choice).with_context(|| format!("the sheet {name:?}"))?;
    let ignored = if others.is_empty() { "" } else { ". Ignored sheets: " };
    Ok((text, format!("Sheet: {name:?}{comments}{ignored}{others}")))
}
