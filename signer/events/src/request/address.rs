//! Reads an address as people copy it, and says what is wrong with one.

use igra_config::text::is_invisible;
use igra_group::Network;
use igra_tx::{AddressError, Script};

use super::limits::RECIPIENT_BYTES;
use crate::quote::quoted;

/// Normalises an address for a request. Its checksum makes it safe to accept capitals and invisible blanks.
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

/// Why this text is refused in a request. Its bytes are signed, so a request has only one spelling of an address.
pub(super) fn why_refused(text: &str, network: Network) -> String {
    match address(text, network) {
        Ok(plain) => format!("{} has capitals or blanks: write \"{plain}\"", quoted(text)),
        Err(problem) => problem,
    }
}

/// Without blanks and capitals.
pub fn plain(text: &str) -> String {
    let is_blank = |letter: char| {
        letter.is_whitespace() || is_invisible(letter) || matches!(letter, '\u{200c}' | '\u{200d}')
    };
    match text.bytes().all(|byte| byte.is_ascii_graphic()) {
        true => text.to_ascii_lowercase(),
        false => text.replace(is_blank, "").to_ascii_lowercase(),
    }
}
