//! `igra-signer config validate` and `config show`: check or print configuration files.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use igra_config::{Config, TlsConfig, TokensFile, defaults::CONFIG_FILE};
use igra_core::UnixSeconds;
use serde_json::json;
use zeroize::Zeroizing;

use crate::{
    api::server::tls::Certificate,
    cli::{Output, policy_file::policy_file},
    date::{self, utc_now},
    events::Verifier,
    keys::{KeyError, SigningKey, TransportKey},
};

const EXAMPLES: &str = "Examples:
  igra-signer config validate
  igra-signer config show --config config.yaml --output json
  IGRA_LOG__LEVEL=debug igra-signer config show --config config.yaml";

#[derive(Debug, Subcommand)]
pub(super) enum ConfigCommand {
    /// Checks config.yaml and the policy, tokens and TLS files that it names.
    #[command(after_help = EXAMPLES)]
    Validate(ConfigFlags),
    /// Prints the effective configuration, merged from defaults, file and environment. It contains no secrets.
    #[command(after_help = EXAMPLES)]
    Show(ConfigFlags),
}

#[derive(Debug, Args)]
pub(super) struct ConfigFlags {
    /// The signer's config.yaml
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl ConfigCommand {
    pub(super) fn run(self) -> anyhow::Result<()> {
        match self {
            Self::Validate(files) => say_valid(&validate(&files.config)?, files.output)?,
            Self::Show(files) => {
                let config = Config::load(&files.config)?;
                match files.output {
                    Output::Text => print!("{}", config.to_yaml()),
                    Output::Json => println!("{}", serde_json::to_string_pretty(&config)?),
                }
            }
        }
        Ok(())
    }
}

/// Loads every file, and checks that the keys of the policy's approvers can be used.
fn validate(file: &Path) -> anyhow::Result<Config> {
    let config = Config::load(file)?;
    let policy = policy_file(&config, unwrapped(SigningKey::load(&config.keys))?)?;
    drop(unwrapped(TransportKey::load(&config.keys))?);
    if let Some(tokens) = &config.api.tokens_file {
        for name in TokensFile::load(tokens)?.in_clear() {
            eprintln!("warning: {}: the token of {name} is in plain text", tokens.display());
        }
    }
    config.api.tls.as_ref().map(check_tls).transpose()?;
    Verifier::new(&config.group()?, &policy).with_context(|| config.policy_file.display().to_string())?;
    Ok(config)
}

/// Fails only for a key that cannot be unwrapped, because settings are also checked on machines that have no keys.
fn unwrapped<K>(key: Result<K, KeyError>) -> anyhow::Result<Result<K, KeyError>> {
    match key {
        Err(error @ (KeyError::Wrapped(_) | KeyError::Unwrap { .. })) => Err(error.into()),
        key => Ok(key),
    }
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

fn say_valid(config: &Config, output: Output) -> anyhow::Result<()> {
    let (member, group) = (&config.member, config.group()?);
    let (id, address) = (group.id(), group.wallet().address().to_string());
    match output {
        Output::Text => println!("valid: member {member} of group {id}, {address}"),
        Output::Json => {
            println!("{}", json!({"valid": true, "member": member, "group": id, "address": address}))
        }
    }
    Ok(())
}
