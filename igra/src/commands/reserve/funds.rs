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

/// Both come from one response, so another program's refill is either in the balance, or spends the UTXOs that ours
/// would. The balance omits UTXOs below `dust`.
pub async fn group_balance_and_reserve_utxos(
    node: &Kaspad,
    reserve: &Reserve,
    dust: Sompi,
) -> Result<(Sompi, Vec<Coin>)> {
    let (mut balance, mut utxos) = (Sompi::ZERO, Vec::new());
    let count = |utxo: Coin| {
        if utxo.script == *reserve.script() {
            utxos.push(utxo);
        } else if utxo.amount >= dust {
            balance = balance.saturating_add(utxo.amount);
        }
    };
    node.each_utxo(&[reserve.parameters().group.clone(), reserve.script().clone()], count).await?;
    Ok((balance, utxos))
}
