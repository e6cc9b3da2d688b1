//! The routes for `igra backup`: a member seals a backup of its group, and hears that it is saved.

use axum::{Json, body::Bytes, extract::State};
use igra_api::{LastBackup, Seal, SealRequest};

use super::history::read;
use crate::api::{Api, error::ApiError, server::auth::MayRead};

pub(crate) async fn seal(
    caller: MayRead,
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<Seal>, ApiError> {
    let SealRequest { hash, .. } = read(&body, "{\"hash\": \"64 digits of hex\"}")?;
    let seal = api.handle.seal_backup(hash, caller.caller.unwrap_or_default()).await?;
    Ok(Json(Seal::new(seal.by, hex::encode(seal.signature))))
}

pub(crate) async fn note(_: MayRead, State(api): State<Api>) -> Result<Json<LastBackup>, ApiError> {
    Ok(Json(LastBackup::new(api.handle.last_backup(true).await?)))
}

pub(crate) async fn last(_: MayRead, State(api): State<Api>) -> Result<Json<LastBackup>, ApiError> {
    Ok(Json(LastBackup::new(api.handle.last_backup(false).await?)))
}
