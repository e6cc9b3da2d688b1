//! Finds whether this member has rejected a request on arrival, which the core does not keep.
//!
//! The index has its own position in the audit log, so it catches up with entries that older versions wrote. It has a
//! row for a rejection only if the audit log has an entry, and the log limits those entries per source and day.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_core::{AuditEntry, AuditFact, Family};
use igra_group::Digest;
use igra_tx::EventKey;

use super::{Ledger, LedgerError, rows};
use crate::audit::stored;

/// The most entries of the log in one write, and the most that a lookup reads beyond the index.
const AT_ONCE: u64 = 2_000;

#[derive(Default, BorshSerialize, BorshDeserialize)]
struct Position {
    /// The last entry of the log that was read.
    entry: u64,
    /// Unused, but part of format 1.
    lifted: Vec<Digest>,
}

impl Ledger {
    /// Whether each request was rejected, as of the newest audit entry. None while the index is too far behind.
    pub(crate) fn rejections(&self, events: &[EventKey]) -> Result<Option<Vec<bool>>, LedgerError> {
        let indexed = self.rejections_indexed()?;
        if self.store.reader().value(Family::Audit, &AuditEntry::key(indexed + AT_ONCE + 1))?.is_some() {
            return Ok(None);
        }
        let unindexed = self.rejected_between(indexed, indexed + AT_ONCE)?;
        let is_rejected = |event: &EventKey| {
            let row: Option<u64> = self.readable(&rows::rejection(event))?;
            Ok(row.is_some() || unindexed.iter().any(|(rejected, _)| rejected == event))
        };
        events.iter().map(is_rejected).collect::<Result<_, _>>().map(Some)
    }

    /// Indexes some of the entries that the ledger's writer has read, and returns whether more are left.
    pub(super) fn index_rejections(&self) -> Result<bool, LedgerError> {
        let (newest, indexed) = (self.state.borrow().entry, self.rejections_indexed()?);
        if indexed >= newest {
            return Ok(false);
        }
        let position = Position { entry: newest.min(indexed + AT_ONCE), lifted: Vec::new() };
        let rejected = self.rejected_between(indexed, position.entry)?.into_iter();
        let mut changes = Vec::from_iter(
            rejected.map(|(event, number)| (rows::rejection(&event), Some(rows::encode(&number)))),
        );
        changes.push((rows::REJECTIONS_INDEXED.to_vec(), Some(rows::encode(&position))));
        self.store.write_ledger(changes)?;
        Ok(position.entry < newest)
    }

    fn rejections_indexed(&self) -> Result<u64, LedgerError> {
        Ok(self.readable::<Position>(rows::REJECTIONS_INDEXED)?.unwrap_or_default().entry)
    }

    /// The requests that were rejected after the first entry and up to the second, each with its entry.
    fn rejected_between(&self, after: u64, last: u64) -> Result<Vec<(EventKey, u64)>, LedgerError> {
        let (reader, mut rejected) = (self.store.reader(), Vec::new());
        for row in stored(&reader, after + 1) {
            let (number, value) = row?;
            if number > last {
                break;
            }
            if let Some(entry) =
                AuditEntry::read(&value).filter(|it| matches!(it.fact, AuditFact::Refused { .. }))
            {
                rejected.extend(entry.fact.events().iter().map(|event| (*event, number)));
            }
        }
        Ok(rejected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::tests::member::Member;

    #[test]
    fn the_index_of_format_1_is_read_and_its_cancels_are_no_rejections() {
        let mut member = Member::new();

        member.open_ledger(include_str!("../../../releases/formats/0.4/books-1-stops.txt"));

        assert_eq!(member.ledger.rejections_indexed().unwrap(), 3);
        assert_eq!(member.ledger.rejections(&[EventKey::from_bytes([0xee; 32])]).unwrap(), Some(vec![false]));
    }
}
