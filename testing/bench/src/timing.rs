//! Runs a function many times and prints the median, the 95th and the 99th percentile of its duration.

use std::time::{Duration, Instant};

/// A function is timed at most this many times...
const MAX_RUNS: usize = 2_000;
/// ...and for about this long.
const LONGEST: Duration = Duration::from_millis(400);
const WARM_UP: usize = 3;

/// Times a function and prints one line.
pub fn bench<T>(name: &str, mut run: impl FnMut() -> T) {
    for _ in 0..WARM_UP {
        std::hint::black_box(run());
    }
    let (mut times, begin) = (Vec::new(), Instant::now());
    while times.len() < MAX_RUNS && begin.elapsed() < LONGEST {
        let start = Instant::now();
        std::hint::black_box(run());
        times.push(start.elapsed());
    }
    report(name, times);
}

/// Prints the percentiles of times that were taken elsewhere.
pub fn report(name: &str, mut times: Vec<Duration>) {
    assert!(!times.is_empty(), "nothing was measured for: {name}");
    times.sort();
    let at = |percent: usize| times[times.len() * percent / 100].as_secs_f64() * 1e6;
    println!("{name:<48}{:>12.1}{:>12.1}{:>12.1} µs  ({} runs)", at(50), at(95), at(99), times.len());
}

/// Prints the head of the table.
pub fn head() {
    println!("{:<48}{:>12}{:>12}{:>12}", "", "p50", "p95", "p99");
}
