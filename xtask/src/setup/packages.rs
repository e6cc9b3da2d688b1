//! Finds the Debian packages that are missing, and installs them.

use std::collections::BTreeSet;
use std::process::Command;

use anyhow::{Result, bail};

use super::Scope;
use crate::places::Places;
use crate::programs::{command, logged, on_path};
use crate::progress::say;
use crate::signals;

/// Packages for compiling the workspace: protobuf for the Kaspa node's interface, clang for RocksDB. Tests run the
/// examples of the reference with curl.
const BUILD: [&str; 7] = [
    "ca-certificates",
    "clang-14",
    "curl",
    "libclang-14-dev",
    "libprotobuf-dev",
    "make",
    "protobuf-compiler",
];

/// Packages for making images.
const IMAGES: [&str; 5] = ["binutils", "buildah", "gcc", "libc6-dev", "mmdebstrap"];

/// Packages for testing the signers' web page in a real browser.
const BROWSER: [&str; 2] = ["chromium", "chromium-driver"];
const BROWSER_PROGRAMS: [&str; 2] = ["chromium", "chromedriver"];

/// Packages for running the one-node cluster.
const CLUSTER: [&str; 8] = [
    "conntrack",
    "containerd",
    "containernetworking-plugins",
    "iproute2",
    "iptables",
    "openssl",
    "runc",
    "util-linux",
];

/// Programs to look for on a machine without a Debian package database.
const BUILD_PROGRAMS: [&str; 4] = ["clang-14", "curl", "make", "protoc"];
const IMAGES_PROGRAMS: [&str; 4] = ["buildah", "gcc", "mmdebstrap", "strip"];
const CLUSTER_PROGRAMS: [&str; 7] =
    ["conntrack", "containerd", "ip", "iptables", "nsenter", "openssl", "runc"];

/// Installs the packages that `scope` needs and the machine lacks.
pub fn provide(places: &Places, scope: Scope) -> Result<()> {
    if !on_path("dpkg-query") {
        return check_programs(scope);
    }
    let missing = missing(&wanted(&[&BUILD, &IMAGES, &CLUSTER], scope));
    if missing.is_empty() {
        return Ok(());
    }
    install(places, &missing)
}

/// Installs a browser and its driver.
pub fn provide_browser(places: &Places) -> Result<()> {
    if BROWSER_PROGRAMS.iter().all(|program| on_path(program)) { Ok(()) } else { install(places, &BROWSER) }
}

/// Installs the named packages.
pub fn install(places: &Places, packages: &[&str]) -> Result<()> {
    let line = format!("apt-get install --yes --no-install-recommends {}", packages.join(" "));
    if !signals::is_root() {
        bail!(
            "packages are missing, and only root may install them. Run\n    sudo apt-get update && sudo {line}\nand start again"
        );
    }
    say(format!("setup: installing {}", packages.join(" ")));
    let log = places.logs()?.join("packages.log");
    logged(&mut apt(&["update"]), &log, "apt-get update")?;
    let mut words = vec!["install", "--yes", "--no-install-recommends"];
    words.extend(packages);
    logged(&mut apt(&words), &log, "apt-get install")
}

/// An `apt-get` command that asks no questions.
pub fn apt(arguments: &[&str]) -> Command {
    let mut apt = command("apt-get", arguments);
    apt.env("DEBIAN_FRONTEND", "noninteractive");
    apt
}

/// Each scope also needs everything that the smaller ones need.
fn wanted(lists: &[&[&'static str]; 3], scope: Scope) -> Vec<&'static str> {
    match scope {
        Scope::Build => lists[..1].concat(),
        Scope::Images => lists[..2].concat(),
        Scope::Cluster => lists.concat(),
    }
}

fn missing(wanted: &[&'static str]) -> Vec<&'static str> {
    let mut query = command("dpkg-query", &["--show", "--showformat", "${db:Status-Status} ${Package}\n"]);
    // dpkg fails if it does not know one of the names, but it still lists the others.
    let listed = query.args(wanted).output().map(|done| done.stdout).unwrap_or_default();
    let listed = String::from_utf8_lossy(&listed);
    let installed: BTreeSet<&str> =
        listed.lines().filter_map(|line| line.strip_prefix("installed ")).collect();
    wanted.iter().copied().filter(|package| !installed.contains(package)).collect()
}

fn check_programs(scope: Scope) -> Result<()> {
    let programs = wanted(&[&BUILD_PROGRAMS, &IMAGES_PROGRAMS, &CLUSTER_PROGRAMS], scope);
    let missing: Vec<_> = programs.into_iter().filter(|program| !on_path(program)).collect();
    if missing.is_empty() {
        return Ok(());
    }
    bail!(
        "this machine has no Debian packages; please install these programs in its own way: {}. \
         On Debian the packages are: {}",
        missing.join(" "),
        wanted(&[&BUILD, &IMAGES, &CLUSTER], scope).join(" ")
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_package_that_does_not_exist_is_missing() {
        if on_path("dpkg-query") {
            assert_eq!(missing(&["dpkg", "igra-no-such-package"]), ["igra-no-such-package"]);
        }
    }
}
