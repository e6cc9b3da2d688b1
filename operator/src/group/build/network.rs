//! Builds the Services of a group, and the PodDisruptionBudget that keeps its quorum while machines are drained.

use igra_crds::{ExposeSpec, MemberExpose};
use k8s_openapi::{
    api::{
        core::v1::{Service, ServicePort, ServiceSpec},
        policy::v1::{PodDisruptionBudget, PodDisruptionBudgetSpec},
    },
    apimachinery::pkg::util::intstr::IntOrString,
};

use super::{
    names,
    object::{Observed, owned},
    workload::selector,
};
use crate::group::validate::{Local, ValidGroup, ValidMember};

/// A headless Service, which gives each pod a DNS name. Pods that are not ready have one too, because signers must find
/// each other before they are ready. The chart's ServiceMonitor finds all signers by its second port.
pub(super) fn gossip_service(group: &ValidGroup) -> Service {
    let ports = vec![
        port(names::GOSSIP_PORT_NAME, "UDP", group.gossip_port),
        port(names::ADMIN_PORT_NAME, "TCP", names::ADMIN_PORT),
    ];
    service(
        group,
        names::gossip_service_name(&group.name),
        ServiceSpec {
            cluster_ip: Some("None".to_owned()),
            publish_not_ready_addresses: Some(true),
            ports: Some(ports),
            ..ServiceSpec::default()
        },
    )
}

/// The Service of the API. It leads to the members that are ready.
pub(super) fn api_service(group: &ValidGroup, name: String) -> Service {
    let port = port(names::API_PORT_NAME, "TCP", group.api_port);
    let spec = ServiceSpec { ports: Some(vec![port]), ..ServiceSpec::default() };
    service(group, name, spec)
}

/// The Service through which members in other clusters reach one local member, also before it is ready.
pub(super) fn outside_service(group: &ValidGroup, member: &ValidMember, local: &Local) -> Option<Service> {
    let ExposeSpec { type_, mut annotations, load_balancer_source_ranges: ranges } = group.expose.clone()?;
    let MemberExpose { node_port, annotations: own } = local.expose.clone();
    annotations.extend(own);
    let mut metadata = owned(
        group,
        names::set_name(&group.name, &member.name),
        names::member_labels(&group.name, &member.name),
    );
    metadata.annotations = Some(annotations);
    let port = ServicePort {
        node_port: node_port.map(i32::from),
        ..port(names::GOSSIP_PORT_NAME, "UDP", group.gossip_port)
    };
    let spec = ServiceSpec {
        type_: Some(type_.to_string()),
        selector: Some(names::member_selector(&group.name, &member.name)),
        publish_not_ready_addresses: Some(true),
        ports: Some(vec![port]),
        load_balancer_source_ranges: (!ranges.is_empty()).then_some(ranges),
        ..ServiceSpec::default()
    };
    Some(Service { metadata, spec: Some(spec), status: None })
}

/// Keeps as many pods running as the quorum needs.
pub(super) fn budget(group: &ValidGroup, observed: &Observed) -> PodDisruptionBudget {
    let needed = group.needed_here(observed.remote_able);
    PodDisruptionBudget {
        metadata: owned(group, group.name.clone(), names::group_labels(&group.name)),
        spec: Some(PodDisruptionBudgetSpec {
            min_available: Some(IntOrString::Int(
                i32::try_from(needed).expect("a group has at most 15 members"),
            )),
            selector: Some(selector(names::pod_selector(&group.name))),
            unhealthy_pod_eviction_policy: Some("AlwaysAllow".to_owned()),
            ..PodDisruptionBudgetSpec::default()
        }),
        status: None,
    }
}

fn service(group: &ValidGroup, name: String, spec: ServiceSpec) -> Service {
    Service {
        metadata: owned(group, name, names::group_labels(&group.name)),
        spec: Some(ServiceSpec { selector: Some(names::pod_selector(&group.name)), ..spec }),
        status: None,
    }
}

pub(super) fn port(name: &str, protocol: &str, port: u16) -> ServicePort {
    ServicePort {
        name: Some(name.to_owned()),
        protocol: Some(protocol.to_owned()),
        port: i32::from(port),
        target_port: Some(IntOrString::String(name.to_owned())),
        ..ServicePort::default()
    }
}
