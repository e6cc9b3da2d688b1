//! Reads a group's public keys from a file, so that a person need not believe a cluster or a member.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use anyhow::{Context, Result};
use igra_config::Config;
use igra_crds::{SignerGroup, SignerGroupSpec};
use igra_group::Group;
use igra_operator::validate::{group_of, local_nodes};

/// For the public key of each member, its Kaspa nodes.
pub type Nodes = BTreeMap<String, BTreeSet<String>>;

/// The group that a SignerGroup or a `config.yaml` describes, and the nodes of the members that it runs.
pub fn read(file: &Path) -> Result<(Group, Nodes)> {
    let content = std::fs::read(file).with_context(|| format!("could not read {}", file.display()))?;
    let yaml: serde_yaml::Value =
        serde_yaml::from_str(&igra_config::text::decode(&content)).unwrap_or_default();
    if yaml["kind"].is_string() {
        let invalid = || format!("{} is not a valid SignerGroup", file.display());
        let SignerGroup { spec, .. } = serde_yaml::from_value(yaml).with_context(invalid)?;
        return Ok((group_of(&spec).with_context(invalid)?, nodes_of(&spec)));
    }
    // The variables of this shell are not those of the member.
    let config = Config::load_with(file, [])?;
    let group = config.group()?;
    let me = group.members().iter().find(|member| member.name == config.member);
    let key = me.with_context(|| format!("{} names no member of its group", file.display()))?.key.to_string();
    Ok((group, [(key, config.kaspa_node.endpoints.into_iter().collect())].into()))
}

pub fn nodes_of(spec: &SignerGroupSpec) -> Nodes {
    local_nodes(spec).map(|(key, nodes)| (key.to_owned(), nodes.iter().cloned().collect())).collect()
}
