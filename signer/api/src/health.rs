//! The response of `GET /health` on a signer's admin port. `igra_config::health` has the names of checks and details.

use derive_new::new;
use igra_config::health::{ALARM, REMEDY, Remedy};
use igra_core::{HaltCause, Stop, StopKind, UnixSeconds};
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

impl HealthCheck {
    /// The command that the halt or quarantine waits for, if any.
    pub fn remedy(&self) -> Option<Remedy> {
        if let Some(remedy) = self.details.get(REMEDY) {
            return Remedy::deserialize(remedy).ok();
        }
        // Version 0.4 has only the text.
        let (_, text) = self.message.split_once("): ").filter(|_| self.name == ALARM)?;
        let halt =
            igra_core::Halt { cause: HaltCause::Administrator, text: text.to_owned(), since: UnixSeconds(0) };
        Self::remedy_for(&halt.stops_in_text())
    }

    /// The command that ends the holds among the stops of a halt.
    pub fn remedy_for(stops: &[Stop]) -> Option<Remedy> {
        match stops.first()?.kind {
            StopKind::Recovery => Some(Remedy::Recover),
            _ => stops.iter().any(|stop| stop.kind.is_hold()).then_some(Remedy::FinishCommand),
        }
    }
}
