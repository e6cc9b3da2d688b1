//! Checks the wall clock against the time of the chain, so that a clock step ends no wait, renews no spending limit,
//! and lets no request expire.

use crate::prelude::*;

// A miner may date a block too early, so the latest time of one or two such periods counts. Older ones are dropped,
// because the monotonic clock drifts.
const PERIOD: Millis = Millis(300_000);

/// The time of the chain. Between blocks, and while the node is down, it follows the monotonic clock.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Clock {
    /// The number of the period in which the last block time came.
    period: u64,
    /// The time of the chain at which the monotonic clock showed zero, by that period and by the one before it.
    starts: [Option<UnixSeconds>; 2],
    tolerance_seconds: u64,
}

impl Clock {
    pub(crate) fn note_block(&mut self, made: UnixSeconds, tolerance_seconds: u64, now: Millis) {
        let period = now.0 / PERIOD.0;
        if period != self.period {
            self.starts = [None, self.starts[0].filter(|_| period == self.period + 1)];
        }
        self.starts[0] = self.starts[0].max(Some(UnixSeconds(made.0.saturating_sub(now.0 / 1_000))));
        (self.period, self.tolerance_seconds) = (period, tolerance_seconds);
    }

    /// Whether the node has shown the time of the chain since the start.
    pub(crate) fn is_checked(&self) -> bool {
        self.starts[0].is_some()
    }

    /// Replaces the wall clock by the time of the chain, if the two disagree.
    pub(crate) fn correct(&self, now: Now) -> Now {
        let Some(start) = self.starts[0].max(self.starts[1]) else { return now };
        let by_chain = UnixSeconds(start.0.saturating_add(now.monotonic.0 / 1_000));
        if self.agree(now.utc, by_chain) { now } else { Now { utc: by_chain, ..now } }
    }

    pub(crate) fn agree(&self, one: UnixSeconds, other: UnixSeconds) -> bool {
        one.0.abs_diff(other.0) <= self.tolerance_seconds
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOON: u64 = 1_800_000_000;

    fn shown(clock: &Clock, after_seconds: u64, wall: u64) -> u64 {
        clock.correct(Now { monotonic: Millis(after_seconds * 1_000), utc: UnixSeconds(wall) }).utc.0
    }

    fn after_blocks(blocks: &[(u64, u64)]) -> Clock {
        let mut clock = Clock::default();
        blocks.iter().for_each(|(at, made)| clock.note_block(UnixSeconds(*made), 300, Millis(at * 1_000)));
        clock
    }

    #[test]
    fn the_wall_clock_counts_until_it_disagrees_with_the_chain_in_either_direction() {
        let clock = after_blocks(&[(0, NOON)]);

        assert_eq!(shown(&Clock::default(), 10, 7), 7);
        assert_eq!(shown(&clock, 10, NOON + 310), NOON + 310);
        assert_eq!(shown(&clock, 10, NOON + 311), NOON + 10);
        assert_eq!(shown(&clock, 10, NOON - 291), NOON + 10);
    }

    #[test]
    fn time_passes_while_the_node_is_down() {
        assert_eq!(shown(&after_blocks(&[(0, NOON)]), 86_400, u64::MAX), NOON + 86_400);
    }

    #[test]
    fn a_block_that_is_dated_too_early_does_not_set_the_clock_back() {
        let clock = after_blocks(&[(299, NOON), (301, NOON - 1_300)]);

        assert_eq!(shown(&clock, 301, 0), NOON + 2);
    }

    #[test]
    fn a_time_that_no_later_block_confirms_is_forgotten() {
        let clock = after_blocks(&[(0, NOON + 86_400), (300, NOON + 300), (600, NOON + 600)]);

        assert_eq!(shown(&clock, 600, NOON + 601), NOON + 601);
    }
}
