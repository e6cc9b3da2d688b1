//! Why a key is refused. No error text contains a secret.

use std::{io, path::PathBuf};

use igra_group::Network;

/// An error in a key or its file.
#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    #[error("could not read the key file {}", file.display())]
    Read { file: PathBuf, source: io::Error },
    #[error("could not write the key file {}", file.display())]
    Write { file: PathBuf, source: io::Error },
    #[error("the key file {} exists already and is never overwritten", .0.display())]
    Exists(PathBuf),
    #[error("the key file {} does not hold 64 digits of hex and, at most, the lines `born SECONDS` and `network NAME` after them", .0.display())]
    Shape(PathBuf),
    #[error("could not read the password file {}", file.display())]
    ReadPassword { file: PathBuf, source: io::Error },
    #[error("the key file {} is encrypted: name its password with keys.passwordFile, or with keyPasswordSecretRef in a SignerGroup", .0.display())]
    PasswordNeeded(PathBuf),
    #[error("the password of the key file {} is wrong, or the file was changed", .0.display())]
    WrongPassword(PathBuf),
    #[error("a password is configured, but the key file {} is not encrypted", .0.display())]
    NotEncrypted(PathBuf),
    #[error("the first line of the password file {} is empty", .0.display())]
    EmptyPassword(PathBuf),
    #[error("the secret in {0} is not a key of secp256k1: it is zero or not below the order of the curve")]
    NotAKey(String),
    #[error("the group has no member with index {0}")]
    NoMember(u8),
    #[error("member {0} is in a group with signature scheme ecdsa, for which this version cannot sign")]
    Scheme(String),
    #[error(
        "the key in {file} is for {key}, and the group is on {group}: a signature is valid on every Kaspa network, so each \
         key is for one network only. Make keys for {group} with `igra-signer keygen --network {group}`"
    )]
    OtherNetwork { file: String, key: Network, group: Network },
    #[error(transparent)]
    WrongMember(Box<WrongMember>),
}

/// The file holds a valid key, but not this member's.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "member {member} has the {kind} {expected} in the group, but its key file {file} holds the key of {actual}, which is {}",
    owner(.belongs_to)
)]
pub struct WrongMember {
    pub member: String,
    /// "public key" or "transport id".
    pub kind: &'static str,
    pub expected: String,
    pub actual: String,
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
