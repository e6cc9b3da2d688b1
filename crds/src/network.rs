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
    /// The UDP port of each local member.
    #[serde(default = "default_gossip_port")]
    #[schemars(range(min = 1024, max = 65535))]
    pub port: u16,
    /// Gives each local member a Service through which members in other clusters reach it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expose: Option<ExposeSpec>,
}

/// The Services through which members in other clusters reach the local members. Each local member gets one.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExposeSpec {
    /// The type of the Services.
    #[serde(rename = "type")]
    pub type_: ExposeType,
    /// Annotations of the Services, for example for a cloud's load balancer.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
    /// The networks that a load balancer lets in. By default all.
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
    /// The port on the cluster's machines. By default Kubernetes chooses one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub node_port: Option<u16>,
    /// More annotations of this member's Service, for example its DNS name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

/// Who may connect to the signers, and which further connections the signers may open.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct NetworkPolicySpec {
    /// With false, the group has no NetworkPolicy. By default true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// The clients that may connect to the API, written as `from` in a NetworkPolicy. By default everybody.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "brief::<Vec<NetworkPolicyPeer>>")]
    pub api_from: Option<Vec<NetworkPolicyPeer>>,
    /// The clients that may read health and metrics, besides the operator. By default everybody.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "brief::<Vec<NetworkPolicyPeer>>")]
    pub metrics_from: Option<Vec<NetworkPolicyPeer>>,
    /// More connections that signers may open, written as `egress` in a NetworkPolicy. You need this if the Service of
    /// a Kaspa node has another port than its pods.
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
