//! The routes for the group, and for the signer's identity and capacity.

use axum::{Json, extract::State};
use igra_api::{Capacity, GroupAnswer};

use crate::{
    api::{Api, Identity, error::ApiError},
    date::utc_now,
    runtime::handle::ApiHandle,
};

pub(crate) async fn group(State(api): State<Api>) -> Result<Json<GroupAnswer>, ApiError> {
    answer(&api.handle, &api.identity).await
}

pub(super) async fn answer(handle: &ApiHandle, identity: &Identity) -> Result<Json<GroupAnswer>, ApiError> {
    let mut answer = GroupAnswer::new(handle.group().await?, identity);
    answer.reserve = handle.reserve().map(|reserve| Box::new(reserve.status(utc_now())));
    Ok(Json(answer))
}

pub(crate) async fn identity(State(api): State<Api>) -> Json<Identity> {
    Json((*api.identity).clone())
}

pub(crate) async fn capacity(State(api): State<Api>) -> Json<Capacity> {
    Json(api.handle.capacity())
}
