//! Sends a statement to standard output, or to a file that is replaced only by a complete statement.

use std::{
    fs::{self},
    io::{Stdout, Write, stdout},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use igra_config::file;
use tempfile::NamedTempFile;

pub enum Destination {
    Stdout(Stdout),
    /// `unfinished` is in the directory of `path`, and is removed when it is dropped.
    File {
        path: PathBuf,
        unfinished: NamedTempFile,
    },
}

impl Destination {
    pub fn open(file: Option<&Path>) -> Result<Self> {
        let Some(file) = file else { return Ok(Self::Stdout(stdout())) };
        Self::beside(file).with_context(|| format!("could not write {}", file.display()))
    }

    pub fn out(&mut self) -> &mut (dyn Write + Send) {
        match self {
            Self::Stdout(out) => out,
            Self::File { unfinished, .. } => unfinished,
        }
    }

    /// Returns the file that has the statement. An incomplete statement gets another name if the name is taken.
    pub fn keep(self, is_complete: bool) -> Result<Option<PathBuf>> {
        let Self::File { mut path, unfinished } = self else { return Ok(None) };
        if !is_complete && path.exists() {
            let extension = path.extension().map(|extension| format!(".{}", extension.display()));
            path.set_extension(format!("incomplete{}", extension.unwrap_or_default()));
        }
        file::finish(unfinished, &path).with_context(|| format!("could not write {}", path.display()))?;
        Ok(Some(path))
    }

    fn beside(file: &Path) -> Result<Self> {
        // A symbolic link stays, and its target is replaced.
        let path = file.canonicalize().or_else(|_| std::path::absolute(file))?;
        let old = fs::metadata(&path).ok();
        ensure!(
            old.as_ref().is_none_or(|old| old.is_file()),
            "it is not a regular file: pass a file name to --out, or omit --out to write to standard output"
        );
        let unfinished = file::begin(&path, old.map_or(file::PUBLIC, |old| old.permissions().mode()))?;
        Ok(Self::File { path, unfinished })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_complete_statement_replaces_a_file() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("may.xlsx");
        fs::write(&file, "old").unwrap();
        fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();

        drop(written(&file, "truncated"));
        let incomplete = written(&file, "incomplete").keep(false).unwrap().unwrap();

        assert_eq!(fs::read_to_string(&file).unwrap(), "old");
        assert!(incomplete.ends_with("may.incomplete.xlsx"));
        assert_eq!(fs::read_to_string(incomplete).unwrap(), "incomplete");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 2);

        written(&file, "complete").keep(true).unwrap();

        assert_eq!(fs::read_to_string(&file).unwrap(), "complete");
        assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
    }

    #[test]
    fn an_incomplete_statement_gets_a_name_that_is_free() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("today.csv");

        written(&file, "incomplete").keep(false).unwrap();

        assert_eq!(fs::read_to_string(&file).unwrap(), "incomplete");
    }

    #[test]
    fn a_path_that_cannot_be_written_is_refused_at_the_start() {
        let folder = tempfile::tempdir().unwrap();

        for file in [folder.path().to_owned(), folder.path().join("missing/may.xlsx")] {
            assert!(Destination::open(Some(&file)).is_err(), "{}", file.display());
        }
    }

    fn written(file: &Path, text: &str) -> Destination {
        let mut destination = Destination::open(Some(file)).unwrap();
        destination.out().write_all(text.as_bytes()).unwrap();
        destination
    }
}
