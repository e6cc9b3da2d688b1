//! The interface through which the core reads the signer's database.

use std::{collections::BTreeMap, fmt};

use super::row::{Family, RecordError};

/// Read access to the rows of a signer's database.
///
/// If a read fails, the implementation must end the process. An empty result would mean that the row does not exist,
/// and an event could be paid twice.
pub trait Journal: fmt::Debug + Send + Sync {
    fn get(&self, family: Family, key: &[u8]) -> Option<Vec<u8>>;
    /// Keys and values in ascending order, from the given key on.
    fn rows_from(&self, family: Family, key: &[u8], limit: usize) -> Vec<(Vec<u8>, Vec<u8>)>;
    fn last_key(&self, family: Family) -> Option<Vec<u8>>;
    /// The approximate number of rows.
    fn count(&self, family: Family) -> u64;
}

/// Rows in memory, by family and key.
pub type Rows = BTreeMap<(Family, Vec<u8>), Vec<u8>>;

/// A read-only database in memory.
impl Journal for Rows {
    fn get(&self, family: Family, key: &[u8]) -> Option<Vec<u8>> {
        self.get(&(family, key.to_vec())).cloned()
    }

    fn rows_from(&self, family: Family, key: &[u8], limit: usize) -> Vec<(Vec<u8>, Vec<u8>)> {
        let rows = self.range((family, key.to_vec())..).take_while(|((of, _), _)| *of == family);
        rows.take(limit).map(|((_, key), value)| (key.clone(), value.clone())).collect()
    }

    fn last_key(&self, family: Family) -> Option<Vec<u8>> {
        let mut keys = self.keys().filter(|(of, _)| *of == family);
        keys.next_back().map(|(_, key)| key.clone())
    }

    fn count(&self, family: Family) -> u64 {
        self.keys().filter(|(of, _)| *of == family).count() as u64
    }
}

/// Visits the rows whose keys begin with `prefix`. Pages start small, because the last page reads past the prefix.
pub(crate) fn each_row(
    journal: &dyn Journal,
    family: Family,
    prefix: &[u8],
    mut row: impl FnMut(&[u8], &[u8]) -> Result<(), RecordError>,
) -> Result<(), RecordError> {
    const PAGE: usize = 1_000;
    let (mut from, mut limit) = (prefix.to_vec(), 4);
    loop {
        let page = journal.rows_from(family, &from, limit);
        for (key, value) in &page {
            if !key.starts_with(prefix) {
                return Ok(());
            }
            row(key, value)?;
        }
        let Some((last, _)) = page.last().filter(|_| page.len() == limit) else { return Ok(()) };
        (from, limit) = ([last.as_slice(), &[0]].concat(), PAGE.min(2 * limit));
    }
}
