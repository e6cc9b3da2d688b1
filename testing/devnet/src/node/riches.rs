//! Pays many coins at once, for groups that need them.

use anyhow::Context;
use igra_group::Sompi;
use kaspa_rpc_core::RpcTransaction;

use super::Node;
use crate::{daemon::SUBSIDY, faucet::MAX_INPUTS};

/// Outputs of one transaction. More make it too heavy.
const MAX_OUTPUTS: u64 = 100;

/// The most storage mass that the outputs of one transaction may have together, in grams. An output of v sompi has
/// `STORAGE_MASS` / v.
const MAX_STORAGE_MASS: u64 = 400_000;
const STORAGE_MASS: u64 = 1_000_000_000_000;

/// The most that one payment gives, in sompi. Half of its inputs are left for the fee and for small change.
const MAX_VALUE: u64 = MAX_INPUTS as u64 / 2 * SUBSIDY;

impl Node {
    /// Pays this many coins of `amount` each from the faucet, and makes the blocks that accept them.
    pub async fn fund_many(&self, address: &str, amount: Sompi, coins: usize) -> anyhow::Result<()> {
        let (_chain, rpc) = (self.inner.chain.lock().await, self.rpc().await?);
        let all = amount.0.checked_mul(coins as u64).context("nobody has that much")?;
        // The miner's coins are the faucet's, once they are ripe.
        self.inner.mine_locked(rpc.as_ref(), all / SUBSIDY + self.inner.coinbase_maturity + 5).await?;
        let by_mass = MAX_STORAGE_MASS / (STORAGE_MASS / amount.0.max(1)).max(1);
        let most = by_mass.min(MAX_VALUE / amount.0.max(1)).clamp(1, MAX_OUTPUTS) as usize;
        let mut left = coins;
        while left > 0 {
            let pieces = left.min(most);
            let payment = self.inner.faucet.payment_in(pieces, rpc.as_ref(), address, amount).await?;
            rpc.submit_transaction(RpcTransaction::from(&payment), false)
                .await
                .context("the node took no payment of the faucet")?;
            self.inner.faucet.handed_over(&payment);
            self.inner.mine_locked(rpc.as_ref(), 1).await?;
            left -= pieces;
        }
        self.inner.mine_locked(rpc.as_ref(), 1).await
    }
}
