//! The reasons why a member does not approve a proposal.

use igra_tx::{EventKey, Outpoint};
use strum::{IntoStaticStr, VariantNames};

/// Why a proposal was refused. The code is sent to peers, so names and order must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(schemars::JsonSchema, serde::Serialize, serde::Deserialize)]
#[derive(borsh::BorshSerialize, borsh::BorshDeserialize)]
#[serde(rename_all = "snake_case")]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum RefusalCode {
    /// The event was not proven to this signer, or not yet.
    UnknownEvent,
    /// The event has ended.
    Final,
    /// An accepted transaction names the event.
    Accepted,
    /// The event's deadline passed before this signer approved anything for it.
    Expired,
    /// The policy of this signer forbids it.
    Policy,
    /// A limit has no room for it now.
    Held,
    /// The form, the coins, the outputs, the fee or the mass of the transaction are not as they must be. The detail has
    /// the code.
    Check,
    /// An accepted transaction spends one of its coins.
    Spent,
    /// This signer approved another transaction for the event, and the chain could accept both.
    Anchor,
    /// This signer approved the same transaction for other events.
    SameTransaction,
    /// This signer's node does not answer, or is behind.
    NodeNotSynced,
    /// This signer is halted.
    Stopped,
    /// This signer sees no reason to void the event.
    NoVoidReason,
    /// This signer has just started. It still waits for the hello of other members, or for its node to show the wallet.
    Starting,
    /// This signer is in quarantine.
    Quarantined,
    /// The sweep does not bring its coins a tag that they lack.
    Tags,
    /// The group moves to its successor.
    Moved,
    /// This signer promised one of the coins to a transaction for other events a moment ago.
    Reserved,
    /// The coins of the group's predecessor have not all moved here.
    Predecessor,
}

/// Why a proposal is not approved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    pub code: RefusalCode,
    pub detail: String,
    pub outpoints: Vec<Outpoint>,
    /// The events that are the reason. Empty if the reason is the transaction.
    pub events: Vec<EventKey>,
}

impl RefusalCode {
    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl Refusal {
    pub(crate) fn new(code: RefusalCode, detail: impl ToString) -> Self {
        Self { code, detail: detail.to_string(), outpoints: Vec::new(), events: Vec::new() }
    }

    pub(crate) fn about(self, event: &EventKey) -> Self {
        Self { events: vec![*event], ..self }
    }
}
