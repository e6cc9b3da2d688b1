//! The audit log of a member.

use derive_new::new;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, value::RawValue};

use crate::values::is_default;

/// The query of `GET /v1/audit`.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct AuditQuery {
    /// The `next` of the page before
    #[serde(default, skip_serializing_if = "is_default")]
    pub after: u64,
    /// Only entries from this time on, in seconds since 1970
    #[new(default)]
    pub since: Option<u64>,
    /// Only entries about the event with this key
    #[new(default)]
    pub event: Option<String>,
    /// With `event`: those that earlier pages have shown as approved, between commas
    #[serde(default, skip_serializing_if = "is_default")]
    #[new(default)]
    pub proposals: String,
}

/// A part of this member's audit log.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct AuditPage {
    pub member: String,
    pub entries: Vec<AuditItem>,
    /// The `after` of the next page. A page may be empty although there is a next one.
    pub next: Option<u64>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct AuditItem {
    /// The entry as the copies of the log have it.
    #[schemars(with = "Value")]
    pub line: Box<RawValue>,
    /// The same for people.
    pub text: String,
}

/// The fields of an entry that say what it is about. `docs/reference/audit.md` has all of them.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct AuditHeader {
    /// Its number in the log.
    pub entry: u64,
    pub hash: String,
    /// In RFC 3339.
    pub time: Option<String>,
    pub fact: String,
    pub proposal: Option<String>,
}

impl AuditItem {
    pub fn head(&self) -> serde_json::Result<AuditHeader> {
        serde_json::from_str(self.line.get())
    }
}
