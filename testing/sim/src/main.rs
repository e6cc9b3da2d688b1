//! `igra-sim` runs seeds, shows its progress, and ends with status 1 at the first violation. With `--minutes` it
//! continues after a violation, and lists the failing seeds at the end.

use std::{
    io::{IsTerminal, Write},
    path::{Path, PathBuf},
    process::ExitCode,
    time::{Duration, Instant},
};

use clap::{Parser, ValueEnum};
use igra_sim::{Findings, OmittedRule, Report, Shrunk, explore, record, run, shrink};
use rand::Rng;

// With this many runs, a failing run is shrunk in a few minutes at most.
const MAX_RUNS: u64 = 1_000;

/// Far above the fixed seeds of the tests, and small enough for readers of JSON that have only floating-point numbers.
const RANDOM_SEEDS: std::ops::Range<u64> = 1_000_000_000..1_000_000_000_000;

#[derive(Parser)]
#[command(version, about = "Simulates whole groups of signers with faults, one run for each seed")]
struct Args {
    /// How many seeds to run; 200 by default, or one with --seed. With --seed and --trace only that one.
    #[arg(long)]
    seeds: Option<u64>,
    /// The first seed.
    #[arg(long)]
    seed: Option<u64>,
    /// Run on all cores for this long, or until --seeds have run, and continue after a violation. Without --seed, the
    /// first seed is random.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    #[arg(conflicts_with_all = ["trace", "fingerprints", "matrix", "shrink", "corpus"])]
    minutes: Option<u64>,
    /// Print the story of each run.
    #[arg(long)]
    trace: bool,
    /// Print a hash of all rows, messages, signature requests and submissions of each run.
    #[arg(long)]
    fingerprints: bool,
    /// Print how often each fault met each phase, and which never did.
    #[arg(long)]
    matrix: bool,
    /// Make the first failing seed smaller, and print the story of what is left.
    #[arg(long)]
    shrink: bool,
    /// Print one line of JSON at the end.
    #[arg(long)]
    json: bool,
    /// Write the messages and records of each run to this folder, as inputs for the fuzz targets.
    #[arg(long)]
    corpus: Option<PathBuf>,
    /// Leave out a safety rule on purpose.
    #[arg(long, value_enum, default_value_t = OmittedRule::None)]
    omitted_rule: OmittedRule,
}

fn main() -> ExitCode {
    let args = Args::parse();
    if let Some(folder) = &args.corpus {
        return corpus(&args, folder);
    }
    if let Some(minutes) = args.minutes {
        return explore_for(&args, minutes);
    }
    let mut sums = Report::default();
    let mut ran = 0;
    for seed in seeds(&args) {
        let report = run(seed, args.omitted_rule, args.trace);
        for line in &report.trace {
            println!("{line}");
        }
        if args.fingerprints {
            print_fingerprint(&args, &report);
        }
        ran += 1;
        if let Some(violation) = &report.violation {
            return fail(&args, seed, violation);
        }
        sums.happenings += report.happenings;
        sums.virtual_ms += report.virtual_ms;
        sums.paid += report.paid;
        sums.crashes += report.crashes;
        sums.reorganisations += report.reorganisations;
        sums.voided += report.voided;
        sums.liars += report.liars;
        sums.matrix.add(&report.matrix);
        progress(&args, ran);
    }
    summary(&args, ran, &sums);
    ExitCode::SUCCESS
}

fn corpus(args: &Args, folder: &Path) -> ExitCode {
    match seeds(args).try_for_each(|seed| record(seed).write(folder)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("could not write to {}: {error}", folder.display());
            ExitCode::FAILURE
        }
    }
}

fn explore_for(args: &Args, minutes: u64) -> ExitCode {
    let first = args.seed.unwrap_or_else(|| rand::thread_rng().gen_range(RANDOM_SEEDS));
    let seeds = first..first.saturating_add(args.seeds.unwrap_or(u64::MAX));
    eprintln!("starting at seed {first}, for at most {minutes} min");
    let (started, is_terminal) = (Instant::now(), std::io::stderr().is_terminal());
    let time = Duration::from_secs(minutes.saturating_mul(60));
    let findings = explore(seeds, time, args.omitted_rule, |findings, seed, violation| {
        // On a terminal, each line replaces the line of progress.
        let clear = if is_terminal { "\r\x1b[K" } else { "" };
        if let Some(violation) = violation {
            eprintln!("{clear}seed {seed}: {violation}");
        }
        if is_terminal || findings.ran.is_multiple_of(100) {
            let (ran, failed, elapsed) = (findings.ran, findings.failed(), started.elapsed().as_secs() / 60);
            let end = if is_terminal { "" } else { "\n" };
            eprint!("{clear}{ran} seeds, {failed} failed, {elapsed} of {minutes} min{end}");
        }
    });
    if is_terminal {
        eprintln!();
    }
    match args.json {
        true => print_findings_as_json(args, first, &findings),
        false => print_findings(args, first, &findings),
    }
    if findings.kinds.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn print_findings_as_json(args: &Args, first: u64, findings: &Findings) {
    let kinds = findings.kinds.iter().filter_map(|(kind, failures)| {
        let (seed, violation) = failures.first_key_value()?;
        let (seeds, replay) = (Vec::from_iter(failures.keys()), replay_command(args, *seed));
        Some(serde_json::json!({ "kind": kind, "seeds": seeds, "violation": violation, "replay": replay }))
    });
    let (kinds, last) = (Vec::from_iter(kinds), last_seed(first, findings));
    let line = serde_json::json!({
        "seeds": findings.ran, "first_seed": first, "last_seed": last, "violations": findings.failed(),
        "kinds": kinds,
    });
    println!("{line}");
}

fn print_findings(args: &Args, first: u64, findings: &Findings) {
    let Some(last) = last_seed(first, findings) else { return println!("no seed has run") };
    println!("{} seeds, from {first} to {last}: {} failed", findings.ran, findings.failed());
    for (kind, failures) in &findings.kinds {
        let Some((seed, violation)) = failures.first_key_value() else { continue };
        let seeds = Vec::from_iter(failures.keys().map(u64::to_string));
        println!("\n{kind} ({})", seeds.len());
        println!("  seeds: {}", seeds.join(" "));
        println!("  first: {violation}");
        println!("  replay: {}", replay_command(args, *seed));
    }
}

fn last_seed(first: u64, findings: &Findings) -> Option<u64> {
    findings.ran.checked_sub(1).map(|later| first + later)
}

fn replay_command(args: &Args, seed: u64) -> String {
    let rule = args.omitted_rule.to_possible_value().filter(|_| args.omitted_rule != OmittedRule::None);
    let flag = rule.map(|rule| format!(" --omitted-rule {}", rule.get_name())).unwrap_or_default();
    format!("cargo xtask sim --seed {seed} --trace{flag}")
}

fn seeds(args: &Args) -> std::ops::Range<u64> {
    let first = args.seed.unwrap_or(0);
    let one = args.seed.is_some() && (args.trace || args.seeds.is_none());
    let count = if one { 1 } else { args.seeds.unwrap_or(200) };
    first..first.saturating_add(count)
}

fn print_fingerprint(args: &Args, Report { seed, fingerprint, .. }: &Report) {
    match args.json {
        true => println!("{}", serde_json::json!({ "seed": seed, "fingerprint": fingerprint.to_string() })),
        false => println!("seed {seed}: {fingerprint}"),
    }
}

fn fail(args: &Args, seed: u64, violation: &str) -> ExitCode {
    if args.json {
        println!("{}", serde_json::json!({ "seed": seed, "violation": violation }));
    }
    eprintln!("\nseed {seed}: {violation}");
    if args.shrink {
        tell_smallest(args, seed);
    } else {
        eprintln!(
            "its story: igra-sim --seed {seed} --trace; the shortest one: igra-sim --seed {seed} --shrink"
        );
    }
    ExitCode::FAILURE
}

fn tell_smallest(args: &Args, seed: u64) {
    let Some(Shrunk { report, runs, .. }) = shrink(seed, args.omitted_rule, MAX_RUNS) else { return };
    for line in &report.trace {
        println!("{line}");
    }
    let violation = report.violation.unwrap_or_default();
    println!("the smallest after {runs} runs: {violation}");
}

fn progress(args: &Args, ran: u64) {
    if std::io::stderr().is_terminal() && !args.trace {
        eprint!("\r{ran} of {} seeds", seeds(args).count());
        // If this fails, only the progress is not shown.
        let _ = std::io::stderr().flush();
    } else if ran.is_multiple_of(100) {
        eprintln!("{ran} seeds");
    }
}

fn summary(args: &Args, ran: u64, sums: &Report) {
    let (seconds, Report { happenings, paid, voided, crashes, reorganisations, liars, .. }) =
        (sums.virtual_ms / 1_000, sums);
    if args.json {
        let mut line = serde_json::json!({
            "seeds": ran, "violations": 0, "happenings": happenings, "virtual_seconds": seconds, "paid": paid,
            "voided": voided, "crashes": crashes, "reorganisations": reorganisations, "liars": liars,
        });
        if args.matrix {
            line["matrix"] = sums.matrix.json();
        }
        return println!("{line}");
    }
    println!(
        "\r{ran} seeds without a violation: {seconds} virtual seconds, {happenings} happenings, {paid} events paid, \
         {voided} voided, {crashes} crashes, {reorganisations} reorganisations, {liars} liars"
    );
    if args.matrix {
        println!("{}", sums.matrix.table());
    }
}
