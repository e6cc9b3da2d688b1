//! Gives each condition the time of its last change.

use igra_crds::{ConditionType, condition};
use k8s_openapi::{
    apimachinery::pkg::apis::meta::v1::{Condition, Time},
    jiff::Timestamp,
};

use crate::group::status::facts::Verdict;

pub(crate) fn stamped(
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
pub(crate) fn since_when(old: &[Condition], new: Condition) -> Condition {
    match old.iter().find(|old| old.type_ == new.type_) {
        Some(before) if before.status == new.status => {
            Condition { last_transition_time: before.last_transition_time.clone(), ..new }
        }
        Some(_) | None => new,
    }
}

/// The API server keeps only whole seconds. With a finer time, the status would always seem to have changed.
pub(crate) fn whole_seconds(now: Timestamp) -> Timestamp {
    Timestamp::from_second(now.as_second()).expect("a timestamp's seconds make a timestamp")
}
