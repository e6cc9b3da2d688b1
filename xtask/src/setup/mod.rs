//! `cargo xtask setup`: installs or builds the tools that a machine lacks. It is quick if nothing is missing.

mod conda;
mod container_images;
mod go_programs;
mod go_toolchain;
mod interpreters;
mod kubernetes;
mod packages;
mod postgresql;
mod prometheus_operator;
mod registry;
mod rocksdb;
mod ruff;
mod rust_tools;
mod scripts;
mod seaweedfs;
mod servers;
mod vault;

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    time::Instant,
};

use anyhow::{Context, Result, bail};

use crate::{
    places::{self, Places},
    programs::{Interrupted, folder_on_path},
    progress::{say, shown},
};

pub use conda::Environment;
pub use container_images::{ImageStore, PAUSE, provide_builder};
pub use go_programs::fnv1a;
pub use interpreters::path as path_with_interpreters;
pub use kubernetes::{Kubernetes, has_kubernetes};
pub use packages::clang;
pub use rocksdb::folder as rocksdb_folder;
pub use ruff::provide as provide_ruff;
pub use rust_tools::{NIGHTLY, provide_deny, provide_fuzz, provide_llvm_cov, provide_semver_checks};
pub use scripts::folder as scripts_folder;
pub use servers::PROMETHEUS;

/// The tasks that the machine should be able to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Build, check, and run the tests that need no cluster.
    Build,
    /// Also make our images.
    Images,
    /// Also run the one-node cluster.
    Cluster,
}

/// A tool that this machine could not get.
pub struct Missing {
    pub tool: &'static str,
    /// Parts of the names of the tests that need it.
    pub tests: &'static [&'static str],
    pub why: String,
}

/// The names of the tools that a step of `cargo xtask test` may ask for.
pub const RUSTFMT: &str = "rustfmt";
pub const CLIPPY: &str = "clippy";
pub const KUBERNETES: &str = "kubernetes";
pub const SCRIPTS: &str = "scripts";
pub const FOR_INTEGRATION: &[&str] =
    &[KUBERNETES, SCRIPTS, "chromium", "prometheus", "alertmanager", "nginx"];

type Provide = fn(&Places) -> Result<()>;

/// The tools that only some tests need, with parts of these tests' names.
const TEST_TOOLS: [(&str, Provide, &[&str]); 5] = [
    ("chromium", packages::provide_browser, &["page::tests::browser::"]),
    (
        SCRIPTS,
        scripts::provide,
        &[
            "bridge::",
            "exchange::",
            "packages::guide::",
            "packages::tour::",
            "packages::webhooks::",
            "programs::",
        ],
    ),
    (
        "prometheus",
        |places| PROMETHEUS.provide(places),
        &["alerts::", "compose::", "dashboards::", "notifications::each_"],
    ),
    ("alertmanager", |places| servers::ALERTMANAGER.provide(places), &["notifications::each_"]),
    ("nginx", |places| servers::PROXIES.provide(places), &["proxies::"]),
];

/// The Kubernetes programs and helm.
#[derive(Clone, Debug)]
pub struct Tools {
    /// The folder with kubectl. Unless it is the user's own kubectl, the folder also has etcd, kube-apiserver and the
    /// others.
    pub kubernetes: PathBuf,
    /// The helm program.
    pub helm: PathBuf,
}

impl Tools {
    /// The path of a Kubernetes program.
    pub fn kube(&self, program: &str) -> PathBuf {
        self.kubernetes.join(program)
    }

    /// The user's own kubectl and helm, for a cluster that xtask did not create.
    ///
    /// # Errors
    /// One of them is not installed.
    pub fn installed() -> Result<Tools> {
        let folder = |program: &str| {
            let missing = "is not installed: on your own cluster the demo uses your kubectl and helm";
            folder_on_path(program).with_context(|| format!("{program} {missing}"))
        };
        Ok(Tools { kubernetes: folder("kubectl")?, helm: folder("helm")?.join("helm") })
    }
}

/// Installs and builds everything that `scope` needs.
///
/// # Errors
/// Something is missing and cannot be installed. The error names it, and says what to do.
pub fn setup(places: &Places, scope: Scope) -> Result<Tools> {
    let started = Instant::now();
    provide_packages(places, scope)?;
    let (tools, missing) = provide_tools(places, scope, &[FOR_INTEGRATION, &[RUSTFMT, CLIPPY]].concat())?;
    if let Some(Missing { tool, why, .. }) = missing.first() {
        bail!("{tool}: {why}");
    }
    say(format!("setup: complete ({})", shown(started.elapsed())));
    tools.context("the Kubernetes programs are missing")
}

/// Installs the named tools, and those of `scope`, after [`provide_packages`]. A tool that only some tests need may
/// stay missing.
///
/// # Errors
/// Something that the build or the cluster needs cannot be installed.
pub fn provide_tools(
    places: &Places,
    scope: Scope,
    wanted: &[&str],
) -> Result<(Option<Tools>, Vec<Missing>)> {
    let mut missing = provide_checkers(places, wanted)?;
    if scope == Scope::Build && !wanted.contains(&KUBERNETES) {
        return Ok((None, missing));
    }
    let tools = match provide_kubernetes(places, scope) {
        Err(error) if scope == Scope::Build && !error.is::<Interrupted>() => {
            let tests = &["api_server::", "the_chart_renders"];
            missing.push(Missing { tool: KUBERNETES, tests, why: format!("{error:#}") });
            None
        }
        provided => Some(provided?),
    };
    if scope != Scope::Build {
        provide_base_image(places)?;
    }
    Ok((tools, missing))
}

/// Installs Debian packages and RocksDB. Those of [`Scope::Build`] are enough to compile the workspace.
///
/// # Errors
/// This user may not install packages, or may not create a cluster.
pub fn provide_packages(places: &Places, scope: Scope) -> Result<()> {
    if scope == Scope::Cluster
        && let Some(why) = crate::cluster::obstacle()
    {
        bail!(
            "no cluster can run here, because {why}. `cargo xtask demo` and `cargo xtask test` work without one"
        );
    }
    let _lock = lock(places)?;
    packages::provide(places, scope)?;
    rocksdb::provide(places)
}

/// Installs or builds the Kubernetes programs and helm.
///
/// # Errors
/// The build failed.
pub fn provide_kubernetes(places: &Places, scope: Scope) -> Result<Tools> {
    let _lock = lock(places)?;
    kubernetes::provide(places, scope)
}

/// The same for one version.
///
/// # Errors
/// This machine cannot get that version.
pub fn provide_kubernetes_version(places: &Places, version: Kubernetes) -> Result<Tools> {
    let _lock = lock(places)?;
    kubernetes::provide_version(places, version)
}

/// Builds the Prometheus operator. Returns its folder.
///
/// # Errors
/// The build failed, or this machine cannot use conda-forge.
pub fn provide_prometheus_operator(places: &Places) -> Result<PathBuf> {
    let _lock = lock(places)?;
    prometheus_operator::provide(places)
}

/// Installs an S3 server. Returns its program.
///
/// # Errors
/// This machine cannot use conda-forge.
pub fn provide_s3_server(places: &Places) -> Result<PathBuf> {
    let _lock = lock(places)?;
    seaweedfs::provide(places)
}

/// Installs skopeo, which copies images to a registry.
///
/// # Errors
/// This user may not install packages.
pub fn provide_skopeo(places: &Places) -> Result<()> {
    let _lock = lock(places)?;
    packages::install(places, &["skopeo"])
}

/// Fetches a container registry. Returns its program.
///
/// # Errors
/// This machine has no Debian packages.
pub fn provide_registry(places: &Places) -> Result<PathBuf> {
    let _lock = lock(places)?;
    registry::provide(places)
}

/// Installs Vault. Returns its program.
///
/// # Errors
/// This machine cannot use conda-forge.
pub fn provide_vault(places: &Places) -> Result<PathBuf> {
    let _lock = lock(places)?;
    vault::provide(places)
}

/// Installs PostgreSQL. Returns the folder with its programs.
///
/// # Errors
/// This machine cannot use conda-forge.
pub fn provide_postgresql(places: &Places) -> Result<PathBuf> {
    let _lock = lock(places)?;
    postgresql::provide(places)
}

/// Installs Node.js, Python and the packages of `testing/scripts`.
///
/// # Errors
/// A package could not be downloaded.
pub fn provide_scripts(places: &Places) -> Result<()> {
    let _lock = lock(places)?;
    scripts::provide(places)
}

/// Installs Node.js and only those packages of `testing/scripts` that build the client packages. Returns their folder.
///
/// # Errors
/// A package could not be downloaded.
pub fn provide_packers(places: &Places) -> Result<PathBuf> {
    let _lock = lock(places)?;
    scripts::provide_packers(places)
}

/// Installs Prometheus.
///
/// # Errors
/// Its package could not be downloaded.
pub fn provide_prometheus(places: &Places) -> Result<()> {
    let _lock = lock(places)?;
    PROMETHEUS.provide(places)
}

/// Makes the base image and the pause image.
///
/// # Errors
/// A package could not be downloaded, or an image could not be made.
pub fn provide_base_image(places: &Places) -> Result<()> {
    let _lock = lock(places)?;
    container_images::provide(places)
}

/// Installs rustfmt, clippy and the tools of tests. Returns those of the latter that this machine could not get.
fn provide_checkers(places: &Places, wanted: &[&str]) -> Result<Vec<Missing>> {
    let _lock = lock(places)?;
    rust_tools::provide(places, wanted)?;
    let mut missing = Vec::new();
    for (tool, provide, tests) in TEST_TOOLS.into_iter().filter(|(tool, ..)| wanted.contains(tool)) {
        match provide(places) {
            Ok(()) => {}
            Err(error) if error.is::<Interrupted>() => return Err(error),
            Err(error) => missing.push(Missing { tool, tests, why: format!("{error:#}") }),
        }
    }
    Ok(missing)
}

fn lock(places: &Places) -> Result<File> {
    places::lock_waiting(&places.cache.join("setup.lock"))
}

/// Moves a finished folder to its final place, so that an interrupted build leaves nothing there.
fn finish(scratch: &Path, folder: &Path) -> Result<()> {
    fs::rename(scratch, folder)
        .with_context(|| format!("could not move {} to {}", scratch.display(), folder.display()))
}
