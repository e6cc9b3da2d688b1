//! Provides a compiled RocksDB for development builds. Its C++ code takes longer to compile than all other libraries.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};

use super::{
    conda::{self, Environment},
    finish,
};
use crate::{
    places::Places,
    programs::{command, output},
};

/// conda-forge lacks the version of the lock file. This one has the same interface for C, and reads the same files. It
/// needs a newer C++ library than Debian 12 has.
const PACKAGES: Environment = Environment {
    name: "rocksdb-10.9.1",
    packages: &["rocksdb=10.9.1=*default", "libstdcxx-devel_linux-64=15.2.0"],
};

/// Only these are shown to the linker. So the programs need no file of the cache, and also run in an image.
const ARCHIVES: [&str; 2] = ["lib/librocksdb.a", "lib/gcc/x86_64-conda-linux-gnu/15.2.0/libstdc++.a"];

/// The folder with the static libraries, if [`provide`] has found some.
pub fn folder(places: &Places) -> Option<PathBuf> {
    PACKAGES.installed(places).map(|prefix| archives_in(&prefix)).filter(|folder| folder.exists())
}

/// Installs the libraries, if conda-forge has them for this machine.
pub fn provide(places: &Places) -> Result<()> {
    if folder(places).is_some() || !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        return Ok(());
    }
    let Some(prefix) = PACKAGES.provide(places)? else {
        if !places.built("igra-signer").exists() {
            conda::advise();
        }
        return Ok(());
    };
    let scratch = places.scratch("rocksdb")?;
    for archive in ARCHIVES.map(|archive| prefix.join(archive)) {
        let name = archive.file_name().context("an archive has a name")?;
        fs::copy(&archive, scratch.join(name))
            .with_context(|| format!("could not copy {}", archive.display()))?;
    }
    complete_snappy(places, &scratch)?;
    finish(&scratch, &archives_in(&prefix))
}

fn complete_snappy(places: &Places, folder: &Path) -> Result<()> {
    let source = places.root.join("xtask/src/setup/snappy.cc");
    let [_, compiler] = super::clang().context("clang is missing")?;
    output(command(compiler, &["-c", "-fPIC", "-o", "overloads.o"]).arg(source).current_dir(folder))?;
    output(command("ar", &["rs", "librocksdb.a", "overloads.o"]).current_dir(folder)).map(drop)
}

fn archives_in(prefix: &Path) -> PathBuf {
    prefix.join("static")
}
