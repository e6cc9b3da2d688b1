//! Runs `testing/scripts/check.sh`: the type checks, linters and unit tests of the code in Python and TypeScript.

use anyhow::Result;

use super::{
    Bench,
    steps::{Report, shown_if_failed},
};
use crate::{
    programs::{command, logged},
    setup,
};

pub fn check(bench: &Bench) -> Result<Report> {
    if bench.missing.iter().any(|missing| missing.tool == setup::SCRIPTS) {
        return Ok(Report::Skipped("its packages or their interpreters are missing"));
    }
    let mut checks = command("sh", &["testing/scripts/check.sh"]);
    checks.arg(setup::scripts_folder(bench.places)).current_dir(&bench.places.root);
    checks.env("PATH", setup::path_with_interpreters(bench.places));
    shown_if_failed(bench, "scripts", |log| logged(&mut checks, log, "scripts"))
}
