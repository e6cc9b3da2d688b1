//! Finds the fees that both the nodes and the script accept, and the UTXOs that are worth their fee.

use std::{array, cmp::Reverse};

use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_tx::{ALL_MONEY, FeeRate, MINIMUM_SOMPI_PER_GRAM, SMALLEST_PAYMENT};

use super::{
    MAX_INPUTS, Reserve, Share,
    transfer::{Kind, Template},
};

/// The remainder is never smaller than the refill, and the storage mass of two such outputs fits a block.
const SMALLEST_REFILL: Sompi = Sompi(2 * SMALLEST_PAYMENT.0);

/// Prices the transfers of one template.
pub(super) struct Fees {
    kind: Kind,
    share: Share,
    max_fee: Sompi,
    /// The relay mass with one input, two inputs, and so on.
    grams: [u64; MAX_INPUTS],
}

/// A possible transfer from the first UTXOs of a list.
#[derive(Clone, Copy)]
pub(super) struct Quote {
    pub inputs: usize,
    /// The most that may leave the reserve address, including the fee.
    pub released: Sompi,
    grams: u64,
    highest_fee: Sompi,
}

impl Reserve {
    /// The smallest UTXO from which every key can refill. Every key can then lock the remainder.
    pub fn smallest_refillable(&self) -> Sompi {
        let share = SMALLEST_REFILL.0 + relay_fee(Template::refill_by_last_owner(self).grams(1)).0;
        Sompi(share.div_ceil(self.parameters.share.basis_points()) * Share::WHOLE)
    }

    /// The fee cap with which nodes relay every transfer by every key.
    pub(super) fn lowest_fee_cap(&self) -> Sompi {
        // A higher cap makes the script a few bytes longer, so the exact fee would not be enough as a suggestion.
        let fee = relay_fee(Template::refill_by_last_owner(self).grams(MAX_INPUTS));
        Sompi(fee.0.next_multiple_of(SOMPI_PER_KAS / 100))
    }
}

impl Fees {
    pub(super) fn of(template: Template<'_>) -> Self {
        let (parameters, grams) =
            (template.reserve.parameters(), array::from_fn(|at| template.grams(at + 1)));
        Self { kind: template.kind, share: parameters.share, max_fee: parameters.max_fee, grams }
    }

    /// The transfer that delivers the most. It leaves out dust, which adds more to the fee than to the share.
    pub(super) fn best(&self, largest_first: impl Iterator<Item = Sompi>, rate: FeeRate) -> Option<Quote> {
        self.quotes(largest_first).min_by_key(|quote| Reverse(quote.less(quote.fee(rate, 0))))
    }

    /// The possible transfers from the first UTXO, the first two UTXOs, and so on.
    pub(super) fn quotes(&self, amounts: impl Iterator<Item = Sompi>) -> impl Iterator<Item = Quote> {
        let sums = amounts.scan(Sompi::ZERO, |sum, amount| {
            *sum = sum.saturating_add(amount);
            (*sum <= ALL_MONEY).then_some(*sum)
        });
        (1..=MAX_INPUTS).zip(sums).filter_map(move |(inputs, sum)| self.quote(inputs, sum))
    }

    fn quote(&self, inputs: usize, sum: Sompi) -> Option<Quote> {
        let (share, grams) = (self.share.of(sum), self.grams[inputs - 1]);
        let (released, smallest) = match self.kind {
            Kind::Refill => (share, SMALLEST_REFILL),
            Kind::Lock => (sum, SMALLEST_PAYMENT),
        };
        let highest_fee = released.checked_sub(smallest)?.min(share).min(self.max_fee);
        (relay_fee(grams) <= highest_fee).then_some(Quote { inputs, released, grams, highest_fee })
    }
}

impl Quote {
    /// The possible fee that is closest to the rate. Storage mass counts only while transactions compete for blocks.
    pub(super) fn fee(self, rate: FeeRate, storage_mass: u64) -> Sompi {
        let grams = if rate.is_busy() { self.grams.max(storage_mass) } else { self.grams };
        Sompi(grams.saturating_mul(rate.get())).clamp(self.lowest_fee(), self.highest_fee)
    }

    pub(super) fn lowest_fee(self) -> Sompi {
        relay_fee(self.grams)
    }

    /// The amount that the destination receives at most with this fee.
    pub(super) fn less(self, fee: Sompi) -> Sompi {
        Sompi(self.released.0 - fee.0)
    }
}

fn relay_fee(grams: u64) -> Sompi {
    Sompi(grams * MINIMUM_SOMPI_PER_GRAM)
}
