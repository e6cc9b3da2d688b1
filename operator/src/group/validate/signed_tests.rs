//! Tests of policies that owners have signed.

use igra_config::{Approver, ApproverScheme, Binding, Owners, SharedSettings, SignedPolicy};
use igra_crds::{GroupPolicy, Reason, convert::rules_as_signed};
use igra_keys::{ApproverKey, test_keys::schnorr_key};
use serde_json::{Value, json};

use super::*;
use crate::{SignerImages, samples};

/// The sample policy, signed for the sample group by so many of two owners, and changed afterwards.
fn signed_by(count: usize, change: impl FnOnce(&mut Value)) -> GroupPolicy {
    let keys = [("anna", 11), ("bo", 12)].map(|(name, byte)| (name, ApproverKey::Schnorr(schnorr_key(byte))));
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
    let nodes =
        local_nodes(&spec).map(|(key, nodes)| (key.to_owned(), nodes.iter().cloned().collect())).collect();
    let group = group_of(&spec).unwrap();
    let binding = Binding {
        group: group.id(),
        settings: SharedSettings::of(&group),
        owners: owners.hash(),
        serial: 1,
        nodes,
    };
    let mut signed = SignedPolicy::new(binding, &rules_of(&samples::policy(approved).spec).unwrap(), owners);
    keys.iter().take(count).for_each(|(name, key)| signed.add(name, &key.sign(&signed.hash().0)).unwrap());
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
        (signed_by(2, |policy| policy["spec"]["signed"] = "text: nothing".into()), "missing field `owners`"),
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
    let other_peer = |group: &mut Value| group["spec"]["members"][1]["transportId"] = "ab".repeat(32).into();

    assert!(refusal(&policy, other_peer).1.contains("signed the policy for different transport ids"));
    assert!(refusal(&policy, other_node).1.ends_with("none of the Kaspa nodes grpc://thief:16110"));
    assert!(policy_file(&samples::group(other_node).spec, Some(&policy)).is_some());
}
