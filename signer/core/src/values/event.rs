//! A payment request, which the code calls an event, with its evidence and its states.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::tagged_hash;
use igra_tx::{EventKey, PayloadHash, Payment};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::time::UnixSeconds;

const EVIDENCE_TAG: &str = "igra.dev 2026 evidence v1";
/// Maximum size of evidence. A signed message must have room for it.
pub const MAX_EVIDENCE_BYTES: usize = 32 * 1024;

/// The name of a source, as the policy lists it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(transparent)]
pub struct SourceName(pub String);

/// The signed bytes that prove a request. Each member's verifier checks them, and the core reads only names from them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct Evidence {
    /// The source whose verifier can read the bytes.
    pub source: SourceName,
    /// The proof itself. For a signed request it is the request as the client sent it.
    pub bytes: Vec<u8>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum EvidenceFault {
    /// The bytes prove nothing under any policy.
    Malformed,
    /// The present policy does not accept the evidence: an approver was removed, for example.
    RefusedByPolicy,
}

/// A payment request that this signer has verified. A running signer gets one only inside an `igra_events::ProvenEvent`
/// (decision 29).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct VerifiedEvent {
    /// The recipient, the amount and the event key.
    pub payment: Payment,
    /// The request's source, whose rules in the policy apply.
    pub source: SourceName,
    /// The latest time for a first approval. Without one, the policy's deadline counts from the request's arrival.
    pub deadline: Option<UnixSeconds>,
    /// A note for people: the client's, or the verifier's for a bridge's message.
    pub memo: String,
    /// The evidence, with which the other members verify the request themselves.
    pub evidence: Evidence,
}

/// The state of a payment request, according to this member's database and Kaspa node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum SessionState {
    /// This signer has verified the request, and has not approved a transaction for it yet.
    Verified,
    /// A rule does not allow the payment now, or the request may already have been paid (`history_missing`).
    Held,
    /// A rule forbids the payment.
    Denied,
    /// The deadline passed before this signer approved anything.
    Expired,
    /// This signer has approved a transaction for the request, and so has committed to signing it.
    Approved,
    /// This signer has sent its partial signature.
    Signed,
    /// Enough partial signatures were combined into a valid transaction.
    Assembled,
    /// The transaction was submitted to this member's Kaspa node.
    Submitted,
    /// The transaction is in the chain, but could still be undone.
    Accepted,
    /// The transaction pays the request, and is deep enough to be reported to the application.
    Settled,
    /// A final transaction pays the request.
    Paid,
    /// A final transaction voids the request, so it can never be paid.
    Void,
}

/// The cancellation of a payment request.
#[derive(Clone, Debug, PartialEq, Eq)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Cancelled {
    /// The name of the administrator or approver who cancelled the request.
    pub by: String,
    /// When the request was cancelled, by this signer's clock.
    pub utc: UnixSeconds,
}

/// A payment request that was cancelled, or closed before any member approved it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ClosedEvent {
    /// The request's event key.
    pub event: EventKey,
    /// The hash of the requested payment.
    pub payload: PayloadHash,
    /// When the request was first seen. Its deadline may count from then.
    pub first_seen: UnixSeconds,
    /// The cancellation, if the request was cancelled.
    pub cancelled: Option<Cancelled>,
}

impl Evidence {
    /// The prefix of a bridge message's evidence. Nobody can repeat such a request under a new id.
    pub const OF_BRIDGE: &[u8] = b"bridge";

    pub(crate) fn is_of_bridge(&self) -> bool {
        self.bytes.starts_with(Self::OF_BRIDGE)
    }

    /// The client's own id, if this is a client's request. Such evidence begins with the byte 1, the source and the id.
    pub fn request_id(&self) -> Option<String> {
        let mut rest = self.bytes.strip_prefix(&[1])?;
        let (_source, id): (String, String) = BorshDeserialize::deserialize(&mut rest).ok()?;
        Some(id)
    }

    /// The approvers who signed a client's request. Their names follow its source, id, recipient, amount, deadline and
    /// memo.
    pub fn request_approvers(&self) -> Vec<String> {
        type Request = (String, String, String, u64, Option<u64>, String);
        type Approval = (String, [u8; 64]);
        let signed: Option<(Request, Vec<Approval>)> =
            self.bytes.strip_prefix(&[1]).and_then(|rest| borsh::from_slice(rest).ok());
        signed.into_iter().flat_map(|(_, approvals)| approvals).map(|(name, _)| name).collect()
    }
}

pub(crate) fn evidence_hash(evidence: &Evidence) -> [u8; 32] {
    tagged_hash(EVIDENCE_TAG, &borsh::to_vec(evidence).expect("a vector takes all bytes"))
}
