//! The responses about approvals of held payments, and about guardians' vetoes and freezes.

use derive_new::new;
use igra_core::{Ruling, StopView};
use igra_group::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The response to an approval, veto or freeze.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Taken")]
#[non_exhaustive]
pub struct RulingReceipt {
    /// The hash that was signed. A policy lifts a veto or freeze by listing this hash.
    pub hash: Digest,
    /// False if this member already had this approval, veto or freeze.
    #[serde(rename = "new")]
    pub is_new: bool,
    /// For a recently signed veto or freeze: the response of `GET /v1/rulings`, so that the guardian needs no token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shown: Option<Stops>,
}

/// Signed approvals or vetoes.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Rulings {
    /// At most 256.
    #[schemars(length(max = Rulings::MOST))]
    pub rulings: Vec<Ruling>,
}

impl Rulings {
    /// The most approvals or vetoes of one request.
    pub const MOST: usize = 256;
}

/// The response to many approvals or vetoes.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct RulingReceipts {
    /// For each in order: null if this member has it now, and otherwise why not.
    pub refusals: Vec<Option<String>>,
}

/// The vetoes and freezes that are in force at this member.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct Stops {
    /// The name of this member.
    pub member: String,
    /// The vetoes and freezes.
    pub stops: Vec<StopView>,
    /// The members' signed messages that carried these vetoes and freezes, in hex. They prove which members have each one.
    pub messages: Vec<String>,
}
