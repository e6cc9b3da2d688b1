//! Pays many UTXOs at once, or a very large one.

use anyhow::{Context, ensure};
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
    /// Pays one UTXO, which may be larger than one payment of the faucet. The strangers collect it first, so they must not
    /// have been admitted yet.
    pub(crate) async fn deposit(&self, address: &str, amount: Sompi) -> anyhow::Result<()> {
        let most = Sompi((MAX_INPUTS as u64 - 2) * MAX_VALUE);
        ensure!(amount <= most, "the faucet cannot deposit {amount}, only {most}: choose a shorter run");
        let (strangers, parts) = (&self.inner.bustle.strangers, amount.0.div_ceil(MAX_VALUE) as usize + 1);
        self.fund_many(&strangers.address().to_string(), Sompi(MAX_VALUE), parts).await?;
        let payment = strangers.payment(&*self.rpc().await?, address, amount).await?;
        self.submit(&payment).await?;
        strangers.handed_over(&payment);
        self.mine(2).await
    }

    /// Pays this many coins of `amount` each from the faucet, and makes the blocks that accept them.
    pub async fn fund_many(&self, address: &str, amount: Sompi, coins: usize) -> anyhow::Result<()> {
        let (_chain, rpc) = (self.inner.chain.lock().await, self.rpc().await?);
        let all = amount.0.checked_mul(coins as u64).context("nobody has that much")?;
        // The miner's coins are the faucet's, once they are ripe.
        let held = rpc.get_balance_by_address(self.inner.faucet.address()).await?;
        self.inner
            .mine_locked(rpc.as_ref(), all.saturating_sub(held) / SUBSIDY + self.inner.coinbase_maturity + 5)
            .await?;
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
