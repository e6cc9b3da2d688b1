//! `cargo xtask`: prepares a machine for development, runs the tests, and runs the demo. It is the first program that
//! is built on a new machine, so it needs none of the tools that it installs.

mod checks;
mod cli;
mod clones;
mod cluster;
mod coverage;
mod demo;
mod fuzz;
mod generate;
mod package;
mod places;
mod programs;
mod progress;
mod released;
mod scenarios;
mod setup;
mod signals;
mod workspace;

use std::process::ExitCode;

use clap::Parser;

fn main() -> ExitCode {
    progress::start();
    let cli = cli::Cli::parse();
    signals::catch_interrupts();
    match cli.run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) if error.is::<programs::Interrupted>() => {
            eprintln!("interrupted; everything that was started has been ended");
            ExitCode::from(130)
        }
        Err(error) if error.is::<checks::ChecksFailed>() => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}
