//! Combines the partials of any m members into a transaction that nodes accept.

use std::{
    collections::{BTreeMap, BTreeSet},
    convert::Infallible,
};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Group, MemberIndex, MemberKey, Network};
use kaspa_consensus_core::{
    hashing::sighash::SigHashReusedValuesUnsync,
    mass::Gram,
    tx::{PopulatedTransaction, Transaction, VerifiableTransaction},
};
use kaspa_txscript::{EngineCtx, EngineFlags, TxScriptEngine, caches::Cache};
use kaspa_wallet_pskt::{
    prelude::{PSKT, Signer},
    pskt::{ExtractError, FinalizeError, Inner, Input},
};
use secp256k1::PublicKey;

use crate::{Masses, Partial, Proposal, TransactionId, kaspa, mass, pskt, sign::verify_partial};

/// The kind of every signature. It covers the whole transaction.
const SIGHASH_ALL: u8 = 1;
const PUSH_SIGNATURE_AND_KIND: u8 = 65;

/// A proposal with the signature scripts that allow it to spend its inputs. Signed transactions of the same proposal
/// may have different scripts, but they always have the same id.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct SignedTransaction {
    pub proposal: Proposal,
    /// One script for each input, in the same order.
    pub signature_scripts: Vec<Vec<u8>>,
    /// The counted signature operations of each input, which are as many as the group has members.
    pub sig_ops: u8,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CombineError {
    /// The proposal names a wallet that is not this group's.
    #[error("the proposal belongs to another group")]
    Group,
    /// No transaction can be made of the proposal, even if all members sign it.
    #[error("the proposal has no inputs, or has amounts that no transaction can have")]
    Impossible,
    /// Too few members have signed, or what they sent does not verify.
    #[error("too few valid partial signatures: {verified} of the required {needed}")]
    NotEnough {
        /// m, the signatures that the script needs.
        needed: u8,
        /// How many members' signatures verify.
        verified: usize,
    },
    /// The signed transaction does not have one script for each input, or its number of signature operations is wrong.
    #[error("the number of signature scripts ({scripts}) must equal the number of inputs ({inputs})")]
    Count {
        /// Coins that it spends.
        inputs: usize,
        /// Signature scripts that it has.
        scripts: usize,
    },
    /// Kaspa's script engine refuses the signatures, with this text.
    #[error("Kaspa's script engine rejects the transaction: {0}")]
    Script(String),
}

/// Combines any m partials that verify. If there are more, it takes those of the first members. Other partials are left
/// out, so a forged one does no harm.
///
/// The result has passed Kaspa's script engine, which verifies every signature in it. The partials are verified one by
/// one only if the engine refuses the first m.
pub fn combine(
    group: &Group,
    proposal: &Proposal,
    partials: &BTreeMap<MemberIndex, Partial>,
) -> Result<SignedTransaction, CombineError> {
    refuse_impossible(group, proposal)?;
    let needed = usize::from(group.threshold().needed());
    let own = partials.iter().filter(|(member, partial)| **member == partial.member);
    let named: Vec<&Partial> = own.map(|(_, partial)| partial).collect();
    let first: Vec<&Partial> =
        named.iter().copied().filter(|partial| is_whole(group, proposal, partial)).take(needed).collect();
    if first.len() == needed
        && let Ok(signed) = with_all(group, proposal, &first)
    {
        return Ok(signed);
    }
    let verified = named.into_iter().filter(|partial| verify_partial(group, proposal, partial).is_ok());
    let chosen: Vec<&Partial> = verified.take(needed).collect();
    if chosen.len() < needed {
        return Err(CombineError::NotEnough { needed: group.threshold().needed(), verified: chosen.len() });
    }
    with_all(group, proposal, &chosen)
}

/// Checks everything about a partial except its signatures.
fn is_whole(group: &Group, proposal: &Proposal, partial: &Partial) -> bool {
    let scheme = group.wallet().scheme();
    partial.proposal == proposal.id()
        && group.member(partial.member).is_some()
        && partial.signatures.len() == proposal.inputs.len()
        && partial.signatures.iter().all(|signature| pskt::can_hold(scheme, signature))
}

fn with_all(
    group: &Group,
    proposal: &Proposal,
    chosen: &[&Partial],
) -> Result<SignedTransaction, CombineError> {
    let signed =
        chosen.iter().fold(pskt::unsigned(group, proposal), |pskt, partial| add(group, pskt, partial));
    let scheme = group.wallet().scheme();
    let keys: Vec<PublicKey> = chosen_keys(group, chosen).map(|key| pskt::pskt_key(scheme, key)).collect();
    extract(group, proposal, signed, |inner| {
        inner.inputs.iter().map(|input| script_of(group, &keys, input)).collect()
    })
}

impl SignedTransaction {
    pub fn id(&self) -> TransactionId {
        self.proposal.transaction_id()
    }

    /// The transaction as a node takes it, with its storage mass filled in.
    pub fn to_kaspa(&self) -> Transaction {
        let transaction = kaspa::transaction(&self.proposal, &self.signature_scripts, self.sig_ops);
        // The storage mass is the same on all networks.
        let mass = mass::storage_mass(Network::Mainnet, &self.proposal, &transaction);
        transaction.with_storage_mass(mass.unwrap_or(0))
    }

    /// Runs the script engine over a signed transaction that another member made.
    pub fn verify(&self, group: &Group) -> Result<(), CombineError> {
        refuse_impossible(group, &self.proposal)?;
        let (inputs, scripts) = (self.proposal.inputs.len(), self.signature_scripts.len());
        if inputs != scripts || self.sig_ops != group.threshold().members() {
            return Err(CombineError::Count { inputs, scripts });
        }
        let unsigned = pskt::unsigned(group, &self.proposal);
        extract(group, &self.proposal, unsigned, |_| self.signature_scripts.clone()).map(|_| ())
    }
}

fn refuse_impossible(group: &Group, proposal: &Proposal) -> Result<(), CombineError> {
    if proposal.group != group.id() {
        return Err(CombineError::Group);
    }
    Masses::of(group, proposal).map(|_| ()).ok_or(CombineError::Impossible)
}

fn add(group: &Group, pskt: PSKT<Signer>, partial: &Partial) -> PSKT<Signer> {
    let member = group.member(partial.member).expect("a whole partial is of a member");
    pskt::with_signatures(pskt, group.wallet().scheme(), &member.key, &partial.signatures)
}

/// The keys of the members whose signatures were chosen, in script order, which is the order of the members.
fn chosen_keys<'g>(group: &'g Group, chosen: &[&Partial]) -> impl Iterator<Item = &'g MemberKey> {
    let members: BTreeSet<MemberIndex> = chosen.iter().map(|partial| partial.member).collect();
    members.into_iter().filter_map(|member| group.member(member)).map(|member| &member.key)
}

/// The signature script of an input: the signatures by these keys, in their order, and then the redeem script.
fn script_of(group: &Group, keys: &[PublicKey], input: &Input) -> Vec<u8> {
    let mut signatures = Vec::new();
    for signature in keys.iter().filter_map(|key| input.partial_sigs.get(key)) {
        signatures.push(PUSH_SIGNATURE_AND_KIND);
        signatures.extend_from_slice(&signature.into_bytes());
        signatures.push(SIGHASH_ALL);
    }
    mass::signature_script(group, signatures)
}

/// Finalises the PSKT and extracts the transaction. This runs the script engine over every input.
fn extract(
    group: &Group,
    proposal: &Proposal,
    signed: PSKT<Signer>,
    scripts: impl FnOnce(&Inner) -> Vec<Vec<u8>>,
) -> Result<SignedTransaction, CombineError> {
    let refused = |error: &dyn std::error::Error| CombineError::Script(error.to_string());
    let with_scripts = |signature_scripts| SignedTransaction {
        proposal: proposal.clone(),
        signature_scripts,
        sig_ops: group.threshold().members(),
    };
    // A PSKT is always on the native subnetwork. For a lane it has only collected the signatures.
    if proposal.lane().is_some() {
        let signed = with_scripts(scripts(&signed));
        return run_scripts(group.network(), &signed).map(|()| signed);
    }
    let finalized = signed.finalizer().finalize_sync(|inner| Ok::<_, Infallible>(scripts(inner)));
    let finalized = finalized.map_err(|e: FinalizeError<Infallible>| refused(&e))?;
    let extractor = finalized.extractor().map_err(|e| refused(&e))?;
    let transaction =
        extractor.extract_tx(&kaspa::params(group.network())).map_err(|e: ExtractError| refused(&e))?.tx;
    Ok(with_scripts(transaction.inputs.into_iter().map(|input| input.signature_script).collect()))
}

/// Runs the script engine over every input, within the input's budget, as a node does.
fn run_scripts(network: Network, signed: &SignedTransaction) -> Result<(), CombineError> {
    let (transaction, coins) = (signed.to_kaspa(), signed.proposal.inputs.iter().map(kaspa::utxo_entry));
    let transaction = PopulatedTransaction::new(&transaction, coins.collect());
    let (verified, reused) = (Cache::new(0), SigHashReusedValuesUnsync::new());
    let context = EngineCtx::new(&verified).with_reused(&reused);
    let flags = EngineFlags { sigop_script_units: Gram(kaspa::params(network).mass_per_sig_op).into() };
    for (at, (input, coin)) in transaction.populated_inputs().enumerate() {
        let limit = input.compute_commit.allowed_script_units();
        TxScriptEngine::from_transaction_input_with_script_units_limit(
            &transaction,
            input,
            at,
            coin,
            context,
            flags,
            limit,
        )
        .execute()
        .map_err(|error| CombineError::Script(error.to_string()))?;
    }
    Ok(())
}
