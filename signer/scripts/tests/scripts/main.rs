//! Tests the deposit script, its rescue and the reserve on Kaspa's script engine.

mod attempts;
mod crediting;
mod frozen;
mod rescue;
mod reserve;
mod rules;

use igra_group::Sompi;
use igra_scripts::signing::SigningFile;
use igra_tx::{Outpoint, Script, Signature, TransactionId, kaspa};
use kaspa_consensus_core::{
    hashing::sighash::SigHashReusedValuesUnsync,
    tx::{PopulatedTransaction, Transaction, UtxoEntry, VerifiableTransaction},
};
use kaspa_txscript::{EngineCtx, EngineFlags, TxScriptEngine, caches::Cache, covenants::CovenantsContext};
use secp256k1::{Keypair, Message, SECP256K1};

use crate::attempts::{Attempt, public_key};

fn run(transaction: &Transaction, utxos: Vec<UtxoEntry>) -> Result<(), String> {
    run_each(transaction, utxos).into_iter().collect()
}

/// Runs the script of each input within its budget, as consensus does.
fn run_each(transaction: &Transaction, utxos: Vec<UtxoEntry>) -> Vec<Result<(), String>> {
    let transaction = PopulatedTransaction::new(transaction, utxos);
    let (cache, reused) = (Cache::new(0), SigHashReusedValuesUnsync::new());
    let covenants = CovenantsContext::from_tx(&transaction).unwrap();
    let context = EngineCtx::new(&cache).with_reused(&reused).with_covenants_ctx(&covenants);
    let mut results = Vec::new();
    for (at, (input, utxo)) in transaction.populated_inputs().enumerate() {
        let (flags, budget) = (EngineFlags::default(), input.compute_commit.allowed_script_units());
        let result = TxScriptEngine::from_transaction_input_with_script_units_limit(
            &transaction,
            input,
            at,
            utxo,
            context,
            flags,
            budget,
        )
        .execute();
        results.push(result.map_err(|error| error.to_string()));
    }
    results
}

fn run_attempt(attempt: &Attempt) -> Result<(), String> {
    run(&transaction_of(attempt), attempt.utxos())
}

fn transaction_of(attempt: &Attempt) -> Transaction {
    attempt.transaction(&Vec::from_iter((0..).map(outpoint).take(attempt.inputs.len())))
}

/// Runs all transactions of a file that enough members have signed.
fn run_file(file: &SigningFile) -> Result<(), String> {
    file.spends().iter().zip(file.transactions().unwrap()).try_for_each(|(spend, transaction)| {
        run(&transaction, spend.inputs.iter().map(|input| utxo(&input.script(), input.amount)).collect())
    })
}

fn sign(file: &mut SigningFile, key: &Keypair) {
    let member = public_key(file.wallet().scheme(), key);
    file.sign(member, |hash| {
        Signature(SECP256K1.sign_schnorr_no_aux_rand(&Message::from_digest(hash.0), key).serialize())
    })
    .unwrap();
}

fn utxo(script: &Script, amount: Sompi) -> UtxoEntry {
    UtxoEntry::new(amount.0, kaspa::script_public_key(script), 1, false, None)
}

fn outpoint(index: u32) -> Outpoint {
    Outpoint { transaction: TransactionId::from_bytes([7; 32]), index }
}
