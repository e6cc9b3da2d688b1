//! Reads single records, for tools that inspect a database without running its signer.

use igra_tx::{Partial, Proposal, ProposalId, TransactionId};

use super::{
    audit::AuditEntry,
    event::{Closed, EventRecord, RefusedEvent, Tombstone},
    journal::Journal,
    keys::{LIVE, PAST, SIGNED, live_key},
    open::Records,
    policy::VolumeEntry,
    promise::{ApprovalRecord, OutboxRecord},
    readiness::Past,
    reading::Stored,
    row::{Family, RecordError},
    versions::Recorded,
};

/// Reads the value of a row. Any value that does not have the right form is an error.
pub(crate) fn read_all<T: Recorded>(family: Family, key: &[u8], value: &[u8]) -> Result<T, RecordError> {
    Stored { family, key, value }.read()
}

pub(crate) fn read_row<T: Recorded>(
    journal: &dyn Journal,
    family: Family,
    key: &[u8],
) -> Result<Option<T>, RecordError> {
    journal.get(family, key).map(|value| read_all(family, key, &value)).transpose()
}

/// Checks that a row can be read and has the right key. If it refers to another row, that row must exist.
pub(crate) fn check_row(
    journal: &dyn Journal,
    family: Family,
    key: &[u8],
    value: &[u8],
) -> Result<(), RecordError> {
    let damaged = || RecordError::Damaged { family, key: hex::encode(key) };
    let is_own = |own: bool| if own { Ok(()) } else { Err(damaged()) };
    match family {
        Family::Event => {
            let record: EventRecord = read_all(family, key, value)?;
            is_own(record.event.payment.event.as_bytes() == key)
        }
        Family::Approval => {
            let record: ApprovalRecord = read_all(family, key, value)?;
            is_own(record.promise.to_be_bytes() == key)
        }
        Family::Proposal if key.len() == 32 => {
            let body: Proposal = read_all(family, key, value)?;
            is_own(body.id().as_bytes() == key)
        }
        Family::Partial if key.len() == 32 => {
            let partial: Partial = read_all(family, key, value)?;
            is_own(partial.proposal.as_bytes() == key)
        }
        Family::Partial => {
            let _: ProposalId = read_all(family, key, value)?;
            is_own(key.len() == 33 && key[0] == SIGNED)
        }
        Family::Outbox => {
            let record: OutboxRecord = read_all(family, key, value)?;
            is_own(record.transaction.id().as_bytes() == key)
        }
        Family::Tombstone => {
            let _: Tombstone = read_all(family, key, value)?;
            is_own(key.len() == 32)
        }
        Family::Spend => {
            let _: TransactionId = read_all(family, key, value)?;
            is_own(key.len() == 36)
        }
        Family::Paid => {
            let _: VolumeEntry = read_all(family, key, value)?;
            is_own(key.len() == 40)
        }
        Family::Ring if key.len() == 8 => read_all::<RefusedEvent>(family, key, value).map(drop),
        Family::Ring => {
            let _: Closed = read_all(family, key, value)?;
            is_own(key.len() == 32)
        }
        Family::Audit => {
            let entry: AuditEntry<'static> = read_all(family, key, value)?;
            is_own(AuditEntry::key(entry.number).as_slice() == key)
        }
        Family::Live => {
            let named = key
                .split_first()
                .and_then(|(family, key)| Some((*Family::ALL.get(usize::from(*family))?, key)));
            is_own(named.is_some_and(|(family, key)| journal.get(family, key).is_some()))
        }
        Family::Meta
        | Family::Proposal
        | Family::Certificate
        | Family::Volume
        | Family::Chain
        | Family::Held => Records::default().take(family, key, value),
    }
}

/// Whether the database has the `live` family, which names the rows that a start reads.
pub(crate) fn has_live_index(journal: &dyn Journal) -> bool {
    journal.get(Family::Meta, LIVE).is_some()
}

/// Whether the next start reads a row.
pub(crate) fn is_live(journal: &dyn Journal, family: Family, key: &[u8]) -> bool {
    journal.get(Family::Live, &live_key(family, key)).is_some()
}

/// The highest promise number of this signer that a peer showed and that the database lacks.
pub(crate) fn past_promise(journal: &dyn Journal) -> u64 {
    let past: Option<Past> = read_row(journal, Family::Meta, PAST).ok().flatten();
    past.map_or(0, |past| past.promise)
}
