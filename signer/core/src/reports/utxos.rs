//! Summarises the wallet's UTXOs, so that a client can estimate what its payments will wait for.

use igra_tx::SpendingFees;

use crate::{coordinator::Coordinator, parts::policy::spending::DAA_PER_SECOND, prelude::*};

/// The amounts of a class have the same leading bits, so they differ by less than a sixteenth.
const LEADING_BITS: u32 = 5;
/// The wait of a class is rounded up to a multiple of this.
const STEP_SECONDS: u64 = 10;

/// The UTXOs that the group can spend now or later, and the rules for spending them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct UtxoSummary {
    /// The UTXO classes, the earliest spendable first. Dust is left out.
    pub classes: Vec<UtxoClassView>,
    /// The fees for spending them.
    pub fees: SpendingFees,
    /// The limit on fees of consolidations and repeated sweeps. During a timelock, that of the policy with less left.
    pub fee_limit: FeeWindow,
    /// The part of that limit which this signer has not used.
    pub free_fees: Sompi,
    /// How long a request of each source may wait, in seconds.
    pub deadlines: BTreeMap<SourceName, u64>,
}

/// UTXOs of nearly the same amount that can be spent from nearly the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UtxoClassView {
    pub count: usize,
    pub sum: Sompi,
    /// After so many seconds all of them can be spent.
    pub wait_seconds: u64,
    pub are_rewards: bool,
}

impl<R: Rules> Coordinator<R> {
    /// See [`UtxoSummary`]. It takes one pass over the wallet.
    pub fn utxo_summary(&self) -> UtxoSummary {
        let limits = self.policy.both().map(|policy| &policy.internal.fees);
        let limit = limits.min_by_key(|limit| self.free_fees(limit)).expect("there is a newest policy");
        let mut deadlines = BTreeMap::new();
        for (source, rules) in self.policy.both().flat_map(|policy| &policy.sources) {
            let seconds = deadlines.entry(source.clone()).or_insert(u64::MAX);
            *seconds = rules.deadline_seconds.min(*seconds);
        }
        UtxoSummary {
            classes: self.utxo_classes(),
            fees: SpendingFees::of(&self.setup.group),
            fee_limit: limit.clone(),
            free_fees: self.free_fees(limit),
            deadlines,
        }
    }

    fn free_fees(&self, limit: &FeeWindow) -> Sompi {
        let now = self.setup.now.utc.0;
        let recent = self
            .signing_records
            .fees
            .iter()
            .filter(|cost| !cost.is_mark && cost.approved.0.saturating_add(limit.seconds) > now);
        let used = recent.map(|cost| cost.fee).fold(Sompi::ZERO, Sompi::saturating_add);
        limit.max.checked_sub(used).unwrap_or(Sompi::ZERO)
    }

    fn utxo_classes(&self) -> Vec<UtxoClassView> {
        let (group, view) = (&self.setup.group, &self.chain.view);
        let mut classes = BTreeMap::new();
        for coin in view.coins.values().filter(|coin| coin.amount >= group.dust()) {
            let blocks = view.needed_depth(group, coin).saturating_sub(view.depth(coin));
            let wait_seconds = blocks.div_ceil(DAA_PER_SECOND).next_multiple_of(STEP_SECONDS);
            let dropped = (u64::BITS - coin.amount.0.leading_zeros()).saturating_sub(LEADING_BITS);
            let key = (wait_seconds, coin.coinbase, dropped, coin.amount.0 >> dropped);
            let empty =
                UtxoClassView { count: 0, sum: Sompi::ZERO, wait_seconds, are_rewards: coin.coinbase };
            let class = classes.entry(key).or_insert(empty);
            class.count += 1;
            class.sum = class.sum.saturating_add(coin.amount);
        }
        classes.into_values().collect()
    }
}
