//! The route that shows the audit log, so that a reader needs no access to the signer's disk and keys.

use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
    http::StatusCode,
};
use igra_api::{AuditItem, AuditPage, AuditQuery, ErrorCode};
use igra_core::UnixSeconds;
use serde_json::{json, value::to_raw_value};

use crate::{
    api::{
        Api,
        error::ApiError,
        routes::{events::event_key, times},
    },
    audit::{Found, Line, Search, in_words},
    log::in_one_line,
    runtime::handle::on_reader_thread,
};

pub(crate) async fn list(
    State(api): State<Api>,
    query: Result<Query<AuditQuery>, QueryRejection>,
) -> Result<Json<AuditPage>, ApiError> {
    let Query(AuditQuery { after, since, event, proposals, .. }) = query.map_err(|_| {
        let message = "the query accepts only after=NUMBER, since=SECONDS, event=KEY and proposals=ID,ID";
        ApiError::malformed(message)
    })?;
    times::check_unit("since", since)?;
    let event = event.map(|key| event_key(&key, "event")).transpose()?;
    let bad_id = |_| ApiError::malformed("a proposal id must be 64 hex digits").with("field", "proposals");
    let proposals =
        proposals.split_terminator(',').map(str::parse).collect::<Result<_, _>>().map_err(bad_id)?;
    let search = Search { after, since: since.map(UnixSeconds), event, proposals };
    let store = api.handle.run(|signer, _| signer.store.reader()).await?;
    let found = on_reader_thread(move || search.page(&store)).await?;
    let Found { entries, next } = found.map_err(|error| {
        ApiError::new(StatusCode::CONFLICT, ErrorCode::AuditUnreadable, in_one_line(&error))
    })?;
    let names: Vec<String> =
        api.handle.group().await?.members.into_iter().map(|member| member.name).collect();
    let item = |(place, value): (u64, Vec<u8>)| {
        let line = to_raw_value(&json!(Line::of(place, &value))).expect("a JSON value can be written");
        AuditItem::new(line, in_words(place, &value, &names))
    };
    let entries = entries.into_iter().map(item).collect();
    Ok(Json(AuditPage::new(api.identity.member.clone(), entries, next)))
}
