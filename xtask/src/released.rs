//! Builds the images and the chart of an earlier commit, so that a scenario can upgrade from them.

use std::path::PathBuf;

use anyhow::Result;

use crate::{
    cluster::Cluster,
    package::images::{self, Images},
    places::{self, Places},
    programs::{command, output, streamed},
    workspace,
};

const PROGRAMS: [&str; 6] = ["build", "--workspace", "--bin", "igra-operator", "--bin", "igra-signer"];

/// An earlier version of Igra.
#[derive(Clone, Debug)]
pub struct Earlier {
    pub chart: PathBuf,
    pub images: Images,
}

/// Builds the commit and loads its images into the cluster. It shares the compiled dependencies with the present code.
pub fn load(places: &Places, commit: &str, cluster: &Cluster) -> Result<Earlier> {
    let earlier = sources(places, commit, places::made(cluster.logs().join("earlier"))?)?;
    // An earlier Dockerfile may expect other files in its context.
    let images = streamed(&mut workspace::cargo(&earlier, &PROGRAMS)).and_then(|()| images::make(places));
    // This puts the present programs back into the folder of the build.
    streamed(&mut workspace::cargo(places, &PROGRAMS))?;
    let images = images?;
    cluster.import(&images.operator.archive)?;
    cluster.import(&images.signer.archive)?;
    Ok(Earlier { chart: earlier.root.join("charts/igra-operator"), images })
}

/// Unpacks a commit into an empty folder, as a workspace that shares the build folder with the present one.
pub fn sources(places: &Places, commit: &str, root: PathBuf) -> Result<Places> {
    let archive = root.join("source.tar");
    output(command("git", &["archive", commit, "--output"]).arg(&archive).current_dir(&places.root))?;
    // Cargo knows a crate by its name and version, and a change by the time of its files. So the files get the present
    // time, and the crates get a version that the present code never has.
    output(command("tar", &["--extract", "--touch", "--file"]).arg(&archive).current_dir(&root))?;
    // This crate has a version of its own. With new times, all of iroh would be compiled again.
    let patch = ["--extract", "--wildcards", "*/netwatch/*", "--file"];
    output(command("tar", &patch).arg(&archive).current_dir(&root))?;
    let manifest = root.join("Cargo.toml");
    places::write(
        &manifest,
        places::read(&manifest)?.replacen("\nversion = \"", "\nversion = \"0.0.0-was-", 1),
    )?;
    Ok(Places { root, cache: places.cache.clone(), target: places.target.clone() })
}
