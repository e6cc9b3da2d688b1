//! The parts that all signed spends of our scripts share: signature script, signature hashes and mass.

use igra_group::Network;
use igra_tx::{Script, SigHash, Signature, kaspa};
use kaspa_consensus_core::{
    hashing::{
        sighash::{SigHashReusedValuesUnsync, calc_schnorr_signature_hash},
        sighash_type::SIG_HASH_ALL,
    },
    mass::MassCalculator,
    tx::{PopulatedTransaction, Transaction, UtxoEntry},
};
use kaspa_txscript::{
    opcodes::codes::{OpData65, OpFalse, OpTrue},
    pay_to_script_hash_script, pay_to_script_hash_signature_script,
};

/// Gives an unsigned transaction the size of the signed one.
pub(crate) const BLANK_SIGNATURE: Signature = Signature([0; 64]);

pub(crate) fn output_script(redeem_script: &[u8]) -> Script {
    kaspa::from_script_public_key(&pay_to_script_hash_script(redeem_script))
}

/// `branch` is the value for the redeem script's first `If`.
pub(crate) fn signature_script(signatures: &[Signature], branch: bool, redeem_script: &[u8]) -> Vec<u8> {
    let push = |signature: &Signature| [&[OpData65][..], &signature.0, &[SIG_HASH_ALL.to_u8()]].concat();
    let mut pushes = Vec::from_iter(signatures.iter().flat_map(push));
    pushes.push(if branch { OpTrue } else { OpFalse });
    pay_to_script_hash_signature_script(redeem_script.to_vec(), pushes)
        .expect("the length of a script is checked before it is pushed")
}

/// The hash to sign for each input.
pub(crate) fn sighashes(transaction: &Transaction, utxos: Vec<UtxoEntry>) -> Vec<SigHash> {
    let (populated, reused) =
        (PopulatedTransaction::new(transaction, utxos), SigHashReusedValuesUnsync::new());
    let hash = |at| SigHash(calc_schnorr_signature_hash(&populated, at, SIG_HASH_ALL, &reused).as_bytes());
    (0..transaction.inputs.len()).map(hash).collect()
}

/// The mass for which a Kaspa node charges before it relays the transaction.
pub(crate) fn grams(network: Network, transaction: &Transaction) -> u64 {
    let params = kaspa::params(network);
    let masses = MassCalculator::new_with_consensus_params(&params).calc_non_contextual_masses(transaction);
    masses.normalized_max(&params.block_mass_limits.cofactors())
}
