//! Decodes users' text, and prepares it for a terminal.

use std::{borrow::Cow, fmt::Display, io::Write};

use encoding_rs::UTF_8;
use tabwriter::TabWriter;

use crate::limits::{self, TooLarge};

/// What [`decode`] puts in the place of invalid bytes.
pub const REPLACEMENT: char = char::REPLACEMENT_CHARACTER;

/// A file has bytes that are invalid in its encoding.
#[derive(Debug, thiserror::Error)]
#[error("the file is not UTF-8: save it as UTF-8")]
pub struct NotUnicode;

/// Why a file cannot be passed to the YAML reader.
#[derive(Debug, thiserror::Error)]
pub enum Unreadable {
    #[error(transparent)]
    Encoding(#[from] NotUnicode),
    #[error(transparent)]
    Size(#[from] TooLarge),
}

/// Reads UTF-8, or UTF-16 with a byte order mark.
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    UTF_8.decode(bytes).0
}

/// Like [`decode`], but `None` if any bytes are invalid.
pub fn unicode(bytes: &[u8]) -> Option<Cow<'_, str>> {
    let (text, _, has_errors) = UTF_8.decode(bytes);
    (!has_errors).then_some(text)
}

/// Like [`decode`], for a YAML file within the [`limits`]. Only its comments may have invalid bytes, because a name must
/// not change.
pub fn yaml(bytes: &[u8]) -> Result<Cow<'_, str>, Unreadable> {
    limits::check(bytes)?;
    let (text, _, has_errors) = UTF_8.decode(bytes);
    let is_damaged = |value: serde_yaml::Value| format!("{value:?}").contains(REPLACEMENT);
    if has_errors && serde_yaml::from_str(&text).is_ok_and(is_damaged) {
        Err(NotUnicode.into())
    } else {
        Ok(text)
    }
}

/// The certificates in a PEM text, without its private keys. Empty if the text is not PEM.
pub fn certificates(text: &str) -> String {
    let mut blocks = pem::parse_many(text).unwrap_or_default();
    blocks.retain(|block| block.tag() == "CERTIFICATE");
    let config = pem::EncodeConfig::new().set_line_ending(pem::LineEnding::LF);
    blocks.iter().map(|block| pem::encode_config(block, config)).collect()
}

/// Aligns the cells in columns, and escapes them.
pub fn table(rows: impl IntoIterator<Item: IntoIterator<Item: AsRef<str>>>) -> String {
    let mut table = TabWriter::new(Vec::new()).minwidth(0);
    for row in rows {
        let cells = Vec::from_iter(row.into_iter().map(|cell| visible(cell.as_ref())));
        writeln!(table, "{}", cells.join("\t")).expect("a vector takes all bytes");
    }
    let aligned = table.into_inner().expect("a vector takes all bytes");
    decode(&aligned).lines().flat_map(|line| [line.trim_end(), "\n"]).collect()
}

/// Escapes all characters that could forge a line, move the cursor or reverse the text around them.
pub fn visible(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            _ if letter.is_control() => shown.extend(letter.escape_debug()),
            _ if is_invisible(letter) => shown.extend(letter.escape_unicode()),
            _ => shown.push(letter),
        }
    }
    shown
}

/// Whether a character has no shape, and only breaks or directs text. Joiners do not count, because emoji and Persian
/// words need them.
pub fn is_invisible(letter: char) -> bool {
    matches!(
        letter,
        '\u{ad}' | '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}'
    )
}

/// A number with the words that fit it: `1 address`, `2 addresses`.
pub fn plural<N: Display + PartialEq + From<u8>>(number: N, one: &str, many: &str) -> String {
    let words = if number == N::from(1_u8) { one } else { many };
    format!("{number} {words}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_comments_of_a_yaml_file_may_be_in_another_encoding() {
        assert!(yaml(b"# f\xfcr uns\nname: desk").is_ok());
        for damaged in [&b"name: b\xfcro"[..], b"b\xfcro: 1", b"names: [a, 'b\xfcro']"] {
            assert!(yaml(damaged).is_err());
        }
    }

    #[test]
    fn only_one_is_singular() {
        let counted = [0_usize, 1, 2].map(|number| plural(number, "address", "addresses"));
        assert_eq!(counted, ["0 addresses", "1 address", "2 addresses"]);
    }

    #[test]
    fn each_encoding_gives_the_same_text() {
        let text = "memo: Müller €";
        let marked = format!("\u{feff}{text}");
        assert_eq!([decode(text.as_bytes()), decode(marked.as_bytes())], [text; 2]);
        assert_eq!(decode(&Vec::from_iter(marked.encode_utf16().flat_map(u16::to_le_bytes))), text);
        assert_eq!(decode(&Vec::from_iter(marked.encode_utf16().flat_map(u16::to_be_bytes))), text);
        assert_eq!(decode(b"M\xfcller"), "M\u{fffd}ller");
        assert_eq!(unicode(b"M\xfcller"), None);
    }

    #[test]
    fn columns_are_as_wide_as_their_longest_cell_and_nothing_trails() {
        let rows = [["A", "LONG"], ["müller", "x\ty"], ["成功", ""]];

        assert_eq!(table(rows), "A       LONG\nmüller  x\\ty\n成功\n");
    }

    #[test]
    fn escapes_and_changes_of_direction_are_shown_and_words_stay() {
        assert_eq!(visible("a\u{1b}[31m\n\u{202e}b"), r"a\u{1b}[31m\n\u{202e}b");
        assert_eq!(visible("שלום 👩\u{200d}🎨"), "שלום 👩\u{200d}🎨");
    }
}
