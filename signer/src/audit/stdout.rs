//! Writes the audit log to standard output as lines of JSON. In a cluster, the log collector takes them from there.
//!
//! The database records the last entry that was written, so a restart repeats none and omits none. A database that was
//! restored from a backup has an older number, and the entries that it gets afterwards are written as well.

use std::io::{self, Write};

use super::line;
use crate::store::{Store, StoreError};

/// The most pages that one call writes. After the first start with a long audit log, this keeps the signer from writing
/// faster than a log collector reads, before the container runtime deletes its oldest log files.
const PAGES_AT_ONCE: usize = 4;

/// Writes the audit log's copy to standard output.
pub struct Stdout<W = io::Stdout> {
    out: W,
    store: Store,
    /// The first entry that was not written.
    next: u64,
    /// Whether the last write failed, so that an incomplete line may have been written.
    torn: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum StdoutError {
    /// Writing to standard output failed. The next call repeats the whole page.
    #[error("could not write the audit log to standard output")]
    Write(#[source] io::Error),
    /// The lines are written, but the database did not record that. A restart may repeat them.
    #[error("could not record which audit entries have been written to standard output")]
    Mark(#[source] StoreError),
}

impl<W: Write> Stdout<W> {
    /// Continues after the last entry that the database records as written.
    pub fn new(out: W, store: Store) -> Self {
        Self { out, next: store.printed() + 1, store, torn: false }
    }

    /// The first entry that was not written.
    pub fn next(&self) -> u64 {
        self.next
    }

    /// Writes the next entries, but none after this one. Call it again until all are written.
    ///
    /// # Errors
    /// Writing to standard output fails. The next call repeats the lines of the last page.
    pub(crate) fn write_up_to(&mut self, newest: u64) -> Result<(), StdoutError> {
        for _ in 0..PAGES_AT_ONCE {
            let Some((lines, next)) = line::page(&self.store, self.next, newest) else {
                return Ok(());
            };
            self.write(&lines).map_err(StdoutError::Write)?;
            self.next = next;
            self.store.set_printed(next - 1).map_err(StdoutError::Mark)?;
        }
        Ok(())
    }

    fn write(&mut self, lines: &[u8]) -> io::Result<()> {
        if std::mem::replace(&mut self.torn, true) {
            self.out.write_all(b"\n")?;
        }
        self.out.write_all(lines)?;
        self.out.flush()?;
        self.torn = false;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::audit::{Line, tests::store};

    /// Takes this many bytes, and then fails like a full disk.
    struct Limited {
        taken: Vec<u8>,
        room: usize,
    }

    impl Write for Limited {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            let fits = bytes.len().min(self.room);
            if fits == 0 {
                return Err(io::ErrorKind::StorageFull.into());
            }
            self.room -= fits;
            self.taken.extend(&bytes[..fits]);
            Ok(fits)
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    /// The entries of all whole lines.
    fn numbers(lines: &[u8]) -> Vec<u64> {
        let lines = std::str::from_utf8(lines).unwrap().lines();
        lines.filter_map(|line| Line::read(line).map(|(number, _)| number)).collect()
    }

    #[tokio::test]
    async fn each_entry_is_written_once_also_after_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let store = store(folder.path(), 1_500).await;
        let mut lines = Vec::new();
        let mut first = Stdout::new(&mut lines, store.clone());
        first.write_up_to(1_400).unwrap();
        assert_eq!(first.next(), 1_025, "an old log is written in parts");

        let mut second = Stdout::new(&mut lines, store);
        second.write_up_to(1_400).unwrap();
        second.write_up_to(1_400).unwrap();
        second.write_up_to(1_500).unwrap();

        assert_eq!(numbers(&lines), (1..=1_500).collect::<Vec<_>>());
    }

    #[tokio::test]
    async fn an_error_loses_no_entry_and_an_incomplete_line_does_not_spoil_the_next() {
        let folder = tempfile::tempdir().unwrap();
        let store = store(folder.path(), 9).await;
        let mut stdout = Stdout::new(Limited { taken: vec![], room: 100 }, store.clone());
        stdout.write_up_to(9).unwrap_err();
        assert_eq!(store.printed(), 0);

        stdout.out.room = usize::MAX;
        stdout.write_up_to(9).unwrap();

        assert_eq!(numbers(&stdout.out.taken), (1..=9).collect::<Vec<_>>());
        assert_eq!(store.printed(), 9);
    }
}
