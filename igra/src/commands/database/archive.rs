//! Names and checks the copies of a database, which are tar archives of the directory `store`.

use std::{
    fs::{self, File},
    io::{self, Read, Seek, SeekFrom},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use tempfile::NamedTempFile;

use crate::terminal::{now, time};

const FIRST_ENTRY: [u8; 7] = *b"store/\0";
const END: [u8; 1024] = [0; 1024];

/// A file that starts and ends like a complete copy.
#[derive(Debug)]
pub struct Archive(PathBuf);

impl Archive {
    pub fn open(path: PathBuf) -> Result<Self> {
        let is_complete = is_complete(&path).with_context(|| format!("could not read {}", path.display()))?;
        ensure!(is_complete, "{} is not a complete copy from `igra database save`", path.display());
        Ok(Self(path))
    }

    /// Names a finished download after its PVC and the present time.
    pub fn keep(download: NamedTempFile, folder: &Path, claim: &str) -> Result<Self> {
        ensure!(is_complete(download.path())?, "the download was cut short: run this command again");
        let path = folder.join(format!("{claim}.{}.tar", time(now()).strftime("%Y%m%dT%H%M%SZ")));
        igra_config::file::finish(download, &path)?;
        Ok(Self(path))
    }

    pub fn path(&self) -> &Path {
        &self.0
    }
}

/// The last copy of this PVC that [`Archive::keep`] has named.
pub fn newest(folder: &Path, claim: &str) -> Option<PathBuf> {
    let files = fs::read_dir(folder).ok()?.flatten().map(|entry| entry.path());
    files.filter(|file| is_of(file, claim) && file.to_string_lossy().ends_with("Z.tar")).max()
}

pub fn is_of(file: &Path, claim: &str) -> bool {
    file.file_name().is_some_and(|name| name.to_string_lossy().starts_with(&format!("{claim}.")))
}

/// tar itself accepts an archive that was cut between two entries.
fn is_complete(path: &Path) -> io::Result<bool> {
    let (mut file, mut first, mut last) = (File::open(path)?, FIRST_ENTRY, END);
    let Some(end) = file.metadata()?.len().checked_sub(END.len() as u64) else { return Ok(false) };
    file.read_exact(&mut first)?;
    file.seek(SeekFrom::Start(end))?;
    file.read_exact(&mut last)?;
    Ok((first, last) == (FIRST_ENTRY, END))
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn only_a_whole_archive_of_a_database_opens() {
        let (folder, whole) = (tempfile::tempdir().unwrap(), tar_of("store"));
        let opens = |bytes: &[u8]| {
            let file = folder.path().join("copy.tar");
            fs::write(&file, bytes).unwrap();
            Archive::open(file).is_ok()
        };

        assert!(opens(&whole));
        assert!(!opens(&tar_of("keys")));
        assert_eq!([0, 512, 1024, 1536].map(|length| opens(&whole[..length])), [false; 4]);
    }

    #[test]
    fn the_newest_copy_is_of_the_same_member() {
        let folder = tempfile::tempdir().unwrap();
        for name in ["g-a.20200101T000000Z.tar", "g-a.tar", "g-ab.29990101T000000Z.tar"] {
            fs::write(folder.path().join(name), tar_of("store")).unwrap();
        }
        let download = NamedTempFile::new_in(&folder).unwrap();
        fs::write(&download, tar_of("store")).unwrap();

        let kept = Archive::keep(download, folder.path(), "g-a").unwrap();

        assert_eq!(newest(folder.path(), "g-a").unwrap(), kept.path());
        assert_eq!(newest(folder.path(), "g-b"), None);
    }

    #[test]
    fn the_copy_that_a_release_saved_is_found_and_opens() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../releases/0.3/saved");

        let copy = newest(&folder, "treasury-alpha").unwrap();

        Archive::open(copy).unwrap();
    }

    fn tar_of(name: &str) -> Vec<u8> {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join(name)).unwrap();
        fs::write(folder.path().join(name).join("CURRENT"), "MANIFEST-000005\n").unwrap();
        Command::new("tar").args(["--create", "--file=-", name]).current_dir(&folder).output().unwrap().stdout
    }
}
