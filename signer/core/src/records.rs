//! The durable records of a signer: its promises, and the facts that it must remember. They are rows in families, and
//! each value begins with a version byte.

mod accepted;
mod loading;
mod reading;
mod rewrite;
mod rows;
mod single;
#[cfg(test)]
mod tests;
mod versions;

pub(crate) use accepted::AcceptedEvents;
pub(crate) use loading::each_row;
pub(crate) use reading::decode;
pub(crate) use rows::{
    accepted_key, encode, paid_key, paid_place, parent_key, signed_key, spend_key, unseen_key,
};
pub(crate) use single::{
    accepted_id, check_row, dead_key, disputed_key, has_live_index, is_live, past_promise, read_all, read_row,
};
pub(crate) use versions::Recorded;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    sync::Arc,
};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{ConfigDigest, MemberIndex, Sompi};
use igra_tx::{
    EventKey, Outpoint, Partial, Payment, Proposal, ProposalId, ProposalKind, Script, SignedTransaction,
    TransactionId, payload::Link,
};

use crate::{
    BlockId, Equivocation, Halt, Intervention, UnixSeconds, VerifiedEvent,
    archive::Journal,
    audit::{AuditLog, PeerLog, Refusals},
    gaps::{Gaps, coins::Comparison, key_date::KeyDate, unpaid::LostHistory},
    halt::HaltOrders,
    policy::names::SourceNames,
    predecessor::Succession,
    quarantine::{FirstStart, Past, Quarantine},
    statements::Statements,
    void::Objection,
    volume::VolumeEntry,
};

/// The version in which records are written. Records of earlier versions can be read.
pub(crate) const VERSION: u8 = 10;

/// The kind of a row. Each kind has its own column family.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Family {
    /// Records that exist once, for example the epoch, the halt and the quarantine.
    Meta,
    /// Events that are open, with their evidence.
    Event,
    /// This signer's approvals, by promise number.
    Approval,
    /// The proposals that this signer approved, and the transactions that they build on.
    Proposal,
    /// Approvals of enough members for a proposal.
    Certificate,
    /// This signer's partials, and the transactions that they sign.
    Partial,
    /// Signed transactions until they are final or dead.
    Outbox,
    /// Payments that are promised and count in volumes.
    Volume,
    /// Accepted transactions of the group, and how far the chain was followed.
    Chain,
    /// Events that ended; they are never paid again.
    Tombstone,
    /// Objections to paying an event, for example because an administrator cancelled it.
    Held,
    /// Notes of closed events, and the last events that were refused.
    Ring,
    /// The keys of the rows that the next start reads.
    Live,
    /// The final transaction that spent each coin.
    Spend,
    /// The payments of accepted transactions, in the order of the chain.
    Paid,
    /// The audit log, by number.
    Audit,
}

/// One change of the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The family of the row.
    pub family: Family,
    /// The row's place in its family. Rows are read in the order of their keys.
    pub key: Vec<u8>,
    /// The value. None deletes the row.
    pub value: Option<Vec<u8>>,
    /// Whether the row must be synced to the disk before the step's effects.
    pub promise: bool,
}

/// The open records of a store, read and checked. Records of what has ended are looked up in the store.
#[derive(Clone, Debug, Default)]
pub struct Records {
    pub(crate) epoch: u64,
    pub(crate) halt: Option<Halt>,
    pub(crate) halt_orders: HaltOrders,
    pub(crate) quarantine: Option<Quarantine>,
    pub(crate) past: Option<Past>,
    pub(crate) first_start: Option<FirstStart>,
    pub(crate) interventions: Vec<Intervention>,
    pub(crate) events: BTreeMap<EventKey, EventRecord>,
    /// By promise number.
    pub(crate) approvals: BTreeMap<u64, ApprovalRecord>,
    pub(crate) proposals: BTreeMap<ProposalId, Proposal>,
    pub(crate) gaps: Gaps,
    /// The coins that the group had at last.
    pub(crate) coins: BTreeSet<Outpoint>,
    pub(crate) comparison: Comparison,
    pub(crate) lost: Option<LostHistory>,
    pub(crate) source_names: SourceNames,
    pub(crate) key_date: KeyDate,
    /// Whether the edge found that the store lacks writes that were synced.
    pub(crate) is_behind: bool,
    /// Whether an earlier version recorded that there is a gap, but perhaps not where.
    gap_somewhere: bool,
    /// Events that some members, but too few, named as ended in a gap, each with one transaction that they named.
    pub(crate) disputed: BTreeMap<EventKey, TransactionId>,
    pub(crate) statements: Statements,
    /// The transactions that approved proposals build on. The whole transactions are left on disk.
    pub(crate) parents: BTreeMap<TransactionId, ParentRecord>,
    pub(crate) certificates: BTreeMap<ProposalId, CertificateRecord>,
    pub(crate) partials: BTreeMap<ProposalId, Partial>,
    pub(crate) outbox: BTreeMap<TransactionId, OutboxRecord>,
    pub(crate) volumes: BTreeMap<EventKey, VolumeEntry>,
    pub(crate) cursor: Option<Cursor>,
    /// Without the whole transactions.
    pub(crate) chain: BTreeMap<TransactionId, ChainRecord>,
    /// Accepted events that are left on disk.
    pub(crate) accepted: AcceptedEvents,
    pub(crate) dead: BTreeMap<ProposalId, TransactionId>,
    pub(crate) objections: BTreeMap<EventKey, Objection>,
    pub(crate) equivocations: BTreeMap<MemberIndex, Vec<Equivocation>>,
    pub(crate) inheritance: Option<Succession>,
    pub(crate) successor: Option<Script>,
    pub(crate) audit: AuditLog,
    pub(crate) refusals: Refusals,
    pub(crate) peer_logs: BTreeMap<MemberIndex, PeerLog>,
    /// The last promise number given.
    pub(crate) last_promise: u64,
    /// The rows of the `live` family, if the store did not have this family yet.
    pub(crate) index: Vec<Row>,
    /// The store, for everything that is looked up later.
    pub(crate) journal: Option<Arc<dyn Journal>>,
}

/// Why rows cannot be read as records.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    /// A newer version wrote the row. This version must not go on, because it could overlook promises.
    #[error("a record in {family} under {key} was written by a newer version ({version})")]
    Newer {
        /// The family of the row.
        family: Family,
        /// Its key in hex.
        key: String,
        /// The version that wrote it.
        version: u8,
    },
    /// The disk failed, or the store was changed from outside.
    #[error("a record in {family} under {key} cannot be read")]
    Damaged {
        /// The family of the row.
        family: Family,
        /// Its key in hex.
        key: String,
    },
}

/// An event and when this signer first saw it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct EventRecord {
    pub event: VerifiedEvent,
    pub seen: UnixSeconds,
    /// The earliest deadline that any policy gave it.
    pub deadline: Option<UnixSeconds>,
}

/// The last block up to which this signer has followed its node's chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Cursor {
    pub block: BlockId,
    /// None if an earlier version recorded the cursor.
    pub daa_score: Option<u64>,
}

/// This signer's promise to sign a proposal.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct ApprovalRecord {
    pub proposal: ProposalId,
    pub events: Vec<EventKey>,
    pub config: ConfigDigest,
    pub promise: u64,
    pub view: u64,
    pub utc: UnixSeconds,
}

/// The signed approvals of other members that make q together with this signer's own approval.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct CertificateRecord {
    pub approvals: Vec<Vec<u8>>,
}

/// A signed transaction to be submitted until it is accepted or dead.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct OutboxRecord {
    pub proposal: ProposalId,
    pub transaction: SignedTransaction,
}

/// An accepted transaction that spends a coin of the group or of its predecessor, or pays one of them.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct ChainRecord {
    pub block: BlockId,
    pub daa_score: u64,
    pub spends: Vec<Outpoint>,
    pub pays: Vec<(u32, Sompi)>,
    /// The content of its payload, if it spends a coin of the group or of its predecessor.
    pub link: Option<Link>,
    pub by_group: bool,
    pub is_final: bool,
    /// The whole transaction, to submit it again. Empty once it is final.
    pub body: Vec<u8>,
    /// It spends a coin of the predecessor.
    pub by_predecessor: bool,
    /// This member's node does not show any more how it ended. The row has a key of its own for that.
    #[borsh(skip)]
    pub unseen: bool,
}

/// A transaction that an approved proposal builds on, as it was before it became final.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct ParentRecord {
    pub daa_score: u64,
    pub spends: Vec<Outpoint>,
    /// The whole transaction, to submit it again. Empty if this signer does not have it.
    pub body: Vec<u8>,
}

/// The record that an event has ended. It is kept forever, so that the event is never paid again.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Tombstone {
    pub transaction: TransactionId,
    pub kind: ProposalKind,
    pub daa_score: u64,
    pub utc: UnixSeconds,
    /// The payment, unless only a history told of the event.
    pub payment: Option<Payment>,
    /// The fee of the transaction, and the number of events that share it, if that is known.
    pub fee: Option<(Sompi, u32)>,
}

impl Family {
    /// Every family. Their order is part of the store's format.
    pub const ALL: [Self; 16] = [
        Self::Meta,
        Self::Event,
        Self::Approval,
        Self::Proposal,
        Self::Certificate,
        Self::Partial,
        Self::Outbox,
        Self::Volume,
        Self::Chain,
        Self::Tombstone,
        Self::Held,
        Self::Ring,
        Self::Live,
        Self::Spend,
        Self::Paid,
        Self::Audit,
    ];

    /// The name of its column family.
    pub fn name(self) -> &'static str {
        match self {
            Self::Meta => "meta",
            Self::Event => "event",
            Self::Approval => "approval",
            Self::Proposal => "proposal",
            Self::Certificate => "certificate",
            Self::Partial => "partial",
            Self::Outbox => "outbox",
            Self::Volume => "volume",
            Self::Chain => "chain",
            Self::Tombstone => "tombstone",
            Self::Held => "held",
            Self::Ring => "ring",
            Self::Live => "live",
            Self::Spend => "spend",
            Self::Paid => "paid",
            Self::Audit => "audit",
        }
    }
}

impl fmt::Display for Family {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

const EPOCH: &[u8] = b"epoch";
const QUARANTINE: &[u8] = b"quarantine";
const PAST: &[u8] = b"past";
const BIRTH: &[u8] = b"birth";
const HALT: &[u8] = b"halt";
const HALT_ORDERS: &[u8] = b"halt_orders";
const INTERVENTIONS: &[u8] = b"interventions";
const EQUIVOCATION: u8 = b'q';
const INHERITANCE: &[u8] = b"inheritance";
const SUCCESSOR: &[u8] = b"successor";
const LIVE: &[u8] = b"live";
pub(crate) const AUDIT: &[u8] = b"audit";
const REFUSALS: &[u8] = b"refusals";
const PEER_LOG: u8 = b'l';
const COMPARISON: &[u8] = b"comparison";
const LOST_HISTORY: &[u8] = b"lost_history";
const SOURCE_NAMES: &[u8] = b"source_names";
const KEY_DATE: &[u8] = b"beginning";
const COIN: u8 = b'o';
const CURSOR: &[u8] = b"cursor";
const ACCEPTED: u8 = b't';
const DEAD: u8 = b'd';
const GAP: &[u8] = b"gap";
const STATEMENT: u8 = b's';
const DISPUTED: u8 = b'u';
const UNSEEN: u8 = b'n';
const PARENT: u8 = b'p';
const SIGNED: u8 = b's';
