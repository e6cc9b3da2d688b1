//! Defines the inputs of the core, which the edges pass to it one at a time.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{MemberIndex, Sompi, digest_type};
use igra_tx::{
    Coin, EventKey, FeeRate, Outpoint, Output, Partial, Payment, ProposalId, Script, TransactionId,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{ClosedEvent, Policy, messages::EndedEvent};

/// Monotonic time in milliseconds since some moment of this process; for timeouts only.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, BorshSerialize, BorshDeserialize,
)]
#[serde(transparent)]
pub struct Millis(pub u64);

/// Wall-clock time in seconds since 1970; for deadlines and volume windows only.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    BorshSerialize,
    BorshDeserialize,
    JsonSchema,
)]
#[serde(transparent)]
pub struct UnixSeconds(pub u64);

/// The two clocks at the moment of an input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Now {
    /// Never goes back while the process runs.
    pub monotonic: Millis,
    /// The time of the computer's clock, which may be wrong.
    pub utc: UnixSeconds,
}

/// The name of an event source as the policy lists it.
#[derive(
    Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, BorshSerialize, BorshDeserialize, JsonSchema,
)]
#[serde(transparent)]
pub struct SourceName(pub String);

/// The proof of an event. The core looks only at its beginning. The source's verifier on each member reads it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct Evidence {
    /// The source whose verifier can read the bytes.
    pub source: SourceName,
    /// The proof itself. For a signed request it is the request as the client sent it.
    pub bytes: Vec<u8>,
}

impl Evidence {
    /// The beginning of a bridge's evidence. Nobody can ask for such an event again under a new id.
    pub const OF_BRIDGE: &[u8] = b"bridge";

    pub(crate) fn is_of_bridge(&self) -> bool {
        self.bytes.starts_with(Self::OF_BRIDGE)
    }

    /// The client's own id, if this is the evidence of a request. That begins with the byte 1, the source and the id.
    pub fn request_id(&self) -> Option<String> {
        let mut rest = self.bytes.strip_prefix(&[1])?;
        let (_source, id): (String, String) = BorshDeserialize::deserialize(&mut rest).ok()?;
        Some(id)
    }
}

/// The reason why evidence proves no event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum EvidenceFault {
    /// The bytes prove nothing under any policy.
    Malformed,
    /// The present policy does not accept it: an approver was removed, for example.
    RefusedByPolicy,
}

/// The data of an event that this signer has verified. A running signer gets it only inside an `igra_events::ProvenEvent`
/// (decision 29).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct VerifiedEvent {
    /// The recipient, the amount and the event key.
    pub payment: Payment,
    /// The source of the event. The policy's rules for it apply.
    pub source: SourceName,
    /// The latest time for a first approval. Without one, the policy's deadline counts from when the event was first
    /// seen.
    pub deadline: Option<UnixSeconds>,
    /// The client's note for people. Nothing is decided by it.
    pub memo: String,
    /// The evidence, with which the other members verify the event themselves.
    pub evidence: Evidence,
}

digest_type!(
    /// A block of the Kaspa chain.
    BlockId
);

/// Signs that a store went back in time. The edge notices them before it opens the store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoreWarnings {
    /// It is a checkpoint that was made as a backup.
    pub backup: bool,
    /// The volume is not the one on which the store was made.
    pub other_volume: bool,
}

/// One thing that happened.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum Input {
    /// A source at this signer's API verified an event.
    Event(VerifiedEvent),
    /// The answer to [`crate::Effect::Verify`].
    Verified {
        /// The member that sent the evidence.
        from: MemberIndex,
        /// The event that the evidence proves.
        event: VerifiedEvent,
    },
    /// The answer to [`crate::Effect::Verify`] if the evidence proves nothing.
    VerifyFailed {
        /// The member that sent the evidence.
        from: MemberIndex,
        /// The evidence.
        evidence: Evidence,
        /// The error code that the API would return for it.
        code: String,
        /// Whether another policy could change that.
        fault: EvidenceFault,
    },
    /// Signed bytes from gossip or from a stream.
    Received(Vec<u8>),
    /// A stream to this member is open.
    PeerUp(MemberIndex),
    /// The stream to this member is closed.
    PeerDown(MemberIndex),
    /// The answer to [`crate::Effect::Sign`].
    Signed(Partial),
    /// The answer to [`crate::Effect::Sign`] if the key could not sign.
    SignFailed {
        /// The proposal.
        proposal: ProposalId,
        /// The error, for people.
        reason: String,
    },
    /// This member's node shows new blocks, or takes some back.
    Chain(ChainUpdate),
    /// This member's node shows the group's coins.
    Wallet(WalletUpdate),
    /// This member's node does not answer. Nothing is approved until it does.
    NodeDown,
    /// The answer to [`crate::Effect::Submit`].
    Submitted {
        /// The transaction.
        transaction: TransactionId,
        /// The node's answer.
        outcome: SubmitOutcome,
    },
    /// The policy has changed. Earlier promises still hold.
    Policy(Policy),
    /// An administrator asks that the event is never paid.
    Cancel {
        /// An event that this signer knows.
        event: EventKey,
        /// The name of the administrator, for the records.
        by: String,
    },
    /// The answer to [`crate::Effect::Draw`]: bytes that nobody can guess.
    Drawn([u8; 32]),
    /// An administrator says that the cause of a halt is gone.
    ClearHalt {
        /// The administrator's reason, which is never deleted.
        reason: String,
        /// The halt's text that the administrator has read. If it is not the present one, the halt stays.
        read: Option<String>,
    },
    /// An administrator ends the quarantine, and vouches that this signer's records are complete.
    ReleaseQuarantine {
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// Events that ended in the group's predecessor, or in this group, as a member there recorded them.
    PredecessorEnded {
        /// One page of them.
        ended: Vec<EndedEvent>,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator says that these are all the events that ended there up to a DAA score.
    PredecessorKnown {
        /// The DAA score.
        through: u64,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator says that these are all the events that ended in this group up to a DAA score.
    HistoryKnown {
        /// The DAA score.
        through: u64,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// The time of [`crate::Coordinator::next_deadline`] has come.
    Tick,
    /// An administrator vouches that the predecessor pays nothing more, and that it is known what it paid.
    ReleasePredecessor {
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator agrees that the group's coins move to this address.
    ConfirmSuccessor {
        /// The script of that address. It must be the one that the policy names.
        successor: Script,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator vouches that some coins never come back. Transactions for the event spend them, and this
    /// member's node does not show them.
    CoinsLost {
        /// The event that could not be paid otherwise.
        event: EventKey,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator stops this signer: it promises nothing more until [`Input::ClearHalt`].
    Halt {
        /// The administrator's reason, for whoever clears the halt.
        reason: String,
    },
    /// It is time to tell the others how healthy this member is. The edge decides how often, because only people look
    /// at that. [`Coordinator::has_health_news`](crate::Coordinator::has_health_news) says when it should not wait.
    TellHealth,
    /// Events that another signer closed or that were cancelled there, as it recorded them.
    ClosedElsewhere {
        /// One page of them.
        closed: Vec<ClosedEvent>,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator says that an event was paid while this member's node showed nothing.
    EventPaid {
        /// An event that may have been paid unseen.
        event: EventKey,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// The same as [`Input::Cancel`], also for an event that has not come yet.
    Forbid {
        /// Any event.
        event: EventKey,
        /// The administrator's name and reason.
        by: String,
    },
    /// An administrator says that the group did not pay these ids in the history that this signer lacks.
    Unpaid {
        /// The source of the ids. None means every source.
        source: Option<SourceName>,
        /// Ids of requests, or event keys. An id that ends with `*` stands for all that begin like it.
        ids: Vec<String>,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// Whether the disk is so full that the edge takes no new events. The core only tells people and peers.
    DiskNearlyFull(bool),
    /// An administrator gives the names of the sources from a history.
    SourceNames(Vec<SourceName>),
}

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
