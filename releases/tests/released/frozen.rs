//! Finds the frozen files and today's programs.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use serde_json::Value;

/// The folders of releases, and of the samples in `formats`, that have this file. There is at least one.
pub fn having(file: &str) -> Vec<PathBuf> {
    let entries = |folder: PathBuf| fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let root = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    let samples = entries(root.join("formats")).flat_map(entries);
    let all = entries(root).chain(samples);
    let mut found: Vec<PathBuf> = all.filter(|folder| folder.join(file).exists()).collect();
    assert!(!found.is_empty(), "no release has {file}");
    found.sort();
    found
}

/// A file of today, by its path in the repository.
pub fn today(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(file)
}

pub fn text(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

/// Reads JSON or YAML.
pub fn value(file: &Path) -> Value {
    serde_yaml::from_str(&text(file)).unwrap()
}

pub fn program(name: &str) -> Command {
    let mut command = Command::new(igra_test_kit::built::program(name));
    command.stdin(Stdio::null());
    command
}

/// The standard output of a command that must succeed.
pub fn output(command: &mut Command) -> String {
    let done = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    assert!(done.status.success(), "{command:?}: {}", String::from_utf8_lossy(&done.stderr));
    String::from_utf8(done.stdout).unwrap()
}

/// Fails unless every field of the old value is in the new one, with the same content. The new one may have more.
pub fn assert_kept(old: &Value, new: &Value, place: &str) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (key, old) in old {
                let place = format!("{place}.{key}");
                assert_kept(old, new.get(key).unwrap_or_else(|| panic!("{place} is gone")), &place);
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            old.iter().zip(new).for_each(|(old, new)| assert_kept(old, new, &format!("{place}[]")));
        }
        _ => assert_eq!(new, old, "{place}: today (left) and in the release (right)"),
    }
}

#[test]
#[should_panic(expected = "group.halt is gone")]
fn a_null_field_that_disappears_is_noticed() {
    assert_kept(&serde_json::json!({"halt": null}), &serde_json::json!({}), "group");
}
