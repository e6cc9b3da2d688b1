//! Compares this machine's clock with the last block of the Kaspa chain.

use std::time::{Duration, Instant};

use igra_core::UnixSeconds;
use igra_group::Network;

/// How far the clock may be from the last block, in seconds. The chain makes ten blocks a second.
pub const CLOCK_TOLERANCE: u64 = 60;
/// The core ignores a local clock that differs from the last block by more seconds than this. A node reports itself
/// synced while its last block is up to eleven minutes old.
pub(super) const CORRECTED_BEYOND: u64 = 900;

/// For so long the difference has to stay the same before it counts as the clock's fault.
const STEADY_FOR: Duration = Duration::from_secs(300);
/// Two differences are the same if they are no further apart, in seconds.
const SAME: u64 = 30;

/// Whether this network's last block shows the current time. Simnet and devnet produce blocks only now and then.
pub fn shows_time(network: Network) -> bool {
    !matches!(network, Network::Simnet | Network::Devnet)
}

/// Whether a synced node's last block is older than this process, so that the node may lack a mark from before a revert.
/// No synced node is as far behind as [`CORRECTED_BEYOND`], so a greater difference only shows a wrong clock.
pub(super) fn predates_start(last_block: UnixSeconds, clock: UnixSeconds, running: Duration) -> bool {
    let started = clock.0.saturating_sub(running.as_secs());
    (1..=CORRECTED_BEYOND).contains(&started.saturating_sub(last_block.0))
}

/// Finds out whether the clock is wrong. A node that is behind shows an old block too. But then the difference changes,
/// because the node catches up or falls further behind. The difference of a wrong clock stays the same.
#[derive(Debug, Default)]
pub(super) struct ClockCheck {
    /// A difference that is too large, and when it was first seen.
    too_large: Option<(i64, Instant)>,
}

impl ClockCheck {
    /// By how many seconds the clock is ahead of the chain. None while it is not known whether the node is behind.
    pub(super) fn compare(
        &mut self,
        clock: UnixSeconds,
        last_block: UnixSeconds,
        now: Instant,
    ) -> Option<i64> {
        let ahead = clock.0.cast_signed().saturating_sub(last_block.0.cast_signed());
        if ahead.unsigned_abs() <= CLOCK_TOLERANCE {
            self.too_large = None;
            return Some(ahead);
        }
        let before = self.too_large.filter(|(before, _)| before.abs_diff(ahead) <= SAME);
        let (_, since) = *self.too_large.insert(before.unwrap_or((ahead, now)));
        (now.duration_since(since) >= STEADY_FOR).then_some(ahead)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOON: u64 = 1_797_508_800;

    /// Compares once a second for ten minutes. `age` maps the elapsed seconds to the last block's age by the local
    /// clock.
    fn after_ten_minutes(age: impl Fn(i64) -> i64) -> Option<i64> {
        let (mut check, start) = (ClockCheck::default(), Instant::now());
        let mut found = None;
        for second in 0..=600 {
            let clock = UnixSeconds(NOON + second);
            let last_block = UnixSeconds(clock.0.checked_add_signed(-age(second.cast_signed())).unwrap());
            found = check.compare(clock, last_block, start + Duration::from_secs(second));
        }
        found
    }

    #[test]
    fn a_start_waits_as_long_as_the_node_lags_or_a_believable_clock_is_ahead() {
        let wait = |lag: i64, ahead: i64| {
            let at = |second: u64, offset| UnixSeconds((NOON + second).strict_add_signed(offset));
            let waits = |it: &u64| predates_start(at(*it, -lag), at(*it, ahead), Duration::from_secs(*it));
            (0..1_000).take_while(waits).count()
        };

        assert_eq!([0, 2, 300, 660].map(|lag| wait(lag, 0)), [0, 2, 300, 660]);
        assert_eq!([-3_600, 20, 3_600].map(|ahead| wait(0, ahead)), [0, 20, 0]);
    }

    #[test]
    fn a_clock_is_wrong_if_its_difference_to_the_chain_stays_the_same() {
        assert_eq!(after_ten_minutes(|_| 3), Some(3), "the clock is right");
        assert_eq!(after_ten_minutes(|second| 900 + second % 5), Some(900), "it is ahead");
        assert_eq!(after_ten_minutes(|_| -900), Some(-900), "it is behind");
    }

    #[test]
    fn a_node_that_is_behind_is_no_wrong_clock() {
        assert_eq!(after_ten_minutes(|second| 900 + second), None, "it shows no new block");
        assert_eq!(after_ten_minutes(|second| 9_000 - 10 * second), None, "it catches up");
        assert_eq!(after_ten_minutes(|second| 900 + second / 5), None, "it is too slow");
    }

    #[test]
    fn a_clock_that_was_corrected_is_right_at_once() {
        let (mut check, start) = (ClockCheck::default(), Instant::now());
        let mut ahead = |seconds: u64, after: u64| {
            check.compare(UnixSeconds(NOON + seconds), UnixSeconds(NOON), start + Duration::from_secs(after))
        };
        assert_eq!([ahead(600, 0), ahead(600, 300), ahead(1, 301)], [None, Some(600), Some(1)]);
        assert_eq!([ahead(600, 302), ahead(600, 601), ahead(600, 602)], [None, None, Some(600)]);
    }
}
