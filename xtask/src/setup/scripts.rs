//! Installs what the scripts in Python and TypeScript need: the clients, a generator of clients, an EVM chain with
//! Hyperlane's contracts, and the programs that check them. `testing/scripts` names the versions.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use serde_json::Value;

use super::{
    finish,
    interpreters::{self, NODE, PYTHON},
    packages,
};
use crate::{
    places::{self, Places},
    programs::{command, logged, succeeds},
    progress::say,
};

const LISTS: [&str; 3] = ["requirements.txt", "package.json", "package-lock.json"];

/// This file names the interpreters for which the packages were installed.
const VERSIONS: &str = "interpreters";

/// It has `python` and `node_modules`, and in `wheels` the files from which tests install Python packages without a
/// network. Tests look for it at the same place.
pub fn folder(places: &Places) -> PathBuf {
    places.cache.join("scripts")
}

/// Fills the folder, unless it was filled from the same lists and for the same interpreters.
pub fn provide(places: &Places) -> Result<()> {
    NODE.provide(places)?;
    PYTHON.provide(places)?;
    if is_filled(places) {
        return Ok(());
    }
    let (scratch, folder) = (places.scratch("scripts")?, folder(places));
    let log = prepare(places, &scratch)?;
    say("setup: installing the packages of testing/scripts");
    for step in ["wheel --wheel-dir wheels", "install --no-index --find-links wheels --target python"] {
        let mut pip = PYTHON.command(places, &["-m", "pip"]);
        pip.args(step.split(' ')).args(["--requirement", LISTS[0]]);
        logged(pip.current_dir(&scratch), &log, "pip")?;
    }
    npm_ci(places, &scratch, &log)?;
    places::write(&scratch.join(VERSIONS), versions(places))?;
    places::remove(&folder)?;
    finish(&scratch, &folder)
}

/// Returns a folder with the packages that `clients/pack.sh` needs, in the versions of the same lists.
pub fn provide_packers(places: &Places) -> Result<PathBuf> {
    NODE.provide(places)?;
    if is_filled(places) {
        return Ok(folder(places));
    }
    let scratch = places.own_scratch("packers")?;
    let log = prepare(places, &scratch)?;
    say("setup: installing what builds the client packages");
    let mut pip = PYTHON.command(places, &["-m", "pip", "install", "--target", "python", "flit_core"]);
    logged(pip.args(["--constraint", LISTS[0]]).current_dir(&scratch), &log, "pip")?;
    let (list, client) = (scratch.join(LISTS[1]), places.root.join("clients/typescript/package.json"));
    places::write(&list, only_for(&places::read(&client)?, &places::read(&list)?)?.to_string())?;
    npm_ci(places, &scratch, &log)?;
    Ok(scratch)
}

fn is_filled(places: &Places) -> bool {
    let (lists, folder) = (places.root.join("testing/scripts"), folder(places));
    let is_same = |list: &&str| fs::read(lists.join(list)).ok() == fs::read(folder.join(list)).ok();
    LISTS.iter().all(is_same)
        && fs::read_to_string(folder.join(VERSIONS)).is_ok_and(|it| it == versions(places))
}

fn versions(places: &Places) -> String {
    NODE.version(places) + &PYTHON.version(places)
}

/// Installs pip, and copies the lists into a folder. Returns the path of the log.
fn prepare(places: &Places, scratch: &Path) -> Result<PathBuf> {
    if !succeeds(&mut PYTHON.command(places, &["-m", "pip", "--version"])) {
        packages::install(places, &["python3-pip"])?;
    }
    for list in LISTS {
        fs::copy(places.root.join("testing/scripts").join(list), scratch.join(list))
            .with_context(|| format!("could not copy {list}"))?;
    }
    Ok(places.logs()?.join("scripts-install.log"))
}

/// The `package.json` of `testing/scripts` with only the dependencies that the client's `package.json` names.
fn only_for(client: &str, all: &str) -> Result<Value> {
    let (client, mut all): (Value, Value) = (serde_json::from_str(client)?, serde_json::from_str(all)?);
    let listed = all["dependencies"].as_object_mut().context("testing/scripts lists no dependencies")?;
    listed.retain(|name, _| {
        ["dependencies", "devDependencies"].into_iter().any(|kind| client[kind].get(name).is_some())
    });
    Ok(all)
}

fn npm_ci(places: &Places, folder: &Path, log: &Path) -> Result<()> {
    let mut npm = command("npm", &["ci", "--ignore-scripts", "--no-audit", "--no-fund"]);
    logged(npm.current_dir(folder).env("PATH", interpreters::path(places)), log, "npm ci")
}

#[cfg(test)]
mod tests {
    #[test]
    fn packing_installs_no_package_that_only_tests_need() {
        let client = include_str!("../../../clients/typescript/package.json");

        let list = super::only_for(client, include_str!("../../../testing/scripts/package.json")).unwrap();

        let names = Vec::from_iter(list["dependencies"].as_object().unwrap().keys().map(String::as_str));
        assert_eq!(names, ["@noble/hashes", "@types/node", "typescript"]);
    }
}
