//! The checks, in the order in which they run. Quick ones come first, and most of the slow ones run side by side.

use std::{path::Path, process::Command};

use anyhow::{Result, bail};

use super::{Bench, dockerfile, duplicates, lanes::Lane, scripts, semver, unused};
use crate::{
    generate::{self, chart_readme},
    package::{Package, first_day},
    places,
    programs::{Interrupted, command, logged, output, succeeds, text_of},
    progress::say,
    scenarios::{self, E2e},
    setup::{self, Environment, Tools},
    workspace::{self, WHOLE},
};

/// One check.
pub struct Step {
    pub name: &'static str,
    pub about: &'static str,
    pub needs: Needs,
    /// A step without a lane runs alone.
    pub lane: Option<Lane>,
    /// It runs only with `--all`, or if it is named.
    pub is_long: bool,
    pub run: fn(&Bench) -> Result<Report>,
}

/// The things that a check needs before it can run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    Nothing,
    /// The binaries.
    Build,
    /// Root and buildah, which come with the tools for a cluster.
    Root,
    /// The binaries and a cluster of our own.
    Cluster,
}

impl Needs {
    pub fn includes_binaries(self) -> bool {
        matches!(self, Needs::Build | Needs::Cluster)
    }

    pub fn includes_root(self) -> bool {
        matches!(self, Needs::Root | Needs::Cluster)
    }
}

/// The report of a check that found nothing wrong.
pub enum Report {
    Passed,
    /// With a note for its line in the output.
    Counted(String),
    /// This machine cannot run it, for this reason.
    Skipped(&'static str),
}

const WITHOUT_KUBERNETES: Report = Report::Skipped("helm and the Kubernetes programs are missing");

/// All checks. Setup runs before them and is not in this list.
///
/// A step without a lane waits for all steps before it, so keep the steps with lanes together.
pub const STEPS: &[Step] = &[
    step("format", "cargo fmt --check", Needs::Nothing, format),
    step("crates", "no second copy of a large crate, no unused crate", Needs::Nothing, crates),
    step("ruff", "no warnings in Python scripts", Needs::Nothing, ruff),
    step("scripts", "mypy, tsc, eslint, the clients' unit tests", Needs::Nothing, scripts::check),
    step("workflow", "actionlint", Needs::Nothing, workflow),
    step("build", "the whole workspace", Needs::Nothing, build),
    step("clippy", "no warnings", Needs::Build, clippy),
    step("generated", "generated files up to date", Needs::Build, generated),
    step("chart", "helm lint and template", Needs::Nothing, chart),
    step("docs", "rustdoc without warnings", Needs::Build, docs),
    step("semver", "the Rust API of the last release", Needs::Build, semver::check).long(),
    step("deny", "licences and sources of crates", Needs::Nothing, deny),
    step("end-to-end", "scenarios on a cluster", Needs::Cluster, end_to_end).on(Lane::Kubernetes),
    step("tests", "unit, property, with real Kaspa nodes", Needs::Build, tests).on(Lane::Tests),
    step("api-server", "the operator on a real API server", Needs::Build, api_server).on(Lane::Kubernetes),
    step("simulator", "200 seeds", Needs::Build, simulator).on(Lane::Spare),
    step("macos", "cargo check of igra", Needs::Nothing, macos).on(Lane::Spare).long(),
    step("dockerfile", "the stages that compile", Needs::Root, dockerfile::check).on(Lane::Spare).long(),
    step("packages", "the first day, from the packages", Needs::Cluster, packages).long(),
];

const fn step(
    name: &'static str,
    about: &'static str,
    needs: Needs,
    run: fn(&Bench) -> Result<Report>,
) -> Step {
    Step { name, about, needs, lane: None, is_long: false, run }
}

impl Step {
    const fn on(self, lane: Lane) -> Step {
        Step { lane: Some(lane), ..self }
    }

    const fn long(self) -> Step {
        Step { is_long: true, ..self }
    }
}

fn format(bench: &Bench) -> Result<Report> {
    whole_output(
        bench,
        "format",
        &mut workspace::cargo(bench.places, &["fmt", "--all", "--check", "--", "--color", "never"]),
    )
}

fn crates(bench: &Bench) -> Result<Report> {
    duplicates::check(&places::read(&bench.places.root.join("Cargo.lock"))?)?;
    let mut metadata = workspace::cargo(bench.places, &["metadata", "--no-deps", "--format-version", "1"]);
    unused::check(&output(&mut metadata)?)?;
    Ok(Report::Passed)
}

fn ruff(bench: &Bench) -> Result<Report> {
    let program = match setup::provide_ruff(bench.places) {
        Err(error) if !error.is::<Interrupted>() => {
            say(format!("ruff: {error:#}"));
            return Ok(Report::Skipped("ruff could not be installed with pip"));
        }
        provided => provided?,
    };
    whole_output(bench, "ruff", &mut command(program, &["check", "--no-cache"]))
}

fn workflow(bench: &Bench) -> Result<Report> {
    const ACTIONLINT: Environment =
        Environment { name: "actionlint-1.7.11", packages: &["actionlint=1.7.11"] };
    match ACTIONLINT.provide(bench.places)? {
        Some(prefix) => whole_output(
            bench,
            "workflow",
            &mut command(prefix.join("bin/actionlint"), &[".github/workflows/ci.yaml"]),
        ),
        None => Ok(Report::Skipped("actionlint comes from conda-forge, which needs micromamba")),
    }
}

fn build(bench: &Bench) -> Result<Report> {
    cargo_output(bench, "build", workspace::cargo(bench.places, &["build"]).args(WHOLE))
}

fn clippy(bench: &Bench) -> Result<Report> {
    let mut clippy = workspace::cargo(bench.places, &["clippy"]);
    cargo_output(bench, "clippy", clippy.args(WHOLE).args(["--", "--deny", "warnings"]))
}

fn tests(bench: &Bench) -> Result<Report> {
    let skipped = bench.missing.iter().flat_map(|missing| missing.tests).chain(&["api_server::"]);
    cargo_test(
        bench,
        "tests",
        &Vec::from_iter(["--"].into_iter().chain(skipped.flat_map(|name| ["--skip", name]))),
    )
}

fn api_server(bench: &Bench) -> Result<Report> {
    if bench.tools.is_none() {
        return Ok(WITHOUT_KUBERNETES);
    }
    cargo_test(bench, "api-server", &["--test", "api_server", "--"])
}

fn cargo_test(bench: &Bench, name: &str, chosen: &[&str]) -> Result<Report> {
    let mut tests = workspace::cargo(bench.places, &["test", "--workspace", "--locked", "--no-fail-fast"]);
    tests.args(chosen).args(bench.all.then_some("--include-ignored"));
    // Tests against an API server find its programs by this variable. This is the convention of envtest.
    tests.envs(bench.tools.map(|tools| ("KUBEBUILDER_ASSETS", &tools.kubernetes)));
    tests.env("PATH", setup::path_with_node(bench.places));
    if bench.all {
        tests.env("IGRA_VAULT_BIN", setup::provide_vault(bench.places)?);
    }
    // These tests need no root, so they always run.
    tests.env_remove("IGRA_WITHOUT_CLUSTER");
    cargo_output(bench, name, &mut tests)?;
    let counted = count_tests(&places::read(&bench.places.logs()?.join(format!("{name}.log")))?);
    if counted == 0 {
        bail!("no test was run");
    }
    Ok(Report::Counted(format!("{counted} tests")))
}

fn simulator(bench: &Bench) -> Result<Report> {
    let program = workspace::built(bench.places, "igra-sim")?;
    whole_output(bench, "simulator", &mut command(program, &["--seeds", "200"]))
}

/// Compiling C and linking need Apple's SDK, so this checks only the Rust code. The program `true`
/// replaces the C compiler and the archiver.
fn macos(bench: &Bench) -> Result<Report> {
    const TARGET: &str = "aarch64-apple-darwin";
    output(&mut command("rustup", &["target", "add", TARGET]))?;
    let mut check =
        workspace::cargo(bench.places, &["check", "--locked", "--package", "igra", "--target", TARGET]);
    check.envs(["CC", "AR"].map(|tool| (format!("{tool}_{TARGET}"), "true")));
    // In the usual folder it would keep the tests waiting for cargo's lock.
    cargo_output(bench, "macos", check.env("CARGO_TARGET_DIR", bench.places.target.join("macos")))
}

fn generated(bench: &Bench) -> Result<Report> {
    let Some(tools) = bench.tools else { return Ok(WITHOUT_KUBERNETES) };
    generate::run(bench.places, tools, true)?;
    Ok(Report::Passed)
}

fn chart(bench: &Bench) -> Result<Report> {
    let Some(tools) = bench.tools else { return Ok(WITHOUT_KUBERNETES) };
    let chart = bench.places.root.join("charts/igra-operator");
    whole_output(bench, "chart-lint", command(&tools.helm, &["lint", "--strict"]).arg(&chart))?;
    whole_output(bench, "chart-template", command(&tools.helm, &["template", "igra"]).arg(&chart))?;
    for profile in chart_readme::profiles(&chart)? {
        whole_output(
            bench,
            "chart-lint",
            command(&tools.helm, &["lint", "--strict", "--values"]).arg(profile).arg(&chart),
        )?;
    }
    // The schema must refuse a misspelt value.
    let mut misspelt = command(&tools.helm, &["template", "igra", "--set", "noSuchValue=1"]);
    if succeeds(misspelt.arg(&chart)) {
        bail!("the chart accepts an unknown value: its values.schema.json is not strict");
    }
    monitoring_is_whole(bench, tools, &chart)?;
    Ok(Report::Passed)
}

/// Checks that the chart contains the whole monitoring files. Helm reports no error if a template includes a missing
/// file.
fn monitoring_is_whole(bench: &Bench, tools: &Tools, chart: &Path) -> Result<()> {
    let mut template = command(&tools.helm, &["template", "igra"]);
    for part in ["serviceMonitor", "podMonitor", "prometheusRule", "dashboards"] {
        template.args(["--set", &format!("{part}.enabled=true")]);
    }
    let rendered = output(template.arg(chart))?;
    for file in ["rules.yaml", "dashboards/fleet.json", "dashboards/group.json"] {
        let text = places::read(&bench.places.root.join("manifests/monitoring").join(file))?;
        if let Some(line) = text.lines().find(|line| !rendered.contains(line)) {
            bail!("the chart lacks a line of {file}: {line}");
        }
    }
    Ok(())
}

fn docs(bench: &Bench) -> Result<Report> {
    let mut docs = workspace::cargo(bench.places, &["doc", "--workspace", "--no-deps", "--locked"]);
    cargo_output(bench, "docs", docs.env("RUSTDOCFLAGS", "-Dwarnings"))
}

fn deny(bench: &Bench) -> Result<Report> {
    let program = setup::provide_deny(bench.places)?;
    let checks = ["--color", "never", "check", "bans", "licenses", "sources"];
    whole_output(bench, "deny", &mut command(&program, &checks))?;
    Ok(Report::Counted(advisories(bench, &program)?))
}

/// Compares our crates with the public list of known faults. That list needs the network, and it changes without any
/// change of ours, so a finding is only reported.
fn advisories(bench: &Bench, program: &Path) -> Result<String> {
    let run = |arguments: &[&str]| {
        // Without a network, git may wait for minutes.
        let mut limited = command("timeout", &["60"]);
        limited.arg(program).args(["--color", "never"]).args(arguments).current_dir(&bench.places.root);
        limited
    };
    if !succeeds(&mut run(&["fetch", "db"])) {
        return Ok("known faults not looked for, because their list cannot be reached".to_owned());
    }
    let log = bench.places.logs()?.join("advisories.log");
    Ok(match logged(&mut run(&["check", "--disable-fetch", "advisories"]), &log, "advisories") {
        Ok(()) => "no known faults".to_owned(),
        Err(error) if error.is::<Interrupted>() => return Err(error),
        Err(_) => format!("known faults, listed in {}", log.display()),
    })
}

fn end_to_end(bench: &Bench) -> Result<Report> {
    let Some(tools) = bench.tools else { return Ok(WITHOUT_KUBERNETES) };
    scenarios::run_on_new_cluster(bench.places, tools, &E2e { all: bench.all, ..E2e::default() })?;
    Ok(Report::Passed)
}

fn packages(bench: &Bench) -> Result<Report> {
    let Some(tools) = bench.tools else { return Ok(WITHOUT_KUBERNETES) };
    let package = Package::trial(bench.places);
    package.run(bench.places)?;
    first_day::run(bench.places, tools, &package.out)?;
    Ok(Report::Passed)
}

/// Runs a program quietly. If it fails, its whole output is shown.
fn whole_output(bench: &Bench, name: &str, command: &mut Command) -> Result<Report> {
    command.current_dir(&bench.places.root);
    shown_if_failed(bench, name, |log| logged(command, log, name))
}

/// The same for a cargo command that builds. It also shows how much is done.
fn cargo_output(bench: &Bench, name: &str, cargo: &mut Command) -> Result<Report> {
    shown_if_failed(bench, name, |log| workspace::counted(cargo, log, name, None))
}

pub(super) fn shown_if_failed(
    bench: &Bench,
    name: &str,
    run: impl FnOnce(&Path) -> Result<()>,
) -> Result<Report> {
    let log = bench.places.logs()?.join(format!("{name}.log"));
    match run(&log) {
        Ok(()) => Ok(Report::Passed),
        Err(error) if error.is::<Interrupted>() => Err(error),
        Err(error) => {
            println!("{}", text_of(&log));
            Err(error)
        }
    }
}

/// How many tests passed, according to the summary lines of all test programs.
fn count_tests(output: &str) -> u32 {
    let passed = |line: &str| line.strip_prefix("test result: ok. ")?.split(' ').next()?.parse::<u32>().ok();
    output.lines().filter_map(passed).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tests_are_counted_over_all_programs() {
        let output =
            "running 2 tests\ntest result: ok. 2 passed; 0 failed\n\ntest result: ok. 40 passed; 0 failed\n";
        assert_eq!(count_tests(output), 42);
    }

    #[test]
    fn every_step_has_a_name_of_its_own() {
        let mut names: Vec<_> = STEPS.iter().map(|step| step.name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), STEPS.len());
    }
}
