//! The result of reconciling the parts of a group that its members do not need: companions and inherited Services.

use std::time::Duration;

use igra_crds::{ConditionStatus, ConditionType, Reason};

use crate::{Error, group::status::facts::ConditionValue};

/// Each part has a condition of its own, and changes none of the members' conditions.
#[derive(Default)]
pub(crate) struct Extras {
    pub conditions: Vec<(ConditionType, ConditionValue)>,
    pub errors: Vec<Error>,
    /// Whether a condition may change without an event from Kubernetes.
    pub waits: bool,
}

impl Extras {
    /// Keeps the error, so that the reconcile is repeated.
    pub(crate) fn failed(&mut self, error: Error) -> ConditionValue {
        let verdict = (ConditionStatus::False, Reason::ApplyFailed, error.to_string());
        self.errors.push(error);
        verdict
    }

    pub(crate) fn look_again(&self) -> Option<Duration> {
        self.waits.then_some(Duration::from_secs(15))
    }
}
