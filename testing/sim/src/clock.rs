//! The wall clocks of the members, and their faults.

use igra_core::{UnixSeconds, rules::Rules};
use igra_group::MemberIndex;
use rand::Rng;

use crate::{
    fault::Fault,
    keys::name,
    world::{START_UTC, ScheduledEvent, World},
};

const FROZEN_MS: u64 = 6_000;

/// A member corrects a wall clock that is further from the time of its node's last block. Nodes lag by less.
pub(crate) const TOLERANCE_SECONDS: u64 = 5;

/// The wall clock of a signer's host. Its monotonic clock is always right.
#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
    /// Seconds ahead of true time.
    skew: i64,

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
    }

    /// Sets the clock to true time.
    pub(crate) fn correct(&mut self) {
        (self.skew, self.stands_at) = (0, None);
    }

    pub fn stop(&mut self, time_ms: u64) {
        self.stands_at = Some(self.utc(time_ms));
    }

    pub fn run(&mut self) {
        self.stands_at = None;
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn plan_clock_steps(&mut self) {
        for _ in 0..2 * usize::from(self.scenario.upheavals.clocks_step) {
            let hours = [-13, 13, 25, 365 * 24][self.rng.gen_range(0..4)];
            let at = self.rng.gen_range(0..self.scenario.chaos_ms);
            self.at(at, ScheduledEvent::ClocksStep(hours * 3_600));
        }
    }

    pub(crate) fn step_all_clocks(&mut self, seconds: i64) {
        self.tell("world", |_| format!("all clocks step by {seconds} s"));
        for member in self.members() {
            self.hit(Fault::ClocksStep, member);
            self.signer(member).clock.step(seconds);
        }
    }

    pub(crate) fn trouble_clock(&mut self, member: MemberIndex) {
        for (fault, seconds) in [
            (Fault::ClockSecond, 1),
            (Fault::ClockMinutes, 600),
            (Fault::ClockBack, -600),
            (Fault::ClockFrozen, 0),
        ] {
            if !self.strikes(fault, member) {
                continue;
            }
            self.tell(name(member), |_| format!("has a clock that {}", fault.name()));
            let (time, sign) = (self.time, if self.rng.gen_bool(0.5) { 1 } else { -1 });
            let clock = &mut self.signer(member).clock;
            match fault {
                Fault::ClockSecond => clock.step(sign),
                Fault::ClockFrozen => {
                    clock.stop(time);
                    self.soon(FROZEN_MS, ScheduledEvent::ClockRuns(member));
                }
                _minutes => clock.step(seconds),
            }
        }
    }
}
