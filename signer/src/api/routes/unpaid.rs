//! The route with which an administrator declares ids unpaid in the payment history that this signer lacks.

use axum::Json;
use igra_api::{GroupAnswer, UnpaidIds};
use igra_core::{Ignored, Input, SourceName};
use igra_events::{VerifyCode, limits::ID_BYTES};

use super::{
    admin_commands::{group_after_command, nothing_to_do, with_caller},
    authorized::Authorized,
};
use crate::api::error::ApiError;

/// Declares the ids unpaid. Repeating the command is not an error.
pub(crate) async fn declare(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<GroupAnswer>, ApiError> {
    let UnpaidIds { reason, source, ids, .. } = serde_json::from_slice(&body)
        .map_err(|error| ApiError::malformed(error.to_string()).with("field", "body"))?;
    let reason = with_caller(caller.as_deref(), &reason)?;
    if ids.is_empty() || !ids.iter().all(|id| is_id(id)) {
        let message = format!(
            "specify at least one id; each id must have 1 to {ID_BYTES} visible ASCII \
             characters and no spaces"
        );
        return Err(ApiError::bad_request(VerifyCode::InvalidId, "ids", message));
    }
    let known = api.handle.group().await?.known_sources;
    if let Some(source) = source.as_ref().filter(|source| known.iter().all(|name| name.0 != **source)) {
        let message =
            format!("the policy has no source {source:?}: correct the name, or add the source first");
        return Err(ApiError::bad_request(VerifyCode::UnknownSource, "source", message));
    }
    tracing::warn!(source, ids = ids.len(), reason, "an administrator says that ids were not paid");
    match api.handle.admin_command(Input::Unpaid { source: source.map(SourceName), ids, reason }).await? {
        Ok(()) | Err(Ignored::Duplicate) => group_after_command(&api).await,
        Err(Ignored::TooMany) => {
            let message = "too many ids were declared unpaid: specify their common prefix, followed by *";
            Err(ApiError::bad_request(VerifyCode::InvalidId, "ids", message))
        }
        Err(why) => Err(nothing_to_do(&why)),
    }
}

fn is_id(id: &str) -> bool {
    (1..=ID_BYTES).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_graphic())
}
