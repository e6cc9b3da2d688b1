//! The routes for `igra backup`: a member signs a backup of its group, and records when the last one was saved.

use axum::{Json, extract::State};
use igra_api::{AcceptedToken, AcceptedTokens, LastBackup, Seal, SealRequest};
use igra_config::{TokenEntry, TokenHash};

use super::{authorized::Authorized, history::read};
use crate::api::{Api, error::ApiError};

pub(crate) async fn seal(Authorized { api, caller, body }: Authorized) -> Result<Json<Seal>, ApiError> {
    let SealRequest { hash, .. } = read(&body, "{\"hash\": \"64 hex digits\"}")?;
    let seal = api.handle.seal_backup(hash, caller.unwrap_or_default()).await?;
    Ok(Json(Seal::new(seal.by, hex::encode(seal.signature))))
}

pub(crate) async fn note(State(api): State<Api>) -> Result<Json<LastBackup>, ApiError> {
    Ok(Json(LastBackup::new(api.handle.last_backup(true).await?)))
}

pub(crate) async fn tokens(State(api): State<Api>) -> Json<AcceptedTokens> {
    let listed = |TokenEntry { name, member, hash, roles, in_clear: _ }| {
        let roles = roles.into_iter().map(|role| role.as_str().to_owned()).collect();
        AcceptedToken::new(name, member, hash.to_string(), roles)
    };
    Json(AcceptedTokens::new(api.access.tokens().into_iter().map(listed).collect()))
}

pub(crate) async fn last(State(api): State<Api>) -> Result<Json<LastBackup>, ApiError> {
    let mut last = LastBackup::new(api.handle.last_backup(false).await?);
    let (revision, previous_policy) = api.handle.backup_state().await?;
    let tokens = TokenHash::of(format!("{:?}", api.access.tokens()).as_bytes());
    let revision = format!("{revision}-{}", hex::encode(&tokens.as_bytes()[..8]));
    (last.revision, last.previous_policy) = (Some(revision), previous_policy);
    Ok(Json(last))
}
