//! An explanation, and the payment that it is about.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    prelude::*,
    reports::{group::GroupView, requests::SessionView},
};

/// Why a payment is in its current state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Explanation {
    /// A code for applications. It stays the same when the wording of `text` changes.
    pub reason: Reason,
    /// One sentence with the reason, its details, and what would let the payment continue.
    pub text: String,
}

/// The reason as a stable code. A required member is one without which too few members can approve the payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// The payment's transaction is final.
    Paid,
    /// A final transaction has voided the request, so it can never be paid.
    Void,
    /// The transaction is in the chain, but not final yet.
    WaitsForBlocks,
    /// The Kaspa node has the transaction, but no block has accepted it yet.
    Submitted,
    /// The transaction is signed, but this member's Kaspa node has not accepted it yet. The member keeps trying.
    NotSubmitted,
    /// The transaction spends a UTXO that the Kaspa node does not show.
    CoinsMissing,
    /// The request may have been paid during a gap in this member's chain data or payment history.
    MaybePaid,
    /// Too few members had approved the payment when its deadline passed.
    DeadlinePassed,
    /// An administrator, or an approver who signed the request, has cancelled it.
    Cancelled,
    /// Members received different payments with the same id, and too few members received the same one.
    Contradicted,
    /// Too few approvers of the policy have signed the request.
    ApproversMissing,
    /// The policy does not allow the payment.
    Denied,
    /// The policy does not allow the payment now, but may allow it later.
    Held,
    /// The request may have been paid or voided while this member was offline.
    Disputed,
    /// The group has insufficient funds.
    FundsMissing,
    /// The group has enough funds, but cannot spend all of them yet.
    FundsUnderWay,
    /// The members cannot build a single transaction that pays the amount.
    NoTransaction,
    /// A required member is halted.
    Halted,
    /// A required member cannot read the policy that the owners signed, or waits for an administrator to confirm that
    /// policy.
    AwaitsPolicy,
    /// A required member is in quarantine.
    Quarantined,
    /// A required member is waiting for the funds of the group's predecessor.
    AwaitsPredecessor,
    /// The Kaspa node of a required member is down, stalled or not synced.
    NodeDown,
    /// A required member cannot be reached.
    MemberAway,
    /// A required member has a different policy.
    PolicyDiffers,
    /// A required member has a different group configuration.
    ConfigurationDiffers,
    /// A required member refuses the payment for another reason.
    Refused,
    /// Other members have not responded yet. After a minute, the text names them.
    WaitsForMembers,
    /// The signer is not responding, so the explanation comes from its database.
    SignerDown,
    /// The group has moved its funds to a successor group. Send the request there.
    Moved,
}

/// The input of an explanation: one payment and the group, as a member sees them.
pub(super) struct PaymentContext<'a> {
    pub event: &'a SessionView,
    pub group: &'a GroupView,
    /// None if only the database was read, in which case the members' reachability is unknown.
    pub now: Option<UnixSeconds>,
}

impl Explanation {
    pub(super) fn new(reason: Reason, text: impl Into<String>) -> Self {
        Self { reason, text: text.into() }
    }
}

impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

pub(super) fn duration(seconds: u64) -> String {
    rounded_duration(seconds, ["days", "hours", "minutes", "seconds"])
}

/// `a`, `a and b`, `a, b and c`.
pub(super) fn list(texts: &[impl AsRef<str>], and: &str) -> String {
    let texts: Vec<&str> = texts.iter().map(AsRef::as_ref).collect();
    match texts.as_slice() {
        [] => String::new(),
        [one] => (*one).to_owned(),
        [first @ .., last] => format!("{} {and} {last}", first.join(", ")),
    }
}
