//! Builds the rows that the core writes. A `promise` row is synced before the effects of its step; a `fact` is not.

use borsh::BorshSerialize;
use igra_group::{Digest, MemberIndex};
use igra_tx::{EventKey, Outpoint, Partial, Proposal, ProposalId, Script, TransactionId};

use super::{
    audit::{AuditEntry, AuditLog, PeerLog, Refusals},
    chain::{ChainRecord, Cursor, ParentRecord},
    event::{Closed, EventRecord, Objection, RefusedEvent, Tombstone},
    gaps::{GapList, LostHistory, Statement, StoredGapHold, StoredKeyDate},
    keys::*,
    policy::{PreviousPolicy, SourceNames, VolumeEntry},
    promise::{ApprovalRecord, CertificateRecord, Equivocation, OutboxRecord},
    readiness::{
        FirstStart, HaltStops, MarkRecord, Past, Prohibitions, Quarantine, SignedPolicyRecord, Succession,
    },
    row::{Family, Row, encode},
};
use crate::values::{Halt, Intervention, Ruling, Stop, UnixSeconds};

/// Makes a function of `Row` from each line of a table.
macro_rules! rows {
    ($($(#[$doc:meta])* $name:ident($($arg:ident: $of:ty),*) = $make:ident($family:ident, $($rest:expr),+);)*) => {
        impl Row {
            $($(#[$doc])* pub(crate) fn $name($($arg: $of),*) -> Self { Self::$make(Family::$family, $($rest),+) })*
        }
    };
}

rows! {
    epoch(epoch: u64) = promise(Meta, EPOCH, &epoch);
    halt(halt: &Halt) = promise(Meta, HALT, halt);
    clear_halt() = promised_deletion(Meta, HALT);
    halt_stops(stops: &HaltStops) = promise(Meta, HALT_STOPS, stops);
    forget_halt_stops() = promised_deletion(Meta, HALT_STOPS);
    /// Version 0.4 ignores a halt command whose reason is in this row.
    forget_halt_reasons() = promised_deletion(Meta, HALT_ORDERS);
    mark(mark: &MarkRecord) = promise(Meta, MARK, mark);
    copy() = promise(Meta, COPY, &true);
    rejoined() = promised_deletion(Meta, COPY);
    /// The cancels and vetoes of a request, which stay for ever.
    request_stops(event: &EventKey, stops: &Vec<Stop>) = fact(Chain, request_stops_key(event), stops);
    stops_read(entry: u64) = fact(Meta, STOPS_READ, &entry);
    quarantine(quarantine: &Quarantine) = promise(Meta, QUARANTINE, quarantine);
    end_quarantine() = promised_deletion(Meta, QUARANTINE);
    prohibitions(state: Prohibitions) = promise(Meta, PROHIBITIONS, &state);
    prohibitions_kept() = promised_deletion(Meta, PROHIBITIONS);
    signed_policy(signed_policy: &SignedPolicyRecord) = promise(Meta, OWNED, signed_policy);
    own_database(proof: &Digest) = promise(Meta, OWN_DATABASE, proof);
    baseline(baseline: &PreviousPolicy) = promise(Meta, BASELINE, baseline);
    forget_baseline() = promised_deletion(Meta, BASELINE);
    ruling(ruling: &Ruling) = promise(Meta, ruling_key(ruling), ruling);
    forget_ruling(ruling: &Ruling) = deletion(Meta, ruling_key(ruling));
    /// The name of the guardian of the veto or freeze with this `ruling_hash`.
    guardian(stop: &[u8; 32], name: &String) = promise(Meta, prefixed(GUARDIAN, stop), name);
    forget_guardian(stop: &[u8; 32]) = deletion(Meta, prefixed(GUARDIAN, stop));
    unchecked_dates(dates: (UnixSeconds, UnixSeconds)) = fact(Meta, UNCHECKED_DATES, &dates);
    dates_checked() = deletion(Meta, UNCHECKED_DATES);
    settled_below(daa_score: u64) = fact(Meta, SETTLED, &daa_score);
    past(past: &Past) = promise(Meta, PAST, past);
    first_start(first_start: FirstStart) = promise(Meta, BIRTH, &first_start);
    interventions(interventions: &Vec<Intervention>) = promise(Meta, INTERVENTIONS, interventions);
    equivocations(member: MemberIndex, proofs: &Vec<Equivocation>) = promise(Meta, [EQUIVOCATION, member.0], proofs);
    succession(succession: &Succession) = promise(Meta, INHERITANCE, succession);
    /// The successor's address that an administrator confirmed.
    successor(successor: &Script) = promise(Meta, SUCCESSOR, successor);
    /// The deletion is synced too, because a withdrawn confirmation must not return after a crash.
    forget_successor() = promised_deletion(Meta, SUCCESSOR);
    audit_log(log: &AuditLog) = fact(Meta, AUDIT, log);
    refusals(refusals: &Refusals) = fact(Meta, REFUSALS, refusals);
    /// The head of another member's audit log.
    peer_log(member: MemberIndex, log: &PeerLog) = fact(Meta, [PEER_LOG, member.0], log);
    /// Records that the `live` family names all rows that the next start has to read.
    has_live() = promise(Meta, LIVE, &1u64);
    not_live(family: Family, key: &[u8]) = deletion(Live, live_key(family, key));
    final_spend(outpoint: &Outpoint, by: &TransactionId) = fact(Spend, spend_key(outpoint), by);
    forget_event(key: &EventKey) = deletion(Event, key.as_bytes());
    approval(record: &ApprovalRecord) = promise(Approval, record.promise.to_be_bytes(), record);
    proposal(id: &ProposalId, proposal: &Proposal) = promise(Proposal, id.as_bytes(), proposal);
    parent(id: &TransactionId, record: &ParentRecord) = promise(Proposal, parent_key(id), record);
    /// Deletes a parent that is final, or that no still possible proposal builds on.
    forget_parent(id: &TransactionId) = deletion(Proposal, parent_key(id));
    certificate(id: &ProposalId, record: &CertificateRecord) = promise(Certificate, id.as_bytes(), record);
    /// Deletes the quorum's approvals (*certificate*) of a proposal whose events have all ended.
    forget_certificate(id: &ProposalId) = deletion(Certificate, id.as_bytes());
    partial(partial: &Partial) = promise(Partial, partial.proposal.as_bytes(), partial);
    /// The transaction that the partial signature of a proposal signs.
    signed(transaction: &TransactionId, by: &ProposalId) = promise(Partial, signed_key(transaction), by);
    outbox(id: &TransactionId, record: &OutboxRecord) = promise(Outbox, id.as_bytes(), record);
    /// Deletes a transaction that is final or can never become final, because it need not be submitted any more.
    forget_outbox(id: &TransactionId) = deletion(Outbox, id.as_bytes());
    reservation(key: &EventKey, entry: &VolumeEntry) = promise(Volume, key.as_bytes(), entry);
    release(key: &EventKey) = deletion(Volume, key.as_bytes());
    /// An accepted payment. It needs no sync, because the chain can show it again until it is final.
    paid(accepted: u64, event: &EventKey, entry: &VolumeEntry) = fact(Paid, paid_key(accepted, event), entry);
    forget_paid(key: Vec<u8>) = deletion(Paid, key);
    /// This signer's objection to an event. It is synced, because an administrator was told that it is stored.
    objection(key: &EventKey, record: &Objection) = promise(Held, key.as_bytes(), record);
    forget_objection(key: &EventKey) = deletion(Held, key.as_bytes());
    /// The record that remains of a closed event.
    closed(key: &EventKey, note: &Closed) = fact(Ring, key.as_bytes(), note);
    forget_closed(key: &EventKey) = deletion(Ring, key.as_bytes());
    cursor(cursor: &Cursor) = fact(Chain, CURSOR, cursor);
    /// One of the last refused events, in a slot of the ring buffer.
    refused(place: u64, record: &RefusedEvent) = fact(Ring, place.to_be_bytes(), record);
    reorganised(id: &TransactionId) = deletion(Chain, accepted_key(id));
    /// An accepted transaction whose outcome is unknown because of a gap. The chain does not show it again, so the row
    /// is synced.
    unseen(id: &TransactionId, record: &ChainRecord) = promise(Chain, unseen_key(id), record);
    forget_unseen(id: &TransactionId) = deletion(Chain, unseen_key(id));
    gaps(gaps: &GapList) = promise(Chain, GAP, gaps);
    forget_coin(key: &[u8]) = deletion(Chain, key);
    lost_history(lost: &LostHistory) = promise(Meta, LOST_HISTORY, lost);
    key_date(unread: Option<u64>) = promise(Meta, KEY_DATE, &StoredKeyDate::from((unread, None, Default::default())));
    source_names(names: &SourceNames) = promise(Meta, SOURCE_NAMES, names);
    disputed(event: &EventKey, by: &TransactionId) = promise(Chain, disputed_key(event), by);
    /// Deletes the dispute about an event, because the event is now known to have ended.
    forget_dispute(event: &EventKey) = deletion(Chain, disputed_key(event));
    statement(event: &EventKey, from: MemberIndex, statement: &Statement) = promise(Chain, statement_key(event, from), statement);
    forget_statement(event: &EventKey, from: MemberIndex) = deletion(Chain, statement_key(event, from));
    dead(id: &ProposalId, by: &TransactionId) = promise(Chain, dead_key(id), by);
    tombstone(key: &EventKey, record: &Tombstone) = promise(Tombstone, key.as_bytes(), record);
}

impl Row {
    /// The key in [`Family::Meta`] that each start writes with a new value.
    pub const EPOCH_KEY: &[u8] = EPOCH;

    /// The request whose line in the payment history this row may change.
    pub fn history_key(&self) -> Option<EventKey> {
        let key = match self.family {
            Family::Tombstone | Family::Ring => &self.key,
            Family::Chain => self.key.strip_prefix(&[REQUEST_STOPS])?,
            _ => return None,
        };
        key.try_into().ok().map(EventKey::from_bytes)
    }

    /// An entry of the audit log. It is in the same batch as the fact that it reports, so it is as durable as that
    /// fact.
    pub(crate) fn audit_entry(number: u64, value: Vec<u8>) -> Self {
        let key = AuditEntry::key(number).to_vec();
        Self { family: Family::Audit, key, value: Some(value), promise: false }
    }

    /// Marks a row that the next start has to read.
    pub(crate) fn live(family: Family, key: &[u8]) -> Self {
        Self { family: Family::Live, key: live_key(family, key), value: Some(Vec::new()), promise: false }
    }

    /// Marks an approval as ended, so that the next start does not read it.
    pub(crate) fn no_live_approval(promise: u64) -> Self {
        Self::not_live(Family::Approval, &promise.to_be_bytes())
    }

    /// `answered` means that a client was told that the event is stored, so the row must be durable.
    pub(crate) fn event(key: &EventKey, record: &EventRecord, answered: bool) -> Self {
        Self { promise: answered, ..Self::fact(Family::Event, key.as_bytes(), record) }
    }

    pub(crate) fn accepted(id: &TransactionId, record: &ChainRecord) -> Self {
        Self { promise: record.is_final, ..Self::fact(Family::Chain, accepted_key(id), record) }
    }

    pub(crate) fn gap_hold(from: Option<u64>) -> Self {
        let stored: StoredGapHold = from.map(|from| (from, false));
        let row = Self::promise(Family::Meta, GAP_HOLD, &stored);
        Self { value: row.value.filter(|_| from.is_some()), ..row }
    }

    fn promise(family: Family, key: impl AsRef<[u8]>, value: &impl BorshSerialize) -> Self {
        Self { promise: true, ..Self::fact(family, key, value) }
    }

    fn fact(family: Family, key: impl AsRef<[u8]>, value: &impl BorshSerialize) -> Self {
        Self { value: Some(encode(value)), ..Self::deletion(family, key) }
    }

    fn promised_deletion(family: Family, key: impl AsRef<[u8]>) -> Self {
        Self { promise: true, ..Self::deletion(family, key) }
    }

    fn deletion(family: Family, key: impl AsRef<[u8]>) -> Self {
        Self { family, key: key.as_ref().to_vec(), value: None, promise: false }
    }
}
