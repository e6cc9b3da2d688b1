//! Writes dates and times, always in UTC.
//!
//! Audit lines contain these texts. If you change their form, raise `FORMAT` in `audit/line.rs`.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use igra_core::UnixSeconds;

/// The end of the year 9999. `humantime` cannot format a later time.
pub(crate) const LATEST: u64 = 253_402_300_799;

/// A time in the form of RFC 3339, as in the logs: `2026-11-22T15:04:05Z`.
pub(crate) fn time(at: UnixSeconds) -> String {
    humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_secs(at.0.min(LATEST))).to_string()
}

/// The present time with microseconds, as in the logs.
pub(crate) fn now() -> String {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    humantime::format_rfc3339_micros(UNIX_EPOCH + since.min(Duration::from_secs(LATEST))).to_string()
}

/// The date without the time: `2026-11-22`.
pub(crate) fn day(at: UnixSeconds) -> String {
    time(at).chars().take("2026-11-22".len()).collect()
}

/// The wall clock.
pub fn utc_now() -> UnixSeconds {
    UnixSeconds(UNIX_EPOCH.elapsed().map_or(0, |since| since.as_secs()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_look_as_in_logs_even_from_a_wrong_clock() {
        assert_eq!(time(UnixSeconds(1_790_000_000)), "2026-09-21T14:13:20Z");
        assert_eq!(day(UnixSeconds(1_790_000_000)), "2026-09-21");
        assert!(time(UnixSeconds(u64::MAX)).starts_with("9999-12-31"));
    }
}
