//! Passes on what the node shows and the core does not keep: the times of blocks, the amounts of spent coins, how
//! deposits arrived, and the spends from the reserve.

use std::sync::Arc;

use igra_core::{AcceptedTransaction, BlockId};
use igra_group::Sompi;
use igra_scripts::{deposit::Account, reserve::Reserve};
use igra_tx::Outpoint;

use super::{place::Place, reserve::ReserveSpend};

/// Hears of a part of the chain before the core does.
pub(crate) struct Witness {
    pub tell: Box<dyn Fn(Witnessed) + Send + Sync>,
    /// The reserve of whose spends it wants to hear.
    pub reserve: Box<dyn Fn() -> Option<Arc<Reserve>> + Send + Sync>,
}

pub(crate) enum Witnessed {
    /// What happened to the chain whose last block was `after`.
    Blocks { after: Place, removed: Vec<BlockId>, joined: Vec<Place>, transactions: Vec<Seen> },
    /// The node shows nothing up to this block, although the group may have existed.
    Unread { to: Place },
    /// This block accepted a spend from the reserve.
    ReserveSpent { block: Place, spend: ReserveSpend },
    /// The node showed the group's coins at some moment between these two DAA scores.
    CoinsRead { began: u64, ended: u64 },
}

/// An accepted transaction that changed the group's coins.
pub(crate) struct Seen {
    /// It has no body.
    pub transaction: AcceptedTransaction,
    pub block: Place,
    /// The group's share of each input, as far as the node shows it.
    pub inputs: Vec<(Outpoint, Sompi)>,
    /// None if it spends a coin of the group, or if the node does not show how it arrived.
    pub via: Option<Via>,
}

/// How a deposit arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Via {
    Direct,
    Mining,
    /// It forwards this coin from the account's deposit address.
    Account(Account, Outpoint),
    /// All its inputs spend this pay-to-script-hash script.
    ScriptHash([u8; 35]),
}

impl Default for Witness {
    fn default() -> Self {
        Self { tell: Box::new(drop), reserve: Box::new(|| None) }
    }
}

impl Seen {
    pub(super) fn of(
        accepted: &AcceptedTransaction,
        block: Place,
        inputs: Vec<(Outpoint, Sompi)>,
        via: Option<Via>,
    ) -> Option<Self> {
        let (inputs, via) = if accepted.by_group { (inputs, None) } else { (Vec::new(), via) };
        (accepted.by_group || !accepted.pays.is_empty()).then(|| Self {
            transaction: AcceptedTransaction { body: Vec::new(), ..accepted.clone() },
            block,
            inputs,
            via,
        })
    }
}
