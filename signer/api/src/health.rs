//! The response of `GET /health` on a signer's admin port.

use derive_new::new;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The health of a signer.
#[derive(Clone, Debug, Serialize, Deserialize, new)]
#[non_exhaustive]
pub struct Health {
    /// `healthy`, `degraded` or `unhealthy`.
    #[serde(default)]
    pub status: String,
    pub version: Option<String>,
    pub checks: Vec<HealthCheck>,
    pub timestamp: Option<String>,
}

/// The result of one check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct HealthCheck {
    pub name: String,
    pub status: CheckStatus,
    pub message: String,
    #[serde(default)]
    pub details: Map<String, Value>,
    #[serde(default)]
    pub latency_ms: u64,
}

/// The result of one check. `/health` reports the worst of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CheckStatus {
    /// The part works, and needs no attention.
    Pass,
    /// The part works, but needs attention.
    Warn,
    /// The part does not work, and `/health/ready` fails.
    Fail,
}
