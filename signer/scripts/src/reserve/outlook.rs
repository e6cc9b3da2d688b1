//! Forecasts how much refills can bring the group now and later.

use std::{cmp::Reverse, collections::BinaryHeap, iter};

use igra_group::Sompi;
use igra_tx::{Coin, FeeRate};

use super::{MAX_INPUTS, Reserve, fees::Fees, largest_first, total, transfer::Template};

/// Bounds the work of a forecast. An amount that needs more refills counts as out of reach.
const MOST_REFILLS: usize = 100_000;

/// The state of a reserve at one DAA score. It assumes full refills by the refill key at the lowest fee, and no deposits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outlook {
    /// The balance of the reserve address.
    pub balance: Sompi,
    /// The balance of the cold address. Anybody can pay that address, so a small balance is no proof of a lock.
    pub cold_balance: Sompi,
    /// The amount that refills can bring the group now, after fees.
    pub available: Sompi,
    /// The first DAA score, from now on, at which a refill is possible. `None` if the balance is too small for one.
    pub next_refill: Option<u64>,
    /// The DAA score from which a recovery can spend the oldest UTXO of the cold address.
    pub recovery_at: Option<u64>,
    /// DAA scores from now on, each with the total that refills have brought by then.
    arrivals: Vec<(u64, Sompi)>,
}

/// The refills that follow if each is sent as early as possible.
pub(super) struct Forecast {
    fees: Fees,
    window_daa: u64,
    start: u64,
    /// For each UTXO, the DAA score from which a refill can spend it, and its amount.
    utxos: Vec<(u64, Sompi)>,
}

impl Reserve {
    /// The outlook for the UTXOs of the reserve address and the cold address.
    pub fn outlook(&self, utxos: &[Coin], daa_score: u64) -> Outlook {
        let (own, cold) = (largest_first(utxos, &self.script), largest_first(utxos, &self.cold_script));
        let forecast = Forecast::new(self, Fees::of(Template::refill_by_refill_key(self)), &own, daa_score);
        let (mut arrivals, mut arrived) = (vec![(daa_score, Sompi::ZERO)], Sompi::ZERO);
        for (at, amount) in forecast.refills() {
            arrived = arrived.saturating_add(amount);
            arrivals.push((at, arrived));
        }
        let (_, available) = arrivals[arrivals.partition_point(|(at, _)| *at == daa_score) - 1];
        let next_refill = arrivals.get(1).map(|(at, _)| *at);
        let recovery = self.parameters.recovery;
        let recovery_at =
            recovery.and_then(|it| cold.iter().map(|utxo| self.spendable_at(utxo, it.after_daa)).min());
        Outlook {
            balance: total(&own),
            cold_balance: total(&cold),
            available,
            next_refill,
            recovery_at,
            arrivals,
        }
    }
}

impl Outlook {
    /// The DAA score by which refills can have brought the group this amount. `None` if they never can.
    pub fn arrival(&self, amount: Sompi) -> Option<u64> {
        self.arrivals.get(self.arrivals.partition_point(|(_, arrived)| *arrived < amount)).map(|(at, _)| *at)
    }
}

impl Forecast {
    pub(super) fn new(reserve: &Reserve, fees: Fees, utxos: &[Coin], start: u64) -> Self {
        let window_daa = reserve.parameters.window_daa;
        let utxos = utxos.iter().map(|utxo| (reserve.spendable_at(utxo, window_daa), utxo.amount)).collect();
        Self { fees, window_daa, start, utxos }
    }

    /// The DAA score of each refill, and the amount that the group gets.
    pub(super) fn refills(&self) -> impl Iterator<Item = (u64, Sompi)> {
        let mut young = BinaryHeap::from_iter(self.utxos.iter().copied().map(Reverse));
        let (mut ripe, mut now) = (BinaryHeap::new(), self.start);
        let next = move || loop {
            while let Some(Reverse((_, amount))) = young.peek().copied().filter(|Reverse((at, _))| *at <= now)
            {
                young.pop();
                ripe.push(amount);
            }
            if let Some((amount, remainder)) = self.refill(&mut ripe) {
                young.push(Reverse((now.checked_add(self.window_daa)?, remainder)));
                return Some((now, amount));
            }
            now = young.peek().map(|Reverse((at, _))| *at)?;
        };
        iter::from_fn(next).take(MOST_REFILLS)
    }

    /// Removes the inputs of one refill. Returns its amount and its remainder.
    fn refill(&self, ripe: &mut BinaryHeap<Sompi>) -> Option<(Sompi, Sompi)> {
        let mut inputs = Vec::from_iter(iter::from_fn(|| ripe.pop()).take(MAX_INPUTS));
        let quote = self.fees.best(inputs.iter().copied(), FeeRate::default());
        ripe.extend(inputs.split_off(quote.map_or(0, |quote| quote.inputs)));
        let quote = quote?;
        Some((quote.less(quote.lowest_fee()), Sompi::checked_sum(inputs)?.checked_sub(quote.released)?))
    }
}
