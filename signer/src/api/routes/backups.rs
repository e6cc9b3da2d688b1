//! The routes for `igra backup`: a member signs a backup of its group, and records when the last one was saved.

use axum::{Json, extract::State};
use igra_api::{AcceptedToken, AcceptedTokens, LastBackup, Seal, SealRequest};
use igra_config::{TokenEntry, TokenHash};
use igra_keys::BackupSeal;

use super::{authorized::Authorized, body::read};
use crate::api::{Api, error::ApiError};

pub(crate) async fn seal(Authorized { api, caller, body }: Authorized) -> Result<Json<Seal>, ApiError> {
    let SealRequest { hash, .. } = read(&body, "{\"hash\": \"64 hex digits\"}")?;
    let (group, by) = (api.identity.group, caller.unwrap_or_default());
    let seal = api
        .handle
        .run(move |signer, _| BackupSeal::new(&signer.performer.transport_key, group, hash, by))
        .await?;
    Ok(Json(Seal::new(seal.by, hex::encode(seal.signature))))
}

pub(crate) async fn note(State(api): State<Api>) -> Result<Json<LastBackup>, ApiError> {
    let saved = api.handle.run(|signer, _| {
        signer.last_backup.note(signer.clock.now().utc, &signer.metrics);
        signer.last_backup.time
    });
    Ok(Json(LastBackup::new(saved.await?)))
}

pub(crate) async fn tokens(State(api): State<Api>) -> Json<AcceptedTokens> {
    let listed = |TokenEntry { name, member, hash, roles, in_clear: _ }| {
        let roles = roles.into_iter().map(|role| role.as_str().to_owned()).collect();
        AcceptedToken::new(name, member, hash.to_string(), roles)
    };
    Json(AcceptedTokens::new(api.access.tokens().into_iter().map(listed).collect()))
}

pub(crate) async fn last(State(api): State<Api>) -> Result<Json<LastBackup>, ApiError> {
    let (mut last, revision, previous_policy) = api.handle.last_backup().await?;
    let tokens = TokenHash::of(format!("{:?}", api.access.tokens()).as_bytes());
    let revision = format!("{revision}-{}", hex::encode(&tokens.as_bytes()[..8]));
    (last.revision, last.previous_policy) = (Some(revision), previous_policy);
    Ok(Json(last))
}
