//! The parameters of a node that forgets old blocks. Nodes of the main network do that after 30 hours, this one after
//! some hundred blocks.

use kaspa_consensus_core::config::params::{BlockrateParams, SIMNET_PARAMS};
use serde_json::{Value, json};

/// In blocks. A shorter memory has no room for a group's final depth and for members that lag behind.
pub const SHORTEST_MEMORY: u64 = 100;

/// The block time of a node that makes blocks on request only, in milliseconds.
const BLOCK_TIME_MS: u64 = 1_000;

/// The number of blocks from which a node sets its difficulty and decides whether it is synced. A node that forgets
/// keeps the headers of these blocks. As many as on the main network would be more than its whole memory.
const SAMPLES: u64 = 30;
const SAMPLE_RATE: u64 = 40;

/// The sample rate of the blocks whose times a node compares with that of a new block.
const TIME_SAMPLE_RATE: u64 = 10;

/// How much of its chain a node may forget, and how fast blocks come.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Memory {
    /// Blocks that lie deeper are forgotten.
    pub blocks: u64,
    /// None: blocks are made on request only.
    pub block_time_ms: Option<u64>,
}

impl Memory {
    /// The number of blocks after which a block is forgotten for certain. Like all nodes, this one forgets many blocks
    /// at once.
    pub(crate) fn forgets_after(self) -> u64 {
        self.blocks + self.scaled(SIMNET_PARAMS.blockrate.finality_depth) + 1
    }

    /// The parameters of simnet that change. The other values of the block rate come from `blockrate`.
    pub(crate) fn parameters(self, blockrate: BlockrateParams) -> Value {
        let blockrate = BlockrateParams {
            // If blocks come faster than this, the difficulty rises, in the end beyond what its type can hold.
            target_time_per_block: self.block_time_ms.unwrap_or(BLOCK_TIME_MS).clamp(1, BLOCK_TIME_MS),
            difficulty_sample_rate: SAMPLE_RATE,
            past_median_time_sample_rate: TIME_SAMPLE_RATE,
            merge_depth: self.scaled(blockrate.merge_depth),
            finality_depth: self.scaled(blockrate.finality_depth),
            pruning_depth: self.blocks,
            ..blockrate
        };
        json!({
            "blockrate": blockrate,
            "difficulty_window_size": SAMPLES,
            "min_difficulty_window_size": SAMPLES,
            // The proof that a pruned chain is the heaviest one. It has twice as many headers, so the samples are in
            // it.
            "pruning_proof_m": SAMPLES * SAMPLE_RATE / 2,
        })
    }

    /// A depth in the same proportion to the memory as on the main network.
    fn scaled(self, depth: u64) -> u64 {
        depth * self.blocks / SIMNET_PARAMS.blockrate.pruning_depth
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn depths_keep_the_proportions_of_the_main_network() {
        let memory = Memory { blocks: 300, block_time_ms: Some(100) };

        let parameters = memory.parameters(SIMNET_PARAMS.blockrate.clone());

        let depth = |name: &str| parameters["blockrate"][name].as_u64().unwrap();
        assert_eq!(["merge_depth", "finality_depth", "pruning_depth"].map(depth), [10, 120, 300]);
        assert_eq!(memory.forgets_after(), 421);
    }
}
