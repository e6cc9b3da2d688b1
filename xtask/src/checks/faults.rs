//! Runs `igra-devnet faults`, and shows that its checker finds the faults of the previous release.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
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
const RETURNS: &str = "37-75:cut:gamma,40-65:shut-down:delta,42-90:cancel:alpha+beta+gamma:signing,\
                       157-195:cut:gamma,160-185:kill:delta,160-210:halt:alpha+beta+gamma:signing";

/// Stops in the other phases, also at too few members. A freeze outlasts a disk, and its end releases more large
/// payments than the spending limit has room for.
const PHASES: &str = "5-20:veto:delta:before,10-25:cancel:alpha+delta:held,100-120:halt:beta:sent,\
                      230-280:freeze:alpha:held,232-260:veto:beta+gamma:held,234-260:veto:alpha:held,\
                      236-260:halt:delta:held,240-270:cancel:beta+gamma+delta:before,250-255:lose-disk:beta";

/// Each is an incident against a stop, with the promise that the programs of [`PREVIOUS`] break in it.
const INCIDENTS: [(&str, &str, &str); 6] = [
    ("return", "17-55:cut:gamma,20-45:shut-down:delta,22-70:halt:alpha+beta+gamma:signing", "stop-holds"),
    ("hang", "10-60:pause:beta,12-70:cancel:alpha+beta+gamma+delta:held", "stop-arrives"),
    (
        "revert-all",
        "20-50:revert:alpha+beta+gamma+delta,22-100:freeze:alpha+beta+gamma+delta:held",
        "stop-holds",
    ),
    (
        "revert-some",
        "16-45:revert:beta+gamma,18-48:kill:delta,22-90:halt:alpha+beta+gamma:held",
        "stop-holds",
    ),
    ("drill", "10-60:copy:alpha+beta+gamma+delta", "copy-does-nothing"),
    ("offboarding", "25-55:remove-guardian:alpha,10-60:veto:alpha+beta+gamma:held", "stop-holds"),
];
const PREVIOUS: &str = "3d0c8cc1";

const SEED: &str = "1";
/// Enough for each kind of incident. On a much longer chain, the emptied nodes would take up most of a run.
const MINUTES_PER_SEED: &str = "25";
const EXPLORES_FOR: Duration = Duration::from_hours(2);

pub fn check(bench: &Bench) -> Result<Report> {
    let devnet = optimised_devnet(bench)?;
    let previous = beside_previous_programs(bench, &devnet)?;
    for (incident, schedule, broken) in INCIDENTS {
        let (name, arguments) = (format!("faults-{incident}"), ["--faults", schedule]);
        whole_output(bench, &name, &mut faults(bench, &devnet, &name, &arguments)?)?;
        let name = format!("{name}-previous");
        let mut earlier = faults(bench, &previous, &name, &arguments)?;
        shown_if_failed(bench, &name, |log| {
            match logged(&mut earlier, log, &name) {
                Err(error) if error.is::<Interrupted>() => return Err(error),
                Ok(()) | Err(_) => {}
            }
            let is_found = text_of(log).contains(&format!("\"{broken}\""));
            ensure!(is_found, "the checker did not find {broken} with the programs of {PREVIOUS}");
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
        whole_output(bench, name, &mut faults(bench, &devnet, name, &arguments)?)?;
    }
    Ok(Report::Passed)
}

/// Runs new random faults, so it may fail on a commit that has passed before.
pub fn explore(bench: &Bench) -> Result<Report> {
    let (devnet, name, began) = (optimised_devnet(bench)?, "new-faults", Instant::now());
    while began.elapsed() < EXPLORES_FOR {
        whole_output(bench, name, &mut faults(bench, &devnet, name, &["--minutes", MINUTES_PER_SEED])?)?;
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

/// A copy of `igra-devnet`, which runs the programs in its own directory.
fn beside_previous_programs(bench: &Bench, devnet: &Path) -> Result<PathBuf> {
    const PROGRAMS: [&str; 2] = ["igra-signer", "igra"];
    let (places, scratch) = (bench.places, bench.places.own_scratch("faults")?);
    let (sources, folder) = (released::sources(places, PREVIOUS, scratch.clone())?, scratch.join("programs"));
    let build = |of| {
        let mut cargo = workspace::cargo(of, &["build", "--workspace"]);
        cargo.args(PROGRAMS.iter().flat_map(|program| ["--bin", program]));
        shown_if_failed(bench, "faults-build", |log| workspace::counted(&mut cargo, log, "programs"))
    };
    fs::create_dir_all(&folder)?;
    let copy = |program: &&str| fs::copy(places.built(program), folder.join(program)).map(drop);
    let copied = build(&sources).and_then(|_| Ok(PROGRAMS.iter().try_for_each(copy)?));
    // This puts the present programs back into the folder of the build.
    build(places)?;
    fs::copy(devnet, folder.join("igra-devnet"))?;
    copied.map(|()| folder.join("igra-devnet"))
}
