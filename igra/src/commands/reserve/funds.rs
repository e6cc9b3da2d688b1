//! Reads the UTXOs of a reserve's two addresses from a Kaspa node.

use std::cmp::Reverse;

use anyhow::Result;
use igra_group::Sompi;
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
        let utxos = node.utxos(&[reserve.script().clone(), reserve.cold_script().clone()]).await?;
        Ok(Self::of(reserve, utxos, node.daa_score().await?))
    }

    /// Also returns the group's balance, without UTXOs below `dust`. Both come from one response, so another program's
    /// refill is either in that balance, or spends the UTXOs that ours would.
    pub async fn read_with_group(node: &Kaspad, reserve: &Reserve, dust: Sompi) -> Result<(Self, Sompi)> {
        let (group, mut balance, mut utxos) = (&reserve.parameters().group, Sompi::ZERO, Vec::new());
        let count = |utxo: Coin| {
            if utxo.script != *group {
                utxos.push(utxo);
            } else if utxo.amount >= dust {
                balance = balance.saturating_add(utxo.amount);
            }
        };
        node.each_utxo(&[group, reserve.script(), reserve.cold_script()].map(Clone::clone), count).await?;
        Ok((Self::of(reserve, utxos, node.daa_score().await?), balance))
    }

    /// The UTXOs of both addresses.
    pub fn all(&self) -> Vec<Coin> {
        self.reserve.iter().chain(&self.cold).cloned().collect()
    }

    fn of(reserve: &Reserve, mut utxos: Vec<Coin>, daa_score: u64) -> Self {
        utxos.sort_by_key(|utxo| (Reverse(utxo.amount), utxo.outpoint));
        let (cold, unlocked) = utxos.into_iter().partition(|utxo| utxo.script == *reserve.cold_script());
        Self { daa_score, reserve: unlocked, cold }
    }
}
