//! Builds the status of a group from what is known about it. These are pure functions.

mod conditions;
mod events;
mod paused;
pub mod payment;
mod policy;
mod summary;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use igra_crds::{
    ConditionStatus, ConditionType, GroupPolicy, GroupPolicyStatus, MemberStatus, Reason, SettingsState,
    SignerGroupSpec, SignerGroupStatus, Tolerates, condition,
};
use igra_group::Group;
use k8s_openapi::{
    apimachinery::pkg::apis::meta::v1::{Condition, Time},
    jiff::Timestamp,
};
use kube::core::error_boundary::InvalidObject;
use serde_json::Value;

pub(crate) use self::policy::policy_status_beside;
use self::summary::summarised;
pub use self::{
    events::{events, payment_events},
    policy::{policy_status, revision},
};
#[allow(deprecated, reason = "the old name is exported")]
pub use crate::old_names::transitions;
use crate::{members::Line, rollout::Step, storage::Volume, validate::Problem};

/// The status, the reason and the message of a condition.
type Verdict = (ConditionStatus, Reason, String);

/// Everything that the status of a group depends on.
pub struct Facts<'a> {
    pub spec: &'a SignerGroupSpec,
    /// `None` if the policy does not exist.
    pub policy: Option<&'a GroupPolicy>,
    /// The hash of the policy file that the signers should have. `None` if the policy is missing or invalid.
    pub policy_hash: Option<String>,
    pub generation: Option<i64>,
    /// The wallet and its terms, if the specification describes valid ones.
    pub group: Option<Group>,
    /// The problems of the group. Empty if it is valid.
    pub problems: &'a [Problem],
    pub sync: Sync,
    /// One for each local member.
    pub lines: &'a [Line],
    /// Members that have a pod in this cluster although the specification does not want one here.
    pub strays: Vec<&'a str>,
    /// How many members in other clusters can approve payments, if a local signer has reported that.
    pub remote_able: Option<usize>,
    /// By the name of the member.
    pub volumes: BTreeMap<String, Volume>,
    /// How new settings reach the pods. `None` if the operator changes nothing now.
    pub rollout: Option<Step>,
    pub old: Option<&'a SignerGroupStatus>,
    pub now: Timestamp,
}

/// Whether the objects in the cluster are as they should be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sync {
    UpToDate,
    /// An annotation has disabled reconciling, so nothing was compared.
    Disabled,
    /// The deprecated `spec.paused` has done the same.
    Paused,
    /// The group is invalid, so nothing was written.
    Nothing,
    /// Somebody else has added fields to one of our objects, and an apply does not remove them.
    ForeignFields(String),
    ForeignOwner(String),
    /// These claims are deleted as soon as their pods end.
    ClaimDeleted(String),
    Failed(String),
}

/// Builds the whole status. A condition whose status has not changed keeps its time.
pub fn status(facts: &Facts<'_>) -> SignerGroupStatus {
    let threshold = facts.group.as_ref().map(Group::threshold);
    let quorum = facts.group.as_ref().map(Group::quorum);
    let ready = facts.ready_count();
    let old = facts.old.map(|old| old.conditions.as_slice()).unwrap_or_default();
    let stamp = |(type_, verdict)| stamped(type_, verdict, facts.generation, old, facts.now);
    let mut members: Vec<MemberStatus> = facts
        .lines
        .iter()
        .map(|line| MemberStatus {
            settings: settings(line, facts.rollout.as_ref(), facts.old),
            ..line.status.clone()
        })
        .collect();
    members.sort_by(|a, b| a.name.cmp(&b.name));
    SignerGroupStatus {
        observed_generation: facts.generation,
        group_id: facts.group.as_ref().map(|group| group.id().to_string()),
        address: facts.group.as_ref().map(|group| group.wallet().address().to_string()),
        threshold: threshold.map(|threshold| format!("{}-of-{}", threshold.needed(), threshold.members())),
        quorum: quorum.map(|quorum| quorum.get()),
        tolerates: threshold.zip(quorum).map(|(threshold, quorum)| Tolerates {
            stopped: quorum.tolerates_stopped(threshold),
            lying: quorum.tolerates_lying(threshold),
        }),
        ready_members: Some(format!("{ready}/{}", facts.lines.len())),
        balance: facts
            .lines
            .iter()
            .find_map(|line| line.health.as_ref()?.balance)
            .map(|balance| balance.to_string()),
        policy_in_force: policy::in_force(facts),
        known_sources: policy::known_sources(facts),
        conditions: summarised(conditions::all(facts).into_iter().chain(paused::condition(facts)).map(stamp)),
        members,
    }
}

/// The member that gets new settings, according to a status.
pub fn updating(status: Option<&SignerGroupStatus>) -> Option<&str> {
    let member = status?.members.iter().find(|member| member.settings == Some(SettingsState::Updating))?;
    Some(&member.name)
}

impl Facts<'_> {
    /// The members whose signers report another policy than the newest valid one.
    pub fn with_older_policy(&self) -> impl Iterator<Item = &Line> {
        let differs = |line: &&Line| {
            line.status
                .policy_hash
                .as_ref()
                .zip(self.policy_hash.as_ref())
                .is_some_and(|(own, newest)| own != newest)
        };
        self.lines.iter().filter(differs)
    }

    fn ready_count(&self) -> usize {
        self.lines.iter().filter(|line| line.status.ready).count()
    }
}

/// `Updating` is not only for display: the next reconcile reads from it which member has the turn.
fn settings(line: &Line, rollout: Option<&Step>, old: Option<&SignerGroupStatus>) -> Option<SettingsState> {
    let changing = match rollout {
        Some(Step::Replace(member) | Step::Await(member) | Step::Stalled(member)) => Some(member.as_str()),
        Some(Step::Written) | None => updating(old),
        Some(Step::Done | Step::NoneToSpare) => None,
    };
    line.is_wanted().then_some(match line.pod.outdated {
        _ if changing == Some(&line.status.name) => SettingsState::Updating,
        true => SettingsState::Outdated,
        false => SettingsState::Updated,
    })
}

/// The status of a group that this version of the operator cannot read.
pub fn unreadable_group(why: &InvalidObject, old: &Value) -> SignerGroupStatus {
    let conditions =
        summarised([ConditionType::Valid, ConditionType::Ready].map(|type_| unreadable(type_, why)));
    SignerGroupStatus {
        observed_generation: why.metadata.generation,
        conditions,
        group_id: old["groupId"].as_str().map(str::to_owned),
        address: old["address"].as_str().map(str::to_owned),
        known_sources: serde_json::from_value(old["knownSources"].clone()).unwrap_or_default(),
        ..SignerGroupStatus::default()
    }
}

/// The status of a policy that this version of the operator cannot read.
pub fn unreadable_policy(why: &InvalidObject) -> GroupPolicyStatus {
    GroupPolicyStatus {
        observed_generation: why.metadata.generation,
        conditions: summarised(
            [ConditionType::Accepted, ConditionType::Programmed].map(|type_| unreadable(type_, why)),
        ),
    }
}

fn unreadable(type_: ConditionType, InvalidObject { error, metadata }: &InvalidObject) -> Condition {
    let message =
        format!("this version of the operator cannot read it, so the members stay as they are: {error}");
    // The old status cannot be read either. With the present time, each reconcile would change it.
    let since = metadata.creation_timestamp.clone().unwrap_or(Time(Timestamp::UNIX_EPOCH));
    condition(type_, ConditionStatus::False, Reason::Unreadable, message, metadata.generation, since)
}

fn stamped(
    type_: ConditionType,
    verdict: Verdict,
    generation: Option<i64>,
    old: &[Condition],
    now: Timestamp,
) -> Condition {
    let (status, reason, message) = verdict;
    since_when(old, condition(type_, status, reason, message, generation, Time(whole_seconds(now))))
}

/// If the condition has the same status as before, keeps the time of its last change.
fn since_when(old: &[Condition], new: Condition) -> Condition {
    match old.iter().find(|old| old.type_ == new.type_) {
        Some(before) if before.status == new.status => {
            Condition { last_transition_time: before.last_transition_time.clone(), ..new }
        }
        Some(_) | None => new,
    }
}

/// The API server keeps only whole seconds. With a finer time, the status would always seem to have changed.
fn whole_seconds(now: Timestamp) -> Timestamp {
    Timestamp::from_second(now.as_second()).expect("a timestamp's seconds make a timestamp")
}
