//! Decides the condition of a companion from its pod. These are pure functions.

use igra_crds::{ConditionStatus, Reason};
use igra_status::Finding;
use k8s_openapi::{api::core::v1::Pod, jiff::Timestamp};
use kube::{ResourceExt, api::DynamicObject};

use super::description::TOKEN_FILE;
use crate::group::{
    health::Health,
    members::{MESSAGE_MAX, age_seconds, in_words, is_outdated, not_ready::why_not_ready},
    pod::{is_ready, is_running, main_container},
    status::facts::ConditionValue,
};

/// A pod that has not started or stopped after this many seconds probably needs help.
const LATE_SECONDS: i64 = 60;

/// What the cluster shows of one companion.
#[derive(Default)]
pub(super) struct CompanionObjects {
    pub set: Option<DynamicObject>,
    pub pod: Option<Pod>,
    pub health: Option<Health>,
}

/// A companion is ready only while it does its work, so its pod's readiness decides. Its health gives the cause.
pub(super) fn verdict(seen: &CompanionObjects, secret: &str, now: Timestamp) -> ConditionValue {
    let (Some(set), Some(pod)) = (&seen.set, &seen.pod) else {
        // The events of the StatefulSet say why it creates no pod, for example because of a quota.
        let why = seen.set.as_ref().map(|set| {
            let (name, namespace) = (set.name_any(), set.namespace().unwrap_or_default());
            format!("; to see why: kubectl describe statefulset {name} -n {namespace}")
        });
        return (
            ConditionStatus::False,
            Reason::Starting,
            format!("{}{}", Finding::NoPod, why.unwrap_or_default()),
        );
    };
    let said = seen.health.as_ref().and_then(|health| in_words(&health.findings));
    let (reason, words) = if is_stranded(pod, now) {
        (Reason::Failing, "does not stop: if its Kubernetes node is lost, delete the Node object".to_owned())
    } else if is_outdated(pod, set) || pod.metadata.deletion_timestamp.is_some() {
        (Reason::Starting, "is waiting to be replaced".to_owned())
    } else if is_ready(pod) {
        (Reason::Working, said.unwrap_or_else(|| "ready".to_owned()))
    } else {
        let fails = seen.health.as_ref().map_or_else(|| cannot_start(pod, now), Health::fails);
        let reason = if fails { Reason::Failing } else { Reason::Starting };
        let secret = format!("{secret} (it needs the key {TOKEN_FILE})");
        (reason, said.unwrap_or_else(|| why_not_ready(pod, &[Some(secret.as_str())], now).to_string()))
    };
    let message = format!("pod {}: {words}", pod.name_any()).chars().take(MESSAGE_MAX).collect();
    ((reason == Reason::Working).into(), reason, message)
}

/// Joins the pod's condition with the reason why the companion's objects are not as declared. Neither hides the other.
pub(super) fn beside(of_pod: ConditionValue, obstacle: Option<ConditionValue>) -> ConditionValue {
    match (of_pod, obstacle) {
        ((status, Reason::Failing, failure), Some((_, reason, obstacle))) => {
            let reason = if reason == Reason::ForeignFields { Reason::Failing } else { reason };
            (status, reason, format!("{obstacle}; {failure}"))
        }
        (of_pod, obstacle) => obstacle.unwrap_or(of_pod),
    }
}

/// Whether a deleted pod is still there long after its grace period.
pub(super) fn is_stranded(pod: &Pod, now: Timestamp) -> bool {
    let end = pod.metadata.deletion_timestamp.as_ref();
    end.is_some_and(|end| now.as_second() - end.0.as_second() >= LATE_SECONDS)
}

fn cannot_start(pod: &Pod, now: Timestamp) -> bool {
    main_container(pod).is_some_and(|container| container.restart_count > 0)
        || !is_running(pod) && age_seconds(pod, now) >= LATE_SECONDS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_obstacle_does_not_hide_that_the_pod_fails() {
        let said = |reason, words: &str| (ConditionStatus::False, reason, words.to_owned());
        let (failing, foreign) = (said(Reason::Failing, "403"), said(Reason::ForeignFields, "env"));

        assert_eq!(beside(failing.clone(), Some(foreign.clone())), said(Reason::Failing, "env; 403"));
        let invalid = Some(said(Reason::InvalidSpec, "every"));
        assert_eq!(beside(failing, invalid), said(Reason::InvalidSpec, "every; 403"));
        assert_eq!(beside(said(Reason::Starting, ""), Some(foreign.clone())), foreign);
    }
}
