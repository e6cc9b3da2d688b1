//! Builds Kubernetes and helm from their Go modules. They are built once, as one file, and kept in the tool cache by
//! version.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Instant,
};

use anyhow::{Context, Result};

use super::{
    finish,
    go_toolchain::{self, Go},
};
use crate::{
    places::Places,
    programs::{Long, logged, text_of, watched},
    progress::{counted::Counted, say, shown},
};

const KUBERNETES: &str = "1.35.4";
const HELM: &str = "4.1.4";
const USUAL: &str = "10 minutes";

/// The programs for tests against an API server. The first three are those that the convention of envtest promises.
pub const API_SERVER: [&str; 4] = ["etcd", "kube-apiserver", "kubectl", "kube-controller-manager"];
/// The other programs that a node needs.
pub const NODE: [&str; 4] = ["kube-scheduler", "kubelet", "kube-proxy", "coredns"];

/// Returns the folder of the programs, and builds them if they are missing.
pub fn provide(places: &Places) -> Result<PathBuf> {
    let folder = cached(places)?;
    if !folder.exists() {
        build(places, &folder)?;
    }
    Ok(folder)
}

/// Whether [`provide`] has nothing to build.
pub fn is_built(places: &Places) -> Result<bool> {
    Ok(cached(places)?.exists())
}

fn cached(places: &Places) -> Result<PathBuf> {
    Ok(places.cache.join(format!("kube-{KUBERNETES}-{}", fingerprint(&module(places))?)))
}

fn module(places: &Places) -> PathBuf {
    places.root.join("xtask/kube")
}

fn build(places: &Places, folder: &Path) -> Result<()> {
    let started = Instant::now();
    let go = go_toolchain::provide(places)?;
    say(format!(
        "setup: building Kubernetes {KUBERNETES} and helm {HELM} from their Go modules, once (usually {USUAL} on two \
         cores)"
    ));
    let packages = count_packages(places, &go)?;
    let scratch = places.scratch("kube")?;
    let mut build = go.command(&["build", "-v", "-trimpath", "-ldflags", &link_flags(), "-o"]);
    build.arg(scratch.join("kube")).arg(".").current_dir(module(places));
    let long = Long { name: "Kubernetes", usual: Some(USUAL), counted: Counted::Go { packages } };
    watched(&mut build, &places.logs()?.join("kube.log"), &long)?;
    for program in API_SERVER.iter().chain(&NODE).chain(&["helm"]) {
        std::os::unix::fs::symlink("kube", scratch.join(program))?;
    }
    finish(&scratch, folder)?;
    say(format!("setup: Kubernetes and helm built ({})", shown(started.elapsed())));
    Ok(())
}

/// Downloads the modules and counts their packages.
fn count_packages(places: &Places, go: &Go) -> Result<usize> {
    let log = places.logs()?.join("kube-modules.log");
    let mut list = go.command(&["list", "-deps", "-f", "package {{.ImportPath}}", "."]);
    logged(list.current_dir(module(places)), &log, "Kubernetes, downloading its modules")?;
    Ok(text_of(&log).lines().filter(|line| line.starts_with("package ")).count())
}

/// Flags that set the versions of the programs. Without them the kubelet would call itself v0.0.0, and version checks
/// would fail.
fn link_flags() -> String {
    let (major, rest) = KUBERNETES.split_once('.').unwrap_or((KUBERNETES, ""));
    let minor = rest.split('.').next().unwrap_or_default();
    let settings = [
        ("gitVersion", format!("v{KUBERNETES}")),
        ("gitMajor", major.to_string()),
        ("gitMinor", minor.to_string()),
        ("gitTreeState", "clean".to_string()),
        ("gitCommit", "unknown".to_string()),
        ("buildDate", "1970-01-01T00:00:00Z".to_string()),
    ];
    let set = settings.map(|(name, value)| format!("-X k8s.io/component-base/version.{name}={value}"));
    format!("-s -w -X helm.sh/helm/v4/internal/version.version=v{HELM} {}", set.join(" "))
}

/// A hash that changes with the files of the module and with the flags of its build.
fn fingerprint(module: &Path) -> Result<String> {
    let mut names: Vec<PathBuf> =
        fs::read_dir(module)?.map(|entry| Ok(entry?.path())).collect::<Result<_>>()?;
    names.sort();
    let mut bytes = link_flags().into_bytes();
    for name in names.iter().filter(|name| name.is_file()) {
        bytes.extend(fs::read(name).with_context(|| format!("could not read {}", name.display()))?);
    }
    Ok(fnv1a(&bytes))
}

/// The 64-bit FNV-1a hash. It is good enough to tell versions of our own files apart.
pub fn fnv1a(bytes: &[u8]) -> String {
    let start = 0xcbf2_9ce4_8422_2325_u64;
    let hash = bytes.iter().fold(start, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3));
    format!("{hash:016x}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fnv1a_gives_the_published_values() {
        assert_eq!(fnv1a(b""), "cbf29ce484222325");
        assert_eq!(fnv1a(b"foobar"), "85944171f73967e8");
    }

    #[test]
    fn the_versions_are_those_of_the_go_module() {
        let module = include_str!("../../kube/go.mod");
        assert!(module.contains(&format!("k8s.io/kubernetes v{KUBERNETES}\n")));
        assert!(module.contains(&format!("helm.sh/helm/v4 v{HELM}\n")));
    }

    #[test]
    fn the_link_flags_contain_the_version_and_its_parts() {
        let flags = link_flags();
        assert!(flags.contains("gitVersion=v1.35.4") && flags.contains("gitMinor=35"), "{flags}");
    }
}
