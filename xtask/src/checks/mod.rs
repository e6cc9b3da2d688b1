//! `cargo xtask test`: runs all checks of the project, and prints a summary for people and CI.

mod dockerfile;
mod duplicates;
mod lanes;
mod scripts;
mod semver;
mod steps;
mod unused;

use std::time::{Duration, Instant};

use anyhow::Result;
use clap::Args;
use lanes::Lane;
use steps::{Needs, Report, STEPS, Step};

use crate::{
    cluster,
    places::Places,
    programs::Interrupted,
    progress::{say, shown},
    setup::{self, Missing, Scope, Tools},
};

/// The table at the end shows this many characters of an error.
const MAX_REASON_CHARS: usize = 200;

/// Run the checks of the project. The long ones need --all.
#[derive(Args, Debug)]
pub struct Test {
    /// Skip checks that need a cluster or a container, for a machine where none can be made.
    #[arg(long)]
    without_cluster: bool,
    /// Run only this step, after setup.
    #[arg(long, value_name = "STEP", value_parser = step_names())]
    only: Option<String>,
    /// Also run the tests and scenarios that take a minute or more each.
    #[arg(long)]
    all: bool,
}

/// The folders and tools that the steps use, and the extent of the run.
pub struct Bench<'a> {
    pub places: &'a Places,
    pub tools: Option<&'a Tools>,
    /// Whether the long tests run too.
    pub all: bool,
    pub missing: &'a [Missing],
}

/// The error when steps have failed. Their output has been printed already.
#[derive(Debug)]
pub struct ChecksFailed(String);

impl std::fmt::Display for ChecksFailed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "failed: {}", self.0)
    }
}

impl std::error::Error for ChecksFailed {}

/// The result of a step.
enum Outcome {
    Passed(Duration),
    /// With the beginning of the error.
    Failed(Duration, String),
    /// The user has not asked for it, or the build has failed.
    LeftOut(&'static str),
    /// This machine cannot run it.
    Skipped(String),
}

impl Test {
    /// # Errors
    /// A step failed. Its output has been printed.
    pub fn run(&self, places: &Places) -> Result<()> {
        let scope = if self.wants_cluster() { Scope::Cluster } else { Scope::Build };
        let started = Instant::now();
        let (tools, missing) = match setup::setup_what_is_possible(places, scope) {
            Ok(provided) => provided,
            Err(error) => {
                say(format!("FAILED  setup: {error:#}"));
                return finish(&[("setup", failed(started, &error))], is_ci());
            }
        };
        let mut outcomes = vec![("setup", Outcome::Passed(started.elapsed()))];
        for Missing { tool, tests, why } in &missing {
            outcomes.push((tool, Outcome::Skipped(format!("the tests {}, because: {why}", tests.join(" ")))));
        }
        let bench = Bench { places, tools: tools.as_ref(), all: self.all, missing: &missing };
        let steps = Vec::from_iter(self.steps());
        for together in steps.chunk_by(|first, next| first.lane.is_some() && next.lane.is_some()) {
            let run_or_skip = |step: &&Step| match self.reason_against(step, &outcomes) {
                Some(outcome) => Ok((step.name, outcome)),
                None => Ok((step.name, run(step, &bench)?)),
            };
            outcomes.extend(lanes::side_by_side(together, |step| self.lane_of(step), run_or_skip)?);
        }
        say(format!("all steps have ended ({})", shown(started.elapsed())));
        finish(&outcomes, is_ci())
    }

    /// The steps to run. If only one step is asked for and it needs binaries, the build comes before it.
    fn steps(&self) -> impl Iterator<Item = &'static Step> {
        let alone = self.only.as_deref().and_then(|only| STEPS.iter().find(|step| step.name == only));
        STEPS.iter().filter(move |step| match alone {
            Some(alone) => {
                step.name == alone.name || (step.name == "build" && alone.needs.includes_binaries())
            }
            None => true,
        })
    }

    /// The long tests and scenarios keep both cores busy, so side by side they would miss their deadlines.
    fn lane_of(&self, step: &Step) -> Option<Lane> {
        step.lane.map(|lane| if self.all && step.needs == Needs::Cluster { Lane::Tests } else { lane })
    }

    /// Whether a step needs a cluster, and this user can make one.
    fn wants_cluster(&self) -> bool {
        self.steps().any(|step| step.needs.includes_root() && self.reason_against(step, &[]).is_none())
    }

    fn reason_against(&self, step: &Step, before: &[(&str, Outcome)]) -> Option<Outcome> {
        if step.is_long && !self.all && self.only.is_none() {
            return Some(Outcome::LeftOut("needs --all"));
        }
        if step.needs.includes_root() && self.without_cluster {
            return Some(Outcome::LeftOut("--without-cluster"));
        }
        if let Some(why) = step.needs.includes_root().then(cluster::obstacle).flatten() {
            return Some(Outcome::Skipped(why));
        }
        let broken =
            before.iter().any(|(name, outcome)| *name == "build" && matches!(outcome, Outcome::Failed(..)));
        (step.needs.includes_binaries() && broken).then_some(Outcome::LeftOut("the build failed"))
    }
}

fn run(step: &Step, bench: &Bench) -> Result<Outcome> {
    say(format!("------  {}: {}", step.name, step.about));
    let started = Instant::now();
    let took = || shown(started.elapsed());
    match (step.run)(bench) {
        Ok(Report::Passed) => {
            say(format!("ok      {} ({})", step.name, took()));
            Ok(Outcome::Passed(started.elapsed()))
        }
        Ok(Report::Counted(note)) => {
            say(format!("ok      {} ({}): {note}", step.name, took()));
            Ok(Outcome::Passed(started.elapsed()))
        }
        Ok(Report::Skipped(why)) => Ok(Outcome::Skipped(why.to_owned())),
        Err(error) if error.is::<Interrupted>() => Err(error),
        Err(error) => {
            say(format!("FAILED  {} ({}): {error:#}", step.name, shown(started.elapsed())));
            Ok(failed(started, &error))
        }
    }
}

fn failed(started: Instant, error: &anyhow::Error) -> Outcome {
    let text = format!("{error:#}");
    let first_line = text.lines().next().unwrap_or_default();
    Outcome::Failed(started.elapsed(), first_line.chars().take(MAX_REASON_CHARS).collect())
}

fn is_ci() -> bool {
    std::env::var("CI").is_ok_and(|value| !["", "0", "false"].contains(&value.as_str()))
}

/// In CI, a check that the machine cannot run counts as failed.
fn finish(outcomes: &[(&str, Outcome)], is_ci: bool) -> Result<()> {
    println!();
    for (name, outcome) in outcomes {
        match outcome {
            Outcome::Passed(length) => println!("  ok        {name:<12} {}", shown(*length)),
            Outcome::Failed(length, reason) => {
                println!("  FAILED    {name:<12} {}  {reason}", shown(*length))
            }
            Outcome::LeftOut(reason) => println!("  skipped   {name:<12} {reason}"),
            Outcome::Skipped(why) if is_ci => println!("  FAILED    {name:<12} CI may not skip it: {why}"),
            Outcome::Skipped(why) => println!("  skipped   {name:<12} {why}"),
        }
    }
    let passed = outcomes.iter().filter(|(_, outcome)| matches!(outcome, Outcome::Passed(_))).count();
    let failed: Vec<_> = outcomes
        .iter()
        .filter(|(_, outcome)| {
            matches!(outcome, Outcome::Failed(..)) || is_ci && matches!(outcome, Outcome::Skipped(_))
        })
        .map(|(name, _)| *name)
        .collect();
    // CI reads this line, so it must be the last one.
    println!("\n{passed} passed, {} failed", failed.len());
    if failed.is_empty() { Ok(()) } else { Err(ChecksFailed(failed.join(", ")).into()) }
}

fn step_names() -> Vec<&'static str> {
    STEPS.iter().map(|step| step.name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_in_ci_is_a_skipped_check_a_failure() {
        let skipped = [("end-to-end", Outcome::Skipped("it needs root".to_owned()))];

        assert!(finish(&skipped, false).is_ok() && finish(&skipped, true).is_err());
        assert!(finish(&[("packages", Outcome::LeftOut("needs --all"))], true).is_ok());
    }
}
