//! Lists the steps of `cargo xtask test`, each with its tier and what it needs.

use anyhow::Result;

use super::{
    Bench, chart, dockerfile, faults,
    lanes::Lane,
    scripts, semver,
    steps::{self, Report},
    test_runner::Sharing,
    tiers,
};
use crate::setup::{CLIPPY, FOR_INTEGRATION, KUBERNETES, RUSTFMT, SCRIPTS};

/// The step with the tests that plain `cargo test` runs too.
pub const UNIT: &str = "unit";

/// By the folder of a package, the step that runs its test programs with `test = false`.
pub const OTHER_TEST_PROGRAMS: [(&str, &str); 4] = [
    ("operator", "api-server"),
    ("testing/devnet", "integration"),
    ("testing/prove", "simulations"),
    ("testing/sim", "simulations"),
];

/// The test program with whole groups of signers, and the long suite that runs most of its tests.
pub const GROUPS: (&str, &str) = ("testing/devnet/tests/scenarios/main.rs", "groups");

/// The modules of that program that stay in the gate, because they guard against paying twice or paying what is stopped.
pub const GROUPS_IN_THE_GATE: [&str; 8] =
    ["commands", "held", "lists", "pinned", "restored", "stops", "takeover", "void"];

/// The rounds run one after the other, after setup and the build. Within a round, the lanes run side by side.
pub const ROUNDS: &[(Tier, &[Step])] = &[
    (
        Tier::Quick,
        &[
            check("format", "cargo fmt --check", steps::format).with(&[RUSTFMT]),
            tests(
                UNIT,
                "unit tests, the stored data of releases, payments on a Kaspa node",
                Sharing::Programs,
            )
            .after(Build::QuickTests),
            scenarios("smoke", "an installation and a payment on a cluster").on(Lane::Kubernetes),
        ],
    ),
    (
        Tier::Gate,
        &[
            scenarios("cluster", "the short scenarios on a cluster").on(Lane::Kubernetes),
            spare("tiers", "each test is in exactly one tier", tiers::check).after(Build::Everything),
            spare("crates", "no unused crate", steps::crates),
            spare("ruff", "no warnings in Python scripts", steps::ruff),
            spare("workflow", "actionlint", steps::workflow),
            spare("generated", "generated files up to date", steps::generated)
                .after(Build::Programs)
                .with(&[KUBERNETES]),
            spare("chart", "helm lint and template", chart::check).with(&[KUBERNETES]),
            spare("deny", "licences, sources and second copies of crates", steps::deny),
            spare("clippy", "no warnings", steps::clippy).with(&[CLIPPY]),
            spare("docs", "rustdoc without warnings", steps::docs),
            spare("doc-tests", "the examples in doc comments", steps::doc_tests).part_of(TESTS),
            check("scripts", "mypy, tsc, eslint, the clients' unit tests", scripts::check).with(&[SCRIPTS]),
        ],
    ),
    (
        Tier::Gate,
        &[
            spare("simulator", "seeds 40 to 199", steps::simulator).after(Build::Everything),
            tests("simulations", "tests that compute for long", Sharing::Tests).on(Lane::Spare),
            tests("integration", "tests with Kaspa nodes and other real programs", Sharing::Tests)
                .with(FOR_INTEGRATION),
            tests("api-server", "the operator on a real API server", Sharing::Programs)
                .with(&[KUBERNETES])
                .on(Lane::Kubernetes)
                .part_of("api-server"),
        ],
    ),
    // Each keeps two cores busy, so side by side they would miss their deadlines.
    (
        Tier::Long,
        &[
            tests(GROUPS.1, "whole groups of signers on a Kaspa node", Sharing::Tests).with(FOR_INTEGRATION),
            tests(
                "companions",
                "the reserve, the forwarder, the bridge, the exchange and the pool",
                Sharing::Tests,
            )
            .with(FOR_INTEGRATION),
            tests("long-tests", "all other long tests, and those with Vault", Sharing::Tests)
                .with(FOR_INTEGRATION),
            check("faults", "a group on a DAG while signers and nodes fail", faults::check)
                .after(Build::Programs),
            scenarios("lifecycle", "Vault, the production sample, and the life of a group"),
            scenarios("recovery", "lost groups, and a list of 10 000 payments"),
            scenarios("moves", "moves to a successor, also with a reserve"),
            scenarios("machines", "drains, a rollout of Kaspa nodes and a crash, on several machines"),
            scenarios("platform", "all other long scenarios on a cluster"),
            check("semver", "the Rust API of the releases", semver::check),
            check("macos", "cargo check of igra", steps::macos),
            check("packages", "the first day, from the packages", steps::packages)
                .after(Build::Programs)
                .under_root(),
            check("rocksdb", "g++ compiles RocksDB in the Dockerfile's builder", dockerfile::rocksdb)
                .under_root(),
            check("dockerfile", "the stages that compile", dockerfile::check).under_root(),
            check("new-faults", "two hours of the same with new seeds", faults::explore)
                .after(Build::Programs),
        ],
    ),
];

pub const TESTS: &str = "tests";
pub const END_TO_END: &str = "end-to-end";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tier {
    Quick,
    /// With the quick tier, it decides whether a change may land.
    Gate,
    Long,
}

/// What is compiled before a step. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Build {
    Nothing,
    Programs,
    QuickTests,
    Everything,
}

pub struct Step {
    pub name: &'static str,
    /// A name by which `--only` selects this step together with similar ones.
    pub family: &'static str,
    pub about: &'static str,
    pub work: Work,
    pub build: Build,
    pub tools: &'static [&'static str],
    /// Whether it runs a cluster or a container.
    pub needs_root: bool,
    pub lane: Lane,
}

pub enum Work {
    Check(fn(&Bench) -> Result<Report>),
    /// The Rust tests that `test_programs.rs` assigns to the step.
    Tests(Sharing),
    /// The suite of `igra-e2e` with the step's name.
    Scenarios,
}

/// All steps, in their order.
pub fn steps() -> impl Iterator<Item = (Tier, &'static Step)> {
    ROUNDS.iter().flat_map(|(tier, steps)| steps.iter().map(|step| (*tier, step)))
}

const fn check(name: &'static str, about: &'static str, run: fn(&Bench) -> Result<Report>) -> Step {
    step(name, about, Work::Check(run))
}

/// A check without deadlines, which gets only the CPU time that other steps leave.
const fn spare(name: &'static str, about: &'static str, run: fn(&Bench) -> Result<Report>) -> Step {
    check(name, about, run).on(Lane::Spare)
}

const fn tests(name: &'static str, about: &'static str, sharing: Sharing) -> Step {
    step(name, about, Work::Tests(sharing)).after(Build::Everything).part_of(TESTS)
}

const fn scenarios(name: &'static str, about: &'static str) -> Step {
    step(name, about, Work::Scenarios).after(Build::Programs).under_root().part_of(END_TO_END)
}

const fn step(name: &'static str, about: &'static str, work: Work) -> Step {
    Step {
        name,
        family: name,
        about,
        work,
        build: Build::Nothing,
        tools: &[],
        needs_root: false,
        lane: Lane::Tests,
    }
}

impl Step {
    const fn after(self, build: Build) -> Step {
        Step { build, ..self }
    }

    const fn with(self, tools: &'static [&'static str]) -> Step {
        Step { tools, ..self }
    }

    const fn under_root(self) -> Step {
        Step { needs_root: true, ..self }
    }

    const fn on(self, lane: Lane) -> Step {
        Step { lane, ..self }
    }

    const fn part_of(self, family: &'static str) -> Step {
        Step { family, ..self }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_step_has_a_name_of_its_own() {
        assert_eq!(BTreeSet::from_iter(steps().map(|(_, step)| step.name)).len(), steps().count());
    }

    #[test]
    fn the_workflow_runs_each_long_suite_once() {
        let workflow: serde_yaml::Value =
            serde_yaml::from_str(include_str!("../../../.github/workflows/ci.yaml")).unwrap();
        let jobs = workflow["jobs"]["suite"]["strategy"]["matrix"]["suite"].as_sequence().unwrap();

        let named = jobs.iter().flat_map(|job| job.as_str().unwrap().split(','));
        let random = workflow["jobs"]["random"]["strategy"]["matrix"]["task"].as_sequence().unwrap();
        let named =
            named.chain(random.iter().filter_map(|task| task.as_str()?.strip_prefix("test --ci --only ")));

        let long = steps().filter(|(tier, _)| *tier == Tier::Long).map(|(_, step)| step.name);
        assert_eq!(Vec::from_iter(named), Vec::from_iter(long));
    }
}
