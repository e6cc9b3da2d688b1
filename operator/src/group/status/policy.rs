//! Says whether a policy is in force: in the status of each group that names it, and in its own.

use std::collections::BTreeSet;

use igra_config::health::{OWNERS, POLICY};
use igra_crds::{
    ConditionStatus, ConditionType, GroupPolicy, GroupPolicyStatus, Reason, SignerGroup, SignerGroupStatus,
};
use k8s_openapi::jiff::Timestamp;
use kube::ResourceExt;

use super::{
    facts::{Facts, Sync, Verdict},
    stamp::stamped,
    summary::summarised,
    words::{described, names, words},
};
use crate::group::{
    members::Line,
    validate::{self, Problem},
};

const UNLIMITED: &str = "anyone may be paid and nothing limits the total, so whoever can ask for a payment can empty the \
                         wallet. Add a volume with `scope: group`";

/// Builds the status of a policy. `users` are the groups that name it.
pub fn policy_status(
    policy: &GroupPolicy,
    problems: &[Problem],
    users: &[&SignerGroup],
    now: Timestamp,
) -> GroupPolicyStatus {
    policy_status_beside(policy, problems, users, None, now)
}

/// The same if a group that cannot be read may name the policy too. `unreadable` is its name.
pub(crate) fn policy_status_beside(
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
        (None, None) => (ConditionStatus::True, Reason::Accepted, "its rules can be enforced".to_owned()),
    };
    let generation = policy.metadata.generation;
    let old = policy.status.as_ref().map(|old| old.conditions.as_slice()).unwrap_or_default();
    let programmed = match unreadable {
        Some(group) => {
            let why =
                format!("the operator cannot read SignerGroup {group}, whose members keep their policy");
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
pub(super) fn programmed(facts: &Facts<'_>) -> Verdict {
    let Some(policy) = facts.policy.filter(|_| facts.policy_hash.is_some()) else {
        let reason = if facts.policy.is_some() { Reason::InvalidPolicy } else { Reason::PolicyNotFound };
        return (
            ConditionStatus::False,
            reason,
            format!("members keep their last good policy: {}", words(facts.problems)),
        );
    };
    if let Some(members) = described(facts.lines.iter().filter(|line| line.has_trouble(POLICY))) {
        return (ConditionStatus::False, Reason::PolicyRefused, members);
    }
    let revision = revision(policy);
    if let Some(members) = names(facts.with_older_policy()) {
        let why = if facts.sync == Sync::UpToDate {
            "that takes about a minute"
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
        Some(silent) => {
            (ConditionStatus::Unknown, Reason::NotReported, format!("no report from {silent} on port 9090"))
        }
        None => {
            let mut message = format!("all running local members enforce policy {revision}");
            if validate::is_unlimited(&policy.spec) {
                message = format!("{message}. Warning: {UNLIMITED}");
            }
            // The check of a ready member can only warn, which it does while a delay runs.
            let delayed = facts.lines.iter().filter(|line| line.status.ready && line.has_trouble(OWNERS));
            if let Some(members) = names(delayed) {
                message = format!("{message}; {members} hold what it loosens until its delay has passed");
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

pub(super) fn approvers_required(facts: &Facts<'_>) -> Verdict {
    let Some(policy) = facts.policy.map(|policy| &policy.spec) else {
        return (ConditionStatus::Unknown, Reason::PolicyNotFound, "there is no policy yet".to_owned());
    };
    if let Some(why) = not_in_force(facts) {
        return (ConditionStatus::Unknown, Reason::PolicyNotInForce, why);
    }
    let trusting =
        policy.sources.iter().filter(|source| source.api.as_ref().is_some_and(|api| api.trust_ingress));
    let names: Vec<&str> = trusting.map(|source| source.name.as_str()).collect();
    if policy.sources.is_empty() {
        let message = "the policy has no source, so nobody can ask for a payment";
        return (ConditionStatus::True, Reason::PaysNothing, message.to_owned());
    }
    if names.is_empty() {
        let message = "every source asks for signatures of its approvers or validators".to_owned();
        return (ConditionStatus::True, Reason::EverySourceHasApprovers, message);
    }
    let message = format!(
        "source {}: anyone who may submit to one member's API can pay within the policy, without any approver",
        names.join(", ")
    );
    (ConditionStatus::False, Reason::TrustIngress, message)
}

/// A signer that still starts has no policy hash, and does not say yet whether it has owners.
pub(super) fn owners_required(facts: &Facts<'_>) -> Verdict {
    let silent = |line: &&Line| line.status.policy_hash.is_none();
    if let Some(members) = names(facts.lines.iter().filter(|line| !silent(line) && !line.is_pinned())) {
        let message = format!("whoever may edit the group or its policy decides alone what {members} sign");
        return (ConditionStatus::False, Reason::NotPinned, message);
    }
    if facts.lines.is_empty() || !facts.strays.is_empty() {
        let message = "the specification has no local member, or lacks one that runs here".to_owned();
        return (ConditionStatus::Unknown, Reason::NotReported, message);
    }
    match names(facts.lines.iter().filter(silent)) {
        Some(members) => (ConditionStatus::Unknown, Reason::NotReported, format!("no report from {members}")),
        None => {
            let message =
                "a policy counts only with its owners' signatures. Whoever can read the keys needs no policy";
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
            ". An editor can also give the keys to {}: take each one that is older than owners off signerImages",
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

fn enforced_by(users: &[&SignerGroup], policy: &GroupPolicy) -> Verdict {
    if users.is_empty() {
        return (ConditionStatus::False, Reason::NotUsed, "no SignerGroup names this policy".to_owned());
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
            format!("the condition PolicyProgrammed of SignerGroup {group} says why"),
        ),
        None => {
            (ConditionStatus::True, Reason::PolicyInForce, "all running local members enforce it".to_owned())
        }
    }
}

/// The name of this version of a policy in a group's status.
pub fn revision(policy: &GroupPolicy) -> String {
    format!("{}@{}", policy.name_any(), policy.metadata.generation.unwrap_or_default())
}
