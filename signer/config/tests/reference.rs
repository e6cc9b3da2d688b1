//! The manual has a row for each field of `config.yaml` and `policy.yaml`, and for no other one.

use std::collections::BTreeSet;

use igra_config::{Config, PolicyFile};
use serde::de::DeserializeOwned;

#[test]
fn the_page_of_the_configuration_lists_its_fields() {
    assert_eq!(rows(include_str!("../../../docs/reference/config.md")), fields::<Config>("", "HERE"));
}

#[test]
fn the_page_of_the_policy_lists_its_fields() {
    assert_eq!(rows(include_str!("../../../docs/reference/policy.md")), fields::<PolicyFile>("", "HERE"));
}

fn rows(page: &str) -> BTreeSet<String> {
    page.lines().filter_map(|line| Some(line.strip_prefix("| `")?.split_once('`')?.0.to_owned())).collect()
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
