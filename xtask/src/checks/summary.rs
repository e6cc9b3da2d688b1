//! Prints the results of `cargo xtask test`, for people and for CI.

use std::time::{Duration, Instant};

use anyhow::Result;

use crate::progress::{grouped, shown};

/// The table shows this many characters of an error.
const MAX_REASON_CHARS: usize = 200;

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
pub enum Outcome {
    /// With the number of its tests.
    Passed(Duration, usize),
    /// It has passed on the same files before.
    Reused,
    /// With the beginning of the error.
    Failed(Duration, String),
    /// The user has excluded it, or the build has failed.
    LeftOut(&'static str),
    /// This machine cannot run it.
    Skipped(String),
}

pub fn failed(started: Instant, error: &anyhow::Error) -> Outcome {
    let text = format!("{error:#}");
    let first_line = text.lines().next().unwrap_or_default();
    Outcome::Failed(started.elapsed(), first_line.chars().take(MAX_REASON_CHARS).collect())
}

/// In a strict run, a check that the machine cannot run counts as failed. `advice` says what has not been run.
pub fn finish(outcomes: &[(&str, Outcome)], is_strict: bool, advice: &[String]) -> Result<()> {
    let (mut passed, mut tests, mut failed) = (0, 0, Vec::new());
    println!();
    for (name, outcome) in outcomes {
        let (verdict, text) = match outcome {
            Outcome::Passed(length, 0) => ("ok", shown(*length)),
            Outcome::Passed(length, count) => {
                tests += count;
                ("ok", format!("{:<7} {} tests", shown(*length), grouped(*count)))
            }
            Outcome::Reused => ("ok", "passed earlier on the same files".to_owned()),
            Outcome::Failed(length, reason) => ("FAILED", format!("{:<7} {reason}", shown(*length))),
            Outcome::LeftOut(why) => ("skipped", (*why).to_owned()),
            Outcome::Skipped(why) if is_strict => ("FAILED", format!("CI may not skip it: {why}")),
            Outcome::Skipped(why) => ("skipped", why.clone()),
        };
        println!("  {verdict:<9} {name:<12} {text}");
        passed += usize::from(verdict == "ok");
        failed.extend((verdict == "FAILED").then_some(*name));
    }
    if failed.is_empty() {
        if tests > 0 {
            println!("\n{} tests passed.", grouped(tests));
        }
        advice.iter().for_each(|line| println!("{line}"));
    }
    // CI reads this line, so it must be the last one.
    println!("\n{passed} passed, {} failed", failed.len());
    if failed.is_empty() { Ok(()) } else { Err(ChecksFailed(failed.join(", ")).into()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_in_ci_is_a_skipped_check_a_failure() {
        let skipped = [("end-to-end", Outcome::Skipped("it needs root".to_owned()))];

        assert!(finish(&skipped, false, &[]).is_ok() && finish(&skipped, true, &[]).is_err());
        assert!(finish(&[("packages", Outcome::LeftOut("--without-cluster"))], true, &[]).is_ok());
    }
}
