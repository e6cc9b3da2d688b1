//! Builds the NetworkPolicies of a group's signers and companions.
//!
//! A NetworkPolicy cannot name hosts, so Kaspa nodes and members in other clusters are allowed by port. It changes for all
//! pods at once, so it also has to fit pods that still run with older settings.

use std::collections::{BTreeMap, BTreeSet};

use igra_crds::NetworkPolicySpec as Settings;
use k8s_openapi::{
    api::networking::v1::{
        NetworkPolicy, NetworkPolicyEgressRule, NetworkPolicyIngressRule, NetworkPolicyPeer,
        NetworkPolicyPort, NetworkPolicySpec,
    },
    apimachinery::pkg::{apis::meta::v1::LabelSelector, util::intstr::IntOrString},
};

use super::{
    names,
    object::{Observed, owned},
    workload::selector,
};
use crate::group::{companion::description::Companion, validate::ValidGroup};

/// The port of DNS, and the one behind it on OpenShift.
const DNS_PORTS: [u16; 2] = [53, 5353];

pub(super) fn of(group: &ValidGroup, observed: &Observed) -> Option<NetworkPolicy> {
    let Settings { enabled: _, api_from, metrics_from, extra_egress } = group.network_policy.clone()?;
    // A rule without peers lets everybody in.
    let gossip_from = (group.remote_count() == 0).then(|| vec![members(group)]);
    let with = |peers: Option<Vec<_>>, always| peers.map(|peers| [peers, vec![always]].concat());
    // The operator brings PaymentRequests, if the policy takes any.
    let takes_requests =
        group.policy.sources.iter().filter_map(|source| source.api()).any(|api| api.without_token);
    let api_from = if takes_requests { with(api_from, operator()) } else { api_from };
    let companions = pods(names::companions_selector(&group.name));
    let api_from = if group.has_companions { with(api_from, companions) } else { api_from };
    let ingress = vec![
        let_in("UDP", names::GOSSIP_PORT_NAME, gossip_from),
        // `igra-signer halt --all` calls the API of the other members.
        let_in("TCP", names::API_PORT_NAME, with(api_from, members(group))),
        let_in("TCP", names::ADMIN_PORT_NAME, with(metrics_from, operator())),
    ];
    let egress = vec![
        NetworkPolicyEgressRule { to: Some(vec![members(group)]), ports: None },
        NetworkPolicyEgressRule { to: None, ports: Some(outside_ports(group, observed)) },
    ];
    Some(NetworkPolicy {
        metadata: owned(group, group.name.clone(), names::group_labels(&group.name)),
        spec: Some(NetworkPolicySpec {
            pod_selector: members(group).pod_selector,
            policy_types: Some(vec!["Ingress".to_owned(), "Egress".to_owned()]),
            ingress: Some(ingress),
            egress: Some([egress, extra_egress].concat()),
        }),
    })
}

pub(super) fn of_companion(group: &ValidGroup, companion: &Companion) -> Option<NetworkPolicy> {
    let Settings { enabled: _, api_from: _, metrics_from, extra_egress } = group.network_policy.clone()?;
    let metrics_from = metrics_from.map(|peers| [peers, vec![operator()]].concat());
    let tcp = companion.ports.iter().chain(&DNS_PORTS).map(|number| numbered("TCP", *number));
    let outside = tcp.chain(DNS_PORTS.map(|number| numbered("UDP", number))).collect();
    let egress = vec![
        NetworkPolicyEgressRule {
            to: Some(vec![members(group)]),
            ports: Some(vec![numbered("TCP", group.api_port)]),
        },
        NetworkPolicyEgressRule { to: None, ports: Some(outside) },
    ];
    let labels = names::companion_labels(&group.name, companion.role);
    Some(NetworkPolicy {
        metadata: owned(group, companion.role.network_policy_name(&group.name), labels.clone()),
        spec: Some(NetworkPolicySpec {
            pod_selector: Some(selector(labels)),
            policy_types: Some(vec!["Ingress".to_owned(), "Egress".to_owned()]),
            ingress: Some(vec![let_in("TCP", names::ADMIN_PORT_NAME, metrics_from)]),
            egress: Some([egress, extra_egress].concat()),
        }),
    })
}

fn let_in(protocol: &str, name: &str, from: Option<Vec<NetworkPolicyPeer>>) -> NetworkPolicyIngressRule {
    NetworkPolicyIngressRule {
        from,
        ports: Some(vec![port(protocol, Some(IntOrString::String(name.to_owned())))]),
    }
}

fn outside_ports(group: &ValidGroup, observed: &Observed) -> Vec<NetworkPolicyPort> {
    let nodes = group.local_members().flat_map(|(_, local)| local.kaspa_ports());
    let mut tcp: BTreeSet<u16> = nodes.chain(observed.kaspa_ports.iter().copied()).chain(DNS_PORTS).collect();
    tcp.extend(group.local_members().filter_map(|(_, local)| local.vault.as_ref()?.port()));
    tcp.extend(&observed.vault_ports);
    let mut udp = DNS_PORTS.map(|number| numbered("UDP", number)).to_vec();
    if group.remote_count() > 0 {
        tcp.insert(group.api_port);
        // A member behind NAT sends from any port.
        udp = vec![port("UDP", None)];
    }
    tcp.into_iter().map(|number| numbered("TCP", number)).chain(udp).collect()
}

fn numbered(protocol: &str, number: u16) -> NetworkPolicyPort {
    port(protocol, Some(IntOrString::Int(number.into())))
}

fn port(protocol: &str, port: Option<IntOrString>) -> NetworkPolicyPort {
    NetworkPolicyPort { protocol: Some(protocol.to_owned()), port, end_port: None }
}

fn members(group: &ValidGroup) -> NetworkPolicyPeer {
    pods(names::pod_selector(&group.name))
}

fn pods(labels: BTreeMap<String, String>) -> NetworkPolicyPeer {
    NetworkPolicyPeer { pod_selector: Some(selector(labels)), ..NetworkPolicyPeer::default() }
}

/// The operator's pods, in any namespace.
fn operator() -> NetworkPolicyPeer {
    let labels = BTreeMap::from([(names::NAME_LABEL.to_owned(), names::MANAGED_BY.to_owned())]);
    NetworkPolicyPeer {
        namespace_selector: Some(LabelSelector::default()),
        pod_selector: Some(selector(labels)),
        ip_block: None,
    }
}
