//! The route with which an administrator confirms the policy that the owners signed.

use axum::Json;
use igra_api::{GroupAnswer, PolicyConfirmation};
use igra_core::{Ignored, Input};

use super::{
    admin_commands::{group_after_order, with_caller},
    admitted::Admitted,
    history::read,
};
use crate::api::error::ApiError;

/// The administrator vouches that the owners have signed no later policy than this one.
pub async fn confirm(Admitted { api, caller, body }: Admitted) -> Result<Json<GroupAnswer>, ApiError> {
    let PolicyConfirmation { hash, end_delay, reason, .. } =
        read(&body, "{\"hash\": \"…\", \"reason\": \"…\"}")?;
    let reason = with_caller(caller.as_deref(), &reason)?;
    let input = Input::ConfirmPolicy { hash, ends_delay: end_delay, reason };
    let refusal = match api.handle.order(input).await? {
        // Giving the same order twice is not an error.
        Ok(()) | Err(Ignored::Duplicate) => return group_after_order(&api).await,
        Err(why) => why,
    };
    let message = match refusal {
        Ignored::OtherPolicy => {
            "this member has a different policy: give it the owners' latest \
             signed-policy.yaml, and confirm again"
        }
        Ignored::NotFollowed => {
            "this member has not read the wallet from its Kaspa node yet, so it cannot tell whether its \
             database is outdated: try again. If the previous policy allows none of the member's Kaspa \
             nodes, end the timelock with --end-delay"
        }
        Ignored::Stopped => {
            "this member cannot read the policy: upgrade the member, or have the owners sign another policy"
        }
        _ => "this member's key is not pinned to owners, so there is nothing to confirm",
    };
    Err(ApiError::nothing_to_do(&refusal, message))
}
