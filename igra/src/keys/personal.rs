//! Reads the key with which a person signs, and asks for its passphrase if it is encrypted.

use std::{
    env,
    io::IsTerminal,
    path::{Path, PathBuf},
};

use anyhow::{Result, ensure};
use clap::{Args, ValueEnum};
use igra_config::ApproverScheme;
use igra_keys::{ApproverKey, KeyError, Secret, read_password};
use zeroize::Zeroizing;

/// Names a file with the passphrase, for scripts.
pub const PASSPHRASE_FILE: &str = "IGRA_KEY_PASSPHRASE_FILE";

/// The key with which a person signs.
#[derive(Args, Debug)]
pub struct KeyFile {
    /// Your key file, which may be an Ed25519 key in PEM format [default: approver.key from your credentials]
    #[arg(long, value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// The signature scheme of --key, as listed in the policy. Not needed for a PEM file
    #[arg(long, value_enum, default_value_t, requires = "key")]
    pub scheme: Scheme,
}

/// How a key signs. The policy says that under `approvers`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Scheme {
    #[default]
    Schnorr,
    Ed25519,
}

impl From<Scheme> for ApproverScheme {
    fn from(scheme: Scheme) -> Self {
        match scheme {
            Scheme::Schnorr => Self::Schnorr,
            Scheme::Ed25519 => Self::Ed25519,
        }
    }
}

pub fn read(file: &Path, scheme: ApproverScheme) -> Result<ApproverKey> {
    read_with(file, scheme, None)
}

/// The same, but it tries a passphrase that the person has entered already.
pub fn read_with(file: &Path, scheme: ApproverScheme, entered: Option<&str>) -> Result<ApproverKey> {
    if let Some(key) = ApproverKey::read_pem(file)? {
        return Ok(key);
    }
    let opened = entered.and_then(|passphrase| Secret::read_with(file, Some(passphrase)).ok());
    Ok(ApproverKey::from_secret(
        scheme,
        &opened.map_or_else(|| secret(file), Ok)?,
        &file.display().to_string(),
    )?)
}

pub fn secret(file: &Path) -> Result<Secret> {
    match Secret::read(file) {
        Err(KeyError::PasswordNeeded(_)) => Ok(Secret::read_with(file, Some(&passphrase(file)?))?),
        read => Ok(read?),
    }
}

fn passphrase(key: &Path) -> Result<Zeroizing<String>> {
    if let Some(file) = env::var_os(PASSPHRASE_FILE) {
        return Ok(read_password(file.as_ref())?);
    }
    ensure!(
        std::io::stdin().is_terminal(),
        "{} is encrypted, and there is no terminal to ask for its passphrase: set {PASSPHRASE_FILE} to a \
         file that contains the passphrase",
        key.display()
    );
    Ok(Zeroizing::new(rpassword::prompt_password(format!("Passphrase for {}: ", key.display()))?))
}
