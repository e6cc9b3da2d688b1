//! The messages with which members exchange the payment history of a range of DAA scores.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::Sompi;
use igra_tx::{EventKey, ProposalKind, Script, TransactionId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::SourceName;

/// Maximum number of requests in one [`History`]. Further requests follow on later pages.
pub const MAX_HISTORY_EVENTS: usize = 500;
/// A query for the requests that were paid or voided during a gap in the sender's chain data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AskHistory {
    /// The beginning of the interval, as a DAA score. Both ends are included.
    pub from: u64,
    pub to: u64,
    /// The event key after which the page begins. None for the first page.
    pub after: Option<EventKey>,
}

/// A page of the requests that were paid or voided in an interval. A member sends it only if it knows the whole
/// interval.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct History {
    pub asked: AskHistory,
    /// The last event key that the page covers. None if it is the last page.
    pub upto: Option<EventKey>,
    /// The group moves to its successor, as far as the sender knows.
    pub moved: bool,
    /// The paid and voided requests, in ascending order of event keys.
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
pub struct PaidHistory {
    /// The paid and voided requests.
    pub page: History,
    /// The payments of some of those requests.
    pub payments: Vec<PastPayment>,
}

/// A page of history whose interval may contain a mark.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct MarkedHistory {
    pub history: PaidHistory,
    /// The DAA score of the last mark that the sender has seen, or the end of its own last gap if that is later.
    pub last_mark: u64,
}

/// A final payment, as far as spending limits need it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct PastPayment {
    pub event: EventKey,
    pub amount: Sompi,
    pub recipient: Script,
    /// The request's source. Empty if the sender does not know it.
    pub source: SourceName,
}
