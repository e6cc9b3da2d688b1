//! The kinds of transactions that a group makes.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most events that one proposal pays.
pub const MAX_PAYMENTS: usize = 64;

/// The purpose of a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ProposalKind {
    /// Output i pays event i.
    Pay,
    /// Pays only the group, so that the events can never be paid.
    Void,
    /// Combines many coins of the group into one. This kind and those below name no event.
    Consolidate,
    /// Moves coins of the group under tags.
    Sweep,
    /// Moves coins to the group that the policy names as this one's successor.
    Migrate,
}

impl ProposalKind {
    /// Every kind, in the order of their numbers in payloads.
    pub const ALL: [Self; 5] = [Self::Pay, Self::Void, Self::Consolidate, Self::Sweep, Self::Migrate];

    /// Whether a proposal of this kind is for events; the others are internal to the group.
    pub fn names_events(self) -> bool {
        match self {
            Self::Pay | Self::Void => true,
            Self::Consolidate | Self::Sweep | Self::Migrate => false,
        }
    }
}
