//! `igra`: the command with which people make a group of signers on Kubernetes, look at it, and pay from it.
//!
//! It uses the kubeconfig, and reaches the signers through the API server. Installed as `kubectl-igra`, it is also
//! `kubectl igra`. With `--url` it also works with signers that run without Kubernetes.

// These two do not panic if the reader has closed the pipe, as `head` does. Keys and manifests are written with the
// standard `print!`, because a command that has lost them must fail.
#[macro_use(eprintln, println)]
extern crate anstream;

mod approvals;
mod backup;
mod checklist;
mod cluster;
mod commands;
mod connect;
mod deposits;
mod file;
mod jobs;
mod kaspad;
mod keys;
mod members;
mod offline;
mod payments;
mod policy;
mod replacement;
mod reserve;
mod terminal;
mod wallet;
mod web;

use std::process::ExitCode;

use crate::terminal::{in_words, lines_as_text};

fn main() -> ExitCode {
    igra_keys::forbid_core_dumps();
    let Err(error) = run() else { return ExitCode::SUCCESS };
    eprintln!("error: {}", lines_as_text(&in_words(&error)));
    ExitCode::FAILURE
}

fn run() -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let ended = runtime.block_on(commands::run());
    // A DNS lookup that hangs would otherwise keep the program from exiting.
    runtime.shutdown_background();
    ended
}
