//! `igra keys`: wraps the members' keys with Vault's transit engine, and unwraps them.

mod vault_setup;
mod wrap;

use anyhow::Result;
use clap::Subcommand;

pub const EXAMPLES: &str = "Examples:
  igra keys vault-setup --group treasury --member alpha,beta,gamma --vault vault.yaml > vault-setup.sh
  igra keys wrap --member alpha --vault vault.yaml
  igra keys unwrap --member alpha --without-vault

vault.yaml has Vault's `address` and `caFile`. Your Vault token comes from VAULT_TOKEN or ~/.vault-token, and only
needs permission to encrypt. `wrap` and `unwrap` recreate each Secret from its key backup, and restart one member at a
time. No funds move. After an interruption, run the command again. See docs/guides/wrap-keys-with-vault.md.";

#[derive(Debug, Subcommand)]
pub enum Keys {
    /// Print the commands with which a Vault administrator creates each member's transit key, policies and role.
    #[command(after_help = EXAMPLES)]
    VaultSetup(vault_setup::VaultSetup),
    /// Replace the keys in the members' Secrets with ciphertexts that only Vault can decrypt.
    #[command(after_help = EXAMPLES)]
    Wrap(wrap::Wrap),
    /// Store the members' keys in their Secrets unwrapped again (needs no Vault).
    #[command(after_help = EXAMPLES)]
    Unwrap(wrap::Unwrap),
}

impl Keys {
    pub async fn run(self) -> Result<()> {
        match self {
            Self::VaultSetup(command) => command.run(),
            Self::Wrap(command) => command.run().await,
            Self::Unwrap(command) => command.run().await,
        }
    }
}
