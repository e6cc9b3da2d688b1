//! Runs seeds on all cores for a limited time, and collects the failing ones by the kind of their violation.

use std::{
    collections::BTreeMap,
    num::NonZero,
    ops::Range,
    panic::{self, AssertUnwindSafe},
    sync::{Mutex, mpsc},
    thread,
    time::{Duration, Instant},
};

use crate::{
    omitted_rule::{OmittedRule, run},
    shrink::kind_of,
};

/// The results of the seeds that have run.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// The number of seeds. When an exploration has ended, they are the first of its range, without a gap.
    pub ran: u64,
    /// For each kind of violation, its seeds with their violations.
    pub kinds: BTreeMap<String, BTreeMap<u64, String>>,
}

impl Findings {
    /// The number of seeds with a violation.
    pub fn failed(&self) -> usize {
        self.kinds.values().map(BTreeMap::len).sum()
    }
}

/// Runs the seeds in order until none is left or the time is over. A run that has started is always finished.
/// After each run, `progress` gets the findings so far, the run's seed and its violation.
pub fn explore(
    seeds: Range<u64>,
    time: Duration,
    omitted_rule: OmittedRule,
    progress: impl FnMut(&Findings, u64, Option<&str>),
) -> Findings {
    // The omitted rule is thread-local, and `run` sets it on the thread that calls it.
    on_all_cores(seeds, time, |seed| run(seed, omitted_rule, false).violation, progress)
}

fn on_all_cores(
    seeds: Range<u64>,
    time: Duration,
    check: impl Fn(u64) -> Option<String> + Sync,
    mut progress: impl FnMut(&Findings, u64, Option<&str>),
) -> Findings {
    let (started, seeds) = (Instant::now(), Mutex::new(seeds));
    let next_seed = || {
        let mut seeds = seeds.lock().expect("no run holds the lock");
        if started.elapsed() < time { seeds.next() } else { None }
    };
    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    let (sender, results) = mpsc::sync_channel(cores);
    thread::scope(|scope| {
        for _ in 0..cores {
            let (sender, next_seed, check) = (sender.clone(), &next_seed, &check);
            scope.spawn(move || {
                while let Some(seed) = next_seed() {
                    if sender.send((seed, violation_or_panic(|| check(seed)))).is_err() {
                        return;
                    }
                }
            });
        }
        drop(sender);
        let mut findings = Findings::default();
        for (seed, violation) in results {
            findings.ran += 1;
            if let Some(violation) = &violation {
                findings.kinds.entry(kind_of(violation)).or_default().insert(seed, violation.clone());
            }
            progress(&findings, seed, violation.as_deref());
        }
        findings
    })
}

fn violation_or_panic(check: impl FnOnce() -> Option<String>) -> Option<String> {
    // Each run has a world of its own, so a panic leaves nothing behind for the next one.
    panic::catch_unwind(AssertUnwindSafe(check)).unwrap_or_else(|payload| {
        let formatted = payload.downcast_ref::<String>().map(String::as_str);
        let message = formatted.or_else(|| payload.downcast_ref::<&str>().copied());
        Some(format!("panic: {}", message.unwrap_or("no message")))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn violations_and_panics_are_grouped_by_kind_and_end_nothing() {
        let check = |seed: u64| match seed {
            11 => Some("alpha pays 1 twice".to_owned()),
            12 => panic!("seed {seed} is broken"),
            13 => panic!("a promise is broken"),
            17 => Some("beta pays 2 twice".to_owned()),
            _ => None,
        };

        let findings = on_all_cores(10..20, Duration::MAX, check, |_, _, _| ());

        assert_eq!((findings.ran, findings.failed()), (10, 4));
        let seeds = |kind: &str| Vec::from_iter(findings.kinds[kind].keys().copied());
        assert_eq!(seeds("pays twice"), [11, 17]);
        assert_eq!(seeds("panic: seed is broken"), [12]);
        assert_eq!(seeds("panic: a promise is broken"), [13]);
    }

    #[test]
    fn no_seed_starts_after_the_time_is_over() {
        let findings = explore(0..u64::MAX, Duration::ZERO, OmittedRule::None, |_, _, _| ());

        assert_eq!(findings.ran, 0);
    }
}
