//! Reads the former names of sources from the file beside the policy. They outlast the loss of all stores there.

use std::{fs, io::ErrorKind, path::Path};

use igra_config::{ConfigError, SOURCE_NAMES_FILE, text};
use igra_core::SourceName;

/// One name on each line. A missing file has none.
pub(super) fn read(policy_file: &Path) -> Result<Vec<SourceName>, ConfigError> {
    let file = policy_file.with_file_name(SOURCE_NAMES_FILE);
    let bytes = match fs::read(&file) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(source) => return Err(ConfigError::Read { file, source }),
    };
    Ok(text::decode(&bytes).lines().map(|line| SourceName(line.trim().to_owned())).collect())
}
