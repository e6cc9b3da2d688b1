//! Reads a group's public keys from a file, so that a person need not believe a cluster or a member.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use igra_config::{Config, MemberConfig, SIGNED_POLICY_FILE, text};
use igra_crds::{
    SignerGroup, SignerGroupSpec,
    convert::{group_of, local_nodes},
};
use igra_group::Group;
use serde::Deserialize;
use serde_json::json;
use serde_yaml::{Deserializer, Value};

use crate::policy::file::read_yaml;

/// A `config.yaml` does not name its group.
const NAMELESS: &str = "group";
/// The settings that a `config.yaml` and a SignerGroup spell alike.
const OF_THE_WALLET: [&str; 8] = [
    "network",
    "signatureScheme",
    "threshold",
    "quorum",
    "depths",
    "predecessor",
    "scriptOrder",
    "expectedAddress",
];

/// For the public key of each member, its Kaspa nodes.
pub type NodesByMember = BTreeMap<String, BTreeSet<String>>;

/// The group that a SignerGroup or a `config.yaml` describes, and the nodes of the members that it runs.
pub fn read(file: &Path) -> Result<(Group, NodesByMember)> {
    if !manifests(file)?.is_empty() {
        return resource(file).map(|(group, wallet)| (wallet, nodes_of(&group.spec)));
    }
    // The variables of this shell are not those of the member.
    let config = Config::load_with(file, [])?;
    let group = config.group()?;
    let me = group.members().iter().find(|member| member.name == config.member);
    let key = me
        .with_context(|| format!("`member` in {} is not a member of the group in that file", file.display()))?
        .key
        .to_string();
    Ok((group, [(key, config.kaspa_node.endpoints.into_iter().collect())].into()))
}

/// The same for either kind of file. A `config.yaml` gives a SignerGroup with the name `group`.
pub fn as_resource(file: &Path) -> Result<(SignerGroup, Group)> {
    if !manifests(file)?.is_empty() {
        return resource(file);
    }
    let config = Config::load_with(file, [])?;
    let secret = |name: &str| json!({"name": format!("{NAMELESS}-{name}")});
    let member = |member: &MemberConfig| {
        let node = (member.name == config.member).then(|| json!({"endpoints": config.kaspa_node.endpoints}));
        let local = json!({"keySecretRef": secret(&member.name), "kaspaNode": node});
        json!({"name": member.name, "publicKey": member.public_key, "transportId": member.transport_id, "local": local})
    };
    let api = json!({
        "tokensSecretRef": config.api.tokens_file.as_ref().map(|_| secret("tokens")),
        "tlsSecretRef": config.api.tls.as_ref().map(|_| secret("tls")),
    });
    let mut spec = json!(config);
    spec.as_object_mut()
        .into_iter()
        .for_each(|fields| fields.retain(|name, _| OF_THE_WALLET.contains(&name.as_str())));
    (spec["members"], spec["api"]) = (config.members.iter().map(member).collect(), api);
    spec["policyRef"] = json!({"name": NAMELESS});
    Ok((SignerGroup::new(NAMELESS, serde_json::from_value(spec)?), config.group()?))
}

/// The file from which the member with this `config.yaml` reads its policy.
pub fn policy_of(file: &Path) -> Result<PathBuf> {
    let unsigned = Config::load_with(file, [])?.policy_file;
    let signed = unsigned.with_file_name(SIGNED_POLICY_FILE);
    Ok(if signed.exists() { signed } else { unsigned })
}

pub fn resource(file: &Path) -> Result<(SignerGroup, Group)> {
    let invalid = || format!("{} is not a valid SignerGroup", file.display());
    let mut groups = manifests(file)?;
    groups.retain(|manifest| manifest["kind"] == "SignerGroup");
    ensure!(
        groups.len() == 1,
        "{} must contain exactly one SignerGroup, but contains {}",
        file.display(),
        groups.len()
    );
    let resource: SignerGroup = serde_yaml::from_value(groups.remove(0)).with_context(invalid)?;
    let group = group_of(&resource.spec).with_context(invalid)?;
    Ok((resource, group))
}

/// The Kubernetes resources in a file, up to the first document that is not YAML.
pub fn manifests(file: &Path) -> Result<Vec<Value>> {
    let (content, _) = read_yaml(file)?;
    let text = text::decode(&content);
    let documents = Deserializer::from_str(&text).map_while(|document| Value::deserialize(document).ok());
    Ok(documents.filter(|document| document["kind"].is_string()).collect())
}

pub fn nodes_of(spec: &SignerGroupSpec) -> NodesByMember {
    local_nodes(spec).map(|(key, nodes)| (key.to_owned(), nodes.iter().cloned().collect())).collect()
}
