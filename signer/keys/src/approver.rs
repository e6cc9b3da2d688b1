//! The key of somebody who approves requests, on the approver's own machine.

use std::path::Path;

use igra_config::ApproverScheme;

use crate::{KeyError, Secret, SigningKey, TransportKey};

/// An approver's key in one of the two schemes that a policy may name.
pub enum ApproverKey {
    /// Signs by BIP-340 over secp256k1.
    Schnorr(SigningKey),
    /// Signs by Ed25519. It has the type of a transport key only because the scheme is the same.
    Ed25519(TransportKey),
}

impl ApproverKey {
    /// Reads a key file of 64 digits of hex.
    pub fn read(scheme: ApproverScheme, file: &Path) -> Result<Self, KeyError> {
        match scheme {
            ApproverScheme::Schnorr => SigningKey::read(file).map(Self::Schnorr),
            ApproverScheme::Ed25519 => TransportKey::read(file).map(Self::Ed25519),
        }
    }

    /// The key of a secret. `origin` names it in errors.
    pub fn from_secret(scheme: ApproverScheme, secret: &Secret, origin: &str) -> Result<Self, KeyError> {
        match scheme {
            ApproverScheme::Schnorr => SigningKey::from_secret(secret, origin).map(Self::Schnorr),
            ApproverScheme::Ed25519 => Ok(Self::Ed25519(TransportKey::from_secret(secret, origin))),
        }
    }

    /// In hex, as in the policy's `publicKey`.
    pub fn public_key(&self) -> String {
        match self {
            Self::Schnorr(key) => key.public_key().to_string(),
            Self::Ed25519(key) => key.id().to_string(),
        }
    }

    /// Signs the hash of a request.
    pub fn sign(&self, hash: &[u8; 32]) -> [u8; 64] {
        match self {
            Self::Schnorr(key) => key.approve(hash),
            Self::Ed25519(key) => key.sign(hash),
        }
    }
}
