//! Finds a port of the S3 server or its proxy that the backup's NetworkPolicy blocks.

use std::collections::BTreeSet;

use igra_crds::SignerGroupSpec;
use k8s_openapi::{api::networking::v1::NetworkPolicyPort, apimachinery::pkg::util::intstr::IntOrString};

/// Whether the group has to list the port, because the S3 server's URL is in a Secret, which the operator cannot read.
pub fn must_be_listed(group: &SignerGroupSpec) -> bool {
    let is_in_secret =
        group.backup.as_ref().is_some_and(|backup| backup.s3.as_ref().is_none_or(|s3| s3.endpoint.is_none()));
    is_in_secret && group.network_policy.as_ref().is_none_or(|policy| policy.enabled != Some(false))
}

/// The problem and its fix, if one of these ports is blocked.
pub fn blocked(group: &SignerGroupSpec, ports: &BTreeSet<u16>) -> Option<(String, String)> {
    let backup = group.backup.as_ref().filter(|_| must_be_listed(group))?;
    let policy = group.network_policy.clone().unwrap_or_default();
    let is_open = |port: u16| {
        let mut rules = policy.extra_egress.iter().map(|rule| rule.ports.as_deref().unwrap_or_default());
        backup.companion.egress_ports.contains(&port)
            || rules.any(|ranges| ranges.is_empty() || ranges.iter().any(|range| covers(range, port)))
    };
    let port = ports.iter().find(|port| !is_open(**port))?;
    Some((
        format!("the backup's NetworkPolicy blocks port {port} of the S3 server"),
        format!("add {port} to spec.backup.egressPorts"),
    ))
}

fn covers(range: &NetworkPolicyPort, port: u16) -> bool {
    let has_port = match &range.port {
        None => true,
        Some(IntOrString::Int(first)) => {
            (*first..=range.end_port.unwrap_or(*first)).contains(&i32::from(port))
        }
        Some(IntOrString::String(_)) => false,
    };
    has_port && range.protocol.as_deref().is_none_or(|protocol| protocol == "TCP")
}
