//! `igra reserve sign`: adds one owner's signatures to a take or a recovery. It needs only files.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_group::Sompi;

use super::{describe, file::DescriptorFlag, rehearsal, review};
use crate::{
    offline::{self, summary::sum, terms::Terms},
    reserve::key::Key,
    terminal::{Output, confirm},
};

#[derive(Args, Debug)]
pub struct Sign {
    /// The signing file, to which the signatures are added
    #[arg(value_name = "FILE")]
    file: PathBuf,
    #[command(flatten)]
    descriptor: DescriptorFlag,
    /// Your owner's key. If it is encrypted, scripts can set IGRA_KEY_PASSPHRASE_FILE
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The address that the file must pay. Get it from a source other than the file
    #[arg(long, value_name = "ADDRESS")]
    to: String,
    /// Refuse the file unless it sends exactly this amount
    #[arg(long, value_name = "KAS")]
    amount: Option<Sompi>,
    #[command(flatten)]
    terms: Terms,
    /// Refuse the file unless it spends only the small amount of a rehearsal
    #[arg(long)]
    rehearsal: bool,
    /// Sign without asking for confirmation
    #[arg(long)]
    yes: bool,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Sign {
    pub fn run(self) -> Result<()> {
        let (reserve, mut file) = (self.descriptor.read()?, offline::file::read(&self.file)?);
        if self.rehearsal {
            rehearsal::check_rules(&reserve)?;
        }
        let kind =
            reserve.check(&file).with_context(|| format!("{} is not safe to sign", self.file.display()))?;
        self.terms.check(&file, &self.to)?;
        if let Some(expected) = self.amount {
            let sent = sum(file.spends().iter().map(|spend| spend.amount));
            ensure!(
                sent == expected,
                "the file sends {sent}, not {expected}: ask for a file with the agreed amount"
            );
        }
        if self.rehearsal {
            rehearsal::check_inputs(&reserve, &file)?;
        }
        eprintln!("{}\n", describe::rules(&reserve));
        review::show(&reserve, &file, kind);
        let key = Key::read(&self.key)?;
        key.check_owns(&reserve)?;
        confirm::ask(&format!("Sign this {}?", review::name(kind)), self.yes)?;
        file.sign(key.public_key(), |hash| key.sign(hash))?;
        offline::file::write(&self.file, &file)?;
        review::report(&self.file, &reserve, &file, kind, self.rehearsal, self.output);
        Ok(())
    }
}
