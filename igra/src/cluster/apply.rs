//! Creates a resource as `kubectl apply` would, so that a later apply removes the fields that its file no longer has.

use anyhow::Result;
use kube::api::PostParams;
use serde::Serialize;
use serde_json::{Value, json};

const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// Server-side apply takes over the fields of this manager.
const MANAGER: &str = "kubectl-client-side-apply";
/// All annotations of a resource may have 256 KiB.
const MAX_BYTES: usize = 200 * 1024;

/// The resource with the annotation that client-side apply reads.
pub fn as_applied(mut resource: Value) -> Result<Value> {
    if let Some(text) = last_applied(&resource)? {
        json_patch::merge(&mut resource, &json!({"metadata": {"annotations": {LAST_APPLIED: text}}}));
    }
    Ok(resource)
}

/// The value of that annotation. `None` if the resource is too large for client-side apply.
pub fn last_applied(resource: &impl Serialize) -> Result<Option<String>> {
    Ok(Some(serde_json::to_string(resource)?).filter(|text| text.len() <= MAX_BYTES))
}

pub fn params(dry_run: bool) -> PostParams {
    PostParams { field_manager: Some(MANAGER.to_owned()), dry_run }
}
