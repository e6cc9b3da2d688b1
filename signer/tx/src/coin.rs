//! Coins of the group, and the data of the chain that a signer drafts and checks with.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Group, Sompi};
use serde::{Deserialize, Serialize};

use crate::{Script, TransactionId};

/// The lowest fee rate at which a Kaspa 2.1 node relays a transaction.
pub const MINIMUM_SOMPI_PER_GRAM: u64 = 100;

/// The place where a coin was made. It is ordered by the bytes of the transaction id, then by index. Inputs are in this
/// order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize)]
pub struct Outpoint {
    /// The transaction that made the coin.
    pub transaction: TransactionId,
    /// The place of the coin among that transaction's outputs.
    pub index: u32,
}

/// An unspent output, as this member's node reports it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Coin {
    /// The place where it was made. It identifies the coin.
    pub outpoint: Outpoint,
    pub amount: Sompi,
    /// The script that says who may spend it.
    pub script: Script,
    /// DAA score of the block that accepted it.
    pub daa_score: u64,
    /// Whether it is a miner's reward. Such a coin is lost if its block is undone, so it has to lie deepest.
    pub coinbase: bool,
}

/// A fee rate in sompi per gram of mass, at least 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct FeeRate(u64);

/// The data that a signer's own node shows it.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ChainView {
    pub virtual_daa: u64,
    /// Unspent outputs of the group.
    pub coins: BTreeMap<Outpoint, Coin>,
    /// Transactions that the group itself made. Their change may be spent earlier than a coin from outside.
    pub own: BTreeSet<TransactionId>,
    /// The fee rate that the node asks for now.
    pub fee_rate: FeeRate,
}

impl Default for FeeRate {
    fn default() -> Self {
        Self(1)
    }
}

impl FeeRate {
    /// A rate in sompi per gram. 0 counts as 1.
    pub fn new(sompi_per_gram: u64) -> Self {
        Self(sompi_per_gram.max(1))
    }

    /// Sompi per gram.
    pub fn get(self) -> u64 {
        self.0.max(1)
    }

    /// Whether more transactions wait than the next blocks have room for. Otherwise a node asks for the minimum.
    pub fn is_busy(self) -> bool {
        self.0 > MINIMUM_SOMPI_PER_GRAM
    }
}

impl ChainView {
    /// The coins that a proposal may spend, in canonical order: coins of the group that are not dust and lie deep
    /// enough.
    pub fn spendable<'a>(&'a self, group: &'a Group) -> impl Iterator<Item = &'a Coin> {
        self.spendable_among(group, self.coins.values())
    }

    /// Those of the given coins that a proposal may spend, in the same order.
    pub fn spendable_among<'a>(
        &'a self,
        group: &'a Group,
        coins: impl Iterator<Item = &'a Coin>,
    ) -> impl Iterator<Item = &'a Coin> {
        let script = Script::of_wallet(group.wallet());
        coins.filter(move |coin| {
            coin.script == script && coin.amount >= group.dust() && self.is_deep_enough(group, coin)
        })
    }

    pub(crate) fn is_deep_enough(&self, group: &Group, coin: &Coin) -> bool {
        let depth = self.depth(coin);
        // Most coins are deep enough for both cases, so it does not matter who made them.
        let is_old = !coin.coinbase && depth >= group.depths().ripe();
        is_old || depth >= self.needed_depth(group, coin)
    }

    /// How deep a coin lies, in DAA score.
    pub fn depth(&self, coin: &Coin) -> u64 {
        self.virtual_daa.saturating_sub(coin.daa_score)
    }

    /// How deep a coin must lie before it may be spent. That differs for the group's change, a coin from outside and a
    /// coinbase.
    pub fn needed_depth(&self, group: &Group, coin: &Coin) -> u64 {
        let depths = group.depths();
        if coin.coinbase {
            depths.final_
        } else if self.own.contains(&coin.outpoint.transaction) {
            depths.coin
        } else {
            depths.deposit
        }
    }
}

impl fmt::Display for Outpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.transaction, self.index)
    }
}
