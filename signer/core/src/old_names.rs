//! Names of release 8ba3da8 that have other names now.

use std::collections::{BTreeMap, BTreeSet};

use igra_group::Sompi;
use igra_tx::Outpoint;

use crate::{
    facts::recovery::sweep_rule::{FinalCoin, Moves, Stays, is_swept, unswept},
    messages::{Header, MAX_ENVELOPE_BYTES, TooLarge, sign_message},
    step::StoreWarnings,
    values::DenialCode,
};

/// The same as [`StoreWarnings`].
#[deprecated(note = "use `StoreWarnings`")]
pub type Signs = StoreWarnings;

/// The same as [`MAX_ENVELOPE_BYTES`].
#[deprecated(note = "use `MAX_ENVELOPE_BYTES`")]
pub const MAX_SEALED_BYTES: usize = MAX_ENVELOPE_BYTES;

/// The same as [`sign_message`].
#[deprecated(note = "use `sign_message`")]
pub fn seal(header: &Header, body: &[u8], sign: impl FnOnce(&[u8]) -> [u8; 64]) -> Result<Vec<u8>, TooLarge> {
    sign_message(header, body, sign)
}

#[doc(hidden)]
#[deprecated(note = "use `is_swept`")]
pub fn is_washed<T: Ord>(
    coins: &BTreeMap<Outpoint, FinalCoin>,
    moves: &Moves<'_, T>,
    tag: &T,
    dust: Sompi,
) -> bool {
    is_swept(coins, moves, tag, dust)
}

#[doc(hidden)]
#[deprecated(note = "use `unswept`")]
pub fn unwashed<T: Ord>(
    coins: &BTreeMap<Outpoint, FinalCoin>,
    moves: &Moves<'_, T>,
    tag: &T,
    dust: Sompi,
) -> BTreeSet<Outpoint> {
    unswept(coins, moves, tag, dust)
}

#[allow(non_upper_case_globals, reason = "it stands for a variant")]
impl DenialCode {
    /// The same as [`DenialCode::Disputed`].
    #[deprecated(note = "use `Disputed`")]
    pub const Doubted: Self = Self::Disputed;
}

#[allow(non_snake_case, reason = "it stands for a variant")]
impl Stays {
    #[doc(hidden)]
    #[deprecated(note = "use `Unswept`")]
    pub fn Unwashed(coins: BTreeSet<Outpoint>) -> Self {
        Self::Unswept(coins)
    }
}
