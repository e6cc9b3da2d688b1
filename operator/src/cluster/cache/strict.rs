//! Reads our custom resources strictly. A field that only a newer definition has may be a limit, so a resource with such
//! a field counts as unreadable. The types themselves stay lenient, so that an older `igra halt` can still stop a group.

use std::{collections::BTreeMap, sync::LazyLock};

use igra_crds::definitions;
use kube::{
    Resource,
    api::DynamicObject,
    core::{DeserializeGuard, error_boundary::InvalidObject},
};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// The cached copy of an unreadable resource has this annotation, with the parts that are still needed.
const REMAINS: &str = "igra.dev/remains";

/// The schema of `spec` in this version, by kind.
static SCHEMAS: LazyLock<BTreeMap<String, Value>> = LazyLock::new(|| {
    let specs = definitions().into_iter().map(|definition| {
        let mut version = json!(definition.spec.versions[0]);
        (definition.spec.names.kind, version["schema"]["openAPIV3Schema"]["properties"]["spec"].take())
    });
    specs.collect()
});

pub(crate) fn read<K>(object: DynamicObject) -> DeserializeGuard<K>
where
    K: Resource<DynamicType = ()> + DeserializeOwned,
{
    let unknown = unknown_field(&object.data["spec"], &SCHEMAS[K::kind(&()).as_ref()]);
    let read = match unknown {
        Some(path) => Err(format!("unknown field spec{path}: upgrade the operator, or remove the field")),
        None => serde_json::from_value(json!(object)).map_err(|error| error.to_string()),
    };
    DeserializeGuard(read.map_err(|error| {
        let DynamicObject { mut metadata, data, types: _ } = object;
        let remains = json!({"policy": data["spec"]["policyRef"]["name"], "status": data["status"]});
        metadata.annotations.get_or_insert_default().insert(REMAINS.to_owned(), remains.to_string());
        InvalidObject { error, metadata }
    }))
}

/// The name of the policy of a group that cannot be read.
pub(crate) fn policy_of(group: &InvalidObject) -> Option<String> {
    remains(group)["policy"].as_str().map(str::to_owned)
}

/// The status of a resource that cannot be read.
pub(crate) fn status_of<S: DeserializeOwned>(object: &InvalidObject) -> Option<S> {
    serde_json::from_value(remains(object)["status"].take()).ok()
}

fn remains(object: &InvalidObject) -> Value {
    let text = object.metadata.annotations.as_ref().and_then(|annotations| annotations.get(REMAINS));
    text.and_then(|text| text.parse().ok()).unwrap_or_default()
}

/// The path of the first field that the schema lacks.
fn unknown_field(value: &Value, schema: &Value) -> Option<String> {
    match value {
        Value::Object(_) if schema["x-kubernetes-preserve-unknown-fields"] == true => None,
        Value::Object(fields) => fields.iter().find_map(|(name, value)| {
            let rest = match schema["properties"].get(name).or(schema.get("additionalProperties")) {
                Some(schema) => unknown_field(value, schema)?,
                None => String::new(),
            };
            Some(format!(".{name}{rest}"))
        }),
        Value::Array(items) => items.iter().enumerate().find_map(|(index, item)| {
            unknown_field(item, &schema["items"]).map(|rest| format!("[{index}]{rest}"))
        }),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use igra_crds::{GroupPolicy, SignerGroup};

    use super::*;
    use crate::samples;

    #[test]
    fn a_field_that_this_version_lacks_is_named_at_any_depth() {
        for (place, path) in [
            ("/spec", "spec.newer:"),
            ("/spec/destinations", "spec.destinations.newer:"),
            ("/spec/sources/0/api", "spec.sources[0].api.newer:"),
        ] {
            let mut policy = json!(samples::policy(|_| {}));
            policy.pointer_mut(place).unwrap()["newer"] = json!(1);
            let error = error_of::<GroupPolicy>(policy).unwrap();
            assert!(error.contains(path), "{error}");
        }
    }

    #[test]
    fn the_keys_of_a_map_and_a_newer_status_are_no_unknown_fields() {
        let mut group = json!(samples::group(|_| {}));
        group["spec"]["pod"] = json!({"nodeSelector": {"disk": "ssd"}});
        group["status"] = json!({"newer": 1});
        assert_eq!(error_of::<SignerGroup>(group), None);
    }

    fn error_of<K: Resource<DynamicType = ()> + DeserializeOwned>(object: Value) -> Option<String> {
        read::<K>(serde_json::from_value(object).unwrap()).0.err().map(|why| why.error)
    }
}
