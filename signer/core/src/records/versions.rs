//! Reads records that earlier versions wrote, and turns them into the present form. The rows in the database do not
//! change.

use borsh::BorshDeserialize;
use igra_group::{Digest, GroupId};
use igra_tx::{Outpoint, Partial, Proposal, ProposalId, Script, TransactionId};

use super::{
    audit::{AuditEntry, AuditFact, AuditLog, PeerLog, Refusals},
    chain::{ChainRecord, Cursor, ParentRecord},
    event::{Closed, EventRecord, Objection, RefusedEvent, Tombstone},
    gaps::{GapList, LostHistory, Statement, StoredGapHold, StoredKeyDate},
    policy::{PreviousPolicy, SourceNames, VolumeEntry},
    promise::{ApprovalRecord, CertificateRecord, Equivocation, OutboxRecord},
    readiness::{
        FirstStart, HaltStops, MarkRecord, Past, Prohibitions, Quarantine, ReleaseClaim, SignedPolicyRecord,
        Succession,
    },
};
use crate::values::{
    DenialCode, EMPTY_SINCE_8, EMPTY_SINCE_9, EMPTY_SINCE_11, EMPTY_SINCE_12, Halt, Intervention, Ruling,
    Stop, UnixSeconds,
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
    u64, bool, Digest, Halt, HaltStops, MarkRecord, Vec<Stop>, Quarantine, FirstStart, Vec<Intervention>, Vec<Equivocation>, TransactionId,
    (UnixSeconds, UnixSeconds),
    ProposalId, Partial, Proposal, Outpoint, StoredGapHold, LostHistory, SourceNames, StoredKeyDate, ApprovalRecord,
    CertificateRecord, OutboxRecord, Statement, ParentRecord, VolumeEntry, Objection, Script, RefusedEvent,
    AuditLog, Refusals, PeerLog, SignedPolicyRecord, Ruling, Prohibitions, String, ChainRecord, Past, GapList, Cursor
}

/// Up to version 11, the policy had no lanes. It is the record's last field, so the missing bytes are appended.
impl Recorded for PreviousPolicy {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        let lacking: &[u8] = if version < 12 { &EMPTY_SINCE_12 } else { &[] };
        borsh::from_slice(&[bytes, lacking].concat()).ok()
    }
}

/// Up to version 9, the record had no deadline. The event gets the policy's deadline at the next start.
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

/// Up to version 6, only the interventions recorded that an administrator released the signer from waiting.
impl Recorded for Succession {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        let (from, unseen, known, begun) = match version {
            // The record did not say up to where history is missing.
            4 => {
                let (from, gap, begun): (GroupId, bool, Option<UnixSeconds>) =
                    borsh::from_slice(bytes).ok()?;
                (from, gap.then_some(u64::MAX), None, begun)
            }
            // The record did not say up to where the history was imported.
            5 => {
                let (from, unseen, begun) = borsh::from_slice(bytes).ok()?;
                (from, unseen, None, begun)
            }
            6 => borsh::from_slice(bytes).ok()?,
            _ => return borsh::from_slice(bytes).ok(),
        };
        // `migrate` clears `claim` again if no intervention records a release.
        Some(Self { from, unseen, known, begun, claim: begun.map(|_| ReleaseClaim::Over) })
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

/// Up to version 5, the record of a closed event did not contain the event itself.
impl Recorded for Closed {
    fn read_version(version: u8, bytes: &[u8]) -> Option<Self> {
        if version > 5 {
            return borsh::from_slice(bytes).ok();
        }
        let (payload, seen, since, denial, objection) = borsh::from_slice(bytes).ok()?;
        let mut note = Self { payload, seen, since, denial, objection, event: None };
        // A code is stored as its position. Up to version 4 there was no `AmountUnpayable` among the codes.
        if version <= 4 && note.denial.code >= DenialCode::AmountUnpayable {
            note.denial.code = *DenialCode::ALL.get(note.denial.code as usize + 1)?;
        }
        Some(note)
    }
}
