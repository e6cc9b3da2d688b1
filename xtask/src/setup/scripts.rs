//! Installs what the scripts in Python and TypeScript need: the example clients, a generator of clients, an EVM chain
//! with Hyperlane's contracts, and the programs that check them. `testing/scripts` names the versions.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context, Result};

use super::{finish, packages};
use crate::places::{self, Places};
use crate::programs::{command, logged, succeeds};
use crate::progress::say;

const LISTS: [&str; 3] = ["requirements.txt", "package.json", "package-lock.json"];

/// It has `python` and `node_modules`. Tests look for it at the same place.
pub fn folder(places: &Places) -> PathBuf {
    places.cache.join("scripts")
}

/// Fills the folder, unless it was filled from the same lists.
pub fn provide(places: &Places) -> Result<()> {
    let (lists, folder) = (places.root.join("testing/scripts"), folder(places));
    if LISTS.iter().all(|list| fs::read(lists.join(list)).ok() == fs::read(folder.join(list)).ok()) {
        return Ok(());
    }
    if !succeeds(&mut command("python3", &["-m", "pip", "--version"])) {
        packages::install(places, &["python3-pip"])?;
    }
    packages::install(places, &["nodejs", "npm"])?;
    say("setup: installing the packages of testing/scripts");
    let (scratch, log) = (places.scratch("scripts")?, places.logs()?.join("scripts-install.log"));
    for list in LISTS {
        fs::copy(lists.join(list), scratch.join(list)).with_context(|| format!("could not copy {list}"))?;
    }
    let mut pip =
        command("python3", &["-m", "pip", "install", "--requirement", LISTS[0], "--target", "python"]);
    logged(pip.current_dir(&scratch), &log, "pip install")?;
    let mut npm = command("npm", &["ci", "--ignore-scripts", "--no-audit", "--no-fund"]);
    logged(npm.current_dir(&scratch), &log, "npm ci")?;
    places::remove(&folder)?;
    finish(&scratch, &folder)
}
