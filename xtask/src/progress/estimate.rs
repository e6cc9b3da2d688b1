//! Estimates from cargo's progress how long a build will still take on this machine.

use std::time::Duration;

/// In its first seconds, cargo counts the crates that are up to date, which says nothing about its speed.
const SETTLING: Duration = Duration::from_secs(5);
const SHORTEST_SAMPLE: Duration = Duration::from_secs(20);

#[derive(Default)]
pub struct Estimate {
    began: Option<Duration>,
    /// The first and the latest reading, each with its time and the crates that were left.
    sample: Option<[(Duration, f64); 2]>,
}

impl Estimate {
    pub fn note(&mut self, elapsed: Duration, crates_left: usize) {
        if elapsed >= *self.began.get_or_insert(elapsed) + SETTLING {
            let reading = (elapsed, crates_left as f64);
            self.sample.get_or_insert([reading; 2])[1] = reading;
        }
    }

    pub fn minutes_left(&self) -> Option<u64> {
        let [(start, at_start), (now, left)] = self.sample?;
        // The largest crates come last: the last tenth of the crates takes a third of the time.
        let [at_start, left] = [at_start, left].map(|crates| crates + at_start / 10.0 * crates.ln_1p());
        let (took, done) = (now - start, at_start - left);
        (took >= SHORTEST_SAMPLE && done > 0.0)
            .then(|| (took.as_secs_f64() * left / done / 60.0).round().max(1.0) as u64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_estimates_of_a_recorded_build_of_nine_minutes_are_within_two_minutes() {
        let mut estimate = after(&[(10, 885), (15, 870)]);
        for (minute, done) in (1..).zip([135, 319, 401, 544, 670, 765, 807, 859]) {
            estimate.note(Duration::from_mins(minute), 885 - done);

            assert!((minute + estimate.minutes_left().unwrap()).abs_diff(9) <= 2, "minute {minute}");
        }
    }

    #[test]
    fn crates_that_were_up_to_date_are_no_progress() {
        assert_eq!(after(&[(0, 885), (1, 4), (5, 4), (60, 4)]).minutes_left(), None);
    }

    fn after(readings: &[(u64, usize)]) -> Estimate {
        let mut estimate = Estimate::default();
        readings.iter().for_each(|(seconds, left)| estimate.note(Duration::from_secs(*seconds), *left));
        estimate
    }
}
