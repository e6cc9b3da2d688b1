//! Passes on what the node shows and the core does not need: the times of blocks, and the amounts of spent coins.

use igra_core::{AcceptedTransaction, BlockId};
use igra_group::Sompi;
use igra_tx::{Outpoint, TransactionId};

use super::place::Place;

/// Hears of a part of the chain before the core does.
pub(crate) type Witness = Box<dyn Fn(Witnessed) + Send + Sync>;

pub(crate) enum Witnessed {
    /// What happened to the chain whose last block had the DAA score `after`.
    Blocks { after: u64, removed: Vec<BlockId>, joined: Vec<Place>, transactions: Vec<Seen> },
    /// The node shows nothing up to this block, although the group may have existed.
    Unread { to: Place },
}

/// An accepted transaction that changed the group's coins.
pub(crate) struct Seen {
    pub transaction: TransactionId,
    pub block: Place,
    /// The sum of its outputs, if it spends a coin of the group.
    pub outputs: Sompi,
    /// The group's share of each input, as far as the node shows it.
    pub inputs: Vec<(Outpoint, Sompi)>,
}

impl Seen {
    pub(super) fn of(
        accepted: &AcceptedTransaction,
        block: Place,
        inputs: Vec<(Outpoint, Sompi)>,
    ) -> Option<Self> {
        let outputs = accepted.outputs.iter().filter(|_| accepted.by_group);
        let outputs = outputs.fold(Sompi::ZERO, |sum, output| sum.saturating_add(output.amount));
        let inputs = if accepted.by_group { inputs } else { Vec::new() };
        (accepted.by_group || !accepted.pays.is_empty()).then_some(Self {
            transaction: accepted.id,
            block,
            outputs,
            inputs,
        })
    }
}
