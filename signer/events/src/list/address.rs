//! Finds the addresses in a list.

use super::words::is_among;
pub use crate::request::address::address;
pub(super) use crate::request::address::plain;

/// An address has at least 61 characters after its prefix. A word of this length may be one that has lost a few.
const LONG_WORD: usize = 50;

/// Whether a text has something like an address of any network in it.
pub fn is_in(text: &str) -> bool {
    let is_payload = |word: &str| word.starts_with(['q', 'p', 'Q', 'P']) && word.len() >= LONG_WORD;
    text.split(|letter: char| !letter.is_ascii_alphanumeric()).any(is_payload)
}

/// Whether a whole field is an address of any network. A mistyped one counts, so that it hides no second candidate.
pub(super) fn is_like(field: &str) -> bool {
    let has_form = |(prefix, payload): (&str, &str)| {
        is_among(prefix, "kaspa kaspatest kaspasim kaspadev")
            && payload.bytes().all(|byte| byte.is_ascii_alphanumeric())
            && is_in(payload)
    };
    field.len() > LONG_WORD && field.contains(':') && plain(field).split_once(':').is_some_and(has_form)
}
