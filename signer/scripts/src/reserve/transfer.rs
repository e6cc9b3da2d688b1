//! The transaction of a refill or a lock, which a single key signs.

use igra_group::{MemberKey, Sompi};
use igra_tx::{Coin, Outpoint, Script, SigHash, Signature, TransactionId, kaspa};
use kaspa_consensus_core::{
    constants::STORAGE_MASS_PARAMETER,
    mass::{UtxoCell, calc_storage_mass},
    subnets::SUBNETWORK_ID_NATIVE,
    tx::{Transaction, TransactionInput, TransactionOutput},
};

use super::{Reserve, script::TAKE, total};
use crate::p2sh;

/// A refill or a lock, ready to be signed by the key for which it was built.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    pub inputs: Vec<Coin>,
    /// The amount that reaches the group (output 1 of a refill) or the cold address (output 0 of a lock).
    pub amount: Sompi,
    /// The amount that goes to the miner.
    pub fee: Sompi,
    /// The amount that output 0 of a refill returns to the reserve. Zero for a lock.
    pub remainder: Sompi,
    blank: Transaction,
    redeem_script: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TransferError {
    /// The script does not have this key.
    #[error("the key {0} is neither the refill key nor an owner's key of this reserve")]
    UnknownKey(MemberKey),
    /// The UTXOs that could pay for a refill are too young.
    #[error("the reserve's window has not passed: the next refill is possible at DAA score {ripe_at}")]
    NotRipe {
        /// The DAA score from which a refill is possible.
        ripe_at: u64,
    },
    /// Waiting does not help.
    #[error(
        "the reserve holds {balance}, whose share is too small for a refill: fund the reserve, or let the owners take the rest"
    )]
    TooSmall {
        /// The balance of the reserve address.
        balance: Sompi,
    },
}

#[derive(Clone, Copy)]
pub(super) enum Kind {
    Refill,
    Lock,
}

/// Builds the transfers of one kind for one key.
#[derive(Clone, Copy)]
pub(super) struct Template<'a> {
    pub reserve: &'a Reserve,
    pub kind: Kind,
    /// The script tries its keys in order, and each try adds mass.
    sig_ops: u8,
}

impl Transfer {
    /// The id of the transaction, which signatures do not change.
    pub fn id(&self) -> TransactionId {
        kaspa::transaction_id(&self.blank)
    }

    /// The transaction, ready to submit. `signer` is called once for each input.
    pub fn sign(&self, signer: impl Fn(&SigHash) -> Signature) -> Transaction {
        let hashes = p2sh::sighashes(&self.blank, self.inputs.iter().map(kaspa::utxo_entry).collect());
        let mut signed = self.blank.clone();
        for (input, hash) in signed.inputs.iter_mut().zip(&hashes) {
            input.signature_script = p2sh::signature_script(&[signer(hash)], !TAKE, &self.redeem_script);
        }
        signed
    }

    pub(super) fn storage_mass(&self) -> u64 {
        self.blank.storage_mass()
    }
}

impl<'a> Template<'a> {
    pub(super) fn new(reserve: &'a Reserve, kind: Kind, key: &MemberKey) -> Result<Self, TransferError> {
        match (1..).zip(reserve.parameters.keys()).find(|(_, known)| *known == key) {
            Some((sig_ops, _)) => Ok(Self { reserve, kind, sig_ops }),
            None => Err(TransferError::UnknownKey(key.clone())),
        }
    }

    pub(super) fn refill_by_refill_key(reserve: &'a Reserve) -> Self {
        Self { reserve, kind: Kind::Refill, sig_ops: 1 }
    }

    /// The template of the transfer with the highest mass.
    pub(super) fn refill_by_last_owner(reserve: &'a Reserve) -> Self {
        Self { reserve, kind: Kind::Refill, sig_ops: 1 + reserve.owners.threshold().members() }
    }

    /// Builds the transfer. The amounts must leave no output empty.
    pub(super) fn transfer(self, inputs: &[Coin], amount: Sompi, fee: Sompi) -> Transfer {
        let remainder = Sompi(total(inputs).0 - amount.0 - fee.0);
        let blank = self.blank(inputs.iter().map(|utxo| utxo.outpoint), amount, remainder);
        let spent = inputs.iter().map(|utxo| UtxoCell::new(1, utxo.amount.0));
        let mass =
            calc_storage_mass(false, spent, blank.outputs.iter().map(UtxoCell::from), STORAGE_MASS_PARAMETER);
        let blank = blank.with_storage_mass(mass.expect("the mass of two outputs does not overflow"));
        let redeem_script = self.reserve.redeem_script.clone();
        Transfer { inputs: inputs.to_vec(), amount, fee, remainder, blank, redeem_script }
    }

    /// The relay mass with so many inputs. It does not depend on the amounts.
    pub(super) fn grams(self, inputs: usize) -> u64 {
        let any = Outpoint { transaction: TransactionId::from_bytes([0; 32]), index: 0 };
        p2sh::grams(
            self.reserve.network(),
            &self.blank(std::iter::repeat_n(any, inputs), Sompi::ZERO, Sompi::ZERO),
        )
    }

    fn blank(self, spent: impl Iterator<Item = Outpoint>, amount: Sompi, remainder: Sompi) -> Transaction {
        let Reserve { parameters, redeem_script, script, cold_script, .. } = self.reserve;
        let output =
            |to: &Script, amount: Sompi| TransactionOutput::new(amount.0, kaspa::script_public_key(to));
        let (sequence, outputs) = match self.kind {
            Kind::Refill => {
                (parameters.window_daa, vec![output(script, remainder), output(&parameters.group, amount)])
            }
            Kind::Lock => (kaspa::SEQUENCE, vec![output(cold_script, amount)]),
        };
        let unlock = p2sh::signature_script(&[p2sh::BLANK_SIGNATURE], !TAKE, redeem_script);
        let input = |outpoint| {
            TransactionInput::new(kaspa::outpoint(outpoint), unlock.clone(), sequence, self.sig_ops)
        };
        Transaction::new(
            kaspa::VERSION,
            spent.map(input).collect(),
            outputs,
            0,
            SUBNETWORK_ID_NATIVE,
            0,
            Vec::new(),
        )
    }
}
