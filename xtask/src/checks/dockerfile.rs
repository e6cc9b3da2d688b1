//! Builds the stages of the Dockerfile that compile, and starts their programs. This also shows that a plain `cargo
//! build` works on a bare Debian with g++. RocksDB takes longer than all the rest, so it has a suite of its own.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};

use super::{
    Bench,
    steps::{Report, shown_if_failed},
};
use crate::{
    places::{self, Places},
    programs::{command, logged, output, text_of},
    setup::{self, ImageStore},
    workspace,
};

/// Each target with its programs. Together they use both stages that compile.
const TARGETS: [(&str, &[&str]); 2] =
    [("operator", &["igra-operator"]), ("devnet", &["igra-devnet", "igra-signer"])];
const COMMIT: &str = "from-the-dockerfile";

/// Compiles the locked RocksDB as the Dockerfile would, and keeps the archive for [`check`].
pub fn rocksdb(bench: &Bench) -> Result<Report> {
    const IMAGE: &str = "igra.dev/sources:compiled";
    let (places, (store, _lock)) = (bench.places, prepare(bench.places)?);
    // In a shared folder, the two suites would outdate each other's builds.
    let (target, compiled) = (places.target.join("rocksdb"), compiled_rocksdb(places)?);
    let volumes = volumes(&target)?;
    shown_if_failed(bench, "rocksdb", |log| build(bench, &store, "sources", IMAGE, &volumes, log))?;
    let container = output(&mut store.buildah(&["from", "--pull-never", IMAGE]))?;
    let mut cargo = store.buildah(&["run", "--isolation", "chroot"]);
    // buildah does not look for a program on the image's PATH, and a shell does.
    cargo.args(&volumes).args([container.trim(), "sh", "-c", r#"exec cargo "$@""#, "cargo"]);
    cargo.args(["build", "--release", "--locked"]);
    cargo.args(["--package=librocksdb-sys", "--message-format=json-render-diagnostics"]);
    shown_if_failed(bench, "rocksdb", |log| {
        logged(&mut cargo, log, "g++ compiles RocksDB")?;
        let out = output_folder(&text_of(log)).context("cargo did not build librocksdb-sys")?;
        let scratch = places.scratch("compiled-rocksdb")?;
        fs::copy(target.join(out).join("librocksdb.a"), scratch.join("librocksdb.a"))
            .context("g++ wrote no librocksdb.a")?;
        places::remove(&compiled)?;
        Ok(fs::rename(scratch, &compiled)?)
    })?;
    output(&mut store.buildah(&["rmi", "--force", IMAGE]))?;
    store.tidy()?;
    Ok(Report::Passed)
}

pub fn check(bench: &Bench) -> Result<Report> {
    let (places, (store, _lock)) = (bench.places, prepare(bench.places)?);
    let mut volumes = volumes(&places.target.join("dockerfile"))?;
    let archive = Some(compiled_rocksdb(places)?).filter(|it| it.exists()).or(setup::rocksdb_folder(places));
    if let Some(folder) = &archive {
        let (settings, folder) = (places.own_scratch("dockerfile")?, folder.display());
        // The same path inside lets cargo notice another archive.
        let variables = format!("[env]\nROCKSDB_LIB_DIR = '{folder}'\nROCKSDB_STATIC = '1'\n");
        places::write(&settings.join("config.toml"), variables)?;
        volumes.extend([
            format!("--volume={}:/.cargo:ro", settings.display()),
            format!("--volume={folder}:{folder}:ro"),
        ]);
    }
    for (target, programs) in TARGETS {
        let image = format!("igra.dev/{target}:compiled");
        store.tidy()?;
        shown_if_failed(bench, "dockerfile", |log| build(bench, &store, target, &image, &volumes, log))?;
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
    Ok(archive
        .map_or(Report::Passed, |folder| Report::Counted(format!("with RocksDB from {}", folder.display()))))
}

/// The lock keeps other clones from building images with the same names.
fn prepare(places: &Places) -> Result<(ImageStore, fs::File)> {
    let lock = places::lock_waiting(&places.cache.join("builder.lock"))?;
    output(&mut workspace::cargo(places, &["fetch", "--locked"]))?;
    Ok((setup::provide_builder(places)?, lock))
}

fn compiled_rocksdb(places: &Places) -> Result<PathBuf> {
    let id = output(&mut workspace::cargo(places, &["pkgid", "--locked", "librocksdb-sys"]))?;
    let (_, version) = id.trim().rsplit_once('@').context("cargo names no version of librocksdb-sys")?;
    Ok(places.cache.join(format!("librocksdb-{version}")))
}

/// Where the build script of RocksDB has written, below the build directory, according to cargo's messages.
fn output_folder(log: &str) -> Option<String> {
    let messages = log.lines().filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let mut folders =
        messages.filter_map(|it| Some(it["out_dir"].as_str()?.strip_prefix("/source/target/")?.to_owned()));
    folders.find(|folder| folder.contains("librocksdb-sys"))
}

/// The build directory stays outside the container, so that the next run compiles only what has changed.
fn volumes(target: &Path) -> Result<Vec<String>> {
    let toolchain = output(&mut command("rustc", &["--print", "sysroot"]))?;
    Ok(vec![
        format!("--volume={}:/rust:ro", toolchain.trim()),
        format!("--volume={}:/cargo", places::cargo_home()?.display()),
        format!("--volume={}:/source/target", places::made(target.to_owned())?.display()),
    ])
}

fn build(
    bench: &Bench,
    store: &ImageStore,
    target: &str,
    image: &str,
    volumes: &[String],
    log: &Path,
) -> Result<()> {
    let mut build = store.buildah(&["build", "--isolation", "chroot", "--pull-never"]);
    build.args(["--target", target, "--tag", image, &format!("--build-arg=IGRA_COMMIT={COMMIT}")]);
    // With the default, the second target would compile RocksDB again.
    build.arg("--build-arg=PROGRAMS=igra-operator igra-signer igra igra-devnet");
    build.args(volumes).arg(&bench.places.root);
    logged(&mut build, log, &format!("Dockerfile, {target}"))
}
