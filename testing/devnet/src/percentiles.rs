//! Sums up measured times.

use std::time::Duration;

use serde::Serialize;

/// Times in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Percentiles {
    pub p50: f64,
    pub p95: f64,
}

pub(crate) fn percentiles(mut times: Vec<Duration>) -> Percentiles {
    times.sort();
    let at = |part: f64| {
        let index = ((times.len() as f64 * part).ceil() as usize).clamp(1, times.len()) - 1;
        times[index].as_secs_f64() * 1000.0
    };
    Percentiles { p50: at(0.5), p95: at(0.95) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_taken_from_the_sorted_times() {
        let times = (1..=100).rev().map(Duration::from_millis).collect();

        assert_eq!(percentiles(times), Percentiles { p50: 50.0, p95: 95.0 });
    }

    #[test]
    fn one_time_is_every_percentile() {
        assert_eq!(percentiles(vec![Duration::from_millis(3)]), Percentiles { p50: 3.0, p95: 3.0 });
    }
}
