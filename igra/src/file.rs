//! Replaces a file as a whole.

use std::path::Path;

use anyhow::{Context, Result};
use igra_config::file;

/// An interruption leaves the old file or the new one.
pub fn replace(path: &Path, content: &[u8]) -> Result<()> {
    file::replace(path, content, file::PUBLIC)
        .map(drop)
        .with_context(|| format!("could not write {}", path.display()))
}
