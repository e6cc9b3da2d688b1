//! The signer's RocksDB database (`Store`). Signing records (*promises*) are synced before any message reveals them.

mod error;
mod identity;
mod journal;
mod ledger;
mod maintenance;
mod options;
mod origin;
mod printed;
mod reader;
mod recipients;
mod syncs;
#[cfg(test)]
mod tests;

use std::{fmt, fs, io, path::Path, sync::Arc};

use igra_core::{Family, Row, StoreWarnings};
use rocksdb::{
    ColumnFamilyDescriptor, DBWithThreadMode, ErrorKind, SingleThreaded, WriteBatch, WriteOptions, properties,
};
use tokio::task;

pub use error::StoreError;
pub use identity::{Identity, SCHEMA, Terms};
pub(crate) use ledger::{LedgerChange, LedgerSnapshot};
pub use reader::{StoreReader, StoredRow};
use syncs::{BEHIND_MARKER, SyncedFile, Syncs};

/// Column families are created only at opening, so the handle needs no lock for them. The type is named in
/// full, because a feature of another crate in the build can change what `rocksdb::DB` means.
type Db = DBWithThreadMode<SingleThreaded>;

/// The signer's open database. Clones share it, and it closes when the last clone is dropped.
#[derive(Clone)]
pub struct Store {
    db: Arc<Db>,
    dir: Arc<Path>,
    identity: Identity,
    syncs: Arc<Syncs>,
    warnings: StoreWarnings,
    is_behind: bool,
    replaces_original: bool,
}

/// A file of this name marks a database directory as a backup, which lacks all later signing records.
pub(crate) const BACKUP_MARKER: &str = "BACKUP";
/// The content of that file if whoever has restored the backup has also removed the original.
const REPLACES: &[u8] = b"replaces\n";

impl Store {
    /// Opens the database in this directory, or creates one there. Blocks until RocksDB has replayed its log.
    ///
    /// Refuses, without changing it, a database of another group, member or network, or with other [`Terms`] or a newer
    /// schema. A copy, or a database from another data volume, is opened with a [warning](Self::warnings). One that has lost synced
    /// writes is opened too, and [is behind](Self::is_behind).
    pub fn open(dir: &Path, expected: &Identity) -> Result<Self, StoreError> {
        fs::create_dir_all(dir).map_err(|source| StoreError::Folder { dir: dir.to_owned(), source })?;
        let existing = existing_families(dir)?;
        let cache = options::cache();
        let families =
            existing.iter().map(|name| ColumnFamilyDescriptor::new(name, options::family(name, &cache)));
        let noted = SyncedFile::read(dir)?;
        let options =
            if noted == SyncedFile::Nothing { options::database() } else { options::up_to_damage() };
        let mut db =
            Db::open_cf_descriptors(&options, dir, families).map_err(|source| open_error(dir, source))?;
        let other_volume = identity::check_or_create(&db, dir, expected, existing.len() == 1)?;
        for family in family_names().filter(|family| !existing.iter().any(|name| name == family)) {
            db.create_cf(family, &options::family(family, &cache)).map_err(StoreError::Write)?;
        }
        let backup = dir.join(BACKUP_MARKER).exists();
        let syncs = Arc::new(Syncs::open(&db, dir, noted, backup)?);
        let other_volume = other_volume || (!backup && origin::is_copy(&db, dir)?);
        let store = Self {
            db: Arc::new(db),
            dir: dir.into(),
            identity: expected.clone(),
            syncs,
            warnings: StoreWarnings { backup, other_volume },
            is_behind: dir.join(BEHIND_MARKER).exists(),
            replaces_original: fs::read(dir.join(BACKUP_MARKER)).is_ok_and(|content| content == REPLACES),
        };
        store.check_recipients()?;
        Ok(store)
    }

    /// The indications that the database may be an older copy, and so may lack signing records.
    pub fn warnings(&self) -> StoreWarnings {
        self.warnings
    }

    /// Whether the database has lost synced writes, or cannot prove that it has not. This stays true across restarts
    /// until [`Store::clear_warnings`].
    pub fn is_behind(&self) -> bool {
        self.is_behind
    }

    /// Whether the database is a backup that was restored in place of its original.
    pub(crate) fn replaces_original(&self) -> bool {
        self.replaces_original
    }

    /// Clears the warnings once their quarantine is on disk, so that each warning at a later start is a new loss. The
    /// database no longer counts as a backup or as behind, and belongs to this data volume and these files.
    pub fn clear_warnings(&self) -> Result<(), StoreError> {
        identity::save(&self.db, &self.identity)?;
        origin::claim(&self.db, &self.dir)?;
        for marker in [BACKUP_MARKER, BEHIND_MARKER].map(|name| self.dir.join(name)) {
            match fs::remove_file(&marker) {
                Err(source) if source.kind() != io::ErrorKind::NotFound => {
                    return Err(StoreError::Marker { file: marker, source });
                }
                Ok(()) | Err(_) => {}
            }
        }
        Ok(())
    }

    /// Writes all rows atomically. If any row is a signing record, all are synced to the disk when this returns.
    pub async fn commit(&self, rows: Vec<Row>) -> Result<(), StoreError> {
        if rows.is_empty() {
            return Ok(());
        }
        if !rows.iter().any(|row| row.promise) {
            // This writes only to memory and to the kernel, which takes less time than waking another thread.
            return self.write(rows);
        }
        let store = self.clone();
        on_blocking_thread(move || store.write(rows)).await
    }

    fn write(&self, rows: Vec<Row>) -> Result<(), StoreError> {
        let has_promise = rows.iter().any(|row| row.promise);
        let mut batch = WriteBatch::default();
        for row in rows {
            let family = self.family(row.family);
            match row.value {
                Some(value) => {
                    self.index_recipient(&mut batch, row.family, &row.key, &value);
                    batch.put_cf(family, row.key, value);
                }
                None => batch.delete_cf(family, row.key),
            }
        }
        if has_promise {
            return self.syncs.write(&self.db, &self.dir, batch);
        }
        self.db.write(batch).map_err(StoreError::Write)
    }

    /// Bytes in files, and in memory that has not been written to them yet.
    pub fn size_bytes(&self) -> u64 {
        let of = |family, name| self.db.property_int_value_cf(family, name).ok().flatten().unwrap_or(0);
        self.families()
            .map(|f| of(f, properties::TOTAL_SST_FILES_SIZE) + of(f, properties::CUR_SIZE_ALL_MEM_TABLES))
            .sum()
    }

    /// Writes and syncs a few bytes, to detect a full or failing disk before a signing record has to be written.
    pub async fn check(&self) -> Result<(), StoreError> {
        let store = self.clone();
        on_blocking_thread(move || store.write_and_sync()).await
    }

    fn write_and_sync(&self) -> Result<(), StoreError> {
        const LAST_CHECK: &[u8] = b"last check";
        // If RocksDB has stopped writes, this write would hang. Any other fault makes it fail while the fault lasts.
        if matches!(self.db.property_int_value(properties::IS_WRITE_STOPPED), Ok(Some(1..))) {
            return Err(StoreError::Stopped);
        }
        let mut options = WriteOptions::default();
        options.set_sync(true);
        let moment = crate::date::utc_now().0;
        self.db.put_opt(LAST_CHECK, moment.to_be_bytes(), &options).map_err(StoreError::Write)?;
        self.syncs.sync(&self.dir)
    }

    fn family(&self, family: Family) -> &rocksdb::ColumnFamily {
        self.db.cf_handle(family.name()).expect("opening made every family")
    }

    fn families(&self) -> impl Iterator<Item = &rocksdb::ColumnFamily> {
        family_names().filter_map(|name| self.db.cf_handle(name))
    }
}

fn family_names() -> impl Iterator<Item = &'static str> {
    Family::ALL.into_iter().map(Family::name).chain([ledger::FAMILY, recipients::FAMILY])
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Store").field("dir", &self.dir).finish_non_exhaustive()
    }
}

async fn on_blocking_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    task::spawn_blocking(work).await.map_err(|_| StoreError::Interrupted)?
}

fn existing_families(dir: &Path) -> Result<Vec<String>, StoreError> {
    if !dir.join("CURRENT").exists() {
        return Ok(vec![rocksdb::DEFAULT_COLUMN_FAMILY_NAME.to_owned()]);
    }
    Db::list_cf(&options::database(), dir).map_err(|source| open_error(dir, source))
}

fn open_error(dir: &Path, source: rocksdb::Error) -> StoreError {
    let dir = dir.to_owned();
    // RocksDB has no special kind of error for this, so its text has to be read.
    let says = |words: &str| source.as_ref().contains(words);
    let held = source.kind() == ErrorKind::IOError && (says("While lock file") || says("lock hold by"));
    if held {
        StoreError::InUse { dir }
    } else if error::is_damage(&source) {
        StoreError::Damaged { dir, source }
    } else {
        StoreError::Open { dir, source }
    }
}
