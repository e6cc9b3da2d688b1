//! The errors of the signer's database.

use std::path::{Path, PathBuf};

use rocksdb::ErrorKind;
use strum::IntoStaticStr;

const LOST_VOLUME: &str = "\
    Treat its data volume as lost: keep a copy of the directory, and start the signer with the same keys \
    on an empty volume (on Kubernetes, delete the member's PVC and then its pod). The signer pays again \
    after a quarantine. See \"A database is corrupt\" in the runbook";

#[derive(Debug, thiserror::Error)]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum StoreError {
    /// The database's folder could not be made.
    #[error("could not create the directory {}", dir.display())]
    Folder { dir: PathBuf, source: std::io::Error },
    /// RocksDB could not take the database's lock file.
    #[error("the database in {} is in use by another process: each signer needs its own database", dir.display())]
    InUse { dir: PathBuf },
    /// A reader found no database. Only opening for writing creates one.
    #[error("there is no database in {}", dir.display())]
    Missing {
        /// The folder in which the reader looked.
        dir: PathBuf,
    },
    /// The running signer changed the database's files each time a reader tried to open them.
    #[error("the signer is rewriting its database in {}: try again", dir.display())]
    Busy { dir: PathBuf },
    /// RocksDB did not open the database, and no other variant names the cause.
    #[error("could not open the database in {}", dir.display())]
    Open { dir: PathBuf, source: rocksdb::Error },
    /// A file of the database is corrupt or gone. Another try does not help.
    #[error("the database in {} is damaged. {LOST_VOLUME}. Cause", dir.display())]
    Damaged {
        dir: PathBuf,
        /// The error of RocksDB, which describes the damage.
        source: rocksdb::Error,
    },
    /// A newer program wrote the database.
    #[error("the database in {} has schema {found}, but this version supports only up to {known}: use a newer \
         version of igra-signer", dir.display())]
    NewerSchema {
        dir: PathBuf,
        /// The schema of the database.
        found: u32,
        /// The highest schema that this program reads.
        known: u32,
    },
    /// The database belongs to another network, group or member, or to a group with another predecessor.
    #[error(
        "the database in {} belongs to {what} {found}, but this signer is configured for {what} {expected}: \
         use the matching database, or an empty data volume if there is none yet",
        dir.display()
    )]
    #[strum(serialize = "other_store")]
    Other {
        dir: PathBuf,
        /// The name of the first property that differs, for the error's text.
        what: &'static str,
        /// Its value in the database.
        found: String,
        /// Its value by the configuration.
        expected: String,
    },
    /// The quorum, a depth or the dust limit differs from the one that the database was made with.
    #[error(
        "the database in {} was created with {field} {found}, but the configuration says {expected}: this \
         setting cannot change once the group has approved or signed anything",
        dir.display()
    )]
    #[strum(serialize = "other_terms")]
    Terms {
        dir: PathBuf,
        /// The name of the first setting that differs, as the configuration spells it.
        field: &'static str,
        /// Its value in the database.
        found: u64,
        /// Its value in the configuration.
        expected: u64,
    },
    /// The database's schema or identity is missing, or cannot be parsed.
    #[error("the database in {} does not record which member it belongs to. If this directory was the signer's \
         database, it is damaged. {LOST_VOLUME}", dir.display())]
    Nameless { dir: PathBuf },
    /// The file that marks the database as a backup, or as one that has lost synced writes, could not be removed.
    #[error("could not remove the marker {}", file.display())]
    Marker {
        /// The path of the marker, in the database's folder.
        file: PathBuf,
        source: std::io::Error,
    },
    /// A small file that tracks the database's synced writes could not be read, written or synced.
    #[error("could not use the file {}", file.display())]
    Note {
        /// The path of that file, in the database's folder.
        file: PathBuf,
        source: std::io::Error,
    },
    /// The folder for a backup exists already, is inside the database, or has no name.
    #[error("cannot create a backup in {}: specify a directory that does not exist yet and is outside the \
         database directory", dir.display())]
    NoPlace {
        /// The folder that the caller named.
        dir: PathBuf,
    },
    /// A file operation failed while a backup was made.
    #[error("could not create the backup {}", dir.display())]
    Copy {
        /// The folder of the backup.
        dir: PathBuf,
        source: std::io::Error,
    },
    #[error("could not read the database")]
    Read(#[source] rocksdb::Error),
    /// RocksDB failed to write or to sync. The data may or may not be on the disk.
    #[error("could not write to the database")]
    Write(#[source] rocksdb::Error),
    /// The health check found that RocksDB has stopped all writes, so a write would wait without end.
    #[error("the database has stopped accepting writes after a disk error")]
    Stopped,
    /// The blocking task that worked on the database panicked or was cancelled. Its result is unknown.
    #[error("the write was interrupted")]
    Interrupted,
}

impl StoreError {
    pub(super) fn reading(dir: &Path, source: rocksdb::Error) -> Self {
        if is_damage(&source) { Self::Damaged { dir: dir.to_owned(), source } } else { Self::Read(source) }
    }

    /// The stable name, for programs.
    pub fn code(&self) -> &'static str {
        self.into()
    }

    /// Whether the configuration must be corrected. Other errors come from the disk.
    pub(crate) fn is_configuration(&self) -> bool {
        match self {
            Self::NewerSchema { .. } | Self::Other { .. } | Self::Terms { .. } | Self::Nameless { .. } => {
                true
            }
            Self::Folder { .. } | Self::InUse { .. } | Self::Open { .. } | Self::Marker { .. } => false,
            Self::Missing { .. } | Self::Busy { .. } | Self::NoPlace { .. } | Self::Copy { .. } => false,
            Self::Damaged { .. } | Self::Note { .. } => false,
            Self::Read(_) | Self::Write(_) | Self::Stopped | Self::Interrupted => false,
        }
    }
}

/// Whether a database file is corrupt or missing. More disk space, other permissions or a retry would not help then.
pub(super) fn is_damage(error: &rocksdb::Error) -> bool {
    error.kind() == ErrorKind::Corruption || error.as_ref().contains("No such file or directory")
}
