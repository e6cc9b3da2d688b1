//! Writes the reference of the resources' fields from their definitions.

use std::{fmt::Write, path::Path};

use anyhow::{Context, Result};
use serde_json::Value;

use super::tables::row;
use crate::places;

const KINDS: [&str; 3] = ["signergroups", "grouppolicies", "paymentrequests"];
/// Kubernetes defines what is inside these.
const OF_KUBERNETES: [&str; 10] = [
    "affinity",
    "apiFrom",
    "conditions",
    "extraEgress",
    "imagePullSecrets",
    "metricsFrom",
    "resources",
    "securityContext",
    "tolerations",
    "topologySpreadConstraints",
];
/// Objects whose fields have rows in another place, each with a sentence that says where.
const ELSEWHERE: [(&str, &str); 3] = [
    ("members[].local.pod", "It has the same fields as `pod`."),
    ("sources[].hyperlane", "[The policy file](settings.md#policyyaml) lists its fields."),
    ("sources[].layerzero", "[The policy file](settings.md#policyyaml) lists its fields."),
];

/// The page for the definitions in a folder.
pub fn text(folder: &Path) -> Result<String> {
    let mut page = "<!-- Written by `cargo xtask gen` from the comments in crds/src; not to be edited. -->\n\
        # Fields of the resources\n\n\
        `kubectl explain` shows the same. [Custom resources](resources.md) says what the operator makes of them.\n"
        .to_owned();
    for kind in KINDS {
        let definition: Value =
            serde_yaml::from_str(&places::read(&folder.join(format!("{kind}.igra.dev.yaml")))?)?;
        let name = definition["spec"]["names"]["kind"].as_str().context("a definition names its kind")?;
        let schema = &definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"];
        for half in ["spec", "status"] {
            write!(page, "\n## {name}: {half}\n\n| field | type | meaning |\n|---|---|---|\n")?;
            rows(&schema[half], "", &mut page)?;
        }
    }
    Ok(page)
}

fn rows(object: &Value, prefix: &str, page: &mut String) -> Result<()> {
    for (name, field) in object["properties"].as_object().into_iter().flatten() {
        let mut kind = kind_of(field);
        if let Some(default) = field.get("default") {
            write!(kind, "; default `{default}`")?;
        } else if object["required"]
            .as_array()
            .is_some_and(|required| required.contains(&name.as_str().into()))
        {
            kind.push_str("; required");
        }
        let path = format!("{prefix}{name}");
        let pointer = ELSEWHERE.into_iter().find(|(place, _)| *place == path).map(|(_, sentence)| sentence);
        let description = field["description"].as_str().unwrap_or_default();
        page.push_str(&row(&[
            format!("`{path}`"),
            kind,
            format!("{description} {}", pointer.unwrap_or_default()),
        ]));
        match field.get("items") {
            _ if pointer.is_some() || OF_KUBERNETES.contains(&name.as_str()) || name.ends_with("Ref") => {}
            Some(items) => rows(items, &format!("{path}[]."), page)?,
            None => rows(field, &format!("{path}."), page)?,
        }
    }
    Ok(())
}

fn kind_of(field: &Value) -> String {
    let values = field["enum"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let values: Vec<String> = values.map(|value| format!("`{value}`")).collect();
    match field["type"].as_str() {
        _ if !values.is_empty() => values.join(", "),
        Some("array") => "list".to_owned(),
        Some("object")
            if field["properties"].as_object().is_some_and(|fields| fields.keys().eq(["name"])) =>
        {
            "`{name}`".to_owned()
        }
        Some(kind) => kind.to_owned(),
        None => "integer or string".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_field_has_a_row_with_its_path_its_type_and_its_default() {
        let port = json!({ "type": "integer", "default": 80, "description": "A | B,\nor C." });
        let member =
            json!({ "required": ["role"], "properties": { "port": port, "role": { "enum": ["a", "b"] } } });
        let mut page = String::new();

        rows(&json!({ "properties": { "members": { "type": "array", "items": member } } }), "", &mut page)
            .unwrap();

        let lines = [
            "| `members` | list |  |",
            "| `members[].port` | integer; default `80` | A \\| B, or C. |",
            "| `members[].role` | `a`, `b`; required |  |",
        ];
        assert!(page.lines().eq(lines), "{page}");
    }

    #[test]
    fn an_object_that_is_described_elsewhere_has_one_row_that_says_where() {
        let pod = json!({ "type": "object", "description": "A pod.", "properties": { "labels": {} } });
        let mut page = String::new();

        rows(&json!({ "properties": { "pod": pod } }), "members[].local.", &mut page).unwrap();

        assert_eq!(page, "| `members[].local.pod` | object | A pod. It has the same fields as `pod`. |\n");
    }
}
