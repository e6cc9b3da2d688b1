//! The reasons why a member cannot take part in payments.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The reasons why a member cannot take part in payments, in the order in which they must be repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Trouble {
    /// It cannot be reached.
    Away,
    /// It is halted.
    Halted,
    /// It has owners, and nobody has confirmed their policy there, or it cannot read that policy.
    AwaitsPolicy,
    /// It is in quarantine.
    Quarantined,
    /// It waits for the coins of the group's predecessor.
    AwaitsPredecessor,
    /// It has another configuration of the group, so its approvals do not count together with this member's.
    OtherConfiguration,
    /// Its Kaspa node is down or not synced.
    NodeDown,
    /// Its disk is nearly full, so it takes no new events.
    DiskNearlyFull,
    /// It has started, and waits for a hello from enough others or for the first answers of its node.
    Starting,
    /// It does not know what the group has paid, so it holds every request.
    LacksHistory,
    /// It gives a reason that only a later version knows.
    Other,
}
