//! `igra policy`: changes a policy's file, and has owners sign it and members enforce their signatures.

mod add_recipient;
mod confirm;
mod pin;
mod sign;

use anyhow::Result;
use clap::Subcommand;

pub const EXAMPLES: &str = "Examples:
  igra policy add-recipient policy.yaml kaspa:qq… --name landlord
  igra policy sign policy.yaml --old policy.yaml.old --key anna.key
  igra policy confirm policy.yaml

`igra access grant` and `igra access create` add people and applications to a policy.";

#[derive(Debug, Subcommand)]
pub enum Policy {
    /// Allow payments to an address, in a policy's file. Needs no cluster access.
    #[command(after_help = add_recipient::EXAMPLES)]
    AddRecipient(add_recipient::AddRecipient),
    /// Sign a policy as one of its owners. Needs no cluster access.
    #[command(after_help = sign::EXAMPLES)]
    Sign(sign::SignPolicy),
    /// Confirm to the members in this cluster that a policy is the newest that their owners have signed.
    #[command(after_help = confirm::EXAMPLES)]
    Confirm(confirm::Confirm),
    /// Set or change a group's owners: pin its members, so that they accept only policies that those owners sign.
    #[command(after_help = pin::EXAMPLES)]
    Pin(pin::Pin),
}

impl Policy {
    pub async fn run(self) -> Result<()> {
        match self {
            Self::AddRecipient(command) => command.run(),
            Self::Sign(command) => command.run(),
            Self::Confirm(command) => command.run().await,
            Self::Pin(command) => command.run().await,
        }
    }
}
