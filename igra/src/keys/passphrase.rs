//! Asks for the passphrase of backups, once for each command, or for that of a new key.

use std::{cell::RefCell, fs, io::IsTerminal, path::PathBuf};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_group::Network;
use igra_keys::Backup;
use zeroize::Zeroizing;

use crate::keys::personal::PASSPHRASE_FILE;

/// The shortest passphrase for new backups, in characters.
const MIN_LENGTH: usize = 12;

/// How backups are encrypted.
#[derive(Args, Debug, Default)]
pub struct Passphrase {
    /// A file that contains the passphrase of the key backups [default: prompt for it]
    #[arg(long, value_name = "FILE", conflicts_with = "no_passphrase")]
    passphrase_file: Option<PathBuf>,
    /// Do not encrypt the key backups (for testing; not allowed on mainnet)
    #[arg(long)]
    no_passphrase: bool,
    #[arg(skip)]
    asked: RefCell<Option<Zeroizing<String>>>,
}

impl Passphrase {
    /// The passphrase for a new backup, or `None` if it is not to be encrypted.
    pub fn for_new(&self, network: Network) -> Result<Option<Zeroizing<String>>> {
        if self.no_passphrase {
            ensure!(
                network != Network::Mainnet,
                "keys for mainnet need a passphrase: remove --no-passphrase"
            );
            return Ok(None);
        }
        self.get_new("New passphrase for the key backups: ").map(Some)
    }

    /// The passphrase with which a person's own key gets encrypted.
    pub fn for_new_key() -> Result<Zeroizing<String>> {
        let passphrase_file = std::env::var_os(PASSPHRASE_FILE).map(PathBuf::from);
        ensure!(
            passphrase_file.is_some() || std::io::stdin().is_terminal(),
            "there is no terminal to ask for a passphrase: set {PASSPHRASE_FILE} to a file that contains it"
        );
        Self { passphrase_file, ..Self::default() }.get_new("New passphrase for your key: ")
    }

    fn get_new(&self, question: &str) -> Result<Zeroizing<String>> {
        let passphrase = self.get(question, true)?;
        ensure!(
            passphrase.chars().count() >= MIN_LENGTH,
            "the passphrase needs at least {MIN_LENGTH} characters"
        );
        Ok(passphrase)
    }

    /// The passphrase of a backup that is there already, or `None` if that is not encrypted.
    pub fn for_existing(&self, backup: &Backup) -> Result<Option<Zeroizing<String>>> {
        backup.is_encrypted().then(|| self.get("Passphrase for the key backups: ", false)).transpose()
    }

    fn get(&self, question: &str, is_new: bool) -> Result<Zeroizing<String>> {
        if let Some(passphrase) = &*self.asked.borrow() {
            return Ok(passphrase.clone());
        }
        let passphrase = match &self.passphrase_file {
            Some(file) => {
                let text = fs::read_to_string(file).map(Zeroizing::new);
                let text = text.with_context(|| format!("could not read {}", file.display()))?;
                Zeroizing::new(text.lines().next().unwrap_or_default().to_owned())
            }
            None => ask(question, is_new)?,
        };
        ensure!(!passphrase.is_empty(), "the passphrase is empty");
        self.asked.replace(Some(passphrase.clone()));
        Ok(passphrase)
    }
}

fn ask(question: &str, twice: bool) -> Result<Zeroizing<String>> {
    ensure!(
        std::io::stdin().is_terminal(),
        "there is no terminal to ask for a passphrase: use --passphrase-file, or --no-passphrase for testing"
    );
    let first = rpassword::prompt_password(question).map(Zeroizing::new)?;
    if twice {
        let second = rpassword::prompt_password("Repeat the passphrase: ").map(Zeroizing::new)?;
        ensure!(first == second, "the passphrases do not match");
    }
    Ok(first)
}
