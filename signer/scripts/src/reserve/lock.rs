//! Builds the locks that move a reserve's UTXOs to the cold address, out of reach of online keys.

use igra_group::MemberKey;
use igra_tx::{Coin, FeeRate};

use super::{
    Reserve,
    fees::Fees,
    largest_first,
    transfer::{Kind, Template, Transfer, TransferError},
};

/// The transactions that lock a reserve, and the UTXOs that they leave.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Locks {
    /// The locks, largest UTXO first.
    pub transfers: Vec<Transfer>,
    /// UTXOs whose share cannot pay the fee of a lock, even together. A take has no such limit.
    pub too_small: Vec<Coin>,
    /// Mining rewards that nobody can spend yet.
    pub immature: Vec<Coin>,
}

impl Reserve {
    /// Locks all UTXOs, for the refill key or an owner's key. Each UTXO that can pay its own fee has its own transaction,
    /// so that a thief's refill invalidates as little as possible.
    ///
    /// The fee is raised to what nodes relay, and lowered to what the script allows.
    pub fn lock(
        &self,
        utxos: &[Coin],
        daa_score: u64,
        rate: FeeRate,
        key: &MemberKey,
    ) -> Result<Locks, TransferError> {
        let template = Template::new(self, Kind::Lock, key)?;
        let (fees, own) = (Fees::of(template), largest_first(utxos, &self.script));
        let (mature, immature): (Vec<_>, Vec<_>) =
            own.into_iter().partition(|utxo| self.spendable_at(utxo, 0) <= daa_score);
        let fewest = |utxos: &[Coin]| fees.quotes(utxos.iter().map(|utxo| utxo.amount)).next();
        let (mut transfers, mut left) = (Vec::new(), mature.as_slice());
        while let Some(quote) = fewest(left) {
            let (inputs, others) = left.split_at(quote.inputs);
            let paying = |fee| template.transfer(inputs, quote.less(fee), fee);
            transfers.push(paying(quote.fee(rate, paying(quote.lowest_fee()).storage_mass())));
            left = others;
        }
        Ok(Locks { transfers, too_small: left.to_vec(), immature })
    }
}
