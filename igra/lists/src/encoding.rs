//! Turns the bytes of a list into text. A character that cannot be decoded is harmless only in a word of an ignored column.

use std::borrow::Cow;

use igra_config::text::{self, REPLACEMENT};

use super::{Columns, ListError, MAX_BYTES, MAX_LINES, head::Head, labels::label, status, table, units};

pub(super) const SAVE: &str = "is not UTF-8: save it as \"CSV UTF-8\"";

pub(super) fn decode(content: &[u8]) -> Result<Cow<'_, str>, ListError> {
    if content.len() > MAX_BYTES {
        return Err(ListError::TooLong);
    }
    let text = table::with_plain_line_ends(text::decode(content));
    if text.contains('\0') {
        return Err(ListError::Encoding);
    }
    if text.trim_start().trim_start_matches('[').trim_start().starts_with('{') {
        return Err(ListError::OtherFormat("JSON"));
    }
    if text.lines().nth(MAX_LINES).is_some() {
        return Err(ListError::TooLong);
    }
    Ok(text)
}

/// A header or a title could name another currency, or a status column.
pub(super) fn check_head<'a>(text: &str, head: Result<Head<'a>, ListError>) -> Result<Head<'a>, ListError> {
    let is_damaged = match &head {
        Ok(head) => {
            head.names.iter().any(|name| name.contains(REPLACEMENT))
                || head.titles().any(|title| title.text.contains(REPLACEMENT))
        }
        Err(_) => text.contains(REPLACEMENT),
    };
    if is_damaged { Err(ListError::UnknownEncoding) } else { head }
}

pub(super) fn check_row(head: &Head<'_>, columns: &Columns, row: &table::Row<'_>) -> Result<(), String> {
    // It could be a currency sign, or a thousands separator that hides a second column of amounts.
    let is_harmless = |at: usize| {
        let (name, field) = (head.name(at), row.field(at));
        let is_word = field.contains(|it: char| it.is_ascii_alphabetic())
            && !field.contains(|it: char| it.is_ascii_digit());
        let is_ignored = columns.unused().any(|it| it == at)
            && !units::is_currency_column(name)
            && !status::is_status_header(name);
        is_word && is_ignored && !name.is_empty()
    };
    match (0..row.width()).find(|at| row.field(*at).contains(REPLACEMENT) && !is_harmless(*at)) {
        Some(at) => Err(format!(
            "the column {} has a character that cannot be read, because the file {SAVE}",
            label(head, at)
        )),
        None => Ok(()),
    }
}
