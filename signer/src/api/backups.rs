//! The routes for `igra backup`: a member seals a backup of its group, and hears that it is saved.

use axum::{Json, body::Bytes, extract::State};
use igra_core::UnixSeconds;
use igra_group::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    Api,
    auth::{MayRead, MayReadAs},
    error::ApiError,
    moving::read,
};

/// The body of `POST /v1/backups/seal`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Unsealed {
    /// The hash of the backup's description.
    hash: Digest,
}

/// A member's word that a caller with a token has made this backup.
#[derive(Serialize, JsonSchema)]
pub(super) struct Sealed {
    /// The name of the caller's token. Empty if the API asks for none.
    by: String,
    /// The signature of the member's transport key, in hex.
    signature: String,
}

/// The last backup that this member has heard of.
#[derive(Serialize, JsonSchema)]
pub(super) struct Last {
    saved: Option<UnixSeconds>,
}

pub(super) async fn seal(
    MayReadAs(by): MayReadAs,
    State(api): State<Api>,
    body: Bytes,
) -> Result<Json<Sealed>, ApiError> {
    let Unsealed { hash } = read(&body, "{\"hash\": \"64 digits of hex\"}")?;
    let seal = api.handle.seal_backup(hash, by.unwrap_or_default()).await?;
    Ok(Json(Sealed { by: seal.by, signature: hex::encode(seal.signature) }))
}

pub(super) async fn note(_: MayRead, State(api): State<Api>) -> Result<Json<Last>, ApiError> {
    Ok(Json(Last { saved: api.handle.last_backup(true).await? }))
}

pub(super) async fn last(_: MayRead, State(api): State<Api>) -> Result<Json<Last>, ApiError> {
    Ok(Json(Last { saved: api.handle.last_backup(false).await? }))
}
