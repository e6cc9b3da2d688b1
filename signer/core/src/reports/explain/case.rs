//! An explanation, and the payment that it is about.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    prelude::*,
    reports::{group::GroupView, sessions::SessionView},
};

/// Why a payment is where it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Explanation {
    /// For programs. It stays the same when the wording of the text changes.
    pub reason: Reason,
    /// One sentence: the reason with its details, and what would move the payment.
    pub text: String,
}

/// The reason alone. The names are stable. The runbook says what to do about those that need somebody's work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// Its transaction is final.
    Paid,
    /// A final transaction makes it impossible to pay.
    Void,
    /// Its transaction is in the chain, but not final yet.
    WaitsForBlocks,
    /// The Kaspa node has its transaction, but no block has accepted it yet.
    Submitted,
    /// Its transaction is signed, but this member's Kaspa node has not taken it yet.
    NotSubmitted,
    /// Its transaction spends a coin that the Kaspa node does not show.
    CoinsMissing,
    /// It may have been paid while the Kaspa node showed nothing.
    MaybePaid,
    /// Too few members had approved it when its deadline passed.
    DeadlinePassed,
    /// An administrator asked that it is never paid.
    Cancelled,
    /// Members received different payments under its id.
    Contradicted,
    /// Too few approvers of the policy have signed the request.
    ApproversMissing,
    /// The policy does not allow it.
    Denied,
    /// The policy does not allow it now, but may allow it later.
    Held,
    /// It may have ended while this member was away.
    Disputed,
    /// The group has too little money.
    FundsMissing,
    /// The group has enough money, but cannot spend all of it yet.
    FundsUnderWay,
    /// The members cannot make a transaction for it.
    NoTransaction,
    /// A member that is needed is halted.
    Halted,
    /// A member that is needed has not had its owners' policy confirmed, or cannot read it.
    AwaitsPolicy,
    /// A member that is needed is in quarantine.
    Quarantined,
    /// A member that is needed waits for the coins of the group's predecessor.
    AwaitsPredecessor,
    /// The Kaspa node of a member that is needed is down or not synced.
    NodeDown,
    /// A member that is needed cannot be reached.
    MemberAway,
    /// A member that is needed has another policy.
    PolicyDiffers,
    /// A member that is needed has another configuration of the group.
    ConfigurationDiffers,
    /// A member that is needed refuses for a reason of its own.
    Refused,
    /// Members have not answered yet.
    WaitsForMembers,
    /// The signer does not answer, so this comes from its store.
    SignerDown,
    /// The group has moved to its successor, and pays nothing more.
    Moved,
}

/// One payment, and what a member knows about it.
pub(super) struct Case<'a> {
    pub event: &'a SessionView,
    pub group: &'a GroupView,
    /// None if only the store was read. Then it is not known which members can be reached.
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

/// For people, in the largest unit of which there are at least two.
pub(super) fn duration(seconds: u64) -> String {
    const UNITS: [(u64, &str); 3] = [(86_400, "days"), (3_600, "hours"), (60, "minutes")];
    let unit = UNITS.into_iter().find(|(length, _)| seconds >= 2 * length);
    unit.map_or_else(|| format!("{seconds} seconds"), |(length, name)| format!("{} {name}", seconds / length))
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
