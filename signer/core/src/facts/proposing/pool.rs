//! Sizes the wallet's pool of UTXOs by the demand, and paces batches so that the spendable UTXOs last.
//!
//! Change is spendable only after depth `coin`. That time is a *cycle*: ten seconds on mainnet. A group makes at most one
//! transaction for each UTXO in a cycle, so payments split their change while the pool is too small, and spend an extra
//! UTXO while it is too large.

use igra_tx::{MAX_CHANGE, MAX_INPUTS, MAX_POOL};

use crate::{facts::Facts, parts::policy::spending::DAA_PER_SECOND, prelude::*};

/// The target pool size of a group that is seldom used.
const SMALLEST_POOL: usize = 16;
/// The most transactions in a cycle, unless full batches need more. Each costs a fee, and memory until it is final.
const PACED_TRANSACTIONS: usize = 100;
/// UTXOs in the target for each transaction of a cycle. Splitting ends at half of the target, and pacing begins when half of
/// the pool is in use, so four would leave no margin.
const HEADROOM: usize = 5;

impl<R: Rules> Facts<'_, R> {
    /// The payments of the last cycle, and those that wait only for a transaction or for change.
    pub(crate) fn demand(&self) -> usize {
        self.last_cycle().map(|record| event_keys_of(record).len()).sum::<usize>() + self.turns.payable()
    }

    pub(crate) fn grow_pool(&self, draft: Proposal) -> Proposal {
        self.chain.divide_change(&self.setup.group, draft, &self.policy.fee, self.pool_target(), MAX_CHANGE)
    }

    /// Adds an input to a new payment if the pool is too large. It leaves as many UTXOs as one transaction can spend.
    pub(crate) fn shrink_pool(&self, payment: Proposal, avoid: &BTreeSet<Outpoint>) -> Proposal {
        let keep = self.pool_target().max(MAX_INPUTS);
        self.chain.absorb_surplus(&self.setup.group, payment, &self.policy.fee, avoid, keep)
    }

    /// Whether a consolidation would merge UTXOs that payments have just split, or would split again.
    pub(crate) fn needs_its_pool(&self) -> bool {
        let ample = 2 * self.pool_target();
        self.chain.view.spendable(&self.setup.group).take(ample).count() < ample
    }

    /// How long a batch that is not full waits after this payment, whose draft had to avoid the UTXOs in `held`.
    pub(crate) fn pause_after(&self, payment: &Proposal, held: &BTreeSet<Outpoint>) -> Millis {
        let amounts = payment.events.iter().map(|event| self.events.amount_of(event));
        let paid = amounts.fold(Sompi::ZERO, Sompi::saturating_add);
        let free = self.chain.largest_free(&self.setup.group, paid.saturating_add(Sompi(1)), held);
        let free = free.take(PACED_TRANSACTIONS).count();
        // A large wallet goes on showing spent UTXOs for several cycles.
        let stale = if self.chain.is_large() { self.chain.leaving.len() } else { 0 };
        // If no single UTXO covers such a batch, the limit is the funds and not the number of UTXOs.
        if free == 0 || self.last_cycle().count() + held.len().saturating_sub(stale) < free {
            return Millis(0);
        }
        let cycle_ms = self.setup.group.depths().coin.saturating_mul(1_000) / DAA_PER_SECOND;
        Millis(cycle_ms / free as u64)
    }

    /// The target pool size. The pool grows until its number of large UTXOs is between half the target and the target.
    fn pool_target(&self) -> usize {
        let payments = self.turns.peak.payments.max(self.turns.payable());
        let full_batches = payments / usize::from(self.policy.rules.batch.most).max(1);
        let needed = HEADROOM * payments.min(PACED_TRANSACTIONS).max(full_batches);
        // Change becomes spendable only with the next read of the wallet, which makes the cycle longer.
        let longer =
            (needed as u64).saturating_mul(self.chain.read_interval) / self.setup.group.depths().coin.max(1);
        let needed = needed.saturating_add(longer as usize);
        let consolidate = self.policy.rules.internal.consolidate.as_ref();
        let unconsolidated = consolidate.map_or(usize::MAX, |rules| rules.coins as usize / 2);
        if needed <= SMALLEST_POOL {
            return SMALLEST_POOL.min(unconsolidated);
        }
        needed.min(MAX_POOL)
    }

    /// The group's transactions whose change is not spendable yet.
    fn last_cycle(&self) -> impl Iterator<Item = &ChainRecord> {
        self.chain.younger_than(self.setup.group.depths().coin).filter(|record| record.by_group)
    }
}
