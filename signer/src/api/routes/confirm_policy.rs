//! The route with which an administrator confirms the policy that the owners signed.

use axum::Json;
use igra_api::{GroupAnswer, PolicyConfirmation};
use igra_core::{Ignored, Input};

use super::{
    admin_commands::{group_after_command, with_caller},
    authorized::Authorized,
    body::read,
};
use crate::api::error::ApiError;

/// A body may hold a policy, which can fill a ConfigMap.
pub(super) const MAX_BODY_BYTES: usize = 2 * 1024 * 1024;

/// The administrator confirms that the owners have signed no later policy than this one.
pub(crate) async fn confirm(
    Authorized { api, caller, body }: Authorized,
) -> Result<Json<GroupAnswer>, ApiError> {
    let PolicyConfirmation { hash, end_delay, reason, previous, .. } =
        read(&body, "{\"hash\": \"…\", \"reason\": \"…\"}")?;
    let reason = with_caller(caller.as_deref(), &reason)?;
    // The previous policy is set first, so that the newest policy is never confirmed without its timelock.
    if let Some(file) = previous {
        let input = api
            .handle
            .at_read_priority()
            .run(move |signer, _| Some(signer.both.as_ref()?.previous(hash, &file)))
            .await?;
        let input = input.unwrap_or_else(|| Err("this member has no owners".to_owned()));
        let input = input.map_err(|why| ApiError::malformed(why).with("field", "previous"))?;
        if let Some(refusal) = refusal(api.handle.admin_command(input).await?) {
            return Err(refusal);
        }
    }
    match refusal(
        api.handle.admin_command(Input::ConfirmPolicy { hash, ends_delay: end_delay, reason }).await?,
    ) {
        Some(refusal) => Err(refusal),
        None => group_after_command(&api).await,
    }
}

fn refusal(outcome: Result<(), Ignored>) -> Option<ApiError> {
    let refusal = outcome.err()?;
    let message = match refusal {
        // A repeated command is not an error.
        Ignored::Duplicate => return None,
        Ignored::Mismatch => {
            "the previous policy must be older than the newest one, and its owners must have a timelock"
        }
        Ignored::OtherPolicy => {
            "this member has a different policy: give it the owners' latest \
             signed-policy.yaml, and confirm again"
        }
        Ignored::NotFollowed => {
            "this member has not read the wallet from its Kaspa node yet, so it cannot tell whether its \
             database is outdated: wait until the node is synced. Only if a previous policy allows none of the \
             member's Kaspa nodes, end the timelock with --end-delay"
        }
        Ignored::Stopped => {
            "this member cannot read the policy: upgrade the member, or have the owners sign another policy"
        }
        _ => "this member's key is not pinned to owners, so there is nothing to confirm",
    };
    Some(ApiError::nothing_to_do(&refusal, message))
}
