//! Remembers the group's current and recent UTXOs, to recognise inputs whose spent UTXO the node does not report.

use igra_core::AcceptedBlock;
use igra_tx::{Coin, Outpoint};

use crate::chain::expiring::Expiring;

/// A read of the wallet shows a new UTXO well within this many DAA scores.
const LISTED_WITHIN: u64 = 3_000;

pub(in crate::chain) struct OwnCoins {
    /// The last two reads of the wallet, each sorted. The later read may be ahead of the cursor, and so lack a UTXO
    /// whose spend the signer has not read yet.
    listed: [Vec<Outpoint>; 2],
    paid: Expiring<Outpoint>,
}

impl OwnCoins {
    pub(super) fn none() -> Self {
        Self { listed: Default::default(), paid: Expiring::after(LISTED_WITHIN) }
    }

    pub(crate) fn contains(&self, coin: &Outpoint) -> bool {
        self.paid.contains(coin) || self.listed.iter().any(|listed| listed.binary_search(coin).is_ok())
    }

    /// `coins` are in canonical order.
    pub(crate) fn note_wallet(&mut self, coins: &[Coin]) {
        self.listed.swap(0, 1);
        self.listed[0] = coins.iter().map(|coin| coin.outpoint).collect();
    }

    pub(crate) fn note_blocks(&mut self, blocks: &[AcceptedBlock], daa_score: u64) {
        let paid = blocks.iter().flat_map(|block| &block.transactions).flat_map(|told| {
            told.pays.iter().map(move |&(index, _)| (Outpoint { transaction: told.id, index }, daa_score))
        });
        self.paid.advance(paid, daa_score);
    }
}
