//! Runs cargo, always with the features of the whole workspace. If one package were built alone, shared dependencies
//! would get other features, and hundreds of them would be compiled a second time.

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
    process::Command,
    time::Instant,
};

use anyhow::{Context, Result, bail};
use serde_json::Value;

use crate::{
    places::Places,
    programs::{Long, command, last_lines, output, watched},
    progress::{counted::Counted, say, shown},
    setup,
};

/// A library, program, example or test program of the workspace.
pub struct Target {
    pub name: String,
    /// `lib`, `bin`, `test` and so on.
    pub kind: String,
    /// The folder of its package.
    pub package: PathBuf,
    /// Its first file.
    pub source: PathBuf,
    /// Whether plain `cargo test` runs its tests.
    pub is_tested: bool,
}

impl Target {
    /// Reads cargo's JSON of a target, and of the package or message that contains it.
    pub fn read(target: &Value, parent: &Value) -> Option<Target> {
        Some(Target {
            name: target["name"].as_str()?.to_owned(),
            kind: target["kind"][0].as_str()?.to_owned(),
            package: Path::new(parent["manifest_path"].as_str()?).parent()?.to_owned(),
            source: target["src_path"].as_str()?.into(),
            is_tested: target["test"].as_bool()?,
        })
    }
}

/// All targets of the workspace's own packages.
pub fn targets(places: &Places) -> Result<Vec<Target>> {
    let metadata: Value = serde_json::from_str(&metadata(places)?)?;
    let mut targets = Vec::new();
    for package in metadata["packages"].as_array().context("cargo metadata names no package")? {
        for target in package["targets"].as_array().into_iter().flatten() {
            targets.push(Target::read(target, package).with_context(|| format!("could not read {target}"))?);
        }
    }
    Ok(targets)
}

/// Cargo's JSON of the workspace's own packages.
pub fn metadata(places: &Places) -> Result<String> {
    output(&mut cargo(places, &["metadata", "--no-deps", "--format-version", "1"]))
}

/// A cargo command in the workspace. Unless it builds for release, it takes the RocksDB that setup has installed.
pub fn cargo(places: &Places, arguments: &[&str]) -> Command {
    let program = std::env::var_os("CARGO").unwrap_or_else(|| OsString::from("cargo"));
    let mut cargo = command(program, arguments);
    cargo.current_dir(&places.root).env("CARGO_TERM_COLOR", "never");
    cargo.env("CARGO_TARGET_DIR", &places.target);
    for (name, _) in std::env::vars_os() {
        if name.to_str().is_some_and(is_about_xtask) {
            cargo.env_remove(name);
        }
    }
    // clang compiles RocksDB a third faster than g++.
    cargo.envs(
        ["CC", "CXX"]
            .into_iter()
            .zip(setup::clang().into_iter().flatten())
            .filter(|(name, _)| is_unset(name)),
    );
    if arguments.contains(&"--release") {
        cargo.env_remove("ROCKSDB_LIB_DIR").env_remove("ROCKSDB_STATIC");
    } else {
        link_installed_rocksdb(places, &mut cargo);
    }
    cargo
}

/// Makes a cargo command take the RocksDB that setup has installed, if there is one.
pub fn link_installed_rocksdb(places: &Places, cargo: &mut Command) {
    if let Some(folder) = setup::rocksdb_folder(places).filter(|_| is_unset("ROCKSDB_LIB_DIR")) {
        cargo.env("ROCKSDB_LIB_DIR", folder).env("ROCKSDB_STATIC", "1");
    }
}

fn is_unset(variable: &str) -> bool {
    std::env::var_os(variable).is_none()
}

/// Whether cargo has set this variable only because it runs xtask. Build scripts watch some of these variables. If they
/// were passed on, hundreds of crates would be compiled again each time cargo is called from xtask after a call from a
/// shell.
fn is_about_xtask(name: &str) -> bool {
    ["CARGO_PKG_", "CARGO_MANIFEST_", "CARGO_BIN_", "CARGO_CRATE_"]
        .iter()
        .any(|start| name.starts_with(start))
}

/// Runs a cargo command with its output in a file, and shows how much of its work is done.
pub fn counted(cargo: &mut Command, log: &Path, name: &str) -> Result<()> {
    // Only the progress bar for terminals says how much is done.
    cargo.env("CARGO_TERM_PROGRESS_WHEN", "always").env("CARGO_TERM_PROGRESS_WIDTH", "100");
    watched(cargo, log, &Long { name, usual: None, counted: Counted::Cargo })
}

/// Compiles programs and only what they need, with the dev profile.
///
/// With `--workspace` and `--bin`, cargo uses the features of all packages but builds only the named programs. So a
/// later build of everything can use the result. To check this, run `cargo build --workspace --bin igra-e2e` after
/// `cargo build --workspace --all-targets`: it has nothing to compile.
pub fn build(places: &Places, programs: &[&str]) -> Result<()> {
    let started = Instant::now();
    let mut build = cargo(places, &["build", "--workspace", "--locked"]);
    build.args(programs.iter().flat_map(|program| ["--bin", program]));
    let names = programs.join(", ");
    if programs.iter().any(|program| !places.built(program).is_file()) {
        say(format!("building {names} and what they depend on"));
    }
    let log = places.logs()?.join("build.log");
    if let Err(error) = counted(&mut build, &log, "Rust") {
        println!("{}", last_lines(&log, 40));
        return Err(error);
    }
    say(format!("built {names} ({})", shown(started.elapsed())));
    Ok(())
}

/// A program that [`build`] made.
pub fn built(places: &Places, program: &str) -> Result<PathBuf> {
    let file = places.built(program);
    if !file.is_file() {
        bail!("{} is not there: run cargo xtask cargo build --workspace", file.display());
    }
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cargo_gets_the_users_variables_but_not_those_about_xtask() {
        assert!(is_about_xtask("CARGO_MANIFEST_DIR") && is_about_xtask("CARGO_PKG_NAME"));
        assert!(!is_about_xtask("CARGO_TARGET_DIR") && !is_about_xtask("CARGO_HOME"));
    }
}
