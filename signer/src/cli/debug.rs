//! `igra-signer debug`: shows a signer's payments, promises and records, and copies or compacts its store.

mod copy;
mod export;
mod inspect;
mod place;
mod rehearsal;
mod replay;
mod sessions;
mod signatures;
mod verify;
mod views;
mod volume;

use clap::Subcommand;

pub const EXAMPLES: &str = "Examples:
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

All of these may run beside the signer. If it does not answer, they use its store alone.";

#[derive(Debug, Subcommand)]
pub enum Debug {
    /// Shows one payment, and explains what it waits for and what would help.
    #[command(after_help = EXAMPLES)]
    InspectRequest(inspect::Inspect),
    /// Lists the payments that wait, the oldest first, or those in one state.
    #[command(after_help = EXAMPLES)]
    ListSessions(sessions::Sessions),
    /// Lists what this member approved and signed, newest first, and what became of it.
    #[command(after_help = EXAMPLES)]
    ListSignatures(signatures::Signatures),
    /// Shows how much the group paid on each day.
    #[command(after_help = EXAMPLES)]
    ShowVolume(volume::ShowVolume),
    /// Checks the store for faults. Fails if it finds any.
    #[command(after_help = EXAMPLES)]
    VerifyDatabase(verify::Verify),
    /// Prints all that is known about one payment as JSON, so that somebody else can look at it. It contains no keys.
    #[command(after_help = EXAMPLES)]
    ExportRequest(export::Export),
    /// Runs an exported payment through a fresh core with the same rules, and prints each step. No money moves.
    #[command(after_help = EXAMPLES)]
    ReplayRequest(replay::Replay),
    /// Copies the store into a new folder. A signer that starts on the copy is quarantined.
    #[command(after_help = EXAMPLES)]
    Backup(copy::Backup),
    /// Rewrites the store's files, so that deleted records take no more room.
    #[command(after_help = EXAMPLES)]
    Compact(place::Place),
}

impl Debug {
    pub fn run(self) -> anyhow::Result<()> {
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
