//! Reads a request's JSON body.

use serde::Deserialize;

use crate::api::error::ApiError;

pub(super) fn read<'a, T: Deserialize<'a>>(body: &'a [u8], shape: &str) -> Result<T, ApiError> {
    let bad = |error| ApiError::malformed(format!("the body must be {shape}: {error}")).with("field", "body");
    serde_json::from_slice(body).map_err(bad)
}
