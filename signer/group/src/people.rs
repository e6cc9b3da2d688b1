//! The keys of people, who are approvers, guardians and owners, and the check of their signatures.

use borsh::{BorshDeserialize, BorshSerialize};
use ed25519_dalek::VerifyingKey;
use secp256k1::{Message, SECP256K1, XOnlyPublicKey, schnorr};
use serde::{Deserialize, Serialize};

/// A person or program whose signature counts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[derive(BorshSerialize, BorshDeserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Approver {
    /// The name by which requests and the rules of the policy refer to this key.
    pub name: String,
    /// The signature scheme: `schnorr` or `ed25519`.
    pub scheme: ApproverScheme,
    /// The public key, as 64 lower-case hex digits in either scheme. No two entries may have the same key.
    pub public_key: String,
}

/// The kind of an approver's signature.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[derive(BorshSerialize, BorshDeserialize)]
#[serde(rename_all = "camelCase")]
pub enum ApproverScheme {
    /// BIP-340 over secp256k1, x-only key.
    Schnorr,
    /// Ed25519, as in RFC 8032.
    Ed25519,
}

/// The public key of somebody whose signature counts.
#[derive(Clone, Debug)]
pub struct PublicKey(Scheme);

#[derive(Clone, Debug)]
enum Scheme {
    Schnorr(XOnlyPublicKey),
    Ed25519(VerifyingKey),
}

impl PublicKey {
    /// `None` if the text is not a key of its scheme.
    pub fn of(approver: &Approver) -> Option<Self> {
        let mut bytes = [0; 32];
        hex::decode_to_slice(&approver.public_key, &mut bytes).ok()?;
        let key = match approver.scheme {
            ApproverScheme::Schnorr => XOnlyPublicKey::from_slice(&bytes).ok().map(Scheme::Schnorr),
            // Under a key of small order one signature would fit many hashes.
            ApproverScheme::Ed25519 => {
                VerifyingKey::from_bytes(&bytes).ok().filter(|key| !key.is_weak()).map(Scheme::Ed25519)
            }
        };
        key.map(Self)
    }

    /// Whether this key made the signature of this hash.
    pub fn verifies(&self, hash: &[u8; 32], signature: &[u8; 64]) -> bool {
        match &self.0 {
            Scheme::Schnorr(key) => schnorr::Signature::from_slice(signature).is_ok_and(|signature| {
                SECP256K1.verify_schnorr(&signature, &Message::from_digest(*hash), key).is_ok()
            }),
            Scheme::Ed25519(key) => {
                key.verify_strict(hash, &ed25519_dalek::Signature::from_bytes(signature)).is_ok()
            }
        }
    }
}
