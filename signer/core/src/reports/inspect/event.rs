//! Collects all database records of one payment request.

use serde::{Deserialize, Serialize};

use super::approvals::PromiseView;
use crate::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventRecords {
    /// This signer's approvals that name the request, the oldest first.
    pub promises: Vec<PromiseView>,
    /// The request with its evidence. It is deleted from the database once it is paid or void.
    pub event: Option<VerifiedEvent>,
    /// The raw records of the request, of the approvals that name it and of their transactions.
    pub rows: Vec<StoredRow>,
}

/// A row of the database as text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredRow {
    pub family: String,
    /// The key in hex.
    pub key: String,
    /// The value in hex.
    pub value: String,
}

impl EventRecords {
    /// Scans all approvals of this signer, which takes a while if there are millions.
    ///
    /// # Errors
    /// A record that cannot be read.
    pub fn find(journal: &dyn Journal, event: &EventKey) -> Result<Self, RecordError> {
        let mut rows = Rows::new();
        for family in [Family::Event, Family::Held, Family::Volume, Family::Tombstone, Family::Ring] {
            copy_row(journal, family, event.as_bytes().to_vec(), &mut rows);
        }
        copy_row(journal, Family::Chain, disputed_key(event), &mut rows);
        let record: Option<EventRecord> = read_row(journal, Family::Event, event.as_bytes())?;
        let approvals = approvals_of(journal, event, &mut rows)?;
        let mut promises = Vec::new();
        for approval in approvals {
            let promise = PromiseView::of(journal, approval)?;
            copy_proposal_rows(journal, &promise.proposal, &promise.transaction, &mut rows);
            promises.push(promise);
        }
        let rows = rows.iter().map(|((family, key), value)| StoredRow::of(*family, key, value));
        Ok(Self { promises, event: record.map(|record| record.event), rows: rows.collect() })
    }
}

impl StoredRow {
    pub fn of(family: Family, key: &[u8], value: &[u8]) -> Self {
        Self { family: family.name().to_owned(), key: hex::encode(key), value: hex::encode(value) }
    }

    /// The decoded column family, key and value. None if the family is unknown or the hex is invalid.
    pub fn parts(&self) -> Option<(Family, Vec<u8>, Vec<u8>)> {
        let family = Family::ALL.into_iter().find(|family| family.name() == self.family)?;
        Some((family, hex::decode(&self.key).ok()?, hex::decode(&self.value).ok()?))
    }
}

fn approvals_of(
    journal: &dyn Journal,
    event: &EventKey,
    rows: &mut Rows,
) -> Result<Vec<ApprovalRecord>, RecordError> {
    let mut found = Vec::new();
    each_row(journal, Family::Approval, &[], |key, value| {
        // Most rows are skipped without being decoded.
        if value.windows(32).any(|part| part == event.as_bytes()) {
            let approval: ApprovalRecord = read_all(Family::Approval, key, value)?;
            if approval.events.contains(event) {
                rows.insert((Family::Approval, key.to_vec()), value.to_vec());
                found.push(approval);
            }
        }
        Ok(())
    })?;
    Ok(found)
}

fn copy_proposal_rows(journal: &dyn Journal, id: &ProposalId, transaction: &TransactionId, rows: &mut Rows) {
    for family in [Family::Proposal, Family::Certificate, Family::Partial] {
        copy_row(journal, family, id.as_bytes().to_vec(), rows);
    }
    copy_row(journal, Family::Partial, signed_key(transaction), rows);
    copy_row(journal, Family::Outbox, transaction.as_bytes().to_vec(), rows);
    copy_row(journal, Family::Chain, accepted_key(transaction), rows);
    copy_row(journal, Family::Chain, dead_key(id), rows);
}

fn copy_row(journal: &dyn Journal, family: Family, key: Vec<u8>, rows: &mut Rows) {
    if let Some(value) = journal.get(family, &key) {
        rows.insert((family, key), value);
    }
}
