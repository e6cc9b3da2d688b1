//! Detects missing logs. A node may omit logs, for example when a load balancer picks a node that lags. But the Merkle
//! tree numbers all messages, and its hook reports their count. On a gap, the scan is rewound and the round fails.

use anyhow::{Result, bail};

use super::{
    origin::{Block, CallRejected, Origin},
    state::RelayerState,
};
use crate::terminal::{Progress, in_words};

/// How far below the head the count is read. Some nodes lack the newest blocks, and others keep the state of only a few.
/// After a rejected call, the next distance is tried.
const LAGS: [u64; 3] = [32, 8, 2];

pub struct LeafCounter {
    /// `--from-block`, until the node was asked for the leaf count before that block.
    from_block: Option<u64>,
    /// The hook's leaf count at the start of the scan. It is used until the state has a leaf.
    first: Option<LeafCount>,
    /// A recent block, and the hook's leaf count there. Only an archive node can count at old blocks, so the relayer
    /// fetches the count early, and compares it once the scan has reached that block.
    ahead: Option<(Block, u64)>,
    /// How many calls for such a count the node has rejected.
    rejected: usize,
}

/// The number of leaves that are accounted for. The next leaf is in `block` or later.
#[derive(Clone, Copy)]
struct LeafCount {
    messages: u64,
    block: u64,
}

impl LeafCounter {
    pub fn new(from_block: u64) -> Self {
        Self { from_block: Some(from_block), first: None, ahead: None, rejected: 0 }
    }

    /// Fetches, once, the leaf count before the relayer's first block. The earlier blocks must be deep enough.
    pub async fn begin(&mut self, origin: &mut Origin, state: &RelayerState) -> Result<()> {
        let Some(block) = self.from_block.filter(|_| state.last_leaf.is_none()) else { return Ok(()) };
        let block = block.min(state.next_block);
        match origin.count(state.route.tree_hook, block.saturating_sub(1)).await {
            Ok(messages) => self.first = Some(LeafCount { messages, block }),
            Err(error) if error.is::<CallRejected>() => Progress::new().warn(format!(
                "cannot verify that the origin chain's node has all logs from block {block} on. If it does \
                 not, the relayer misses the messages before the node's first log: set ORIGIN_RPC to an \
                 archive node. {}",
                in_words(&error)
            )),
            Err(error) => return Err(error),
        }
        self.from_block = None;
        Ok(())
    }

    /// Compares the scanned leaves with the hook's count once the scan has passed `ahead`, and fetches a new count.
    pub async fn rewind_if_short(
        &mut self,
        origin: &mut Origin,
        state: &mut RelayerState,
        head: u64,
        deep: Option<u64>,
    ) -> Result<()> {
        if let Some((block, messages)) = self.ahead.take_if(|(block, _)| block.number < state.next_block)
            && origin.block(block.number).await?.hash == block.hash
        {
            self.rewind_below(state, self.known(state), messages)?;
            self.first.get_or_insert(LeafCount { messages, block: block.number });
        }
        // The count may be read at the last deep block even within the lag, because the node must have that block anyway.
        let number = head.saturating_sub(LAGS[self.rejected % LAGS.len()]).max(deep.unwrap_or(0));
        if self.ahead.is_some() || number < state.next_block.max(1) {
            return Ok(());
        }
        let block = origin.block(number).await?;
        match origin.count(state.route.tree_hook, number).await {
            Ok(messages) => self.ahead = Some((block, messages)),
            Err(error) if error.is::<CallRejected>() => {
                self.rejected += 1;
                if self.rejected == LAGS.len() {
                    Progress::new().warn(format!(
                        "if the origin chain's node omits a log, the relayer notices it only at the next message: {}",
                        in_words(&error)
                    ));
                }
            }
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Checks that these leaf indexes, each with its block, continue the scanned leaves without a gap.
    pub fn rewind_at_gap(
        &self,
        state: &mut RelayerState,
        leaves: impl Iterator<Item = (u32, u64)>,
    ) -> Result<()> {
        let mut known = self.known(state);
        for leaf in leaves {
            self.rewind_below(state, known, leaf.0.into())?;
            known = Some(LeafCount::after(leaf));
        }
        Ok(())
    }

    /// If the tree has more leaves than are known, rewinds the scan to the block of the last stored leaf, and fails.
    fn rewind_below(&self, state: &mut RelayerState, known: Option<LeafCount>, messages: u64) -> Result<()> {
        let Some(known) = known.filter(|known| known.messages < messages) else { return Ok(()) };
        state.next_block =
            self.known(state).map_or(state.next_block, |kept| kept.block.min(state.next_block));
        bail!(
            "the origin chain's node has left out message number {} of the tree: reading again from block {}",
            known.messages,
            state.next_block
        )
    }

    fn known(&self, state: &RelayerState) -> Option<LeafCount> {
        state.last_leaf.map(LeafCount::after).or(self.first)
    }
}

impl LeafCount {
    fn after((index, block): (u32, u64)) -> Self {
        Self { messages: u64::from(index) + 1, block }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gap_among_new_leaves_rewinds_the_scan_to_the_last_stored_leaf() {
        let frozen: RelayerState =
            serde_json::from_str(include_str!("../../../../releases/formats/0.1-third/relay-1.json"))
                .unwrap();
        assert_eq!((frozen.last_leaf, frozen.next_block), (Some((0, 3)), 5));
        let reads = |last_leaf, leaves: &[(u32, u64)]| {
            let mut state = frozen.clone();
            state.last_leaf = last_leaf;
            (LeafCounter::new(0).rewind_at_gap(&mut state, leaves.iter().copied()).is_ok(), state.next_block)
        };

        assert_eq!(reads(Some((0, 3)), &[(1, 6), (2, 9)]), (true, 5));
        assert_eq!(reads(Some((0, 3)), &[(0, 3), (1, 3)]), (true, 5));
        assert_eq!(reads(Some((0, 3)), &[(2, 9)]), (false, 3));
        assert_eq!(reads(Some((0, 3)), &[(1, 6), (3, 9)]), (false, 3));
        assert_eq!(reads(None, &[(7, 6), (9, 9)]), (false, 5));
    }
}
