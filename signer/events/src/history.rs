//! The lines of a history file, which tells a member with a new volume what its group or the predecessor has paid.

use igra_core::{ClosedEvent, PastEvent};
use igra_group::GroupId;
use serde::{Deserialize, Serialize};

/// One line of JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", untagged)]
pub enum Line {
    /// The first line.
    First {
        /// The group that paid.
        history_of: GroupId,
        /// The names under which the events may have been paid.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sources: Vec<String>,
        /// Whether the group has moved to its successor.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        moved: bool,
    },
    /// An event that was paid or voided.
    Event(PastEvent),
    /// An event that was cancelled or came to nothing.
    Closed(ClosedEvent),
    /// The last line, which only a whole file has.
    Last {
        /// If the history is complete, the DAA score up to which it is.
        through: Option<u64>,
        /// The number of lines [`Line::Event`].
        events: u64,
        /// The number of lines [`Line::Closed`].
        #[serde(default)]
        closed: u64,
    },
}
