//! A reserve: an address from which online keys can move only a share to the group in each window, while the owners'
//! offline keys can take everything. It is optional, and its scripts are unaudited.
//!
//! | spend | signed by | moves |
//! |---|---|---|
//! | [refill](Reserve::refill) | the refill key or one owner | at most the share of UTXOs that are one window old, to the group |
//! | [lock](Reserve::lock) | the same | whole UTXOs, at once, to the cold address |
//! | [take](Reserve::take) | k owners | anything, from both addresses |
//! | [recovery](Reserve::recover) | fewer owners | old UTXOs of the cold address |
//!
//! Each function that accepts UTXOs ignores those of other addresses.

mod bound;
mod error;
mod fees;
mod json;
mod lock;
mod outlook;
mod parameters;
mod refill;
mod script;
mod share;
mod take;
mod transfer;

use std::cmp::Reverse;

use igra_group::{Network, Sompi, Wallet};
use igra_tx::{Coin, Script, kaspa};

use crate::p2sh;
pub use crate::signing::Timelock as Recovery;
pub use bound::Bound;
pub use error::ReserveError;
pub use lock::Locks;
pub use outlook::Outlook;
pub use parameters::Parameters;
pub use share::Share;
pub use take::{TakeError, Withdrawal};
pub use transfer::{Transfer, TransferError};

/// The factor between a policy's times and the DAA scores in the scripts. It is part of format 1, and stays 10 even if
/// Kaspa's block rate changes: with another value, the same policy would derive another address.
pub const DAA_PER_SECOND: u64 = 10;
/// The script names each owner twice and the refill key once, and nodes relay at most 15 signature operations.
pub const MAX_OWNERS: usize = 7;
/// The most UTXOs that the script lets one refill or lock spend. Another value would change the address.
pub const MAX_INPUTS: usize = 8;
/// No descriptor is larger.
pub const MAX_DESCRIPTOR_BYTES: usize = 64 << 10;

const DAA_PER_DAY: u64 = 24 * 60 * 60 * DAA_PER_SECOND;

/// A checked descriptor. Its serde form is the descriptor file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reserve {
    parameters: Parameters,
    owners: Wallet,
    redeem_script: Vec<u8>,
    script: Script,
    cold_redeem_script: Vec<u8>,
    cold_script: Script,
}

impl Reserve {
    /// Derives both addresses. Refuses parameters with which a spend would be impossible, or a rule would not bind.
    pub fn new(parameters: Parameters) -> Result<Self, ReserveError> {
        let owners = parameters.check()?;
        let cold_redeem_script = script::cold(&parameters);
        let cold_script = p2sh::output_script(&cold_redeem_script);
        let redeem_script = script::reserve(&parameters, &cold_script);
        let script = p2sh::output_script(&redeem_script);
        let reserve = Self { parameters, owners, redeem_script, script, cold_redeem_script, cold_script };
        let (max_fee, least) = (reserve.parameters.max_fee, reserve.lowest_fee_cap());
        if max_fee < least {
            return Err(ReserveError::FeeCapTooLow { max_fee, least });
        }
        Ok(reserve)
    }

    pub fn parameters(&self) -> &Parameters {
        &self.parameters
    }

    pub fn network(&self) -> Network {
        self.parameters.network
    }

    /// The owners' keys and threshold, for a signing file. The wallet's own address is not used.
    pub fn owners(&self) -> &Wallet {
        &self.owners
    }

    /// The address to fund.
    pub fn address(&self) -> String {
        self.address_of(&self.script)
    }

    /// The address that locks pay. Online keys cannot spend from it.
    pub fn cold_address(&self) -> String {
        self.address_of(&self.cold_script)
    }

    /// The address that refills pay.
    pub fn group_address(&self) -> String {
        self.address_of(&self.parameters.group)
    }

    /// The output script of the reserve address.
    pub fn script(&self) -> &Script {
        &self.script
    }

    pub fn cold_script(&self) -> &Script {
        &self.cold_script
    }

    /// The script that a spend from the reserve address reveals.
    pub fn redeem_script(&self) -> &[u8] {
        &self.redeem_script
    }

    /// The script that a spend from the cold address reveals.
    pub fn cold_redeem_script(&self) -> &[u8] {
        &self.cold_redeem_script
    }

    fn address_of(&self, script: &Script) -> String {
        script.to_address(self.network()).expect("a checked reserve has only standard output scripts")
    }

    /// The first DAA score at which a node accepts a spend of the UTXO with this relative timelock.
    fn spendable_at(&self, utxo: &Coin, timelock_daa: u64) -> u64 {
        let maturity = if utxo.coinbase { kaspa::params(self.network()).coinbase_maturity() } else { 0 };
        match timelock_daa.max(maturity) {
            // The caller may have read the DAA score just before the UTXO appeared.
            0 => 0,
            age => utxo.daa_score.saturating_add(age),
        }
    }
}

/// The UTXOs of one address, each once, in an order that does not depend on the node.
fn largest_first(utxos: &[Coin], script: &Script) -> Vec<Coin> {
    let own = utxos.iter().filter(|utxo| utxo.script == *script && utxo.amount > Sompi::ZERO);
    let mut own = Vec::from_iter(own.cloned());
    own.sort_by_key(|utxo| (Reverse(utxo.amount), utxo.outpoint));
    own.dedup_by_key(|utxo| utxo.outpoint);
    own
}

fn total(utxos: &[Coin]) -> Sompi {
    utxos.iter().map(|utxo| utxo.amount).fold(Sompi::ZERO, Sompi::saturating_add)
}
