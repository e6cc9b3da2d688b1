//! Runs `igra-devnet faults`, and shows that its checker finds the faults of earlier signers.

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

/// A cancel and then a halt come while a payment lacks the signature of a member that is down, and that member returns.
const RETURNS: &str = "37-75:cut:gamma,40-65:kill:delta,40-90:cancel:alpha+beta+gamma:signing,\
                       157-195:cut:gamma,160-185:kill:delta,160-210:halt:alpha+beta+gamma:signing";

/// Stops in the other phases, also at too few members. A freeze outlasts a disk, and its end releases more large
/// payments than the spending limit has room for.
const PHASES: &str = "5-20:veto:delta:before,10-25:cancel:alpha+delta:held,100-120:halt:beta:sent,\
                      230-280:freeze:alpha:held,232-260:veto:beta+gamma:held,234-260:veto:alpha:held,\
                      236-260:halt:delta:held,240-270:cancel:beta+gamma+delta:before,250-255:lose-disk:beta";

/// Runs with a released signer: the name of the log, the commit, the schedule, and the promises that it breaks there.
const EARLIER: [(&str, &str, &str, &[&str]); 2] = [
    ("faults-earlier", "1ba75f5d", FAILOVER, &["settled-stays", "notices-stall", "uses-working-node"]),
    ("faults-earlier-stops", "2554e5fb", RETURNS, &["stop-holds"]),
];

const SEED: &str = "1";

pub fn check(bench: &Bench) -> Result<Report> {
    let devnet = optimised_devnet(bench)?;
    let faults = |name, arguments: &[&str]| faults(bench, &devnet, name, arguments);
    for (name, release, schedule, broken) in EARLIER {
        let mut earlier = faults(name, &["--faults", schedule])?;
        earlier.arg("--signer-bin").arg(earlier_signer(bench, release)?);
        shown_if_failed(bench, name, |log| {
            match logged(&mut earlier, log, name) {
                Err(error) if error.is::<Interrupted>() => return Err(error),
                Ok(()) | Err(_) => {}
            }
            let missed = broken.iter().find(|promise| !text_of(log).contains(&format!("\"{promise}\"")));
            ensure!(missed.is_none(), "the checker did not find {missed:?} with the signer of {release}");
            Ok(())
        })?;
    }
    let stops = format!("{RETURNS},{PHASES}");
    for (name, arguments) in [
        ("faults-failover", ["--faults", FAILOVER]),
        ("faults-slow", ["--faults", SLOW]),
        ("faults-stops", ["--faults", stops.as_str()]),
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

fn earlier_signer(bench: &Bench, release: &str) -> Result<PathBuf> {
    let (places, scratch) = (bench.places, bench.places.own_scratch("faults")?);
    let (sources, signer) =
        (released::sources(places, release, scratch.clone())?, scratch.join("igra-signer"));
    let build = |of| {
        let mut cargo = workspace::cargo(of, &["build", "--workspace", "--bin", "igra-signer"]);
        shown_if_failed(bench, "faults-build", |log| workspace::counted(&mut cargo, log, "igra-signer"))
    };
    let copied = build(&sources).and_then(|_| Ok(fs::copy(places.built("igra-signer"), &signer)?));
    // This puts the present signer back into the folder of the build.
    build(places)?;
    copied.map(|_| signer)
}
