//! Why the store does not open or does not write.

use std::path::{Path, PathBuf};

use rocksdb::ErrorKind;

const LOST_VOLUME: &str = "Treat its volume as lost: keep a copy of the folder, and start the signer with the same keys on \
    an empty volume (in Kubernetes, delete the member's claim and then its pod). It pays again after a quarantine. See \
    \"A store is damaged\" in the runbook";

/// An error of the store.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    #[error("could not make the folder {}", dir.display())]
    Folder { dir: PathBuf, source: std::io::Error },
    #[error("the store in {} is in use by another process: a store is for one signer only", dir.display())]
    InUse { dir: PathBuf },
    #[error("there is no store in {}", dir.display())]
    Missing { dir: PathBuf },
    #[error("the signer is rewriting its store in {}: try again", dir.display())]
    Busy { dir: PathBuf },
    #[error("could not open the store in {}", dir.display())]
    Open { dir: PathBuf, source: rocksdb::Error },
    #[error("the store in {} is damaged. {LOST_VOLUME}. The damage", dir.display())]
    Damaged { dir: PathBuf, source: rocksdb::Error },
    #[error("the store in {} has schema {found}, and this program knows up to {known}: use a newer program", dir.display())]
    NewerSchema { dir: PathBuf, found: u32, known: u32 },
    #[error(
        "the store in {} belongs to {what} {found}, and this signer is configured for {what} {expected}: use the store of this \
         {what}, or an empty volume if it has none yet",
        dir.display()
    )]
    Other { dir: PathBuf, what: &'static str, found: String, expected: String },
    #[error(
        "the store in {} was made with {field} {found}, and the configuration says {expected}: it cannot change in a \
         group that has promised anything",
        dir.display()
    )]
    Terms { dir: PathBuf, field: &'static str, found: u64, expected: u64 },
    #[error("the store in {} does not say whose it is. If this folder was the signer's store, it is damaged. {LOST_VOLUME}", dir.display())]
    Nameless { dir: PathBuf },
    #[error("could not remove the marker {}", file.display())]
    Marker { file: PathBuf, source: std::io::Error },
    #[error("could not use the file {}", file.display())]
    Note { file: PathBuf, source: std::io::Error },
    #[error("cannot make a backup in {}: name a folder that does not exist yet and is not in the store", dir.display())]
    NoPlace { dir: PathBuf },
    #[error("could not make the backup {}", dir.display())]
    Copy { dir: PathBuf, source: std::io::Error },
    #[error("could not read the store")]
    Read(#[source] rocksdb::Error),
    #[error("could not write to the store")]
    Write(#[source] rocksdb::Error),
    #[error("the store takes no writes after an error of its disk")]
    Stopped,
    #[error("the write was interrupted")]
    Interrupted,
}

impl StoreError {
    /// The error of a read from the store in this folder.
    pub(super) fn reading(dir: &Path, source: rocksdb::Error) -> Self {
        if is_damage(&source) { Self::Damaged { dir: dir.to_owned(), source } } else { Self::Read(source) }
    }

    /// The stable name, for programs.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Folder { .. } => "folder",
            Self::InUse { .. } => "in_use",
            Self::Open { .. } => "open",
            Self::Damaged { .. } => "damaged",
            Self::Note { .. } => "note",
            Self::Missing { .. } => "missing",
            Self::Busy { .. } => "busy",
            Self::NoPlace { .. } => "no_place",
            Self::Copy { .. } => "copy",
            Self::NewerSchema { .. } => "newer_schema",
            Self::Other { .. } => "other_store",
            Self::Terms { .. } => "other_terms",
            Self::Nameless { .. } => "nameless",
            Self::Marker { .. } => "marker",
            Self::Read(_) => "read",
            Self::Write(_) => "write",
            Self::Stopped => "stopped",
            Self::Interrupted => "interrupted",
        }
    }

    /// Whether the configuration must be corrected. Other errors come from the disk.
    pub fn is_configuration(&self) -> bool {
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

/// Whether a file of the store is wrong or gone. More room, other rights or another try would not help then.
pub(super) fn is_damage(error: &rocksdb::Error) -> bool {
    error.kind() == ErrorKind::Corruption || error.as_ref().contains("No such file or directory")
}
