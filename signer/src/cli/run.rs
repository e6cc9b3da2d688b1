//! `igra-signer run`: runs the signer until a signal stops it.

use std::{path::PathBuf, process::ExitCode};

use clap::Args;
use igra_config::{Config, defaults::CONFIG_FILE};

use crate::{
    app::{process::run_process, reload::log::WatchedLog},
    exit::{EXIT_CONFIG, write_last_word},
    log::Log,
};

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer run
  IGRA_LOG_FORMAT=text IGRA_LOG__LEVEL=debug igra-signer run --config config.yaml

Exit codes: 0 after SIGTERM or Ctrl-C; 78 if the configuration, the policy or a key must be corrected; 74 if the
disk failed; 70 after an internal error; 69 if a port could not be opened.";

#[derive(Debug, Args)]
pub(super) struct Run {
    /// The signer's config.yaml
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
}

impl Run {
    pub(super) fn run(self) -> ExitCode {
        match self.prepare() {
            Ok((config, log)) => run_process(config, log),
            Err(error) => {
                let text = format!("{error:#}");
                eprintln!("error: {text}");
                write_last_word(&text);
                ExitCode::from(EXIT_CONFIG)
            }
        }
    }

    fn prepare(&self) -> anyhow::Result<(Config, WatchedLog)> {
        let config = Config::load(&self.config)?;
        let log = Log::start(&config.log)?;
        Ok((config, WatchedLog { log, file: self.config.clone() }))
    }
}
