//! Names of release 8ba3da8 that have other names now.

use std::collections::{BTreeMap, BTreeSet};

use igra_group::Sompi;
use igra_tx::Outpoint;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};

use crate::{
    DenialCode, FinalCoin, Moves, Stays, StoreWarnings,
    messages::{Header, MAX_ENVELOPE_BYTES, TooLarge, sign_message},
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
    crate::is_swept(coins, moves, tag, dust)
}

#[doc(hidden)]
#[deprecated(note = "use `unswept`")]
pub fn unwashed<T: Ord>(
    coins: &BTreeMap<Outpoint, FinalCoin>,
    moves: &Moves<'_, T>,
    tag: &T,
    dust: Sompi,
) -> BTreeSet<Outpoint> {
    crate::unswept(coins, moves, tag, dust)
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

#[derive(Serialize, JsonSchema)]
pub(crate) struct EnvelopeFields {
    /// Both signed approvals in hex. The first one may be missing.
    envelope: [Option<String>; 2],
    /// The same as `envelope`.
    #[schemars(extend("deprecated" = true))]
    sealed: [Option<String>; 2],
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct UnsweptFields {
    /// How many have not moved yet.
    unswept: usize,
    /// The same as `unswept`.
    #[schemars(extend("deprecated" = true))]
    unwashed: usize,
}

/// Writes the JSON field `envelope` under both of its names.
pub(crate) fn envelope_fields<S: Serializer>(both: &[Option<String>; 2], to: S) -> Result<S::Ok, S::Error> {
    EnvelopeFields { envelope: both.clone(), sealed: both.clone() }.serialize(to)
}

/// Writes the JSON field `unswept` under both of its names.
pub(crate) fn unswept_fields<S: Serializer>(count: &usize, to: S) -> Result<S::Ok, S::Error> {
    UnsweptFields { unswept: *count, unwashed: *count }.serialize(to)
}
