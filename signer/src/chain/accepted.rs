//! Reads what the virtual chain has accepted since a block, and keeps what concerns the group or its predecessor.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use futures::{StreamExt, TryStreamExt, stream};
use igra_core::{AcceptedBlock, AcceptedTransaction, BlockId, UnixSeconds};
use igra_tx::{Outpoint, kaspa};
use kaspa_consensus_core::{
    Hash,
    tx::{Transaction, UtxoEntry},
};
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{
    GetVirtualChainFromBlockV2Response, RpcAcceptedTransactionIds, RpcBlock,
    RpcChainBlockAcceptedTransactions, RpcDataVerbosityLevel, RpcHeader, RpcOptionalTransaction,
    RpcOptionalTransactionInput, RpcTransaction, api::rpc::RpcApi,
};

use super::{
    NodeError,
    concern::Concern,
    place::Place,
    reserve::{ReserveSpend, ShownInput},
    rpc::Line,
    witness::{Seen, Via},
};

const METHOD: &str = "get_virtual_chain_from_block_v2";

/// An answer has up to some thousand blocks with their transactions.
pub(super) const LIMIT: Duration = Duration::from_secs(15);

/// How many blocks of the virtual chain are asked for at once, if they have to be read one by one. With one at a time,
/// a node that is 100 ms away would make blocks faster than they are read.
const AT_ONCE: usize = 32;
/// The same for the blocks that each of them merges.
const MERGED_AT_ONCE: usize = 4;

/// An accepted transaction as one merged block has it.
type Merged = (AcceptedTransaction, Via);

/// What some merged blocks have of the accepted transactions.
type Walked = (Vec<Merged>, Vec<ReserveSpend>);

/// The changes between one place on the virtual chain and a later one.
#[derive(Default)]
pub(super) struct Advance {
    /// Blocks that left the chain.
    pub removed: Vec<BlockId>,
    /// Only blocks that accepted something of the group or of its predecessor.
    pub added: Vec<AcceptedBlock>,
    /// What else the node shows of their transactions.
    pub seen: Vec<Seen>,
    /// All blocks that joined the chain; none if the cursor is the node's last block, or the node is behind it.
    pub joined: Vec<Place>,
    /// The spends from the reserve, each with the block that accepted it.
    pub reserve_spends: Vec<(Place, ReserveSpend)>,
}

impl Advance {
    fn removing(blocks: &[Hash]) -> Self {
        Self { removed: blocks.iter().map(block_id).collect(), ..Self::default() }
    }

    /// Adds a block, with those of its transactions that concern the group.
    fn join(&mut self, place: Place, transactions: Vec<AcceptedTransaction>) {
        if !transactions.is_empty() {
            self.added.push(AcceptedBlock { block: place.block, daa_score: place.daa_score, transactions });
        }
        self.joined.push(place);
    }
}

/// Reads what comes after `start` in one call. The node leaves out the blocks that have no more than
/// `least_confirmations`.
pub(super) async fn in_one_call(
    line: &Line,
    start: Hash,
    least_confirmations: Option<u64>,
    concern: &Concern,
) -> Result<Advance, NodeError> {
    let level = Some(RpcDataVerbosityLevel::Full);
    let call = |client: GrpcClient| async move {
        client.get_virtual_chain_from_block_v2(start, level, least_confirmations).await
    };
    read(&line.ask(METHOD, LIMIT, call).await?, concern)
}

fn read(answer: &GetVirtualChainFromBlockV2Response, concern: &Concern) -> Result<Advance, NodeError> {
    let blocks = answer.added_chain_block_hashes.iter().zip(answer.chain_block_accepted_transactions.iter());
    let mut advance = Advance::removing(&answer.removed_chain_block_hashes);
    for (hash, accepted) in blocks {
        let (place, mut transactions) = (place(hash, accepted)?, Vec::new());
        // Nearly all transactions are from others, and need no copy.
        for shown in accepted.accepted_transactions.iter().filter(|shown| concerns(shown, concern)) {
            let spent: Vec<Option<UtxoEntry>> = shown.inputs.iter().map(spent_by).collect();
            let transaction = Transaction::try_from(shown.clone()).map_err(|_| lacks("whole transaction"))?;
            let Some(told) = concern.tell(&transaction, &spent) else { continue };
            let (inputs, via) = (concern.shares(&told.spends, &spent), concern.via(&transaction, &spent));
            advance.seen.extend(Seen::of(&told, place, inputs, Some(via)));
            transactions.push(told);
        }
        let spends = accepted.accepted_transactions.iter().filter_map(|shown| reserve_spend(shown, concern));
        advance.reserve_spends.extend(spends.map(|spend| (place, spend)));
        advance.join(place, transactions);
    }
    Ok(advance)
}

fn place(hash: &Hash, accepted: &RpcChainBlockAcceptedTransactions) -> Result<Place, NodeError> {
    let daa_score = accepted.chain_block_header.daa_score.ok_or_else(|| lacks("daa score"))?;
    let blue_score = accepted.chain_block_header.blue_score.ok_or_else(|| lacks("blue score"))?;
    let timestamp = accepted.chain_block_header.timestamp.ok_or_else(|| lacks("timestamp"))?;
    Ok(Place { block: block_id(hash), daa_score, blue_score, made: made(timestamp) })
}

fn made(timestamp_ms: u64) -> UnixSeconds {
    UnixSeconds(timestamp_ms / 1_000)
}

fn concerns(shown: &RpcOptionalTransaction, concern: &Concern) -> bool {
    let mut outputs = shown.outputs.iter().filter_map(|output| output.script_public_key.as_ref());
    outputs.any(|script| concern.is_known(script))
        || shown.inputs.iter().any(|input| spends_known(input, concern) || spends_watched(input, concern))
}

fn spends_known(input: &RpcOptionalTransactionInput, concern: &Concern) -> bool {
    match scripts_of(input) {
        (Some(spent), _) => concern.is_known(spent),
        (None, signature_script) => concern.reveals_redeem_script(signature_script),
    }
}

fn reserve_spend(shown: &RpcOptionalTransaction, concern: &Concern) -> Option<ReserveSpend> {
    let outputs =
        shown.outputs.iter().filter_map(|output| output.script_public_key.as_ref().zip(output.value));
    ReserveSpend::of(concern.reserve.as_ref()?, shown.inputs.iter().map(scripts_of), outputs)
}

fn scripts_of(input: &RpcOptionalTransactionInput) -> ShownInput<'_> {
    let entry = input.verbose_data.as_ref().and_then(|data| data.utxo_entry.as_ref());
    let spent = entry.and_then(|entry| entry.script_public_key.as_ref());
    (spent, input.signature_script.as_deref().unwrap_or_default())
}

fn spends_watched(input: &RpcOptionalTransactionInput, concern: &Concern) -> bool {
    let shown = input.previous_outpoint.as_ref();
    let outpoint = shown.and_then(|shown| Some((shown.transaction_id?, shown.index?)));
    outpoint.is_some_and(|(transaction, index)| {
        concern.watched.contains(&Outpoint { transaction: kaspa::from_hash(transaction), index })
    })
}

fn spent_by(input: &RpcOptionalTransactionInput) -> Option<UtxoEntry> {
    UtxoEntry::try_from(input.verbose_data.as_ref()?.utxo_entry.clone()?).ok()
}

/// Gets the same answer from calls that show no addresses: first the ids of each chain block, then the bodies from the
/// merged blocks.
pub(super) async fn walk(
    line: &Line,
    start: Hash,
    least_confirmations: Option<u64>,
    concern: &Concern,
) -> Result<Advance, NodeError> {
    let call = |client: GrpcClient| async move {
        client.get_virtual_chain_from_block(start, true, least_confirmations).await
    };
    let answer = line.ask("get_virtual_chain_from_block", LIMIT, call).await?;
    let mut advance = Advance::removing(&answer.removed_chain_block_hashes);
    let blocks: Vec<_> =
        answer.accepted_transaction_ids.iter().map(|accepted| walk_block(line, accepted, concern)).collect();
    let mut blocks = stream::iter(blocks).buffered(AT_ONCE);
    while let Some((place, (copies, spends))) = blocks.try_next().await? {
        advance.reserve_spends.extend(spends.into_iter().map(|spend| (place, spend)));
        let transactions = once_each(copies);
        advance
            .seen
            .extend(transactions.iter().filter_map(|(told, via)| Seen::of(told, place, Vec::new(), *via)));
        advance.join(place, transactions.into_iter().map(|(told, _)| told).collect());
    }
    Ok(advance)
}

/// A transaction may be in several merged blocks. Its id does not cover the signature scripts, so a miner can add a
/// copy that names another account, and these calls do not show which copy was accepted.
fn once_each(copies: Vec<Merged>) -> Vec<(AcceptedTransaction, Option<Via>)> {
    let mut vias = BTreeMap::new();
    for (told, via) in &copies {
        let agreed = vias.entry(told.id).or_insert(Some(*via));
        *agreed = agreed.filter(|agreed| agreed == via);
    }
    copies.into_iter().filter_map(|(told, _)| vias.remove(&told.id).map(|via| (told, via))).collect()
}

async fn walk_block(
    line: &Line,
    accepted: &RpcAcceptedTransactionIds,
    concern: &Concern,
) -> Result<(Place, Walked), NodeError> {
    let ids: BTreeSet<Hash> = accepted.accepted_transaction_ids.iter().copied().collect();
    let hash = accepted.accepting_block_hash;
    let chain_block = header(line, hash).await?;
    let data = chain_block.verbose_data.as_ref().ok_or_else(|| lacks("merged blocks"))?;
    let merged = data.merge_set_blues_hashes.iter().chain(&data.merge_set_reds_hashes);
    let merged: Vec<_> = merged.map(|merged| walk_merged(line, *merged, &ids, concern)).collect();
    let walked: Vec<Walked> = stream::iter(merged).buffered(MERGED_AT_ONCE).try_collect().await?;
    let (copies, spends): (Vec<_>, Vec<_>) = walked.into_iter().unzip();
    Ok((place_in(hash, &chain_block), (copies.concat(), spends.concat())))
}

/// The transactions with these ids in one merged block, as far as they concern the group.
async fn walk_merged(
    line: &Line,
    hash: Hash,
    ids: &BTreeSet<Hash>,
    concern: &Concern,
) -> Result<Walked, NodeError> {
    let call = |client: GrpcClient| async move { client.get_block(hash, true).await };
    let mut bodies = line.ask("get_block", LIMIT, call).await?.transactions;
    bodies.retain(|body| body.verbose_data.as_ref().is_some_and(|data| ids.contains(&data.transaction_id)));
    let copies = bodies.iter().filter_map(|body| walk_transaction(body, concern)).collect();
    Ok((copies, bodies.iter().filter_map(|body| walk_reserve_spend(body, concern)).collect()))
}

/// The place of a block that the node knows.
pub(super) async fn place_of(line: &Line, hash: Hash) -> Result<Place, NodeError> {
    Ok(place_in(hash, &header(line, hash).await?))
}

fn place_in(hash: Hash, block: &RpcBlock) -> Place {
    let RpcHeader { daa_score, blue_score, timestamp, .. } = block.header;
    Place { block: block_id(&hash), daa_score, blue_score, made: made(timestamp) }
}

/// A block without its transactions.
async fn header(line: &Line, hash: Hash) -> Result<RpcBlock, NodeError> {
    line.ask("get_block", LIMIT, |client: GrpcClient| async move { client.get_block(hash, false).await })
        .await
}

/// These calls do not show the coins that an input spends, so the signers stay unknown.
fn walk_transaction(shown: &RpcTransaction, concern: &Concern) -> Option<Merged> {
    let pays = shown.outputs.iter().any(|output| concern.is_known(&output.script_public_key));
    let spends = || shown.inputs.iter().any(|input| concern.reveals_redeem_script(&input.signature_script));
    let watched = || {
        let mut outpoints =
            shown.inputs.iter().map(|input| kaspa::from_outpoint(input.previous_outpoint.into()));
        outpoints.any(|outpoint| concern.watched.contains(&outpoint))
    };
    if !(pays || spends() || watched()) {
        return None;
    }
    let transaction = Transaction::try_from(shown.clone()).ok()?;
    let told = concern.tell(&transaction, &vec![None; transaction.inputs.len()])?;
    Some((told, concern.via(&transaction, &[])))
}

fn walk_reserve_spend(shown: &RpcTransaction, concern: &Concern) -> Option<ReserveSpend> {
    let inputs = shown.inputs.iter().map(|input| (None, input.signature_script.as_slice()));
    let outputs = shown.outputs.iter().map(|output| (&output.script_public_key, output.value));
    ReserveSpend::of(concern.reserve.as_ref()?, inputs, outputs)
}

pub(super) fn block_id(hash: &Hash) -> BlockId {
    BlockId::from_bytes(hash.as_bytes())
}

pub(super) fn hash(block: &BlockId) -> Hash {
    Hash::from_bytes(*block.as_bytes())
}

fn lacks(field: &'static str) -> NodeError {
    NodeError::Incomplete { method: METHOD, field }
}

#[cfg(test)]
mod tests {
    use igra_scripts::deposit::Account;
    use igra_tx::TransactionId;

    use super::*;

    #[test]
    fn copies_of_a_transaction_that_name_different_accounts_name_none() {
        let coin = Outpoint { transaction: TransactionId::from_bytes([9; 32]), index: 0 };
        let [real, forged] = [7, 8].map(|number| Via::Account(Account(number), coin));
        let copies =
            [(1, forged), (2, real), (1, real), (2, real), (3, Via::Direct), (3, forged), (1, forged)];

        let found = once_each(copies.map(|(id, via)| (deposit(id), via)).to_vec());

        assert_eq!(found, [(deposit(1), None), (deposit(2), Some(real)), (deposit(3), None)]);
    }

    fn deposit(id: u8) -> AcceptedTransaction {
        AcceptedTransaction {
            id: TransactionId::from_bytes([id; 32]),
            spends: vec![],
            pays: vec![],
            outputs: vec![],
            payload: vec![],
            by_group: false,
            by_predecessor: false,
            signers: vec![],
            body: vec![],
        }
    }
}
