//! Why a key is refused. No error text contains a secret.

use std::{io, path::PathBuf};

use igra_group::Network;

use crate::VaultError;

#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    #[error("could not read the key file {}", file.display())]
    Read { file: PathBuf, source: io::Error },
    /// A new key file or its folder could not be made, written or synced.
    #[error("could not write the key file {}", file.display())]
    Write {
        /// The path of the key file, or of the folder.
        file: PathBuf,
        source: io::Error,
    },
    /// A file is already at the path of a new key file. It is left as it is.
    #[error("the key file {} already exists and is never overwritten", .0.display())]
    Exists(PathBuf),
    /// The content of this file does not have the format that [`crate::Secret`] describes.
    #[error("the key file {} is malformed: it must contain 64 hex digits, followed only by the optional lines \
         `born SECONDS`, `network NAME` and `owners HASH`", .0.display())]
    Shape(PathBuf),
    /// A password file could not be read as UTF-8 text.
    #[error("could not read the password file {}", file.display())]
    ReadPassword { file: PathBuf, source: io::Error },
    /// This key file is encrypted, and the caller gave no password.
    #[error("the key file {} is encrypted: specify its password with keys.passwordFile, or with \
         keyPasswordSecretRef in a SignerGroup", .0.display())]
    PasswordNeeded(PathBuf),
    /// This key file could not be decrypted. A wrong password and a changed file look the same.
    #[error("the password of the key file {} is wrong, or the file was changed", .0.display())]
    WrongPassword(PathBuf),
    /// The caller gave a password, but this key file is not encrypted.
    #[error("a password is configured, but the key file {} is not encrypted", .0.display())]
    NotEncrypted(PathBuf),
    /// This file has an empty password. That is refused only when a key is to be encrypted.
    #[error("the first line of the password file {} is empty", .0.display())]
    EmptyPassword(PathBuf),
    /// The 32 bytes are not a secret key of secp256k1. The value says where they came from.
    #[error("the secret in {0} is not a valid secp256k1 key: it is zero or not below the order of the curve")]
    NotAKey(String),
    /// The key was checked against this member index, which the group does not have.
    #[error("the group has no member with index {0}")]
    NoMember(u8),
    /// The member of this name is in a group that signs with ECDSA. Signers support only Schnorr.
    #[error("member {0} is in a group with signature scheme ecdsa, for which this version cannot sign")]
    Scheme(String),
    /// The key is bound to another network than the group's.
    #[error(
        "the key in {file} is for {key}, and the group is on {group}: a signature is valid on every Kaspa network, so each \
         key is for one network only. Create keys for {group} with `igra-signer keygen --network {group}`"
    )]
    OtherNetwork {
        /// Where the key came from, usually the path of its file.
        file: String,
        /// The network that the key file names.
        key: Network,
        group: Network,
    },
    /// The key is valid, but the group has another one for this member.
    #[error(transparent)]
    WrongMember(Box<WrongMember>),
    /// This PEM file has another kind of key, or an encrypted one.
    #[error("{} is not an unencrypted Ed25519 private key, such as `openssl genpkey -algorithm ed25519` creates", .0.display())]
    Pem(PathBuf),
    /// This key file is wrapped by Vault, and the caller has no Vault settings.
    #[error("the key file {} is wrapped by Vault: set keys.vault, or local.vault in a SignerGroup, or restore the \
         key from its backup", .0.display())]
    Wrapped(PathBuf),
    /// Vault did not unwrap a key file. A later attempt may succeed.
    #[error("could not unwrap the key file {}", file.display())]
    Unwrap { file: PathBuf, source: VaultError },
}

/// The file holds a valid key, but not this member's.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "member {member} has the {kind} {expected} in the group, but its key file {file} holds the key of {actual}, which is {}",
    owner(.belongs_to)
)]
pub struct WrongMember {
    /// The name of the member that the key was checked for.
    pub member: String,
    /// "public key" or "transport id".
    pub kind: &'static str,
    /// The public key that the group has for the member, in hex.
    pub expected: String,
    /// The public key of the secret in the file, in hex.
    pub actual: String,
    /// Where the key came from, usually the path of its file.
    pub file: String,
    /// The member whose key it is, if it is one of the group.
    pub belongs_to: Option<String>,
}

impl From<WrongMember> for KeyError {
    fn from(wrong: WrongMember) -> Self {
        Self::WrongMember(Box::new(wrong))
    }
}

fn owner(belongs_to: &Option<String>) -> String {
    match belongs_to {
        Some(name) => format!("member {name}'s"),
        None => "not in the group".to_owned(),
    }
}
