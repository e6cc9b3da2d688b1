//! Says whether a policy is in force: in the status of each group that names it, and in its own.

use std::collections::BTreeSet;

use igra_crds::{
    ConditionStatus, ConditionType, GroupPolicy, GroupPolicyStatus, Reason, SignerGroup, SignerGroupStatus,
};
use igra_status::check::POLICY;
use k8s_openapi::jiff::Timestamp;
use kube::ResourceExt;

use super::{
    facts::{ConditionValue, Facts, Sync},
    summary::summarised,
    transition_time::stamped,
    words::{described, names, words},
};
use crate::group::{
    members::Line,
    validate::{self, Problem},
};

const UNLIMITED: &str = "the policy allows any destination and does not limit the total, so anyone who \
    can request a payment can empty the wallet. Add a spending limit with `scope: group` to `volumes`";

/// Builds the status of a policy. `users` are the groups that name it, and `unreadable` is one that may.
pub fn policy_status(
    policy: &GroupPolicy,
    problems: &[Problem],
    users: &[&SignerGroup],
    unreadable: Option<&str>,
    now: Timestamp,
) -> GroupPolicyStatus {
    let accepted = match (problems.first(), validate::pays_nothing(&policy.spec)) {
        (Some(first), _) => (ConditionStatus::False, first.reason, words(problems)),
        (None, Some(why)) => {
            (ConditionStatus::True, Reason::PaysNothing, format!("nothing can be paid: {why}"))
        }
        (None, None) if validate::is_unlimited(&policy.spec) => {
            (ConditionStatus::True, Reason::Unlimited, UNLIMITED.to_owned())
        }
        (None, None) => (ConditionStatus::True, Reason::Accepted, "the policy's rules are valid".to_owned()),
    };
    let generation = policy.metadata.generation;
    let old = policy.status.as_ref().map(|old| old.conditions.as_slice()).unwrap_or_default();
    let programmed = match unreadable {
        Some(group) => {
            let why = format!(
                "the operator cannot read SignerGroup {group}, so its members keep their current policy"
            );
            (ConditionStatus::False, Reason::PolicyNotInForce, why)
        }
        None => enforced_by(users, policy),
    };
    let conditions = [(ConditionType::Accepted, accepted), (ConditionType::Programmed, programmed)];
    GroupPolicyStatus {
        observed_generation: generation,
        conditions: summarised(
            conditions.map(|(type_, verdict)| stamped(type_, verdict, generation, old, now)),
        ),
    }
}

/// Whether the signers of a group report the newest policy.
pub(super) fn programmed(facts: &Facts<'_>) -> ConditionValue {
    let Some(policy) = facts.policy.filter(|_| facts.policy_hash.is_some()) else {
        let reason = if facts.policy.is_some() { Reason::InvalidPolicy } else { Reason::PolicyNotFound };
        return (
            ConditionStatus::False,
            reason,
            format!("members keep their last valid policy: {}", words(facts.problems)),
        );
    };
    if let Some(members) = described(facts.lines.iter().filter(|line| line.has_trouble(POLICY))) {
        return (ConditionStatus::False, Reason::PolicyRefused, members);
    }
    let revision = revision(policy);
    if let Some(members) = names(facts.with_older_policy()) {
        let why = if facts.sync == Sync::UpToDate {
            "delivery takes about a minute"
        } else {
            "see the condition Synced"
        };
        return (
            ConditionStatus::False,
            Reason::PolicyArriving,
            format!("policy {revision} has not reached {members} yet; {why}"),
        );
    }
    match names(facts.lines.iter().filter(|line| line.is_wanted() && line.status.policy_hash.is_none())) {
        Some(silent) => (
            ConditionStatus::Unknown,
            Reason::NotReported,
            format!("no health report from {silent} on port 9090"),
        ),
        None => {
            let mut message = format!("all running local members enforce policy {revision}");
            if validate::is_unlimited(&policy.spec) {
                message = format!("{message}. Warning: {UNLIMITED}");
            }
            (ConditionStatus::True, Reason::PolicyInForce, message)
        }
    }
}

/// The last policy that all local members enforced.
pub(super) fn in_force(facts: &Facts<'_>) -> Option<String> {
    match programmed(facts).0 {
        ConditionStatus::True => facts.policy.map(revision),
        ConditionStatus::False | ConditionStatus::Unknown => facts.old?.policy_in_force.clone(),
    }
}

/// The sources of a valid policy, and those of the status before.
pub(super) fn known_sources(facts: &Facts<'_>) -> Vec<String> {
    let valid = facts.policy.filter(|_| facts.policy_hash.is_some());
    let present = valid.iter().flat_map(|policy| &policy.spec.sources).map(|source| &source.name);
    let old = facts.old.iter().flat_map(|old| &old.known_sources);
    Vec::from_iter(BTreeSet::from_iter(present.chain(old).cloned()))
}

pub(super) fn approvers_required(facts: &Facts<'_>) -> ConditionValue {
    let Some(policy) = facts.policy.map(|policy| &policy.spec) else {
        return (
            ConditionStatus::Unknown,
            Reason::PolicyNotFound,
            "the group's GroupPolicy does not exist yet".to_owned(),
        );
    };
    if let Some(why) = not_in_force(facts) {
        return (ConditionStatus::Unknown, Reason::PolicyNotInForce, why);
    }
    let trusting =
        policy.sources.iter().filter(|source| source.api.as_ref().is_some_and(|api| api.trust_ingress));
    let names: Vec<&str> = trusting.map(|source| source.name.as_str()).collect();
    if policy.sources.is_empty() {
        let message = "the policy has no source, so nobody can request a payment";
        return (ConditionStatus::True, Reason::PaysNothing, message.to_owned());
    }
    if names.is_empty() {
        let message = "every source requires signatures from its approvers or validators".to_owned();
        return (ConditionStatus::True, Reason::EverySourceHasApprovers, message);
    }
    let message = format!(
        "source {}: trustIngress is set, so anyone who may submit requests to one member's API can make \
         payments within the policy, without an approver's signature",
        names.join(", ")
    );
    (ConditionStatus::False, Reason::TrustIngress, message)
}

/// A signer that still starts has no policy hash, and does not say yet whether it has owners.
pub(super) fn owners_required(facts: &Facts<'_>) -> ConditionValue {
    let silent = |line: &&Line| line.status.policy_hash.is_none();
    if let Some(members) = names(facts.lines.iter().filter(|line| !silent(line) && !line.is_pinned())) {
        let message = format!(
            "anyone who can edit the SignerGroup or GroupPolicy controls what these members sign, because \
             their keys are not pinned to owners: {members}"
        );
        return (ConditionStatus::False, Reason::NotPinned, message);
    }
    if facts.lines.is_empty() || !facts.strays.is_empty() {
        let message =
            "the spec has no local member, or a pod is running for a member that the spec does not list as \
             local"
                .to_owned();
        return (ConditionStatus::Unknown, Reason::NotReported, message);
    }
    match names(facts.lines.iter().filter(silent)) {
        Some(members) => {
            (ConditionStatus::Unknown, Reason::NotReported, format!("no health report from {members}"))
        }
        None => {
            let message = "the local members accept only policies that the owners have signed. Anyone who can read \
                 the members' keys can still bypass the policy";
            (ConditionStatus::True, Reason::AllPinned, message.to_owned())
        }
    }
}

/// The operator cannot tell how old an image is, so the condition names those that an editor could choose.
pub(crate) fn name_other_images(mut status: SignerGroupStatus, others: &[String]) -> SignerGroupStatus {
    let pinned =
        status.conditions.iter_mut().find(|condition| condition.reason == Reason::AllPinned.as_ref());
    if let Some(pinned) = pinned.filter(|_| !others.is_empty()) {
        pinned.message += &format!(
            ". Anyone who can edit the SignerGroup can also give the keys to these images: {}. Remove any \
             image that is too old to support owners from signerImages in the chart's values",
            others.join(", ")
        );
    }
    status
}

/// Why members may enforce another policy than the one that the group names.
fn not_in_force(facts: &Facts<'_>) -> Option<String> {
    match programmed(facts) {
        (ConditionStatus::False, _, why) => Some(why),
        (ConditionStatus::Unknown, _, why) => (facts.sync != Sync::UpToDate).then_some(why),
        (ConditionStatus::True, _, _) => None,
    }
}

fn enforced_by(users: &[&SignerGroup], policy: &GroupPolicy) -> ConditionValue {
    if users.is_empty() {
        return (ConditionStatus::False, Reason::NotUsed, "no SignerGroup uses this policy".to_owned());
    }
    let enforces = |group: &SignerGroup| {
        group.status.as_ref().is_some_and(|status| {
            status.has(ConditionType::PolicyProgrammed, ConditionStatus::True)
                && status.policy_in_force == Some(revision(policy))
        })
    };
    match users.iter().filter(|group| !enforces(group)).map(|group| group.name_any()).min() {
        Some(group) => (
            ConditionStatus::False,
            Reason::PolicyNotInForce,
            format!(
                "SignerGroup {group} does not report this version of the policy as enforced: see its \
                 condition PolicyProgrammed"
            ),
        ),
        None => (
            ConditionStatus::True,
            Reason::PolicyInForce,
            "all running local members enforce this version of the policy".to_owned(),
        ),
    }
}

/// The name of this version of a policy in a group's status.
pub fn revision(policy: &GroupPolicy) -> String {
    format!("{}@{}", policy.name_any(), policy.metadata.generation.unwrap_or_default())
}
