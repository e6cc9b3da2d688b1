//! Prepares the scenario in which a stranger installs Igra from its packages, and follows the page for the first day.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};

use crate::{
    cluster::Cluster,
    places::{self, Places},
    scenarios::{self, Stage},
    setup::{self, Tools},
    workspace,
};

/// Runs the scenario on a new cluster, with the packages in this folder.
pub fn run(places: &Places, tools: &Tools, packages: &Path) -> Result<()> {
    let advice = || format!("{} has no packages: cargo xtask package makes them", packages.display());
    let packages = packages.canonicalize().with_context(advice)?;
    let files = fs::read_dir(&packages)?.flatten().map(|file| file.path());
    let images = Vec::from_iter(files.filter(|file| file.to_string_lossy().ends_with(".oci.tar")));
    ensure!(images.len() == 2, advice());
    let from_git = install_from_git(places)?;
    let s3_server = Some(setup::provide_s3_server(places)?);
    setup::provide_base_image(places)?;
    let cluster = Cluster::up(places, tools, "test")?;
    // This cluster can reach no registry.
    images.iter().try_for_each(|image| cluster.import(image))?;
    let stage = Stage { s3_server, ..Stage::bare(&cluster)? };
    let (packages, from_git) = (packages.to_string_lossy(), from_git.to_string_lossy());
    scenarios::run_on(places, tools, &cluster, &stage, &["first-day", &packages, &from_git])
}

/// Installs `igra` from the last commit as a user would, only without optimisation. Returns the program.
fn install_from_git(places: &Places) -> Result<PathBuf> {
    let (root, url) = (places.own_scratch("from-git")?, format!("file://{}", places.root.display()));
    let mut install = workspace::cargo(places, &["install", "--locked", "--debug", "--git", &url, "igra"]);
    install.arg("--root").arg(&root).current_dir(&root).env_remove("CC").env_remove("CXX");
    install.env("CARGO_TARGET_DIR", places::made(places.target.join("from-git"))?);
    workspace::counted(&mut install, &places.logs()?.join("from-git.log"), "cargo install")?;
    Ok(root.join("bin/igra"))
}
