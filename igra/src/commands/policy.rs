//! `igra policy`: the commands for a policy that owners sign.

mod confirm;
mod sign;

use clap::Subcommand;

pub const EXAMPLES: &str = "Examples:
  igra policy sign policy.yaml --key anna.key
  igra policy confirm policy.yaml";

#[derive(Debug, Subcommand)]
pub enum Policy {
    /// Sign a policy as one of its owners. This needs no cluster.
    #[command(after_help = sign::EXAMPLES)]
    Sign(sign::Sign),
    /// Tell the members of this cluster that this is the newest policy of their owners.
    #[command(after_help = confirm::EXAMPLES)]
    Confirm(confirm::Confirm),
}
