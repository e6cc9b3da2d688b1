//! An event of a history that an administrator hands over.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::messages::EndedEvent;

/// An event that has ended, as a history file has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PastEvent {
    /// How it ended. With the DAA score 0 that is only disputed.
    #[serde(flatten)]
    pub ended: EndedEvent,
    /// The address that was paid, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipient: Option<String>,
    /// The amount that was paid, if it is known. With both, the payment counts in the volumes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount_sompi: Option<String>,
}

impl From<EndedEvent> for PastEvent {
    fn from(ended: EndedEvent) -> Self {
        Self { ended, recipient: None, amount_sompi: None }
    }
}
