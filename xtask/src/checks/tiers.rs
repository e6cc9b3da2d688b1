//! Checks that each test and each scenario is in exactly one tier. None can be in two, because each names one step.

use std::{collections::BTreeMap, path::Path};

use anyhow::{Context, Result, ensure};

use super::{
    Bench,
    steps::Report,
    table::{self, Tier, Work},
};
use crate::{
    places::Places,
    programs::command,
    progress::grouped,
    scenarios::E2e,
    workspace::{self, Target},
};

pub fn check(bench: &Bench) -> Result<Report> {
    no_test_is_left_unbuilt(bench.places)?;
    let mut counts = BTreeMap::<&str, usize>::new();
    for program in bench.programs {
        let tests = program.tests()?;
        ensure!(!tests.is_empty(), "{} has no test: set test = false for it in Cargo.toml", program.name);
        tests.iter().for_each(|test| *counts.entry(test.step).or_default() += 1);
    }
    for scenario in (E2e { all: true, ..E2e::default() }).scenarios(bench.places)? {
        let step = table::steps()
            .find(|(_, step)| matches!(step.work, Work::Scenarios) && scenario["suite"] == step.name);
        let (_, step) = step
            .with_context(|| format!("add the suite {} to xtask/src/checks/table.rs", scenario["suite"]))?;
        *counts.entry(step.name).or_default() += 1;
    }
    for (_, step) in table::steps().filter(|(_, step)| !matches!(step.work, Work::Check(_))) {
        ensure!(counts.contains_key(step.name), "no test belongs to the step {}", step.name);
    }
    let [quick, gate, long] = [Tier::Quick, Tier::Gate, Tier::Long].map(|wanted| {
        let steps = table::steps().filter(|(tier, _)| *tier == wanted);
        grouped(steps.filter_map(|(_, step)| counts.get(step.name)).sum())
    });
    Ok(Report::Counted(format!("{quick} quick tests, {gate} more in the gate, {long} in long suites")))
}

/// With `test = false`, cargo never compiles the tests inside a library or a program. With `autotests = false`, it
/// overlooks new test programs.
pub fn no_test_is_left_unbuilt(places: &Places) -> Result<()> {
    let targets = workspace::targets(places)?;
    for entry in targets.iter().flat_map(|target| target.package.join("tests").read_dir()).flatten() {
        let file = entry?.path();
        let is_overlooked =
            file.extension().is_some_and(|it| it == "rs") && targets.iter().all(|it| it.source != file);
        ensure!(!is_overlooked, "no step runs {}: add it as [[test]] to Cargo.toml", file.display());
    }
    for target in
        targets.iter().filter(|target| ["lib", "bin"].contains(&target.kind.as_str()) && !target.is_tested)
    {
        let mut grep = command("grep", &["-rlE", "--include=*.rs", r"^ *#\[(tokio::)?test\b"]);
        let found = grep.arg(sources_of(target, &targets)).output().context("could not start grep")?;
        let files = String::from_utf8_lossy(&found.stdout);
        ensure!(
            files.is_empty(),
            "no step runs the tests in {}: remove test = false from {} in Cargo.toml",
            files.trim(),
            target.name
        );
    }
    Ok(())
}

/// A program beside a library is one file. Any other target has its whole folder.
fn sources_of<'a>(target: &'a Target, all: &[Target]) -> &'a Path {
    let has_library = all.iter().any(|other| other.kind == "lib" && other.package == target.package);
    target.source.parent().filter(|_| target.kind == "lib" || !has_library).unwrap_or(&target.source)
}
