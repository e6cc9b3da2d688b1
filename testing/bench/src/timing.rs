//! Times a function with criterion, which compares it with a baseline, and prints percentiles of its duration.

use std::{
    hint::black_box,
    path::PathBuf,
    sync::OnceLock,
    time::{Duration, Instant},
};

use clap::Args;
use criterion::Criterion;

static BASELINES: OnceLock<Baselines> = OnceLock::new();

/// Without a name, a run is compared with the one before.
#[derive(Args, Debug)]
pub struct Baselines {
    /// Keep the times under this name.
    #[arg(long, value_name = "NAME")]
    save_baseline: Option<String>,
    /// Compare the times with those that were kept under this name.
    #[arg(long, value_name = "NAME", conflicts_with = "save_baseline")]
    baseline: Option<String>,
    /// The folder of the baselines; by default `criterion` beside this program.
    #[arg(long, value_name = "FOLDER")]
    baselines: Option<PathBuf>,
}

/// Chooses the baselines, and prints the head of the table.
pub fn begin(baselines: Baselines) {
    BASELINES.set(baselines).expect("a run begins once");
    println!("{:<48}{:>12}{:>12}{:>12}", "", "p50", "p95", "p99");
}

/// Times a function that can be repeated.
pub fn bench<T>(name: &str, mut run: impl FnMut() -> T) {
    let mut times = Vec::new();
    let mut once = || {
        let start = Instant::now();
        black_box(run());
        let took = start.elapsed();
        times.push(took);
        took
    };
    criterion().bench_function(name, |bencher| bencher.iter_custom(|runs| (0..runs).map(|_| once()).sum()));
    report(name, times);
}

fn criterion() -> Criterion {
    let Baselines { save_baseline, baseline, baselines } = BASELINES.get().expect("the run has begun");
    let beside = || std::env::current_exe().expect("this is a program").with_file_name("criterion");
    let criterion = Criterion::default()
        .without_plots()
        .output_directory(&baselines.clone().unwrap_or_else(beside))
        .warm_up_time(Duration::from_millis(50))
        .measurement_time(Duration::from_millis(500))
        .sample_size(10)
        .nresamples(10_000);
    match (save_baseline.clone(), baseline.clone()) {
        (Some(name), _) => criterion.save_baseline(name),
        (None, Some(name)) => criterion.retain_baseline(name, false),
        (None, None) => criterion,
    }
}

/// Prints the percentiles of times that were taken elsewhere.
pub fn report(name: &str, mut times: Vec<Duration>) {
    assert!(!times.is_empty(), "nothing was measured for: {name}");
    times.sort();
    let at = |percent: usize| times[times.len() * percent / 100].as_secs_f64() * 1e6;
    println!("{name:<48}{:>12.1}{:>12.1}{:>12.1} µs  ({} runs)", at(50), at(95), at(99), times.len());
}
