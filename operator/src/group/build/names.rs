//! Names, labels and ports of a group's objects.

pub use crate::group::labels::{GROUP_LABEL, MANAGED_BY, MANAGED_BY_LABEL, MEMBER_LABEL, NAME_LABEL};
use std::collections::BTreeMap;

use igra_config::HostPort;
use igra_crds::role::Role;

use crate::group::labels::{API_SERVICE_SUFFIX, COMPANION_LABEL};
use crate::group::validate::ValidGroup;

/// Annotation of pods: the container that `kubectl exec` and `kubectl logs` choose, even if a webhook adds a sidecar.
pub(crate) const DEFAULT_CONTAINER: &str = "kubectl.kubernetes.io/default-container";
/// Annotation of pod templates and pods: a hash of everything that the operator wants a pod to be.
pub const TEMPLATE: &str = "igra.dev/template";
/// Annotation of pod templates and pods: the name of the ConfigMap from which the signer starts.
pub const START_CONFIG: &str = "igra.dev/start-config";
/// Annotation of pods: the wallet that they sign for, in hex. It is too long for a label.
pub const WALLET: &str = "igra.dev/wallet";
/// Annotation of pods: the ports of their Kaspa nodes, with commas between them.
pub const KASPA_PORTS: &str = "igra.dev/kaspa-ports";
/// Annotation of pods: the port of their Vault, if they have one.
pub(crate) const VAULT_PORT: &str = "igra.dev/vault-port";
/// Annotation of a claim that somebody else made. It hands the claim to the group with this name.
pub const ADOPT: &str = "igra.dev/adopt";
pub const SIGNER_CONTAINER: &str = "signer";
pub(crate) const COMPANION_CONTAINER: &str = "companion";
/// The port for health and metrics.
pub const ADMIN_PORT: u16 = igra_config::defaults::ADMIN_PORT;
/// The name of the API's port, in the pods and in the Service.
pub const API_PORT_NAME: &str = "api";
pub(super) const GOSSIP_PORT_NAME: &str = "gossip";
pub(super) const ADMIN_PORT_NAME: &str = "admin";

/// The name of a member's StatefulSet, ServiceAccount and Service.
pub fn set_name(group: &str, member: &str) -> String {
    format!("{group}-{member}")
}

/// The name of a member's PersistentVolumeClaim. It is the same as that of its StatefulSet.
pub fn claim_name(group: &str, member: &str) -> String {
    set_name(group, member)
}

/// The ConfigMap that a signer follows while it runs.
pub fn live_config_name(group: &str, member: &str) -> String {
    set_name(group, member)
}

/// The ConfigMap from which a signer starts. Its name contains a hash of its content.
pub(super) fn start_config_name(group: &str, member: &str, hash: &str) -> String {
    format!("{}-{hash}", set_name(group, member))
}

pub(super) fn gossip_service_name(group: &str) -> String {
    format!("{group}-gossip")
}

pub(super) fn api_service_name(group: &str) -> String {
    format!("{group}{API_SERVICE_SUFFIX}")
}

/// The gossip address of a local member's pod inside the cluster. The resolver's search list adds the cluster's domain.
pub fn pod_dns_name(group: &ValidGroup, member: &str) -> HostPort {
    let text = format!("{}.{}.svc:{}", pod_host(&group.name, member), group.namespace, group.gossip_port);
    text.parse().expect("names that were checked make a DNS name")
}

/// The host name of a local member's pod inside its namespace.
pub(super) fn pod_host(group: &str, member: &str) -> String {
    format!("{}-0.{}", set_name(group, member), gossip_service_name(group))
}

pub fn group_labels(group: &str) -> BTreeMap<String, String> {
    let mut labels = pod_selector(group);
    labels.insert(MANAGED_BY_LABEL.to_owned(), MANAGED_BY.to_owned());
    labels
}

pub fn member_labels(group: &str, member: &str) -> BTreeMap<String, String> {
    let mut labels = group_labels(group);
    labels.insert(MEMBER_LABEL.to_owned(), member.to_owned());
    labels
}

pub(super) fn pod_selector(group: &str) -> BTreeMap<String, String> {
    BTreeMap::from([
        (NAME_LABEL.to_owned(), "igra-signer".to_owned()),
        (GROUP_LABEL.to_owned(), group.to_owned()),
    ])
}

pub(super) fn member_selector(group: &str, member: &str) -> BTreeMap<String, String> {
    let mut selector = pod_selector(group);
    selector.insert(MEMBER_LABEL.to_owned(), member.to_owned());
    selector
}

pub(super) fn companions_selector(group: &str) -> BTreeMap<String, String> {
    let mut selector = group_labels(group);
    selector.insert(NAME_LABEL.to_owned(), "igra-companion".to_owned());
    selector
}

/// Labels of a companion's objects. They also select its pod.
pub(super) fn companion_labels(group: &str, role: Role) -> BTreeMap<String, String> {
    let mut labels = companions_selector(group);
    labels.insert(COMPANION_LABEL.to_owned(), role.to_string());
    labels
}
