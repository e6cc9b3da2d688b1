//! The checks that all bridges share.

use super::{fail, no_doubles};
use crate::{HexBytes, Problem};

// `crds/src/bridges.rs` has the next two limits too.
/// The most validators of a Hyperlane source, and the most signers of all verifiers of a LayerZero source.
pub const MAX_VALIDATORS: usize = 50;

/// With more decimals, a large amount would not fit 128 bits.
const MAX_DECIMALS: u8 = 24;

pub(super) fn check_signers(key: &str, signers: &[HexBytes<20>]) -> Result<(), Problem> {
    if !(1..=MAX_VALIDATORS).contains(&signers.len()) {
        return fail(key, format!("from 1 to {MAX_VALIDATORS} addresses are needed"));
    }
    no_doubles(key, signers.iter())
}

pub(super) fn check_threshold(key: &str, threshold: u8, of: usize) -> Result<(), Problem> {
    if (1..=of).contains(&usize::from(threshold)) {
        Ok(())
    } else {
        fail(key, format!("must be from 1 to {of}"))
    }
}

pub(super) fn check_decimals(decimals: u8) -> Result<(), Problem> {
    if decimals <= MAX_DECIMALS { Ok(()) } else { fail("decimals", format!("at most {MAX_DECIMALS}")) }
}
