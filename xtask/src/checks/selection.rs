//! The flags of `cargo xtask test`, and the steps that they select.

use clap::{Args, builder::PossibleValue};

use super::table::{self, Build, END_TO_END, Step, TESTS, Tier};

/// Run the quick tests. --ci adds everything else that a change must pass, and --all also the long suites.
#[derive(Args, Debug)]
pub struct Test {
    /// Run everything that a change must pass, and fail if this machine cannot run a step.
    #[arg(long)]
    ci: bool,
    /// Leave out the quick tests, because they have just run.
    #[arg(long, requires = "ci", conflicts_with = "only")]
    without_quick: bool,
    /// Skip checks that need a cluster or a container, for a machine where none can be made.
    #[arg(long)]
    pub(super) without_cluster: bool,
    /// Run only these steps or long suites, separated by commas.
    #[arg(long, value_name = "STEP", value_delimiter = ',', value_parser = names())]
    only: Vec<String>,
    /// Run every step, which takes hours. Steps that have passed on the same committed files are not repeated.
    #[arg(long)]
    all: bool,
}

impl Test {
    pub(super) fn selects(&self, tier: Tier, step: &Step) -> bool {
        if !self.only.is_empty() {
            return self.names(step.name) || self.names(step.family) && (tier != Tier::Long || self.all);
        }
        match tier {
            Tier::Quick => !self.without_quick,
            Tier::Gate => self.ci || self.all,
            Tier::Long => self.all,
        }
    }

    pub(super) fn build_for(&self, steps: &[&Step]) -> Build {
        let named = self.names("build").then_some(Build::Everything);
        steps.iter().map(|step| step.build).chain(named).max().unwrap_or(Build::Nothing)
    }

    pub(super) fn reuses_results(&self) -> bool {
        self.all && self.only.is_empty() && !self.ci
    }

    pub(super) fn is_strict(&self) -> bool {
        self.ci || std::env::var("CI").is_ok_and(|value| !["", "0", "false"].contains(&value.as_str()))
    }

    /// The commands for the tiers that were left out.
    pub(super) fn advice(&self) -> Vec<String> {
        if self.all || !self.only.is_empty() {
            return Vec::new();
        }
        let gate = "For the linters and the other tests that CI runs: cargo xtask test --ci --without-quick";
        let long = table::steps().filter(|(tier, _)| *tier == Tier::Long).map(|(_, step)| step.name);
        let long = format!(
            "For a long suite: cargo xtask test --only SUITE, with one of\n  {}",
            Vec::from_iter(long).join(" ")
        );
        (!self.ci).then(|| gate.to_owned()).into_iter().chain([long]).collect()
    }

    fn names(&self, name: &str) -> bool {
        self.only.iter().any(|only| only == name)
    }
}

fn names() -> clap::builder::PossibleValuesParser {
    let steps = table::steps()
        .map(|(tier, step)| PossibleValue::new(step.name).help(format!("{tier:?}: {}", step.about)));
    let several = [
        ("build", "Compile all programs and tests"),
        (TESTS, "The Rust tests except api-server; the long ones only with --all"),
        (END_TO_END, "The scenarios on a cluster; the long ones only with --all"),
    ];
    steps.chain(several.map(|(name, about)| PossibleValue::new(name).help(about))).into()
}
