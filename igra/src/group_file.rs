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

use crate::policy::file::read_yaml;

/// For the public key of each member, its Kaspa nodes.
pub type Nodes = BTreeMap<String, BTreeSet<String>>;

/// The group that a SignerGroup or a `config.yaml` describes, and the nodes of the members that it runs.
pub fn read(file: &Path) -> Result<(Group, Nodes)> {
    if read_yaml(file)?.1["kind"].is_string() {
        return resource(file).map(|(group, wallet)| (wallet, nodes_of(&group.spec)));
    }
    // The variables of this shell are not those of the member.
    let config = Config::load_with(file, [])?;
    let group = config.group()?;
    let me = group.members().iter().find(|member| member.name == config.member);
    let key = me.with_context(|| format!("{} names no member of its group", file.display()))?.key.to_string();
    Ok((group, [(key, config.kaspa_node.endpoints.into_iter().collect())].into()))
}

/// A SignerGroup's manifest, and the group that it describes.
pub fn resource(file: &Path) -> Result<(SignerGroup, Group)> {
    let invalid = || format!("{} is not a valid SignerGroup", file.display());
    let resource: SignerGroup = serde_yaml::from_value(read_yaml(file)?.1).with_context(invalid)?;
    let group = group_of(&resource.spec).with_context(invalid)?;
    Ok((resource, group))
}

pub fn nodes_of(spec: &SignerGroupSpec) -> Nodes {
    local_nodes(spec).map(|(key, nodes)| (key.to_owned(), nodes.iter().cloned().collect())).collect()
}
