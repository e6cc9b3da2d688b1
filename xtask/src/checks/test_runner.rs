//! Runs the Rust tests of one step, and prints how long each process took.

use std::{ffi::OsString, path::Path, sync::Mutex, thread, time::Instant};

use anyhow::{Result, bail, ensure};

use super::{
    Bench,
    steps::Report,
    table::Step,
    test_programs::{RustTest, TestProgram},
};
use crate::{
    programs::{Interrupted, logged, text_of},
    progress::{say, shown},
    setup, signals,
};

/// How the tests of a step share the machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sharing {
    /// One process for each test program, and two at once.
    Programs,
    /// One process for each test, and one on each core. With more, tests with a Kaspa node miss their deadlines.
    Tests,
}

/// The tests that one process runs.
struct Job<'a> {
    name: String,
    program: &'a TestProgram,
    tests: Vec<RustTest>,
}

type Variables = Vec<(&'static str, OsString)>;

pub fn run(bench: &Bench, step: &Step, sharing: Sharing) -> Result<Report> {
    let (skipped, step) = (Vec::from_iter(bench.missing_for(step).flat_map(|tool| tool.tests)), step.name);
    let mut jobs = jobs(bench, step, sharing)?;
    ensure!(!jobs.is_empty(), "no test belongs to this step");
    let lacks_tool = |test: &RustTest| skipped.iter().any(|part| test.name.contains(*part));
    jobs.iter_mut().for_each(|job| job.tests.retain(|test| !lacks_tool(test)));
    jobs.retain(|job| !job.tests.is_empty());
    if jobs.is_empty() {
        return Ok(Report::Skipped("its tools are missing"));
    }
    let (variables, logs) = (variables(bench, &jobs)?, bench.places.own_scratch(&format!("logs/{step}"))?);
    let failed = Mutex::new(Vec::new());
    in_parallel(&jobs, sharing.processes(), |at, job| {
        let (started, log) = (Instant::now(), logs.join(format!("{at}.log")));
        let done = job.run(&variables, &log);
        let line = format!("{step} {}/{}: {} ({})", at + 1, jobs.len(), job.name, shown(started.elapsed()));
        match done {
            Ok(()) => say(format!("✓ {line}")),
            Err(error) if error.is::<Interrupted>() => {}
            Err(error) => {
                say(format!("✗ {line}\n{}\n{error:#}", text_of(&log)));
                failed.lock().expect("no holder panics").push(job.name.as_str());
            }
        }
    });
    if signals::interrupted() {
        bail!(Interrupted);
    }
    let failed = failed.into_inner().expect("no holder panics");
    ensure!(failed.is_empty(), "{}", failed.join(", "));
    Ok(Report::Tests(jobs.iter().map(|job| job.tests.len()).sum()))
}

/// How many tests passed, according to the summary lines of test programs.
pub fn count_passed(output: &str) -> usize {
    let passed =
        |line: &str| line.strip_prefix("test result: ok. ")?.split(' ').next()?.parse::<usize>().ok();
    output.lines().filter_map(passed).sum()
}

fn jobs<'a>(bench: &Bench<'a>, step: &str, sharing: Sharing) -> Result<Vec<Job<'a>>> {
    let mut jobs = Vec::new();
    for program in bench.programs {
        let tests = Vec::from_iter(program.tests()?.into_iter().filter(|test| test.step == step));
        if sharing == Sharing::Tests {
            let name = |test: &RustTest| format!("{} {}", program.target.name, test.name);
            jobs.extend(tests.into_iter().map(|test| Job { name: name(&test), program, tests: vec![test] }));
        } else if !tests.is_empty() {
            jobs.push(Job { name: program.name.clone(), program, tests });
        }
    }
    Ok(jobs)
}

/// The variables by which tests find their tools.
fn variables(bench: &Bench, jobs: &[Job]) -> Result<Variables> {
    let mut variables = vec![
        ("PATH", setup::path_with_interpreters(bench.places)),
        ("IGRA_CACHE", bench.places.cache.clone().into()),
    ];
    // This is the convention of envtest.
    variables.extend(bench.tools.map(|tools| ("KUBEBUILDER_ASSETS", tools.kubernetes.clone().into())));
    let reasons = Vec::from_iter(jobs.iter().flat_map(|job| &job.tests).flat_map(|test| &test.reason));
    let is_needed = |tool: &str| reasons.iter().any(|reason| reason.contains(&format!("needs {tool}")));
    if is_needed("Vault") {
        variables.push(("IGRA_VAULT_BIN", setup::provide_vault(bench.places)?.into()));
    }
    if is_needed("PostgreSQL") {
        variables.push(("IGRA_POSTGRESQL_BIN", setup::provide_postgresql(bench.places)?.into()));
    }
    Ok(variables)
}

fn in_parallel<'a, T: Sync>(items: &'a [T], threads: usize, run: impl Fn(usize, &'a T) + Sync) {
    let queue = Mutex::new(items.iter().enumerate());
    let next = || queue.lock().expect("no holder panics").next();
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| std::iter::from_fn(next).for_each(|(at, item)| run(at, item)));
        }
    });
}

impl Sharing {
    fn processes(self) -> usize {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let given = std::env::var("RUST_TEST_THREADS").ok().and_then(|threads| threads.parse().ok());
        let processes = match self {
            Sharing::Programs => 2,
            Sharing::Tests => given.unwrap_or(cores),
        };
        processes.max(1)
    }
}

impl Job<'_> {
    fn run(&self, variables: &Variables, log: &Path) -> Result<()> {
        let mut program = self.program.command(&["--include-ignored", "--exact"]);
        program.args(self.tests.iter().map(|test| &test.name)).envs(variables.iter().cloned());
        // These tests need no root, so they always run.
        logged(program.env_remove("IGRA_WITHOUT_CLUSTER"), log, &self.name)?;
        // A test may print the output of another test program.
        let passed = count_passed(
            text_of(log).lines().rfind(|line| line.starts_with("test result: ")).unwrap_or_default(),
        );
        ensure!(passed == self.tests.len(), "{passed} of {} tests were run", self.tests.len());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tests_are_counted_over_all_programs() {
        let output =
            "running 2 tests\ntest result: ok. 2 passed; 0 failed\n\ntest result: ok. 40 passed; 0 failed\n";
        assert_eq!(count_passed(output), 42);
    }
}
