//! Compares the public Rust items with those of the last release, by cargo-semver-checks.

use std::{
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::{
    Bench,
    steps::{Report, shown_if_failed},
};
use crate::{
    places::{self, Places},
    programs::command,
    released, setup, workspace,
};

const LAST_RELEASE: &str = "3d0c8cc1";

/// The libraries whose items are promised.
const CRATES: [&str; 1] = ["igra_api"];

/// What `docs/reference/releases.md#rust-api` announces: structs gain fields, and enums gain variants.
const ANNOUNCED: [&str; 2] = ["constructible_struct_adds_field", "enum_variant_added"];

/// The methods that are gone on purpose. The changelog has their replacements.
const REMOVED: [&str; 3] =
    ["Refusal::to_command_error", "Refusal::from_command_error", "RequestStop::is_named_in"];

/// Each finding in the tool's output starts with this.
const FINDING: &str = "--- failure ";

/// JSON is an unstable output of rustdoc. If cargo itself had this variable, it would build every dependency again.
const RUSTDOC: &str = "#!/bin/sh
RUSTC_BOOTSTRAP=1 exec rustdoc \"$@\" -Z unstable-options --output-format json --document-private-items --document-hidden-items
";

pub fn check(bench: &Bench) -> Result<Report> {
    let (places, program) = (bench.places, setup::provide_semver_checks(bench.places)?);
    let scratch = places.own_scratch("semver")?;
    let new = describe(bench, places, &CRATES, &scratch.join("new"))?;
    let released = released::sources(places, LAST_RELEASE, places::made(scratch.join(LAST_RELEASE))?)
        .with_context(|| format!("the clone lacks the release {LAST_RELEASE}: run git fetch --unshallow"))?;
    let old = describe(bench, &released, &CRATES, &scratch.join("old"))?;
    let allowed = compare(&program, &CRATES, &old, &new)?;
    places::remove(&scratch)?;
    Ok(Report::Counted(format!("{allowed} allowed findings against {LAST_RELEASE}")))
}

/// Compares two folders with rustdoc's JSON. Returns the number of findings that break no promise.
fn compare(program: &Path, crates: &[&str], old: &Path, new: &Path) -> Result<usize> {
    let (mut breaks, mut allowed) = (Vec::new(), 0);
    for name in crates {
        let [old, new] = [old, new].map(|folder| folder.join(name).with_extension("json"));
        let mut compare = command(program, &["semver-checks", "--release-type", "minor", "--color", "never"]);
        let done = compare.arg("--baseline-rustdoc").arg(&old).arg("--current-rustdoc").arg(&new).output()?;
        let told = String::from_utf8_lossy(&done.stderr);
        ensure!(told.contains(" checks: "), "cargo-semver-checks did not compare {name}: {told}");
        let moved = defined_elsewhere(&serde_json::from_str(&places::read(&new)?)?);
        let findings = String::from_utf8_lossy(&done.stdout);
        let kinds = findings.matches(FINDING).count();
        ensure!(done.status.success() || kinds > 0, "cargo-semver-checks has failed for {name}: {told}");
        allowed += kinds;
        breaks.extend(unannounced(&findings, &moved));
    }
    ensure!(breaks.is_empty(), "its programs would no longer compile:\n{}", breaks.join("\n"));
    Ok(allowed)
}

/// Writes rustdoc's JSON of a workspace into a new folder.
fn describe(bench: &Bench, workspace: &Places, crates: &[&str], folder: &Path) -> Result<PathBuf> {
    let rustdoc = places::made(folder.to_owned())?.join("rustdoc");
    places::write(&rustdoc, RUSTDOC)?;
    fs::set_permissions(&rustdoc, fs::Permissions::from_mode(0o755))?;
    let mut doc = workspace::cargo(workspace, &["doc", "--workspace", "--no-deps", "--lib"]);
    // With the same flags as last time, cargo would not run rustdoc again.
    doc.env("RUSTDOC", rustdoc)
        .env("RUSTDOCFLAGS", format!("--cap-lints allow --cfg run_{}", std::process::id()));
    shown_if_failed(bench, "semver", |log| workspace::counted(&mut doc, log, "rustdoc"))?;
    for file in crates.iter().map(|name| format!("{name}.json")) {
        fs::rename(workspace.target.join("doc").join(&file), folder.join(&file))
            .with_context(|| format!("rustdoc wrote no {file}"))?;
    }
    Ok(folder.to_owned())
}

/// The public names that stand for an item of another crate. The tool cannot follow them, and reports them as missing.
fn defined_elsewhere(json: &Value) -> Vec<String> {
    let items = json["index"].as_object().into_iter().flat_map(|items| items.values());
    let name = |item: &Value| {
        let export = &item["inner"]["use"];
        let is_foreign = export.is_object() && json["index"].get(export["id"].to_string()).is_none();
        let name = if is_foreign {
            &export["name"]
        } else {
            item["inner"].get("type_alias").map(|_| &item["name"])?
        };
        name.as_str().map(str::to_owned)
    };
    items.filter(|item| item["visibility"] == "public").filter_map(name).collect()
}

/// The findings in the tool's output that break a promise.
fn unannounced(output: &str, moved: &[String]) -> Vec<String> {
    let mut found = Vec::new();
    for section in output.split(FINDING).skip(1) {
        let lint = section.split(':').next().unwrap_or_default();
        let places = section.split_once("Failed in:\n").map_or(section, |(_, places)| places);
        let is_moved = |place: &str| {
            ["struct_missing", "enum_missing", "function_missing"].contains(&lint)
                && moved.iter().any(|name| place.contains(&format!("::{name}, previously")))
        };
        let places = places.lines().take_while(|line| !line.trim().is_empty());
        let is_removed =
            |place: &str| REMOVED.iter().any(|name| place.contains(&format!("{name}, previously")));
        let places =
            places.filter(|place| !ANNOUNCED.contains(&lint) && !is_moved(place) && !is_removed(place));
        found.extend(places.map(|place| format!("{lint}: {}", place.trim())));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_announced_changes_and_moved_items_pass() {
        let output = "--- failure enum_variant_added: x ---\n\nFailed in:\n  variant A:B in a.rs\n\n\
            --- failure struct_missing: x ---\n\nFailed in:\n  struct c::Moved, previously in a.rs\n  \
            struct c::Gone, previously in a.rs\n";

        assert_eq!(
            unannounced(output, &["Moved".to_owned()]),
            ["struct_missing: struct c::Gone, previously in a.rs"]
        );
    }
}
