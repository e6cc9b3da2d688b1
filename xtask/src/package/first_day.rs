//! Prepares the scenario in which a stranger installs Igra from its packages, and follows the page for the first day.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};

use super::{VERSION, push};
use crate::{
    cluster::Cluster,
    places::{self, Places},
    scenarios::{self, Stage},
    setup::{self, Tools},
    workspace,
};

/// Runs the scenario on a new cluster, with the packages in this folder.
pub fn run(places: &Places, tools: &Tools, packages: &Path) -> Result<()> {
    ensure!(
        packages.join(format!("devnet-image-{VERSION}.oci.tar")).exists(),
        "{} lacks packages: cargo xtask package --simnet makes them",
        packages.display()
    );
    let (packages, from_git) = (packages.canonicalize()?, install_from_git(places)?);
    setup::provide_base_image(places)?;
    let program = setup::provide_registry(places)?;
    let mut cluster = Cluster::up(places, tools, "test")?;
    let registry = cluster.serve_registry(&program)? + "/igra";
    push::prepare(places, &registry)?;
    push::run(places, tools, &packages, &registry)?;
    let stage = Stage { registry: Some(registry), ..Stage::bare(&cluster)? };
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
