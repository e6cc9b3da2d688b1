//! `igra-operator plan`: shows the objects that the operator would create for a SignerGroup, without a cluster.

use std::collections::BTreeMap;

use anyhow::{Context as _, bail};
use igra_crds::{GroupPolicy, SignerGroup, role::Role};
use kube::ResourceExt;
use serde::Deserialize;

use crate::{
    SignerImages,
    group::{
        build,
        companion::describe::describe,
        validate::{Problem, ValidGroup, validate},
    },
};

/// The address, the group id and the objects of each group in the text, as YAML with comments.
pub(crate) fn plan(text: &str, signer_image: &str) -> anyhow::Result<String> {
    let (groups, policies) = read(text)?;
    if groups.is_empty() {
        bail!("there is no SignerGroup in the file");
    }
    groups.iter().map(|group| one(group, &policies, signer_image)).collect()
}

fn read(text: &str) -> anyhow::Result<(Vec<SignerGroup>, Vec<GroupPolicy>)> {
    let (mut groups, mut policies) = (Vec::new(), Vec::new());
    for document in serde_yaml::Deserializer::from_str(text) {
        let value = serde_json::Value::deserialize(document).context("could not read the file as YAML")?;
        match value["kind"].as_str() {
            Some("SignerGroup") => {
                groups.push(serde_json::from_value(value).context("could not read the SignerGroup")?)
            }
            Some("GroupPolicy") => {
                policies.push(serde_json::from_value(value).context("could not read the GroupPolicy")?)
            }
            Some(_) | None => {}
        }
    }
    Ok((groups, policies))
}

fn one(group: &SignerGroup, policies: &[GroupPolicy], signer_image: &str) -> anyhow::Result<String> {
    let policy = policies.iter().find(|policy| policy.name_any() == group.spec.policy_ref.name);
    // It is not known here which images the operator in the cluster allows.
    let images = SignerImages::only(group.spec.image.as_deref().unwrap_or(signer_image));
    let invalid = |problems: Vec<Problem>| {
        let lines = problems.iter().map(|problem| format!("\n  {problem}"));
        anyhow::anyhow!("SignerGroup {} is invalid:{}", group.name_any(), lines.collect::<String>())
    };
    let valid = validate(group, policy, &images).map_err(invalid)?;
    let mut text = head(&valid);
    if let Some(image) = &group.spec.image {
        text.push_str(&format!("# image {image}: the operator must be installed with it (signerImages)\n"));
    }
    // A PVC has a UID only when it exists, so the configuration shown here has no volumeId.
    let mut intents = build::first_objects(&valid, &BTreeMap::new());
    for companion in Role::all().filter_map(|role| describe(role, group, policy?, &valid)) {
        intents.extend(build::companion::objects(&valid, &companion.map_err(invalid)?, false));
    }
    for intent in intents {
        text.push_str("---\n");
        text.push_str(&serde_yaml::to_string(&intent.object).context("could not write an object as YAML")?);
    }
    Ok(text)
}

fn head(valid: &ValidGroup) -> String {
    let (group, threshold) = (&valid.group, valid.group.threshold());
    format!(
        "# SignerGroup {}: {}-of-{} on {}, quorum {}\n# address {}\n# group id {}\n",
        valid.name,
        threshold.needed(),
        threshold.members(),
        group.network(),
        group.quorum().get(),
        group.wallet().address(),
        group.id()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const GROUP: &str = include_str!("../../../manifests/samples/group.yaml");
    const POLICY: &str = include_str!("../../../manifests/samples/policy.yaml");

    #[test]
    fn a_plan_shows_address_and_objects() {
        let plan = plan(&format!("{GROUP}---\n{POLICY}"), "signer:1").unwrap();
        assert!(
            plan.starts_with("# SignerGroup treasury: 2-of-3 on simnet, quorum 2\n# address kaspasim:p"),
            "{plan}"
        );
        assert_eq!(plan.matches("kind: StatefulSet").count(), 3);
    }

    #[test]
    fn a_plan_says_that_the_operator_must_be_installed_with_the_groups_image() {
        let group = GROUP.replace("spec:\n", "spec:\n  image: signer:2\n");
        let plan = plan(&format!("{group}---\n{POLICY}"), "signer:1").unwrap();
        assert!(plan.contains("# image signer:2: the operator must"), "{plan}");
        assert_eq!(plan.matches("image: signer:2").count(), 3);
    }

    #[test]
    fn a_plan_of_an_invalid_group_says_which_field_and_why() {
        let error = plan(&GROUP.replace("threshold: 2", "threshold: 4"), "signer:1").unwrap_err().to_string();
        assert!(error.contains("spec.threshold: ") && error.contains("spec.policyRef.name: "), "{error}");
    }
}
