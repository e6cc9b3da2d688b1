//! Stops the pods of suspended members. It scales down the StatefulSets that exist, so it also works if the policy is
//! missing, the specification is invalid, or reconciling is disabled.

use futures::future::join_all;
use igra_crds::SignerGroupSpec;
use kube::{ResourceExt, api::DynamicObject};
use serde_json::{Value, json};

use crate::{
    Error,
    apply::{change_fields, is_controlled_by},
    build::{Kind, MEMBER_LABEL},
    fetch::{FoundGroup, Key},
    reconcile::Operator,
};

/// Scales the StatefulSet of each suspended member to 0. If one fails, the others are scaled anyway.
pub(crate) async fn stop(
    object: &FoundGroup,
    operator: &Operator,
    is_suspended: impl Fn(&str) -> bool,
) -> Result<(), Error> {
    let uid = object.uid().unwrap_or_default();
    let sets = operator.cache.objects(Kind::StatefulSet, &Key::of(object));
    let runs = |set: &&DynamicObject| {
        let member = set.labels().get(MEMBER_LABEL).map(String::as_str).unwrap_or_default();
        is_suspended(member) && is_controlled_by(set, &uid) && number(set, "/spec/replicas") != Some(0)
    };
    let scaled = join_all(sets.iter().filter(runs).map(|set| scale_to_0(set, operator))).await;
    scaled.into_iter().collect()
}

/// Whether the StatefulSet starts no pod any more: it has 0 replicas, and its controller has seen that.
pub(crate) fn is_stopped(set: &DynamicObject) -> bool {
    number(set, "/spec/replicas") == Some(0)
        && number(set, "/status/replicas").unwrap_or_default() == 0
        && number(set, "/status/observedGeneration") == set.metadata.generation
}

pub(crate) fn is_suspended(spec: &SignerGroupSpec, member: &str) -> bool {
    let alone = |name: &str| {
        let found = spec.members.iter().find(|member| member.name == name);
        found.and_then(|member| member.local.as_ref()).is_some_and(|local| local.suspend)
    };
    spec.suspend || alone(member)
}

/// The same for a specification that this version of the operator cannot read as a whole.
pub(crate) fn is_suspended_in_json(spec: &Value, member: &str) -> bool {
    let mut members = spec["members"].as_array().into_iter().flatten();
    spec["suspend"] == true || members.any(|one| one["name"] == member && one["local"]["suspend"] == true)
}

fn number(set: &DynamicObject, path: &str) -> Option<i64> {
    set.data.pointer(path).and_then(Value::as_i64)
}

async fn scale_to_0(set: &DynamicObject, operator: &Operator) -> Result<(), Error> {
    change_fields(operator, Kind::StatefulSet, set, json!({"spec": {"replicas": 0}})).await?;
    tracing::info!(set = %Key::of(set), "scaled to 0: suspended");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(generation: i64, spec: i64, status: Value) -> DynamicObject {
        let object =
            json!({"metadata": {"generation": generation}, "spec": {"replicas": spec}, "status": status});
        serde_json::from_value(object).unwrap()
    }

    #[test]
    fn a_set_is_stopped_when_its_controller_has_seen_the_0_replicas() {
        for (generation, spec, status, stopped) in [
            (2, 0, json!({"observedGeneration": 2, "replicas": 0}), true),
            (2, 0, json!({"observedGeneration": 2}), true),
            (2, 0, json!({"observedGeneration": 1, "replicas": 0}), false),
            (2, 0, json!({"observedGeneration": 2, "replicas": 1}), false),
            (2, 1, json!({"observedGeneration": 2, "replicas": 0}), false),
            (1, 0, json!({}), false),
        ] {
            assert_eq!(is_stopped(&set(generation, spec, status.clone())), stopped, "{spec} {status}");
        }
    }
}
