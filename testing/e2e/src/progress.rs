//! Prints one line for each step, with the time that it took.

use std::{future::Future, time::Instant};

use anyhow::Result;

/// Prints the steps with the time since the start.
pub struct Progress {
    began: Instant,
}

impl Progress {
    #[allow(
        clippy::new_without_default,
        reason = "`new` starts a clock, which a default value should not do"
    )]
    pub fn new() -> Self {
        Self { began: Instant::now() }
    }

    /// Seconds since the start.
    pub fn seconds(&self) -> f64 {
        self.began.elapsed().as_secs_f64()
    }

    /// Prints a line.
    pub fn say(&self, text: impl AsRef<str>) {
        println!("{:7.1}s  {}", self.seconds(), text.as_ref());
    }

    /// Runs one step. Prints its line at the end, with the step's result.
    pub async fn step<T>(&self, name: &str, work: impl Future<Output = Result<(T, String)>>) -> Result<T> {
        let began = Instant::now();
        match work.await {
            Ok((value, found)) => {
                self.say(format!(
                    "✓ {name} ({:.1} s){}{found}",
                    began.elapsed().as_secs_f64(),
                    separator(&found)
                ));
                Ok(value)
            }
            Err(error) => {
                self.say(format!("✗ {name} ({:.1} s)", began.elapsed().as_secs_f64()));
                Err(error.context(name.to_owned()))
            }
        }
    }
}

fn separator(found: &str) -> &'static str {
    if found.is_empty() { "" } else { ": " }
}
