//! Reads and writes signing files.

use std::{
    fs::File,
    io::Read,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use igra_config::text;
use igra_scripts::signing::{MAX_BYTES, SigningFile};

pub fn read(path: &Path) -> Result<SigningFile> {
    SigningFile::parse(read_text(path, MAX_BYTES)?.as_bytes()).with_context(|| path.display().to_string())
}

/// Reads a file that people carry between machines, where an editor may have changed its encoding.
pub fn read_text(path: &Path, max_bytes: usize) -> Result<String> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(max_bytes as u64).read_to_end(&mut bytes))
        .with_context(|| format!("could not read {}", path.display()))?;
    Ok(text::decode(&bytes).into_owned())
}

/// Reads copies of one file, and collects their signatures.
pub fn read_copies(paths: &[PathBuf]) -> Result<SigningFile> {
    let (first, others) = paths.split_first().context("specify a signing file")?;
    let mut file = read(first)?;
    for other in others {
        file.merge(read(other)?).with_context(|| format!("{} and {}", first.display(), other.display()))?;
    }
    Ok(file)
}

/// Writes a new file. If the same transactions are there already, returns that file with its signatures.
pub fn create(path: &Path, new: SigningFile) -> Result<SigningFile> {
    if !path.exists() {
        write(path, &new)?;
        return Ok(new);
    }
    let advice = || {
        format!(
            "{} exists and is never overwritten: delete it, or pass another name with --out",
            path.display()
        )
    };
    let old = read(path).with_context(advice)?;
    ensure!(old.fingerprint() == new.fingerprint(), "{}", advice());
    Ok(old)
}

pub fn write(path: &Path, file: &SigningFile) -> Result<()> {
    crate::file::replace(path, file.to_json().as_bytes())
}
