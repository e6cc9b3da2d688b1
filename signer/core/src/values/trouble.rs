//! The reasons why a member cannot take part in payments.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The reasons why a member cannot take part in payments, in the order in which they must be fixed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Trouble {
    /// The member cannot be reached.
    Away,
    /// The member is halted.
    Halted,
    /// The member has owners, and either nobody has confirmed their policy there, or the member cannot read
    /// that policy.
    AwaitsPolicy,
    /// The member is in quarantine.
    Quarantined,
    /// The member is waiting for the funds of the group's predecessor.
    AwaitsPredecessor,
    /// The member's release is too old to work in one group with this member's.
    TooOld,
    /// The member has a different group configuration, so its approvals do not count together with this member's.
    OtherConfiguration,
    /// The member's Kaspa node is down, stalled or not synced.
    NodeDown,
    /// The member's disk is nearly full, so it accepts no new payment requests.
    DiskNearlyFull,
    /// The member has just started, and is waiting for the handshake with enough other members or for the first
    /// responses from its Kaspa node.
    Starting,
    /// The member lacks the group's payment history, so it holds every request.
    LacksHistory,
    /// The member reports a reason that only a later version knows.
    Other,
}
