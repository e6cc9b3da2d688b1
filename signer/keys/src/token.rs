//! Makes tokens for the signers' API.

use rand::{Rng, distributions::Alphanumeric, rngs::OsRng};
use zeroize::Zeroizing;

/// Characters of a token after its prefix: 238 bits.
const LENGTH: usize = 40;

/// Draws a new token. Its prefix shows people, and scanners for leaked secrets, what it is.
pub fn new_token() -> Zeroizing<String> {
    let random = OsRng.sample_iter(Alphanumeric).take(LENGTH).map(char::from);
    Zeroizing::new("igra_".chars().chain(random).collect())
}
