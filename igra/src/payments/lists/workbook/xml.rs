//! Reads the attributes of a workbook's XML.

use quick_xml::events::BytesStart;

/// It is empty if the tag lacks it.
pub fn attribute(tag: &BytesStart<'_>, name: &str) -> String {
    let mut all = tag.attributes();
    let found =
        all.with_checks(false).map_while(Result::ok).find(|it| it.key.local_name().into_inner() == name);
    found.map(|it| it.value.into_owned()).unwrap_or_default()
}

/// The row and the column of a reference such as "C2", counted from 0.
pub fn position(reference: &str) -> Option<(u32, u32)> {
    let (letters, digits) = reference.split_at(reference.find(|letter: char| letter.is_ascii_digit())?);
    let mut values = letters.chars().filter_map(|letter| letter.to_digit(36));
    let column = values.try_fold(0_u32, |sum, value| sum.checked_mul(26)?.checked_add(value - 9))?;
    Some((digits.parse::<u32>().ok()?.checked_sub(1)?, column.checked_sub(1)?))
}
