//! The newest entry of an audit log, which members report to each other.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{digest_type, tagged_hash};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const AUDIT_TAG: &str = "igra.dev 2026 audit entry v1";

digest_type!(
    /// The hash of an audit entry in its stored form.
    AuditHash
);

/// The newest entry of an audit log. An empty log has number 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct AuditHead {
    /// The number of the entry, counted from 1.
    pub number: u64,
    /// The hash of that entry. It covers the whole log, because each entry contains the hash of the one before.
    pub hash: AuditHash,
}

impl AuditHash {
    /// The hash of an entry in its stored form.
    pub fn of(value: &[u8]) -> Self {
        Self::from_bytes(tagged_hash(AUDIT_TAG, value))
    }
}

impl AuditHead {
    pub const EMPTY: Self = Self { number: 0, hash: AuditHash::from_bytes([0; 32]) };
}

impl Default for AuditHead {
    fn default() -> Self {
        Self::EMPTY
    }
}
