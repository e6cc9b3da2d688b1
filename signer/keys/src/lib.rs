//! The two secrets of a member: the signing key, and the transport key that signs its messages.
//!
//! Signing keys exist only in this crate. Other code can ask a key for signatures, but cannot read it. It has no
//! `Clone`, `Debug` or `Serialize`, and is wiped when it is dropped.
#![warn(unreachable_pub)]

mod approver;
mod backup;
mod encryption;
mod error;
pub mod kaspawallet;
mod member;
mod protect;
mod seal;
mod secret;
mod signing;
mod source;
#[doc(hidden)]
pub mod test_keys;
mod token;
mod transit;
mod transport;

pub use approver::ApproverKey;
pub use backup::{Backup, BackupError, Entry, PublicWallet};
pub use encryption::{read_new_password, read_password};
pub use error::{KeyError, WrongMember};
pub use member::MemberSecrets;
pub use protect::forbid_core_dumps;
pub use seal::BackupSeal;
pub use secret::Secret;
pub use signing::SigningKey;
#[doc(hidden)]
pub use source::vault::test_vault_login;
pub use token::new_token;
pub use transit::{Transit, VaultError, is_wrapped};
pub use transport::TransportKey;
