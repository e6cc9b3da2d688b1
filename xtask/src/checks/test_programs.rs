//! Builds the test programs, lists their tests, and assigns each test to one step:
//!
//! 1. An ignored test names its step: `#[ignore = "takes minutes; cargo xtask test --only long-tests"]`.
//! 2. A test of the program [`GROUPS`] belongs to its long suite, unless its module is in [`GROUPS_IN_THE_GATE`].
//! 3. Any other test of a program with `test = false` belongs to the step in [`OTHER_TEST_PROGRAMS`].
//! 4. The rest is what plain `cargo test` runs, and belongs to [`UNIT`].

use std::{collections::BTreeMap, path::PathBuf, process::Command};

use anyhow::{Context, Result};
use serde_json::Value;

use super::table::{self, Build, GROUPS, GROUPS_IN_THE_GATE, OTHER_TEST_PROGRAMS, UNIT, Work};
use crate::{
    places::Places,
    programs::{command, output, text_of},
    scenarios,
    workspace::{self, Target},
};

/// The reason of an ignored function that is no test of its own.
const CHILD: &str = "runs as a child of another test";

pub struct TestProgram {
    /// Its first source file, from the root of the workspace.
    pub name: String,
    pub target: Target,
    file: PathBuf,
}

pub struct RustTest {
    pub name: String,
    pub step: &'static str,
    /// Why plain `cargo test` ignores it, if it does.
    pub reason: Option<String>,
}

/// Compiles, and returns the test programs among the results.
pub fn build(places: &Places, build: Build) -> Result<Vec<TestProgram>> {
    let programs = Vec::from_iter(scenarios::PROGRAMS.iter().flat_map(|program| ["--bin", program]));
    match build {
        Build::Nothing => Ok(Vec::new()),
        Build::Programs => compile(places, &[&programs]),
        Build::QuickTests => compile(places, &[&[&programs[..], &["--tests", "--examples"]].concat()]),
        // Beside `--tests`, cargo would ignore `--test`.
        Build::Everything => {
            compile(places, &[&["--bins", "--tests", "--examples"], &["--test=*", "--bench=*"]])
        }
    }
}

pub fn compile(places: &Places, selections: &[&[&str]]) -> Result<Vec<TestProgram>> {
    let (log, mut programs) = (places.logs()?.join("build.log"), BTreeMap::new());
    for targets in selections {
        let cargo = || {
            workspace::cargo(
                places,
                &[&["build", "--workspace", "--locked", "--keep-going"], *targets].concat(),
            )
        };
        workspace::counted(&mut cargo(), &log, "build").inspect_err(|_| print_errors(&text_of(&log)))?;
        for message in output(cargo().arg("--message-format=json"))?.lines() {
            let program = TestProgram::read(places, &serde_json::from_str(message)?);
            programs.extend(program.map(|program| (program.name.clone(), program)));
        }
    }
    Ok(programs.into_values().collect())
}

fn print_errors(log: &str) {
    log.lines().skip_while(|line| !line.starts_with("error")).for_each(|line| println!("{line}"));
}

impl TestProgram {
    fn read(places: &Places, message: &Value) -> Option<TestProgram> {
        let target = Target::read(&message["target"], message)?;
        let name = target.source.strip_prefix(&places.root).unwrap_or(&target.source).display().to_string();
        let is_test = message["profile"]["test"] == true && target.kind != "bench";
        is_test.then_some(TestProgram { name, target, file: message["executable"].as_str()?.into() })
    }

    /// A command that runs the program as cargo would.
    pub fn command(&self, arguments: &[&str]) -> Command {
        let mut program = command(&self.file, arguments);
        program.current_dir(&self.target.package).env("CARGO_MANIFEST_DIR", &self.target.package);
        program
    }

    /// # Errors
    /// A test belongs to no step.
    pub fn tests(&self) -> Result<Vec<RustTest>> {
        let mut reasons = self.reasons()?;
        let tests = self.list(&["--list"])?.into_iter().map(|name| (reasons.remove(&name), name));
        let assign = |(reason, name): (Option<String>, String)| {
            let step = reason.as_deref().map_or_else(|| self.usual_step(&name), step_named_by);
            let step = step.with_context(|| format!("no step runs the test {name} of {}", self.name))?;
            Ok(RustTest { name, step, reason })
        };
        tests.filter(|(reason, _)| reason.as_deref() != Some(CHILD)).map(assign).collect()
    }

    /// The reason of each ignored test. A program prints it only when it is asked to run that test.
    fn reasons(&self) -> Result<BTreeMap<String, String>> {
        let ignored = self.list(&["--list", "--ignored"])?;
        if ignored.is_empty() {
            return Ok(BTreeMap::new());
        }
        let printed = output(self.command(&["--exact"]).args(&ignored))?;
        let reason = |name: &str| {
            let line = printed.lines().find(|line| line.starts_with(&format!("test {name} ")))?;
            Some(line.split_once("... ignored, ")?.1.to_owned())
        };
        Ok(ignored.iter().map(|name| (name.clone(), reason(name).unwrap_or_default())).collect())
    }

    fn list(&self, arguments: &[&str]) -> Result<Vec<String>> {
        let printed = output(&mut self.command(arguments))?;
        Ok(printed.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned).collect())
    }

    fn usual_step(&self, test: &str) -> Result<&'static str> {
        if self.target.is_tested {
            return Ok(UNIT);
        }
        let is_in_gate =
            test.split_once("::").is_some_and(|(module, _)| GROUPS_IN_THE_GATE.contains(&module));
        if self.name == GROUPS.0 && !is_in_gate {
            return Ok(GROUPS.1);
        }
        let found = OTHER_TEST_PROGRAMS.iter().find(|(folder, _)| self.target.package.ends_with(folder));
        found
            .and_then(|(_, step)| steps_with_tests().find(|name| name == step))
            .context("add its package to OTHER_TEST_PROGRAMS in xtask/src/checks/table.rs")
    }
}

fn step_named_by(reason: &str) -> Result<&'static str> {
    steps_with_tests()
        .find(|step| reason.ends_with(&format!("; cargo xtask test --only {step}")))
        .with_context(|| {
            let steps = Vec::from_iter(steps_with_tests()).join(", ");
            format!(
                "write #[ignore = \"REASON; cargo xtask test --only STEP\"], with one of the steps {steps}"
            )
        })
}

/// The steps for tests that plain `cargo test` leaves out.
fn steps_with_tests() -> impl Iterator<Item = &'static str> {
    let steps = table::steps().filter(|(_, step)| matches!(step.work, Work::Tests(_)));
    steps.map(|(_, step)| step.name).filter(|name| *name != UNIT)
}
