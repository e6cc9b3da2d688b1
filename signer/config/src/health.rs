//! The names in a signer's `/health` that the operator reads. Operators of other versions read them too, so they must not
//! change.

/// The check of the Kaspa node.
pub const KASPA_NODE: &str = "kaspa-node";
/// A detail of that check: the group's coins.
pub const BALANCE: &str = "balanceSompi";
/// A detail of that check: the age of the last block.
pub const LAG: &str = "lagSeconds";
/// The check of the connections to other members.
pub const GOSSIP: &str = "gossip";
/// A detail of that check: the members that are connected.
pub const REACHED: &str = "reached";
/// A detail of that check: the members that can approve payments.
pub const ABLE: &str = "able";
/// The check that warns while a new policy is refused.
pub const POLICY: &str = "policy";
/// A detail of that check: the hash of the file in force.
pub const POLICY_HASH: &str = "hash";
/// The check that fails while the signer is halted.
pub const ALARM: &str = "alarm";
/// The check that fails while the signer is in quarantine.
pub const QUARANTINE: &str = "quarantine";
/// The check that warns while the signer waits for another group's coins.
pub const PREDECESSOR: &str = "predecessor";
/// The beginning of a warning about the tokens.
pub const TOKENS_REFUSED: &str = "the new tokens are refused, and the last good ones are in force";
