//! The place of a block in the chain.

use igra_core::{BlockId, UnixSeconds};

/// A block of the virtual chain.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place {
    pub block: BlockId,
    pub daa_score: u64,
    pub blue_score: u64,
    /// When the block was made, as its miner says.
    pub made: UnixSeconds,
}
