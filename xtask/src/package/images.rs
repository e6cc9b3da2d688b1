//! Builds the images of the operator and the signer. The Dockerfile packs binaries that were compiled before. The
//! images are kept as archives and rebuilt only when a binary or the Dockerfile changes.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Instant,
};

use anyhow::{Context, Result, bail};

use crate::{
    places::{self, Places},
    programs::{both, command, logged, output},
    progress::{say, shown},
    setup::{self, ImageStore, fnv1a},
    workspace,
};

/// The version of the C library in the base image. Binaries that are linked against a newer one do not start there.
const BASE_LIBC: (u32, u32) = (2, 36);

/// An image: its name and its archive.
#[derive(Clone, Debug)]
pub struct Image {
    /// `repository:tag`.
    pub name: String,
    /// An archive that docker and kind can load.
    pub archive: PathBuf,
}

/// Both images.
#[derive(Clone, Debug)]
pub struct Images {
    pub operator: Image,
    pub signer: Image,
}

/// Builds the images from the binaries of the last build.
pub fn make(places: &Places) -> Result<Images> {
    check_libc()?;
    setup::provide_base_image(places)?;
    let started = Instant::now();
    let (operator, signer) = with_store(places, || {
        Ok(both(
            || image(places, "operator", &["igra-operator"]),
            || image(places, "signer", &["igra-signer", "igra"]),
        ))
    })?;
    let images = Images { operator: operator?, signer: signer? };
    say(format!(
        "images: {} and {} ({})",
        images.operator.name,
        images.signer.name,
        shown(started.elapsed())
    ));
    Ok(images)
}

/// Builds the image of the simnet node from the binary of the last build.
pub fn make_devnet(places: &Places) -> Result<Image> {
    with_store(places, || image(places, "devnet", &["igra-devnet"]))
}

/// Makes the image of a release from a folder with the programs. `time` is in seconds since 1970.
pub fn make_release(
    places: &Places,
    programs: &Path,
    target: &str,
    name: &str,
    time: &str,
    archive: &Path,
) -> Result<()> {
    check_libc()?;
    setup::provide_base_image(places)?;
    with_store(places, || {
        build(places, programs, target, name, &["--timestamp", time], |store| store.export_oci(name, archive))
    })
}

/// Removes the symbols from a binary. They are two thirds of a dev build and would make the image slow to load.
pub fn strip(from: &Path, to: &Path) -> Result<()> {
    output(command("strip", &["-o"]).arg(to).arg(from)).map(drop)
}

/// Keeps other commands out of the image store, and removes what the builds leave there.
fn with_store<T>(places: &Places, builds: impl FnOnce() -> Result<T>) -> Result<T> {
    let _lock = places::lock_waiting(&places.cache.join("images.lock"))?;
    let built = builds()?;
    let store = ImageStore::of(places);
    // Only the archives are used.
    let names = output(&mut store.buildah(&["images", "--format", "{{.Name}}:{{.Tag}}"]))?;
    let is_ours = |name: &&str| ["/operator:", "/signer:", "/devnet:"].iter().any(|part| name.contains(part));
    for name in names.split_whitespace().filter(is_ours) {
        output(&mut store.buildah(&["rmi", "--force", name]))?;
    }
    store.tidy()?;
    Ok(built)
}

fn image(places: &Places, target: &str, programs: &[&str]) -> Result<Image> {
    let context = &places.own_scratch(&format!("image-{target}"))?;
    for program in programs {
        strip(&workspace::built(places, program)?, &context.join(program))?;
    }
    let sums = output(command("sha256sum", programs).current_dir(context))?;
    let mark = fnv1a((places::read(&places.root.join("Dockerfile"))? + &sums).as_bytes());
    let folder = places::made(places.target.join("image-archives"))?;
    let archive = folder.join(format!("{target}-{mark}.tar"));
    let name = format!("igra.dev/{target}:dev-{mark}");
    if !archive.exists() {
        forget_older(&folder, target)?;
        let unfinished = archive.with_extension("unfinished");
        let _none_is_fine = fs::remove_file(&unfinished);
        build(places, context, target, &name, &[], |store| store.export(&name, &unfinished))?;
        fs::rename(&unfinished, &archive)
            .with_context(|| format!("could not write {}", archive.display()))?;
    }
    places::remove(context)?;
    Ok(Image { name, archive })
}

fn build(
    places: &Places,
    context: &Path,
    target: &str,
    name: &str,
    options: &[&str],
    export: impl FnOnce(&ImageStore) -> Result<()>,
) -> Result<()> {
    let store = ImageStore::of(places);
    let mut build = store.buildah(&["build", "--isolation", "chroot", "--pull-never", "--target", target]);
    build.args(options).args(["--build-arg", "BINARIES=prebuilt", "--tag", name, "--file"]);
    build.arg(places.root.join("Dockerfile")).arg(context);
    logged(&mut build, &places.logs()?.join(format!("image-{target}.log")), &format!("image {target}"))?;
    export(&store)
}

fn forget_older(folder: &Path, target: &str) -> Result<()> {
    for entry in fs::read_dir(folder)?.flatten() {
        if entry.file_name().to_string_lossy().starts_with(&format!("{target}-")) {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}

/// Fails if programs from this machine would not start in the images.
pub fn check_libc() -> Result<()> {
    let said = output(&mut command("getconf", &["GNU_LIBC_VERSION"]))?;
    let version = said.trim().rsplit(' ').next().and_then(|text| text.split_once('.'));
    let version =
        version.and_then(|(major, minor)| Some((major.parse::<u32>().ok()?, minor.parse::<u32>().ok()?)));
    match version {
        Some(found) if found > BASE_LIBC => bail!(
            "programs from this machine ({}) would not start in the images (glibc {}.{}); with images from the Dockerfile, \
             use --cluster current",
            said.trim(),
            BASE_LIBC.0,
            BASE_LIBC.1
        ),
        Some(_) => Ok(()),
        None => bail!("could not read the version of the C library from {said:?}"),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_dockerfile_uses_the_rust_version_of_the_workspace() {
        let manifest = include_str!("../../../Cargo.toml");
        let needed =
            manifest.lines().find_map(|line| line.strip_prefix("rust-version = \"")?.strip_suffix('"'));
        let builder = format!("/rust:{}-bookworm AS sources", needed.expect("the workspace names a version"));
        assert!(include_str!("../../../Dockerfile").contains(&builder), "the builder is not {builder}");
    }
}
