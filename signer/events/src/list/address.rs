//! Reads an address as people copy it, and says what is wrong with one.

use igra_config::text::is_invisible;
use igra_group::Network;
use igra_tx::{AddressError, Script};

use super::{quoted, words::is_among};
use crate::limits::RECIPIENT_BYTES;

/// An address has at least 61 characters after its prefix. A word of this length may be one that has lost a few.
const LONG_WORD: usize = 50;

/// The address in the form that a request needs. Its checksum makes it safe to forgive capitals and invisible blanks.
pub fn address(text: &str, network: Network) -> Result<String, String> {
    let plain = plain(text);
    let checked = |text: &str| (text.len() <= RECIPIENT_BYTES).then(|| Script::of_address(network, text));
    let is_valid = |text: &str| matches!(checked(text), Some(Ok(_)));
    let is_before = |mark: char| plain.split_once(mark).is_some_and(|(start, _)| is_valid(start));
    let prefix = || format!("{}:", network.address_prefix());
    let what = match checked(&plain) {
        Some(Ok(_)) => return Ok(plain),
        Some(Err(error @ AddressError::OtherNetwork { .. })) => return Err(error.to_string()),
        _ if plain.is_empty() => return Err("the address is missing".to_owned()),
        _ if is_before('?') => {
            "is a payment link: remove the \"?\" and everything after it, such as ?amount=".to_owned()
        }
        _ if is_before('.') => {
            "ends with the name of a mining worker: remove the dot and everything after it".to_owned()
        }
        _ if is_valid(&(prefix() + &plain)) => format!("lacks its prefix: write \"{}\" before it", prefix()),
        _ => match plain
            .strip_prefix(&prefix())
            .map(|rest| rest.bytes().all(|byte| byte.is_ascii_alphanumeric()))
        {
            Some(true) => {
                "has a wrong checksum, so a character is wrong or missing: copy the address again".to_owned()
            }
            Some(false) => "has characters that are not allowed in an address".to_owned(),
            None => format!("is not a kaspa address; an address on {network} begins with \"{}\"", prefix()),
        },
    };
    Err(format!("{} {what}", quoted(text)))
}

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

pub(super) fn plain(text: &str) -> String {
    let is_blank = |letter: char| {
        letter.is_whitespace() || is_invisible(letter) || matches!(letter, '\u{200c}' | '\u{200d}')
    };
    let mut plain = text.replace(is_blank, "");
    plain.make_ascii_lowercase();
    plain
}
