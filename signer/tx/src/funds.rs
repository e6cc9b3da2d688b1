//! Computes how much a wallet can pay: in total, once its recent UTXOs are deep enough, and in one transaction.

use std::{cmp::Reverse, collections::BTreeSet};

use igra_group::{Group, Sompi};

use crate::{
    ChainView, Coin, MAX_INPUTS, MINIMUM_SOMPI_PER_GRAM, Masses, Outpoint, Output, Proposal, ProposalKind,
    Script, TransactionId, kaspa, payload,
};

// A transaction may have this much more mass than `Costs` counts, in grams: for its payload with all tags, a longer
// script of the recipient, and an output for change.
const SPARE_GRAMS: u64 = 1_200;

/// The limits that a wallet's UTXOs set for one payment. All fees are at the minimum fee rate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Funds {
    /// The sum of all UTXOs that can be spent now or later. Dust is left out.
    pub usable: Sompi,
    /// No payment above this amount is possible from these UTXOs, because it leaves too little for the fees.
    pub most: Sompi,
    /// A payment of this amount is possible from these UTXOs, and empties the wallet.
    pub everything: Sompi,
    /// Mining rewards that are not deep enough.
    pub rewards: Young,
    /// Deposits that are not deep enough.
    pub deposits: Young,
    /// The limits of one transaction, if the wallet has more UTXOs than one transaction can spend.
    pub at_once: Option<AtOnce>,
}

/// Immature UTXOs, which are not deep enough to be spent yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Young {
    pub sum: Sompi,
    /// The number of blocks until all of these UTXOs can be spent.
    pub blocks: u64,
    /// The upper bound for a payment without these UTXOs. For deposits, immature mining rewards are left out as well.
    pub most_without: Sompi,
}

/// How much one transaction can pay from the largest UTXOs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AtOnce {
    /// The number of UTXOs that one transaction can spend.
    pub coins: usize,
    /// No payment above this can be made now.
    pub now: Sompi,
    /// A payment up to this amount leaves room for fee and change, once recent deposits and change are deep enough. A
    /// larger payment needs a consolidation. Immature mining rewards do not count, because they take an hour.
    pub soon: Sompi,
}

/// The fees for spending a group's UTXOs at the minimum fee rate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SpendingFees {
    /// The number of UTXOs that one transaction can spend.
    pub most_inputs: usize,
    /// The fee for each input of a transaction.
    pub input: Sompi,
    /// The fee of a consolidation of `most_inputs` UTXOs into one.
    pub consolidation: Sompi,
}

/// The mass of a group's transaction, by its number of inputs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Costs {
    /// Grams without any input, for the shortest output and no payload.
    base: u64,
    per_input: u64,
    /// The most grams that a transaction may have.
    limit: u64,
    /// The most inputs that fit into a block. The more members a group has, the fewer these are.
    pub most_inputs: usize,
}

impl Funds {
    /// Computes the limits from the group's UTXOs in `view`.
    pub fn of(group: &Group, view: &ChainView) -> Self {
        let (costs, home) = (Costs::of(group), Script::of_wallet(group.wallet()));
        let (mut ripe, mut change, mut deposits, mut rewards) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        let (mut deposit_blocks, mut reward_blocks) = (0, 0);
        for coin in view.coins.values().filter(|coin| coin.script == home && coin.amount >= group.dust()) {
            let blocks = || view.needed_depth(group, coin).saturating_sub(view.depth(coin));
            if view.is_deep_enough(group, coin) {
                ripe.push(coin.amount.0);
            } else if coin.coinbase {
                rewards.push(coin.amount.0);
                reward_blocks = blocks().max(reward_blocks);
            } else if view.own.contains(&coin.outpoint.transaction) {
                change.push(coin.amount.0);
            } else {
                deposits.push(coin.amount.0);
                deposit_blocks = blocks().max(deposit_blocks);
            }
        }
        let own = [ripe.as_slice(), &change].concat();
        let soon = [own.as_slice(), &deposits].concat();
        let all = [soon.as_slice(), &rewards].concat();
        // The upper bounds assume the lightest transaction, so that no possible payment exceeds them.
        let light = costs.with_spare(0);
        let young = |coins: &[u64], blocks, without: &[u64]| Young {
            sum: Sompi(sum(coins)),
            blocks,
            most_without: Sompi(light.most_from(without)),
        };
        Self {
            usable: Sompi(sum(&all)),
            most: Sompi(light.most_from(&all)),
            everything: Sompi(costs.most_from(&all).saturating_sub(costs.spare_for(all.len()))),
            rewards: young(&rewards, reward_blocks, &soon),
            deposits: young(&deposits, deposit_blocks, &own),
            at_once: (soon.len() > costs.most_inputs).then(|| {
                // Change of twice the dust limit has only half the storage mass that a transaction may have.
                let room = fee(SPARE_GRAMS).saturating_add(group.dust().0.saturating_mul(2));
                AtOnce {
                    coins: costs.most_inputs,
                    now: Sompi(light.most_at_once(ripe)),
                    soon: Sompi(costs.most_at_once(soon).saturating_sub(room)),
                }
            }),
        }
    }

    /// Whether the UTXOs cover a payment of this amount, but only after a consolidation.
    pub fn needs_merge_for(&self, amount: Sompi) -> bool {
        amount <= self.rewards.most_without && self.at_once.is_some_and(|at_once| amount > at_once.soon)
    }
}

impl SpendingFees {
    /// The fees depend on the group's threshold and on its number of members.
    pub fn of(group: &Group) -> Self {
        let Costs { base, per_input, most_inputs, .. } = Costs::of(group);
        let merge = base + per_input * most_inputs as u64 + extra_grams_of_consolidation();
        Self { most_inputs, input: Sompi(fee(per_input)), consolidation: Sompi(fee(merge)) }
    }
}

impl Costs {
    pub(crate) fn of(group: &Group) -> Self {
        let [one, two] = [1, 2].map(|inputs| {
            Masses::of(group, &sample(group, inputs)).expect("the sample has inputs and amounts").compute
        });
        let (per_input, limit) = (two - one, kaspa::params(group.network()).block_mass_limits.compute);
        Self { base: one - per_input, per_input, limit, most_inputs: MAX_INPUTS }.with_spare(SPARE_GRAMS)
    }

    /// The same costs, with `most_inputs` set so that the mass limit leaves room for these further grams.
    fn with_spare(self, grams: u64) -> Self {
        let fit = self.limit.saturating_sub(self.base + grams) / self.per_input;
        Self { most_inputs: MAX_INPUTS.min(fit as usize), ..self }
    }

    /// The most that UTXOs with these amounts can pay, after the consolidations that they need.
    fn most_from(&self, amounts: &[u64]) -> u64 {
        let worth = amounts.iter().map(|amount| amount.saturating_sub(fee(self.per_input)));
        let merging = fee(self.base + self.per_input).saturating_mul(self.merges(amounts.len()));
        let merged =
            worth.fold(0, u64::saturating_add).saturating_sub(merging).saturating_sub(fee(self.base));
        // If the small UTXOs are worth less than the fees for consolidating them, the largest UTXOs alone pay more.
        if merging == 0 { merged } else { merged.max(self.most_at_once(amounts.to_vec())) }
    }

    /// The most that one transaction can pay from UTXOs with these amounts.
    fn most_at_once(&self, mut amounts: Vec<u64>) -> u64 {
        if amounts.len() > self.most_inputs {
            amounts.select_nth_unstable_by_key(self.most_inputs, |amount| Reverse(*amount));
            amounts.truncate(self.most_inputs);
        }
        self.most_from(&amounts)
    }

    /// The number of consolidations after which one transaction can spend this many UTXOs.
    fn merges(&self, coins: usize) -> u64 {
        coins.saturating_sub(self.most_inputs).div_ceil(self.most_inputs - 1) as u64
    }

    /// By how much the fees for spending this many UTXOs may exceed the fees that [`Costs::most_from`] counts.
    fn spare_for(&self, coins: usize) -> u64 {
        fee(SPARE_GRAMS + extra_grams_of_consolidation() * self.merges(coins))
    }
}

/// By how much a consolidation is heavier than the lightest transaction with as many inputs.
fn extra_grams_of_consolidation() -> u64 {
    // A consolidation has no change, and its payload names no request.
    let payload = payload::encode(ProposalKind::Consolidate, &[], &BTreeSet::new()).len() as u64;
    // A byte of an output's script weighs eleven grams, and the group's script is a byte longer than the shortest.
    payload + 11
}

/// The lightest transaction with so many inputs.
fn sample(group: &Group, inputs: u32) -> Proposal {
    let (amount, script) = (Sompi(igra_group::SOMPI_PER_KAS), Script::of_wallet(group.wallet()));
    let coin = |index| {
        let outpoint = Outpoint { transaction: TransactionId::from_bytes([0; 32]), index };
        Coin { outpoint, amount, script: script.clone(), daa_score: 0, coinbase: false }
    };
    Proposal {
        group: group.id(),
        kind: ProposalKind::Pay,
        events: Vec::new(),
        inputs: (0..inputs).map(coin).collect(),
        outputs: vec![Output {
            script: Script { version: 0, bytes: vec![0; Script::MAX_BYTES - 1] },
            amount,
        }],
        payload: Vec::new(),
    }
}

fn fee(grams: u64) -> u64 {
    grams.saturating_mul(MINIMUM_SOMPI_PER_GRAM)
}

fn sum(amounts: &[u64]) -> u64 {
    amounts.iter().copied().fold(0, u64::saturating_add)
}
