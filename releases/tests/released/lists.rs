//! Reads the lists of released names, and makes the same names from today's schemas, answers and metrics.
//! `freeze/names.py` writes the lists.

use std::{collections::BTreeSet, path::Path};

use serde_json::Value;

use crate::frozen;

pub type Names = BTreeSet<String>;

/// The names that are gone on purpose, each with a part of its place. The changelog must have their replacements.
const REMOVED: [(&str, &str); 11] = [
    ("igra backup", "--schedule"),
    ("igra backup", "--credentials"),
    ("igra backup", "--print"),
    ("igra-signer keygen", "--format"),
    ("igra-signer keygen", "--secret-name"),
    ("igra-signer keygen", "--namespace"),
    ("igra-sim", "--sabotage"),
    ("/metrics", "igra_held_events"),
    ("/metrics", "igra_stopped"),
    ("", "sealed"),
    ("", "unwashed"),
];

/// The places of a list with their names. Lines without indent are places, and share the indented names below them.
pub fn read(release: &Path, list: &str) -> Vec<(String, Names)> {
    let mut places = Vec::new();
    for block in frozen::text(&release.join("names").join(list)).split("\n\n") {
        let names: Names =
            block.lines().filter_map(|line| line.strip_prefix("  ")).map(str::to_owned).collect();
        let heads = block.lines().filter(|line| !line.starts_with(' '));
        places.extend(heads.map(|place| (place.to_owned(), names.clone())));
    }
    assert!(!places.is_empty(), "{list} is empty");
    places
}

/// Fails with all places and names of this list that are missing today.
pub fn assert_all_kept(list: &str, mut today: impl FnMut(&Path, &str) -> Option<Names>) {
    let mut gone = Vec::new();
    for release in frozen::having("names") {
        for (place, names) in read(&release, list) {
            let at = format!("{}: {place}", release.file_name().unwrap().display());
            match today(&release, &place) {
                Some(kept) => gone.extend(
                    names
                        .difference(&kept)
                        .filter(|name| !is_removed(&place, name))
                        .map(|name| format!("{at}: {name}")),
                ),
                None => gone.push(at),
            }
        }
    }
    assert!(gone.is_empty(), "released, and gone today:\n{}", gone.join("\n"));
}

fn is_removed(place: &str, name: &str) -> bool {
    let has = |removed: &str| name.split(['.', ':', '=', '[']).any(|part| part == removed);
    REMOVED.iter().any(|(at, removed)| place.contains(at) && has(removed))
}

#[test]
fn the_changelog_has_each_removed_name() {
    let changelog = frozen::text(&frozen::today("CHANGELOG.md"));
    let table = changelog.split("### Removed names").nth(1).unwrap().split("\n#").next().unwrap();

    for (_, name) in REMOVED {
        assert!(table.contains(name), "{name}");
    }
}

/// `.path`, `.path:type` and `.path=value` for each field of a JSON schema. References point into `root`.
pub fn of_schema(schema: &Value, root: &Value, path: &str) -> Names {
    let each = |key: &str| schema[key].as_array().map_or(vec![&schema[key]], |all| all.iter().collect());
    let texts = |key: &str| each(key).into_iter().filter_map(Value::as_str);
    let mut names = Names::from([path.to_owned()]);
    names.extend(texts("type").map(|type_| format!("{path}:{type_}")));
    names.extend(texts("enum").chain(texts("const")).map(|value| format!("{path}={value}")));
    for (key, inner) in schema["properties"].as_object().into_iter().flatten() {
        names.extend(of_schema(inner, root, &format!("{path}.{key}")));
    }
    if let Some(items) = schema.get("items") {
        names.extend(of_schema(items, root, &format!("{path}[]")));
    }
    let others = ["oneOf", "anyOf", "allOf"].into_iter().flat_map(each).filter(|other| !other.is_null());
    for other in others.chain(schema.get("$ref").map(|_| resolved(schema, root))) {
        names.extend(of_schema(other, root, path));
    }
    names
}

/// The part that this one refers to, or this one.
pub fn resolved<'a>(part: &'a Value, root: &'a Value) -> &'a Value {
    part["$ref"].as_str().map_or(part, |to| root.pointer(&to[1..]).unwrap())
}

/// `.path` and `.path:type` for each field of a value.
pub fn of_value(value: &Value, path: &str) -> Names {
    let typed = |type_: &str| Names::from([format!("{path}:{type_}")]);
    let mut names = match value {
        Value::Object(all) => {
            all.iter().flat_map(|(key, inner)| of_value(inner, &format!("{path}.{key}"))).collect()
        }
        Value::Array(all) => all.iter().flat_map(|inner| of_value(inner, &format!("{path}[]"))).collect(),
        Value::Bool(_) => typed("boolean"),
        Value::Number(number) => typed(if number.is_f64() { "number" } else { "integer" }),
        Value::String(_) => typed("string"),
        Value::Null => Names::new(),
    };
    names.insert(path.to_owned());
    names
}

/// `metric:type` and `metric.label` for each metric in the text format of Prometheus.
pub fn of_metrics(text: &str) -> Names {
    let mut names = Names::new();
    for line in text.lines().filter(|line| !line.starts_with("# HELP ")) {
        if let Some(typed) = line.strip_prefix("# TYPE ") {
            names.insert(typed.replace(' ', ":"));
        } else if let Some((name, labels)) = line.split_once('{') {
            let labels = labels.split("\",").filter_map(|label| label.split_once('='));
            names.extend(labels.map(|(label, _)| format!("{name}.{label}")));
        }
    }
    names
}
