//! The records that a signer reads from its database at a start.

use std::{collections::BTreeMap, sync::Arc};

use igra_group::MemberIndex;
use igra_tx::{EventKey, Partial, Proposal, ProposalId, Script, TransactionId};

use super::{
    audit::{AuditLog, PeerLog, Refusals},
    chain::{ChainRecord, Cursor, ParentRecord},
    event::{EventRecord, Objection, Unloaded},
    event_index::EventIndex,
    gaps::{GapList, LostHistory, Statements},
    journal::Journal,
    policy::{PreviousPolicy, SourceNames, VolumeEntry},
    promise::{ApprovalRecord, CertificateRecord, Equivocation, OutboxRecord},
    readiness::{
        FirstStart, HaltStops, MarkRecord, Past, Prohibitions, Quarantine, SignedPolicyRecord, Succession,
    },
    row::Row,
};
use crate::values::{Halt, Intervention, Ruling, UnixSeconds};

/// The checked records that a signer needs at a start. Records of ended events are looked up in the database later.
#[derive(Clone, Debug, Default)]
pub struct Records {
    pub(crate) epoch: u64,
    pub(crate) halt: Option<Halt>,
    pub(crate) halt_stops: HaltStops,
    pub(crate) mark: MarkRecord,
    pub(crate) is_copy: bool,
    /// The last audit entry whose cancel or veto is certainly among the stops of its request.
    pub(crate) stops_read: u64,
    pub(crate) quarantine: Option<Quarantine>,
    pub(crate) prohibitions: Prohibitions,
    pub(crate) signed_policy: Option<SignedPolicyRecord>,
    /// A hash of the member's stamp, if this member has created the database, or has had its policy confirmed in it.
    pub(crate) own_database: Option<igra_group::Digest>,
    pub(crate) is_empty: bool,
    pub(crate) baseline: Option<PreviousPolicy>,
    pub(crate) rulings: Vec<Ruling>,
    /// The names of guardians, by the `ruling_hash` of their vetoes and freezes.
    pub(crate) guardians: BTreeMap<[u8; 32], String>,
    pub(crate) past: Option<Past>,
    pub(crate) first_start: Option<FirstStart>,
    pub(crate) interventions: Vec<Intervention>,
    pub(crate) events: BTreeMap<EventKey, EventRecord>,
    /// The first and the last date that events got while the wall clock did not agree with the chain.
    pub(crate) unchecked_dates: Option<(UnixSeconds, UnixSeconds)>,
    /// By promise number.
    pub(crate) approvals: BTreeMap<u64, ApprovalRecord>,
    pub(crate) proposals: BTreeMap<ProposalId, Proposal>,
    pub(crate) gaps: GapList,
    /// The start of the first gap because of which this signer holds all events.
    pub(crate) held_from: Option<u64>,
    pub(crate) lost: Option<LostHistory>,
    pub(crate) source_names: SourceNames,
    /// The chain is unread up to this DAA score, which lies before the creation of the member's key.
    pub(crate) unread: Option<u64>,
    /// Whether the signer process found that the database lacks writes that were synced.
    pub(crate) is_behind: bool,
    /// Events that too few members reported as paid or voided in a gap, each with one reported transaction.
    pub(crate) disputed: BTreeMap<EventKey, TransactionId>,
    pub(crate) statements: Statements,
    /// The transactions that approved proposals build on. The whole transactions are left on disk.
    pub(crate) parents: BTreeMap<TransactionId, ParentRecord>,
    pub(crate) certificates: BTreeMap<ProposalId, CertificateRecord>,
    pub(crate) partials: BTreeMap<ProposalId, Partial>,
    pub(crate) outbox: BTreeMap<TransactionId, OutboxRecord>,
    pub(crate) volumes: BTreeMap<EventKey, VolumeEntry>,
    pub(crate) cursor: Option<Cursor>,
    /// The transactions that were accepted below this DAA score have been settled.
    pub(crate) settled_below: u64,
    /// The accepted transactions, without their bodies.
    pub(crate) chain: BTreeMap<TransactionId, ChainRecord>,
    /// Accepted events that are left on disk.
    pub(crate) accepted: AcceptedEvents,
    pub(crate) dead: BTreeMap<ProposalId, TransactionId>,
    pub(crate) objections: BTreeMap<EventKey, Objection>,
    pub(crate) equivocations: BTreeMap<MemberIndex, Vec<Equivocation>>,
    pub(crate) succession: Option<Succession>,
    pub(crate) successor: Option<Script>,
    pub(crate) audit: AuditLog,
    pub(crate) refusals: Refusals,
    pub(crate) peer_logs: BTreeMap<MemberIndex, PeerLog>,
    pub(crate) last_promise: u64,
    /// The rows that bring an earlier release's database up to date.
    pub(crate) repairs: Vec<Row>,
    /// The database, for later lookups.
    pub(crate) journal: Option<Arc<dyn Journal>>,
}

/// The accepted events that stay on disk.
#[derive(Clone, Debug, Default)]
pub(crate) struct AcceptedEvents {
    /// The transactions of these events. The records lack this signer's member index, so in each `Unloaded::proposal`,
    /// bit 0 of the member masks stands for this signer until `UnloadedEvents::restore` moves it.
    pub transactions: BTreeMap<TransactionId, Unloaded>,
    /// The events of all accepted transactions.
    pub index: EventIndex,
}
