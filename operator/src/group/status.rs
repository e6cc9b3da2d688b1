//! Builds the status of a group from what is known about it. These are pure functions.

mod conditions;
pub(crate) mod events;
pub(crate) mod facts;
mod policy;
pub(crate) mod summary;
#[cfg(test)]
mod tests;
pub(crate) mod transition_time;
pub(crate) mod words;

pub use self::facts::{Facts, Sync};
pub(crate) use self::policy::name_other_images;
pub use self::{
    events::{events, payment_events},
    policy::{policy_status, revision},
};
use self::{facts::ConditionValue, summary::summarised, transition_time::stamped};
pub use crate::payment_request::status as payment;
use igra_crds::{
    ConditionStatus, ConditionType, GroupPolicyStatus, MemberStatus, Reason, ReserveStatus, SettingsState,
    SignerGroup, SignerGroupStatus, Tolerates, condition,
};
use igra_group::Group;
use k8s_openapi::{
    apimachinery::pkg::apis::meta::v1::{Condition, Time},
    jiff::Timestamp,
};
use kube::core::error_boundary::InvalidObject;
use serde_json::Value;

use crate::group::{members::Line, rollout::Step};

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
        reserve: reserve(facts.lines),
        policy_in_force: policy::in_force(facts),
        known_sources: policy::known_sources(facts),
        conditions: summarised(conditions::all(facts).into_iter().map(stamp)),
        members,
        operator: None,
    }
}

/// Ends the message of `Ready` with one next step, if members keep it from being true.
pub(crate) fn advise(status: &mut SignerGroupStatus, group: &SignerGroup, facts: &Facts<'_>) {
    let is_about_members = |condition: &&mut Condition| {
        condition.type_ == ConditionType::Ready.as_ref()
            && [Reason::MembersNotReady, Reason::Frozen]
                .iter()
                .any(|reason| condition.reason == reason.as_ref())
    };
    let step = facts.verdict().and_then(|verdict| Some(verdict.next?.in_cluster(&group.place(""))));
    if let Some((ready, step)) = status.conditions.iter_mut().find(is_about_members).zip(step) {
        ready.message += &format!(". Next, {}: {}", step.purpose, step.command);
    }
}

/// Adds conditions that count neither for `Ready` nor for `Stalled`.
pub(crate) fn append(
    status: &mut SignerGroupStatus,
    more: Vec<(ConditionType, ConditionValue)>,
    facts: &Facts<'_>,
) {
    let old = facts.old.map(|old| old.conditions.as_slice()).unwrap_or_default();
    let stamp = |(type_, verdict)| stamped(type_, verdict, facts.generation, old, facts.now);
    status.conditions.extend(more.into_iter().map(stamp));
}

/// The member that gets new settings, according to a status.
pub fn updating(status: Option<&SignerGroupStatus>) -> Option<&str> {
    let member = status?.members.iter().find(|member| member.settings == Some(SettingsState::Updating))?;
    Some(&member.name)
}

/// Prefers a member that can read the amounts.
fn reserve(lines: &[Line]) -> Option<ReserveStatus> {
    let reports = lines.iter().filter_map(|line| line.health.as_ref()?.reserve.as_deref());
    reports.min_by_key(|report| report.balance.is_none()).cloned()
}

/// `Updating` is not only for display: the next reconcile reads from it which member has the turn.
fn settings(line: &Line, rollout: Option<&Step>, old: Option<&SignerGroupStatus>) -> Option<SettingsState> {
    let changing = match rollout {
        Some(Step::Replace(member) | Step::Await(member) | Step::Stalled(member)) => Some(member.as_str()),
        Some(Step::Written) | None => updating(old),
        Some(Step::Done | Step::NoneToSpare | Step::TooOld(_)) => None,
    };
    line.is_wanted().then_some(match line.pod.outdated {
        _ if changing == Some(&line.status.name) => SettingsState::Updating,
        true => SettingsState::Outdated,
        false => SettingsState::Updated,
    })
}

pub(crate) fn unreadable_group(why: &InvalidObject, old: &Value) -> SignerGroupStatus {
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

pub(crate) fn unreadable_policy(why: &InvalidObject) -> GroupPolicyStatus {
    GroupPolicyStatus {
        observed_generation: why.metadata.generation,
        conditions: summarised(
            [ConditionType::Accepted, ConditionType::Programmed].map(|type_| unreadable(type_, why)),
        ),
    }
}

fn unreadable(type_: ConditionType, InvalidObject { error, metadata }: &InvalidObject) -> Condition {
    let message = format!(
        "this version of the operator cannot read the resource, so the members keep their current \
         settings and policy: {error}"
    );
    // The old status cannot be read either. With the present time, each reconcile would change it.
    let since = metadata.creation_timestamp.clone().unwrap_or(Time(Timestamp::UNIX_EPOCH));
    condition(type_, ConditionStatus::False, Reason::Unreadable, message, metadata.generation, since)
}
