//! Drafts and checks proposals with a shortlist of UTXOs if the wallet is large, because `igra_tx` scans every UTXO
//! that it is given.
//!
//! A shortlist may change what the proposer drafts. It never changes the result of a check.

use std::{
    cmp::Reverse,
    collections::BinaryHeap,
    iter::{from_fn, once},
};

use igra_tx::{ChainView, CheckError, Draft, FeeLimits, MAX_INPUTS, MAX_POOL, Terms, ample_amount};

use super::Chain;
use crate::prelude::*;

/// A wallet with more UTXOs than this is large.
const LARGE: usize = 2 * MAX_POOL;
/// A draft uses at most so many of the largest or the smallest UTXOs: the inputs of two transactions, and one more.
const EXTREMES: usize = 2 * MAX_INPUTS + 1;
/// The most UTXOs among which a payment looks for candidates.
const SAMPLE: usize = 512;
/// If fewer UTXOs of a sample can fund a payment alone, the payment chooses among the largest UTXOs instead.
const RARE: usize = 32;
/// The most UTXOs of a sample among which a payment chooses an input.
const CANDIDATES: usize = 64;

impl Chain {
    pub(crate) fn is_large(&self) -> bool {
        self.view.coins.len() > LARGE
    }

    /// See [`igra_tx::draft`]. In a large wallet, the shortlist may change which single UTXO funds a payment, and which
    /// UTXOs of equal amounts a consolidation spends.
    pub(crate) fn draft(&self, group: &Group, order: &Draft<'_>) -> Result<Proposal, DraftError> {
        if !self.is_large() {
            return igra_tx::draft(group, &self.view, order);
        }
        if let Some(proposal) = self.draft_from_ample(group, order) {
            return Ok(proposal);
        }
        let shortlist = match order.purpose {
            Purpose::Sweep(_) => return igra_tx::draft(group, &self.view, order),
            Purpose::Consolidate => {
                let smallest = self.largest(group.dust()).rev();
                self.view_of(self.free_among(group, smallest, order.avoid).take(EXTREMES))
            }
            Purpose::Migrate(_) => {
                let largest = self.largest_free(group, Sompi::ZERO, order.avoid).take(EXTREMES);
                self.view_of(largest.chain(self.oldest_free(group, order.avoid)))
            }
            Purpose::Pay(_) | Purpose::Exit(..) | Purpose::Void(_) | Purpose::Merge => {
                let shared = order.must_share.iter().flat_map(|earlier| &earlier.inputs);
                let anchors = shared.filter_map(|coin| self.view.coins.get(&coin.outpoint));
                self.view_of(self.largest_free(group, Sompi::ZERO, order.avoid).take(EXTREMES).chain(anchors))
            }
        };
        igra_tx::draft(group, &shortlist, order)
    }

    /// See [`igra_tx::absorb_surplus`]. A large wallet adds one of the smaller UTXOs of a sample.
    pub(crate) fn absorb_surplus(
        &self,
        group: &Group,
        payment: Proposal,
        limits: &FeeLimits,
        avoid: &BTreeSet<Outpoint>,
        keep: usize,
    ) -> Proposal {
        if !self.is_large() {
            return igra_tx::absorb_surplus(group, &self.view, payment, limits, avoid, keep);
        }
        let Some(event) = payment.events.first().copied() else { return payment };
        let sample = Vec::from_iter(self.free_among(group, self.sample(event), avoid).take(CANDIDATES));
        // Counting is slow, and a large wallet seldom needs it.
        let has_plenty = sample.len() * self.view.coins.len() / SAMPLE > 2 * keep;
        if sample.is_empty()
            || !has_plenty && self.largest_free(group, Sompi::ZERO, avoid).nth(keep).is_none()
        {
            return payment;
        }
        igra_tx::absorb_surplus(group, &self.view_of(older_half(sample)), payment, limits, avoid, 0)
    }

    /// See [`igra_tx::divide_change`]. The result is the same for a wallet of any size.
    pub(crate) fn divide_change(
        &self,
        group: &Group,
        draft: Proposal,
        limits: &FeeLimits,
        target: usize,
        most: usize,
    ) -> Proposal {
        if !self.is_large() {
            return igra_tx::divide_change(group, &self.view, draft, limits, target, most);
        }
        // The change is not divided if the wallet has half of the target number of UTXOs, apart from the inputs.
        let shortlist = self.view_of(self.largest(Sompi::ZERO).take(target / 2 + draft.inputs.len()));
        igra_tx::divide_change(group, &shortlist, draft, limits, target, most)
    }

    /// See [`igra_tx::check`]. The check needs only the inputs, and the UTXOs at least as large as a change output.
    pub(crate) fn check(
        &self,
        group: &Group,
        proposal: &Proposal,
        terms: &Terms<'_>,
    ) -> Result<(), CheckError> {
        let Some(part) = proposal.change(group).get(1).filter(|_| self.is_large()) else {
            return igra_tx::check(group, &self.view, proposal, terms);
        };
        let inputs = proposal.inputs.iter().filter_map(|coin| self.view.coins.get(&coin.outpoint));
        let as_large = self.largest(part.amount).filter(|coin| coin.script == part.script).take(MAX_POOL);
        igra_tx::check(group, &self.view_of(inputs.chain(as_large)), proposal, terms)
    }

    /// Drafts the first payment or void for some events, from UTXOs that could each fund it alone.
    fn draft_from_ample(&self, group: &Group, order: &Draft<'_>) -> Option<Proposal> {
        if !order.must_share.is_empty() {
            return None;
        }
        let (event, total) = match order.purpose {
            Purpose::Pay(payments) | Purpose::Exit(_, payments) => {
                let total = Sompi::checked_sum(payments.iter().map(|payment| payment.amount))?;
                (payments.iter().map(|payment| payment.event).min()?, total)
            }
            Purpose::Void(events) => (*events.iter().min()?, Sompi::ZERO),
            Purpose::Consolidate | Purpose::Merge | Purpose::Sweep(_) | Purpose::Migrate(_) => return None,
        };
        let least = ample_amount(group, order.limits, total)?;
        let sample = self.sample(event).filter(|coin| coin.amount >= least);
        let mut ample = Vec::from_iter(self.free_among(group, sample, order.avoid).take(CANDIDATES));
        if ample.len() < RARE {
            let sample = self.sample_of_largest(event, least, order.avoid);
            ample = self.free_among(group, sample, order.avoid).take(CANDIDATES).collect();
        }
        igra_tx::draft(group, &self.view_of(older_half(ample)), order).ok()
    }

    /// The oldest free UTXOs, enough for one transaction. Only a move to a successor needs them, so they have no index.
    fn oldest_free(&self, group: &Group, avoid: &BTreeSet<Outpoint>) -> Vec<&Coin> {
        let mut oldest = BTreeMap::new();
        for coin in self.view.coins.values() {
            let rank = (coin.daa_score, Reverse(coin.amount), coin.outpoint);
            let is_older = oldest.len() < MAX_INPUTS || oldest.keys().next_back() > Some(&rank);
            if is_older && self.free_among(group, once(coin), avoid).next().is_some() {
                oldest.insert(rank, coin);
            }
            if oldest.len() > MAX_INPUTS {
                oldest.pop_last();
            }
        }
        oldest.into_values().collect()
    }

    /// The UTXOs whose transaction ids follow the event key. Both are hashes, so each event gets a different sample.
    fn sample(&self, event: EventKey) -> impl Iterator<Item = &Coin> {
        let start = start_of_sample(event);
        let around = self.view.coins.range(start..).chain(self.view.coins.range(..start));
        around.take(SAMPLE).map(|(_, coin)| coin)
    }

    /// The largest UTXOs, ordered like `sample`. The lookups are lazy, because they take most of a draft's time.
    fn sample_of_largest(
        &self,
        event: EventKey,
        least: Sompi,
        avoid: &BTreeSet<Outpoint>,
    ) -> impl Iterator<Item = &Coin> {
        let start = start_of_sample(event);
        let unheld = self.largest_outpoints(least).filter(|outpoint| !avoid.contains(outpoint));
        let ranks = unheld.take(SAMPLE).map(|outpoint| Reverse((*outpoint < start, outpoint)));
        let mut ranks = BinaryHeap::from_iter(ranks);
        from_fn(move || ranks.pop()).filter_map(|Reverse((_, outpoint))| self.view.coins.get(outpoint))
    }

    /// The view that the node would show if the wallet had only these UTXOs.
    fn view_of<'a>(&self, coins: impl IntoIterator<Item = &'a Coin>) -> ChainView {
        let coins = BTreeMap::from_iter(coins.into_iter().map(|coin| (coin.outpoint, coin.clone())));
        let makers = coins.keys().map(|outpoint| outpoint.transaction);
        let own = makers.filter(|id| self.view.own.contains(id)).collect();
        ChainView { virtual_daa: self.view.virtual_daa, coins, own, fee_rate: self.view.fee_rate }
    }
}

fn start_of_sample(event: EventKey) -> Outpoint {
    Outpoint { transaction: TransactionId::from_bytes(*event.as_bytes()), index: 0 }
}

/// Members read a large wallet seldom, and refuse a UTXO that was not spendable at their last read.
fn older_half(mut coins: Vec<&Coin>) -> Vec<&Coin> {
    coins.sort_by_key(|coin| coin.daa_score);
    coins.truncate(coins.len().div_ceil(2));
    coins
}

#[cfg(test)]
mod tests {
    use igra_group::SOMPI_PER_KAS as KAS;
    use igra_tx::{FeeRate, MAX_CHANGE};
    use proptest::{collection::vec, prelude::*};

    use super::*;
    use crate::tests::kit::{coin, event, event_of, group, recipient};

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(12))]

        #[test]
        fn a_shortlist_gives_the_same_drafts_as_the_whole_wallet(
            large in vec(2 * KAS..900 * KAS, 0..300),
            target in 1usize..700,
        ) {
            let (group, limits) = (group(3, 2, None), FeeLimits::default());
            let (chain, avoid) = wallet(&group, &large);
            let whole = |order: &Draft<'_>| igra_tx::draft(&group, &chain.view, order);
            let [small, big, vast] = [1, 1_000, 1_000_000].map(|kas| [event_of(1, kas * KAS / 4).payment]);
            let (successor, earlier) = (recipient(1), whole(&Draft::new(Purpose::Consolidate, &limits))?);
            let shared = [&earlier];
            let order = |purpose| Draft { avoid: &avoid, ..Draft::new(purpose, &limits) };

            let anchored = [&small, &big].map(|due| Draft { must_share: &shared, ..order(Purpose::Pay(due)) });
            let others = [Purpose::Pay(&vast), Purpose::Merge, Purpose::Migrate(&successor)].map(order);
            for order in anchored.iter().chain(&others) {
                prop_assert_eq!(chain.draft(&group, order), whole(order));
            }
            let outputs = |drafted: Result<Proposal, DraftError>| drafted.map(|proposal| proposal.outputs);
            let consolidate = order(Purpose::Consolidate);
            prop_assert_eq!(outputs(chain.draft(&group, &consolidate)), outputs(whole(&consolidate)));
            let payment = whole(&order(Purpose::Pay(&small)))?;
            let divided =
                igra_tx::divide_change(&group, &chain.view, payment.clone(), &limits, target, MAX_CHANGE);
            prop_assert_eq!(chain.divide_change(&group, payment, &limits, target, MAX_CHANGE), divided);
        }

        #[test]
        fn a_payment_from_a_shortlist_is_valid_and_has_as_many_inputs_as_from_the_whole_wallet(
            large in vec(20 * KAS..900 * KAS, 0..900),
            number in 0u64..1_000,
        ) {
            let (group, limits, due) = (group(3, 2, None), FeeLimits::default(), [event(number).payment]);
            let (chain, avoid) = wallet(&group, &large);
            let order = Draft { avoid: &avoid, ..Draft::new(Purpose::Pay(&due), &limits) };
            let terms = Terms { payments: &due, exit: None, successor: None, limits: &limits };
            let free = chain.view.spendable(&group).filter(|coin| !avoid.contains(&coin.outpoint)).count();
            for keep in [MAX_INPUTS, free - 1, free] {
                let whole = igra_tx::draft(&group, &chain.view, &order)?;
                let whole = igra_tx::absorb_surplus(&group, &chain.view, whole, &limits, &avoid, keep);

                let short = chain.absorb_surplus(&group, chain.draft(&group, &order)?, &limits, &avoid, keep);

                prop_assert_eq!(short.inputs.len(), whole.inputs.len());
                prop_assert!(short.outpoints().is_disjoint(&avoid));
                prop_assert_eq!(igra_tx::check(&group, &chain.view, &short, &terms), Ok(()));
            }
        }
    }

    #[test]
    fn a_check_with_a_shortlist_has_the_result_of_a_check_with_the_whole_wallet() {
        let (group, limits, due) = (group(3, 2, None), FeeLimits::default(), [event(1).payment]);
        let terms = Terms { payments: &due, exit: None, successor: None, limits: &limits };
        let (small_pool, _) = wallet(&group, &[900 * KAS]);
        let payment = small_pool.draft(&group, &Draft::new(Purpose::Pay(&due), &limits)).unwrap();
        let divided = small_pool.divide_change(&group, payment, &limits, 64, 4);
        let input = divided.inputs[0].outpoint;
        let part = divided.change(&group)[1].amount.0;

        for (large, expected) in [
            (vec![900 * KAS], Ok(())),
            (vec![900 * KAS; MAX_POOL - 1], Ok(())),
            (vec![900 * KAS; MAX_POOL], Err(CheckError::NeedlessParts)),
            ([vec![900 * KAS], vec![part; MAX_POOL - 1]].concat(), Err(CheckError::NeedlessParts)),
            ([vec![900 * KAS], vec![part - 1; MAX_POOL]].concat(), Ok(())),
            (vec![KAS], Err(CheckError::CoinDiffers(input))),
        ] {
            let (mut chain, _) = wallet(&group, &large);
            assert_eq!(chain.check(&group, &divided, &terms), expected);
            assert_eq!(igra_tx::check(&group, &chain.view, &divided, &terms), expected);

            chain.view.coins.remove(&input);
            assert_eq!(chain.check(&group, &divided, &terms), Err(CheckError::UnknownCoin(input)));
        }
    }

    /// A large wallet with these amounts and many small ones, and UTXOs to avoid. Some UTXOs are too young, and some
    /// are deep enough only because the group made them.
    fn wallet(group: &Group, large: &[u64]) -> (Chain, BTreeSet<Outpoint>) {
        let (template, small) =
            (coin(group, 0, 0), (0..=LARGE as u64).map(|at| KAS / 2 + at % 40 * KAS / 100));
        let coins = Vec::from_iter(large.iter().copied().chain(small).zip(0u64..).map(|(amount, at)| {
            let transaction = TransactionId::from_bytes(*event(at).payment.event.as_bytes());
            let outpoint = Outpoint { transaction, index: 0 };
            Coin { outpoint, amount: Sompi(amount), daa_score: 90 + at % 11, ..template.clone() }
        }));
        let mut chain = Chain::default();
        chain.view.own = coins.iter().step_by(3).map(|coin| coin.outpoint.transaction).collect();
        let avoid = coins.iter().step_by(7).map(|coin| coin.outpoint).collect();
        let (predecessor, fee_rate) = (Vec::new(), FeeRate::new(100));
        chain.update_wallet(
            group,
            WalletUpdate { virtual_daa: 100, coins, predecessor, fee_rate, synced: true },
        );
        assert!(chain.is_large());
        (chain, avoid)
    }
}
