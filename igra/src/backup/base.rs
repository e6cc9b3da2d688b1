//! The full backup that differential backups build on. Its history has a second copy, so that they survive its loss.

use anyhow::Result;
use igra_group::Digest;
use serde::{Deserialize, Serialize};

use super::{
    history::{History, Summary},
    layout::{self, HISTORY},
    location::{BackupLocation, hash_of},
};

const COPIES: &str = "histories";
const ENDING: &str = ".jsonl.gz";
/// A shorter history is saved in full, which takes less than a second.
const FEWEST_LINES: u64 = 10_000;
/// In seconds. A differential backup does not read its base, and a bucket's lifecycle rule may delete old files.
const MAX_AGE_SECONDS: u64 = 24 * 3_600;

#[derive(Clone, Serialize, Deserialize)]
pub struct Base {
    pub name: String,
    /// The BLAKE3 hash of its history.
    pub hash: Digest,
    pub history: Summary,
}

impl Base {
    /// Saves the second copy of a full backup's history, if that is long enough to become a base.
    pub async fn copy(place: &BackupLocation, name: &str, history: &History) -> Result<()> {
        if history.summary.lines() < FEWEST_LINES {
            return Ok(());
        }
        place.put(&copy_of(name), &history.file).await
    }

    /// The most lines of changes in a differential backup.
    pub fn most_changes(&self) -> u64 {
        self.history.lines() / 10
    }

    /// Whether a backup at this time may build on it.
    pub async fn is_usable(&self, place: &BackupLocation, now: u64) -> Result<bool> {
        let is_recent = layout::time_of(&self.name).is_some_and(|time| time.abs_diff(now) < MAX_AGE_SECONDS);
        Ok(is_recent
            && copied(place).await?.first() == Some(&self.name)
            && place.list(&self.name).await?.1.iter().any(|file| file == HISTORY))
    }

    /// Fetches the history from the full backup, or else from its second copy. `needed_by` names a backup for the error.
    pub(super) async fn fetch(&self, place: &BackupLocation, needed_by: &str) -> Result<History> {
        let (own, copy) = (format!("{}/{HISTORY}", self.name), copy_of(&self.name));
        let mut how = "is missing";
        for path in [&own, &copy] {
            match place.get(path).await? {
                Some(file) if hash_of(&file)? == self.hash => {
                    return Ok(History { file, summary: self.history });
                }
                Some(_) => how = "was changed",
                None => {}
            }
        }
        Err(layout::damaged(place, needed_by, &format!("{own} {how}")).into())
    }
}

/// The names of the backups whose history has a second copy, the newest first.
pub async fn copied(place: &BackupLocation) -> Result<Vec<String>> {
    let (_, files) = place.list(COPIES).await?;
    Ok(layout::newest_first(
        files.iter().filter_map(|file| Some(file.strip_suffix(ENDING)?.to_owned())).collect(),
    ))
}

pub async fn delete_copy(place: &BackupLocation, name: &str) -> Result<()> {
    place.delete(&copy_of(name)).await
}

fn copy_of(name: &str) -> String {
    format!("{COPIES}/{name}{ENDING}")
}
