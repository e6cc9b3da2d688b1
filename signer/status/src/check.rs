//! Converts between findings and the checks of `/health`.

use igra_api::{CheckStatus, Health, HealthCheck};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Map, json};

pub use crate::check_names::*;
use crate::finding::{Effect, Finding};

/// The members that can approve payments.
pub const ABLE: Detail = Detail { check: GOSSIP, name: "able" };
pub const BALANCE_SOMPI: Detail = Detail { check: KASPA_NODE, name: "balanceSompi" };
/// The end of the newest policy's timelock, in seconds since 1970.
pub const DELAYED_UNTIL: Detail = Detail { check: OWNERS, name: "delayedUntil" };
/// The age of the last block.
pub const LAG_SECONDS: Detail = Detail { check: KASPA_NODE, name: "lagSeconds" };
/// Whether the group has moved, and so makes no more payments.
pub const MOVED: Detail = Detail { check: SUCCESSOR, name: "moved" };
/// The hash of the policy file in force.
pub const POLICY_HASH: Detail = Detail { check: POLICY, name: "hash" };

/// The detail of a check that does not pass.
const FINDING: &str = "finding";

/// A value that a check has in its `details`, whatever its status.
#[derive(Clone, Copy)]
pub struct Detail {
    check: &'static str,
    name: &'static str,
}

impl Detail {
    pub fn read<T: DeserializeOwned>(self, health: &Health) -> Option<T> {
        T::deserialize(find(health, self.check)?.details.get(self.name)?).ok()
    }

    pub fn write(self, checks: &mut [HealthCheck], value: impl Serialize) {
        if let Some(check) = checks.iter_mut().find(|check| check.name == self.check) {
            check.details.insert(self.name.to_owned(), json!(value));
        }
    }
}

pub fn find<'a>(health: &'a Health, name: &str) -> Option<&'a HealthCheck> {
    health.checks.iter().find(|check| check.name == name)
}

pub fn passed(name: &str, message: impl Into<String>) -> HealthCheck {
    HealthCheck::new(name.to_owned(), CheckStatus::Pass, message.into(), Map::new(), 0)
}

/// The findings of the checks that do not pass.
pub fn findings(health: &Health) -> Vec<Finding> {
    let finding = |HealthCheck { name, status, message, details, .. }: &HealthCheck| {
        let coded = details.get(FINDING).and_then(|finding| Finding::deserialize(finding).ok());
        let fails = *status == CheckStatus::Fail;
        // A signer of 0.4 tells this only in words.
        let tokens =
            message.strip_prefix("the new tokens are refused, and the last good ones are in force: ");
        let tokens = tokens.map(|cause| Finding::TokensRefused { cause: cause.to_owned() });
        coded.or(tokens).unwrap_or_else(|| Finding::Uncoded {
            check: Some(name.clone()),
            fails,
            message: message.clone(),
        })
    };
    health.checks.iter().filter(|check| check.status != CheckStatus::Pass).map(finding).collect()
}

impl From<Finding> for HealthCheck {
    fn from(finding: Finding) -> Self {
        let status = if finding.effect() == Effect::Fails { CheckStatus::Fail } else { CheckStatus::Warn };
        let details = Map::from_iter([(FINDING.to_owned(), json!(finding))]);
        Self::new(finding.check().unwrap_or_default().to_owned(), status, finding.to_string(), details, 0)
    }
}
