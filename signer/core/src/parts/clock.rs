//! Checks the wall clock against the time of the chain and the monotonic clock, so that neither a clock step nor a Kaspa
//! node alone can end a wait, renew a spending limit, or let a request expire.

use crate::prelude::*;

// The clocks count whole seconds, and do not tick together. A larger difference is a step.
const ROUNDING_SECONDS: u64 = 2;

/// The last readings of the chain's time and of the trusted wall clock. The monotonic clock extrapolates both.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Clock {
    block: Option<Now>,
    /// None until the wall clock has first agreed with the chain.
    trusted: Option<Now>,
    /// The wall clock at the present input, and whether it is trusted.
    wall: Now,
    is_trusted: bool,
    tolerance_seconds: u64,
}

impl Clock {
    pub(crate) fn note_block(&mut self, made: UnixSeconds, tolerance_seconds: u64, monotonic: Millis) {
        (self.block, self.tolerance_seconds) = (Some(Now { monotonic, utc: made }), tolerance_seconds);
    }

    pub(crate) fn note_wall_clock(&mut self, now: Now) {
        (self.wall, self.is_trusted) = (now, self.is_right(now));
        if self.is_trusted {
            self.trusted = Some(now);
        }
    }

    pub(crate) fn is_trusted(&self) -> bool {
        self.is_trusted
    }

    /// The time by which waits, windows and deadlines end. If the wall clock and the chain have never agreed, it is the
    /// earlier of the two.
    pub(crate) fn correct(&self, now: Now) -> Now {
        let earlier = || continued(self.block, now).map_or(now.utc, |chain| chain.min(now.utc));
        if self.is_right(now) {
            now
        } else {
            Now { utc: continued(self.trusted, now).unwrap_or_else(earlier), ..now }
        }
    }

    /// The timestamp for a new request or payment. While the clocks disagree it is the latest of their times, because
    /// an early timestamp would shorten a wait or the window of a spending limit.
    pub(crate) fn date_of_new_record(&self) -> UnixSeconds {
        if self.is_trusted { self.wall.utc } else { self.latest() }
    }

    /// The latest of the clocks' times. No payment is approved once this time is past its deadline.
    pub(crate) fn latest(&self) -> UnixSeconds {
        let others = [self.block, self.trusted].into_iter();
        others.filter_map(|then| continued(then, self.wall)).fold(self.wall.utc, UnixSeconds::max)
    }

    pub(crate) fn agree(&self, one: UnixSeconds, other: UnixSeconds) -> bool {
        one.0.abs_diff(other.0) <= self.tolerance_seconds
    }

    /// Whether the wall clock agrees with the chain. A clock step is accepted only if it brings the two closer.
    fn is_right(&self, now: Now) -> bool {
        let Some(chain) = continued(self.block, now).filter(|chain| self.agree(now.utc, *chain)) else {
            return false;
        };
        continued(self.trusted, now).is_none_or(|before| {
            now.utc.0.abs_diff(before.0) <= ROUNDING_SECONDS
                || now.utc.0.abs_diff(chain.0) < before.0.abs_diff(chain.0)
        })
    }
}

/// The time that a clock would show now, if it had kept pace with the monotonic one.
fn continued(then: Option<Now>, now: Now) -> Option<UnixSeconds> {
    let Now { monotonic, utc } = then?;
    Some(UnixSeconds(utc.0.saturating_add(now.monotonic.0.saturating_sub(monotonic.0) / 1_000)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOON: u64 = 1_800_000_000;
    const DAY: u64 = 86_400;

    /// The corrected time and a new record's date after these readings of (monotonic second, block time, wall clock).
    fn after(moments: &[(u64, u64, u64)]) -> (u64, u64) {
        let (mut clock, mut now) = (Clock::default(), Now::default());
        for (second, made, wall) in moments {
            now = Now { monotonic: Millis(second * 1_000), utc: UnixSeconds(*wall) };
            clock.note_block(UnixSeconds(*made), 900, now.monotonic);
            clock.note_wall_clock(now);
        }
        (clock.correct(now).utc.0, clock.date_of_new_record().0)
    }

    #[test]
    fn a_step_of_the_wall_clock_or_of_the_chain_alone_moves_no_time_and_gives_no_early_date() {
        for wrong in [0, NOON - DAY, NOON - 600, NOON + 600, NOON + DAY, u64::MAX] {
            let date = wrong.max(NOON + 10);
            assert_eq!(after(&[(0, NOON, NOON), (10, NOON + 10, wrong)]), (NOON + 10, date), "{wrong}");
            let (time, date) = after(&[(0, NOON, NOON), (10, wrong, NOON + 10)]);
            assert!(time == NOON + 10 && date >= time, "{wrong}");
        }
    }

    #[test]
    fn a_clock_step_is_accepted_if_the_chain_confirms_it() {
        assert_eq!(
            after(&[(0, NOON, NOON), (10, NOON + DAY, NOON + DAY)]).0,
            NOON + DAY,
            "after a suspension"
        );
        assert_eq!(after(&[(0, NOON, NOON - 600), (10, NOON + 10, NOON + 10)]).0, NOON + 10, "after NTP");
    }

    #[test]
    fn a_node_that_lags_at_the_start_does_not_set_the_clock_back() {
        assert_eq!(after(&[(0, NOON - 660, NOON)]), (NOON, NOON));
    }

    #[test]
    fn clocks_that_have_never_agreed_end_no_wait_early() {
        assert_eq!(after(&[(0, NOON, NOON + DAY)]), (NOON, NOON + DAY));
        assert_eq!(after(&[(0, NOON, NOON - DAY)]), (NOON - DAY, NOON));
        assert_eq!(after(&[(0, NOON + DAY, NOON)]), (NOON, NOON + DAY));
    }
}
