//! Finds dependencies that no source file of their crate names.
//!
//! cargo-machete does the same, but each machine would have to build it first.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail};
use serde_json::Value;

use crate::places;

/// Checks all crates in the output of `cargo metadata --no-deps`.
///
/// # Errors
/// A crate has a dependency that none of its files names. The error lists all of them.
pub fn check(metadata: &str) -> Result<()> {
    let metadata: Value =
        serde_json::from_str(metadata).context("could not read what cargo metadata printed")?;
    let packages = metadata["packages"].as_array().map(Vec::as_slice).unwrap_or_default();
    let folders: Vec<PathBuf> = packages.iter().filter_map(folder).collect();
    if folders.is_empty() {
        bail!("cargo metadata names no package");
    }
    let mut unused = Vec::new();
    for package in packages {
        let text = sources(package, &folders)?;
        let names = package["dependencies"].as_array().into_iter().flatten().filter_map(name);
        let dead = names.filter(|name| !names_crate(&text, name));
        unused.extend(dead.map(|dead| format!("{} in {}", dead, package["name"].as_str().unwrap_or("?"))));
    }
    if !unused.is_empty() {
        bail!("dependencies that no source file names: {}", unused.join(", "));
    }
    Ok(())
}

/// The name of a dependency in source files.
fn name(dependency: &Value) -> Option<String> {
    let name = dependency["rename"].as_str().or(dependency["name"].as_str())?;
    Some(name.replace('-', "_"))
}

fn folder(package: &Value) -> Option<PathBuf> {
    Some(Path::new(package["manifest_path"].as_str()?).parent()?.to_owned())
}

/// The text of all Rust files of a package. These are the files in its folder, without those of packages inside it, and
/// targets in other folders.
fn sources(package: &Value, folders: &[PathBuf]) -> Result<String> {
    let own = folder(package).context("a package has a manifest")?;
    let mut text = String::new();
    add_folder(&own, folders, &mut text)?;
    let targets = package["targets"].as_array().into_iter().flatten();
    for file in targets.filter_map(|target| target["src_path"].as_str()).map(Path::new) {
        if !file.starts_with(&own) {
            add_file(file, &mut text)?;
        }
    }
    Ok(text)
}

fn add_folder(folder: &Path, packages: &[PathBuf], text: &mut String) -> Result<()> {
    for entry in fs::read_dir(folder).with_context(|| format!("could not read {}", folder.display()))? {
        let path = entry?.path();
        if path.is_dir() && !packages.contains(&path) {
            add_folder(&path, packages, text)?;
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            add_file(&path, text)?;
        }
    }
    Ok(())
}

/// Leaves comments out, because they may name unused crates.
fn add_file(file: &Path, text: &mut String) -> Result<()> {
    for line in places::read(file)?.lines().filter(|line| !line.trim_start().starts_with("//")) {
        text.push_str(line);
        text.push('\n');
    }
    Ok(())
}

/// Whether the text contains the name as a whole word.
fn names_crate(text: &str, name: &str) -> bool {
    let part_of_a_name = |c: char| c.is_alphanumeric() || c == '_';
    text.match_indices(name).any(|(at, _)| {
        !text[..at].ends_with(part_of_a_name) && !text[at + name.len()..].starts_with(part_of_a_name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn metadata(dependency: &str) -> String {
        let manifest = concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml");
        serde_json::json!({"packages": [{
            "name": "xtask", "manifest_path": manifest, "dependencies": [{"name": dependency}], "targets": [],
        }]})
        .to_string()
    }

    #[test]
    fn an_unused_dependency_is_reported_with_its_crate() {
        assert!(check(&metadata("serde-json")).is_ok());
        // The name is put together from two parts, because otherwise this file would contain it.
        let name = ["un", "heard"].concat();
        let error = check(&metadata(&name)).unwrap_err().to_string();
        assert!(error.ends_with(&format!("{name} in xtask")), "{error}");
    }

    #[test]
    fn only_a_whole_word_counts() {
        assert!(names_crate("use hex::encode;", "hex"));
        assert!(!names_crate("use hexagon::side; let my_hex = 1;", "hex"));
    }

    #[test]
    fn metadata_without_packages_is_an_error() {
        assert!(check("{}").is_err());
    }
}
