//! Tells a database from a copy of its files, on any platform. A file system gives each copy of the file `ORIGIN` a new
//! birth time and inode, and the database keeps those of the original.

use std::{fs, io, os::unix::fs::MetadataExt, path::Path, time::SystemTime};

use rocksdb::WriteOptions;
use serde::{Deserialize, Serialize};

use super::{Db, StoreError, syncs::create};

const FILE: &str = "ORIGIN";
/// The key in the default column family.
const KEY: &[u8] = b"origin";

#[derive(Serialize, Deserialize)]
struct Origin {
    inode: u64,
    /// None if the file system or the kernel does not report it.
    born: Option<SystemTime>,
}

/// Whether the files are not those in which the database was last [claimed](claim).
pub(super) fn is_copy(db: &Db, dir: &Path) -> Result<bool, StoreError> {
    let Some(stored) = db.get(KEY).map_err(|source| StoreError::reading(dir, source))? else {
        return claim(db, dir).map(|()| false);
    };
    let both = serde_json::from_slice::<Origin>(&stored).ok().zip(Origin::read(dir)?);
    Ok(!both.is_some_and(|(stored, found)| stored.is_same_file(&found)))
}

/// Makes the files in this directory the original.
pub(super) fn claim(db: &Db, dir: &Path) -> Result<(), StoreError> {
    if Origin::read(dir)?.is_none() {
        create(dir, FILE, &[])?;
    }
    let mut options = WriteOptions::default();
    options.set_sync(true);
    let origin = serde_json::to_vec(&Origin::read(dir)?).expect("an origin is numbers only");
    db.put_opt(KEY, origin, &options).map_err(StoreError::Write)
}

impl Origin {
    fn read(dir: &Path) -> Result<Option<Self>, StoreError> {
        match fs::metadata(dir.join(FILE)) {
            Ok(file) => {
                let born = file.created().ok().filter(|born| *born > SystemTime::UNIX_EPOCH);
                Ok(Some(Self { inode: file.ino(), born }))
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(source) => Err(StoreError::Note { file: dir.join(FILE), source }),
        }
    }

    /// The birth time decides if there is one: a file system reuses inodes, and some renumber them at each mount.
    fn is_same_file(&self, other: &Self) -> bool {
        self.born.zip(other.born).map_or(self.inode == other.inode, |(own, other)| own == other)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn the_frozen_origin_is_known_by_its_birth_time_or_else_by_its_inode() {
        let frozen: Origin =
            serde_json::from_str(include_str!("../../../releases/formats/0.5/origin-1.json")).unwrap();
        let born = |nanos| Some(SystemTime::UNIX_EPOCH + Duration::new(1_800_000_000, nanos));

        let found = [(9, born(5)), (1234, None), (1234, born(6)), (9, None)];

        assert_eq!(
            found.map(|(inode, born)| frozen.is_same_file(&Origin { inode, born })),
            [true, true, false, false]
        );
    }
}
