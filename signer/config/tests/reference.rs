//! The manual has a row for each field of `config.yaml` and `policy.yaml`, and for no other one. Its defaults are true.

use std::collections::BTreeSet;

use igra_config::{Config, PolicyFile};
use serde::de::DeserializeOwned;
use serde_yaml::Value;

const PAGE: &str = include_str!("../../../docs/reference/settings.md");

#[test]
fn the_page_lists_the_fields_of_the_configuration() {
    assert_eq!(BTreeSet::from_iter(rows("config.yaml").map(|row| row.0)), fields::<Config>("", "HERE"));
}

#[test]
fn the_page_lists_the_fields_of_the_policy() {
    assert_eq!(BTreeSet::from_iter(rows("policy.yaml").map(|row| row.0)), fields::<PolicyFile>("", "HERE"));
}

#[test]
fn the_page_has_the_defaults_that_the_configuration_is_read_with() {
    let least = "{network: simnet, threshold: 1, members: [], member: a, dataDir: d, kaspaNode: {endpoints: []}, \
                 keys: {signingKeyFile: s, transportKeyFile: t}, api: {auth: none}, \
                 predecessor: {threshold: 1, publicKeys: []}}";
    let read = serde_yaml::to_value(serde_yaml::from_str::<Config>(least).unwrap()).unwrap();
    let mut compared = 0;

    for (path, cell) in rows("config.yaml") {
        let value = path.split('.').try_fold(&read, |value, name| value.get(name));
        if let Some(value) = value.filter(|value| !value.is_mapping() && cell != "required") {
            assert_eq!(&serde_yaml::from_str::<Value>(cell.trim_matches('`')).unwrap(), value, "{path}");
            compared += 1;
        }
    }

    assert!(compared > 15, "only {compared} defaults were compared");
}

/// The path and the default in each row of a section.
fn rows(heading: &str) -> impl Iterator<Item = (String, &'static str)> {
    let section = PAGE.split("\n## ").find(|section| section.starts_with(heading)).unwrap();
    section.lines().filter_map(|line| {
        let (path, rest) = line.strip_prefix("| `")?.split_once("` |")?;
        Some((path.to_owned(), rest.split('|').next()?.trim()))
    })
}

/// The paths of all fields below the place `HERE` of a file. The error about an unknown field there names the known ones.
fn fields<T: DeserializeOwned>(prefix: &str, file: &str) -> BTreeSet<String> {
    let Err(error) = serde_yaml::from_str::<T>(&file.replace("HERE", "{unknown: 1}")) else {
        return BTreeSet::new();
    };
    let error = error.to_string();
    let known = error.split_once("`unknown`, expected").map_or("", |(_, known)| known);
    let mut found = BTreeSet::new();
    for name in known.split('`').skip(1).step_by(2) {
        found.insert(format!("{prefix}{name}"));
        for (mark, value) in [(".", "HERE"), ("[].", "[HERE]")] {
            found.extend(fields::<T>(
                &format!("{prefix}{name}{mark}"),
                &file.replace("HERE", &format!("{{{name}: {value}}}")),
            ));
        }
    }
    found
}
