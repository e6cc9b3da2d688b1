//! The history of a group: which requests have ended, on their way to a backup, a successor or a new database.
#![expect(clippy::too_many_arguments, reason = "a constructor has an argument for each field")]

use derive_new::new;
use igra_core::{ClosedEvent, Incomplete, PastEvent, SourceName};
use igra_group::GroupId;
use igra_tx::EventKey;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::is_default;

/// The query of `GET /v1/history`.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct HistoryQuery {
    /// The `next` of the page before
    pub after: Option<String>,
    /// 1 to 2 000, and 100 without it
    pub limit: Option<usize>,
    /// `true`: with the amount and the recipient of each payment
    #[serde(default, skip_serializing_if = "is_default")]
    pub amounts: bool,
}

/// A page of what ended in this group.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "History")]
#[non_exhaustive]
pub struct HistoryPage {
    pub group: GroupId,
    /// The DAA score up to which this signer knows everything that ended. None if it does not know everything.
    pub through: Option<u64>,
    /// Why it does not know everything.
    pub incomplete: Option<Incomplete>,
    pub events: Vec<PastEvent>,
    /// The events that were cancelled or came to nothing, in the same range of keys.
    #[serde(default)]
    pub closed: Vec<ClosedEvent>,
    /// The names of all sources that the group has or had.
    #[serde(default)]
    pub sources: Vec<SourceName>,
    /// Whether the chain has accepted a migration to the successor.
    #[serde(default)]
    pub moved: bool,
    pub next: Option<EventKey>,
}

/// The body of `POST /v1/predecessor/history`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct HistoryUpload {
    #[new(default)]
    pub events: Vec<PastEvent>,
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub closed: Vec<ClosedEvent>,
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub sources: Vec<String>,
    /// Whether this group has moved to its successor. The member then pays nothing more.
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub moved: bool,
    pub reason: String,
}

/// The body of `POST /v1/predecessor/known`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct HistoryComplete {
    /// The group whose history it is. Without it, the predecessor.
    pub group: Option<GroupId>,
    pub through: u64,
    pub reason: String,
}

/// The body of `POST /v1/requests/import`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct RequestImport {
    /// Each request as an audit entry stores it, in hex.
    pub requests: Vec<String>,
}

/// The response to an import.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Imported")]
#[non_exhaustive]
pub struct ImportReceipt {
    /// The number of requests that were stored. One whose source and id do not give its key is left out.
    pub imported: usize,
}

impl HistoryQuery {
    /// The most events in a page.
    pub const LARGEST_PAGE: usize = 2_000;
}
