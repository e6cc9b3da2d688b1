//! Writes the value of a workbook's cell as the field of a list.

use anyhow::{Result, ensure};
use calamine::{DataRef, NumberFormat};

use super::format::{Formatted, formatted};
use crate::payments::lists::ids::PRECISION;

/// Fails if the cell shows something else than this amount of KAS.
pub fn amount(number: f64, format: Option<&NumberFormat>) -> Result<String> {
    let Formatted { added, is_scaled } = format.map(formatted).unwrap_or_default();
    let unit = added.replace("kas", "").replace(['-', '(', ')'], "");
    ensure!(
        unit.is_empty(),
        "the amount is formatted with {unit:?}, but amounts must be in KAS. If the amount is in KAS, \
         format it as a plain number"
    );
    ensure!(
        !is_scaled,
        "the amount is {number}, but its format shows it in thousands: format it as a plain number"
    );
    // Below ten million, the digits that a spreadsheet does not show are less than a sompi.
    ensure!(
        number < 1e7 || shown(number) == number,
        "the amount {number} has more than the {PRECISION} digits that a spreadsheet keeps: enter it as text"
    );
    Ok(without_binary_error(number).to_string())
}

/// A number gets an exponent instead of a decimal mark, so that `--decimal-mark` cannot change it.
pub fn without_mark(digits: String) -> String {
    // With too many decimals it is refused, and the error should quote what the cell shows.
    let parts = digits.split_once('.').filter(|(_, decimals)| decimals.len() <= 8);
    let Some((whole, decimals)) = parts else { return digits };
    format!("{whole}{decimals}e-{}", decimals.len())
}

/// Fails for a 7 that is shown as INV-7, because the same sheet would have other ids as CSV.
pub fn check_numeric_id(format: Option<&NumberFormat>) -> Result<()> {
    let Formatted { added, is_scaled } = format.map(formatted).unwrap_or_default();
    ensure!(added.is_empty(), "the id is a number to which its format adds {added:?}: enter it as text");
    ensure!(!is_scaled, "the id is a number that its format shows in thousands: enter it as text");
    Ok(())
}

pub fn text(value: &DataRef<'_>) -> String {
    match value {
        DataRef::Empty => String::new(),
        DataRef::SharedString(text) => (*text).to_owned(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => text.clone(),
        DataRef::Int(number) => number.to_string(),
        // Such a number has lost digits, and as an id it must show that.
        DataRef::Float(number) if number.abs() >= 1e15 => format!("{:E}", shown(*number)).replace('E', "E+"),
        DataRef::Float(number) => shown(*number).to_string(),
        DataRef::Bool(is_true) => is_true.to_string().to_uppercase(),
        DataRef::Error(error) => error.to_string(),
        DataRef::DateTime(time) if time.is_duration() || time.as_f64() < 1.0 => {
            let seconds = (time.as_f64() * 86_400.0).round() as i64;
            format!("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60)
        }
        DataRef::DateTime(time) => {
            let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
            format!("{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}").replace("T00:00:00", "")
        }
    }
}

/// A difference has the error of its larger operands: 1004.45 − 1000 is 4.4500000000000455. Such an error is much smaller
/// than a ninth decimal, and has more digits than anybody types.
fn without_binary_error(number: f64) -> f64 {
    let whole_sompi = format!("{number:.8}").parse().unwrap_or(number);
    let is_error =
        number != whole_sompi && (number - whole_sompi).abs() < 5e-10 && number.to_string().len() > PRECISION;
    if is_error { whole_sompi } else { shown(number) }
}

/// The digits that a spreadsheet keeps: 0.1 + 0.2 is 0.3.
fn shown(number: f64) -> f64 {
    format!("{:.*e}", PRECISION - 1, number).parse().unwrap_or(number)
}
