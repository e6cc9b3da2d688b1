//! `igra policy`: the commands for a policy that owners sign.

mod confirm;
mod sign;

use clap::Subcommand;

pub const EXAMPLES: &str = "Examples:
  igra policy sign policy.yaml --key anna.key
  igra policy confirm policy.yaml";

#[derive(Debug, Subcommand)]
pub enum Policy {
    /// Sign a policy as one of its owners. Needs no cluster access.
    #[command(after_help = sign::EXAMPLES)]
    Sign(sign::Sign),
    /// Confirm to the members in this cluster that a policy is the newest that their owners have signed.
    #[command(after_help = confirm::EXAMPLES)]
    Confirm(confirm::Confirm),
}
