//! `igra show history`: prints the whole payment history of a backup, also of a differential one.

use std::{io, path::PathBuf};

use anyhow::{Context, Result};
use clap::Args;

use crate::backup::{BackupLocation, Description};

pub const EXAMPLES: &str = "Examples:
  igra show history backups/treasury/000042-20270105T120000.000Z > paid.jsonl

`igra-signer predecessor history` imports the result. The command checks the hashes of the backup's files, but not the
members' signatures.";

#[derive(Args, Debug)]
pub struct History {
    /// The directory of one backup, in a local copy of the group's backups
    #[arg(value_name = "DIR")]
    backup: PathBuf,
}

impl History {
    pub async fn run(self) -> Result<()> {
        let shown = self.backup.display();
        let path = self.backup.canonicalize().with_context(|| format!("could not read {shown}"))?;
        let no_backup =
            || format!("{shown} is not the directory of a finished backup, which has a backup.json");
        let parts = path.to_str().and_then(|path| {
            let (group, name) = path.rsplit_once('/')?;
            Some((group.rsplit_once('/')?, name))
        });
        let ((location, group), name) = parts.with_context(no_backup)?;
        let place = BackupLocation::open(&format!("{location}/"), group)?;
        let description = Description::unverified(&place, name).await?.with_context(no_backup)?;
        io::copy(&mut description.fetch(&place).await?.history.text()?, &mut io::stdout().lock())?;
        Ok(())
    }
}
