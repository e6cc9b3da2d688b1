//! Installs tools for Rust: rustfmt and clippy, which a minimal installation lacks, cargo-deny, cargo-fuzz,
//! cargo-llvm-cov and cargo-semver-checks.

use std::{
    path::{Path, PathBuf},
    time::Instant,
};

use anyhow::{Result, bail};

use super::{conda::Environment, finish};
use crate::{
    places::{self, Places},
    programs::{command, logged, on_path, succeeds},
    progress::{say, shown},
};

const CARGO_DENY: &str = "0.19.0";
const CARGO_FUZZ: &str = "0.13.2";
const CARGO_LLVM_COV: &str = "0.9.0";
const CARGO_SEMVER_CHECKS: &str = "0.51.0";
/// The toolchain for building fuzz targets. Only a nightly one can count branches.
pub const NIGHTLY: &str = "nightly";

/// Installs rustfmt and clippy, if they are wanted and missing.
pub fn provide(places: &Places, wanted: &[&str]) -> Result<()> {
    for component in [super::RUSTFMT, super::CLIPPY] {
        if !wanted.contains(&component) || present(component) {
            continue;
        }
        if !on_path("rustup") {
            bail!(
                "{component} is missing: install it the way this machine's Rust was installed (Debian: rustfmt, rust-clippy)"
            );
        }
        say(format!("setup: adding {component} with rustup"));
        let log = places.logs()?.join("rustup.log");
        logged(&mut command("rustup", &["component", "add", component]), &log, "rustup component add")?;
    }
    Ok(())
}

fn present(component: &str) -> bool {
    let program = match component {
        "clippy" => "cargo-clippy",
        other => other,
    };
    succeeds(&mut command(program, &["--version"]))
}

/// Provides cargo-deny, from conda-forge or compiled.
pub fn provide_deny(places: &Places) -> Result<PathBuf> {
    let (name, package) = (format!("cargo-deny-{CARGO_DENY}"), format!("cargo-deny={CARGO_DENY}"));
    match (Environment { name: &name, packages: &[&package] }).provide(places)? {
        Some(prefix) => Ok(prefix.join("bin/cargo-deny")),
        None => provide_tool(places, "cargo-deny", CARGO_DENY, 4),
    }
}

/// Provides cargo-fuzz, and the nightly toolchain that it needs.
pub fn provide_fuzz(places: &Places) -> Result<PathBuf> {
    if !succeeds(&mut command("rustup", &["run", NIGHTLY, "rustc", "--version"])) {
        if !on_path("rustup") {
            bail!("fuzzing needs rustup, to install a nightly compiler beside the one of this machine");
        }
        say("adding the nightly toolchain with rustup");
        let arguments = ["toolchain", "install", NIGHTLY, "--profile", "minimal"];
        logged(
            &mut command("rustup", &arguments),
            &places.logs()?.join("rustup.log"),
            "rustup toolchain install",
        )?;
    }
    provide_tool(places, "cargo-fuzz", CARGO_FUZZ, 1)
}

/// Provides cargo-llvm-cov, and the LLVM programs that read its counts.
pub fn provide_llvm_cov(places: &Places) -> Result<PathBuf> {
    // Without rustup, the user names the LLVM programs in these variables, and cargo-llvm-cov finds them there.
    if std::env::var_os("LLVM_COV").is_none() {
        if !on_path("rustup") {
            bail!("set LLVM_COV and LLVM_PROFDATA to the llvm-cov and llvm-profdata of this compiler");
        }
        let log = places.logs()?.join("rustup.log");
        let arguments = ["component", "add", "llvm-tools"];
        logged(&mut command("rustup", &arguments), &log, "rustup component add")?;
    }
    provide_tool(places, "cargo-llvm-cov", CARGO_LLVM_COV, 1)
}

/// Provides cargo-semver-checks.
pub fn provide_semver_checks(places: &Places) -> Result<PathBuf> {
    provide_tool(places, "cargo-semver-checks", CARGO_SEMVER_CHECKS, 8)
}

/// Builds a tool once, and keeps it in the cache by version.
fn provide_tool(places: &Places, tool: &str, version: &str, minutes: u32) -> Result<PathBuf> {
    let folder = places.cache.join(format!("{tool}-{version}"));
    if !folder.exists() {
        build_tool(places, tool, version, minutes, &folder)?;
    }
    Ok(folder.join("bin").join(tool))
}

fn build_tool(places: &Places, tool: &str, version: &str, minutes: u32, folder: &Path) -> Result<()> {
    let started = Instant::now();
    say(format!("building {tool} {version}, once (about {minutes} minutes on two cores)"));
    let scratch = places.scratch(tool)?;
    let mut install = command("cargo", &["install", tool, "--locked", "--version", version]);
    install.arg("--root").arg(&scratch).env("CARGO_TARGET_DIR", scratch.join("target")).current_dir(&scratch);
    logged(&mut install, &places.logs()?.join(format!("{tool}.log")), &format!("building {tool}"))?;
    places::remove(&scratch.join("target"))?;
    finish(&scratch, folder)?;
    say(format!("{tool} {version} built ({})", shown(started.elapsed())));
    Ok(())
}
