//! How the process ends: its exit codes, and a last message that Kubernetes shows.

use std::{
    fs::{self, OpenOptions},
    io::Write,
};

/// The configuration must be corrected. Another start alone does not help.
pub const EXIT_CONFIG: u8 = 78;

/// The disk failed. Another start goes on from what is on it.
pub const EXIT_STORAGE: u8 = 74;

/// A part of the signer broke: a fault of the program.
pub const EXIT_SOFTWARE: u8 = 70;

/// A port or something similar was not available.
pub const EXIT_UNAVAILABLE: u8 = 69;

/// Kubernetes shows the content of this file as the reason why a container ended.
const TERMINATION_LOG: &str = "/dev/termination-log";

/// Writes down why the process ends, if there is a file for it.
pub fn write_last_word(text: &str) {
    // Kubernetes gives each run an empty file. One with content was mounted in its place, and may belong to the store.
    let of_kubernetes =
        || fs::metadata(TERMINATION_LOG).is_ok_and(|file| file.len() == 0).then(|| TERMINATION_LOG.into());
    let Some(path) = std::env::var_os("IGRA_TERMINATION_LOG").or_else(of_kubernetes) else { return };
    // If there is no such file, nobody reads it.
    if let Ok(mut file) = OpenOptions::new().write(true).truncate(true).open(path) {
        let _ = file.write_all(text.as_bytes());
    }
}
