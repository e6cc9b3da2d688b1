//! Keeps copies of the audit log outside of the database: in daily files, on standard output, or both.

use std::{
    io::{self, Write},
    sync::Arc,
};

use igra_config::{AuditConfig, Config};

use super::{Files, FilesError, Stdout, StdoutError};
use crate::store::Store;

/// The copies that the configuration asks for. There is at least one.
pub struct Copies<W = io::Stdout> {
    files: Option<Files>,
    stdout: Option<Stdout<W>>,
}

/// Why a copy lacks entries.
#[derive(Debug, thiserror::Error)]
pub enum CopyError {
    /// The daily files could not be written. If both copies fail, this is the error that is returned.
    #[error(transparent)]
    Files(#[from] FilesError),
    #[error(transparent)]
    Stdout(#[from] StdoutError),
}

impl Copies {
    /// None if the configuration asks for no copy. Reads and writes no entries yet.
    pub fn of(config: &Config, store: &Store) -> Option<Self> {
        let AuditConfig { dir, stdout } = &config.audit;
        let files = dir.clone().map(|dir| Files::new(dir, &config.data_dir, Arc::new(store.clone())));
        let stdout = stdout.then(|| Stdout::new(io::stdout(), store.clone()));
        (files.is_some() || stdout.is_some()).then_some(Self { files, stdout })
    }
}

impl<W: Write> Copies<W> {
    /// The first entry that one of the copies lacks, as far as is known.
    pub fn next(&self) -> u64 {
        let (files, stdout) = (self.files.as_ref().map(Files::next), self.stdout.as_ref().map(Stdout::next));
        files.into_iter().chain(stdout).min().expect("there is at least one copy")
    }

    /// Writes entries up to this one. Standard output gets only a part of them at once. If one copy fails, the other
    /// one is still written.
    ///
    /// # Errors
    /// A copy could not be written. The next call continues after its last entry.
    pub(crate) fn write_up_to(&mut self, newest: u64) -> Result<(), CopyError> {
        let files = self.files.as_mut().map_or(Ok(()), |files| files.write_up_to(newest));
        let stdout = self.stdout.as_mut().map_or(Ok(()), |stdout| stdout.write_up_to(newest));
        files?;
        Ok(stdout?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{audit::tests::store, disk::Room};

    #[tokio::test]
    async fn standard_output_continues_while_the_files_wait_for_disk_space() {
        let folder = tempfile::tempdir().unwrap();
        let store = store(folder.path(), 9).await;
        let mut files = Files::new(folder.path().join("audit"), folder.path(), Arc::new(store.clone()));
        files.measure = |_| Ok(Room { free: 1 << 20, size: 1 << 30 });
        let stdout = Stdout::new(Vec::new(), store.clone());
        let mut copies = Copies { files: Some(files), stdout: Some(stdout) };

        let written = copies.write_up_to(9);

        assert!(matches!(written, Err(CopyError::Files(FilesError::Room { .. }))), "{written:?}");
        assert_eq!((store.printed(), copies.next()), (9, 1));
    }
}
