//! One transaction of a signing file, with its mass and the hashes that members sign.

use std::ops::RangeInclusive;

use borsh::BorshSerialize;
use igra_group::{Sompi, Wallet};
use igra_tx::{ALL_MONEY, Outpoint, SMALLEST_PAYMENT, Script, SigHash, Signature, kaspa};
use kaspa_consensus_core::{
    subnets::SUBNETWORK_ID_NATIVE,
    tx::{Transaction, TransactionInput, TransactionOutput, UtxoEntry},
};
use kaspa_txscript::pay_to_script_hash_script;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::p2sh;

/// The largest mass of one transaction: a fifth of a block.
pub const MAX_GRAMS: u64 = 100_000;
/// The storage mass of two such outputs is [`MAX_GRAMS`].
pub(crate) const SMALLEST_PART: Sompi = Sompi(20_000_000);
const MAX_SCRIPT_BYTES: usize = 10_000;

/// A transaction that pays one address. The amount that the outputs leave of the inputs is the fee.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Spend {
    /// The UTXOs that it spends.
    pub inputs: Vec<Input>,
    /// The script of the output.
    pub to: Script,
    /// The amount of the output.
    pub amount: Sompi,
    /// The timelock of the inputs' branch, if it has one.
    // The fingerprint covers timelocks separately, and only in files that have any.
    #[borsh(skip)]
    pub timelock: Option<Timelock>,
    /// The amount of a second output, which returns to the address of the only input. A file cannot name another
    /// address for it, and locked funds stay locked.
    // The fingerprint also covers remainders separately, and only in files that have any.
    #[borsh(skip)]
    pub remainder: Option<Sompi>,
}

/// Lets fewer keys spend a UTXO once it has reached an age.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "RecoveryTimelock")]
pub struct Timelock {
    /// The number of keys that must sign.
    pub threshold: u8,
    /// The age, in DAA scores.
    pub after_daa: u64,
}

/// A P2SH UTXO whose script has a branch with the wallet's multisig.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Input {
    pub outpoint: Outpoint,
    /// The amount of the UTXO. If it is wrong, the signatures of this input are invalid, but not those of the others.
    pub amount: Sompi,
    /// The script whose hash the UTXO has.
    pub redeem_script: Vec<u8>,
    /// The value that makes the script's `If` select the multisig.
    pub branch: bool,
}

impl Timelock {
    /// Kaspa reads only the low 32 bits of a relative timelock, so a longer one would end early.
    pub(crate) const AGES_DAA: RangeInclusive<u64> = 1..=u32::MAX as u64;

    /// The values are checked later, by the reserve or the signing file that gets the timelock.
    pub fn new(threshold: u8, after_daa: u64) -> Self {
        Self { threshold, after_daa }
    }

    fn fits(self, wallet: &Wallet) -> bool {
        (1..wallet.threshold().needed()).contains(&self.threshold) && Self::AGES_DAA.contains(&self.after_daa)
    }
}

impl Input {
    /// The output script of the UTXO.
    pub fn script(&self) -> Script {
        p2sh::output_script(&self.redeem_script)
    }
}

impl Spend {
    pub fn total(&self) -> Sompi {
        self.inputs.iter().fold(Sompi::ZERO, |sum, input| sum.saturating_add(input.amount))
    }

    /// The amount that goes to the miner.
    pub fn fee(&self) -> Sompi {
        Sompi(
            self.total().0.saturating_sub(self.amount.0).saturating_sub(self.remainder.unwrap_or_default().0),
        )
    }

    /// The fee in sompi per gram, rounded up.
    pub fn fee_rate(&self, wallet: &Wallet) -> u64 {
        self.fee().0.div_ceil(self.grams(wallet))
    }

    /// The mass for which a Kaspa node charges before it relays the signed transaction.
    pub(crate) fn grams(&self, wallet: &Wallet) -> u64 {
        p2sh::grams(wallet.network(), &self.blank(wallet))
    }

    /// The transaction with zeros in place of the signatures. It has the id and the size of the signed one.
    pub(crate) fn blank(&self, wallet: &Wallet) -> Transaction {
        self.transaction(wallet, || vec![p2sh::BLANK_SIGNATURE; self.needed(wallet)])
    }

    /// The exact number of signatures in each input.
    pub(super) fn needed(&self, wallet: &Wallet) -> usize {
        usize::from(self.timelock.map_or(wallet.threshold().needed(), |timelock| timelock.threshold))
    }

    /// `signatures` is called once for each input, and returns at least as many as are needed.
    pub(super) fn transaction(
        &self,
        wallet: &Wallet,
        mut signatures: impl FnMut() -> Vec<Signature>,
    ) -> Transaction {
        // Signatures cover this count, so it must suffice whichever members sign.
        let sig_ops = wallet.threshold().members();
        let sequence = self.timelock.map_or(kaspa::SEQUENCE, |timelock| timelock.after_daa);
        let input = |input: &Input| {
            let script = p2sh::signature_script(
                &signatures()[..self.needed(wallet)],
                input.branch,
                &input.redeem_script,
            );
            TransactionInput::new(kaspa::outpoint(input.outpoint), script, sequence, sig_ops)
        };
        let inputs = self.inputs.iter().map(input).collect();
        let output =
            |amount: Sompi, to: &Script| TransactionOutput::new(amount.0, kaspa::script_public_key(to));
        // A refill has its remainder first. By this order, signers distinguish a take to the group from a refill.
        let mut outputs = vec![output(self.amount, &self.to)];
        outputs
            .extend(self.remainder.zip(self.inputs.first()).map(|(rest, from)| output(rest, &from.script())));
        Transaction::new(kaspa::VERSION, inputs, outputs, 0, SUBNETWORK_ID_NATIVE, 0, Vec::new())
    }

    pub(super) fn sighashes(&self, wallet: &Wallet) -> Vec<SigHash> {
        let entry = |input: &Input| {
            UtxoEntry::new(input.amount.0, pay_to_script_hash_script(&input.redeem_script), 0, false, None)
        };
        p2sh::sighashes(&self.blank(wallet), self.inputs.iter().map(entry).collect())
    }

    /// The first reason for which the transaction cannot be sent.
    pub(super) fn problem(&self, wallet: &Wallet) -> Option<&'static str> {
        if self.amount < SMALLEST_PAYMENT {
            Some("sends less than 0.02 KAS")
        } else if self.fee() == Sompi::ZERO {
            Some("leaves nothing for the fee")
        } else if self.remainder.is_some() && (self.inputs.len() > 1 || self.timelock.is_some()) {
            Some("has a remainder together with several inputs or a timelock")
        } else if self.remainder.is_some_and(|remainder| remainder.min(self.amount) < SMALLEST_PART) {
            Some("splits off less than 0.2 KAS")
        } else if !self.to.is_standard() {
            Some("does not pay an address")
        } else if self.timelock.is_some_and(|timelock| !timelock.fits(wallet)) {
            Some("has an impossible timelock")
        } else if self.inputs.iter().any(|input| input.redeem_script.len() > MAX_SCRIPT_BYTES)
            || self.grams(wallet) > MAX_GRAMS
        {
            Some("is too large")
        } else {
            None
        }
    }
}

/// Whether UTXOs with these amounts can exist together.
pub(super) fn is_money<'a>(mut inputs: impl Iterator<Item = &'a Input>) -> bool {
    let add =
        |sum: Sompi, input: &Input| sum.checked_add(input.amount).filter(|_| input.amount > Sompi::ZERO);
    inputs.try_fold(Sompi::ZERO, add).is_some_and(|sum| sum <= ALL_MONEY)
}
