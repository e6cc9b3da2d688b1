//! Turns our values into Kaspa's types and back, for edges that talk to a node.

use igra_group::{Network, Sompi};
use kaspa_consensus_core::{
    Hash,
    config::params::{DEVNET_PARAMS, MAINNET_PARAMS, Params, SIMNET_PARAMS, TESTNET_PARAMS},
    constants::{MAX_TX_IN_SEQUENCE_NUM, TX_VERSION, TX_VERSION_TOCCATA},
    hashing::sighash::SigHashReusedValuesUnsync,
    subnets::{SUBNETWORK_ID_NATIVE, SubnetworkId},
    tx::{
        PopulatedTransaction, Transaction, TransactionInput, TransactionOutpoint, TransactionOutput,
        UtxoEntry,
    },
};

use kaspa_txscript::parse_script;

pub use crate::script::{from_script_public_key, script_public_key};
use crate::{Coin, Outpoint, Output, Proposal, TransactionId, exit_format::Lane};

/// Version of every transaction of a group on the native subnetwork: the one that PSKT can sign.
pub const VERSION: u16 = TX_VERSION;
/// Sequence of every input: no relative lock.
pub const SEQUENCE: u64 = MAX_TX_IN_SEQUENCE_NUM;

/// Version 1 counts no signature operations, but has a budget. This much of it pays for one.
const BUDGET_PER_SIG_OP: u16 = 10;

/// The version of the form that [`encode`] writes.
const BODY_VERSION: u8 = 1;

/// Kaspa's parameters for a network.
pub fn params(network: Network) -> Params {
    match network {
        Network::Mainnet => MAINNET_PARAMS,
        Network::Testnet10 => TESTNET_PARAMS,
        Network::Devnet => DEVNET_PARAMS,
        Network::Simnet => SIMNET_PARAMS,
    }
}

/// The data that a signature script pushes, in order. `None` if the script does anything other than push.
pub fn pushes(signature_script: &[u8]) -> Option<Vec<Vec<u8>>> {
    let opcodes = parse_script::<PopulatedTransaction, SigHashReusedValuesUnsync>(signature_script);
    let pushed = opcodes.map(|opcode| {
        let opcode = opcode.ok().filter(|opcode| opcode.is_push_opcode())?;
        Some(opcode.get_data().to_vec())
    });
    pushed.collect()
}

/// The data that a signature script pushes last. If it spends a P2SH coin, that is the redeem script. `None` if the
/// script does anything other than push.
///
/// The script is read push by push from the start, because it may end with the bytes of a redeem script that it never
/// pushes.
pub fn last_push(signature_script: &[u8]) -> Option<Vec<u8>> {
    pushes(signature_script)?.pop()
}

/// A whole transaction as bytes, to be kept and handed to a node again.
pub fn encode(transaction: &Transaction) -> Vec<u8> {
    borsh::to_vec(&(BODY_VERSION, transaction)).expect("a vector takes all bytes")
}

/// The transaction that [`encode`] wrote. Its id is computed again.
pub fn decode(bytes: &[u8]) -> Option<Transaction> {
    let (version, mut transaction) = borsh::from_slice::<(u8, Transaction)>(bytes).ok()?;
    transaction.finalize();
    (version == BODY_VERSION).then_some(transaction)
}

/// An outpoint as Kaspa's crates have it.
pub fn outpoint(outpoint: Outpoint) -> TransactionOutpoint {
    TransactionOutpoint::new(Hash::from_bytes(*outpoint.transaction.as_bytes()), outpoint.index)
}

/// An outpoint as a node reports it.
pub fn from_outpoint(outpoint: TransactionOutpoint) -> Outpoint {
    Outpoint { transaction: from_hash(outpoint.transaction_id), index: outpoint.index }
}

/// An output as a node reports it.
pub fn output(output: &TransactionOutput) -> Output {
    Output { script: from_script_public_key(&output.script_public_key), amount: Sompi(output.value) }
}

pub fn from_hash(hash: Hash) -> TransactionId {
    TransactionId::from_bytes(hash.as_bytes())
}

/// The id that a node gives the transaction. Signatures do not change it.
pub fn transaction_id(transaction: &Transaction) -> TransactionId {
    from_hash(transaction.id())
}

/// A coin as Kaspa's crates have it, without its outpoint.
pub fn utxo_entry(coin: &Coin) -> UtxoEntry {
    UtxoEntry::new(coin.amount.0, script_public_key(&coin.script), coin.daa_score, coin.coinbase, None)
}

/// The coin that a node's entry stands for. It is never None: the script alone says whose a coin is.
///
/// A covenant ends when the group spends its coin, and no signature covers it. It only changes the storage mass, which
/// a node computes anew for a submitted transaction.
pub fn coin(outpoint: TransactionOutpoint, entry: &UtxoEntry) -> Option<Coin> {
    Some(Coin {
        outpoint: from_outpoint(outpoint),
        amount: Sompi(entry.amount),
        script: from_script_public_key(&entry.script_public_key),
        daa_score: entry.block_daa_score,
        coinbase: entry.is_coinbase,
    })
}

/// The transaction of a proposal with these signature scripts, one for each input, and this many counted signature
/// operations for each input.
pub(crate) fn transaction(proposal: &Proposal, signature_scripts: &[Vec<u8>], sig_ops: u8) -> Transaction {
    let script = |i: usize| signature_scripts.get(i).cloned().unwrap_or_default();
    let (lane, budget) = (proposal.lane(), BUDGET_PER_SIG_OP * u16::from(sig_ops));
    let input = |(i, coin): (usize, &Coin)| match lane {
        None => TransactionInput::new(outpoint(coin.outpoint), script(i), SEQUENCE, sig_ops),
        Some(_) => {
            TransactionInput::new_with_compute_budget(outpoint(coin.outpoint), script(i), SEQUENCE, budget)
        }
    };
    let output = |output: &Output| TransactionOutput::new(output.amount.0, script_public_key(&output.script));
    Transaction::new(
        if lane.is_some() { TX_VERSION_TOCCATA } else { VERSION },
        proposal.inputs.iter().enumerate().map(input).collect(),
        proposal.outputs.iter().map(output).collect(),
        0,
        lane.map_or(SUBNETWORK_ID_NATIVE, |Lane(lane)| SubnetworkId::from_namespace(lane)),
        0,
        proposal.chain_payload().to_vec(),
    )
}

impl Proposal {
    /// Kaspa's id of the transaction, the same before and after signing.
    pub fn transaction_id(&self) -> TransactionId {
        // The id covers neither signature scripts nor the number of signature operations.
        transaction_id(&transaction(self, &[], 0))
    }
}

#[cfg(test)]
mod tests {
    use kaspa_consensus_core::tx::ScriptPublicKey;

    use super::*;
    use kaspa_txscript::script_builder::ScriptBuilder;

    const REDEEM: [u8; 40] = [0x51; 40];

    fn pushes(parts: &[&[u8]]) -> Vec<u8> {
        let mut script = ScriptBuilder::new();
        for part in parts {
            script.add_data(part).expect("the parts are short");
        }
        script.drain()
    }

    #[test]
    fn the_redeem_script_of_a_spend_is_its_last_push() {
        assert_eq!(last_push(&pushes(&[&[7; 65], &[8; 65], &REDEEM])), Some(REDEEM.to_vec()));
    }

    #[test]
    fn a_longer_push_that_ends_with_the_redeem_script_is_another_one() {
        let stranger = pushes(&[&[7; 65], &[&[0x4c, 40][..], &REDEEM].concat()]);
        assert!(stranger.ends_with(&REDEEM));
        assert_ne!(last_push(&stranger), Some(REDEEM.to_vec()));
    }

    #[test]
    fn a_script_that_does_more_than_push_has_no_last_push() {
        let op_drop = [pushes(&[&REDEEM]), vec![0x75]].concat();
        assert_eq!(last_push(&op_drop), None);
    }

    #[test]
    fn a_script_that_breaks_off_has_no_last_push() {
        assert_eq!(last_push(&[0x4c, 40, 1, 2, 3]), None);
    }

    #[test]
    fn a_body_comes_back_as_it_was_and_with_its_own_id() {
        let input = TransactionInput::new(
            TransactionOutpoint::new(Hash::from_bytes([7; 32]), 1),
            REDEEM.to_vec(),
            3,
            2,
        );
        let output = TransactionOutput::new(5, ScriptPublicKey::from_vec(0, REDEEM.to_vec()));
        let body =
            Transaction::new(VERSION, vec![input], vec![output], 4, SUBNETWORK_ID_NATIVE, 0, vec![1, 2]);
        let bytes = encode(&body);

        let decoded = decode(&bytes).unwrap();

        assert_eq!((decoded.id(), &decoded), (body.id(), &body));
        let id_at = bytes.len() - 32;
        let lying = [&bytes[..id_at], &[9; 32]].concat();
        assert_eq!(decode(&lying).unwrap().id(), body.id());
        assert!(decode(&bytes[..id_at]).is_none());
    }
}
