//! Reads an amount of KAS as spreadsheets in different countries write it. It never rounds.

use std::str::FromStr;

use igra_config::text::is_invisible;
use igra_group::Sompi;

use super::{quoted, units::is_other_unit};

/// The decimals of a sompi.
const DECIMALS: i64 = 8;

/// The character before the decimals. The other one may separate thousands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DecimalMark {
    /// As in `1,250.5`.
    Point,
    /// As in `1.250,5`.
    Comma,
}

/// An amount, and how it was written.
#[derive(Debug, PartialEq, Eq)]
pub struct Amount {
    /// The exact value, with `mark` read as the decimal mark. It may be zero.
    pub sompi: Sompi,
    /// The decimal mark in the text, if it has one.
    pub mark: Option<DecimalMark>,
    /// Whether that mark may separate thousands instead, as in 1.250.
    pub is_doubtful: bool,
}

impl Amount {
    /// Reads with the given decimal mark, or with the one that fits.
    pub fn read(text: &str, given: Option<DecimalMark>) -> Result<Self, String> {
        let number = without_unit(text);
        let with = |mark| digits(number, mark).filter(|_| given.is_none_or(|given| given == mark));
        let shown = |mark: DecimalMark| number.contains(mark.letter()).then_some(mark);
        let ((digits, exponent), mark, is_doubtful) =
            match (with(DecimalMark::Point), with(DecimalMark::Comma)) {
                (Some(_), Some(read)) if number.contains(',') => (read, Some(DecimalMark::Comma), true),
                (Some(read), Some(_)) => (read, shown(DecimalMark::Point), number.contains('.')),
                (Some(read), None) => (read, shown(DecimalMark::Point), false),
                (None, Some(read)) => (read, shown(DecimalMark::Comma), false),
                (None, None) if text.is_empty() => return Err("the amount is missing".to_owned()),
                (None, None) => {
                    let half = given.unwrap_or(DecimalMark::Point).letter();
                    return Err(format!(
                        "{} is not an amount of KAS, such as 1500 or 0{half}5",
                        quoted(text)
                    ));
                }
            };
        let significant = digits.trim_end_matches('0');
        if significant.is_empty() {
            return Ok(Self { sompi: Sompi::ZERO, mark, is_doubtful });
        }
        let Ok(zeros) = u32::try_from(exponent + DECIMALS + (digits.len() - significant.len()) as i64) else {
            return Err(format!(
                "{} has more than 8 decimals, and Kaspa has no smaller unit: round it, in a spreadsheet with ROUND(…, 8)",
                quoted(text)
            ));
        };
        let sompi =
            significant.parse().ok().and_then(|number: u64| number.checked_mul(10u64.checked_pow(zeros)?));
        let sompi = sompi.map(Sompi).ok_or_else(|| format!("{} is more than all KAS", quoted(text)))?;
        Ok(Self { sompi, mark, is_doubtful })
    }
}

impl DecimalMark {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Point => "point",
            Self::Comma => "comma",
        }
    }

    pub(super) fn other(self) -> Self {
        match self {
            Self::Point => Self::Comma,
            Self::Comma => Self::Point,
        }
    }

    fn letter(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }
}

impl FromStr for DecimalMark {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        [Self::Point, Self::Comma]
            .into_iter()
            .find(|mark| mark.name() == text)
            .ok_or("expected point or comma")
    }
}

/// All digits of a number, and its decimal exponent. `None` if the text is not a number with this decimal mark.
fn digits(number: &str, mark: DecimalMark) -> Option<(String, i64)> {
    let (number, exponent) = match number.split_once(['e', 'E']) {
        Some((number, exponent)) => (number, exponent.parse::<i16>().ok()?),
        None => (number, 0),
    };
    let (whole, decimals) = number.split_once(mark.letter()).unwrap_or((number, ""));
    let mut groups = whole.split([mark.other().letter(), ' ', '\u{a0}', '\u{202f}', '\u{2009}', '\'', '’']);
    let mut digits = groups.next()?.to_owned();
    let may_have_groups = (1..=3).contains(&digits.len()) && !digits.starts_with('0');
    for group in groups {
        digits += Some(group).filter(|group| may_have_groups && group.len() == 3)?;
    }
    digits += decimals;
    is_digits(&digits).then_some((digits, i64::from(exponent) - decimals.len() as i64))
}

/// Whether a field is one number, perhaps with a sign or a unit. "inv-7" is not a number.
pub(super) fn is_number(field: &str) -> bool {
    let Some(start) = field.find(|letter: char| letter.is_ascii_digit()) else { return false };
    let unit = without_unit(&field[..start]).trim_matches(|letter: char| !letter.is_alphabetic());
    (unit.is_empty() || is_other_unit(unit))
        && is_bare_number(field[start..].trim_end_matches(|letter: char| !letter.is_ascii_digit()))
}

/// Whether a field is a number that has at most the unit KAS.
pub(super) fn is_bare_number(field: &str) -> bool {
    [DecimalMark::Point, DecimalMark::Comma]
        .into_iter()
        .any(|mark| digits(without_unit(field), mark).is_some())
}

/// Whether a field is empty, a zero or a dash, as in the unused rows of a template.
pub(super) fn is_zero(field: &str) -> bool {
    field == "-" || without_unit(field).bytes().all(|byte| b"0.,".contains(&byte))
}

/// The approximate value of a field, without its sign. It serves only to compare columns.
pub(super) fn magnitude(field: &str, mark: DecimalMark) -> Option<f64> {
    if is_zero(field) {
        return Some(0.0);
    }
    let (digits, exponent) = digits(without_unit(field.trim_start_matches('-')), mark)?;
    format!("{digits}e{exponent}").parse().ok()
}

pub(super) fn are_equal(first: &str, second: &str) -> bool {
    let sompi = |text| Amount::read(text, None).ok().map(|amount| amount.sompi);
    first == second || sompi(first).is_some_and(|first| Some(first) == sompi(second))
}

pub(super) fn without_unit(text: &str) -> &str {
    let is_blank = |letter: char| letter.is_whitespace() || is_invisible(letter);
    let text = text.trim_matches(is_blank);
    let units = ["KAS", "Kas", "kas"].into_iter();
    let mut numbers = units.filter_map(|unit| text.strip_suffix(unit).or_else(|| text.strip_prefix(unit)));
    numbers.next().unwrap_or(text).trim_matches(is_blank)
}

pub(super) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
