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
mod timing;
mod tx;

/// All parts, with the names by which one of them can be asked for.
const PARTS: [(&str, fn()); 7] = [
    ("tx", tx::benches),
    ("core", core::benches),
    ("coins", coins::benches),
    ("rewards", rewards::benches),
    ("past", past::benches),
    ("list", list::report),
    ("simulator", simulator::report),
];

fn main() {
    let mut arguments = std::env::args_os().skip(1);
    let first = arguments.next();
    if first.as_ref().is_some_and(|first| first == past::PAY_INTO) {
        return past::pay_into(&std::path::PathBuf::from(arguments.next().expect("a folder follows")));
    }
    if first.as_ref().is_some_and(|first| PARTS.iter().all(|(name, _)| first != name)) {
        eprintln!("there is no such part; the parts are {}", PARTS.map(|(name, _)| name).join(", "));
        std::process::exit(2);
    }
    timing::head();
    for (_, run) in PARTS.iter().filter(|(name, _)| first.as_ref().is_none_or(|first| first == name)) {
        run();
    }
}
