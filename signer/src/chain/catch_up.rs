//! Tracks and logs the signer's progress while it catches up with the chain.

use std::time::{Duration, Instant};

use igra_status::ChainRead;

/// Users filter the log by this target.
const LOG: &str = "igra_signer::chain::history";

const REPORT_INTERVAL: Duration = Duration::from_secs(10);

pub(super) struct CatchUp {
    /// The DAA score at which the catch-up began.
    from: u64,
    pub read: ChainRead,
    blocks: usize,
    since: Instant,
    reported: Instant,
}

impl CatchUp {
    pub(super) fn after(daa_score: u64) -> Self {
        let now = Instant::now();
        Self { from: daa_score, read: ChainRead::of(0, 1), blocks: 0, since: now, reported: now }
    }

    /// Counts `blocks` more blocks. The signer has now reached `daa_score`, and the node is at `virtual_daa`.
    pub(super) fn add(&mut self, blocks: usize, daa_score: u64, virtual_daa: u64) {
        self.blocks += blocks;
        self.read = ChainRead::of(daa_score.saturating_sub(self.from), virtual_daa.saturating_sub(self.from));
        if self.reported.elapsed() > REPORT_INTERVAL {
            self.reported = Instant::now();
            let (blocks, read) = (self.blocks, &self.read);
            tracing::info!(target: LOG, blocks, %read, "still catching up with the Kaspa node's chain");
        }
    }

    pub(super) fn end(self, blocks: usize) {
        let (blocks, seconds) = (self.blocks + blocks, self.since.elapsed().as_secs());
        tracing::info!(target: LOG, blocks, seconds, "the chain is read up to its last block");
    }
}
