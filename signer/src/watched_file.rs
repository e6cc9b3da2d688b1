//! Watches a mounted file for new content.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use igra_config::{ConfigError, limits};
use tokio::time::sleep;

/// How often the file is read. A mounted ConfigMap changes by swapping links, which no watch on a file sees.
const LOOK_AGAIN: Duration = Duration::from_secs(2);

/// How long new content must stay the same before it counts. A file that is written in place is incomplete for a
/// moment, and an incomplete policy may lack its limits.
const SETTLED: Duration = Duration::from_millis(500);

/// A file, and the hash of its last content. The content itself is not kept, because some files hold secrets.
pub(crate) struct FileWatcher {
    file: PathBuf,
    known: Option<blake3::Hash>,
}

impl FileWatcher {
    /// Reads the file for the first time. Any other content will count as new.
    pub(crate) fn open(file: &Path) -> Result<(Self, Vec<u8>), ConfigError> {
        let mut reread = Self::unread(file);
        let content = reread.read()?;
        Ok((reread, content))
    }

    /// For a file that may not exist yet. Any content will count as new.
    pub(crate) fn unread(file: &Path) -> Self {
        Self { file: file.to_owned(), known: None }
    }

    /// Reads the file as it is now. This content does not count as new any more.
    pub(crate) fn read(&mut self) -> Result<Vec<u8>, ConfigError> {
        let failed = |source| ConfigError::Read { file: self.file.clone(), source };
        let content = limits::read_enough(&self.file).map_err(failed)?;
        self.known = Some(blake3::hash(&content));
        Ok(content)
    }

    pub(crate) fn file(&self) -> &Path {
        &self.file
    }

    /// Waits for new content that stays the same for a while.
    pub(crate) async fn next(&mut self) -> Vec<u8> {
        loop {
            let Some((hash, _)) = self.look().await.filter(|(hash, _)| Some(*hash) != self.known) else {
                sleep(LOOK_AGAIN).await;
                continue;
            };
            sleep(SETTLED).await;
            if let Some((_, content)) = self.look().await.filter(|(again, _)| *again == hash) {
                self.known = Some(hash);
                return content;
            }
        }
    }

    /// Reads the current content. The file is briefly missing while links are swapped, and the next poll finds it.
    async fn look(&self) -> Option<(blake3::Hash, Vec<u8>)> {
        let file = self.file.clone();
        let content = tokio::task::spawn_blocking(move || limits::read_enough(&file)).await.ok()?.ok()?;
        Some((blake3::hash(&content), content))
    }
}
