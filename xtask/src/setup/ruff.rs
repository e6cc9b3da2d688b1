//! Provides ruff, which checks the Python scripts of the tests. Debian 12 has no package of it, so it comes from the one
//! that its makers publish for pip.

use std::path::PathBuf;

use anyhow::Result;

use super::{finish, packages};
use crate::{
    places::Places,
    programs::{command, logged, succeeds},
    progress::say,
};

const VERSION: &str = "0.17.8";

/// Puts ruff into the tool cache, unless it is there already. Returns the program.
pub fn provide(places: &Places) -> Result<PathBuf> {
    let folder = places.cache.join(format!("ruff-{VERSION}"));
    if !folder.exists() {
        if !succeeds(&mut command("python3", &["-m", "pip", "--version"])) {
            packages::install(places, &["python3-pip"])?;
        }
        say(format!("setup: installing ruff {VERSION}"));
        let scratch = places.scratch("ruff")?;
        let mut install =
            command("python3", &["-m", "pip", "install", &format!("ruff=={VERSION}"), "--target"]);
        logged(install.arg(&scratch), &places.logs()?.join("ruff-install.log"), "pip install ruff")?;
        finish(&scratch, &folder)?;
    }
    Ok(folder.join("bin/ruff"))
}
