//! `igra-bench` measures the parts of a payment one by one. It fails if a part gives a wrong result, and never
//! because of a time. `cargo xtask bench` runs it before the bench of a whole group. With the name of a part it measures
//! only that one.

mod coins;
mod core;
mod kit;
mod list;
mod pair;
mod past;
mod rewards;
mod simulator;
mod store;
mod timing;
mod tx;

use std::path::PathBuf;

use clap::Parser;

/// All parts, with the names by which one of them can be asked for.
const PARTS: [(&str, fn()); 8] = [
    ("tx", tx::benches),
    ("store", store::benches),
    ("core", core::benches),
    ("coins", coins::benches),
    ("rewards", rewards::benches),
    ("past", past::benches),
    ("list", list::report),
    ("simulator", simulator::report),
];

#[derive(Parser)]
#[command(about = "Measures the steps of a payment one by one")]
struct Args {
    /// Measure only this part.
    #[arg(value_parser = PARTS.map(|(name, _)| name))]
    part: Option<String>,
    #[command(flatten)]
    baselines: timing::Baselines,
    /// Only make the payments of the part `past`, and leave their store in this folder.
    #[arg(long, hide = true)]
    pay_into: Option<PathBuf>,
}

fn main() {
    let Args { part, baselines, pay_into } = Args::parse();
    if let Some(folder) = pay_into {
        return past::pay_into(&folder);
    }
    timing::begin(baselines);
    for (_, run) in PARTS.iter().filter(|(name, _)| part.as_ref().is_none_or(|part| part == name)) {
        run();
    }
}
