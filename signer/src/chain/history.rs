//! Counts how much of the chain has been read while the signer catches up, and reports it in the log.

use std::time::{Duration, Instant};

use igra_config::health::ChainRead;

/// How often the log tells how far the chain is read.
const TOLD_EVERY: Duration = Duration::from_secs(10);

/// A read of many pages, from its first one until the node's last block is reached.
pub(super) struct History {
    /// The DAA score at which it began.
    from: u64,
    pub read: ChainRead,
    blocks: usize,
    since: Instant,
    told: Instant,
}

impl History {
    pub fn after(daa_score: u64) -> Self {
        let now = Instant::now();
        Self { from: daa_score, read: ChainRead::of(0, 1), blocks: 0, since: now, told: now }
    }

    /// Notes that so many more blocks were read. The read is at `daa_score` now, and the node at `virtual_daa`.
    pub fn add(&mut self, blocks: usize, daa_score: u64, virtual_daa: u64) {
        self.blocks += blocks;
        self.read = ChainRead::of(daa_score.saturating_sub(self.from), virtual_daa.saturating_sub(self.from));
        if self.told.elapsed() > TOLD_EVERY {
            self.told = Instant::now();
            tracing::info!(blocks = self.blocks, read = %self.read, "still catching up with the Kaspa node's chain");
        }
    }

    pub fn end(self, blocks: usize) {
        let (blocks, seconds) = (self.blocks + blocks, self.since.elapsed().as_secs());
        tracing::info!(blocks, seconds, "the chain is read up to its last block");
    }
}
