//! A signer's disk. A batch is written whole or not at all, and a crash may lose batches that were not synced.

use std::sync::{Arc, Mutex, MutexGuard};

use borsh::BorshDeserialize;
use igra_core::{AuditCheck, AuditFlaw, AuditHead, Family, Journal, Row, Rows};
use igra_tx::{EventKey, ProposalId};

/// Rows that are durable, and batches that a crash may take.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    synced: Rows,
    unsynced: Vec<Vec<Row>>,
    /// Every batch that became durable, oldest first. Older copies of the disk are made from these.
    log: Vec<Vec<Row>>,
    /// All rows that the running process wrote, which it also reads.
    read: Arc<Written>,
}

/// The rows that a running process has written, as it reads them.
#[derive(Debug, Default)]
pub struct Written(Mutex<Rows>);

impl Disk {
    /// Writes one batch; a promise in it makes everything written so far durable.
    pub fn commit(&mut self, batch: Vec<Row>) {
        apply(&batch, &mut self.read.rows());
        let sync = batch.iter().any(|row| row.promise);
        self.unsynced.push(batch);
        if sync {
            self.keep(self.unsynced.len());
        }
    }

    /// Opens the disk for a process that starts now. It reads the durable rows, and then also what it writes.
    pub fn opened(&mut self) -> Arc<Written> {
        self.read = Arc::new(Written(Mutex::new(self.synced.clone())));
        self.read.clone()
    }

    /// How many batches a crash may take.
    pub fn unsynced(&self) -> usize {
        self.unsynced.len()
    }

    /// A crash. Of the batches that were not synced, the first `kept` had reached the disk.
    pub fn crash(&mut self, kept: usize) {
        self.keep(kept.min(self.unsynced.len()));
        self.unsynced.clear();
    }

    /// The number of older copies that there could be.
    pub fn copies(&self) -> usize {
        self.log.len()
    }

    /// Replaces the disk by a copy that lacks this many of the last durable batches.
    pub fn go_back(&mut self, batches: usize) {
        let mut log = std::mem::take(&mut self.log);
        log.truncate(log.len().saturating_sub(batches));
        *self = Self { unsynced: log, ..Self::default() };
        self.keep(self.unsynced.len());
    }

    /// Whether a row is durable.
    pub fn has(&self, family: Family, key: &[u8]) -> bool {
        self.synced.contains_key(&(family, key.to_vec()))
    }

    /// Whether a row was ever durable. Of two inputs that are committed together, the second may delete what the first
    /// one wrote.
    pub fn had(&self, family: Family, key: &[u8]) -> bool {
        let written = |row: &Row| row.family == family && row.key == key && row.value.is_some();
        self.has(family, key) || self.log.iter().flatten().any(written)
    }

    /// The durable approval with this promise number: the proposal and its events.
    pub fn approval(&self, promise: u64) -> Option<(ProposalId, Vec<EventKey>)> {
        let row = self.synced.get(&(Family::Approval, promise.to_be_bytes().to_vec()));
        row.and_then(|value| read_approval(value))
    }

    /// All durable approvals.
    pub fn approvals(&self) -> impl Iterator<Item = (ProposalId, Vec<EventKey>)> + '_ {
        let rows = self.synced.iter().filter(|((family, _), _)| *family == Family::Approval);
        rows.filter_map(|(_, value)| read_approval(value))
    }

    /// The flaws of the audit log, as far as it is durable.
    pub fn audit_flaws(&self) -> Vec<AuditFlaw> {
        let mut check = AuditCheck::from_the_first();
        for (key, value) in self.synced.rows_from(Family::Audit, &[], usize::MAX) {
            let place = key.try_into().map_or(0, u64::from_be_bytes);
            check.take(place, &value);
        }
        check.finish(Some(AuditHead::recorded(&self.synced)))
    }

    fn keep(&mut self, batches: usize) {
        for batch in self.unsynced.drain(..batches) {
            apply(&batch, &mut self.synced);
            self.log.push(batch);
        }
    }
}

impl Written {
    fn rows(&self) -> MutexGuard<'_, Rows> {
        self.0.lock().expect("nothing panics while it holds rows")
    }
}

impl Journal for Written {
    fn get(&self, family: Family, key: &[u8]) -> Option<Vec<u8>> {
        Journal::get(&*self.rows(), family, key)
    }

    fn rows_from(&self, family: Family, key: &[u8], limit: usize) -> Vec<(Vec<u8>, Vec<u8>)> {
        self.rows().rows_from(family, key, limit)
    }

    fn last_key(&self, family: Family) -> Option<Vec<u8>> {
        self.rows().last_key(family)
    }

    fn count(&self, family: Family) -> u64 {
        self.rows().count(family)
    }
}

fn apply(batch: &[Row], rows: &mut Rows) {
    for row in batch {
        let key = (row.family, row.key.clone());
        match &row.value {
            Some(value) => drop(rows.insert(key, value.clone())),
            None => drop(rows.remove(&key)),
        }
    }
}

/// The approvals that a batch writes.
pub fn approvals_in(batch: &[Row]) -> impl Iterator<Item = (ProposalId, Vec<EventKey>)> + '_ {
    let rows = batch.iter().filter(|row| row.family == Family::Approval);
    rows.filter_map(|row| read_approval(row.value.as_ref()?))
}

/// The first fields of an approval's row, after its version byte.
fn read_approval(value: &[u8]) -> Option<(ProposalId, Vec<EventKey>)> {
    BorshDeserialize::deserialize(&mut value.get(1..)?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn batch(value: u8) -> Vec<Row> {
        let key = vec![value];
        vec![Row { family: Family::Meta, key, value: Some(vec![value]), promise: true }]
    }

    #[test]
    fn an_older_copy_lacks_the_last_batches_and_grows_from_there() {
        let mut disk = Disk::default();
        for value in [1, 2, 3] {
            disk.commit(batch(value));
        }
        disk.go_back(2);
        assert_eq!(
            (disk.copies(), disk.has(Family::Meta, &[1]), disk.has(Family::Meta, &[2])),
            (1, true, false)
        );
        disk.commit(batch(4));
        assert_eq!((disk.copies(), disk.has(Family::Meta, &[4])), (2, true));
        assert!(disk.had(Family::Meta, &[4]) && !disk.had(Family::Meta, &[2]));
    }
}
