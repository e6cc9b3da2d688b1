//! The routes that copy and compact the database, for local CLI commands.

use axum::{Json, body::Bytes, extract::State, http::StatusCode};
use igra_api::{Compaction, ErrorCode, StoreCopy};
use tokio::time::timeout;

use crate::{
    api::{Api, error::ApiError},
    log::in_one_line,
    runtime::handle::{LOOP_TIMEOUT, NoAnswer},
};

pub(crate) async fn back_up(State(api): State<Api>, body: Bytes) -> Result<Json<StoreCopy>, ApiError> {
    let StoreCopy { folder, .. } = serde_json::from_slice(&body)
        .ok()
        .filter(|order: &StoreCopy| order.folder.is_absolute())
        .ok_or_else(|| {
            ApiError::malformed("the body must be {\"folder\": \"/…\"}, with an absolute path")
                .with("field", "folder")
        })?;
    let store = api.handle.at_read_priority().run(|signer, _| signer.store.clone()).await?;
    // The copy continues if the caller is gone.
    let copying = tokio::spawn(async move {
        if let Err(error) = store.back_up(&folder).await.map_err(|error| in_one_line(&error)) {
            tracing::warn!(error, "could not create a backup of the database");
            return Err(ApiError::new(StatusCode::CONFLICT, ErrorCode::BackupFailed, error));
        }
        tracing::info!(folder = %folder.display(), "created a backup of the database");
        Ok(Json(StoreCopy::new(folder)))
    });
    timeout(LOOP_TIMEOUT, copying).await.map_err(|_| NoAnswer::Late)?.map_err(|_| NoAnswer::Stopping)?
}

/// Responds when the compaction has begun.
pub(crate) async fn compact(State(api): State<Api>) -> Result<Json<Compaction>, ApiError> {
    let store = api.handle.at_read_priority().run(|signer, _| signer.store.clone()).await?;
    tokio::spawn(async move {
        let before = store.size_bytes();
        match store.compact().await {
            Ok(()) => tracing::info!(before, after = store.size_bytes(), "compacted the database"),
            Err(error) => tracing::warn!(error = in_one_line(&error), "could not compact the database"),
        }
    });
    Ok(Json(Compaction::new(true)))
}
