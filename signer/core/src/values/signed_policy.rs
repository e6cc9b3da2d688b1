//! Identifies the policy that a group's owners signed. The signer process verifies the signatures, not the core.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Digest, tagged_hash};
use igra_tx::SigHash;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const ENDORSEMENT_TAG: &str = "igra.dev 2026 endorsement of a policy v1";

/// Says which policy was signed, and by whom.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PolicySignature {
    /// The hash of the owners, to which this member's key is pinned.
    pub owners: Digest,
    /// The time of the first signature, in seconds since 1970. A later policy has a higher one.
    pub serial: u64,
    /// The hash of the signed policy text.
    pub hash: Digest,
    /// The names of the owners that signed.
    pub signed_by: Vec<String>,
}

impl PolicySignature {
    /// What a member signs with its wallet key to endorse this policy. Its transport key is not enough for that, because
    /// only the policy itself says whose key that is.
    pub fn endorsed(&self) -> SigHash {
        SigHash(tagged_hash(ENDORSEMENT_TAG, &self.hash.0))
    }
}
