//! Reads a group's public keys from a file, so that a person need not believe a cluster or a member.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use anyhow::{Context, Result, ensure};
use igra_config::{Config, text};
use igra_crds::{
    SignerGroup, SignerGroupSpec,
    convert::{group_of, local_nodes},
};
use igra_group::Group;
use serde::Deserialize;
use serde_yaml::{Deserializer, Value};

use crate::policy::file::read_yaml;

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
