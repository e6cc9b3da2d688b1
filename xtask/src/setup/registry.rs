//! Provides Debian's container registry. The package is only unpacked, because installing it starts a service.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result};

use super::packages::apt;
use crate::{
    places::{self, Places},
    programs::{command, logged, output},
    progress::say,
};

/// Returns the program.
pub fn provide(places: &Places) -> Result<PathBuf> {
    let program = places.cache.join("docker-registry");
    if program.exists() {
        return Ok(program);
    }
    say("setup: fetching docker-registry");
    let (scratch, log) = (places.own_scratch("registry")?, places.logs()?.join("packages.log"));
    logged(&mut apt(&["update"]), &log, "apt-get update")?;
    logged(apt(&["download", "docker-registry"]).current_dir(&scratch), &log, "apt-get download")?;
    let package = fs::read_dir(&scratch)?.next().context("apt-get has downloaded nothing")??.path();
    output(command("dpkg-deb", &["--extract"]).arg(package).arg(&scratch))?;
    let unfinished = program.with_extension("unfinished");
    fs::copy(scratch.join("usr/bin/docker-registry"), &unfinished)?;
    fs::rename(unfinished, &program)?;
    places::remove(&scratch)?;
    Ok(program)
}
