//! Gives a member time to return if it reports an unknown message and then fails before it has shown the proof.
//!
//! An honest member may just be restarting, and its message would not be compared again. A dishonest member fails on
//! purpose, so each member gets only one grace period in an hour.

use std::{collections::BTreeMap, time::Duration};

use igra_events::hyperlane::Numbered;
use tokio::time::Instant;

pub const GRACE: Duration = Duration::from_secs(300);
pub const GRACE_AGAIN_AFTER: Duration = Duration::from_secs(3_600);

/// The last grace period of each member, by the member's index.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GracePeriods(BTreeMap<usize, Period>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Period {
    began: Instant,
    owed: Option<Numbered>,
}

impl GracePeriods {
    /// Records that the member has not responded to the request for this message's proof.
    pub fn begin(&mut self, place: usize, message: Numbered, now: Instant) {
        let last = self.0.get(&place).map(|period| period.began);
        let began = last.filter(|began| now - *began < GRACE_AGAIN_AFTER).unwrap_or(now);
        self.0.insert(place, Period { began, owed: Some(message) });
    }

    /// Stops waiting for the member's proof, because its new report replaces the earlier one.
    pub fn end(&mut self, place: usize) {
        self.0.entry(place).and_modify(|period| period.owed = None);
    }

    /// The messages whose proofs may still arrive.
    pub fn awaited(&self, now: Instant) -> impl Iterator<Item = Numbered> {
        self.0.values().filter(move |period| now - period.began < GRACE).filter_map(|period| period.owed)
    }
}
