//! Reads records that earlier versions wrote, and turns them into the present form. The rows in the store do not
//! change.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{GroupId, Sompi};
use igra_tx::{
    EventKey, Outpoint, Partial, PayloadHash, Proposal, ProposalId, ProposalKind, Script, TransactionId,
    payload::Link,
};

use super::{
    audit::{AuditEntry, AuditFact, AuditLog, PeerLog, Refusals},
    chain::{ChainRecord, Cursor, ParentRecord},
    event::{Closed, EventRecord, Objection, RefusedEvent, Tombstone},
    gaps::{Gap, GapHold, GapList, KeyDate, Known, LostHistory, Statement},
    policy::{Baseline, SourceNames, VolumeEntry},
    promise::{ApprovalRecord, CertificateRecord, Equivocation, OutboxRecord},
    readiness::{FirstStart, HaltOrders, Owned, Past, Quarantine, Succession, Word},
};
use crate::values::{
    BlockId, Denial, DenialCode, EMPTY_SINCE_8, EMPTY_SINCE_9, EMPTY_SINCE_11, EMPTY_SINCE_12, Halt,
    Intervention, Ruling, UnixSeconds,
};

/// A value that some version of this program recorded.
pub(crate) trait Recorded: BorshDeserialize {
    /// Reads a value as the given version wrote it. By default, all versions wrote it in the same form.
    fn read_version(_version: u8, bytes: &[u8]) -> Option<Self> {
        borsh::from_slice(bytes).ok()
    }
}

macro_rules! unchanged {
    ($($value:ty),*) => { $(impl Recorded for $value {})* };
}

unchanged! {
    u64, Halt, HaltOrders, Quarantine, FirstStart, Vec<Intervention>, Vec<Equivocation>, TransactionId,
    ProposalId, Partial, Proposal, Outpoint, GapHold, LostHistory, SourceNames, KeyDate, ApprovalRecord,
    CertificateRecord, OutboxRecord, Statement, ParentRecord, VolumeEntry, Objection, Script, RefusedEvent,
    AuditLog, Refusals, PeerLog, Owned, Ruling
}

/// Up to version 11, its policy had no lanes. The record ends with its policy.
impl Recorded for Baseline {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        let lacking: &[u8] = if version < 12 { &EMPTY_SINCE_12 } else { &[] };
        borsh::from_slice(&[bytes, lacking].concat()).ok()
    }
}

/// Up to version 9, the record had no deadline. It gets that of the policy at the next start.
impl Recorded for EventRecord {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        if version > 9 {
            return borsh::from_slice(bytes).ok();
        }
        let (event, seen) = borsh::from_slice(bytes).ok()?;
        Some(Self { event, seen, deadline: None })
    }
}

/// Up to version 9, the record had no fee.
impl Recorded for Tombstone {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        if version > 9 {
            return borsh::from_slice(bytes).ok();
        }
        let (transaction, kind, daa_score, utc, payment) = borsh::from_slice(bytes).ok()?;
        Some(Self { transaction, kind, daa_score, utc, payment, fee: None })
    }
}

impl Recorded for ChainRecord {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        match version {
            1 => borsh::from_slice(bytes).map(ChainRecordV1::into_present).ok(),
            2 | 3 => borsh::from_slice(bytes).map(ChainRecordV2::into_present).ok(),
            _ => borsh::from_slice(bytes).ok(),
        }
    }
}

/// Up to version 2, this record also said that there is a gap, but not where. Another record had the place.
pub(crate) struct PastRecord {
    pub past: Past,
    pub gap: bool,
}

#[derive(BorshSerialize, BorshDeserialize)]
struct PastV2 {
    promise: u64,
    swept_from: u64,
    gap: bool,
    moved: bool,
}

impl BorshDeserialize for PastRecord {
    fn deserialize_reader<R: std::io::Read>(reader: &mut R) -> std::io::Result<Self> {
        Ok(Self { past: Past::deserialize_reader(reader)?, gap: false })
    }
}

impl Recorded for PastRecord {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        if version > 2 {
            return borsh::from_slice(bytes).ok();
        }
        let PastV2 { promise, swept_from, gap, moved } = borsh::from_slice(bytes).ok()?;
        Some(Self { past: Past { promise, swept_from, moved }, gap })
    }
}

/// Up to version 6, only the interventions recorded a release.
#[derive(BorshSerialize, BorshDeserialize)]
struct InheritanceV6 {
    from: GroupId,
    unseen: Option<u64>,
    known: Option<u64>,
    begun: Option<UnixSeconds>,
}

/// Up to version 5, the record did not say up to where others have told the history.
#[derive(BorshSerialize, BorshDeserialize)]
struct InheritanceV5 {
    from: GroupId,
    unseen: Option<u64>,
    begun: Option<UnixSeconds>,
}

/// Up to version 4, the record did not say up to where history is missing.
#[derive(BorshSerialize, BorshDeserialize)]
struct InheritanceV4 {
    from: GroupId,
    gap: bool,
    begun: Option<UnixSeconds>,
}

impl Recorded for Succession {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        let InheritanceV6 { from, unseen, known, begun } = match version {
            1..=4 => {
                let InheritanceV4 { from, gap, begun } = borsh::from_slice(bytes).ok()?;
                InheritanceV6 { from, unseen: gap.then_some(u64::MAX), known: None, begun }
            }
            5 => {
                let InheritanceV5 { from, unseen, begun } = borsh::from_slice(bytes).ok()?;
                InheritanceV6 { from, unseen, known: None, begun }
            }
            6 => borsh::from_slice(bytes).ok()?,
            _ => return borsh::from_slice(bytes).ok(),
        };
        // At the start, the word is removed again if no intervention records a release.
        Some(Self { from, unseen, known, begun, word: begun.map(|_| Word::Over) })
    }
}

/// Policies of earlier versions have fewer fields. An entry ends with its policy.
impl Recorded for AuditEntry<'static> {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        let entry = borsh::from_slice(bytes).ok();
        if version > 11 || entry.is_some() {
            return entry;
        }
        let added: [(u8, &[u8]); 4] =
            [(8, &EMPTY_SINCE_8), (9, &EMPTY_SINCE_9), (11, &EMPTY_SINCE_11), (12, &EMPTY_SINCE_12)];
        let lacking = added.into_iter().filter(|(since, _)| version < *since).flat_map(|(_, empty)| empty);
        let completed = borsh::from_slice(&Vec::from_iter(bytes.iter().chain(lacking).copied())).ok();
        completed.filter(|entry: &Self| matches!(entry.fact, AuditFact::Policy { .. }))
    }
}

/// Up to version 5, the note of a closed event did not contain the event itself.
#[derive(BorshSerialize, BorshDeserialize)]
struct ClosedV5 {
    payload: PayloadHash,
    seen: UnixSeconds,
    since: UnixSeconds,
    denial: Denial,
    objection: Objection,
}

impl Recorded for Closed {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        if version > 5 {
            return borsh::from_slice(bytes).ok();
        }
        let ClosedV5 { payload, seen, since, mut denial, objection } = borsh::from_slice(bytes).ok()?;
        // A code is stored as its position. Up to version 4 there was no `AmountUnpayable` among the codes.
        if version <= 4 && denial.code >= DenialCode::AmountUnpayable {
            denial.code = *DenialCode::ALL.get(denial.code as usize + 1)?;
        }
        Some(Self { payload, seen, since, denial, objection, event: None })
    }
}

impl Recorded for GapList {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        if version > 2 {
            return borsh::from_slice(bytes).ok();
        }
        let (from, to) = borsh::from_slice(bytes).ok()?;
        Some(Self(vec![Gap { from, to, known: Known::Not }]))
    }
}

impl Recorded for Cursor {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        if version > 2 {
            return borsh::from_slice(bytes).ok();
        }
        Some(Self { block: borsh::from_slice(bytes).ok()?, daa_score: None })
    }
}

/// Version 1 only recorded transactions that spent a coin of the group, and not what they paid the group.
#[derive(BorshSerialize, BorshDeserialize)]
pub(crate) struct ChainRecordV1 {
    pub block: BlockId,
    pub daa_score: u64,
    pub spends: Vec<Outpoint>,
    pub links: Option<(ProposalKind, Vec<EventKey>)>,
    pub is_final: bool,
}

impl ChainRecordV1 {
    fn into_present(self) -> ChainRecord {
        let link = |(kind, events)| Link { kind, events, tags: Default::default() };
        ChainRecord {
            block: self.block,
            daa_score: self.daa_score,
            spends: self.spends,
            pays: Vec::new(),
            link: self.links.map(link),
            by_group: true,
            is_final: self.is_final,
            body: Vec::new(),
            by_predecessor: false,
            unseen: false,
        }
    }
}

/// Up to version 3, groups had no predecessor.
#[derive(BorshSerialize, BorshDeserialize)]
pub(crate) struct ChainRecordV2 {
    pub block: BlockId,
    pub daa_score: u64,
    pub spends: Vec<Outpoint>,
    pub pays: Vec<(u32, Sompi)>,
    pub link: Option<Link>,
    pub by_group: bool,
    pub is_final: bool,
    pub body: Vec<u8>,
}

impl ChainRecordV2 {
    fn into_present(self) -> ChainRecord {
        let Self { block, daa_score, spends, pays, link, by_group, is_final, body } = self;
        let (by_predecessor, unseen) = (false, false);
        ChainRecord { block, daa_score, spends, pays, link, by_group, is_final, body, by_predecessor, unseen }
    }
}
