//! `igra keys`: creates and restores keys, and wraps the members' keys with Vault's transit engine.

pub mod create;
pub mod join;
pub mod restore;
mod vault_setup;
mod wrap;

use anyhow::Result;
use clap::Subcommand;

pub const EXAMPLES: &str = "Examples:
  igra keys create --name anna --network mainnet --out anna.key
  igra keys join treasury --member alpha --network mainnet --owners owners.yaml > alpha.yaml
  igra keys restore keys/treasury-alpha.yaml
  igra keys wrap --member alpha --vault vault.yaml";

const WITH_VAULT: &str = "Examples:
  igra keys vault-setup --group treasury --member alpha,beta,gamma --vault vault.yaml > vault-setup.sh
  igra keys wrap --member alpha --vault vault.yaml
  igra keys unwrap --member alpha --without-vault

vault.yaml has Vault's `address` and `caFile`. Your Vault token comes from VAULT_TOKEN or ~/.vault-token, and only
needs permission to encrypt. `wrap` and `unwrap` recreate each Secret from its key backup, and restart one member at a
time. No funds move. After an interruption, run the command again. See docs/guides/wrap-keys-with-vault.md.";

#[derive(Debug, Subcommand)]
pub enum Keys {
    /// Create the personal key of an owner, a guardian or an administrator.
    #[command(after_help = create::EXAMPLES)]
    Create(create::Create),
    /// Create one member's keys, or import its kaspawallet key, and print its member entry for `igra init`.
    #[command(after_help = join::EXAMPLES)]
    Join(join::Join),
    /// Restore a member's Secret from its key backup.
    #[command(after_help = restore::EXAMPLES)]
    Restore(restore::Restore),
    /// Print the commands with which a Vault administrator creates each member's transit key, policies and role.
    #[command(after_help = WITH_VAULT)]
    VaultSetup(vault_setup::VaultSetup),
    /// Replace the keys in the members' Secrets with ciphertexts that only Vault can decrypt.
    #[command(after_help = WITH_VAULT)]
    Wrap(wrap::Wrap),
    /// Store the members' keys in their Secrets unwrapped again (needs no Vault).
    #[command(after_help = WITH_VAULT)]
    Unwrap(wrap::Unwrap),
}

impl Keys {
    pub async fn run(self) -> Result<()> {
        match self {
            Self::Create(command) => command.run(),
            Self::Join(command) => command.run().await,
            Self::Restore(command) => command.run().await,
            Self::VaultSetup(command) => command.run(),
            Self::Wrap(command) => command.run().await,
            Self::Unwrap(command) => command.run().await,
        }
    }
}
