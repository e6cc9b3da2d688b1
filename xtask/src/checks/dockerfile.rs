//! Builds the stages of the Dockerfile that compile, and starts their programs. This also shows that a plain `cargo
//! build` works on a bare Debian with g++.

use std::path::Path;

use anyhow::{Result, ensure};

use super::{
    Bench,
    steps::{Report, shown_if_failed},
};
use crate::{
    places,
    programs::{command, logged, output},
    setup::{self, ImageStore},
    workspace,
};

/// Each target with its programs. Together they use both stages that compile.
const TARGETS: [(&str, &[&str]); 2] =
    [("operator", &["igra-operator"]), ("devnet", &["igra-devnet", "igra-signer"])];
const COMMIT: &str = "from-the-dockerfile";

pub fn check(bench: &Bench) -> Result<Report> {
    let store = setup::provide_builder(bench.places)?;
    output(&mut workspace::cargo(bench.places, &["fetch", "--locked"]))?;
    for (target, programs) in TARGETS {
        let image = format!("igra.dev/{target}:compiled");
        store.tidy()?;
        shown_if_failed(bench, "dockerfile", |log| build(bench, &store, target, &image, log))?;
        let container = output(&mut store.buildah(&["from", "--pull-never", &image]))?;
        for program in programs {
            let run = ["run", "--isolation", "chroot", container.trim(), program, "--version"];
            let version = output(&mut store.buildah(&run))?;
            // The development network is in no release, so it names no commit.
            let expected = if *program == "igra-devnet" { program } else { COMMIT };
            ensure!(version.contains(expected), "{program} in the image {target} has the version {version}");
        }
        output(&mut store.buildah(&["rmi", "--force", &image]))?;
    }
    store.tidy()?;
    Ok(Report::Passed)
}

fn build(bench: &Bench, store: &ImageStore, target: &str, image: &str, log: &Path) -> Result<()> {
    let toolchain = output(&mut command("rustc", &["--print", "sysroot"]))?;
    // The target folder stays outside, so that the next run compiles only what has changed.
    let kept = places::made(bench.places.target.join("dockerfile"))?;
    let mut build = store.buildah(&["build", "--isolation", "chroot", "--pull-never"]);
    build.args(["--target", target, "--tag", image, &format!("--build-arg=IGRA_COMMIT={COMMIT}")]);
    // With the default, the second target would compile RocksDB again.
    build.arg("--build-arg=PROGRAMS=igra-operator igra-signer igra igra-devnet");
    build.arg(format!("--volume={}:/rust:ro", toolchain.trim()));
    build.arg(format!("--volume={}:/cargo", places::cargo_home()?.display()));
    build.arg(format!("--volume={}:/source/target", kept.display())).arg(&bench.places.root);
    logged(&mut build, log, &format!("Dockerfile, {target}"))
}
