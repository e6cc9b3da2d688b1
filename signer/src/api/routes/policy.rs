//! The route that shows the policy, so that a client can check its payments before it sends the first one.

use axum::{Json, extract::State};
use igra_api::PolicyAnswer;

use crate::api::Api;

pub(crate) async fn show(State(api): State<Api>) -> Json<PolicyAnswer> {
    Json(PolicyAnswer::new((api.verifier)().policy().to_yaml()))
}
