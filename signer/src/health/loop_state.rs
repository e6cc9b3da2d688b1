//! Shares the main loop's state with the health checks.

use std::sync::{Arc, Mutex, MutexGuard};

use igra_api::{GroupAnswer, HealthCheck, Identity};
use igra_core::{GroupView, HighFeeRate};
use igra_status::{
    Finding,
    check::{self, ALARM, OWNERS, PREDECESSOR, QUARANTINE, SUCCESSOR, passed},
    findings_of,
};
use serde_json::json;

/// The main loop writes this state, and the health checks read it.
#[derive(Clone)]
pub(crate) struct LoopHealth {
    identity: Identity<&'static str>,
    known: Arc<Mutex<LoopSnapshot>>,
}

#[derive(Clone, Default)]
pub(crate) struct LoopSnapshot {
    pub(crate) checks: Vec<HealthCheck>,
    pub(crate) policy_hash: String,
    pub(crate) balance_sompi: u64,
    /// The members that can approve payments.
    pub(crate) able: Vec<String>,
    is_fee_rate_high: bool,
}

impl LoopHealth {
    pub(crate) fn new(identity: Identity<&'static str>) -> Self {
        Self { identity, known: Arc::default() }
    }

    pub(crate) fn set(&self, view: &GroupView, policy_hash: &str, high_fee_rate: Option<HighFeeRate>) {
        let mut checks = checks_of(&GroupAnswer::new(view.clone(), &self.identity));
        if let Some(HighFeeRate { network_sompi_per_gram: network, max_sompi_per_gram: max }) = high_fee_rate
        {
            let mut check = HealthCheck::from(Finding::FeeRateHigh { network, max });
            if !self.known().is_fee_rate_high {
                tracing::warn!(
                    network_sompi_per_gram = network,
                    max_sompi_per_gram = max,
                    "{}",
                    check.message
                );
            }
            check.details.extend(
                [("networkSompiPerGram", network), ("maxSompiPerGram", max)]
                    .map(|(name, rate)| (name.to_owned(), json!(rate))),
            );
            checks.push(check);
        } else if self.known().is_fee_rate_high && view.node_synced {
            tracing::info!("the network's fee rate is within fee.maxSompiPerGram again");
        }
        *self.known() = LoopSnapshot {
            checks,
            policy_hash: policy_hash.to_owned(),
            balance_sompi: view.balance.0,
            able: view.able_names().map(str::to_owned).collect(),
            is_fee_rate_high: high_fee_rate.is_some(),
        };
    }

    pub(crate) fn get(&self) -> LoopSnapshot {
        self.known().clone()
    }

    fn known(&self) -> MutexGuard<'_, LoopSnapshot> {
        self.known.lock().expect("nothing panics while it holds the snapshot")
    }
}

/// Some checks are listed also while they pass.
fn checks_of(view: &GroupAnswer) -> Vec<HealthCheck> {
    let mut checks = vec![
        passed(ALARM, "the signer is not halted"),
        passed(QUARANTINE, "there is no sign that the database has lost a signing record"),
        passed(SUCCESSOR, "no successor is waiting for confirmation"),
        passed(PREDECESSOR, "not waiting for a predecessor's funds"),
    ];
    let signers = view.signed_policy.as_ref().map(|policy| policy.signature.signed_by.join(", "));
    checks.extend(signers.map(|signers| passed(OWNERS, format!("follows the policy signed by {signers}"))));
    for found in findings_of(view).into_iter().map(HealthCheck::from) {
        match checks.iter_mut().find(|check| check.name == found.name) {
            Some(check) => *check = found,
            None => checks.push(found),
        }
    }
    check::MOVED.write(&mut checks, view.has_moved());
    check::DELAYED_UNTIL.write(&mut checks, view.signed_policy.as_ref().and_then(|it| it.delayed_until));
    checks
}
