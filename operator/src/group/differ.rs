//! Compares an object in the cluster with the object that we want. It uses only the cache, so no request is sent while
//! nothing changes.
//!
//! An object is up to date if three things hold:
//!
//! - Its annotation has the hash of the intent. Only the hash shows that the intent has dropped a field.
//! - It has every value of the intent, and its lists have the same length. Only this shows changes by others.
//! - Its managedFields still contain our apply. Only this shows that another writer has taken over our fields.
//!
//! A platform's webhook may adjust the size and the tolerations of pods in every apply, so those changes are accepted.

use std::borrow::Cow;

use serde_json::{Map, Value};

use crate::FIELD_MANAGER;

/// Annotation with the hash of the intent that was applied last.
pub(crate) const APPLIED: &str = "igra.dev/applied";

/// The place in an entry of managedFields where the fields of a StatefulSet's pods are.
pub(crate) const POD_FIELDS: &str = "/f:spec/f:template/f:spec";

/// Maps that are compared as a whole. In a selector, for example, one more key would select other pods.
const ATOMIC: [&str; 4] = ["selector", "matchLabels", "nodeSelector", "data"];

/// The fields of a StatefulSet that a platform may adjust, each with its name among the managed fields. None of them
/// gives access to a key.
const ADJUSTABLE: [(&str, &str); 2] = [
    ("/spec/template/spec/containers/0/resources", "\"f:resources\""),
    ("/spec/template/spec/tolerations", "\"f:tolerations\""),
];

/// Puts the hash of an object into its annotation.
pub fn sign(object: &mut Value) {
    let hash = hash_text(&object.to_string());
    object["metadata"]["annotations"][APPLIED] = hash.into();
}

pub(crate) fn hash_text(text: &str) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..16].to_owned()
}

/// Whether the live object is as the intent says, so that no request is needed.
pub(crate) fn is_applied(intent: &Value, live: &Value) -> bool {
    let managers = live["metadata"]["managedFields"].as_array();
    managers.is_some_and(|managers| managers.iter().any(is_ours)) && first_difference(intent, live).is_none()
}

pub(crate) fn is_ours(entry: &Value) -> bool {
    entry["manager"] == FIELD_MANAGER && entry["operation"] == "Apply"
}

/// The dotted path of the first field whose value in the live object is not that of the intent.
pub(crate) fn first_difference(intent: &Value, live: &Value) -> Option<String> {
    let mut expected = Cow::Borrowed(intent);
    for (pointer, managed) in ADJUSTABLE {
        if let (Some(wanted), Some(found)) = (intent.pointer(pointer), live.pointer(pointer))
            && wanted != found
            && keeps(found, wanted)
            && !is_managed_by_others(live, managed)
        {
            *expected.to_mut().pointer_mut(pointer).expect("the intent has this field") = found.clone();
        }
    }
    difference(&expected, live, "")
}

/// Whether every key and every item of `wanted` is still there. Single values may differ.
fn keeps(found: &Value, wanted: &Value) -> bool {
    match (found, wanted) {
        (Value::Object(found), Value::Object(wanted)) => {
            wanted.iter().all(|(key, wanted)| found.get(key).is_some_and(|found| keeps(found, wanted)))
        }
        (Value::Array(found), Value::Array(wanted)) => wanted.iter().all(|item| found.contains(item)),
        (_, _) => true,
    }
}

/// A webhook's changes have no manager. Those of a person do, and an apply undoes them.
fn is_managed_by_others(live: &Value, field: &str) -> bool {
    let others = live["metadata"]["managedFields"].as_array().into_iter().flatten().filter(|it| !is_ours(it));
    others.filter_map(|it| it["fieldsV1"].pointer(POD_FIELDS)).any(|pod| pod.to_string().contains(field))
}

/// The dotted path of a field that somebody added to a StatefulSet's pods and that the intent does not have. An apply
/// leaves such fields alone. Another container, a command or a variable could be used to read the member's key.
pub(crate) fn foreign_pod_field(intent: &Value, live: &Value) -> Option<String> {
    let pod = intent.pointer("/spec/template/spec")?;
    live["metadata"]["managedFields"].as_array()?.iter().find_map(|entry| {
        let fields = entry["fieldsV1"].pointer(POD_FIELDS)?;
        let field = unwanted(fields, pod, "spec.template.spec")?;
        Some(format!("{field}, which {} added", entry["manager"].as_str().unwrap_or("somebody")))
    })
}

/// The first managed field that has no value in the intent.
fn unwanted(fields: &Value, wanted: &Value, path: &str) -> Option<String> {
    fields.as_object()?.iter().find_map(|(key, inner)| {
        let (found, path) = match key.split_once(':')? {
            ("f", name) => (wanted.get(name), format!("{path}.{name}")),
            ("k", keys) => {
                let keys: Map<String, Value> = serde_json::from_str(keys).ok()?;
                let is_it = |item: &&Value| keys.iter().all(|(key, value)| item.get(key) == Some(value));
                let names: Vec<String> =
                    keys.values().map(|value| value.to_string().replace('"', "")).collect();
                (wanted.as_array()?.iter().find(is_it), format!("{path}[{}]", names.join(" ")))
            }
            (_, _) => return None,
        };
        match found {
            Some(found) => unwanted(inner, found, &path),
            None => Some(path),
        }
    })
}

fn difference(intent: &Value, live: &Value, path: &str) -> Option<String> {
    match (intent, live) {
        (Value::Object(wanted), Value::Object(found)) => {
            let last = path.rsplit('.').next().unwrap_or_default();
            if ATOMIC.contains(&last) && wanted.len() != found.len() && !holds_other_fields(wanted) {
                return Some(path.trim_start_matches('.').to_owned());
            }
            wanted.iter().find_map(|(key, value)| {
                difference(value, found.get(key).unwrap_or(&Value::Null), &format!("{path}.{key}"))
            })
        }
        (Value::Array(wanted), Value::Array(found)) if wanted.len() == found.len() => {
            let mut pairs = wanted.iter().zip(found).enumerate();
            pairs.find_map(|(at, (wanted, found))| difference(wanted, found, &format!("{path}[{at}]")))
        }
        (wanted, found) if wanted == found => None,
        // The API server drops empty values, which a user may write into the settings of a pod.
        (wanted, Value::Null) if is_empty(wanted) => None,
        (_, _) => Some(path.trim_start_matches('.').to_owned()),
    }
}

fn is_empty(value: &Value) -> bool {
    value == "" || value.as_array().is_some_and(Vec::is_empty) || value.as_object().is_some_and(Map::is_empty)
}

/// A label selector is not a map of labels itself, but contains one.
fn holds_other_fields(map: &Map<String, Value>) -> bool {
    map.contains_key("matchLabels") || map.contains_key("matchExpressions")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn live() -> Value {
        json!({
            "metadata": {
                "name": "a",
                "uid": "1",
                "managedFields": [{"manager": FIELD_MANAGER, "operation": "Apply"}, {"manager": "kubectl", "operation": "Update"}],
            },
            "spec": {"selector": {"a": "1"}, "replicas": 1, "containers": [{"name": "x", "image": "y", "terminationMessagePath": "/dev"}]},
        })
    }

    fn intent() -> Value {
        json!({
            "metadata": {"name": "a"},
            "spec": {"selector": {"a": "1"}, "replicas": 1, "containers": [{"name": "x", "image": "y"}]},
        })
    }

    #[test]
    fn defaults_of_the_api_server_do_not_count_as_a_difference() {
        assert!(is_applied(&intent(), &live()));
    }

    #[test]
    fn every_kind_of_drift_is_seen() {
        for (path, value) in [
            ("/spec/replicas", json!(2)),
            ("/spec/selector", json!({"a": "1", "b": "2"})),
            ("/spec/containers", json!([])),
            ("/spec/containers", json!([{"name": "x", "image": "y"}, {"name": "z"}])),
            ("/spec/containers/0/image", json!("other")),
            ("/metadata/managedFields", json!([{"manager": "kubectl", "operation": "Apply"}])),
        ] {
            let mut drifted = live();
            *drifted.pointer_mut(path).unwrap() = value;
            assert!(!is_applied(&intent(), &drifted), "{path}");
        }
    }

    #[test]
    fn a_field_that_somebody_added_to_the_pods_is_found() {
        let pod = json!({"volumes": [{"name": "keys"}], "containers": [{"name": "signer", "args": ["run"]}]});
        let intent = json!({"spec": {"template": {"spec": pod}}});
        let found = |fields: Value| {
            let fields = json!({"f:spec": {"f:template": {"f:spec": fields}}});
            let entry = json!({"manager": "kubectl", "operation": "Update", "fieldsV1": fields});
            foreign_pod_field(&intent, &json!({"metadata": {"managedFields": [entry]}}))
        };
        let signer =
            |field: &str| json!({"f:containers": {".": {}, "k:{\"name\":\"signer\"}": {".": {}, field: {}}}});
        let told = |path: &str| Some(format!("spec.template.spec.{path}, which kubectl added"));
        assert_eq!(found(signer("f:args")), None);
        assert_eq!(found(signer("f:command")), told("containers[signer].command"));
        assert_eq!(found(json!({"f:initContainers": {}})), told("initContainers"));
        let volume = json!({"f:volumes": {"k:{\"name\":\"other\"}": {}}});
        assert_eq!(found(volume), told("volumes[other]"));
    }

    #[test]
    fn a_webhook_may_adjust_resources_and_tolerations_and_a_person_may_not() {
        let set = |image: &str, requests: Value, tolerations: Value| {
            let container = json!({"image": image, "resources": {"requests": requests}});
            json!({"spec": {"template": {"spec": {"containers": [container], "tolerations": tolerations}}}})
        };
        let intent = set("a", json!({"memory": "64Mi"}), json!([{"key": "own"}]));
        let (raised, more) = (json!({"memory": "1Gi", "cpu": "1"}), json!([{"key": "own"}, {"key": "arch"}]));
        let mut edited = set("a", raised.clone(), more.clone());
        let fields =
            json!({"f:spec": {"f:template": {"f:spec": {"f:containers": {"k:{}": {"f:resources": {}}}}}}});
        edited["metadata"] = json!({"managedFields": [{"manager": "kubectl", "fieldsV1": fields}]});
        let differs = |live: Value| first_difference(&intent, &live).unwrap_or_default();

        assert_eq!(differs(set("a", raised.clone(), more.clone())), "");
        assert!(differs(edited).ends_with("requests.memory"));
        assert!(differs(set("a", json!({}), more.clone())).ends_with("requests.memory"));
        assert!(differs(set("a", raised.clone(), json!([{"key": "arch"}]))).contains("tolerations"));
        assert!(differs(set("b", raised, more)).ends_with("image"));
    }

    #[test]
    fn another_intent_has_another_hash() {
        let hash = |replicas: u8| {
            let mut object = intent();
            object["spec"]["replicas"] = json!(replicas);
            sign(&mut object);
            object["metadata"]["annotations"][APPLIED].clone()
        };
        assert_eq!(hash(1), hash(1));
        assert_ne!(hash(1), hash(2));
    }
}
