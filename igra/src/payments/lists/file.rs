//! Opens the file of a list, which is CSV or a workbook.

#[cfg(test)]
mod tests;

use std::{fs::File, io::Read, path::Path};

use anyhow::{Result, ensure};
use igra_group::Network;
use igra_lists::{self as list, Choice, ListError, MAX_BYTES, Reading};

use super::{Format, workbook};

pub fn read(file: &Path, source: &str, network: Network, options: &Format) -> Result<Reading> {
    let form = list::Options {
        name: options.name.clone(),
        decimal_mark: options.decimal_mark,
        conditions: options.conditions.clone(),
    };
    let mut choice = Choice::default();
    choice.address_column.clone_from(&options.address_column);
    choice.amount_column.clone_from(&options.amount_column);
    choice.id_column.clone_from(&options.id_column);
    let content = content(file)?;
    if !workbook::is_one(&content) {
        ensure!(options.sheet.is_none(), "it is not an .xlsx workbook, so omit --sheet");
        return Ok(list::read(&content, source, network, &form, &choice)?);
    }
    let (text, sheets) = workbook::read(&content, options.sheet.as_deref(), &choice)?;
    let mut reading = list::read(text.as_bytes(), source, network, &form, &choice)?;
    reading.overview.insert(0, sheets);
    Ok(reading)
}

/// A file that is too large is refused before it is read. A pipe does not tell its size.
fn content(file: &Path) -> Result<Vec<u8>> {
    let opened = File::open(file)?;
    let size = opened.metadata()?.len();
    ensure!(size <= MAX_BYTES as u64, ListError::TooLong);
    let mut content = Vec::with_capacity(size as usize);
    opened.take(MAX_BYTES as u64 + 1).read_to_end(&mut content)?;
    Ok(content)
}
