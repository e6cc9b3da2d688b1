//! Asks for the passphrase of backups, once for each command.

use std::{cell::RefCell, fs, io::IsTerminal, path::PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use zeroize::Zeroizing;

/// The shortest passphrase for new backups, in characters.
const MIN_LENGTH: usize = 12;

/// How backups are encrypted.
#[derive(Args, Debug, Default)]
pub struct Passphrase {
    /// A file with the passphrase of the backups [default: asks for it]
    #[arg(long, value_name = "FILE", conflicts_with = "no_passphrase")]
    passphrase_file: Option<PathBuf>,
    /// Write the keys into the backups without encryption, for trials
    #[arg(long)]
    no_passphrase: bool,
    #[arg(skip)]
    asked: RefCell<Option<Zeroizing<String>>>,
}

impl Passphrase {
    /// The passphrase for a new backup, or `None` if it is not to be encrypted.
    pub fn for_new(&self) -> Result<Option<Zeroizing<String>>> {
        if self.no_passphrase {
            return Ok(None);
        }
        let passphrase = self.get("A passphrase for the backups of the keys: ", true)?;
        ensure!(
            passphrase.chars().count() >= MIN_LENGTH,
            "the passphrase needs at least {MIN_LENGTH} characters"
        );
        Ok(Some(passphrase))
    }

    /// The passphrase of a backup that is there already.
    pub fn for_existing(&self) -> Result<Zeroizing<String>> {
        self.get("The passphrase of the backups: ", false)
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
    if !std::io::stdin().is_terminal() {
        bail!(
            "nobody can be asked for a passphrase here: use --passphrase-file, or --no-passphrase for a trial"
        );
    }
    let first = rpassword::prompt_password(question).map(Zeroizing::new)?;
    if twice {
        let second = rpassword::prompt_password("The same again: ").map(Zeroizing::new)?;
        ensure!(first == second, "these are two different passphrases");
    }
    Ok(first)
}
