//! An approver's signed approval of a held payment, or a guardian's veto or freeze. Anybody may submit one to a member.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Approver, Digest, GroupId, PublicKey, tagged_hash};
use igra_tx::{EventKey, PayloadHash};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::time::UnixSeconds;

const RULING_TAG: &str = "igra.dev 2026 ruling v1";
/// Maximum number of vetoes and freezes that a member stores for one guardian, besides one more freeze.
pub const MAX_STOPS: usize = 256;
/// Maximum length of the reason of a veto or freeze.
pub const MAX_REASON_BYTES: usize = 256;

/// A signed approval, veto or freeze.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Ruling {
    /// The public key of the approver or guardian, as the policy lists it under `approvers`.
    pub public_key: String,
    /// The approval, veto or freeze that was signed.
    pub says: Says,
    /// The signature over the hash of the approval, veto or freeze, in hex.
    // See `Says::hash`.
    #[serde(with = "hex")]
    #[schemars(with = "String")]
    pub signature: [u8; 64],
}

/// The content of an approval, veto or freeze.
// The order of the variants is signed, so a new one goes last.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub enum Says {
    /// An approval: this payment may be made.
    Yes {
        /// The event key of the held payment.
        event: EventKey,
        /// The hash of the request's content.
        payload: PayloadHash,
    },
    /// A veto or a freeze. Until a policy lifts it, nothing may be signed for this payment (veto), or for any payment
    /// or move (freeze).
    Stop {
        /// When the guardian signed. It only serves to give each veto or freeze its own hash.
        time: UnixSeconds,
        /// A human-readable reason of 1 to 256 bytes, without control characters.
        reason: String,
        /// The event key of the vetoed payment. Without it, the whole group is frozen.
        event: Option<EventKey>,
    },
}

impl Says {
    /// The hash that the approver or guardian signs. A policy lifts a veto or freeze by listing this hash.
    pub fn hash(&self, group: GroupId) -> Digest {
        Digest(tagged_hash(RULING_TAG, &borsh::to_vec(&(group, self)).expect("a vector takes all bytes")))
    }

    /// The approved or vetoed request. None for a freeze.
    pub fn event(&self) -> Option<EventKey> {
        match self {
            Self::Yes { event, .. } => Some(*event),
            Self::Stop { event, .. } => *event,
        }
    }

    /// The reason of a veto or freeze. None for an approval.
    pub fn reason(&self) -> Option<&str> {
        match self {
            Self::Yes { .. } => None,
            Self::Stop { reason, .. } => Some(reason),
        }
    }

    /// Whether this is a veto or a freeze.
    pub fn is_stop(&self) -> bool {
        self.reason().is_some()
    }

    /// Whether the reason, if there is one, has a valid length and no control characters.
    pub fn is_well_formed(&self) -> bool {
        self.reason().is_none_or(|reason| {
            (1..=MAX_REASON_BYTES).contains(&reason.len()) && !reason.chars().any(char::is_control)
        })
    }
}

/// Describes the approval, veto or freeze, for example `frozen the group: laptop stolen`.
impl std::fmt::Display for Says {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Yes { event, .. } => write!(f, "approved {event}"),
            Self::Stop { reason, event: Some(event), .. } => write!(f, "vetoed {event}: {reason}"),
            Self::Stop { reason, event: None, .. } => write!(f, "frozen the group: {reason}"),
        }
    }
}

impl Ruling {
    /// Whether the public key and the reason are well formed. The signature is not verified.
    pub(crate) fn is_well_formed(&self) -> bool {
        self.public_key.len() == 64 && self.says.is_well_formed()
    }

    /// Whether this approver or guardian signed the approval, veto or freeze for this group.
    pub fn is_signed_by(&self, person: &Approver, group: GroupId) -> bool {
        let verifies = |key: PublicKey| key.verifies(&self.says.hash(group).0, &self.signature);
        person.public_key == self.public_key && PublicKey::of(person).is_some_and(verifies)
    }
}
