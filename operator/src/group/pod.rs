//! Reads the state of the pod of a signer or a companion.

use k8s_openapi::{
    api::core::v1::{ContainerStatus, Pod, PodCondition},
    jiff::Timestamp,
};

use crate::group::build::{COMPANION_CONTAINER, SIGNER_CONTAINER};

/// If a StatefulSet has no pod, or a pod has no volumes, after this many seconds, somebody probably has to help.
pub(crate) const PATIENCE_SECONDS: i64 = 8;

pub(crate) fn is_ready(pod: &Pod) -> bool {
    pod.metadata.deletion_timestamp.is_none()
        && condition(pod, "Ready").is_some_and(|ready| ready.status == "True")
}

pub(crate) fn condition<'a>(pod: &'a Pod, type_: &str) -> Option<&'a PodCondition> {
    pod.status.as_ref()?.conditions.as_ref()?.iter().find(|condition| condition.type_ == type_)
}

/// The status of the signer's or the companion's container, if the kubelet has reported one.
pub(crate) fn main_container(pod: &Pod) -> Option<&ContainerStatus> {
    let containers = pod.status.as_ref()?.container_statuses.as_ref()?;
    containers
        .iter()
        .find(|container| [SIGNER_CONTAINER, COMPANION_CONTAINER].contains(&container.name.as_str()))
}

/// Whether that container runs.
pub(crate) fn is_running(pod: &Pod) -> bool {
    let running = main_container(pod).and_then(|signer| signer.state.as_ref()?.running.as_ref());
    running.is_some() && pod.metadata.deletion_timestamp.is_none()
}

/// The facts about a member's pod. If it has none, they describe the pod that its StatefulSet will make.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PodFacts {
    /// Whether it has other settings than the group has now.
    pub outdated: bool,
    /// Without a pod, this is when the StatefulSet got its template.
    pub created_at: Option<Timestamp>,
    /// Since when the operator has seen it ready, by the operator's clock. `None` while it is not ready.
    pub ready_since: Option<Timestamp>,
    /// Whether its signer's container runs, and the signer does not wait for Vault.
    pub runs: bool,
    /// Whether its signer reaches too few other members to be ready.
    pub lacks_peers: bool,
    /// Whether its signer can use its Kaspa node, if it has reported that.
    pub has_node: Option<bool>,
    /// Whether its signer is in quarantine, as far as is known. A restart would begin the quarantine again.
    pub maybe_quarantined: bool,
}
