//! Reads the records that a start needs: those of open events, proposals and transactions. The rest stays on disk.
//!
//! Some column families grow forever. For them, the family `live` is an index of the rows that the next start needs. A
//! database without this index is scanned once, and the first step writes the index.

use std::sync::Arc;

use igra_tx::{EventKey, Proposal};

use super::{
    chain::ChainRecord,
    journal::{Journal, each_row},
    keys::*,
    open::Records,
    promise::ApprovalRecord,
    reading::Stored,
    row::{Family, RecordError, Row},
};

/// Column families that have only rows of open items. They are read first, and in full.
const WHOLE: [Family; 3] = [Family::Meta, Family::Volume, Family::Held];

impl Records {
    /// Reads the records that a start needs. Reading is strict, so that no signing record is lost or misread.
    ///
    /// # Errors
    /// A row is damaged, or a newer version wrote it.
    pub fn load(journal: Arc<dyn Journal>) -> Result<Self, RecordError> {
        let is_empty = Family::ALL.iter().all(|family| journal.last_key(*family).is_none());
        let mut records = Self { is_empty, ..Self::default() };
        for family in WHOLE {
            each_row(&*journal, family, &[], |key, value| records.take(family, key, value))?;
        }
        for prefix in [STATEMENT, DISPUTED, UNSEEN] {
            each_row(&*journal, Family::Chain, &[prefix], |key, value| {
                records.take(Family::Chain, key, value)
            })?;
        }
        for key in [CURSOR, GAP] {
            records.take_if_there(&*journal, Family::Chain, key)?;
        }
        match journal.get(Family::Meta, LIVE) {
            Some(_) => records.take_live(&*journal)?,
            None => records.find_live(&*journal)?,
        }
        each_row(&*journal, Family::Event, &[], |key, value| records.take_event(key, value))?;
        each_row(&*journal, Family::Outbox, &[], |key, value| records.take_signed(key, value))?;
        records.load_approved_proposals(&*journal)?;
        records.last_promise = last_promise(&*journal);
        records.finish()?;
        records.migrate(&*journal)?;
        records.journal = Some(journal);
        Ok(records)
    }

    /// Reads the rows that the family `live` names. Accepted transactions come first, because they decide which other
    /// rows are needed.
    fn take_live(&mut self, journal: &dyn Journal) -> Result<(), RecordError> {
        let accepted = live_key(Family::Chain, &[]);
        each_row(journal, Family::Live, &accepted, |live, _| self.take_named(journal, live))?;
        self.find_accepted();
        each_row(journal, Family::Live, &[], |live, _| {
            if live.starts_with(&accepted) { Ok(()) } else { self.take_named(journal, live) }
        })
    }

    fn take_named(&mut self, journal: &dyn Journal, live: &[u8]) -> Result<(), RecordError> {
        let damaged = || RecordError::Damaged { family: Family::Live, key: hex::encode(live) };
        let (family, key) = live.split_first().ok_or_else(damaged)?;
        let family = Family::ALL.get(usize::from(*family)).copied().ok_or_else(damaged)?;
        let value = journal.get(family, key).ok_or_else(damaged)?;
        if family == Family::Approval {
            return self.take_approval(journal, key, &value);
        }
        self.take(family, key, &value)
    }

    /// Like `take_live`, for a database without the `live` index. It also prepares the rows of that index.
    fn find_live(&mut self, journal: &dyn Journal) -> Result<(), RecordError> {
        let mut index = vec![Row::has_live()];
        let has_ended = |event: &EventKey| journal.get(Family::Tombstone, event.as_bytes()).is_some();
        each_row(journal, Family::Approval, &[], |key, value| {
            let approval: ApprovalRecord = Stored { family: Family::Approval, key, value }.read()?;
            if approval.events.is_empty() || !approval.events.iter().all(has_ended) {
                index.push(Row::live(Family::Approval, key));
                self.take(Family::Approval, key, value)?;
            }
            Ok(())
        })?;
        each_row(journal, Family::Proposal, &[PARENT], |key, value| {
            if key.len() == 33 {
                index.push(Row::live(Family::Proposal, key));
                self.take(Family::Proposal, key, value)?;
            }
            Ok(())
        })?;
        each_row(journal, Family::Partial, &[], |key, _| {
            if let Some(value) = journal.get(Family::Proposal, key) {
                let proposal: Proposal = Stored { family: Family::Proposal, key, value: &value }.read()?;
                index.push(Row::signed(&proposal.transaction_id(), &proposal.id()));
            }
            Ok(())
        })?;
        let awaits_predecessor = self.succession.is_some_and(|succession| succession.begun.is_none());
        each_row(journal, Family::Chain, &[ACCEPTED], |key, value| {
            let record: ChainRecord = Stored { family: Family::Chain, key, value }.read()?;
            if record.is_final {
                let id = Stored { family: Family::Chain, key, value }.tail()?;
                index.extend(record.spends.iter().map(|outpoint| Row::final_spend(outpoint, &id)));
            }
            if !record.is_final || awaits_predecessor {
                index.push(Row::live(Family::Chain, key));
                self.take(Family::Chain, key, value)?;
            }
            Ok(())
        })?;
        self.repairs = index;
        Ok(())
    }

    fn load_approved_proposals(&mut self, journal: &dyn Journal) -> Result<(), RecordError> {
        let ids: Vec<_> = self.approvals.values().map(|approval| approval.proposal).collect();
        for id in ids {
            self.take_if_there(journal, Family::Proposal, id.as_bytes())?;
            self.take_if_there(journal, Family::Partial, id.as_bytes())?;
            self.take_if_there(journal, Family::Certificate, id.as_bytes())?;
            self.take_if_there(journal, Family::Chain, &dead_key(&id))?;
        }
        Ok(())
    }

    fn take_if_there(
        &mut self,
        journal: &dyn Journal,
        family: Family,
        key: &[u8],
    ) -> Result<(), RecordError> {
        journal.get(family, key).map_or(Ok(()), |value| self.take(family, key, &value))
    }
}

fn last_promise(journal: &dyn Journal) -> u64 {
    let last = journal.last_key(Family::Approval);
    last.and_then(|key| key.try_into().ok()).map_or(0, u64::from_be_bytes)
}
