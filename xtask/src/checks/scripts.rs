//! Checks the types of the example clients, and lints the scripts for Node.js.

use std::{fs, os::unix::fs::symlink};

use anyhow::{Context, Result};

use super::{
    Bench,
    steps::{Report, shown_if_failed},
};
use crate::{
    places,
    programs::{command, logged},
    setup,
};

const FILES: [&str; 4] = [
    "docs/examples/clients/client.py",
    "docs/examples/clients/client.mts",
    "testing/scripts/origin.mjs",
    "testing/scripts/eslint.config.mjs",
];
const COMMANDS: [&str; 3] = [
    "python3 -m mypy --strict client.py",
    "node_modules/.bin/tsc --strict --noEmit --module nodenext client.mts",
    "node_modules/.bin/eslint --max-warnings 0 .",
];

/// Node.js looks for packages beside a file, so the files are copied to them.
pub fn check(bench: &Bench) -> Result<Report> {
    if bench.missing.iter().any(|missing| missing.tool == setup::SCRIPTS) {
        return Ok(Report::Skipped("its packages are missing"));
    }
    let (packages, folder) = (setup::scripts_folder(bench.places), bench.places.scratch("script-checks")?);
    symlink(packages.join("node_modules"), folder.join("node_modules"))?;
    for file in FILES.map(|file| bench.places.root.join(file)) {
        fs::copy(&file, folder.join(file.file_name().context("a file has a name")?))?;
    }
    let mut checks = command("sh", &["-ec", &COMMANDS.join("\n")]);
    checks
        .current_dir(&folder)
        .env("PYTHONPATH", packages.join("python"))
        .env("PATH", setup::path_with_node(bench.places));
    let report = shown_if_failed(bench, "scripts", |log| logged(&mut checks, log, "scripts"));
    places::remove(&folder)?;
    report
}
