//! The responses about approvals of held payments, and about guardians' vetoes and freezes.

use derive_new::new;
use igra_core::StopView;
use igra_group::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The answer to a ruling.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Taken")]
#[non_exhaustive]
pub struct RulingReceipt {
    /// The hash of what it says. A policy lifts a stop by it.
    pub hash: Digest,
    /// False if this member had it already.
    #[serde(rename = "new")]
    pub is_new: bool,
    /// For a stop that was just signed: the response of `GET /v1/rulings`, so that its guardian needs no token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shown: Option<Stops>,
}

/// The stops that are in force at this member.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct Stops {
    /// The name of this member.
    pub member: String,
    pub stops: Vec<StopView>,
    /// The members' own signed messages that carried these stops, in hex. They prove which member has which.
    pub messages: Vec<String>,
}
