//! Reads an id as spreadsheets in different countries do: as a number, a date, a time or a boolean.

use std::time::{Duration, UNIX_EPOCH};

/// The significant digits that a spreadsheet keeps.
pub const PRECISION: usize = 15;
/// From this many digits on, a spreadsheet shows a number with an exponent.
const WIDEST: usize = 12;

const MONTHS: [&str; 12] = [
    "january januari janvier janeiro enero gennaio",
    "february februari febrero febbraio fevereiro",
    "march mars marzo mrz mrt maart",
    "aprile avril abril",
    "mayo maio maggio mei maj",
    "june junio junho juin giugno",
    "july julio julho juillet luglio",
    "augustus agosto",
    "september septembre septiembre settembre setembro",
    "october octobre octubre oktober ottobre outubro",
    "november novembre noviembre novembro",
    "december dezember diciembre dicembre dezembro",
];
const BOOLEANS: [(&str, &str); 2] = [
    ("0", "false falsch faux falso onwaar falskt"),
    ("1", "true wahr vrai verdadero verdadeiro vero waar sant"),
];

/// One reading of an id. Values that may be the same sort close to each other.
#[derive(PartialEq, PartialOrd)]
pub enum Value {
    Number(Number),
    Date(Date),
    Seconds(u32),
}

#[derive(PartialEq, PartialOrd)]
pub struct Number {
    /// Always finite.
    value: f64,
    /// All significant digits, of which `value` may lack some.
    digits: String,
    /// How far away a number may be that was rounded to this one.
    slack: f64,
}

#[derive(PartialEq, PartialOrd)]
pub struct Date {
    month: u32,
    day: Option<u32>,
    /// Without the century.
    year: Option<u32>,
    seconds: Option<u32>,
    /// The first separator, and the shape of each part. Dates of one layout have their parts in one order.
    layout: (Option<char>, [Option<Shape>; 3]),
    order: &'static str,
}

/// Whether a part of a date is long, and whether it is a number.
type Shape = (bool, bool);

/// All readings of an id. A text that spreadsheets leave alone has none.
pub fn values(id: &str) -> Vec<Value> {
    let id = id.trim_matches(['\'', '"', '=', '+', '-', '$', '%', '(', ')']).to_ascii_lowercase();
    let boolean = BOOLEANS.into_iter().find(|(_, names)| names.split(' ').any(|name| name == id));
    let id = boolean.map_or(id.as_str(), |(digit, _)| digit);
    let numbers = ['.', ','].into_iter().filter_map(|mark| number(id, mark));
    let mut values = Vec::from_iter(numbers.map(Value::Number));
    values.dedup();
    values.extend(dates(serial_date(id).as_deref().unwrap_or(id)).into_iter().map(Value::Date));
    values.extend(seconds(id).map(Value::Seconds));
    values
}

/// Whether the id itself shows that a spreadsheet has lost the real one.
pub fn is_damaged(id: &str) -> bool {
    let is_error = id.starts_with('#') && (id.ends_with(['!', '?']) || id == "#N/A" || id.starts_with("###"));
    is_error || ((id.contains("E+") || id.contains("e+")) && !values(id).is_empty())
}

/// The usual other spellings of a whole number: with leading zeros, decimals or separators of thousands.
pub fn spellings(id: &str) -> Vec<String> {
    let Ok(number) = id.parse::<u64>() else { return Vec::new() };
    let digits = number.to_string();
    let widths = digits.len()..=WIDEST.max(digits.len());
    let mut all = Vec::from_iter(widths.map(|width| format!("{digits:0>width$}")));
    for mark in ['.', ','] {
        let mut grouped = digits.clone();
        (1..digits.len()).rev().skip(2).step_by(3).for_each(|at| grouped.insert(at, mark));
        all.extend([grouped, format!("{digits}{mark}0"), format!("{digits}{mark}00")]);
    }
    all.retain(|spelling| spelling != id);
    all
}

impl Value {
    /// Whether a spreadsheet may have made one of the two from the other.
    pub fn may_be(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Number(a), Self::Number(b)) => {
                (a.value == b.value && a.digits == b.digits)
                    || (a.value - b.value).abs() < a.slack.max(b.slack)
            }
            (Self::Date(a), Self::Date(b)) => {
                let agree = |a: Option<u32>, b: Option<u32>| a.is_none() || b.is_none() || a == b;
                // A spreadsheet adds the first day of the month, or the year in which it runs.
                (a.month, a.day.unwrap_or(1)) == (b.month, b.day.unwrap_or(1))
                    && agree(a.year, b.year)
                    && agree(a.seconds, b.seconds)
                    && (a.day.and(b.day).is_some() || a.year.and(b.year).is_some())
                    && (a.layout != b.layout || a.order == b.order)
            }
            (a, b) => a == b,
        }
    }
}

fn number(id: &str, mark: char) -> Option<Number> {
    let (mantissa, power) = id.split_once('e').unwrap_or((id, "0"));
    let (whole, decimals) = mantissa.split_once(mark).unwrap_or((mantissa, ""));
    let groups = Vec::from_iter(whole.split(['.', ',', '\'']));
    let digits = groups.concat() + decimals;
    if !is_digits(&digits) || (groups.len() > 1 && groups.last()?.len() != 3) {
        return None;
    }
    let last_place = i32::from(power.parse::<i16>().ok()?) - decimals.len() as i32;
    let value = format!("{digits}e{last_place}").parse::<f64>().ok().filter(|value| value.is_finite())?;
    let (written, significant) = (digits.trim_start_matches('0'), digits.trim_matches('0'));
    let places = written.len() as i32 + last_place;
    let mut slack = 0.0;
    if places > PRECISION as i32 && significant.len() <= PRECISION {
        // Excel cuts the other digits off, and the rest allows for the error of `value`.
        slack = 1.3 * 10f64.powi(places - PRECISION as i32);
    } else if places > PRECISION as i32
        && [format!("{value}"), format!("{value:.0}")].contains(&groups.concat())
    {
        // Other programs write the nearest floating-point number.
        slack = 0.5;
    }
    if power.starts_with(['+', '-']) || (!decimals.is_empty() && written.len() >= 10) {
        slack = f64::max(slack, 0.51 * 10f64.powi(last_place));
    }
    Some(Number { value, digits: significant.to_owned(), slack })
}

/// A date that has lost its format is the number of days since 1900. These are the years 2000 to 2099.
fn serial_date(id: &str) -> Option<String> {
    let days = id.parse::<u64>().ok().filter(|days| (36_526..73_051).contains(days))?;
    let time = UNIX_EPOCH + Duration::from_secs((days - 25_569) * 86_400);
    Some(humantime::format_rfc3339_seconds(time).to_string()[..10].to_owned())
}

fn dates(id: &str) -> Vec<Date> {
    const SEPARATORS: [char; 4] = ['-', '/', '.', ','];
    let timed = id.rsplit_once('t').and_then(|(date, time)| Some((date, Some(seconds(time)?))));
    let (id, seconds) = timed.unwrap_or((id, None));
    let runs = id
        .split(SEPARATORS)
        .flat_map(|part| part.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()));
    let parts = Vec::from_iter(runs.filter_map(|run| std::str::from_utf8(run).ok()));
    let shapes = [0_usize, 1, 2].map(|at| parts.get(at).map(|part| (part.len() > 2, is_digits(part))));
    let layout = (id.chars().find(|letter| SEPARATORS.contains(letter)), shapes);
    let read = |order: &'static str| {
        let mut date = Date { month: 0, day: None, year: None, seconds, layout, order };
        for (role, part) in order.chars().zip(&parts) {
            match (role, part.parse::<u32>().ok()) {
                ('m', None) => date.month = month(part)?,
                ('m', Some(number @ 1..=12)) => date.month = number,
                ('d', Some(number @ 1..=31)) => date.day = Some(number),
                ('y', Some(number @ (0..=99 | 1900..=9999))) if part.len() > 1 || parts.len() == 3 => {
                    date.year = Some(number % 100);
                }
                _ => return None,
            }
        }
        Some(date)
    };
    let orders = ["dm", "md", "my", "ym", "dmy", "mdy", "ymd"].into_iter();
    orders.filter(|order| order.len() == parts.len()).filter_map(read).collect()
}

fn month(word: &str) -> Option<u32> {
    let at = MONTHS
        .iter()
        .position(|names| word.len() >= 3 && names.split(' ').any(|name| name.starts_with(word)))?;
    Some(at as u32 + 1)
}

fn seconds(time: &str) -> Option<u32> {
    let (hours, rest) = time.split(['.', ',', 'z']).next()?.split_once(':')?;
    let (minutes, seconds) = rest.split_once(':').unwrap_or((rest, "0"));
    [hours, minutes, seconds]
        .iter()
        .try_fold(0_u32, |sum, part| Some(sum * 60 + u32::from(part.parse::<u16>().ok()?)))
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_spelled_with_zeros_decimals_and_separators() {
        let all = spellings("1234567");
        for spelling in ["01234567", "1,234,567", "1.234.567", "1234567.0", "1234567,00"] {
            assert!(all.iter().any(|other| other == spelling), "{spelling}");
        }
    }
}
