//! Writes Kubernetes quantities in the API server's form, or an applied object would always differ from the live one.

const DECIMAL: [&str; 7] = ["m", "", "k", "M", "G", "T", "P"];
const BINARY: [&str; 6] = ["", "Ki", "Mi", "Gi", "Ti", "Pi"];

/// Turns `1024Mi` into `1Gi`, and `0.5` into `500m`. Returns `None` for zero, and for a text that is not a quantity
/// with at most three decimals.
pub fn canonical(text: &str) -> Option<String> {
    let (milli, is_binary) = parse(text)?;
    // A quantity with a fraction of a byte cannot have a binary suffix.
    if is_binary && milli.is_multiple_of(1_000) {
        Some(shortest(milli / 1_000, 1_024, &BINARY))
    } else {
        Some(shortest(milli, 1_000, &DECIMAL))
    }
}

/// Whether `one` is larger than `other`. False if one of them is not a quantity.
pub(crate) fn is_larger(one: &str, other: &str) -> bool {
    parse(one).zip(parse(other)).is_some_and(|((one, _), (other, _))| one > other)
}

/// The quantity in thousandths, and whether its suffix is a power of 1024.
fn parse(text: &str) -> Option<(u128, bool)> {
    let split = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
    let (number, suffix) = text.split_at(split);
    let (whole, decimals) = number.split_once('.').unwrap_or((number, "0"));
    let digits =
        |part: &str, most| (1..=most).contains(&part.len()) && part.bytes().all(|b| b.is_ascii_digit());
    if !digits(whole, 15) || !digits(decimals, 3) {
        return None;
    }
    let thousandths: u128 = format!("{whole}{decimals:0<3}").parse().ok()?;
    let power = |of: u128, suffixes: &[&str]| {
        let at = suffixes.iter().position(|known| *known == suffix)?;
        of.checked_pow(u32::try_from(at).ok()?)
    };
    let (milli, is_binary) = match power(1_000, &DECIMAL) {
        // The API server rounds up to a thousandth as well.
        Some(unit) => (thousandths.checked_mul(unit)?.div_ceil(1_000), false),
        None => (thousandths.checked_mul(power(1_024, &BINARY)?)?, true),
    };
    (milli > 0).then_some((milli, is_binary))
}

fn shortest(mut value: u128, step: u128, suffixes: &[&str]) -> String {
    let mut power = 0;
    while value.is_multiple_of(step) && power + 1 < suffixes.len() {
        value /= step;
        power += 1;
    }
    format!("{value}{}", suffixes[power])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_get_the_form_of_the_api_server() {
        for (text, expected) in [
            ("10Gi", "10Gi"),
            ("1024Mi", "1Gi"),
            ("0.5Gi", "512Mi"),
            ("1536Mi", "1536Mi"),
            ("4.6Ki", "4710400m"),
            ("0.5m", "1m"),
            ("0.5", "500m"),
            ("1000m", "1"),
            ("1500m", "1500m"),
            ("1000k", "1M"),
            ("50m", "50m"),
            ("1000", "1k"),
            ("1024", "1024"),
        ] {
            assert_eq!(canonical(text).as_deref(), Some(expected), "{text}");
        }
    }

    #[test]
    fn a_text_that_is_not_a_quantity_is_refused() {
        for text in ["", "0", "0Gi", "-1", "1e3", "1 Gi", "Gi", "1.", ".5", "1gi", "1.2345", "5n"] {
            assert_eq!(canonical(text), None, "{text}");
        }
    }
}
