//! The settings that say who can reach a group's members, and whom the members can reach.

use std::collections::BTreeMap;

use k8s_openapi::api::networking::v1::{NetworkPolicyEgressRule, NetworkPolicyPeer};
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::Display;

use crate::{rules, schema::brief};

/// How the local members receive messages from their peers.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct GossipSpec {
    /// The UDP port on which each local member receives messages from the other members.
    #[serde(default = "default_gossip_port")]
    #[schemars(range(min = 1024, max = 65535))]
    pub port: u16,
    /// Creates a Service for each local member, through which members in other clusters can reach it. The resulting
    /// address appears in `status.members[].gossipAddress`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expose: Option<ExposeSpec>,
}

/// The Services through which members in other clusters reach the local members. Each local member gets one.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExposeSpec {
    /// The type of the Services. With `LoadBalancer`, the load balancer must support UDP. With `NodePort`, each member
    /// gets a UDP port on every Kubernetes node.
    #[serde(rename = "type")]
    pub type_: ExposeType,
    /// Annotations for the Services, for example to configure a cloud provider's load balancer.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
    /// The CIDR ranges from which the load balancers accept traffic. By default they accept traffic from any address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(length(max = 43)))]
    #[x_kube(validation = rules::networks())]
    pub load_balancer_source_ranges: Vec<String>,
}

/// The type of the Service through which other clusters reach a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, Display)]
pub enum ExposeType {
    /// The member gets an address of a load balancer, which must support UDP.
    LoadBalancer,
    /// The member gets a UDP port on every machine of the cluster.
    NodePort,
}

/// The settings of one member's Service, in addition to those in `gossip.expose`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MemberExpose {
    /// The Service's UDP port on the Kubernetes nodes. By default Kubernetes chooses a port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub node_port: Option<u16>,
    /// Additional annotations for this member's Service, for example to give it a DNS name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

/// Who may connect to the signers, and which further connections the signers may open.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct NetworkPolicySpec {
    /// Set to false to create no NetworkPolicy for the group. Defaults to true.
    pub enabled: Option<bool>,
    /// The clients that may connect to the API, in the format of `from` in a NetworkPolicy. The group's own pods are
    /// always allowed, and so is the operator if a source has `withoutToken`. By default any client may connect.
    #[serde(default)]
    #[schemars(schema_with = "brief::<Vec<NetworkPolicyPeer>>")]
    pub api_from: Option<Vec<NetworkPolicyPeer>>,
    /// The clients that may connect to port 9090 (health checks and metrics), in the format of `from` in a
    /// NetworkPolicy. The operator is always allowed. By default any client may connect.
    #[serde(default)]
    #[schemars(schema_with = "brief::<Vec<NetworkPolicyPeer>>")]
    pub metrics_from: Option<Vec<NetworkPolicyPeer>>,
    /// Additional connections that the signers may open, in the format of `egress` in a NetworkPolicy. You need a rule
    /// here if the port of a Kaspa node's Service differs from the port of its pods.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "brief::<Vec<NetworkPolicyEgressRule>>")]
    pub extra_egress: Vec<NetworkPolicyEgressRule>,
}

impl Default for GossipSpec {
    fn default() -> Self {
        Self { port: default_gossip_port(), expose: None }
    }
}

fn default_gossip_port() -> u16 {
    31120
}
