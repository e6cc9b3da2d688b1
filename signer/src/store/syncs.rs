//! Detects that the database has lost synced writes. RocksDB opens without an error if the end of its write-ahead log
//! is damaged, or if the log is gone.
//!
//! Each write of signing records includes a counter. After the sync, the file `SYNCED` gets the same counter. That file
//! needs no sync of its own: after a power cut it may have an older value, but never one that the disk did not have. So
//! a database with a lower counter than the file has lost signing records.

use std::{
    fs::{self, File},
    io,
    os::unix::fs::FileExt,
    path::Path,
    sync::Mutex,
};

use rocksdb::{WriteBatch, WriteOptions};

use super::{Db, StoreError};

/// The file with the number of the last synced write.
pub(super) const SYNCED: &str = "SYNCED";
/// A file of this name marks a database that has lost synced writes. It stays until the quarantine is on disk.
pub(super) const BEHIND_MARKER: &str = "BEHIND";
/// The key of the number, in the default column family.
const NUMBER_KEY: &[u8] = b"syncs";

pub(super) struct Syncs {
    last: Mutex<u64>,
    file: File,
}

/// The content of the file [`SYNCED`] before the database was opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SyncedFile {
    /// No file: the database is new, is a backup, or is from a version without the counter, or the file was lost.
    Nothing,
    Damaged,
    Number(u64),
}

impl SyncedFile {
    pub(super) fn read(dir: &Path) -> Result<Self, StoreError> {
        match fs::read(dir.join(SYNCED)) {
            Ok(bytes) => Ok(decode(&bytes).map_or(Self::Damaged, Self::Number)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Self::Nothing),
            Err(source) => Err(StoreError::Note { file: dir.join(SYNCED), source }),
        }
    }
}

impl Syncs {
    /// Compares the database with the file, and creates [`BEHIND_MARKER`] unless that proves that no write is lost.
    pub(super) fn open(db: &Db, dir: &Path, noted: SyncedFile, is_backup: bool) -> Result<Self, StoreError> {
        let stored = db.get(NUMBER_KEY).map_err(|source| StoreError::reading(dir, source))?;
        let last = stored.as_deref().and_then(decode).unwrap_or(0);
        let is_behind = match noted {
            SyncedFile::Number(number) => last < number,
            SyncedFile::Nothing => last > 0 && !is_backup,
            SyncedFile::Damaged => true,
        };
        // The marker comes first, because the new number removes the evidence.
        if is_behind {
            tracing::error!(
                last,
                ?noted,
                "the database may have lost writes that it had synced: check its disk"
            );
            create(dir, BEHIND_MARKER, &[])?;
        }
        // A killed process may have left a write that was not synced. Opening has moved it into a synced table.
        Ok(Self { last: Mutex::new(last), file: create(dir, SYNCED, &encode(last))? })
    }

    /// Writes and syncs the batch, and then writes its number to the file.
    pub(super) fn write(&self, db: &Db, dir: &Path, mut batch: WriteBatch) -> Result<(), StoreError> {
        let mut last = self.last.lock().expect("nothing panics while it holds the number");
        let number = encode(*last + 1);
        batch.put(NUMBER_KEY, number);
        let mut options = WriteOptions::default();
        options.set_sync(true);
        db.write_opt(batch, &options).map_err(StoreError::Write)?;
        *last += 1;
        self.file
            .write_all_at(&number, 0)
            .map_err(|source| StoreError::Note { file: dir.join(SYNCED), source })
    }

    /// Syncs the file, so that a power cut does not roll it back far.
    pub(super) fn sync(&self, dir: &Path) -> Result<(), StoreError> {
        self.file.sync_data().map_err(|source| StoreError::Note { file: dir.join(SYNCED), source })
    }
}

/// The number and its complement, so that a flipped bit or zeros do not look like a lower number.
fn encode(number: u64) -> [u8; 16] {
    (u128::from(number) << 64 | u128::from(!number)).to_be_bytes()
}

fn decode(bytes: &[u8]) -> Option<u64> {
    let number = u64::from_be_bytes(*bytes.first_chunk()?);
    (bytes == encode(number)).then_some(number)
}

/// Makes or replaces a file. It is on the disk when this returns, and a crash leaves the old file or the new one.
pub(super) fn create(dir: &Path, name: &str, bytes: &[u8]) -> Result<File, StoreError> {
    let path = dir.join(name);
    let created = igra_config::file::replace(&path, bytes, igra_config::file::PUBLIC);
    created.map_err(|source| StoreError::Note { file: path, source })
}
