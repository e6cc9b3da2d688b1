//! Makes the images that would otherwise come from a registry: the two that the Dockerfile starts from, and the pause
//! image, which every pod needs.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    time::Instant,
};

use anyhow::{Context, Result};

use crate::{
    places::{self, Places},
    programs::{command, logged, output},
    progress::{say, shown},
};

/// The name of the base image in the Dockerfile.
const BASE: &str = "docker.io/library/debian:bookworm-slim";
/// The name of the Dockerfile's image with Rust.
const RUST: &str = concat!("docker.io/library/rust:", env!("CARGO_PKG_RUST_VERSION"), "-bookworm");
const RUST_VERSION: &str = env!("CARGO_PKG_RUST_VERSION");
/// The name of the pause image in containerd's configuration.
pub const PAUSE: &str = "igra.dev/pause:1";
/// Change this to have the base image made again on machines that have one already.
const BASE_RECIPE: &str = "bookworm-2";

/// The builder does not optimise, because that would take twice as long.
const BUILDER_SETTINGS: [&str; 4] = [
    "--env=PATH=/rust/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "--env=CARGO_HOME=/cargo",
    "--env=CARGO_NET_OFFLINE=true",
    "--env=CARGO_PROFILE_RELEASE_OPT_LEVEL=0",
];

/// The folder where buildah keeps its images.
#[derive(Clone, Debug)]
pub struct ImageStore {
    folder: PathBuf,
}

impl ImageStore {
    /// The store that `setup` fills.
    pub fn of(places: &Places) -> ImageStore {
        ImageStore { folder: places.cache.join(format!("images-{BASE_RECIPE}")) }
    }

    /// A buildah command that uses this store. It needs no overlay file system and no daemon.
    pub fn buildah(&self, arguments: &[&str]) -> Command {
        let mut buildah = command("buildah", &["--storage-driver", "vfs"]);
        buildah.arg("--root").arg(self.folder.join("storage"));
        buildah.arg("--runroot").arg(self.folder.join("state"));
        buildah.args(arguments);
        buildah
    }

    /// The archive of the pause image, ready to be imported.
    pub fn pause_archive(&self) -> PathBuf {
        self.folder.join("pause.tar")
    }

    /// Writes an image as an archive. It is not compressed, because it stays on this machine.
    pub fn export(&self, image: &str, archive: &Path) -> Result<()> {
        let target = format!("docker-archive:{}:{image}", archive.display());
        output(&mut self.buildah(&["push", "--quiet", image, &target])).map(drop)
    }

    /// Writes an image as a compressed OCI archive.
    pub fn export_oci(&self, image: &str, archive: &Path) -> Result<()> {
        let target = format!("oci-archive:{}:{image}", archive.display());
        output(&mut self.buildah(&["push", "--quiet", "--disable-compression=false", image, &target]))
            .map(drop)
    }

    /// Removes the remains of builds: a container and an unnamed image for each stage.
    pub fn tidy(&self) -> Result<()> {
        output(&mut self.buildah(&["rm", "--all"]))?;
        output(&mut self.buildah(&["rmi", "--prune"])).map(drop)
    }

    /// Makes an image from a tar file.
    fn import(&self, contents: &Path, image: &str, settings: &[&str]) -> Result<()> {
        let container = output(&mut self.buildah(&["from", "scratch"]))?;
        let container = container.trim();
        output(self.buildah(&["add", "--quiet", container]).arg(contents))?;
        let mut config = self.buildah(&["config"]);
        output(config.args(settings).arg(container))?;
        output(&mut self.buildah(&["commit", "--quiet", "--rm", container, image]))?;
        Ok(())
    }
}

/// Makes the base image and the pause image, unless they exist already.
pub fn provide(places: &Places) -> Result<()> {
    fill(places, &ImageStore::of(places), BASE, make_pause)
}

/// A store for builds that compile. In place of the image with Rust, it has one with a few of that image's Debian
/// packages. A build has to mount the toolchain at `/rust`, and cargo's home with all crates at `/cargo`.
pub fn provide_builder(places: &Places) -> Result<ImageStore> {
    let store = ImageStore { folder: places.cache.join(format!("builder-{RUST_VERSION}-{BASE_RECIPE}")) };
    fill(places, &store, RUST, |places, store, scratch| {
        make_debian(places, store, scratch, RUST, &["--include=g++,make"], &BUILDER_SETTINGS)
    })?;
    Ok(store)
}

/// Makes a store with the base image and whatever `more` adds, unless it exists already.
fn fill(
    places: &Places,
    store: &ImageStore,
    shown_name: &str,
    more: impl FnOnce(&Places, &ImageStore, &Path) -> Result<()>,
) -> Result<()> {
    if store.folder.exists() {
        return Ok(());
    }
    let started = Instant::now();
    say(format!("setup: making {shown_name} from Debian packages, once (about half a minute)"));
    // The store gets its final name only when it is complete, so that an interrupted run does not leave half of one.
    let unfinished = store.folder.with_extension("unfinished");
    places::remove(&unfinished)?;
    fs::create_dir_all(&unfinished)?;
    // Checks in two lanes may each fill a store.
    let scratch = places.scratch(&store.folder.file_name().unwrap_or_default().to_string_lossy())?;
    let making = ImageStore { folder: unfinished.clone() };
    make_debian(places, &making, &scratch, BASE, &[], &["--cmd", "bash"])?;
    more(places, &making, &scratch)?;
    places::remove(&scratch)?;
    fs::rename(&unfinished, &store.folder).context("could not put the image store in its place")?;
    say(format!("setup: {shown_name} made ({})", shown(started.elapsed())));
    Ok(())
}

fn make_debian(
    places: &Places,
    store: &ImageStore,
    scratch: &Path,
    name: &str,
    options: &[&str],
    settings: &[&str],
) -> Result<()> {
    let tree = scratch.join("base.tar");
    let mut make = command("mmdebstrap", options);
    // Debian's slim image lacks these files too. Each build copies the whole base several times.
    make.arg(r#"--customize-hook=cd "$1/usr/share" && find doc info locale man ! -type d ! -name copyright -delete"#);
    make.args(["--variant=minbase", "bookworm"]).arg(&tree);
    logged(&mut make, &places.logs()?.join("base-image.log"), "mmdebstrap")?;
    store.import(&tree, name, settings)
}

fn make_pause(places: &Places, store: &ImageStore, scratch: &Path) -> Result<()> {
    let program = scratch.join("pause");
    let source = places.root.join("xtask/images/pause.c");
    let mut compile = command("gcc", &["-static", "-Os", "-s", "-Wall", "-Werror", "-o"]);
    output(compile.arg(&program).arg(source))?;
    store.import(&program, PAUSE, &["--entrypoint", r#"["/pause"]"#, "--user", "65535:65535"])?;
    store.export(PAUSE, &store.pause_archive())
}
