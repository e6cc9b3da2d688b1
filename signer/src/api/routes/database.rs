//! The routes that copy and compact the database, for local CLI commands.

use axum::{Json, body::Bytes, extract::State, http::StatusCode};
use igra_api::{Compaction, ErrorCode, StoreCopy};

use crate::api::{Api, error::ApiError};

pub(crate) async fn back_up(State(api): State<Api>, body: Bytes) -> Result<Json<StoreCopy>, ApiError> {
    let StoreCopy { folder, .. } = serde_json::from_slice(&body)
        .ok()
        .filter(|order: &StoreCopy| order.folder.is_absolute())
        .ok_or_else(|| {
            ApiError::malformed("the body must be {\"folder\": \"/…\"}, with an absolute path")
                .with("field", "folder")
        })?;
    match api.handle.at_read_priority().back_up(folder.clone()).await? {
        Ok(()) => Ok(Json(StoreCopy::new(folder))),
        Err(why) => Err(ApiError::new(StatusCode::CONFLICT, ErrorCode::BackupFailed, why)),
    }
}

pub(crate) async fn compact(State(api): State<Api>) -> Result<Json<Compaction>, ApiError> {
    api.handle.at_read_priority().compact().await?;
    Ok(Json(Compaction::new(true)))
}
