//! How the process ends: its exit codes, and a last message that Kubernetes shows.

use std::{
    fs::{self, OpenOptions},
    io::Write,
};

/// The configuration must be corrected. A restart alone does not help.
pub const EXIT_CONFIG: u8 = 78;

/// The disk failed. After a restart, the signer continues from the data on disk.
pub(crate) const EXIT_STORAGE: u8 = 74;

/// An internal task failed, which is a bug.
pub(crate) const EXIT_SOFTWARE: u8 = 70;

/// A port or something similar was not available.
pub(crate) const EXIT_UNAVAILABLE: u8 = 69;

/// Kubernetes shows the content of this file as the reason why a container ended.
const TERMINATION_LOG: &str = "/dev/termination-log";

/// Writes the container's termination message, if there is a file for it.
pub(crate) fn write_last_word(text: &str) {
    // Kubernetes provides an empty file. A file with content was mounted in its place, and may belong to the database.
    let of_kubernetes =
        || fs::metadata(TERMINATION_LOG).is_ok_and(|file| file.len() == 0).then(|| TERMINATION_LOG.into());
    let Some(path) = std::env::var_os("IGRA_TERMINATION_LOG").or_else(of_kubernetes) else { return };
    // If there is no such file, nobody reads it.
    if let Ok(mut file) = OpenOptions::new().write(true).truncate(true).open(path) {
        let _ = file.write_all(text.as_bytes());
    }
}
