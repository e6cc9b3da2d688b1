//! Defines where a signer gets its keys from, and chooses the source for a configuration.

pub(crate) mod file;
pub(crate) mod vault;

use std::path::Path;

use igra_config::KeysConfig;
use zeroize::Zeroizing;

use crate::KeyError;

/// A way to get the text of a key, which [`crate::Secret`] parses.
pub(crate) trait KeySource {
    /// The text of the key that this file stands for. It may block, but only for a bounded time.
    fn text(&self, file: &Path) -> Result<Zeroizing<Vec<u8>>, KeyError>;
}

pub(crate) fn of(keys: &KeysConfig) -> Box<dyn KeySource + '_> {
    match vault::WrappedFiles::of(keys) {
        Some(wrapped) => Box::new(wrapped),
        None => Box::new(file::Files),
    }
}
