//! Checks `spec.signed` of a GroupPolicy, so that a mistake shows in the status. Signers rely on none of this.

use std::collections::BTreeSet;

use crate::{GroupPolicySpec, SignerGroupSpec};
use igra_config::{ConfigError, PolicyFile, SignedPolicy};
use igra_group::Group;
use serde_json::json;

use super::{
    policy::rules_of,
    problems::{Problem, Problems},
};

const FIELD: &str = "policy.spec.signed";

pub fn signed_policy(spec: &GroupPolicySpec) -> Option<Result<SignedPolicy, ConfigError>> {
    spec.signed.as_ref().map(|text| SignedPolicy::parse("signed".as_ref(), text.as_bytes()))
}

/// The public key and the Kaspa nodes of each local member.
pub fn local_nodes(spec: &SignerGroupSpec) -> impl Iterator<Item = (&str, &[String])> {
    spec.members.iter().filter_map(|member| {
        let node = member.local.as_ref()?.kaspa_node.as_ref().or(spec.kaspa_node.as_ref())?;
        Some((member.public_key.as_str(), node.endpoints.as_slice()))
    })
}

/// The rules of a policy. If it has a signed text, this fails unless enough owners have signed exactly these rules.
pub fn rules_as_signed(spec: &GroupPolicySpec) -> Result<PolicyFile, Problem> {
    let (rules, mut problems) = (rules_of(spec)?, Problems::default());
    says_the_same(spec, &rules, &mut problems);
    problems.0.pop().map_or(Ok(rules), |problem| Err(Problem { field: "spec.signed".to_owned(), ..problem }))
}

/// Members without a pin follow the other fields, and those with one follow the text. So both must say the same.
pub fn says_the_same(spec: &GroupPolicySpec, rules: &PolicyFile, problems: &mut Problems) {
    let Some(signed) = signed_policy(spec) else { return };
    match signed.and_then(|signed| Ok((signed.lacks(), signed.rules("signed".as_ref())?))) {
        Err(error) => problems.policy(FIELD, error.to_string()),
        Ok((0, signed)) if signed == *rules => {}
        Ok((0, signed)) => problems.policy(
            FIELD,
            format!(
                "the owners signed other rules (the difference is in {}): undo the change, or have the \
                 owners sign it with `igra policy sign`. If `kubectl apply` has kept a field that is not in \
                 your file, use `kubectl replace`",
                differing_fields(&signed, rules).join(", ")
            ),
        ),
        Ok((lacks, _)) => problems.policy(FIELD, format!("{lacks} more of its owners must sign")),
    }
}

/// The fields in which two policies differ, by their names in a GroupPolicy, where restrictions are not nested.
fn differing_fields(one: &PolicyFile, other: &PolicyFile) -> Vec<String> {
    let [one, other] = [one, other].map(|rules| {
        let mut fields = json!(rules).as_object().cloned().unwrap_or_default();
        let restrictions = fields.remove("restrictions").unwrap_or_default();
        fields.extend(restrictions.as_object().cloned().unwrap_or_default());
        fields
    });
    let names = BTreeSet::from_iter(one.keys().chain(other.keys()));
    names.into_iter().filter(|name| one.get(*name) != other.get(*name)).cloned().collect()
}

/// Checks that the owners have signed the policy for this group.
pub fn fits(spec: &GroupPolicySpec, group: &Group, problems: &mut Problems) {
    if let Some(Ok(signed)) = signed_policy(spec)
        && let Err(problem) = signed.check_for(group, signed.binding().owners)
    {
        problems.policy(FIELD, problem.what);
    }
}

/// This is a fault of the group and not of the policy. So a policy that takes a node away still reaches the members.
pub fn names_nodes(group: &SignerGroupSpec, spec: &GroupPolicySpec, problems: &mut Problems) {
    let Some(Ok(signed)) = signed_policy(spec) else { return };
    for (key, nodes) in local_nodes(group) {
        if !nodes.iter().any(|node| signed.binding().nodes.get(key).is_some_and(|named| named.contains(node)))
        {
            let what = format!("the signed policy allows none of the Kaspa nodes {}", nodes.join(", "));
            problems.spec("spec.kaspaNode.endpoints", what);
        }
    }
}
