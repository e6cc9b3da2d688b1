//! What the forwarder and the commands for deposit addresses share.

pub mod waiting;

use std::collections::BTreeMap;

use anyhow::Result;
use igra_scripts::deposit::{Account, Deposits};
use igra_tx::Coin;

use crate::kaspad::Kaspad;

/// The fewest accounts that a forwarder watches beyond its `--accounts`.
const LEAST_MARGIN: u32 = 1_000;

/// How many accounts a forwarder with this `--accounts` watches, from account 0.
pub fn with_margin(accounts: u32) -> u32 {
    accounts.saturating_add(LEAST_MARGIN.max(accounts / 10))
}

/// Passes each UTXO at the addresses of some accounts to the function.
pub async fn each_utxo(
    node: &Kaspad,
    deposits: &Deposits,
    accounts: &[Account],
    mut each: impl FnMut(Account, Coin),
) -> Result<()> {
    let owners = BTreeMap::from_iter(accounts.iter().map(|account| (deposits.script(*account), *account)));
    let with_owner = |utxo: Coin| {
        if let Some(account) = owners.get(&utxo.script) {
            each(*account, utxo);
        }
    };
    node.each_utxo(&Vec::from_iter(owners.keys().cloned()), with_owner).await
}
