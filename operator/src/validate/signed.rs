//! Checks `spec.signed` of a GroupPolicy, so that a mistake shows in the status. Signers rely on none of this.

use std::collections::BTreeSet;

use igra_config::{ConfigError, PolicyFile, SignedPolicy};
use igra_crds::{GroupPolicySpec, SignerGroupSpec};
use igra_group::Group;
use serde_json::json;

use super::{
    problems::{Problem, Problems},
    rules_of,
};

const FIELD: &str = "policy.spec.signed";

/// The signed policy in a GroupPolicy, if it has one.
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
pub(super) fn says_the_same(spec: &GroupPolicySpec, rules: &PolicyFile, problems: &mut Problems) {
    let Some(signed) = signed_policy(spec) else { return };
    match signed.and_then(|signed| Ok((signed.lacks(), signed.rules("signed".as_ref())?))) {
        Err(error) => problems.policy(FIELD, error.to_string()),
        Ok((0, signed)) if signed == *rules => {}
        Ok((0, signed)) => problems.policy(
            FIELD,
            format!(
                "the owners signed other rules (the difference is in {}): undo the change, or let them run igra policy sign. \
                 If `kubectl apply` has kept a field that your file lacks, use `kubectl replace`",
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

pub(super) fn fits(spec: &GroupPolicySpec, group: &Group, problems: &mut Problems) {
    if let Some(Ok(signed)) = signed_policy(spec)
        && let Err(problem) = signed.check_for(group, signed.binding().owners)
    {
        problems.policy(FIELD, problem.what);
    }
}

/// This is a fault of the group and not of the policy. So a policy that takes a node away still reaches the members.
pub(super) fn names_nodes(group: &SignerGroupSpec, spec: &GroupPolicySpec, problems: &mut Problems) {
    let Some(Ok(signed)) = signed_policy(spec) else { return };
    for (key, nodes) in local_nodes(group) {
        if !nodes.iter().any(|node| signed.binding().nodes.get(key).is_some_and(|named| named.contains(node)))
        {
            let what = format!("the owners have signed for none of the Kaspa nodes {}", nodes.join(", "));
            problems.spec("spec.kaspaNode.endpoints", what);
        }
    }
}

#[cfg(test)]
mod tests {
    use igra_config::{Approver, ApproverScheme, Binding, Owners, SharedSettings};
    use igra_crds::{GroupPolicy, Reason};
    use igra_keys::{ApproverKey, test_keys::schnorr_key};
    use serde_json::Value;

    use super::*;
    use crate::{
        SignerImages, samples,
        validate::{group_of, policy_file, validate},
    };

    /// The sample policy, signed for the sample group by so many of two owners, and changed afterwards.
    fn signed_by(count: usize, change: impl FnOnce(&mut Value)) -> GroupPolicy {
        let keys =
            [("anna", 11), ("bo", 12)].map(|(name, byte)| (name, ApproverKey::Schnorr(schnorr_key(byte))));
        let owner = |(name, key): &(&str, ApproverKey)| Approver {
            name: (*name).to_owned(),
            scheme: ApproverScheme::Schnorr,
            public_key: key.public_key(),
        };
        let (owners, spec) =
            (Owners::new(2, keys.iter().map(owner).collect()).unwrap(), samples::group(|_| ()).spec);
        let approved = |policy: &mut Value| {
            policy["spec"]["approvers"] = json!([owner(&keys[0])]);
            policy["spec"]["sources"][0]["api"] = json!({"approvers": ["anna"], "approvals": 1});
        };
        let nodes = local_nodes(&spec)
            .map(|(key, nodes)| (key.to_owned(), nodes.iter().cloned().collect()))
            .collect();
        let group = group_of(&spec).unwrap();
        let binding = Binding {
            group: group.id(),
            settings: SharedSettings::of(&group),
            owners: owners.hash(),
            serial: 1,
            nodes,
        };
        let mut signed =
            SignedPolicy::new(binding, &rules_of(&samples::policy(approved).spec).unwrap(), owners);
        keys.iter()
            .take(count)
            .for_each(|(name, key)| signed.add(name, &key.sign(&signed.hash().0)).unwrap());
        samples::policy(|policy| {
            approved(policy);
            policy["spec"]["signed"] = signed.to_yaml().into();
            change(policy);
        })
    }

    fn refusal(policy: &GroupPolicy, change: impl FnOnce(&mut Value)) -> (Reason, String) {
        let mut problems =
            validate(&samples::group(change), Some(policy), &SignerImages::only("image")).unwrap_err();
        let first = problems.remove(0);
        (first.reason, first.what)
    }

    #[test]
    fn a_signed_policy_reaches_the_members_as_it_is() {
        let policy = signed_by(2, |_| ());
        let valid = validate(&samples::group(|_| ()), Some(&policy), &SignerImages::only("image")).unwrap();
        assert_eq!(valid.signed_policy, policy.spec.signed);
    }

    #[test]
    fn an_edit_without_the_owners_is_refused_with_its_cause() {
        let more = |policy: &mut Value| policy["spec"]["amount"]["max"] = "999999".into();
        let lift = |policy: &mut Value| policy["spec"]["lifted"] = json!(["ab".repeat(32)]);
        for (policy, cause) in [
            (signed_by(2, more), "the owners signed other rules (the difference is in amount)"),
            (signed_by(2, lift), "the owners signed other rules (the difference is in lifted)"),
            (signed_by(1, |_| ()), "1 more of its owners must sign"),
            (
                signed_by(2, |policy| policy["spec"]["signed"] = "text: nothing".into()),
                "missing field `owners`",
            ),
        ] {
            assert!(rules_as_signed(&policy.spec).unwrap_err().what.contains(cause));
            let (reason, what) = refusal(&policy, |_| ());
            assert!(reason == Reason::InvalidPolicy && what.contains(cause), "{what}");
        }
    }

    #[test]
    fn members_get_no_settings_with_which_they_would_not_start() {
        let policy = signed_by(2, |_| ());
        let other_node =
            |group: &mut Value| group["spec"]["kaspaNode"]["endpoints"] = json!(["grpc://thief:16110"]);
        let other_peer =
            |group: &mut Value| group["spec"]["members"][1]["transportId"] = "ab".repeat(32).into();

        assert!(refusal(&policy, other_peer).1.contains("signed it for other transport ids"));
        assert!(refusal(&policy, other_node).1.ends_with("none of the Kaspa nodes grpc://thief:16110"));
        assert!(policy_file(&samples::group(other_node).spec, Some(&policy)).is_some());
    }
}
