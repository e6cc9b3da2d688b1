//! The program `igra-e2e`, with the commands `demo`, `test`, `list`, `upgrade` and `first-day`. `cargo xtask` starts it.

use std::{fs, path::PathBuf};

use anyhow::Result;
use clap::Parser;
use igra_e2e::{demo, environment::Environment, first_day, scenarios::Selection, upgrade};

/// The demo and the end-to-end tests. Start them with `cargo xtask demo` and `cargo xtask test`.
#[derive(Parser)]
#[command(name = "igra-e2e", version)]
enum Command {
    /// Show step by step how a group starts and pays an event.
    Demo {
        /// Leave everything running until Ctrl-C.
        #[arg(long)]
        keep: bool,
        /// Remove everything from the cluster at the end.
        #[arg(long, conflicts_with = "keep")]
        clean_up: bool,
    },
    /// Upgrade from an earlier version while a group pays.
    Upgrade,
    /// Install from packages, and follow the page for the first day.
    FirstDay {
        /// The folder with the packages.
        packages: PathBuf,
        /// An igra that cargo has installed from a git URL.
        from_git: PathBuf,
    },
    /// Run the end-to-end scenarios, one after the other.
    Test(Selection),
    /// Print the scenarios and what they need, as JSON.
    List(Selection),
}

#[tokio::main]
async fn main() -> Result<()> {
    // reqwest uses this library. The only possible error is that one is set already.
    #[allow(deprecated, reason = "the tree has no other library for TLS")]
    let _set_already = rustls::crypto::ring::default_provider().install_default();
    match Command::parse() {
        Command::Demo { keep, clean_up } => on_cluster(async |at| demo::play(at, keep, clean_up).await).await,
        Command::Upgrade => on_cluster(upgrade::play).await,
        Command::FirstDay { packages, from_git } => {
            on_cluster(async |at| first_day::play(at, &packages, &from_git).await).await
        }
        Command::Test(selection) => on_cluster(async |at| selection.run(at).await).await,
        Command::List(selection) => selection.list(),
    }
}

async fn on_cluster(play: impl AsyncFnOnce(Environment) -> Result<()>) -> Result<()> {
    let environment = Environment::read()?;
    let failure_file = environment.failure_file.clone();
    let done = Box::pin(play(environment)).await;
    if let Err(error) = &done {
        // The error is printed too, so it is not lost if the disk is full.
        let _ = fs::write(failure_file, format!("{error:#}\n"));
    }
    done
}
