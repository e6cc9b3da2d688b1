//! Reads a database that another process may be writing to.

use std::{fmt, fs, path::Path, process, sync::Arc, time::Duration};

use backoff::ExponentialBackoffBuilder;
use igra_core::{Family, Journal};
use rocksdb::{ColumnFamily, ColumnFamilyDescriptor, Direction, IteratorMode, properties};

use super::{Db, Identity, Store, StoreError, existing_families, identity, options};
use crate::{exit::EXIT_STORAGE, log::in_one_line};

/// Key and value.
pub type StoredRow = (Box<[u8]>, Box<[u8]>);

/// How long a reader keeps trying. After a backup or a compaction, the signer replaces the tables of one family after
/// another, so several attempts in a row can fail.
const PATIENCE: Duration = Duration::from_secs(30);
const FIRST_PAUSE: Duration = Duration::from_millis(10);
const LONGEST_PAUSE: Duration = Duration::from_secs(1);

/// A read-only snapshot of a database. It does not show a running signer's later writes. Clones share it.
#[derive(Clone)]
pub struct StoreReader {
    db: Arc<Db>,
    dir: Arc<Path>,
    identity: Identity,
}

impl Store {
    /// A reader of this open database. Unlike the result of `open_read_only`, it also shows later writes.
    pub(crate) fn reader(&self) -> StoreReader {
        StoreReader { db: self.db.clone(), dir: self.dir.clone(), identity: self.identity.clone() }
    }

    /// Opens the database in this directory for reading, even while a signer runs on it. Changes no file. Blocks until
    /// RocksDB has replayed the log, and for up to 30 seconds while the signer replaces its tables.
    ///
    /// # Errors
    /// The database is missing or damaged, a newer version wrote it, or the signer kept replacing tables.
    pub fn open_read_only(dir: &Path) -> Result<StoreReader, StoreError> {
        if !dir.join("CURRENT").exists() {
            return Err(StoreError::Missing { dir: dir.to_owned() });
        }
        let db = while_unchanged(dir, PATIENCE, || open(dir))?;
        let identity = identity::read(&db, dir)?;
        Ok(StoreReader { db: Arc::new(db), dir: dir.into(), identity })
    }
}

impl StoreReader {
    /// The network, group and member that the database belongs to.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// The value under a key.
    ///
    /// # Errors
    /// The disk cannot be read, or a checksum is wrong.
    pub fn value(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let Some(family) = self.family(family) else { return Ok(None) };
        self.db.get_cf(family, key).map_err(StoreError::Read)
    }

    /// The rows from this key on, in ascending order. The iterator ends after the first error.
    pub fn rows<'a>(
        &'a self,
        family: Family,
        from: &[u8],
    ) -> impl Iterator<Item = Result<StoredRow, StoreError>> + use<'a> {
        let mode = IteratorMode::From(from, Direction::Forward);
        let rows = self.family(family).map(|family| self.db.iterator_cf(family, mode));
        rows.into_iter().flatten().map(|row| row.map_err(StoreError::Read))
    }

    /// The rows from the last one back, in descending order.
    pub(crate) fn rows_back(&self, family: Family) -> impl Iterator<Item = Result<StoredRow, StoreError>> {
        let rows = self.family(family).map(|family| self.db.iterator_cf(family, IteratorMode::End));
        rows.into_iter().flatten().map(|row| row.map_err(StoreError::Read))
    }

    /// None if the database is from an older version without this column family.
    fn family(&self, family: Family) -> Option<&ColumnFamily> {
        self.db.cf_handle(family.name())
    }
}

/// Lets the core's code read this snapshot too. If the database cannot be read, the process exits.
impl Journal for StoreReader {
    fn get(&self, family: Family, key: &[u8]) -> Option<Vec<u8>> {
        read(self.value(family, key))
    }

    fn rows_from(&self, family: Family, key: &[u8], limit: usize) -> Vec<(Vec<u8>, Vec<u8>)> {
        let rows = self.rows(family, key).take(limit).map(read);
        rows.map(|(key, value)| (key.into_vec(), value.into_vec())).collect()
    }

    fn last_key(&self, family: Family) -> Option<Vec<u8>> {
        self.rows_back(family).next().map(read).map(|(key, _)| key.into_vec())
    }

    fn count(&self, family: Family) -> u64 {
        let Some(family) = self.family(family) else { return 0 };
        let count = self.db.property_int_value_cf(family, properties::ESTIMATE_NUM_KEYS);
        read(count.map_err(StoreError::Read)).unwrap_or(0)
    }
}

impl fmt::Debug for StoreReader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("StoreReader").field("dir", &self.dir).finish_non_exhaustive()
    }
}

/// Repeats `open` until the list of tables stays the same during an attempt. If the signer moves rows from its log to a
/// table during an attempt, the reader may miss them in both.
pub(super) fn while_unchanged<T>(
    dir: &Path,
    patience: Duration,
    mut open: impl FnMut() -> Result<T, StoreError>,
) -> Result<T, StoreError> {
    let pauses = ExponentialBackoffBuilder::new()
        .with_initial_interval(FIRST_PAUSE)
        .with_max_interval(LONGEST_PAUSE)
        .with_max_elapsed_time(Some(patience))
        .build();
    let attempt = || {
        let before = manifest(dir);
        let opened = open();
        if before == manifest(dir) { Ok(opened) } else { Err(backoff::Error::transient(())) }
    };
    backoff::retry(pauses, attempt).unwrap_or_else(|_| Err(StoreError::Busy { dir: dir.to_owned() }))
}

fn open(dir: &Path) -> Result<Db, StoreError> {
    let cache = options::cache();
    let names = existing_families(dir)?;
    let families = names.iter().map(|name| ColumnFamilyDescriptor::new(name, options::family(name, &cache)));
    Db::open_cf_descriptors_read_only(&options::for_reading(), dir, families, false)
        .map_err(|source| StoreError::Open { dir: dir.to_owned(), source })
}

/// The name and length of RocksDB's manifest, which only grows or is replaced. A damaged database may lack either.
fn manifest(dir: &Path) -> Option<(String, Option<u64>)> {
    let name = fs::read_to_string(dir.join("CURRENT")).ok()?;
    let length = fs::metadata(dir.join(name.trim_end())).ok().map(|file| file.len());
    Some((name, length))
}

/// Exits on an error. Unlike the signer, it writes no termination message, because the signer may be running.
fn read<T>(result: Result<T, StoreError>) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("error: {}", in_one_line(&error));
        process::exit(EXIT_STORAGE.into())
    })
}
