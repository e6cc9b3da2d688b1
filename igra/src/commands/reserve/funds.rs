//! Reads the UTXOs of a reserve's two addresses from a Kaspa node.

use std::cmp::Reverse;

use anyhow::Result;
use igra_scripts::reserve::Reserve;
use igra_tx::Coin;

use crate::kaspad::Kaspad;

/// The accepted UTXOs of each address, the largest first.
pub struct Funds {
    pub daa_score: u64,
    pub reserve: Vec<Coin>,
    pub cold: Vec<Coin>,
}

impl Funds {
    pub async fn read(node: &Kaspad, reserve: &Reserve) -> Result<Self> {
        let mut utxos = node.utxos(&[reserve.script().clone(), reserve.cold_script().clone()]).await?;
        utxos.sort_by_key(|utxo| (Reverse(utxo.amount), utxo.outpoint));
        let (cold, unlocked) = utxos.into_iter().partition(|utxo| utxo.script == *reserve.cold_script());
        Ok(Self { daa_score: node.daa_score().await?, reserve: unlocked, cold })
    }

    /// The UTXOs of both addresses.
    pub fn all(&self) -> Vec<Coin> {
        self.reserve.iter().chain(&self.cold).cloned().collect()
    }
}
