//! Writes the audit log to daily files of JSON lines, for people who keep or search it elsewhere.
//!
//! The writer copies entries from the database, and continues after the last complete line that it finds. So a full
//! disk or a crash delays lines, but loses none. A small file in the data directory also records the last line, because
//! people move daily files away.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, BufRead, BufReader, Write},
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    sync::Arc,
};

use igra_core::{AuditEntry, AuditHash, Family, Journal};
use serde::{Deserialize, Serialize};
use tracing_appender::rolling::{InitError, RollingFileAppender, Rotation};

use super::line;
use crate::disk::Room;

const PREFIX: &str = "audit";
const SUFFIX: &str = "jsonl";

/// The file in the data folder that names the last line.
const LAST_LINE: &str = "last-audit-line";

/// How much of a file is read at once when the writer looks for the last line.
const CHUNK: u64 = 64 * 1024;

/// The daily files in one folder.
pub struct Files {
    dir: PathBuf,
    last_line: PathBuf,
    journal: Arc<dyn Journal>,
    /// Measures the volume of a folder.
    pub(super) measure: fn(&Path) -> io::Result<Room>,
    /// Whether `next` is reliable: not before the first write, nor after an error, which may leave a partial line.
    is_placed: bool,
    next: u64,
}

#[derive(Debug, thiserror::Error)]
pub enum FilesError {
    /// The search for the last line failed, or the free disk space could not be measured.
    #[error("could not read the audit files in {}", dir.display())]
    Read { dir: PathBuf, source: io::Error },
    /// Today's file could not be made or opened.
    #[error("could not create an audit file in {}", dir.display())]
    Open { dir: PathBuf, source: InitError },
    /// Lines could not be appended or synced. A part of a line may be in the file until the next call removes it.
    #[error("could not write to the audit file in {}", dir.display())]
    Write { dir: PathBuf, source: io::Error },
    /// The lines are on the disk, but the file that names the last one could not be replaced.
    #[error("could not write {}", file.display())]
    LastLine {
        /// The path of that file in the data folder.
        file: PathBuf,
        source: io::Error,
    },
    /// The disk's remaining space is reserved for payments, so the entries wait in the database.
    #[error("{room} on the disk of {}: the remaining space is reserved, so no audit files are written", dir.display())]
    Room {
        dir: PathBuf,
        /// The size and the free space of its disk.
        room: Room,
    },
}

#[derive(Serialize, Deserialize)]
struct EntryId {
    entry: u64,
    hash: AuditHash,
}

impl Files {
    /// Prepares the files for the audit log in this journal. Reads and writes nothing yet.
    pub fn new(dir: PathBuf, data_dir: &Path, journal: Arc<dyn Journal>) -> Self {
        let last_line = data_dir.join(LAST_LINE);
        Self { dir, last_line, journal, measure: Room::of, is_placed: false, next: 1 }
    }

    /// The first entry that no file has, as far as is known.
    pub fn next(&self) -> u64 {
        self.next
    }

    /// Writes all entries up to this one that are not in the files yet.
    ///
    /// # Errors
    /// The folder or a file cannot be read or written, or the disk is nearly full. The next call continues after the
    /// last complete line.
    pub(crate) fn write_up_to(&mut self, newest: u64) -> Result<(), FilesError> {
        if !std::mem::take(&mut self.is_placed) {
            let missing = self.first_missing();
            self.next = missing.map_err(|source| FilesError::Read { dir: self.dir.clone(), source })?;
        }
        while let Some((lines, next)) = line::page(&*self.journal, self.next, newest) {
            self.append(&lines)?;
            self.next = next;
            let file = &self.last_line;
            self.remember().map_err(|source| FilesError::LastLine { file: file.clone(), source })?;
        }
        self.is_placed = true;
        Ok(())
    }

    /// Opens the file each time, because somebody may have moved it away.
    fn append(&self, lines: &[u8]) -> Result<(), FilesError> {
        let dir = || self.dir.clone();
        let room = (self.measure)(&self.dir).map_err(|source| FilesError::Read { dir: dir(), source })?;
        if room.is_short() {
            return Err(FilesError::Room { dir: dir(), room });
        }
        let daily = RollingFileAppender::builder().rotation(Rotation::DAILY);
        let appender = daily.filename_prefix(PREFIX).filename_suffix(SUFFIX).build(&self.dir);
        let mut appender = appender.map_err(|source| FilesError::Open { dir: dir(), source })?;
        let written = appender.write_all(lines).and_then(|()| sync_newest(&self.dir));
        written.map_err(|source| FilesError::Write { dir: dir(), source })
    }

    /// Records the last written entry in the file `LAST_LINE`. The entry's line must already be synced. This file is
    /// only a hint, so it is not worth two more syncs for each page.
    fn remember(&self) -> io::Result<()> {
        let entry = self.next - 1;
        let Some(value) = self.journal.get(Family::Audit, &AuditEntry::key(entry)) else { return Ok(()) };
        let unfinished = self.last_line.with_extension("new");
        fs::write(&unfinished, serde_json::to_vec(&EntryId { entry, hash: AuditHash::of(&value) })?)?;
        fs::rename(&unfinished, &self.last_line)
    }

    /// The entry after the last line that is also in the database. That is the last line of all, unless the database
    /// was replaced by an older copy.
    fn first_missing(&self) -> io::Result<u64> {
        fs::create_dir_all(&self.dir)?;
        let remembered = fs::read(&self.last_line).ok().and_then(|place| self.known(&place)).unwrap_or(0);
        for file in files_in(&self.dir)?.iter().rev() {
            let Some(last) = last_line(file)? else { continue };
            let known = match self.known(&last) {
                Some(entry) => Some(entry),
                None => self.last_known(file)?,
            };
            if let Some(entry) = known {
                return Ok(entry.max(remembered) + 1);
            }
        }
        Ok(remembered + 1)
    }

    fn last_known(&self, file: &Path) -> io::Result<Option<u64>> {
        let mut known = None;
        for line in BufReader::new(File::open(file)?).split(b'\n') {
            known = self.known(&line?).or(known);
        }
        Ok(known)
    }

    /// The number of a line's entry, if the database has the same entry.
    fn known(&self, line: &[u8]) -> Option<u64> {
        let EntryId { entry, hash } = serde_json::from_slice(line).ok()?;
        let value = self.journal.get(Family::Audit, &AuditEntry::key(entry))?;
        (AuditHash::of(&value) == hash).then_some(entry)
    }
}

/// The daily files in a folder, the oldest first.
pub(super) fn files_in(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let paths = fs::read_dir(dir)?.map(|entry| entry.map(|entry| entry.path()));
    let mut files = paths.collect::<io::Result<Vec<_>>>()?;
    let is_ours = |name: &str| name.starts_with(PREFIX) && name.ends_with(SUFFIX);
    files.retain(|path| path.file_name().and_then(|name| name.to_str()).is_some_and(is_ours));
    files.sort();
    Ok(files)
}

fn sync_newest(dir: &Path) -> io::Result<()> {
    files_in(dir)?.last().map_or(Ok(()), |file| File::open(file)?.sync_data())
}

/// Returns the last whole line, and cuts off an incomplete one after it.
fn last_line(path: &Path) -> io::Result<Option<Vec<u8>>> {
    let file = OpenOptions::new().read(true).write(true).open(path)?;
    let length = file.metadata()?.len();
    let end = after_line_break(&file, length)?;
    if end < length {
        file.set_len(end)?;
    }
    if end == 0 {
        return Ok(None);
    }
    let start = after_line_break(&file, end - 1)?;
    let mut line = vec![0; (end - start) as usize];
    file.read_exact_at(&mut line, start)?;
    Ok(Some(line))
}

/// The offset after the last line break before `end`, or 0 if there is none.
fn after_line_break(file: &File, mut end: u64) -> io::Result<u64> {
    while end > 0 {
        let start = end.saturating_sub(CHUNK);
        let mut chunk = vec![0; (end - start) as usize];
        file.read_exact_at(&mut chunk, start)?;
        if let Some(at) = chunk.iter().rposition(|byte| *byte == b'\n') {
            return Ok(start + at as u64 + 1);
        }
        end = start;
    }
    Ok(0)
}
