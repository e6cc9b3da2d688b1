//! Limits the size and the nesting of policies and other settings, so that no file can take a program's time or memory.

use std::{
    collections::HashMap,
    fs::File,
    io::{self, Read},
    path::Path,
};

use granit_parser::{Event, Parser, options};

/// Enough for a policy with 100 000 recipients.
pub const MAX_BYTES: usize = 8 << 20;
const MAX_VALUES: usize = 250_000;
const MAX_DEPTH: usize = 64;
/// The parser reads 1 024 characters ahead. Its own limit must not end the check before [`MAX_DEPTH`] does.
const PARSER_DEPTH: usize = 2_048;

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum TooLarge {
    #[error("the file has more than {} MiB, with its aliases expanded: is it the right one?", MAX_BYTES >> 20)]
    Bytes,
    #[error("the file has more than {MAX_VALUES} values, with its aliases expanded: is it the right one?")]
    Values,
    #[error("the file has more than {MAX_DEPTH} levels of nesting: is it the right one?")]
    Depth,
}

#[derive(Clone, Copy, Default)]
struct Size {
    values: usize,
    bytes: usize,
}

/// Reads a YAML or JSON file that is within the limits.
pub fn read(file: &Path) -> io::Result<Vec<u8>> {
    read_from(File::open(file)?)
}

/// Like [`read`], for a stream.
pub fn read_from(stream: impl Read) -> io::Result<Vec<u8>> {
    let content = take_enough(stream)?;
    check(&content).map_err(io::Error::other)?;
    Ok(content)
}

/// Reads a file, or enough of it to fail [`check`].
pub fn read_enough(file: &Path) -> io::Result<Vec<u8>> {
    take_enough(File::open(file)?)
}

fn take_enough(stream: impl Read) -> io::Result<Vec<u8>> {
    let mut content = Vec::new();
    stream.take(MAX_BYTES as u64 + 1).read_to_end(&mut content)?;
    Ok(content)
}

/// serde_yaml needs quadratic time for deep nesting, and copies the value of each alias, so this check comes first. It
/// leaves syntax errors to serde_yaml.
pub fn check(content: &[u8]) -> Result<(), TooLarge> {
    if content.len() > MAX_BYTES {
        return Err(TooLarge::Bytes);
    }
    let text = encoding_rs::UTF_8.decode(content).0;
    let parser = Parser::new_from_str_with_options(&text, options! { flow_nesting_limit: PARSER_DEPTH });
    let (mut total, mut open, mut anchors) = (Size::default(), Vec::new(), HashMap::new());
    for (event, _) in parser.map_while(Result::ok) {
        let added = match event {
            Event::Scalar(text, _, anchor, _) => {
                *anchors.entry(anchor).insert_entry(Size { values: 1, bytes: text.len() }).get()
            }
            // An alias inside its own anchor would never end.
            Event::Alias(anchor) => *anchors.get(&anchor).ok_or(TooLarge::Depth)?,
            Event::SequenceStart(_, anchor, _) | Event::MappingStart(_, anchor, _) => {
                open.push((anchor, total));
                Size { values: 1, bytes: 0 }
            }
            Event::SequenceEnd | Event::MappingEnd => {
                let since =
                    |it: Size| Size { values: total.values - it.values, bytes: total.bytes - it.bytes };
                anchors.extend(open.pop().map(|(anchor, before)| (anchor, since(before))));
                continue;
            }
            _ => continue,
        };
        total = Size { values: total.values + added.values, bytes: total.bytes + added.bytes };
        if open.len() > MAX_DEPTH {
            return Err(TooLarge::Depth);
        } else if total.values > MAX_VALUES {
            return Err(TooLarge::Values);
        } else if total.bytes > MAX_BYTES {
            return Err(TooLarge::Bytes);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_way_to_make_a_small_file_expensive_is_refused() {
        let list = |item: &str, count| format!("[{}]", format!("{item},").repeat(count));
        let levels = (1..9).map(|it| format!("a{it}: &a{it} {}\n", list(&format!("*a{} ", it - 1), 10)));
        for (text, expected) in [
            (format!("a: &a {}\nb: {}", list("x", 2_000), list("*a ", 2_000)), TooLarge::Values),
            (format!("a0: &a0 x\n{}", String::from_iter(levels)), TooLarge::Values),
            (format!("a: &a {}\nb: {}", "x".repeat(100_000), list("*a ", 100)), TooLarge::Bytes),
            ("a: &a [*a ]".to_owned(), TooLarge::Depth),
            ("[".repeat(1_000_000), TooLarge::Depth),
            ("{\"a\":".repeat(100_000), TooLarge::Depth),
            ("- ".repeat(100_000), TooLarge::Depth),
            ("---\n".repeat(300_000), TooLarge::Values),
            ("#".repeat(MAX_BYTES + 1), TooLarge::Bytes),
        ] {
            assert_eq!(check(text.as_bytes()), Err(expected), "{text:.40}");
        }
    }

    #[test]
    fn a_large_policy_with_aliases_passes_and_a_syntax_error_is_left_to_the_reader() {
        let recipients = format!("  - kaspa:{}\n", "q".repeat(61)).repeat(30_000);

        for text in [&format!("allow: &all\n{recipients}again: *all"), "a: }", "a: *unknown", ""] {
            assert_eq!(check(text.as_bytes()), Ok(()), "{text:.40}");
        }
    }

    #[test]
    fn an_endless_file_is_refused() {
        let error = read("/dev/zero".as_ref()).unwrap_err();

        assert_eq!(error.downcast::<TooLarge>().unwrap(), TooLarge::Bytes);
    }
}
