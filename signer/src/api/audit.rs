//! The route that shows the audit log, so that a reader needs no access to the signer's disk and keys.

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
    http::StatusCode,
};
use igra_core::UnixSeconds;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{
    api::{Api, auth::MayRead, error::ApiError, handlers::event_key},
    audit::{Found, Line, Search, in_words},
};

/// The query of `GET /v1/audit`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AuditQuery {
    #[serde(default)]
    after: u64,
    since: Option<u64>,
    event: Option<String>,
    #[serde(default)]
    proposals: String,
}

/// A part of this member's audit log.
#[derive(Debug, Serialize, JsonSchema)]
pub struct AuditPage {
    member: String,
    entries: Vec<AuditItem>,
    /// The `after` of the next page. A page may be empty although there is a next one.
    next: Option<u64>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct AuditItem {
    /// The entry as the copies of the log have it.
    line: Value,
    /// The same for people.
    text: String,
}

pub async fn list(
    _: MayRead,
    State(api): State<Api>,
    query: Result<Query<AuditQuery>, QueryRejection>,
) -> Result<Json<AuditPage>, ApiError> {
    let Query(AuditQuery { after, since, event, proposals }) = query.map_err(|_| {
        let message = "the query may have after=NUMBER, since=SECONDS, event=KEY and proposals=ID,ID";
        ApiError::new(StatusCode::BAD_REQUEST, "malformed_request", message)
    })?;
    let event = event.map(|key| event_key(&key, "event")).transpose()?;
    let proposals =
        proposals.split_terminator(',').map(str::parse).collect::<Result<_, _>>().map_err(|_| {
            ApiError::bad_request(
                "malformed_request",
                "proposals",
                "the id of a proposal has 64 digits of hex",
            )
        })?;
    let found = api.handle.audit(Search { after, since: since.map(UnixSeconds), event, proposals }).await?;
    let Found { entries, next } =
        found.map_err(|why| ApiError::new(StatusCode::CONFLICT, "audit_unreadable", why))?;
    let names: Vec<String> =
        api.handle.group().await?.members.into_iter().map(|member| member.name).collect();
    let item = |(place, value): (u64, Vec<u8>)| AuditItem {
        line: json!(Line::of(place, &value)),
        text: in_words(place, &value, &names),
    };
    let entries = entries.into_iter().map(item).collect();
    Ok(Json(AuditPage { member: api.identity.member.clone(), entries, next }))
}
