//! Chooses where Kubernetes and helm come from: the user's own folder, conda-forge, or their Go modules.

use std::{
    env, fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use clap::ValueEnum;

use super::{
    Scope, Tools,
    conda::{self, Environment},
    go_programs::{self, API_SERVER, NODE},
};
use crate::{
    places::{self, Places},
    programs::folder_on_path,
    progress::say,
};

/// The versions of Kubernetes that the scenarios can run on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Kubernetes {
    /// The oldest version that the chart allows, with Helm 3, from conda-forge.
    #[value(name = "1.32")]
    Oldest,
    /// With Helm 4, from conda-forge.
    #[value(name = "1.34")]
    Usual,
    /// With Helm 4, compiled.
    #[value(name = "1.35")]
    Compiled,
}

const OLDEST: Environment = Environment {
    name: "kubernetes-1.32.3",
    packages: &[
        "kubernetes-server=1.32.3",
        "kubernetes-node=1.32.3",
        "kubernetes-client=1.32.3",
        "etcd=3.4.16",
        "coredns=1.8.4",
        "kubernetes-helm=3.19.0",
    ],
};
const USUAL: Environment = Environment {
    name: "kubernetes-1.34.3",
    packages: &["kubernetes=1.34.3", "etcd=3.4.16", "coredns=1.8.4", "kubernetes-helm=4.1.3"],
};

/// Returns the programs in `KUBEBUILDER_ASSETS`, if that folder has all that `scope` needs. Otherwise returns those in
/// the cache, and installs or builds them if they are missing.
pub fn provide(places: &Places, scope: Scope) -> Result<Tools> {
    if let Some(tools) = given(scope) {
        return Ok(tools);
    }
    let folder = match USUAL.provide(places)? {
        Some(prefix) => prefix.join("bin"),
        None => {
            if !go_programs::is_built(places)? {
                conda::advise();
            }
            go_programs::provide(places)?
        }
    };
    point(places, &folder)?;
    Ok(all_in(folder))
}

/// Returns the programs of one version.
pub fn provide_version(places: &Places, version: Kubernetes) -> Result<Tools> {
    let packages = match version {
        Kubernetes::Oldest => OLDEST,
        Kubernetes::Usual => USUAL,
        Kubernetes::Compiled => return go_programs::provide(places).map(all_in),
    };
    let prefix = packages.provide(places)?.context(
        "this version of Kubernetes comes only from conda-forge, by micromamba, mamba or conda on the path",
    )?;
    Ok(all_in(prefix.join("bin")))
}

/// Whether this machine has had Kubernetes before.
pub fn has_kubernetes(places: &Places) -> bool {
    env::var_os("KUBEBUILDER_ASSETS").is_some() || current(places).exists()
}

fn all_in(folder: PathBuf) -> Tools {
    Tools { helm: folder.join("helm"), kubernetes: folder }
}

/// The programs in `KUBEBUILDER_ASSETS`. The folder of envtest has no helm, so helm may also be the one on the path.
fn given(scope: Scope) -> Option<Tools> {
    let kubernetes = PathBuf::from(env::var_os("KUBEBUILDER_ASSETS")?);
    let needed = match scope {
        Scope::Build | Scope::Images => API_SERVER.to_vec(),
        Scope::Cluster => [API_SERVER, NODE].concat(),
    };
    let mut lacking: Vec<_> =
        needed.into_iter().filter(|program| !kubernetes.join(program).is_file()).collect();
    let own = kubernetes.join("helm").is_file().then(|| kubernetes.clone());
    let helm = own.or_else(|| folder_on_path("helm"));
    if let (true, Some(folder)) = (lacking.is_empty(), &helm) {
        return Some(Tools { helm: folder.join("helm"), kubernetes });
    }
    lacking.extend(helm.is_none().then_some("helm"));
    say(format!("setup: KUBEBUILDER_ASSETS lacks {}; using the tool cache", lacking.join(", ")));
    None
}

/// The link to the programs in use, for people and for tests that cargo starts.
fn current(places: &Places) -> PathBuf {
    places.cache.join("current/kube")
}

fn point(places: &Places, folder: &Path) -> Result<()> {
    let link = current(places);
    if fs::read_link(&link).is_ok_and(|target| target == folder) {
        return Ok(());
    }
    places::made(places.cache.join("current"))?;
    let fresh = link.with_extension("new");
    let _none_is_fine = fs::remove_file(&fresh);
    std::os::unix::fs::symlink(folder, &fresh)?;
    fs::rename(&fresh, &link).with_context(|| format!("could not write {}", link.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_version_is_the_one_that_the_chart_allows() {
        let version = Kubernetes::Oldest.to_possible_value().unwrap();
        let version = version.get_name();

        let chart = include_str!("../../../charts/igra-operator/Chart.yaml");
        assert!(chart.contains(&format!("kubeVersion: \">={version}.0-0\"")), "{chart}");
        assert!(OLDEST.packages[0].starts_with(&format!("kubernetes-server={version}.")));
    }
}
