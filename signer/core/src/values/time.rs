//! The two clocks of the core, and its timeouts.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Monotonic time in milliseconds since some moment of this process; for timeouts only.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, BorshSerialize, BorshDeserialize)]
#[serde(transparent)]
pub struct Millis(pub u64);

/// Wall-clock time in seconds since 1970. It is only used for deadlines and the windows of spending limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(transparent)]
pub struct UnixSeconds(pub u64);

/// The two clocks at the moment of an input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Now {
    /// Never goes back while the process runs.
    pub monotonic: Millis,
    /// The time of the computer's clock, which may be wrong.
    pub utc: UnixSeconds,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    /// How long a request may wait in its first view, before the next member becomes the proposer.
    pub view_timeout: Millis,
    /// The longest time that a view lasts, even after many failed ones.
    pub view_timeout_cap: Millis,
    /// The delay between successive members' submissions of a signed transaction. The proposer submits first.
    pub rank_delay: Millis,
    /// How often peers exchange their lists of open requests and proposals.
    pub catch_up: Millis,
}

impl Millis {
    pub(crate) fn plus(self, wait: Self) -> Self {
        Self(self.0.saturating_add(wait.0))
    }
}

/// Formats a duration in the largest unit of which there are at least two. `units` names them, from days to seconds.
#[doc(hidden)]
pub fn rounded_duration(seconds: u64, units: [&str; 4]) -> String {
    let mut counts = [86_400, 3_600, 60].map(|length| seconds / length).into_iter().zip(units);
    let (count, unit) = counts.find(|(count, _)| *count >= 2).unwrap_or((seconds, units[3]));
    format!("{count} {unit}")
}
