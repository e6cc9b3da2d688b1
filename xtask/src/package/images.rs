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
    programs::{command, logged, output},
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
    let context = places.own_scratch("image-context")?;
    for program in ["igra-operator", "igra-signer", "igra"] {
        strip(&workspace::built(places, program)?, &context.join(program))?;
    }
    let images =
        Images { operator: image(places, &context, "operator")?, signer: image(places, &context, "signer")? };
    places::remove(&context)?;
    say(format!(
        "images: {} and {} ({})",
        images.operator.name,
        images.signer.name,
        shown(started.elapsed())
    ));
    Ok(images)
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
    build(places, programs, target, name, &["--timestamp", time], |store| store.export_oci(name, archive))
}

/// Removes the symbols from a binary. They are two thirds of a dev build and would make the image slow to load.
pub fn strip(from: &Path, to: &Path) -> Result<()> {
    output(command("strip", &["-o"]).arg(to).arg(from)).map(drop)
}

fn image(places: &Places, context: &Path, target: &str) -> Result<Image> {
    let dockerfile = places.root.join("Dockerfile");
    let mut sums = command("sha256sum", &[&format!("igra-{target}")]);
    sums.args((target == "signer").then_some("igra")).current_dir(context);
    let mark = fnv1a((places::read(&dockerfile)? + &output(&mut sums)?).as_bytes());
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
    // Another clone may build an image with the same name.
    let _lock = places::lock_waiting(&places.cache.join("images.lock"))?;
    let store = ImageStore::of(places);
    let mut build = store.buildah(&["build", "--isolation", "chroot", "--pull-never", "--target", target]);
    build.args(options).args(["--build-arg", "BINARIES=prebuilt", "--tag", name, "--file"]);
    build.arg(places.root.join("Dockerfile")).arg(context);
    logged(&mut build, &places.logs()?.join(format!("image-{target}.log")), &format!("image {target}"))?;
    export(&store)?;
    // Only the archive is used, so the copy in the store is removed.
    output(&mut store.buildah(&["rmi", "--force", name]))?;
    store.tidy()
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
