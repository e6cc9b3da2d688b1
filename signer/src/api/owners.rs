//! The route with which an administrator confirms the policy that the owners signed.

use axum::{Json, body::Bytes, extract::State, http::StatusCode};
use igra_core::{Ignored, Input};
use igra_group::Digest;
use schemars::JsonSchema;
use serde::Deserialize;

use crate::{
    api::{
        Api,
        answers::GroupAnswer,
        auth::{AT_THE_SOCKET, IsBeside},
        error::ApiError,
        moving::read,
        orders::with_caller,
    },
    node::Priority,
};

/// The body of `POST /v1/policy/confirm`.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct PolicyConfirmation {
    /// The hash of the text that the owners signed last.
    hash: Digest,
    /// With true, what the policy loosens is allowed at once, although its delay has not ended.
    #[serde(default)]
    end_delay: bool,
    reason: String,
}

/// The administrator vouches that the owners have signed no later policy than this one.
pub async fn confirm(
    _: IsBeside,
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<GroupAnswer>, ApiError> {
    let PolicyConfirmation { hash, end_delay, reason } = read(&body, "{\"hash\": \"…\", \"reason\": \"…\"}")?;
    let reason = with_caller(Some(AT_THE_SOCKET), &reason)?;
    let refusal = match api.handle.order(Input::ConfirmPolicy { hash, ends_delay: end_delay, reason }).await?
    {
        // Giving the same order twice is not an error.
        Ok(()) | Err(Ignored::Duplicate) => {
            return Ok(Json(GroupAnswer::new(
                api.handle.with_priority(Priority::Order).group().await?,
                &api.identity,
            )));
        }
        Err(why) => why,
    };
    let message = match refusal {
        Ignored::OtherPolicy => {
            "this member has another policy: give it the newest signed-policy.yaml of the owners, and confirm again"
        }
        Ignored::NotFollowed => {
            "this member's Kaspa node has not shown the wallet yet, which may still show that its store is old: try again. If \
             the baseline names none of its nodes, end the delay"
        }
        Ignored::Stopped => {
            "this member cannot read the policy: upgrade it, or let the owners sign another one"
        }
        _ => "this member's key is not pinned to owners, so there is nothing to confirm",
    };
    Err(ApiError::new(StatusCode::CONFLICT, "nothing_to_do", message).with("why", refusal.as_str()))
}
