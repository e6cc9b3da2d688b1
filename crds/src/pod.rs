//! The settings of the members' pods.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Affinity, LocalObjectReference, Toleration, TopologySpreadConstraint};
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{rules, schema::brief};

/// Settings of a signer's pod. They mean the same as in any other pod.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PodSettings {
    /// Additional labels for the pod. Keys that start with `igra.dev/` are reserved, as are `app.kubernetes.io/name`
    /// and `app.kubernetes.io/managed-by`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Additional annotations for the pod. Keys that start with `igra.dev/` are reserved.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
    /// The Secrets with registry credentials for pulling the signer's image.
    #[serde(default)]
    #[schemars(schema_with = "brief::<Vec<LocalObjectReference>>")]
    pub image_pull_secrets: Option<Vec<LocalObjectReference>>,
    /// The labels that a Kubernetes node must have for the pod to be scheduled on it.
    pub node_selector: Option<BTreeMap<String, String>>,
    /// The pod's tolerations. See `kubectl explain pod.spec.tolerations`.
    #[serde(default)]
    #[schemars(schema_with = "brief::<Vec<Toleration>>")]
    pub tolerations: Option<Vec<Toleration>>,
    /// The pod's affinity rules. Unless you set `podAntiAffinity`, the members prefer different Kubernetes nodes. Unless
    /// you set `podAffinity`, a member prefers the Kubernetes node of its first Kaspa node, if that is a StatefulSet's pod
    /// and no other member's first node. See `kubectl explain pod.spec.affinity`.
    #[serde(default)]
    #[schemars(schema_with = "brief::<Affinity>")]
    pub affinity: Option<Affinity>,
    /// The pod's topology spread constraints. By default the members prefer different zones. See `kubectl explain
    /// pod.spec.topologySpreadConstraints`.
    #[serde(default)]
    #[schemars(schema_with = "brief::<Vec<TopologySpreadConstraint>>")]
    pub topology_spread_constraints: Option<Vec<TopologySpreadConstraint>>,
    /// The name of the pod's PriorityClass.
    pub priority_class_name: Option<String>,
    /// The user and group ids of the pod: `runAsUser`, `runAsGroup` and `fsGroup`. If this field is omitted, all three
    /// are 65532. Set it to `{}` only on a platform that assigns the ids itself, such as OpenShift.
    pub security_context: Option<PodUser>,
}

/// The ids under which a signer runs. The platform or the image chooses those that are left out.
#[serde_with::skip_serializing_none]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PodUser {
    /// The user id of the signer's process. If it is omitted, the platform or the image chooses the id.
    #[schemars(range(min = 1, max = 2_147_483_647))]
    pub run_as_user: Option<i64>,
    /// The group id of the signer's process. If it is omitted, the platform or the image chooses the id.
    #[schemars(range(min = 0, max = 2_147_483_647))]
    pub run_as_group: Option<i64>,
    /// The id of the group that may read the keys and write to the PVC. Defaults to `runAsGroup`, or else to
    /// `runAsUser`.
    #[schemars(range(min = 0, max = 2_147_483_647))]
    pub fs_group: Option<i64>,
}

/// CPU and memory of a signer's container.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ResourcesSpec {
    /// The CPU and memory that are reserved for the container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requests: Option<ResourceAmounts>,
    /// The maximum CPU and memory that the container may use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limits: Option<ResourceAmounts>,
}

/// Amounts of CPU and memory, written as Kubernetes quantities.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ResourceAmounts {
    /// CPU as a Kubernetes quantity, for example `500m` for half a core.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::quantity("cpu"))]
    pub cpu: Option<String>,
    /// Memory as a Kubernetes quantity, for example `512Mi`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::quantity("memory"))]
    pub memory: Option<String>,
}

impl PodSettings {
    /// Fills a member's settings up with those of its group. Labels and annotations of both count.
    pub fn or(self, group: Self) -> Self {
        Self {
            labels: group.labels.into_iter().chain(self.labels).collect(),
            annotations: group.annotations.into_iter().chain(self.annotations).collect(),
            image_pull_secrets: self.image_pull_secrets.or(group.image_pull_secrets),
            node_selector: self.node_selector.or(group.node_selector),
            tolerations: self.tolerations.or(group.tolerations),
            affinity: self.affinity.or(group.affinity),
            topology_spread_constraints: self
                .topology_spread_constraints
                .or(group.topology_spread_constraints),
            priority_class_name: self.priority_class_name.or(group.priority_class_name),
            security_context: self.security_context.or(group.security_context),
        }
    }
}
