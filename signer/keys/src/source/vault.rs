//! Reads key files that Vault's transit engine has wrapped.

use std::{fs, panic::resume_unwind, path::Path, thread};

use igra_config::VaultSettings;
use zeroize::Zeroizing;

use super::{KeySource, file::Files};
use crate::{KeyError, Transit, VaultError, is_wrapped};

/// The source of a member with `keys.vault`.
pub(crate) struct WrappedFiles<'a> {
    pub(crate) settings: &'a VaultSettings,
    pub(crate) token_file: &'a Path,
}

impl KeySource for WrappedFiles<'_> {
    fn text(&self, file: &Path) -> Result<Zeroizing<Vec<u8>>, KeyError> {
        let text = Files.text(file)?;
        // A member gets its settings first and its wrapped keys second, and must be able to start in between.
        if !is_wrapped(&text) {
            tracing::warn!(file = %file.display(), "Vault is configured, but this key file is not wrapped");
            return Ok(text);
        }
        // The caller's thread may belong to a runtime, which cannot block on another one.
        thread::scope(|scope| scope.spawn(|| self.unwrap(&String::from_utf8_lossy(&text))).join())
            .unwrap_or_else(|panic| resume_unwind(panic))
            .map_err(|source| KeyError::Unwrap { file: file.to_owned(), source })
    }
}

impl WrappedFiles<'_> {
    fn unwrap(&self, wrapped: &str) -> Result<Zeroizing<Vec<u8>>, VaultError> {
        // The kubelet replaces the token every few minutes.
        let jwt = fs::read_to_string(self.token_file)
            .map(Zeroizing::new)
            .map_err(|source| VaultError::TokenFile { file: self.token_file.to_owned(), source })?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| VaultError::Client(error.into()))?;
        let text = runtime.block_on(async { Transit::new(self.settings)?.unwrap(&jwt, wrapped).await });
        // A DNS lookup that hangs must not outlast the request's timeout.
        runtime.shutdown_background();
        text
    }
}
