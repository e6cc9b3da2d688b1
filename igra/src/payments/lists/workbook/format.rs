//! Finds out whether a number format shows something else than the number in the cell.

use calamine::NumberFormat;

/// What a format does to a positive number.
#[derive(Default)]
pub struct Formatted {
    /// The text that it adds, in lower case and without blanks.
    pub added: String,
    /// It divides the number by a power of 1 000, as `0.00,` does.
    pub is_scaled: bool,
}

pub fn formatted(format: &NumberFormat) -> Formatted {
    // These built-in formats show the currency of the user's country.
    if matches!(format.format_id, Some(5..=8)) && format.format_code == "General" {
        return Formatted { added: "$".to_owned(), is_scaled: false };
    }
    let mut code = format.format_code.to_lowercase().replace("general", "#").replace("e+", "");
    // Indian digit grouping needs escaped commas, as in ##\,##\,##0.
    code = code.replace("\\,##0", ",##0");
    while code.contains("\\,##,") {
        code = code.replace("\\,##,", ",##,");
    }
    // Only the first section is for positive numbers, unless conditions choose among the sections.
    let has_conditions = ["[<", "[>", "[="].iter().any(|condition| code.contains(condition));
    let (mut letters, mut found) = (code.chars().peekable(), Formatted::default());
    while let Some(letter) = letters.next() {
        match letter {
            ';' if !has_conditions => break,
            // The next character is only padding.
            '_' | '*' => _ = letters.next(),
            '\\' => found.added.extend(letters.next()),
            '"' => found.added.extend(letters.by_ref().take_while(|letter| *letter != '"')),
            // A colour, a condition, or a currency as in [$€-407].
            '[' => {
                let inner = String::from_iter(letters.by_ref().take_while(|letter| *letter != ']'));
                found.added.extend(inner.strip_prefix('$').and_then(|rest| rest.split('-').next()));
            }
            // Before a digit, a comma separates thousands.
            ',' => found.is_scaled |= !letters.peek().is_some_and(|next| "0#?".contains(*next)),
            '0' | '#' | '?' | '.' | '@' | ';' => {}
            _ => found.added.push(letter),
        }
    }
    found.added.retain(|letter| !letter.is_whitespace());
    found
}
