//! The types that transfer a group's payment history to a backup, a successor or a new database.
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
    /// The `next` value of the previous page
    pub after: Option<String>,
    /// The page size, from 1 to 2 000. The default is 100
    #[schemars(range(min = 1, max = HistoryQuery::LARGEST_PAGE))]
    pub limit: Option<usize>,
    /// If `true`, include the amount and the recipient of each payment
    #[serde(default, skip_serializing_if = "is_default")]
    pub amounts: bool,
    /// The `cursor` from the first page of an earlier export. The pages may then omit requests that have not changed
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub since: Option<String>,
}

/// A page of the group's payment history.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "History")]
#[non_exhaustive]
pub struct HistoryPage {
    /// The group whose payment history this is.
    pub group: GroupId,
    /// The DAA score up to which this signer's payment history is complete. Null if the history is incomplete.
    pub through: Option<u64>,
    /// Why the payment history is incomplete.
    pub incomplete: Option<Incomplete>,
    /// The payment requests that were paid or voided.
    pub events: Vec<PastEvent>,
    /// The payment requests that were cancelled, denied or expired, in the same range of event keys.
    #[serde(default)]
    pub closed: Vec<ClosedEvent>,
    /// The names of all current and former sources of the group.
    #[serde(default)]
    pub sources: Vec<SourceName>,
    /// Whether the chain has accepted a migration to the successor.
    #[serde(default)]
    pub moved: bool,
    /// The value of `after` for the next page. Null on the last page.
    pub next: Option<EventKey>,
    /// The value of `since` for a later export from this member. After a restart or 100 000 changes, the member ignores
    /// the cursor and returns the whole history.
    #[serde(default)]
    #[new(default)]
    pub cursor: Option<String>,
}

/// The body of `POST /v1/predecessor/history`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct HistoryUpload {
    /// The paid and voided requests of one page of `GET /v1/history`. The member will not pay them.
    #[new(default)]
    pub events: Vec<PastEvent>,
    /// The cancelled, denied and expired requests of that page. The member will not pay them either.
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub closed: Vec<ClosedEvent>,
    /// The names of all current and former sources in that payment history.
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub sources: Vec<String>,
    /// Whether this group has moved to its successor. If true, the member makes no more payments.
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub moved: bool,
    /// Why the command is given: 1 to 500 bytes without control characters. The signer keeps it permanently.
    pub reason: String,
}

/// The body of `POST /v1/predecessor/known`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct HistoryComplete {
    /// The group to which the payment history belongs. The default is the predecessor.
    pub group: Option<GroupId>,
    /// The DAA score up to which the imported payment history is complete.
    pub through: u64,
    /// Why the command is given: 1 to 500 bytes without control characters. The signer keeps it permanently.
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
    /// The number of requests that were stored. A request is skipped if its source and id do not match its event key.
    pub imported: usize,
}

impl HistoryQuery {
    /// The most payment requests in a page.
    pub const LARGEST_PAGE: usize = 2_000;
}
