//! Checks the members of a group: their names and transport ids, where each one runs, and what a local member needs.

use igra_config::{HostPort, VaultSettings};
use igra_crds::{
    KaspaNodeSpec, LocalMember, MEMBER_NAME_MAX, MemberExpose, MemberSpec, MemberStorage, PodSettings,
    RESERVED_MEMBER_NAMES, ResourceAmounts, ResourcesSpec, SignerGroupSpec, StorageSpec,
    convert::problems::{Problems, transport_id},
};
use igra_group::TransportId;

use crate::group::{
    labels::{MANAGED_BY_LABEL, NAME_LABEL},
    quantity,
};

#[derive(Clone, Debug, PartialEq)]
pub struct ValidMember {
    /// Lower-case letters and digits. The names of the member's objects contain it.
    pub name: String,
    /// The public signing key in hex, as the specification has it.
    pub public_key: String,
    /// The public key with which peers check the member's messages.
    pub transport: TransportId,
    /// Whether this cluster runs the member, with the settings for either case.
    pub place: Place,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Place {
    /// In this cluster.
    Local(Box<Local>),
    /// In another cluster. The addresses are those of its gossip port.
    Remote {
        /// At least one. Local members find this member there.
        addresses: Vec<HostPort>,
    },
}

/// The settings from which a local member's objects are built.
#[derive(Clone, Debug, PartialEq)]
pub struct Local {
    /// The name of the Secret with the member's `signing.key` and `transport.key`.
    pub key_secret: String,
    /// `None` if the signing key is not encrypted.
    pub password_secret: Option<String>,
    /// Its own Kaspa nodes, or else the group's, as `grpc://host:port`. There is at least one.
    pub endpoints: Vec<String>,
    /// Its own CPU and memory, or else the group's, with defaults for what is left out.
    pub resources: Resources,
    /// The group's storage, with the fields that the member sets replaced.
    pub storage: Storage,
    /// The member's pod settings, filled up with those of the group.
    pub pod: Box<PodSettings>,
    /// Its own settings for the Service that `gossip.expose` makes. Empty if it has none.
    pub expose: MemberExpose,
    /// Whether the member or the whole group has `suspend`.
    pub suspended: bool,
    /// `None` if no Vault unwraps its keys.
    pub vault: Option<VaultSettings>,
}

/// Quantities by resource name, in the form of the API server.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Resources {
    /// The `cpu` and `memory` that are reserved for the signer's container.
    pub requests: Vec<(&'static str, String)>,
    /// The most that the container may use. It has `cpu` only if the specification limits that.
    pub limits: Vec<(&'static str, String)>,
}

/// The settings of a member's claim: those that the group asks for, or those that a claim has.
#[derive(Clone, Debug, PartialEq)]
pub struct Storage {
    /// In the form of the API server.
    pub size: String,
    /// The name of the storage class. With `None`, a new claim gets the cluster's default class.
    pub class: Option<String>,
    /// As Kubernetes names them, for example `ReadWriteOncePod`. A group asks for exactly one.
    pub access_modes: Vec<String>,
}

impl Local {
    /// The ports of its Kaspa nodes.
    pub(crate) fn kaspa_ports(&self) -> impl Iterator<Item = u16> {
        self.endpoints.iter().filter_map(|endpoint| endpoint.rsplit_once(':')?.1.parse().ok())
    }
}

/// Checks every member of the specification, in its order. An invalid member is `None`.
pub(super) fn all(spec: &SignerGroupSpec, problems: &mut Problems) -> Vec<Option<ValidMember>> {
    spec.members.iter().enumerate().map(|(at, member)| one(spec, at, member, problems)).collect()
}

fn one(
    spec: &SignerGroupSpec,
    at: usize,
    member: &MemberSpec,
    problems: &mut Problems,
) -> Option<ValidMember> {
    let MemberSpec { name, public_key, transport_id: transport, local, remote } = member;
    let field = |rest: &str| format!("spec.members[{at}]{rest}");
    check_name(name, &field(".name"), problems);
    let transport = transport_id(transport);
    if transport.is_none() {
        problems.spec(field(".transportId"), "transportId must be 64 digits of lower-case hex");
    }
    let place = match (local, remote) {
        (Some(local), None) => {
            self::local(spec, local, &field(".local"), problems).map(Box::new).map(Place::Local)
        }
        (None, Some(remote)) => addresses(&remote.addresses, &field(".remote.addresses"), problems),
        (Some(_), Some(_)) | (None, None) => {
            let has = if local.is_some() { "both local and remote" } else { "neither local nor remote" };
            problems.spec(field(""), format!("member {name} has {has}; exactly one is needed"));
            None
        }
    };
    Some(ValidMember {
        name: name.clone(),
        public_key: public_key.clone(),
        transport: transport?,
        place: place?,
    })
}

fn check_name(name: &str, field: &str, problems: &mut Problems) {
    let letters = name.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
    if name.is_empty() || name.len() > MEMBER_NAME_MAX || !letters {
        let what = format!(
            "a member's name must have 1 to {MEMBER_NAME_MAX} characters, lower-case letters and digits \
             only"
        );
        problems.spec(field, what);
    }
    if RESERVED_MEMBER_NAMES.contains(&name) {
        problems.spec(field, "this name is reserved (api, gossip, node, policy)");
    }
}

fn addresses(texts: &[String], field: &str, problems: &mut Problems) -> Option<Place> {
    let addresses: Vec<HostPort> = texts.iter().filter_map(|text| text.parse().ok()).collect();
    if addresses.len() < texts.len() || addresses.is_empty() {
        problems.spec(
            field,
            "at least one address is needed, and each must be host:port, for example gamma.example.org:31120",
        );
        return None;
    }
    Some(Place::Remote { addresses })
}

fn local(
    spec: &SignerGroupSpec,
    member: &LocalMember,
    field: &str,
    problems: &mut Problems,
) -> Option<Local> {
    let LocalMember {
        key_secret_ref,
        key_password_secret_ref,
        vault,
        kaspa_node,
        resources,
        storage,
        pod,
        expose,
        suspend,
    } = member;
    let endpoints = match (kaspa_node, &spec.kaspa_node) {
        (Some(own), _) => endpoints(own, &format!("{field}.kaspaNode.endpoints"), problems),
        (None, Some(groups)) => endpoints(groups, "spec.kaspaNode.endpoints", problems),
        (None, None) => {
            problems.spec(
                "spec.kaspaNode",
                "every local member needs a Kaspa node: set spec.kaspaNode, or local.kaspaNode for each \
                 member",
            );
            None
        }
    };
    let resources = match resources {
        Some(own) => self::resources(own, &format!("{field}.resources"), problems),
        None => self::resources(&spec.resources.clone().unwrap_or_default(), "spec.resources", problems),
    };
    let storage = self::storage(storage.clone().unwrap_or_default(), &spec.storage, field, problems);
    let pod = self::pod(pod.as_deref(), field, problems).or(self::pod(spec.pod.as_deref(), "spec", problems));
    if expose.is_some() && spec.gossip.expose.is_none() {
        problems.spec(
            format!("{field}.expose"),
            "this field has no effect without spec.gossip.expose: set spec.gossip.expose, or remove this \
             field",
        );
    }
    let vault = vault.clone().map(VaultSettings::from);
    if let Some(Err(problem)) = vault.as_ref().map(VaultSettings::check) {
        problems.spec(format!("{field}.vault.{}", problem.key), problem.what);
    }
    Some(Local {
        key_secret: key_secret_ref.name.clone(),
        password_secret: key_password_secret_ref.clone().map(|secret| secret.name),
        endpoints: endpoints?,
        resources,
        storage: storage?,
        pod: Box::new(pod),
        expose: expose.clone().unwrap_or_default(),
        suspended: *suspend || spec.suspend,
        vault,
    })
}

fn endpoints(node: &KaspaNodeSpec, field: &str, problems: &mut Problems) -> Option<Vec<String>> {
    let is_endpoint = |text: &String| {
        text.strip_prefix("grpc://").is_some_and(|address| address.parse::<HostPort>().is_ok())
    };
    if node.endpoints.is_empty() || !node.endpoints.iter().all(is_endpoint) {
        problems.spec(field, "at least one endpoint is needed, and each must be grpc://host:port");
        return None;
    }
    Some(node.endpoints.clone())
}

/// Kubernetes reads a quantity without a unit as bytes. No pod starts with such a limit, and its events do not say why.
const LEAST_MEMORY: &str = "8Mi";
const DEFAULT_REQUESTS: [(&str, &str); 2] = [("cpu", "50m"), ("memory", "64Mi")];
const DEFAULT_LIMITS: [(&str, &str); 1] = [("memory", "512Mi")];

pub(crate) fn resources(given: &ResourcesSpec, field: &str, problems: &mut Problems) -> Resources {
    let ResourcesSpec { requests, limits } = given;
    let mut amounts = |given: &Option<ResourceAmounts>, part: &str| {
        let ResourceAmounts { cpu, memory } = given.clone().unwrap_or_default();
        let mut canonical = Vec::new();
        for (name, text) in [("cpu", cpu), ("memory", memory)] {
            let Some(text) = text else { continue };
            match quantity::canonical(&text) {
                Some(text) => canonical.push((name, text)),
                None => problems.spec(
                    format!("{field}.{part}.{name}"),
                    format!("{name} must be a positive quantity, for example 10Gi or 500m"),
                ),
            }
        }
        canonical
    };
    let given = Resources { requests: amounts(requests, "requests"), limits: amounts(limits, "limits") };
    if given
        .limits
        .iter()
        .any(|(name, amount)| *name == "memory" && quantity::is_larger(LEAST_MEMORY, amount))
    {
        let what = format!("the pod cannot start with less than {LEAST_MEMORY}: specify a unit, as in 512Mi");
        problems.spec(format!("{field}.limits.memory"), what);
    }
    filled(given)
}

/// Adds the defaults for what is left out. Without a limit for memory, nothing would warn before the machine is full.
fn filled(mut given: Resources) -> Resources {
    let find = |amounts: &[(&str, String)], name: &str| {
        amounts.iter().find(|(known, _)| *known == name).map(|(_, amount)| amount.clone())
    };
    for (name, amount) in DEFAULT_LIMITS {
        if find(&given.limits, name).is_none() {
            let larger = find(&given.requests, name).filter(|request| quantity::is_larger(request, amount));
            given.limits.push((name, larger.unwrap_or_else(|| amount.to_owned())));
        }
    }
    for (name, amount) in DEFAULT_REQUESTS {
        if find(&given.requests, name).is_none() {
            let smaller = find(&given.limits, name).filter(|limit| quantity::is_larger(amount, limit));
            given.requests.push((name, smaller.unwrap_or_else(|| amount.to_owned())));
        }
    }
    given
}

fn storage(own: MemberStorage, group: &StorageSpec, field: &str, problems: &mut Problems) -> Option<Storage> {
    let MemberStorage { size, storage_class_name, access_mode } = own;
    let field = if size.is_some() { field } else { "spec" };
    let Some(size) = quantity::canonical(size.as_ref().unwrap_or(&group.size)) else {
        problems.spec(format!("{field}.storage.size"), "size must be a positive quantity, for example 10Gi");
        return None;
    };
    Some(Storage {
        size,
        class: storage_class_name.or(group.storage_class_name.clone()),
        access_modes: vec![access_mode.unwrap_or(group.access_mode).to_string()],
    })
}

/// The API server checks the other settings when the operator writes the StatefulSet.
fn pod(given: Option<&PodSettings>, field: &str, problems: &mut Problems) -> PodSettings {
    let settings = given.cloned().unwrap_or_default();
    let is_reserved = |key: &&String| {
        key.starts_with("igra.dev/") || [NAME_LABEL, MANAGED_BY_LABEL].contains(&key.as_str())
    };
    for (part, keys) in [("labels", settings.labels.keys()), ("annotations", settings.annotations.keys())] {
        for key in keys.filter(is_reserved) {
            problems.spec(format!("{field}.pod.{part}"), format!("{key} is reserved for the operator"));
        }
    }
    settings
}
