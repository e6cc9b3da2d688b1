//! Starts a signer, runs its loop, and stops it.

pub(crate) mod auditing;
pub(crate) mod event_folder;
mod keys;
pub(crate) mod last_error;
pub(crate) mod offline;
pub(crate) mod process;
pub(crate) mod reload;
pub(crate) mod resources;
pub(crate) mod serving;
pub(crate) mod start;
pub(crate) mod tasks;
#[cfg(test)]
mod tests;

use std::pin::pin;

use igra_config::Config;

use self::reload::log::{self, WatchedLog};
use crate::{error::RunError, runtime::handle::ApiHandle};

/// Runs one signer until `stop` resolves, or until its database or an essential task fails.
pub async fn run(config: Config, stop: impl Future<Output = ()> + Send) -> Result<(), RunError> {
    run_with(config, None, stop).await
}

/// Like [`run`], and reloads the log settings when the configuration file changes.
async fn run_with(
    config: Config,
    log: Option<WatchedLog>,
    stop: impl Future<Output = ()> + Send,
) -> Result<(), RunError> {
    let data_dir = config.data_dir.clone();
    let running = async {
        let mut stop = pin!(stop);
        let prepared = tokio::select! {
            prepared = start::prepare(config.clone()) => prepared?,
            // Only the wait for Vault is unbounded. Any other start finishes by itself, and reports its error.
            () = &mut stop, if config.keys.vault.is_some() => return Ok(()),
        };
        let mut started = start::finish(prepared).await?;
        if let Some(log) = log {
            let metrics = started.signer.metrics.clone();
            started.tasks.spawn("the configuration watcher", log::watch(log, config, metrics));
        }
        Embedded(started).run(stop).await
    };
    running.await.inspect_err(|error| last_error::remember(&data_dir, error.kind()))
}

/// A signer that is embedded in another program, which calls it through an [`ApiHandle`].
pub struct Embedded(start::Started);

impl Embedded {
    /// Reads the database and opens all ports. The signer responds once it [runs](Self::run). With wrapped keys, it
    /// waits until Vault unwraps them.
    pub async fn start(config: Config) -> Result<Self, RunError> {
        Ok(Self(start::start(config).await?))
    }

    /// The handle through which the program submits payment requests and reads their state.
    pub fn handle(&self) -> ApiHandle {
        self.0.handle.clone()
    }

    /// See [`run`].
    pub async fn run(mut self, stop: impl Future<Output = ()> + Send) -> Result<(), RunError> {
        let ended = self.0.run_until(stop).await;
        self.0.shutdown().await;
        ended
    }
}
