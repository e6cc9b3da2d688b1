//! Finds the Debian packages that are missing, and installs them. It never removes or replaces one.

use std::{collections::BTreeSet, process::Command};

use anyhow::{Context, Result, bail, ensure};

use super::Scope;
use crate::{
    places::Places,
    programs::{command, logged, on_path, succeeds},
    progress::say,
    signals,
};

/// Packages for compiling the workspace: protobuf for the Kaspa node's interface, clang for RocksDB. Tests run the
/// examples of the docs with curl and jq, and make certificates with openssl.
const BUILD: [&str; 9] = [
    "ca-certificates",
    "clang",
    "curl",
    "jq",
    "libclang-dev",
    "libprotobuf-dev",
    "make",
    "openssl",
    "protobuf-compiler",
];

/// Packages for making images.
const IMAGES: [&str; 5] = ["binutils", "buildah", "gcc", "libc6-dev", "mmdebstrap"];

/// Packages for testing the signers' web page in a real browser.
const BROWSER: [&str; 2] = ["chromium", "chromium-driver"];

/// Packages for running the one-node cluster.
const CLUSTER: [&str; 7] =
    ["conntrack", "containerd", "containernetworking-plugins", "iproute2", "iptables", "runc", "util-linux"];

/// The packages of which we need only programs. Any other source of these programs will do, and may conflict with
/// Debian's package: Docker's `containerd.io` has containerd and runc.
const PROGRAMS: &[(&str, &[&str])] = &[
    ("binutils", &["strip"]),
    ("buildah", &["buildah"]),
    ("chromium", &["chromium"]),
    ("chromium-driver", &["chromedriver"]),
    ("clang", &["clang"]),
    ("conntrack", &["conntrack"]),
    ("containerd", &["containerd", "ctr"]),
    ("curl", &["curl"]),
    ("gcc", &["gcc"]),
    ("golang-go", &["go"]),
    ("iproute2", &["ip"]),
    ("iptables", &["iptables"]),
    ("jq", &["jq"]),
    // Every clang brings the library with it.
    ("libclang-dev", &["clang"]),
    ("make", &["make"]),
    ("mmdebstrap", &["mmdebstrap"]),
    ("openssl", &["openssl"]),
    ("protobuf-compiler", &["protoc"]),
    ("runc", &["runc"]),
    ("skopeo", &["skopeo"]),
    ("util-linux", &["nsenter"]),
];

/// With `--yes` alone, apt resolves a conflict by removing the user's package.
const INSTALL: [&str; 5] = ["install", "--yes", "--no-remove", "--no-upgrade", "--no-install-recommends"];

/// Installs the packages that `scope` needs and the machine lacks.
pub fn provide(places: &Places, scope: Scope) -> Result<()> {
    if !on_path("dpkg-query") {
        return check_programs(scope);
    }
    install(places, &missing(&wanted(scope)))
}

/// The names of this machine's clang for C and for C++, whatever its version.
pub fn clang() -> Option<[String; 2]> {
    // A fixed order keeps the build cache valid when another version is installed.
    let endings = (14..=30).map(|version| format!("-{version}")).chain([String::new()]);
    endings
        .map(|end| [format!("clang{end}"), format!("clang++{end}")])
        .find(|names| names.iter().all(|name| on_path(name)))
}

/// Installs a browser and its driver.
pub fn provide_browser(places: &Places) -> Result<()> {
    install(places, &BROWSER)?;
    // The packages of Ubuntu only point to a snap.
    ensure!(
        succeeds(&mut command("chromedriver", &["--version"])),
        "chromedriver is installed, but does not start"
    );
    Ok(())
}

/// Installs the named packages, except those whose programs the machine has.
pub fn install(places: &Places, packages: &[&str]) -> Result<()> {
    let packages = needed(packages, has_program);
    if packages.is_empty() {
        return Ok(());
    }
    if !on_path("apt-get") {
        bail!("install the equivalent of these Debian packages: {}", packages.join(" "));
    }
    if !signals::is_root() {
        bail!(advice(&packages));
    }
    let names = packages.join(" ");
    say(format!("setup: installing {names}"));
    let log = places.logs()?.join("packages.log");
    logged(&mut apt(&["update"]), &log, "apt-get update")?;
    logged(apt(&INSTALL).args(&packages), &log, "apt-get install").with_context(|| {
        format!(
            "could not install {names}. Setup never removes a package: if apt reports a conflict, install the \
             missing programs from the source of the conflicting package, and start again"
        )
    })
}

/// An `apt-get` command that asks no questions.
pub fn apt(arguments: &[&str]) -> Command {
    let mut apt = command("apt-get", arguments);
    apt.env("DEBIAN_FRONTEND", "noninteractive");
    apt
}

/// Each scope also needs everything that the smaller ones need.
fn wanted(scope: Scope) -> Vec<&'static str> {
    let lists: [&[&'static str]; 3] = [&BUILD, &IMAGES, &CLUSTER];
    match scope {
        Scope::Build => lists[..1].concat(),
        Scope::Images => lists[..2].concat(),
        Scope::Cluster => lists.concat(),
    }
}

fn has_program(name: &str) -> bool {
    if name == "clang" { clang().is_some() } else { on_path(name) }
}

fn needed<'a>(packages: &[&'a str], has_program: impl Fn(&str) -> bool) -> Vec<&'a str> {
    let has_all = |programs: &[&str]| programs.iter().copied().all(&has_program);
    packages.iter().copied().filter(|package| !programs_of(package).is_some_and(has_all)).collect()
}

fn programs_of(package: &str) -> Option<&'static [&'static str]> {
    PROGRAMS.iter().find(|(name, _)| *name == package).map(|(_, programs)| *programs)
}

fn advice(packages: &[&str]) -> String {
    format!(
        "packages are missing, and only root may install them. Run\n    sudo apt-get update && sudo apt-get {} {}\nand start again",
        INSTALL.join(" "),
        packages.join(" ")
    )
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
    let programs = wanted(scope).into_iter().filter_map(programs_of).flatten().copied();
    let missing: Vec<_> = programs.filter(|program| !has_program(program)).collect();
    if missing.is_empty() {
        return Ok(());
    }
    bail!(
        "this machine has no Debian packages; please install these programs in its own way: {}. \
         On Debian the packages are: {}",
        missing.join(" "),
        wanted(scope).join(" ")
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

    #[test]
    fn programs_of_docker_are_used() {
        let has = |program: &str| ["containerd", "ctr", "runc"].contains(&program);
        let packages = ["conntrack", "containerd", "libc6-dev", "runc"];

        assert_eq!(needed(&packages, has), ["conntrack", "libc6-dev"]);
    }

    #[test]
    fn a_package_is_needed_if_one_of_its_programs_is_missing() {
        assert_eq!(needed(&["containerd"], |program| program != "ctr"), ["containerd"]);
    }

    #[test]
    fn the_advised_command_removes_nothing() {
        assert!(advice(&["runc"]).contains("apt-get install --yes --no-remove --no-upgrade"));
    }
}
