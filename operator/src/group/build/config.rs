//! Builds the ConfigMaps with a member's settings and its policy.

use std::net::{IpAddr, SocketAddr};

use igra_config::{
    Auth, Config, GroupConfig, MemberConfig, PredecessorConfig, SIGNED_POLICY_FILE, SOURCE_NAMES_FILE,
    TlsConfig,
};
pub(super) use igra_crds::{PASSWORD_FILE, TOKENS_FILE};
use k8s_openapi::api::core::v1::ConfigMap;

use super::{
    names,
    object::{Observed, owned},
};
use crate::group::{
    differ,
    validate::{Local, Place, RateLimit, ValidGroup, ValidMember},
};

pub(super) const CONFIG_DIR: &str = "/etc/igra/config";
pub(super) const CONFIG_FILE: &str = "config.yaml";
pub(super) const KEYS_DIR: &str = "/etc/igra/keys";
pub(super) const PASSWORD_DIR: &str = "/etc/igra/password";
pub(super) const TOKENS_DIR: &str = "/etc/igra/tokens";
pub(super) const VAULT_DIR: &str = "/etc/igra/vault";
pub(crate) const TLS_VOLUME: &str = "tls";
pub(super) const TLS_DIR: &str = "/etc/igra/tls";
/// The keys of a Secret of the type `kubernetes.io/tls`.
pub(super) const TLS_FILES: [&str; 2] = ["tls.crt", "tls.key"];
pub(super) const DATA_DIR: &str = "/var/lib/igra";
/// The key of the policy in a member's live ConfigMap, and the name of the file that the signer reads.
pub const POLICY_FILE: &str = "policy.yaml";
pub(super) const LOG_FILE: &str = "log.yaml";
/// The key of the live ConfigMap with the id of the member's volume.
pub(super) const VOLUME_ID: &str = "volumeId";
/// The keys of a member's Secret. Each one is mounted as a file of the same name.
pub(super) const KEY_FILES: [&str; 2] = ["signing.key", "transport.key"];

pub(super) struct Maps {
    /// Has what a signer reads when it starts. It never changes: other settings get a map with another name. So a member
    /// that restarts by itself does not take up settings that no other member has tried.
    pub start: ConfigMap,
    /// Has what a signer follows while it runs: the policy and the settings of its log. The former names of
    /// sources are here too, because a rename should restart no member.
    pub live: ConfigMap,
}

pub(super) fn maps(
    group: &ValidGroup,
    member: &ValidMember,
    local: &Local,
    volume_id: Option<String>,
    observed: &Observed,
) -> Maps {
    let start = config(group, member, local, observed).to_yaml();
    let log = serde_yaml::to_string(&group.log).expect("the settings of a log can be written as YAML");
    let mut live = vec![(POLICY_FILE, group.policy.to_yaml()), (LOG_FILE, log)];
    live.push((SIGNED_POLICY_FILE, group.signed_policy.clone().unwrap_or_default()));
    live.push((SOURCE_NAMES_FILE, group.former_sources.join("\n")));
    live.extend(volume_id.map(|id| (VOLUME_ID, id)));
    let start_name = names::start_config_name(&group.name, &member.name, &differ::hash_text(&start));
    let mut live = config_map(group, member, names::live_config_name(&group.name, &member.name), live);
    // With the id of the old volume, a restored pod would take its copy of the database for the original.
    live.metadata
        .labels
        .get_or_insert_default()
        .insert("velero.io/exclude-from-backup".into(), "true".into());
    Maps {
        start: ConfigMap {
            immutable: Some(true),
            ..config_map(group, member, start_name, vec![(CONFIG_FILE, start)])
        },
        live,
    }
}

fn config_map(
    group: &ValidGroup,
    member: &ValidMember,
    name: String,
    files: Vec<(&str, String)>,
) -> ConfigMap {
    ConfigMap {
        metadata: owned(group, name, names::member_labels(&group.name, &member.name)),
        data: Some(files.into_iter().map(|(file, text)| (file.to_owned(), text)).collect()),
        ..ConfigMap::default()
    }
}

/// The settings that a signer reads when it starts. They do not have the id of the volume, because a new volume must not
/// restart the pod that has just begun to use it.
fn config(group: &ValidGroup, member: &ValidMember, local: &Local, observed: &Observed) -> Config {
    let all = if observed.is_ipv6 { IpAddr::from([0; 16]) } else { IpAddr::from([0; 4]) };
    let any = |port: u16| SocketAddr::new(all, port);
    let mut config = shared(group).config(&member.name, DATA_DIR, KEYS_DIR, "");
    config.kaspa_node.endpoints = local.endpoints.clone();
    config.gossip.listen = any(group.gossip_port);
    config.api.listen = any(group.api_port);
    config.admin.listen = any(names::ADMIN_PORT);
    config.keys.password_file =
        local.password_secret.as_ref().map(|_| format!("{PASSWORD_DIR}/{PASSWORD_FILE}").into());
    config.keys.vault = local.vault.clone();
    config.policy_file = POLICY_FILE.into();
    if group.tokens_secret.is_some() {
        config.api.auth = Auth::Tokens;
        config.api.tokens_file = Some(format!("{TOKENS_DIR}/{TOKENS_FILE}").into());
    }
    if let Some(RateLimit { per_second, burst }) = group.rate_limit {
        config.api.rate_limit_per_second = per_second;
        config.api.rate_limit_burst = burst;
    }
    config.api.trusted_proxies = group.trusted_proxies.clone();
    config.api.tls = group.tls_secret.as_ref().map(|_| {
        let [certificate_file, key_file] = TLS_FILES.map(|file| format!("{TLS_DIR}/{file}").into());
        TlsConfig { certificate_file, key_file }
    });
    config.audit = group.audit.clone();
    config
}

fn shared(group: &ValidGroup) -> GroupConfig {
    let wallet = group.group.wallet();
    GroupConfig {
        network: group.group.network(),
        signature_scheme: wallet.scheme(),
        threshold: wallet.threshold().needed(),
        quorum: Some(group.group.quorum().get()),
        depths: group.group.depths(),
        dust_sompi: group.group.dust(),
        predecessor: group.group.predecessor().map(PredecessorConfig::from),
        members: group.members.iter().map(|member| entry(group, member)).collect(),
        script_order: group.group.script_order(),
        // The operator has compared it, and setting it later should restart no member.
        expected_address: None,
    }
}

fn entry(group: &ValidGroup, member: &ValidMember) -> MemberConfig {
    let addresses = match &member.place {
        Place::Local(_) => vec![names::pod_dns_name(group, &member.name)],
        Place::Remote { addresses } => addresses.clone(),
    };
    MemberConfig {
        name: member.name.clone(),
        public_key: member.public_key.clone(),
        transport_id: member.transport,
        addresses,
    }
}
