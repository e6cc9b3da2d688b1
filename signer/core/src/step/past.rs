//! A payment request in a history file that an administrator imports.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{messages::EndedEvent, values::Stop};

/// A paid or voided payment request, as it appears in a history file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PastEvent {
    /// How the request ended. A DAA score of 0 means that the outcome is disputed.
    #[serde(flatten)]
    pub ended: EndedEvent,
    /// The address that was paid, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipient: Option<String>,
    /// The amount that was paid, if it is known. If both recipient and amount are known, the payment counts towards the
    /// spending limits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount_sompi: Option<String>,
    /// The cancels and vetoes of a void request. It is missing if they are unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stops: Option<Vec<Stop>>,
}

impl From<EndedEvent> for PastEvent {
    fn from(ended: EndedEvent) -> Self {
        Self { ended, recipient: None, amount_sompi: None, stops: None }
    }
}
