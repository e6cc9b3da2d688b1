//! Runs `igra-devnet faults`, and shows that its checker finds the faults of an earlier signer.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Result, ensure};

use super::{
    Bench,
    steps::{Report, shown_if_failed, whole_output},
};
use crate::{
    places,
    programs::{Interrupted, command, logged, text_of},
    released, workspace,
};

/// A node is cut off while its spare is stalled, a node catches up, and two nodes stall beside good spares.
const FAILOVER: &str =
    "10-130:stall:gamma,20-35:cut:alpha,160-220:catch-up:delta,240-300:stall:alpha,240-300:stall:beta";

/// The forwarder's first node is slow for long, and then the only nodes of two members are.
const SLOW: &str = "10-160:lag:beta,190-340:lag:gamma,190-340:lag:delta";

/// A release that breaks one promise in each of these three situations.
const RELEASE: &str = "1ba75f5d";
const BROKEN: [&str; 3] = ["settled-stays", "notices-stall", "uses-working-node"];

const SEED: &str = "1";

pub fn check(bench: &Bench) -> Result<Report> {
    let devnet = optimised_devnet(bench)?;
    let faults = |name, arguments: &[&str]| faults(bench, &devnet, name, arguments);
    let mut earlier = faults("faults-earlier", &["--faults", FAILOVER])?;
    earlier.arg("--signer-bin").arg(earlier_signer(bench)?);
    shown_if_failed(bench, "faults-earlier", |log| {
        match logged(&mut earlier, log, "faults-earlier") {
            Err(error) if error.is::<Interrupted>() => return Err(error),
            Ok(()) | Err(_) => {}
        }
        let missed = BROKEN.into_iter().find(|promise| !text_of(log).contains(&format!("\"{promise}\"")));
        ensure!(missed.is_none(), "the checker did not find {missed:?} with the signer of {RELEASE}");
        Ok(())
    })?;
    for (name, arguments) in [
        ("faults-failover", ["--faults", FAILOVER]),
        ("faults-slow", ["--faults", SLOW]),
        ("faults-random", ["--seed", SEED]),
    ] {
        whole_output(bench, name, &mut faults(name, &arguments)?)?;
    }
    Ok(Report::Passed)
}

/// The signers' logs and databases stay beside the run's log.
fn faults(bench: &Bench, devnet: &Path, name: &str, arguments: &[&str]) -> Result<Command> {
    let folder = bench.places.logs()?.join(name);
    places::remove(&folder)?;
    let mut faults = command(devnet, &["faults"]);
    faults.args(arguments).arg("--folder").arg(folder);
    Ok(faults)
}

/// The Kaspa nodes run inside `igra-devnet`. In a development build, an emptied node never catches up with a long chain.
fn optimised_devnet(bench: &Bench) -> Result<PathBuf> {
    let mut cargo = workspace::cargo(bench.places, &["build", "--release", "--workspace", "--locked"]);
    cargo.args(["--bin", "igra-devnet", "--bin", "igra-signer", "--bin", "igra"]);
    workspace::link_installed_rocksdb(bench.places, &mut cargo);
    shown_if_failed(bench, "faults-release", |log| workspace::counted(&mut cargo, log, "release build"))?;
    Ok(bench.places.target.join("release/igra-devnet"))
}

fn earlier_signer(bench: &Bench) -> Result<PathBuf> {
    let (places, scratch) = (bench.places, bench.places.own_scratch("faults")?);
    let (sources, signer) =
        (released::sources(places, RELEASE, scratch.clone())?, scratch.join("igra-signer"));
    let build = |of| {
        let mut cargo = workspace::cargo(of, &["build", "--workspace", "--bin", "igra-signer"]);
        shown_if_failed(bench, "faults-build", |log| workspace::counted(&mut cargo, log, "igra-signer"))
    };
    let copied = build(&sources).and_then(|_| Ok(fs::copy(places.built("igra-signer"), &signer)?));
    // This puts the present signer back into the folder of the build.
    build(places)?;
    copied.map(|_| signer)
}
