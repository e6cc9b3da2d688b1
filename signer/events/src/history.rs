//! The format of a history file, from which a member with a new database imports its group's or predecessor's payments.

use igra_core::{ClosedEvent, PastEvent};
use igra_group::GroupId;
use serde::{Deserialize, Serialize};

/// One line of JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", untagged)]
pub enum Line {
    First {
        /// The group that paid.
        history_of: GroupId,
        /// The names of the sources under which the requests may have been paid.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sources: Vec<String>,
        /// Whether the group has moved to its successor.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        moved: bool,
    },
    /// A payment request that was paid or voided.
    Event(PastEvent),
    /// A payment request that was cancelled, denied or expired.
    Closed(ClosedEvent),
    /// The last line, which a truncated file lacks.
    Last {
        /// The DAA score up to which the history is complete. `None` if it is incomplete.
        through: Option<u64>,
        /// The number of lines [`Line::Event`].
        events: u64,
        /// The number of lines [`Line::Closed`].
        #[serde(default)]
        closed: u64,
    },
}
