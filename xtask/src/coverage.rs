//! `cargo xtask coverage`: shows which lines of the shipped crates the tests run.

use std::process::Command;

use anyhow::Result;
use clap::Args;

use crate::{
    places::Places,
    programs::{command, streamed},
    progress::say,
    setup::{self, Scope},
    workspace,
};

/// Crates that only developers run.
const NOT_SHIPPED: &str = "/(patches|releases|testing|xtask)/";

/// Show which lines the tests run, as a table and as HTML pages. The first run builds everything again.
#[derive(Args, Debug)]
pub struct Coverage {
    /// Run only the tests of this package, for example igra-core.
    #[arg(long, short)]
    package: Option<String>,
}

impl Coverage {
    /// # Errors
    /// The tests could not be built, or one failed.
    pub fn run(self, places: &Places) -> Result<()> {
        let tools = setup::setup(places, Scope::Build)?;
        let program = setup::provide_llvm_cov(places)?;
        let llvm_cov = |arguments: &[&str]| -> Command {
            // cargo-llvm-cov calls cargo, so it needs the same environment as our cargo commands.
            let cargo = workspace::cargo(places, &[]);
            let mut llvm_cov = command(&program, &["llvm-cov"]);
            llvm_cov.args(arguments).current_dir(&places.root).env("CARGO_TARGET_DIR", &places.target);
            for (name, value) in cargo.get_envs() {
                match value {
                    Some(value) => llvm_cov.env(name, value),
                    None => llvm_cov.env_remove(name),
                };
            }
            llvm_cov
        };
        // By default, cargo would run only the quick tier.
        let targets = match &self.package {
            Some(package) => [vec!["--package", package], all_tests_of(places, package)?].concat(),
            None => vec!["--workspace", "--lib", "--bins", "--test=*"],
        };
        // Examples are not built here, so the tests that run them are left out.
        for filter in [["--skip", "prints_what_its_head_says"], ["--ignored", "page::tests::browser::"]] {
            let mut tests = llvm_cov(&["--no-report", "--locked", "--no-fail-fast"]);
            streamed(
                tests.args(&targets).arg("--").args(filter).env("KUBEBUILDER_ASSETS", &tools.kubernetes),
            )?;
        }
        streamed(&mut llvm_cov(&["report", "--ignore-filename-regex", NOT_SHIPPED]))?;
        let pages = places.target.join("coverage");
        let mut report =
            llvm_cov(&["report", "--html", "--ignore-filename-regex", NOT_SHIPPED, "--output-dir"]);
        streamed(report.arg(&pages))?;
        say(format!("line by line: {}", pages.join("html/index.html").display()));
        Ok(())
    }
}

/// Cargo refuses `--lib` and `--test=*` for a package without such a target.
fn all_tests_of(places: &Places, package: &str) -> Result<Vec<&'static str>> {
    let targets = workspace::targets(places)?;
    let folder = targets.iter().find(|target| target.name.replace('_', "-") == package).map(|it| &it.package);
    let has =
        |kind: &str| targets.iter().any(|target| Some(&target.package) == folder && target.kind == kind);
    let flags = [("lib", "--lib"), ("bin", "--bins"), ("test", "--test=*")];
    Ok(flags.into_iter().filter(|(kind, _)| has(kind)).map(|(_, flag)| flag).collect())
}
