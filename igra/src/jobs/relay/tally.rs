//! Makes sure that no message is missed. A node may leave logs out, for example when a load balancer picks one that lags.
//! But the tree numbers all messages, and its hook says how many it has. If one is missing, reading goes back and fails.

use anyhow::{Result, bail};

use super::{
    origin::{Block, Declined, Origin},
    state::State,
};
use crate::terminal::{Progress, in_words};

/// Some nodes behind a provider lack the newest blocks, and only an archive counts more than about 128 blocks back.
const LAG: u64 = 32;

pub struct Tally {
    /// The first block of the relay, until the node was asked what came before it.
    from_block: Option<u64>,
    /// The hook's count at the start. It is used until the state has a message.
    first: Option<Count>,
    /// A recent block, and the hook's count there. Only an archive counts at old blocks, so the relay asks early and
    /// compares when it has read that block.
    ahead: Option<(Block, u64)>,
}

/// So many messages are accounted for. The next one is in this block, or in a later one.
#[derive(Clone, Copy)]
struct Count {
    messages: u64,
    block: u64,
}

impl Tally {
    pub fn new(from_block: u64) -> Self {
        Self { from_block: Some(from_block), first: None, ahead: None }
    }

    /// Asks once for the number of the first message. The blocks before the relay's first one must be deep enough.
    pub async fn begin(&mut self, origin: &mut Origin, state: &State) -> Result<()> {
        let Some(block) = self.from_block.filter(|_| state.last_leaf.is_none()) else { return Ok(()) };
        let block = block.min(state.next_block);
        match origin.count(state.route.tree_hook, block.saturating_sub(1)).await {
            Ok(messages) => self.first = Some(Count { messages, block }),
            Err(error) if error.is::<Declined>() => Progress::new().warn(format!(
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

    /// Compares the messages that were read with the hook's count, whenever reading has reached a block with one.
    pub async fn rewind_if_short(
        &mut self,
        origin: &mut Origin,
        state: &mut State,
        head: u64,
        deep: Option<u64>,
    ) -> Result<()> {
        if let Some((block, messages)) = self.ahead.take_if(|(block, _)| block.number < state.next_block)
            && origin.block(block.number).await?.hash == block.hash
        {
            self.rewind_below(state, self.known(state), messages)?;
            self.first.get_or_insert(Count { messages, block: block.number });
        }
        // The node must have the deep blocks anyway.
        let number = head.saturating_sub(LAG).max(deep.unwrap_or(0));
        if self.ahead.is_none() && number >= state.next_block.max(1) {
            self.ahead =
                Some((origin.block(number).await?, origin.count(state.route.tree_hook, number).await?));
        }
        Ok(())
    }

    /// Checks that these indexes, each with its block, go on where the earlier ones ended.
    pub fn rewind_at_hole(&self, state: &mut State, leaves: impl Iterator<Item = (u32, u64)>) -> Result<()> {
        let mut known = self.known(state);
        for leaf in leaves {
            self.rewind_below(state, known, leaf.0.into())?;
            known = Some(Count::after(leaf));
        }
        Ok(())
    }

    /// If the tree has more messages than are known, reading goes back to the last one of the state.
    fn rewind_below(&self, state: &mut State, known: Option<Count>, messages: u64) -> Result<()> {
        let Some(known) = known.filter(|known| known.messages < messages) else { return Ok(()) };
        state.next_block =
            self.known(state).map_or(state.next_block, |kept| kept.block.min(state.next_block));
        bail!(
            "the origin chain's node has left out message number {} of the tree: reading again from block {}",
            known.messages,
            state.next_block
        )
    }

    fn known(&self, state: &State) -> Option<Count> {
        state.last_leaf.map(Count::after).or(self.first)
    }
}

impl Count {
    fn after((index, block): (u32, u64)) -> Self {
        Self { messages: u64::from(index) + 1, block }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hole_among_new_messages_leads_back_to_the_last_one_that_was_kept() {
        let frozen: State = serde_json::from_str(include_str!("../../../../releases/relay-1.json")).unwrap();
        assert_eq!((frozen.last_leaf, frozen.next_block), (Some((0, 3)), 5));
        let reads = |last_leaf, leaves: &[(u32, u64)]| {
            let mut state = frozen.clone();
            state.last_leaf = last_leaf;
            (Tally::new(0).rewind_at_hole(&mut state, leaves.iter().copied()).is_ok(), state.next_block)
        };

        assert_eq!(reads(Some((0, 3)), &[(1, 6), (2, 9)]), (true, 5));
        assert_eq!(reads(Some((0, 3)), &[(0, 3), (1, 3)]), (true, 5));
        assert_eq!(reads(Some((0, 3)), &[(2, 9)]), (false, 3));
        assert_eq!(reads(Some((0, 3)), &[(1, 6), (3, 9)]), (false, 3));
        assert_eq!(reads(None, &[(7, 6), (9, 9)]), (false, 5));
    }
}
