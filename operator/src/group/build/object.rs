//! The things that all builders share: the facts from the cluster, and the metadata of an object.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::group::validate::ValidGroup;

/// The facts about the cluster and the running signers on which a group's objects depend.
#[derive(Clone, Debug, Default)]
pub struct Observed {
    /// The ports of the Kaspa nodes that the pods use. During a change, they may differ from those of the group.
    pub kaspa_ports: BTreeSet<u16>,
    /// How many members in other clusters can approve payments. `None` if no local signer has reported that.
    pub remote_able: Option<usize>,
    /// Whether IPv6 is the first family of the cluster. Probes and DNS then use only the IPv6 address of a pod.
    pub is_ipv6: bool,
    /// The ports of the Vault servers that the pods use. A pod with older settings needs its own when its signer restarts.
    pub vault_ports: BTreeSet<u16>,
}

/// Metadata of an object that is deleted with the group.
pub(crate) fn owned(group: &ValidGroup, name: String, labels: BTreeMap<String, String>) -> ObjectMeta {
    ObjectMeta { owner_references: Some(vec![group.owner.clone()]), ..unowned(group, name, labels) }
}

pub(crate) fn unowned(group: &ValidGroup, name: String, labels: BTreeMap<String, String>) -> ObjectMeta {
    ObjectMeta {
        name: Some(name),
        namespace: Some(group.namespace.clone()),
        labels: Some(labels),
        ..ObjectMeta::default()
    }
}
