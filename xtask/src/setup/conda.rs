//! Installs programs and libraries from conda-forge, on a machine that has a program for that. Everything that comes
//! from there can also be compiled, which takes minutes instead of seconds.

use std::{path::PathBuf, sync::Once};

use anyhow::Result;

use crate::{
    places::{self, Places},
    programs::{Interrupted, command, logged, on_path},
    progress::say,
};

const INSTALLERS: [&str; 3] = ["micromamba", "mamba", "conda"];

/// Packages that are installed into one folder of the cache.
pub struct Environment<'a> {
    /// The name of the folder. It changes with the packages.
    pub name: &'a str,
    /// Each with its version, for example `etcd=3.4.16`.
    pub packages: &'a [&'a str],
}

impl Environment<'_> {
    /// The folder, if the packages are installed.
    pub fn installed(&self, places: &Places) -> Option<PathBuf> {
        self.mark(places).exists().then(|| self.folder(places))
    }

    /// Installs the packages, unless they are there. Returns their folder, or `None` if the caller has to compile.
    pub fn provide(&self, places: &Places) -> Result<Option<PathBuf>> {
        if let Some(folder) = self.installed(places) {
            return Ok(Some(folder));
        }
        let Some(installer) = INSTALLERS.into_iter().find(|program| on_path(program)) else {
            return Ok(None);
        };
        say(format!("setup: installing {} from conda-forge", self.packages.join(" ")));
        let folder = self.folder(places);
        places::remove(&folder)?;
        let mut create = command(installer, &["create", "--yes", "--override-channels", "--channel"]);
        create.args(["conda-forge", "--prefix"]).arg(&folder).args(self.packages);
        match logged(&mut create, &places.logs()?.join("conda.log"), installer) {
            Ok(()) => places::write(&self.mark(places), "").map(|()| Some(folder)),
            Err(error) if error.is::<Interrupted>() => Err(error),
            Err(error) => {
                say(format!("setup: conda-forge did not deliver: {error:#}"));
                Ok(None)
            }
        }
    }

    fn folder(&self, places: &Places) -> PathBuf {
        places.cache.join("conda").join(self.name)
    }

    // Packages contain the path of their folder, so it cannot be renamed when it is complete.
    fn mark(&self, places: &Places) -> PathBuf {
        self.folder(places).join("complete")
    }
}

/// Says, once in a run, how to avoid a long compilation that is about to begin.
pub fn advise() {
    static SAID: Once = Once::new();
    if !INSTALLERS.into_iter().any(on_path) {
        SAID.call_once(|| {
            say("setup: with micromamba, mamba or conda on the path, RocksDB and Kubernetes need not be compiled");
        });
    }
}
