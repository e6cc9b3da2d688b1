//! A ruling is one person's signed yes to a held payment, or a guardian's stop. Anybody may carry it to a member.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Approver, Digest, GroupId, PublicKey, tagged_hash};
use igra_tx::{EventKey, PayloadHash};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::time::UnixSeconds;

const RULING_TAG: &str = "igra.dev 2026 ruling v1";
/// Maximum number of stops that a member keeps of one guardian, besides one freeze.
pub const MAX_STOPS: usize = 256;
/// The longest reason of a stop.
pub const MAX_REASON_BYTES: usize = 256;

/// What a person says, with the signature.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Ruling {
    /// The person's key, as the policy has it under `approvers`.
    pub public_key: String,
    /// The yes or the stop.
    pub says: Says,
    /// The signature of [`Says::hash`], in hex.
    #[serde(with = "hex")]
    #[schemars(with = "String")]
    pub signature: [u8; 64],
}

/// The content of a ruling. The order of the variants is signed, so a new one goes last.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub enum Says {
    /// This payment may be made.
    Yes {
        /// The held event.
        event: EventKey,
        /// The hash of all that it asks for.
        payload: PayloadHash,
    },
    /// Nothing may be signed for this event, or for any payment and any move, until a policy lifts the stop.
    Stop {
        /// When the guardian signed. It gives each stop its own hash, and decides nothing.
        time: UnixSeconds,
        /// For people: from 1 to 256 bytes, without control characters.
        reason: String,
        /// The payment that is refused. Without it, the group is frozen.
        event: Option<EventKey>,
    },
}

impl Says {
    /// The hash that a person signs. A policy lifts a stop by it.
    pub fn hash(&self, group: GroupId) -> Digest {
        Digest(tagged_hash(RULING_TAG, &borsh::to_vec(&(group, self)).expect("a vector takes all bytes")))
    }

    /// The event that it is about. None for a freeze.
    pub fn event(&self) -> Option<EventKey> {
        match self {
            Self::Yes { event, .. } => Some(*event),
            Self::Stop { event, .. } => *event,
        }
    }

    /// The reason, if it is a stop.
    pub fn reason(&self) -> Option<&str> {
        match self {
            Self::Yes { .. } => None,
            Self::Stop { reason, .. } => Some(reason),
        }
    }

    /// Whether it refuses a payment or freezes the group.
    pub fn is_stop(&self) -> bool {
        self.reason().is_some()
    }

    /// Whether members take its reason.
    pub fn is_well_formed(&self) -> bool {
        self.reason().is_none_or(|reason| {
            (1..=MAX_REASON_BYTES).contains(&reason.len()) && !reason.chars().any(char::is_control)
        })
    }
}

/// What the person has done, for example `frozen the group: laptop stolen`.
impl std::fmt::Display for Says {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Yes { event, .. } => write!(f, "said yes to {event}"),
            Self::Stop { reason, event: Some(event), .. } => write!(f, "refused {event}: {reason}"),
            Self::Stop { reason, event: None, .. } => write!(f, "frozen the group: {reason}"),
        }
    }
}

impl Ruling {
    /// Whether its texts are within their bounds.
    pub(crate) fn may_be_valid(&self) -> bool {
        self.public_key.len() == 64 && self.says.is_well_formed()
    }

    /// Whether this person signed it for this group.
    pub fn is_signed_by(&self, person: &Approver, group: GroupId) -> bool {
        let verifies = |key: PublicKey| key.verifies(&self.says.hash(group).0, &self.signature);
        person.public_key == self.public_key && PublicKey::of(person).is_some_and(verifies)
    }
}
