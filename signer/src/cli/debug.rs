//! `igra-signer debug`: shows a signer's payments and signing records, and checks, copies or compacts its database.

mod copy;
mod database_flags;
mod export;
mod inspect;
mod replay;
mod sessions;
mod signatures;
mod simulation;
mod verify;
mod views;
mod volume;

use clap::Subcommand;

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer debug inspect-request 4f0c
  igra-signer debug inspect-request --source desk --id invoice-42
  igra-signer debug list-sessions --state held
  igra-signer debug list-signatures --limit 10
  igra-signer debug show-volume --since-days 30
  igra-signer debug verify-database
  igra-signer debug export-request 4f0c > event.json
  igra-signer debug replay-request event.json
  igra-signer debug backup /var/lib/igra/monday
  igra-signer debug compact

In a cluster: kubectl exec treasury-alpha-0 -- igra-signer debug inspect-request 4f0c

All of these commands are safe to run while the signer runs. If the signer does not respond, they use only its
database.";

#[derive(Debug, Subcommand)]
pub(super) enum Debug {
    /// Shows one payment, and explains what it is waiting for and what you can do.
    #[command(after_help = EXAMPLES)]
    InspectRequest(inspect::Inspect),
    /// Lists the waiting payments, oldest first, or the payments in a given state.
    #[command(after_help = EXAMPLES)]
    ListSessions(sessions::Sessions),
    /// Lists the transactions that this member approved and signed, newest first, with their outcomes.
    #[command(after_help = EXAMPLES)]
    ListSignatures(signatures::Signatures),
    /// Shows how much the group paid on each day.
    #[command(after_help = EXAMPLES)]
    ShowVolume(volume::ShowVolume),
    /// Checks the database for errors. Fails if it finds any.
    #[command(after_help = EXAMPLES)]
    VerifyDatabase(verify::Verify),
    /// Exports everything known about one payment as JSON, for analysis by someone else. It contains no private keys.
    #[command(after_help = EXAMPLES)]
    ExportRequest(export::Export),
    /// Replays an exported payment in a simulation with the same rules, and prints each step. No funds move.
    #[command(after_help = EXAMPLES)]
    ReplayRequest(replay::Replay),
    /// Copies the database into a new directory. A signer that starts from the copy is quarantined.
    #[command(after_help = EXAMPLES)]
    Backup(copy::Backup),
    /// Compacts the database, which frees the disk space of deleted records.
    #[command(after_help = EXAMPLES)]
    Compact(database_flags::DatabaseFlags),
}

impl Debug {
    pub(super) fn run(self) -> anyhow::Result<()> {
        match self {
            Self::InspectRequest(inspect) => inspect.run(),
            Self::ListSessions(sessions) => sessions.run(),
            Self::ListSignatures(signatures) => signatures.run(),
            Self::ShowVolume(volume) => volume.run(),
            Self::VerifyDatabase(verify) => verify.run(),
            Self::ExportRequest(export) => export.run(),
            Self::ReplayRequest(replay) => replay.run(),
            Self::Backup(backup) => backup.run(),
            Self::Compact(place) => copy::compact(&place),
        }
    }
}
