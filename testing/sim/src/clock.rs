//! A wall clock that may be wrong.

use igra_core::UnixSeconds;

use crate::world::START_UTC;

/// The wall clock of a signer's host. Its monotonic clock is always right.
#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
    /// Seconds ahead of true time.
    skew: i64,
    /// The largest skew that it ever had.
    most_ahead: u64,
    stands_at: Option<UnixSeconds>,
}

impl Clock {
    pub fn utc(&self, time_ms: u64) -> UnixSeconds {
        let shown = UnixSeconds((START_UTC + time_ms / 1_000).saturating_add_signed(self.skew));
        self.stands_at.unwrap_or(shown)
    }

    /// Somebody sets the clock forwards or back.
    pub fn step(&mut self, seconds: i64) {
        self.skew += seconds;
        self.most_ahead = self.most_ahead.max(self.skew.try_into().unwrap_or(0));
    }

    /// Sets the clock to true time.
    pub(crate) fn correct(&mut self) {
        (self.skew, self.stands_at) = (0, None);
    }

    pub(crate) fn most_ahead_ms(&self) -> u64 {
        self.most_ahead * 1_000
    }

    pub fn stop(&mut self, time_ms: u64) {
        self.stands_at = Some(self.utc(time_ms));
    }

    pub fn run(&mut self) {
        self.stands_at = None;
    }
}
