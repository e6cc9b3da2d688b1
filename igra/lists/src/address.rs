//! Finds the addresses in a list.

use super::words::is_among;
pub use igra_events::address::address;
pub(super) use igra_events::address::plain;

/// An address has at least this many characters after its prefix.
pub(super) const SHORTEST_PAYLOAD: usize = 61;
/// A word of this length may be an address that has lost a few characters.
const LONG_WORD: usize = 50;

/// Whether a text has something like an address of any network in it.
pub fn is_in(text: &str) -> bool {
    let is_payload = |word: &str| word.starts_with(['q', 'p', 'Q', 'P']) && word.len() >= LONG_WORD;
    text.split(|letter: char| !letter.is_ascii_alphanumeric()).any(is_payload)
}

/// Whether a field begins with an address of any network.
pub(super) fn is_like(field: &str) -> bool {
    leading(field).is_some()
}

/// The start of the address in a field, long enough to distinguish it from other addresses. A mistyped address, or one
/// without its prefix, counts too, so that no mistake hides a second address column.
pub(super) fn leading(field: &str) -> Option<String> {
    let joined = (field.len() > LONG_WORD).then(|| plain(field))?;
    let payload = match joined.split_once(':') {
        Some((prefix, payload)) if is_among(prefix, "kaspa kaspatest kaspasim kaspadev") => payload,
        _ => field,
    };
    let start = payload.get(..LONG_WORD)?.to_ascii_lowercase();
    let mistakes = start.matches(['1', 'b', 'i', 'o']).count();
    (is_in(&start) && mistakes < 3).then_some(start)
}
