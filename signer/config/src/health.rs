//! The names in a signer's `/health` that the operator reads. Operators of other versions read them too, so they must not
//! change.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The only check while a starting signer waits for Vault to unwrap its keys. It fails.
pub const KEYS: &str = "keys";
/// The check of the Kaspa node.
pub const KASPA_NODE: &str = "kaspa-node";
/// A detail of [`KASPA_NODE`]: the group's balance.
pub const BALANCE: &str = "balanceSompi";
/// A detail of [`KASPA_NODE`]: the age of the last block.
pub const LAG: &str = "lagSeconds";
/// The check of the connections to other members.
pub const GOSSIP: &str = "gossip";
/// A detail of [`GOSSIP`]: the members that are connected.
pub const REACHED: &str = "reached";
/// A detail of [`GOSSIP`]: the members that can approve payments.
pub const ABLE: &str = "able";
/// The check that warns while a new policy is refused.
pub const POLICY: &str = "policy";
/// A detail of [`POLICY`]: the hash of the file in force.
pub const POLICY_HASH: &str = "hash";
/// The check that fails while the signer is halted.
pub const ALARM: &str = "alarm";
/// The check that fails while the signer is in quarantine.
pub const QUARANTINE: &str = "quarantine";
/// A detail of [`ALARM`] and [`QUARANTINE`]: the [`Remedy`], or null.
pub const REMEDY: &str = "remedy";
/// A detail of the check `successor`: whether the group has moved, and so makes no more payments.
pub const MOVED: &str = "moved";
/// The check that warns while the signer waits for the predecessor's funds.
pub const PREDECESSOR: &str = "predecessor";
/// The check that appears, and warns, while the signer holds every request because it lacks the payment history.
pub const HISTORY: &str = "history";
/// The check that is there if the signer has owners, and fails while it cannot rely on their policy.
pub const OWNERS: &str = "owners";
/// A detail of [`OWNERS`]: the end of the newest policy's timelock, in seconds since 1970.
pub const DELAYED_UNTIL: &str = "delayedUntil";
/// The check that is there, and warns, while a guardian has frozen the group.
pub const FROZEN: &str = "frozen";
/// The check that is there if the group has a reserve. It never fails. Its details are the API's `ReserveStatus`.
pub const RESERVE: &str = "reserve";
/// The check that is there if Vault is configured, and warns if the signer has started with a key that is not wrapped.
pub const VAULT: &str = "vault";
/// The beginning of a warning about the tokens.
pub const TOKENS_REFUSED: &str = "the new tokens are refused, and the last good ones are in force";
/// A part of the message of [`KASPA_NODE`] while the signer catches up. A colon and a [`ChainRead`] may follow.
pub const BEING_READ: &str = "the chain it knows is being read";

/// The command that a halt or a quarantine waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Remedy {
    /// `igra recover` has halted the member, and has not finished.
    Recover,
    /// Another command has halted the member, and ends that halt by itself.
    FinishCommand,
    /// The database is a copy, which an administrator must let rejoin the group.
    Rejoin,
}

/// How much a signer that catches up has read of the chain. It is shown as `42.5%`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ChainRead {
    thousandths: u16,
}

impl ChainRead {
    /// The share of `done` in `all`. It stays below 100%, because a signer that has read everything does not show it.
    pub fn of(done: u64, all: u64) -> Self {
        Self { thousandths: (done.saturating_mul(1_000) / all.max(1)).min(999) as u16 }
    }

    /// Parses the progress from a check's message, or from a member's line of a group's status.
    pub fn in_message(message: &str) -> Option<Self> {
        let (_, rest) = message.split_once(BEING_READ)?;
        let (percent, _) = rest.strip_prefix(": ")?.split_once('%')?;
        let (whole, tenths) = percent.split_once('.')?;
        let (whole, tenths): (u8, u8) = (whole.parse().ok()?, tenths.parse().ok()?);
        Some(Self::of(u64::from(whole) * 10 + u64::from(tenths), 1_000))
    }

    /// In whole percent, rounded down.
    pub fn percent(self) -> u16 {
        self.thousandths / 10
    }
}

impl fmt::Display for ChainRead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}%", self.percent(), self.thousandths % 10)
    }
}
