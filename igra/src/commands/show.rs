//! `igra show`: the commands that print one kind of fact, and change nothing.

mod audit;
mod completions;
mod held;
mod history;
mod limits;
mod statement;
mod version;
mod warp_recipient;

use anyhow::Result;
use clap::Subcommand;

pub const EXAMPLES: &str = "Examples:
  igra show held
  igra show limits
  igra show statement --from 2026-11-01 --out november.xlsx
  igra show audit --payment invoice-17
  igra show version";

#[derive(Debug, Subcommand)]
pub enum Show {
    /// List held payments, the approvals that they need, and guardians' vetoes and freezes.
    #[command(after_help = held::EXAMPLES)]
    Held(held::Held),
    /// Show the remaining amount of each spending limit.
    #[command(after_help = limits::EXAMPLES)]
    Limits(limits::Limits),
    /// List the deposits, payments and fees of a period, with its opening and closing balances.
    #[command(after_help = statement::EXAMPLES)]
    Statement(statement::Statement),
    /// Show a member's audit log.
    #[command(after_help = audit::EXAMPLES)]
    Audit(audit::Audit),
    /// Print the payment history in a backup.
    #[command(after_help = history::EXAMPLES)]
    History(history::History),
    /// Print a Kaspa address as the 32 bytes that a Hyperlane token transfer needs.
    #[command(after_help = warp_recipient::EXAMPLES)]
    WarpRecipient(warp_recipient::WarpRecipient),
    /// Show the versions of this program, the operator and the members.
    #[command(after_help = version::EXAMPLES)]
    Version(version::Version),
    /// Print a shell completion script.
    #[command(alias = "completion", after_help = completions::EXAMPLES)]
    Completions(completions::Completions),
}

impl Show {
    pub async fn run(self, cli: fn() -> clap::Command) -> Result<()> {
        match self {
            Self::Held(command) => command.run().await,
            Self::Limits(command) => command.run().await,
            Self::Statement(command) => command.run().await,
            Self::Audit(command) => command.run().await,
            Self::History(command) => command.run().await,
            Self::WarpRecipient(command) => command.run(),
            Self::Version(command) => command.run().await,
            Self::Completions(command) => command.run(cli()),
        }
    }
}
