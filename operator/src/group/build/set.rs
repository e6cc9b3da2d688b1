//! Builds the ServiceAccount and the StatefulSet of a member. The pod meets the Pod Security level *restricted*, and no
//! other pod mounts the member's keys.
//!
//! The chart's `admission-bounds.yaml` lets the operator write only pods of this form. A new volume, variable or argument
//! has to be allowed there too.

use std::collections::BTreeMap;

use igra_config::{SIGNED_POLICY_FILE, SOURCE_NAMES_FILE};
use igra_crds::{ImagePullPolicy, PodSettings, PodUser};
use k8s_openapi::{
    api::{
        apps::v1::{StatefulSet, StatefulSetSpec, StatefulSetUpdateStrategy},
        core::v1::{
            Capabilities, ConfigMapKeySelector, ConfigMapProjection, Container, ContainerPort, EnvVar,
            EnvVarSource, HTTPGetAction, KeyToPath, PersistentVolumeClaimVolumeSource, PodAffinityTerm,
            PodAntiAffinity, PodSecurityContext, PodSpec, PodTemplateSpec, Probe, ProjectedVolumeSource,
            ResourceRequirements, SeccompProfile, SecretVolumeSource, SecurityContext, ServiceAccount,
            TopologySpreadConstraint, Volume, VolumeMount, VolumeProjection, WeightedPodAffinityTerm,
        },
    },
    apimachinery::pkg::{
        api::resource::Quantity,
        apis::meta::v1::{LabelSelector, ObjectMeta},
        util::intstr::IntOrString,
    },
};

use super::{config, names, object::owned};
use crate::group::{
    differ,
    validate::{Local, Resources, ValidGroup, ValidMember},
    wallets::wallet_of,
};

/// Images with such a name are loaded by hand, and never pulled. The domain is not ours, and its owner could supply the
/// program that gets the keys. The chart's `_helpers.tpl` has the same rule.
const LOCAL_IMAGES: &str = "igra.dev/";
/// The user and group of the signer's image.
const USER: PodUser = PodUser { run_as_user: Some(65532), run_as_group: Some(65532), fs_group: Some(65532) };
/// The file's owner and group may read it, others may not.
const SECRET_MODE: i32 = 0o440;

pub(super) fn account(group: &ValidGroup, member: &ValidMember) -> ServiceAccount {
    let name = names::set_name(&group.name, &member.name);
    ServiceAccount {
        metadata: owned(group, name, names::member_labels(&group.name, &member.name)),
        automount_service_account_token: Some(false),
        ..ServiceAccount::default()
    }
}

pub(super) fn stateful_set(
    group: &ValidGroup,
    member: &ValidMember,
    local: &Local,
    start_config: &str,
) -> StatefulSet {
    let name = names::set_name(&group.name, &member.name);
    StatefulSet {
        metadata: owned(group, name, names::member_labels(&group.name, &member.name)),
        spec: Some(StatefulSetSpec {
            replicas: Some(if local.suspended { 0 } else { 1 }),
            service_name: Some(names::gossip_service_name(&group.name)),
            pod_management_policy: Some("Parallel".to_owned()),
            // The StatefulSet never replaces a pod by itself: `rollout` decides when.
            update_strategy: Some(StatefulSetUpdateStrategy {
                type_: Some("OnDelete".to_owned()),
                ..StatefulSetUpdateStrategy::default()
            }),
            revision_history_limit: Some(2),
            selector: selector(names::member_selector(&group.name, &member.name)),
            template: template(group, member, local, start_config),
            ..StatefulSetSpec::default()
        }),
        status: None,
    }
}

/// The template has a hash of itself. Pods keep it as an annotation, which shows later whether they are outdated.
///
/// If you change what is hashed, the next upgrade of the operator restarts all members of all groups. The annotations
/// that are added after the hash reach only new pods.
fn template(group: &ValidGroup, member: &ValidMember, local: &Local, start_config: &str) -> PodTemplateSpec {
    let mut labels = local.pod.labels.clone();
    labels.extend(names::member_labels(&group.name, &member.name));
    let mut template = PodTemplateSpec {
        metadata: Some(ObjectMeta {
            labels: Some(labels),
            annotations: Some(local.pod.annotations.clone()),
            ..ObjectMeta::default()
        }),
        spec: Some(pod(group, member, local, start_config)),
    };
    let text = serde_json::to_string(&template).expect("a pod template is JSON");
    let hash = differ::hash_text(&(text + group.restart_revision.as_deref().unwrap_or_default()));
    let ports: Vec<String> = local.kaspa_ports().map(|port| port.to_string()).collect();
    template.metadata.get_or_insert_default().annotations.get_or_insert_default().extend([
        (names::KASPA_PORTS.to_owned(), ports.join(",")),
        (names::TEMPLATE.to_owned(), hash),
        (names::START_CONFIG.to_owned(), start_config.to_owned()),
        (names::WALLET.to_owned(), wallet_of(&group.group).to_string()),
    ]);
    template
}

fn pod(group: &ValidGroup, member: &ValidMember, local: &Local, start_config: &str) -> PodSpec {
    let PodSettings {
        labels: _,
        annotations: _,
        image_pull_secrets,
        node_selector,
        tolerations,
        affinity,
        topology_spread_constraints,
        priority_class_name,
        security_context,
    } = *local.pod.clone();
    let PodUser { run_as_user, run_as_group, fs_group } = security_context.unwrap_or(USER);
    let mut affinity = affinity.unwrap_or_default();
    affinity.pod_anti_affinity.get_or_insert_with(|| apart(group));
    let (volumes, mounts) = volumes(group, member, local, start_config).into_iter().unzip();
    PodSpec {
        service_account_name: Some(names::set_name(&group.name, &member.name)),
        automount_service_account_token: Some(false),
        // Otherwise a Service whose name starts with `igra` would set IGRA_… variables, which a signer reads as
        // configuration.
        enable_service_links: Some(false),
        termination_grace_period_seconds: Some(30),
        security_context: Some(PodSecurityContext {
            run_as_non_root: Some(true),
            run_as_user,
            run_as_group,
            // Without one, the signer could not read its keys.
            fs_group: fs_group.or(run_as_group).or(run_as_user),
            // Another user may have written the files before, even if the volume's root looks right.
            fs_group_change_policy: Some("Always".to_owned()),
            seccomp_profile: Some(SeccompProfile {
                type_: "RuntimeDefault".to_owned(),
                ..SeccompProfile::default()
            }),
            ..PodSecurityContext::default()
        }),
        affinity: Some(affinity),
        topology_spread_constraints: topology_spread_constraints.or_else(|| Some(vec![over_zones(group)])),
        image_pull_secrets,
        node_selector,
        tolerations,
        priority_class_name,
        containers: vec![container(group, member, local, mounts)],
        volumes: Some(volumes),
        ..PodSpec::default()
    }
}

/// Spreads the members of a group over different machines, if there are enough.
fn apart(group: &ValidGroup) -> PodAntiAffinity {
    let term = PodAffinityTerm {
        topology_key: "kubernetes.io/hostname".to_owned(),
        label_selector: Some(selector(names::pod_selector(&group.name))),
        ..PodAffinityTerm::default()
    };
    let preferred = vec![WeightedPodAffinityTerm { weight: 100, pod_affinity_term: term }];
    PodAntiAffinity {
        preferred_during_scheduling_ignored_during_execution: Some(preferred),
        ..PodAntiAffinity::default()
    }
}

fn over_zones(group: &ValidGroup) -> TopologySpreadConstraint {
    TopologySpreadConstraint {
        max_skew: 1,
        topology_key: "topology.kubernetes.io/zone".to_owned(),
        when_unsatisfiable: "ScheduleAnyway".to_owned(),
        label_selector: Some(selector(names::pod_selector(&group.name))),
        ..TopologySpreadConstraint::default()
    }
}

fn container(group: &ValidGroup, member: &ValidMember, local: &Local, mounts: Vec<VolumeMount>) -> Container {
    let config = format!("{}/{}", config::CONFIG_DIR, config::CONFIG_FILE);
    Container {
        name: names::SIGNER_CONTAINER.to_owned(),
        image: Some(group.image.clone()),
        image_pull_policy: pull_policy(group),
        args: Some(["run", "--config", &config].map(str::to_owned).to_vec()),
        env: Some(variables(group, member)),
        ports: Some(vec![
            port(names::GOSSIP_PORT_NAME, "UDP", group.gossip_port),
            port(names::API_PORT_NAME, "TCP", group.api_port),
            port(names::ADMIN_PORT_NAME, "TCP", names::ADMIN_PORT),
        ]),
        // The kubelet emits a warning for each probe that fails, so the first ones wait as long as a usual start takes.
        startup_probe: Some(Probe {
            initial_delay_seconds: Some(2),
            period_seconds: Some(1),
            failure_threshold: Some(120),
            ..probe("/health/live")
        }),
        liveness_probe: Some(Probe {
            period_seconds: Some(10),
            failure_threshold: Some(6),
            ..probe("/health/live")
        }),
        readiness_probe: Some(Probe {
            initial_delay_seconds: Some(5),
            period_seconds: Some(2),
            failure_threshold: Some(3),
            ..probe("/health/ready")
        }),
        resources: Some(resources(&local.resources)),
        security_context: Some(SecurityContext {
            allow_privilege_escalation: Some(false),
            read_only_root_filesystem: Some(true),
            capabilities: Some(Capabilities {
                drop: Some(vec!["ALL".to_owned()]),
                ..Capabilities::default()
            }),
            ..SecurityContext::default()
        }),
        // If the signer could not write why it stopped, Kubernetes takes the last lines of its log.
        termination_message_policy: Some("FallbackToLogsOnError".to_owned()),
        volume_mounts: Some(mounts),
        ..Container::default()
    }
}

/// Settings that are not in `config.yaml`, because they can change without a restart of the signer.
fn variables(group: &ValidGroup, member: &ValidMember) -> Vec<EnvVar> {
    let volume_id = ConfigMapKeySelector {
        name: names::live_config_name(&group.name, &member.name),
        key: config::VOLUME_ID.to_owned(),
        optional: None,
    };
    vec![
        EnvVar {
            name: "IGRA_LOG_SETTINGS_FILE".to_owned(),
            value: Some(config::LOG_FILE.to_owned()),
            value_from: None,
        },
        EnvVar {
            name: "IGRA_VOLUME_ID".to_owned(),
            value: None,
            value_from: Some(EnvVarSource { config_map_key_ref: Some(volume_id), ..EnvVarSource::default() }),
        },
    ]
}

/// Each volume of the pod, with its mount in the signer's container.
fn volumes(
    group: &ValidGroup,
    member: &ValidMember,
    local: &Local,
    start_config: &str,
) -> Vec<(Volume, VolumeMount)> {
    let live_config = names::live_config_name(&group.name, &member.name);
    let live_files = [config::POLICY_FILE, SIGNED_POLICY_FILE, config::LOG_FILE, SOURCE_NAMES_FILE];
    let settings = Volume {
        name: "config".to_owned(),
        projected: Some(ProjectedVolumeSource {
            sources: Some(vec![
                from_config_map(start_config, &[config::CONFIG_FILE]),
                from_config_map(&live_config, &live_files),
            ]),
            ..ProjectedVolumeSource::default()
        }),
        ..Volume::default()
    };
    let data = Volume {
        name: "data".to_owned(),
        persistent_volume_claim: Some(PersistentVolumeClaimVolumeSource {
            claim_name: names::claim_name(&group.name, &member.name),
            ..PersistentVolumeClaimVolumeSource::default()
        }),
        ..Volume::default()
    };
    let mut volumes = vec![
        mounted(settings, config::CONFIG_DIR, Some(true)),
        mounted(secret("keys", &local.key_secret, &config::KEY_FILES), config::KEYS_DIR, Some(true)),
        mounted(data, config::DATA_DIR, None),
    ];
    for (name, given, files, path) in [
        ("tokens", &group.tokens_secret, &[config::TOKENS_FILE][..], config::TOKENS_DIR),
        (config::TLS_VOLUME, &group.tls_secret, &config::TLS_FILES[..], config::TLS_DIR),
        ("password", &local.password_secret, &[config::PASSWORD_FILE][..], config::PASSWORD_DIR),
    ] {
        volumes.extend(given.as_deref().map(|given| mounted(secret(name, given, files), path, Some(true))));
    }
    volumes
}

fn mounted(volume: Volume, path: &str, read_only: Option<bool>) -> (Volume, VolumeMount) {
    let name = volume.name.clone();
    (volume, VolumeMount { name, mount_path: path.to_owned(), read_only, ..VolumeMount::default() })
}

fn from_config_map(name: &str, files: &[&str]) -> VolumeProjection {
    let config_map = ConfigMapProjection { name: name.to_owned(), items: Some(items(files)), optional: None };
    VolumeProjection { config_map: Some(config_map), ..VolumeProjection::default() }
}

fn items(files: &[&str]) -> Vec<KeyToPath> {
    let item = |file: &&str| KeyToPath { key: (*file).to_owned(), path: (*file).to_owned(), mode: None };
    files.iter().map(item).collect()
}

/// A volume with only these keys of a Secret.
fn secret(name: &str, secret: &str, files: &[&str]) -> Volume {
    Volume {
        name: name.to_owned(),
        secret: Some(SecretVolumeSource {
            secret_name: Some(secret.to_owned()),
            default_mode: Some(SECRET_MODE),
            items: Some(items(files)),
            ..SecretVolumeSource::default()
        }),
        ..Volume::default()
    }
}

fn probe(path: &str) -> Probe {
    Probe {
        http_get: Some(HTTPGetAction {
            path: Some(path.to_owned()),
            port: IntOrString::String(names::ADMIN_PORT_NAME.to_owned()),
            ..HTTPGetAction::default()
        }),
        timeout_seconds: Some(5),
        ..Probe::default()
    }
}

fn port(name: &str, protocol: &str, port: u16) -> ContainerPort {
    ContainerPort {
        name: Some(name.to_owned()),
        protocol: Some(protocol.to_owned()),
        container_port: i32::from(port),
        ..ContainerPort::default()
    }
}

fn resources(given: &Resources) -> ResourceRequirements {
    let amounts = |given: &[(&'static str, String)]| {
        let amounts = given.iter().map(|(name, amount)| ((*name).to_owned(), Quantity(amount.clone())));
        (!given.is_empty()).then(|| amounts.collect())
    };
    ResourceRequirements {
        requests: amounts(&given.requests),
        limits: amounts(&given.limits),
        ..ResourceRequirements::default()
    }
}

fn pull_policy(group: &ValidGroup) -> Option<String> {
    let is_local = group.image.starts_with(LOCAL_IMAGES);
    is_local.then_some(ImagePullPolicy::Never).or(group.image_pull_policy).map(|policy| policy.to_string())
}

pub(super) fn selector(labels: BTreeMap<String, String>) -> LabelSelector {
    LabelSelector { match_labels: Some(labels), ..LabelSelector::default() }
}
