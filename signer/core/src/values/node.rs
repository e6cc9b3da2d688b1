//! The reports of a Kaspa node, as an edge passes them to the core.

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
    /// The node did not know the cursor. So `added` starts again. Transactions that are not final are forgotten first,
    /// unless the node does not remember the blocks that accepted them.
    pub restarted: bool,
    /// No block is missing between the previous cursor, or the beginning of the chain, and this cursor.
    pub gapless: bool,
    /// Whatever is missing is older than this member's signing key.
    pub since_birthday: bool,
}

/// A chain block that accepted transactions that concern the group or its predecessor.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AcceptedBlock {
    /// The block's hash.
    pub block: BlockId,
    /// The DAA score of the block.
    pub daa_score: u64,
    /// Those that concern the group; others are left out.
    pub transactions: Vec<AcceptedTransaction>,
}

/// An accepted transaction that spends a coin of the group or of its predecessor, or pays one of them.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AcceptedTransaction {
    /// The id on the chain.
    pub id: TransactionId,
    /// All coins that it spends, whether or not they are the group's.
    pub spends: Vec<Outpoint>,
    /// Its outputs to the group, by index and amount.
    pub pays: Vec<(u32, Sompi)>,
    /// All outputs, if the group or its predecessor made it. The first ones pay the events that it names, in their order.
    pub outputs: Vec<Output>,
    /// The payload. Anybody can write anything into it.
    pub payload: Vec<u8>,
    /// It spends a coin of the group, so the events in its payload count.
    pub by_group: bool,
    /// It spends a coin of the group's predecessor, so the events in its payload were paid or voided there.
    pub by_predecessor: bool,
    /// Members whose signatures it carries, as far as the edge could tell.
    pub signers: Vec<MemberIndex>,
    /// The whole transaction in the edge's encoding, so that it can be submitted again. Empty if the edge does not have
    /// it.
    pub body: Vec<u8>,
}

/// All coins of the group, as this member's node shows them now.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct WalletUpdate {
    /// DAA score of the node's virtual block at that moment.
    pub virtual_daa: u64,
    /// The group's coins.
    pub coins: Vec<Coin>,
    /// All coins of the group's predecessor.
    pub predecessor: Vec<Coin>,
    /// The fee rate that the node asks for a place in one of the next blocks.
    pub fee_rate: FeeRate,
    /// The node is synced. Otherwise nothing is approved.
    pub synced: bool,
}

/// The answer of this member's node to a submitted transaction.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum SubmitOutcome {
    /// The node took it and passes it on.
    InMempool,
    /// It has the transaction already, in its mempool or accepted.
    Known,
    /// Another transaction in the mempool spends one of its coins.
    Conflict(String),
    /// The node does not know a coin that it spends, or not yet.
    Orphan(String),
    /// The node says that the transaction is invalid.
    Refused(String),
    /// The node did not answer, or has no room. That says nothing about the transaction.
    Unavailable(String),
}
