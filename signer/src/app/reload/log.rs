//! Reloads the log settings when the configuration file changes. All other settings need a restart.

use std::{
    error::Error,
    path::{Path, PathBuf},
};

use igra_config::{Config, LogConfig};

use crate::{
    log::{Log, in_one_line},
    metrics::{ErrorKind, Metrics, WatchedFile},
    watched_file::FileWatcher,
};

/// The log of this process, and the file with its settings.
pub(crate) struct WatchedLog {
    pub log: Log,
    /// The configuration file. If it names a separate file for the log settings, that one is watched instead.
    pub file: PathBuf,
}

/// Applies the log settings each time the file changes. Logs an error if the file is not valid.
pub(crate) async fn watch(watched: WatchedLog, running: Config, metrics: Metrics) {
    let WatchedLog { log, file } = watched;
    let settings = running.log_settings_file.as_deref().unwrap_or(&file);
    let (mut reread, mut in_force) = (FileWatcher::unread(settings), running.log.clone());
    loop {
        // The content only signals a change. `reload` reads the file again, with the environment variables.
        reread.next().await;
        match reload(&log, &file, &in_force) {
            Ok(found) => {
                metrics.process.refused(WatchedFile::Config, false);
                in_force = found.log.clone();
                if found != (Config { log: in_force.clone(), ..running.clone() }) {
                    tracing::info!("the configuration has changed, and the next start will use it");
                }
            }
            Err(error) => {
                metrics.error(ErrorKind::Config);
                metrics.process.refused(WatchedFile::Config, true);
                tracing::error!(error = in_one_line(&*error), "could not load the new configuration");
            }
        }
    }
}

fn reload(log: &Log, file: &Path, in_force: &LogConfig) -> Result<Config, Box<dyn Error>> {
    let found = Config::load(file)?;
    if found.log != *in_force {
        log.change(&found.log)?;
        tracing::info!(filter = found.log.level, format = ?found.log.format, "the log settings have changed");
    }
    Ok(found)
}
