//! Builds the rows that the core writes: each has its key, and says whether it is a promise.

use borsh::BorshSerialize;
use igra_group::MemberIndex;
use igra_tx::{EventKey, Outpoint, Partial, Proposal, ProposalId, Script, TransactionId};

use super::{
    audit::{AuditEntry, AuditLog, PeerLog, Refusals},
    chain::{ChainRecord, Cursor, ParentRecord},
    event::{Closed, EventRecord, Objection, RefusedEvent, Tombstone},
    gaps::{Comparison, GapList, KeyDate, LostHistory, Statement},
    keys::{
        AUDIT, BIRTH, COMPARISON, CURSOR, EPOCH, EQUIVOCATION, GAP, HALT, HALT_ORDERS, INHERITANCE,
        INTERVENTIONS, KEY_DATE, LIVE, LOST_HISTORY, PAST, PEER_LOG, QUARANTINE, REFUSALS, SOURCE_NAMES,
        SUCCESSOR, accepted_key, coin_key, dead_key, disputed_key, live_key, paid_key, parent_key,
        signed_key, spend_key, statement_key, unseen_key,
    },
    policy::{SourceNames, VolumeEntry},
    promise::{ApprovalRecord, CertificateRecord, Equivocation, OutboxRecord},
    readiness::{FirstStart, HaltOrders, Past, Quarantine, Succession},
    row::{Family, Row, encode},
};
use crate::values::{Halt, Intervention};

impl Row {
    pub(crate) fn epoch(epoch: u64) -> Self {
        Self::promise(Family::Meta, EPOCH.to_vec(), &epoch)
    }

    pub(crate) fn halt(halt: &Halt) -> Self {
        Self::promise(Family::Meta, HALT.to_vec(), halt)
    }

    pub(crate) fn clear_halt() -> Self {
        Self { family: Family::Meta, key: HALT.to_vec(), value: None, promise: true }
    }

    pub(crate) fn halt_orders(orders: &HaltOrders) -> Self {
        Self::promise(Family::Meta, HALT_ORDERS.to_vec(), orders)
    }

    pub(crate) fn quarantine(quarantine: &Quarantine) -> Self {
        Self::promise(Family::Meta, QUARANTINE.to_vec(), quarantine)
    }

    pub(crate) fn end_quarantine() -> Self {
        Self { family: Family::Meta, key: QUARANTINE.to_vec(), value: None, promise: true }
    }

    pub(crate) fn past(past: &Past) -> Self {
        Self::promise(Family::Meta, PAST.to_vec(), past)
    }

    pub(crate) fn first_start(first_start: FirstStart) -> Self {
        Self::promise(Family::Meta, BIRTH.to_vec(), &first_start)
    }

    pub(crate) fn interventions(interventions: &Vec<Intervention>) -> Self {
        Self::promise(Family::Meta, INTERVENTIONS.to_vec(), interventions)
    }

    pub(crate) fn equivocations(member: MemberIndex, proofs: &Vec<Equivocation>) -> Self {
        Self::promise(Family::Meta, vec![EQUIVOCATION, member.0], proofs)
    }

    pub(crate) fn inheritance(inheritance: &Succession) -> Self {
        Self::promise(Family::Meta, INHERITANCE.to_vec(), inheritance)
    }

    /// The successor's address that an administrator confirmed.
    pub(crate) fn successor(successor: &Script) -> Self {
        Self::promise(Family::Meta, SUCCESSOR.to_vec(), successor)
    }

    /// The signer must not remember the confirmation after a crash, so this is a promise too.
    pub(crate) fn forget_successor() -> Self {
        Self { family: Family::Meta, key: SUCCESSOR.to_vec(), value: None, promise: true }
    }

    /// An entry of the audit log. It is in the same batch as the fact that it reports, so it is as durable as that
    /// fact.
    pub(crate) fn audit_entry(number: u64, value: Vec<u8>) -> Self {
        let key = AuditEntry::key(number).to_vec();
        Self { family: Family::Audit, key, value: Some(value), promise: false }
    }

    pub(crate) fn audit_log(log: &AuditLog) -> Self {
        Self::fact(Family::Meta, AUDIT.to_vec(), log)
    }

    pub(crate) fn refusals(refusals: &Refusals) -> Self {
        Self::fact(Family::Meta, REFUSALS.to_vec(), refusals)
    }

    /// The end of another member's audit log.
    pub(crate) fn peer_log(member: MemberIndex, log: &PeerLog) -> Self {
        Self::fact(Family::Meta, vec![PEER_LOG, member.0], log)
    }

    /// Records that the `live` family names all rows that the next start has to read.
    pub(crate) fn has_live() -> Self {
        Self::promise(Family::Meta, LIVE.to_vec(), &1u64)
    }

    /// Marks a row that the next start has to read.
    pub(crate) fn live(family: Family, key: &[u8]) -> Self {
        Self { family: Family::Live, key: live_key(family, key), value: Some(Vec::new()), promise: false }
    }

    pub(crate) fn not_live(family: Family, key: &[u8]) -> Self {
        Self { family: Family::Live, key: live_key(family, key), value: None, promise: false }
    }

    /// Marks an approval as ended, so that the next start does not read it.
    pub(crate) fn no_live_approval(promise: u64) -> Self {
        Self::not_live(Family::Approval, &promise.to_be_bytes())
    }

    pub(crate) fn final_spend(outpoint: &Outpoint, by: &TransactionId) -> Self {
        Self::fact(Family::Spend, spend_key(outpoint), by)
    }

    /// `answered` means that a client was told that the event is stored, so the row must be durable.
    pub(crate) fn event(key: &EventKey, record: &EventRecord, answered: bool) -> Self {
        Self { promise: answered, ..Self::fact(Family::Event, key.as_bytes().to_vec(), record) }
    }

    /// Deletes an event that has ended or was closed.
    pub(crate) fn forget_event(key: &EventKey) -> Self {
        Self { family: Family::Event, key: key.as_bytes().to_vec(), value: None, promise: false }
    }

    pub(crate) fn approval(record: &ApprovalRecord) -> Self {
        Self::promise(Family::Approval, record.promise.to_be_bytes().to_vec(), record)
    }

    pub(crate) fn proposal(id: &ProposalId, proposal: &Proposal) -> Self {
        Self::promise(Family::Proposal, id.as_bytes().to_vec(), proposal)
    }

    pub(crate) fn parent(id: &TransactionId, record: &ParentRecord) -> Self {
        Self::promise(Family::Proposal, parent_key(id), record)
    }

    /// Deletes a parent that is final, or that no live proposal builds on.
    pub(crate) fn forget_parent(id: &TransactionId) -> Self {
        Self { family: Family::Proposal, key: parent_key(id), value: None, promise: false }
    }

    pub(crate) fn certificate(id: &ProposalId, record: &CertificateRecord) -> Self {
        Self::promise(Family::Certificate, id.as_bytes().to_vec(), record)
    }

    /// Deletes the certificate of a proposal whose events have all ended.
    pub(crate) fn forget_certificate(id: &ProposalId) -> Self {
        Self { family: Family::Certificate, key: id.as_bytes().to_vec(), value: None, promise: false }
    }

    pub(crate) fn partial(partial: &Partial) -> Self {
        Self::promise(Family::Partial, partial.proposal.as_bytes().to_vec(), partial)
    }

    /// The transaction that the partial of a proposal signs.
    pub(crate) fn signed(transaction: &TransactionId, by: &ProposalId) -> Self {
        Self::promise(Family::Partial, signed_key(transaction), by)
    }

    pub(crate) fn outbox(id: &TransactionId, record: &OutboxRecord) -> Self {
        Self::promise(Family::Outbox, id.as_bytes().to_vec(), record)
    }

    /// Deletes a transaction that is final or dead, because it need not be submitted any more.
    pub(crate) fn forget_outbox(id: &TransactionId) -> Self {
        Self { family: Family::Outbox, key: id.as_bytes().to_vec(), value: None, promise: false }
    }

    pub(crate) fn reservation(key: &EventKey, entry: &VolumeEntry) -> Self {
        Self::promise(Family::Volume, key.as_bytes().to_vec(), entry)
    }

    pub(crate) fn release(key: &EventKey) -> Self {
        Self { family: Family::Volume, key: key.as_bytes().to_vec(), value: None, promise: false }
    }

    /// An accepted payment. It needs no sync, because the chain can show it again until it is final.
    pub(crate) fn paid(accepted: u64, event: &EventKey, entry: &VolumeEntry) -> Self {
        Self::fact(Family::Paid, paid_key(accepted, event), entry)
    }

    pub(crate) fn forget_paid(key: Vec<u8>) -> Self {
        Self { family: Family::Paid, key, value: None, promise: false }
    }

    /// This signer's objection to an event. It is a promise, because an administrator was told that it is stored.
    pub(crate) fn objection(key: &EventKey, record: &Objection) -> Self {
        Self::promise(Family::Held, key.as_bytes().to_vec(), record)
    }

    pub(crate) fn forget_objection(key: &EventKey) -> Self {
        Self { family: Family::Held, key: key.as_bytes().to_vec(), value: None, promise: false }
    }

    /// The note that is left of a closed event.
    pub(crate) fn closed(key: &EventKey, note: &Closed) -> Self {
        Self::fact(Family::Ring, key.as_bytes().to_vec(), note)
    }

    pub(crate) fn forget_closed(key: &EventKey) -> Self {
        Self { family: Family::Ring, key: key.as_bytes().to_vec(), value: None, promise: false }
    }

    pub(crate) fn cursor(cursor: &Cursor) -> Self {
        Self::fact(Family::Chain, CURSOR.to_vec(), cursor)
    }

    /// One of the last refused events. The places are used again in turn.
    pub(crate) fn refused(place: u64, record: &RefusedEvent) -> Self {
        Self::fact(Family::Ring, place.to_be_bytes().to_vec(), record)
    }

    pub(crate) fn accepted(id: &TransactionId, record: &ChainRecord) -> Self {
        let key = accepted_key(id);
        if record.is_final {
            Self::promise(Family::Chain, key, record)
        } else {
            Self::fact(Family::Chain, key, record)
        }
    }

    pub(crate) fn reorganised(id: &TransactionId) -> Self {
        Self { family: Family::Chain, key: accepted_key(id), value: None, promise: false }
    }

    /// A transaction that was accepted, and whose end the node did not show. The chain does not show it again, so the
    /// row is a promise. Earlier versions overlook the row, and take the transaction for undone.
    pub(crate) fn unseen(id: &TransactionId, record: &ChainRecord) -> Self {
        Self::promise(Family::Chain, unseen_key(id), record)
    }

    pub(crate) fn forget_unseen(id: &TransactionId) -> Self {
        Self { family: Family::Chain, key: unseen_key(id), value: None, promise: false }
    }

    pub(crate) fn gaps(gaps: &GapList) -> Self {
        Self::promise(Family::Chain, GAP.to_vec(), gaps)
    }

    /// A coin of the group. The row is as durable as the cursor, so the two fit together after a crash.
    pub(crate) fn coin(coin: &Outpoint) -> Self {
        Self::fact(Family::Chain, coin_key(coin), coin)
    }

    pub(crate) fn forget_coin(coin: &Outpoint) -> Self {
        Self { family: Family::Chain, key: coin_key(coin), value: None, promise: false }
    }

    pub(crate) fn comparison(comparison: Comparison) -> Self {
        let row = Self::promise(Family::Meta, COMPARISON.to_vec(), &comparison);
        Self { value: row.value.filter(|_| comparison != Comparison::Over), ..row }
    }

    pub(crate) fn lost_history(lost: &LostHistory) -> Self {
        Self::promise(Family::Meta, LOST_HISTORY.to_vec(), lost)
    }

    pub(crate) fn key_date(key_date: &KeyDate) -> Self {
        Self::promise(Family::Meta, KEY_DATE.to_vec(), key_date)
    }

    pub(crate) fn source_names(names: &SourceNames) -> Self {
        Self::promise(Family::Meta, SOURCE_NAMES.to_vec(), names)
    }

    pub(crate) fn disputed(event: &EventKey, by: &TransactionId) -> Self {
        Self::promise(Family::Chain, disputed_key(event), by)
    }

    /// Deletes the dispute about an event, because the event is now known to have ended.
    pub(crate) fn forget_doubt(event: &EventKey) -> Self {
        Self { family: Family::Chain, key: disputed_key(event), value: None, promise: false }
    }

    pub(crate) fn statement(event: &EventKey, from: MemberIndex, statement: &Statement) -> Self {
        Self::promise(Family::Chain, statement_key(event, from), statement)
    }

    pub(crate) fn forget_statement(event: &EventKey, from: MemberIndex) -> Self {
        Self { family: Family::Chain, key: statement_key(event, from), value: None, promise: false }
    }

    pub(crate) fn dead(id: &ProposalId, by: &TransactionId) -> Self {
        Self::promise(Family::Chain, dead_key(id), by)
    }

    pub(crate) fn tombstone(key: &EventKey, record: &Tombstone) -> Self {
        Self::promise(Family::Tombstone, key.as_bytes().to_vec(), record)
    }

    fn promise(family: Family, key: Vec<u8>, value: &impl BorshSerialize) -> Self {
        Self { promise: true, ..Self::fact(family, key, value) }
    }

    fn fact(family: Family, key: Vec<u8>, value: &impl BorshSerialize) -> Self {
        Self { family, key, value: Some(encode(value)), promise: false }
    }
}
