//! The names by which pods in a cluster reach the members' API.

use igra_crds::SignerGroup;
use kube::ResourceExt;

/// The label of the namespaces that `igra init --dir` admits to a group's API. Its value is the group's name.
pub const CLIENT_LABEL: &str = "igra.dev/client-of";

/// A member's name in every namespace, whatever the cluster's domain.
pub fn of_member(group: &SignerGroup, member: &str) -> String {
    format!("{}.{}.svc", pod(group, member), group.namespace().unwrap_or_default())
}

/// The names that the members' certificate must list.
pub fn all(group: &SignerGroup, namespace: &str) -> Vec<String> {
    let local = group.spec.members.iter().filter(|member| member.local.is_some());
    let served = [group.name_any()].into_iter().chain(group.spec.api.inherit_services.clone());
    let short = served.map(|name| format!("{name}-api")).chain(local.map(|it| pod(group, &it.name)));
    short.flat_map(|host| [format!("{host}.{namespace}.svc"), host]).collect()
}

fn pod(group: &SignerGroup, member: &str) -> String {
    format!("{0}-{member}-0.{0}-gossip", group.name_any())
}
