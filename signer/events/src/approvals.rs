//! Checks the signatures of approvers under a request.

use std::collections::BTreeMap;

use borsh::{BorshDeserialize, BorshSerialize};
use ed25519_dalek::VerifyingKey;
use igra_config::{ApiSource, Approver, ApproverScheme, PolicyFile};
use secp256k1::{Message, SECP256K1, XOnlyPublicKey, schnorr};

use crate::{SignedRequest, VerifierError, VerifyCode, VerifyError};

/// One approver's signature of [`crate::Request::hash`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Approval {
    /// The approver's name in the policy.
    pub approver: String,
    /// BIP-340 or Ed25519, by the approver's scheme in the policy.
    pub signature: [u8; 64],
}

/// A source of requests, with the keys of its approvers.
#[derive(Clone, Debug)]
pub(super) struct RequestSource {
    approvers: BTreeMap<String, KnownKey>,
    needed: usize,
    trust_ingress: bool,
    pub without_token: bool,
}

/// The public key of somebody whose signature counts.
#[derive(Clone, Debug)]
enum KnownKey {
    Schnorr(XOnlyPublicKey),
    Ed25519(VerifyingKey),
}

impl RequestSource {
    pub fn new(api: &ApiSource, policy: &PolicyFile) -> Result<Self, VerifierError> {
        let key = |name: &String| {
            let key =
                policy.approver(name).and_then(KnownKey::of).ok_or_else(|| VerifierError(name.clone()))?;
            Ok((name.clone(), key))
        };
        Ok(Self {
            approvers: api.approvers.iter().map(key).collect::<Result<_, _>>()?,
            needed: usize::from(api.approvals),
            trust_ingress: api.trust_ingress,
            without_token: api.without_token,
        })
    }

    /// Every approval must be valid, and there must be enough. The encoding ensures that no approver is there twice.
    pub fn check_approvals(&self, signed: &SignedRequest, hash: &[u8; 32]) -> Result<(), VerifyError> {
        for approval in &signed.approvals {
            let Some(key) = self.approvers.get(&approval.approver) else {
                let message = format!("{:?} is not an approver of this source", approval.approver);
                return Err(VerifyError::at(VerifyCode::UnknownApprover, "approvals", message));
            };
            if !key.verifies(hash, &approval.signature) {
                let message = format!("the signature of {:?} is not for this request", approval.approver);
                return Err(VerifyError::at(VerifyCode::InvalidSignature, "approvals", message));
            }
        }
        if signed.approvals.len() < self.needed && !self.trust_ingress {
            let message =
                format!("{} of the {} approvals that this source needs", signed.approvals.len(), self.needed);
            return Err(VerifyError::at(VerifyCode::TooFewApprovals, "approvals", message));
        }
        Ok(())
    }
}

impl KnownKey {
    /// `None` if the policy's text is not a key of its scheme.
    pub fn of(approver: &Approver) -> Option<Self> {
        let mut bytes = [0; 32];
        hex::decode_to_slice(&approver.public_key, &mut bytes).ok()?;
        match approver.scheme {
            ApproverScheme::Schnorr => XOnlyPublicKey::from_slice(&bytes).ok().map(Self::Schnorr),
            // Under a key of small order one signature would fit many requests.
            ApproverScheme::Ed25519 => {
                VerifyingKey::from_bytes(&bytes).ok().filter(|key| !key.is_weak()).map(Self::Ed25519)
            }
        }
    }

    pub fn verifies(&self, hash: &[u8; 32], signature: &[u8; 64]) -> bool {
        match self {
            Self::Schnorr(key) => schnorr::Signature::from_slice(signature).is_ok_and(|signature| {
                SECP256K1.verify_schnorr(&signature, &Message::from_digest(*hash), key).is_ok()
            }),
            Self::Ed25519(key) => {
                key.verify_strict(hash, &ed25519_dalek::Signature::from_bytes(signature)).is_ok()
            }
        }
    }
}
