//! `igra-signer config validate` and `config show`: check or print configuration files.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use igra_config::{Config, TlsConfig, TokensFile, defaults::CONFIG_FILE};
use igra_core::UnixSeconds;
use zeroize::Zeroizing;

use crate::{
    api::server::tls::Certificate,
    cli::Output,
    date::{self, utc_now},
    events::Verifier,
    policy::owners::policy_file,
};

const EXAMPLES: &str = "Examples:
  igra-signer config validate
  igra-signer config show --config config.yaml --output json
  IGRA_LOG__LEVEL=debug igra-signer config show --config config.yaml";

#[derive(Debug, Subcommand)]
pub enum ConfigCommand {
    /// Checks config.yaml and the policy, tokens and TLS files that it names.
    #[command(after_help = EXAMPLES)]
    Validate(Files),
    /// Prints the configuration in effect: defaults, file and environment together. It holds no secrets.
    #[command(after_help = EXAMPLES)]
    Show(Files),
}

#[derive(Debug, Args)]
pub struct Files {
    /// The signer's config.yaml
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl ConfigCommand {
    pub fn run(self) -> anyhow::Result<()> {
        match self {
            Self::Validate(files) => {
                let config = validate(&files.config)?;
                print!("{}", valid(&config, files.output)?);
            }
            Self::Show(files) => print!("{}", show(&Config::load(&files.config)?, files.output)?),
        }
        Ok(())
    }
}

/// Loads every file, and checks that the keys of the policy's approvers can be used.
fn validate(file: &Path) -> anyhow::Result<Config> {
    let config = Config::load(file)?;
    let policy = policy_file(&config)?;
    if let Some(tokens) = &config.api.tokens_file {
        for name in TokensFile::load(tokens)?.in_clear() {
            eprintln!("warning: {}: the token of {name} is in plain text", tokens.display());
        }
    }
    config.api.tls.as_ref().map(check_tls).transpose()?;
    Verifier::new(&config.group()?, &policy).with_context(|| config.policy_file.display().to_string())?;
    Ok(config)
}

/// An expired certificate is an error here, because clients refuse it.
fn check_tls(files: &TlsConfig) -> anyhow::Result<()> {
    let read = |file: &Path| {
        fs::read(file).map(Zeroizing::new).with_context(|| format!("could not read {}", file.display()))
    };
    let certificate = Certificate::from_pem(&read(&files.certificate_file)?, &read(&files.key_file)?)?;
    if let Some(doubt) = certificate.doubt {
        eprintln!(
            "warning: clients may refuse the certificate in api.tls.certificateFile, because it {doubt}"
        );
    }
    match certificate.ends.filter(|end| *end <= utc_now().0) {
        Some(end) => {
            bail!("the certificate in api.tls.certificateFile expired at {}", date::time(UnixSeconds(end)))
        }
        None => Ok(()),
    }
}

fn valid(config: &Config, output: Output) -> anyhow::Result<String> {
    let group = config.group()?;
    let address = group.wallet().address().to_string();
    Ok(match output {
        Output::Text => format!("valid: member {} of group {}, {address}\n", config.member, group.id()),
        Output::Json => {
            let facts = serde_json::json!({
                "valid": true, "member": config.member, "group": group.id(), "address": address,
            });
            format!("{facts}\n")
        }
    })
}

fn show(config: &Config, output: Output) -> anyhow::Result<String> {
    Ok(match output {
        Output::Text => config.to_yaml(),
        Output::Json => format!("{}\n", serde_json::to_string_pretty(config)?),
    })
}
