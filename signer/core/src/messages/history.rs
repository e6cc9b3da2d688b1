//! The messages with which members tell each other what ended in a part of the chain.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::Sompi;
use igra_tx::{EventKey, ProposalKind, Script, TransactionId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::SourceName;

/// Maximum number of events in one [`History`]. The others follow page by page.
pub const MAX_HISTORY_EVENTS: usize = 500;
/// Asks which events ended in an interval of the chain that the sender's node did not show.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AskHistory {
    /// The beginning of the interval, as a DAA score. Both ends are included.
    pub from: u64,
    /// The end of the interval.
    pub to: u64,
    /// Only events after this one are asked for. None for the first page.
    pub after: Option<EventKey>,
}

/// A page of the events that ended in an interval of the chain. A member answers only if its node showed the whole
/// interval.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct History {
    /// The question that this answers.
    pub asked: AskHistory,
    /// The page covers the events up to this one. None if it is the last page.
    pub upto: Option<EventKey>,
    /// The group moves to its successor, as far as the sender knows.
    pub moved: bool,
    /// In ascending order of events.
    pub ended: Vec<EndedEvent>,
}

/// A payment request that was paid or voided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EndedEvent {
    /// The request's event key.
    pub event: EventKey,
    /// The transaction that paid or voided the request.
    pub transaction: TransactionId,
    /// Whether the request was paid or voided.
    pub kind: ProposalKind,
    /// The DAA score of the block that accepted the transaction.
    pub daa_score: u64,
}

/// A page of history with the payments that a spending limit may still count.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[non_exhaustive]
pub struct PaidHistory {
    /// The events that ended.
    pub page: History,
    /// The payments of some of those events.
    pub payments: Vec<PastPayment>,
}

/// A final payment, as far as spending limits need it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[non_exhaustive]
pub struct PastPayment {
    /// The paid request.
    pub event: EventKey,
    /// The amount that the recipient got.
    pub amount: Sompi,
    /// The script of the recipient's address.
    pub recipient: Script,
    /// The request's source. Empty if the sender does not know it.
    pub source: SourceName,
}
