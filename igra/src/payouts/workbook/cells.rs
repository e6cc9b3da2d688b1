//! Writes the value of a workbook's cell as the field of a list.

use anyhow::{Result, ensure};
use calamine::{DataRef, NumberFormat};

use crate::payouts::ids::PRECISION;

/// A number gets an exponent instead of a decimal mark, so that `--decimal-mark` cannot change it.
pub fn amount(value: &DataRef<'_>, format: Option<&NumberFormat>) -> Result<String> {
    let DataRef::Float(number) = *value else { return Ok(text(value)) };
    let unit = format.map(literals).unwrap_or_default().replace(['-', '(', ')'], "");
    ensure!(
        unit.is_empty() || unit == "kas",
        "the amount is formatted with {unit:?}, but amounts are KAS. If it is KAS, format it as a plain number"
    );
    // Below ten million, the digits that a spreadsheet does not show are less than a sompi.
    ensure!(
        number < 1e7 || shown(number) == number,
        "the amount {number} has more than the {PRECISION} digits that a spreadsheet keeps: enter it as text"
    );
    let digits = shown(number).to_string();
    let Some((whole, decimals)) = digits.split_once('.') else { return Ok(digits) };
    Ok(format!("{whole}{decimals}e-{}", decimals.len()))
}

/// Fails for a 7 that is shown as INV-7, because the same sheet would have other ids as CSV.
pub fn id(value: &DataRef<'_>, format: Option<&NumberFormat>) -> Result<String> {
    let added = format.filter(|_| matches!(value, DataRef::Float(_))).map(literals).unwrap_or_default();
    ensure!(added.is_empty(), "the id is a number to which its format adds {added:?}: enter it as text");
    Ok(text(value))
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

pub fn is_number(value: &DataRef<'_>) -> bool {
    text(value).starts_with(|letter: char| letter.is_ascii_digit())
}

/// The number without the error of binary arithmetic: 0.1 + 0.2 is 0.3.
fn shown(number: f64) -> f64 {
    format!("{:.*e}", PRECISION - 1, number).parse().unwrap_or(number)
}

/// The text that a format adds to a positive number, in lower case.
fn literals(format: &NumberFormat) -> String {
    // These built-in formats show the currency of the user's country.
    if matches!(format.format_id, Some(5..=8)) && format.format_code == "General" {
        return "$".to_owned();
    }
    let code = format.format_code.to_lowercase().replace("general", "").replace("e+", "");
    let (mut letters, mut found) = (code.chars().take_while(|letter| *letter != ';'), String::new());
    while let Some(letter) = letters.next() {
        match letter {
            // The next character is only padding.
            '_' | '*' => _ = letters.next(),
            // A colour, a condition, or a currency as in [$€-407].
            '[' => {
                let inner = String::from_iter(letters.by_ref().take_while(|letter| *letter != ']'));
                found.extend(inner.strip_prefix('$').and_then(|rest| rest.split('-').next()));
            }
            _ if letter.is_whitespace() || "0#?.,@\"\\".contains(letter) => {}
            _ => found.push(letter),
        }
    }
    found
}
