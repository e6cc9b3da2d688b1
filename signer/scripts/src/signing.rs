//! A signing file: transactions that the members of a multisig sign one after another, on machines without a network.
//! They are the members of a group, or the owners of a reserve.
//!
//! A [`SigningFile`] is always well-formed, and each of its signatures verifies. It does not know what its scripts are
//! for, so a command must check them before it signs, as the `check` of a rescue or of a reserve does.

mod error;
mod json;
mod plan;
mod spend;

use std::collections::{BTreeMap, BTreeSet};

use igra_group::{Digest, MemberKey, SignatureScheme, Sompi, Wallet, tagged_hash};
use igra_tx::{SigHash, Signature};
use kaspa_consensus_core::tx::Transaction;
use secp256k1::{Message, SECP256K1, XOnlyPublicKey, schnorr};

pub use error::FileError;
pub(crate) use plan::Terms;
pub use plan::{Misleading, Plan};
pub(crate) use spend::SMALLEST_PART;
pub use spend::{Input, MAX_GRAMS, Spend, Timelock};

/// The most UTXOs that one file spends.
pub const MAX_INPUTS: usize = 10_000;
/// No signing file is larger, even with [`MAX_INPUTS`] inputs and the signatures of 15 members.
pub const MAX_BYTES: usize = 64 << 20;

const FINGERPRINT_TAG: &str = "igra.dev 2026 signing file v1";

/// Transactions, and the signatures that members of one wallet have added.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SigningFile {
    wallet: Wallet,
    spends: Vec<Spend>,
    /// Each member has one signature for each input of each transaction, in their order.
    signatures: BTreeMap<MemberKey, Vec<Signature>>,
}

impl SigningFile {
    /// A file that nobody has signed yet.
    pub fn new(wallet: Wallet, spends: Vec<Spend>) -> Result<Self, FileError> {
        if wallet.scheme() != SignatureScheme::Schnorr {
            return Err(FileError::Ecdsa);
        }
        let inputs = || spends.iter().flat_map(|spend| &spend.inputs);
        if !(1..=MAX_INPUTS).contains(&inputs().count()) {
            return Err(FileError::InputCount { most: MAX_INPUTS });
        }
        if !spend::is_money(inputs()) {
            return Err(FileError::Amounts);
        }
        let mut spent = BTreeSet::new();
        if let Some(twice) = inputs().find(|input| !spent.insert(input.outpoint)) {
            return Err(FileError::SpentTwice(twice.outpoint));
        }
        for (number, spend) in (1..).zip(&spends) {
            if let Some(problem) = spend.problem(&wallet) {
                return Err(FileError::Transaction { number, problem });
            }
        }
        Ok(Self { wallet, spends, signatures: BTreeMap::new() })
    }

    /// The wallet whose members sign.
    pub fn wallet(&self) -> &Wallet {
        &self.wallet
    }

    /// The transactions, without their signatures.
    pub fn spends(&self) -> &[Spend] {
        &self.spends
    }

    /// The sum that returns to the inputs' addresses, if the file spends only a part of a UTXO.
    pub fn remainder(&self) -> Option<Sompi> {
        self.spends.iter().filter_map(|spend| spend.remainder).reduce(Sompi::saturating_add)
    }

    /// A hash of everything but the signatures. It reveals accidental damage, and members can compare it.
    pub fn fingerprint(&self) -> Digest {
        let mut bytes =
            borsh::to_vec(&(self.wallet.group_id(), &self.spends)).expect("a vector takes all bytes");
        let timelocks = Vec::from_iter(self.spends.iter().map(|spend| spend.timelock));
        if self.remainder().is_some() {
            let remainders = Vec::from_iter(self.spends.iter().map(|spend| spend.remainder));
            bytes.extend(borsh::to_vec(&(timelocks, remainders)).expect("a vector takes all bytes"));
        } else if timelocks.iter().any(Option::is_some) {
            bytes.extend(borsh::to_vec(&timelocks).expect("a vector takes all bytes"));
        }
        Digest(tagged_hash(FINGERPRINT_TAG, &bytes))
    }

    /// The members that have signed.
    pub fn signed_by(&self) -> impl Iterator<Item = &MemberKey> {
        self.signatures.keys()
    }

    /// How many members must sign in all.
    pub fn needed(&self) -> usize {
        self.spends.iter().map(|spend| spend.needed(&self.wallet)).max().expect("a file has a transaction")
    }

    /// How many more members must sign.
    pub fn lacks(&self) -> usize {
        self.needed().saturating_sub(self.signatures.len())
    }

    /// Adds a member's signatures. `signer` is called once for each input.
    pub fn sign(&mut self, key: MemberKey, signer: impl Fn(&SigHash) -> Signature) -> Result<(), FileError> {
        let hashes = self.sighashes();
        let signatures = hashes.iter().map(signer).collect();
        self.add(key, signatures, &hashes)
    }

    /// Adds the signatures from another copy of this file.
    pub fn merge(&mut self, copy: Self) -> Result<(), FileError> {
        if (&self.wallet, &self.spends) != (&copy.wallet, &copy.spends) {
            return Err(FileError::NotACopy);
        }
        self.signatures.extend(copy.signatures);
        Ok(())
    }

    /// The signed transactions, ready to submit, in the order of [`Self::spends`].
    pub fn transactions(&self) -> Result<Vec<Transaction>, FileError> {
        if self.lacks() > 0 {
            return Err(FileError::Incomplete { signed: self.signatures.len(), needed: self.needed() });
        }
        // The script needs the signatures in the order of its keys.
        let signers = self.wallet.keys().iter().filter_map(|key| self.signatures.get(key));
        let mut signers = Vec::from_iter(signers.map(|signatures| signatures.iter()));
        let mut next = || Vec::from_iter(signers.iter_mut().filter_map(Iterator::next).copied());
        Ok(self.spends.iter().map(|spend| spend.transaction(&self.wallet, &mut next)).collect())
    }

    fn sighashes(&self) -> Vec<SigHash> {
        self.spends.iter().flat_map(|spend| spend.sighashes(&self.wallet)).collect()
    }

    fn add(
        &mut self,
        key: MemberKey,
        signatures: Vec<Signature>,
        hashes: &[SigHash],
    ) -> Result<(), FileError> {
        if !self.wallet.keys().contains(&key) {
            return Err(FileError::NotAMember(key));
        }
        let is_valid = |(hash, signature): (&SigHash, &Signature)| verify(&key, hash, signature).is_ok();
        if signatures.len() != hashes.len() || !hashes.iter().zip(&signatures).all(is_valid) {
            return Err(FileError::Signature(key));
        }
        self.signatures.insert(key, signatures);
        Ok(())
    }
}

fn verify(key: &MemberKey, hash: &SigHash, signature: &Signature) -> Result<(), secp256k1::Error> {
    let (key, signature) =
        (XOnlyPublicKey::from_slice(key.as_bytes())?, schnorr::Signature::from_slice(&signature.0)?);
    SECP256K1.verify_schnorr(&signature, &Message::from_digest(hash.0), &key)
}
