//! Signs a spend of a P2SH UTXO without any of Igra's checks, so that only the Kaspa node decides about it.

use igra_group::{MemberKey, SignatureScheme};
use igra_tx::{Coin, Output, SigHash, Signature, kaspa};
use kaspa_consensus_core::{
    hashing::{
        sighash::{SigHashReusedValuesUnsync, calc_schnorr_signature_hash},
        sighash_type::SIG_HASH_ALL,
    },
    subnets::SUBNETWORK_ID_NATIVE,
    tx::{PopulatedTransaction, Transaction, TransactionInput, TransactionOutput},
};
use kaspa_txscript::{pay_to_script_hash_signature_script, script_builder::ScriptBuilder};
use secp256k1::{Keypair, Message};

/// Enough for a script with eight keys.
const SIG_OPS: u8 = 8;

/// `keys` are in the script's order, and `selector` has the opcodes between their signatures and the script.
pub fn spend(
    utxo: &Coin,
    sequence: u64,
    outputs: &[Output],
    keys: &[Keypair],
    selector: &[u8],
    redeem_script: &[u8],
) -> anyhow::Result<Transaction> {
    let outputs =
        outputs.iter().map(|it| TransactionOutput::new(it.amount.0, kaspa::script_public_key(&it.script)));
    let transaction = Transaction::new(
        kaspa::VERSION,
        Vec::new(),
        outputs.collect(),
        0,
        SUBNETWORK_ID_NATIVE,
        0,
        Vec::new(),
    );
    with_input(transaction, utxo, sequence, keys, selector, redeem_script)
}

/// Appends a signed input to a transaction whose other inputs need no signature.
pub fn with_input(
    mut transaction: Transaction,
    utxo: &Coin,
    sequence: u64,
    keys: &[Keypair],
    selector: &[u8],
    redeem_script: &[u8],
) -> anyhow::Result<Transaction> {
    let at = transaction.inputs.len();
    transaction.inputs.push(TransactionInput::new(
        kaspa::outpoint(utxo.outpoint),
        Vec::new(),
        sequence,
        SIG_OPS,
    ));
    transaction.finalize();
    // A signature covers only the UTXO of its own input.
    let populated = PopulatedTransaction::new(&transaction, vec![kaspa::utxo_entry(utxo); at + 1]);
    let hash = calc_schnorr_signature_hash(&populated, at, SIG_HASH_ALL, &SigHashReusedValuesUnsync::new());
    let mut pushes = ScriptBuilder::new();
    for key in keys {
        pushes.add_data(&[&sign(key, &SigHash(hash.as_bytes())).0[..], &[SIG_HASH_ALL.to_u8()]].concat())?;
    }
    transaction.inputs[at].signature_script =
        pay_to_script_hash_signature_script(redeem_script.to_vec(), pushes.add_ops(selector)?.drain())?;
    Ok(transaction)
}

/// A Schnorr signature.
pub fn sign(key: &Keypair, hash: &SigHash) -> Signature {
    Signature(key.sign_schnorr(Message::from_digest(hash.0)).serialize())
}

/// The key as a script contains it.
pub fn public_key(key: &Keypair) -> MemberKey {
    let bytes = key.x_only_public_key().0.serialize().to_vec();
    MemberKey::from_bytes(SignatureScheme::Schnorr, bytes).expect("the key of a pair is on the curve")
}
