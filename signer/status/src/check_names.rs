//! The names of the checks of `/health`. Programs of other versions read them too, so they must not change.

pub const ALARM: &str = "alarm";
pub const AUDIT: &str = "audit";
pub const CERTIFICATE: &str = "certificate";
pub const CLOCK: &str = "clock";
pub const FOLDER: &str = "folder";
pub const FROZEN: &str = "frozen";
pub const GOSSIP: &str = "gossip";
pub const HISTORY: &str = "history";
pub const KASPA_NODE: &str = "kaspa-node";
pub const KEYS: &str = "keys";
pub const MEMORY: &str = "memory";
/// A signer has this check only if it has owners.
pub const OWNERS: &str = "owners";
pub const POLICY: &str = "policy";
pub const PREDECESSOR: &str = "predecessor";
pub const QUARANTINE: &str = "quarantine";
/// Its details are the API's `ReserveStatus`.
pub const RESERVE: &str = "reserve";
pub const STORAGE: &str = "storage";
pub const SUCCESSOR: &str = "successor";
pub const TOKENS: &str = "tokens";
pub const VAULT: &str = "vault";
pub const VAULT_LOGIN: &str = "vault-login";
