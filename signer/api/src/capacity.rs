//! How close a member is to the limits that follow from its memory.

use derive_new::new;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How much of this member's memory the wallet and the open requests take.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Capacity {
    /// The UTXOs of the group and its predecessor, including dust. Above the limit, the member approves nothing, and
    /// `used` is the limit plus one. Null until the member has read them.
    pub utxos: Option<Usage>,
    /// The estimated memory of open requests and of transactions that are not final, including deposits. From three
    /// quarters of the limit, the member pauses consolidations, sweeps and migrations. At the limit, it accepts no new
    /// requests. Null if the member has no memory limit.
    pub request_memory_bytes: Option<Usage>,
}

/// A quantity and its limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct Usage {
    /// The current quantity.
    pub used: usize,
    /// The limit, which follows from the member's memory limit.
    pub limit: usize,
}
