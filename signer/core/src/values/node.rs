//! The reports of a Kaspa node, as the signer process passes them to the core.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{MemberIndex, Sompi, digest_type};
use igra_tx::{Coin, FeeRate, Outpoint, Output, TransactionId};

digest_type!(
    /// A block of the Kaspa chain.
    BlockId
);

/// How the virtual chain of this member's node changed since the last cursor.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ChainUpdate {
    /// Blocks that do not belong to the chain any more.
    pub removed: Vec<BlockId>,
    /// New chain blocks in their order. Blocks that accepted nothing that concerns the group are left out, but the
    /// cursor moves past them.
    pub added: Vec<AcceptedBlock>,
    /// The last block of the update, where the next one begins.
    pub cursor: BlockId,
    /// DAA score of that block.
    pub cursor_daa: u64,
    /// DAA score of the node's virtual block: depths are counted from there.
    pub virtual_daa: u64,
    /// The node did not know the cursor, so `added` starts again from an earlier block. The core first drops the
    /// transactions that are not final, unless the node has pruned the blocks that accepted them.
    pub restarted: bool,
    /// No block is missing between the previous cursor, or the beginning of the chain, and this cursor.
    pub gapless: bool,
    /// All missing blocks are older than this member's signing key.
    pub since_birthday: bool,
}

/// A chain block that accepted transactions that concern the group or its predecessor.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AcceptedBlock {
    pub block: BlockId,
    pub daa_score: u64,
    /// Only the transactions that concern the group.
    pub transactions: Vec<AcceptedTransaction>,
}

/// An accepted transaction that spends a UTXO of the group or of its predecessor, or pays to either.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AcceptedTransaction {
    pub id: TransactionId,
    /// All UTXOs that the transaction spends, whether or not they are the group's.
    pub spends: Vec<Outpoint>,
    /// Its outputs to the group, by index and amount.
    pub pays: Vec<(u32, Sompi)>,
    /// All outputs, if the group or its predecessor made the transaction. The first ones pay its requests, in order.
    pub outputs: Vec<Output>,
    /// The payload. Anybody can write anything into it.
    pub payload: Vec<u8>,
    /// Whether the transaction spends a UTXO of the group, so that the requests in its payload count.
    pub by_group: bool,
    /// Whether the transaction spends a UTXO of the predecessor, which then paid or voided the requests in its payload.
    pub by_predecessor: bool,
    /// Members whose signatures the transaction carries, as far as the caller could identify them.
    pub signers: Vec<MemberIndex>,
    /// The whole transaction in the caller's encoding, for resubmission. Empty if the caller does not have it.
    pub body: Vec<u8>,
}

/// All UTXOs of the group, as this member's Kaspa node shows them now.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct WalletUpdate {
    /// DAA score of the node's virtual block at that moment.
    pub virtual_daa: u64,
    pub coins: Vec<Coin>,
    /// All UTXOs of the group's predecessor.
    pub predecessor: Vec<Coin>,
    /// The node's estimate of the fee rate for inclusion in one of the next blocks.
    pub fee_rate: FeeRate,
    /// The node is synced. Otherwise nothing is approved.
    pub synced: bool,
}

/// The response of this member's Kaspa node to a submitted transaction.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum SubmitOutcome {
    /// The node admitted the transaction to its mempool, and broadcasts it.
    InMempool,
    /// The node already has the transaction, in its mempool or accepted.
    Known,
    /// Another transaction in the mempool spends one of the same UTXOs.
    Conflict(String),
    /// The node does not know a UTXO that the transaction spends, or not yet.
    Orphan(String),
    /// The node says that the transaction is invalid.
    Refused(String),
    /// The node did not respond, or is at capacity. That says nothing about the transaction's validity.
    Unavailable(String),
}
