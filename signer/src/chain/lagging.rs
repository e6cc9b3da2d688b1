//! Tells a node that has not reached the cursor yet from one that will never know it. Both say that the block is
//! unknown.

use igra_tx::node::OTHER_CHAIN;

/// A node that is so far past a block has heard of it, if it ever will. In DAA score: a minute of the main network.
const WELL_PAST: u64 = 600;

/// The DAA scores between which a node knows the chain.
#[derive(Clone, Copy)]
pub(super) struct Known {
    pub from: u64,
    pub to: u64,
    pub synced: bool,
}

impl Known {
    /// Whether the node may still learn of an unknown block with this DAA score.
    pub(super) fn lags_behind(self, cursor: u64) -> bool {
        let is_pruned = cursor < self.from;
        let is_well_past = self.to > cursor.saturating_add(WELL_PAST);
        let has_other_chain = self.synced && cursor > self.to.saturating_add(OTHER_CHAIN);
        !(is_pruned || is_well_past || has_other_chain)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: Known = Known { from: 1_000_000, to: 2_000_000, synced: true };

    #[test]
    fn a_node_lags_until_it_is_well_past_the_cursor() {
        assert!(NODE.lags_behind(NODE.to + 100), "ten seconds behind");
        assert!(NODE.lags_behind(NODE.to - 5), "the block is still on its way");
        assert!(Known { synced: false, ..NODE }.lags_behind(NODE.to + 500_000), "it catches up");
        assert!(!NODE.lags_behind(NODE.to - WELL_PAST - 1), "the block was on a branch that is lost");
        assert!(!NODE.lags_behind(NODE.to + 500_000), "the network began anew");
    }

    #[test]
    fn a_node_with_a_short_memory_has_pruned_a_cursor_that_is_near() {
        assert!(!Known { from: NODE.to - 100, ..NODE }.lags_behind(NODE.to - 101));
    }
}
