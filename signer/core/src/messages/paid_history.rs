//! The page of history that also says what was paid, so that a member with a new store keeps to the spending limits.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::Sompi;
use igra_tx::{EventKey, Script};

use super::body::History;
use crate::values::SourceName;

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
