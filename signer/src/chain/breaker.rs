//! The circuit breaker of one connection. After too many consecutive failures it rejects all calls for a while. It is
//! then half-open (the *trial*), and admits one call at a time until two have had a response.
//!
//! The crate `failsafe` counts the failures and keeps the time. In its half-open state it would let all calls through
//! and close after the first success. That is too much for a node that has just come back, so this file adds a trial.

use std::{
    sync::{Mutex, MutexGuard},
    time::{Duration, Instant},
};

use failsafe::{
    StateMachine,
    backoff::{self, Constant},
    failure_policy::{self, ConsecutiveFailures},
};

/// When a breaker opens, for how long, and when it closes again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BreakerSettings {
    /// The number of consecutive failures that opens the breaker.
    pub opens_after: u32,
    /// How long no call is let through before the trial begins. The default is 30 seconds.
    pub open_for: Duration,
    /// The same while no other node is usable. Waiting longer would only keep the member from paying.
    pub last_node_open_for: Duration,
    /// The number of consecutive responses that closes a half-open breaker.
    pub closes_after: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum BreakerState {
    /// All calls are let through.
    Closed = 0,
    /// Half-open: one call at a time is let through.
    Trial = 1,
    /// No call is let through until [`BreakerSettings::open_for`] has passed.
    Open = 2,
}

/// The circuit breaker of one connection to a Kaspa node.
pub struct Breaker {
    machine: StateMachine<ConsecutiveFailures<Constant>, ()>,
    phase: Mutex<BreakerPhase>,
    settings: BreakerSettings,
    /// For the log, like `connection`.
    endpoint: String,
    connection: &'static str,
}

/// Admits one call. The caller then reports the outcome. A permit that is dropped without an outcome does not count.
pub struct Permit<'a> {
    breaker: &'a Breaker,
    in_trial: bool,
    reported: bool,
}

#[derive(Clone, Copy)]
enum BreakerPhase {
    Closed,
    Open { since: Instant },
    Trial { asking: bool, answers: u32 },
}

impl Default for BreakerSettings {
    fn default() -> Self {
        let (open_for, last_node_open_for) = (Duration::from_secs(30), Duration::from_secs(1));
        Self { opens_after: 5, open_for, last_node_open_for, closes_after: 2 }
    }
}

impl BreakerState {
    /// The value for the metric `igra_breaker_state`: 0 closed, 1 trial, 2 open.
    pub(crate) fn as_gauge(self) -> i64 {
        self as i64
    }
}

impl Breaker {
    /// For a connection to an endpoint. The log shows both names.
    pub fn new(settings: BreakerSettings, endpoint: &str, connection: &'static str) -> Self {
        let policy =
            failure_policy::consecutive_failures(settings.opens_after, backoff::constant(settings.open_for));
        let (machine, phase) = (StateMachine::new(policy, ()), Mutex::new(BreakerPhase::Closed));
        Self { machine, phase, settings, endpoint: endpoint.to_owned(), connection }
    }

    /// The present state. It changes from open to trial only in [`Breaker::admit`], not by time alone.
    pub fn state(&self) -> BreakerState {
        match *self.phase() {
            BreakerPhase::Closed => BreakerState::Closed,
            BreakerPhase::Open { .. } => BreakerState::Open,
            BreakerPhase::Trial { .. } => BreakerState::Trial,
        }
    }

    /// Whether the breaker is open, and `open_for` has not passed yet.
    pub(super) fn is_pausing(&self) -> bool {
        self.state() == BreakerState::Open && !self.machine.is_call_permitted()
    }

    /// Returns a permit for one call, or None if the breaker rejects the call.
    pub fn admit(&self, is_last_node: bool) -> Option<Permit<'_>> {
        let is_due = |since: Instant| is_last_node && since.elapsed() >= self.settings.last_node_open_for;
        let mut phase = self.phase();
        match *phase {
            BreakerPhase::Closed => Some(self.permit(false)),
            BreakerPhase::Trial { asking: true, .. } => None,
            BreakerPhase::Trial { asking: false, answers } => {
                *phase = BreakerPhase::Trial { asking: true, answers };
                Some(self.permit(true))
            }
            BreakerPhase::Open { since } if self.machine.is_call_permitted() || is_due(since) => {
                self.enter(&mut phase, BreakerPhase::Trial { asking: true, answers: 0 });
                Some(self.permit(true))
            }
            BreakerPhase::Open { .. } => None,
        }
    }

    fn enter(&self, phase: &mut BreakerPhase, next: BreakerPhase) {
        let before = std::mem::replace(phase, next);
        let (endpoint, connection) = (&self.endpoint, self.connection);
        match next {
            BreakerPhase::Open { .. } if matches!(before, BreakerPhase::Closed) => {
                tracing::warn!(
                    %endpoint, connection,
                    "the Kaspa node does not respond, so the circuit breaker pauses calls to it"
                );
            }
            BreakerPhase::Open { .. } => {}
            BreakerPhase::Trial { .. } => {
                tracing::debug!(%endpoint, connection, "retrying the Kaspa node, one call at a time");
            }
            BreakerPhase::Closed => tracing::info!(%endpoint, connection, "the Kaspa node responds again"),
        }
    }

    fn permit(&self, in_trial: bool) -> Permit<'_> {
        Permit { breaker: self, in_trial, reported: false }
    }

    fn phase(&self) -> MutexGuard<'_, BreakerPhase> {
        self.phase.lock().expect("nobody panics while holding the phase of a breaker")
    }
}

impl Permit<'_> {
    /// Records that the endpoint responded, even if with an error.
    pub fn answered(mut self) {
        self.reported = true;
        let mut phase = self.breaker.phase();
        match *phase {
            BreakerPhase::Closed => self.breaker.machine.on_success(),
            BreakerPhase::Trial { answers, .. }
                if self.in_trial && answers + 1 >= self.breaker.settings.closes_after =>
            {
                self.breaker.machine.reset();
                self.breaker.enter(&mut phase, BreakerPhase::Closed);
            }
            BreakerPhase::Trial { answers, .. } if self.in_trial => {
                *phase = BreakerPhase::Trial { asking: false, answers: answers + 1 };
            }
            // The call began before the breaker opened, so it says nothing about now.
            BreakerPhase::Trial { .. } | BreakerPhase::Open { .. } => {}
        }
    }

    /// Records that the endpoint was unreachable or timed out.
    pub fn failed(mut self) {
        self.reported = true;
        let mut phase = self.breaker.phase();
        match *phase {
            BreakerPhase::Closed => {
                self.breaker.machine.on_error();
                if !self.breaker.machine.is_call_permitted() {
                    self.breaker.enter(&mut phase, BreakerPhase::Open { since: Instant::now() });
                }
            }
            BreakerPhase::Trial { .. } if self.in_trial => {
                self.breaker.machine.on_error();
                self.breaker.enter(&mut phase, BreakerPhase::Open { since: Instant::now() });
            }
            BreakerPhase::Trial { .. } | BreakerPhase::Open { .. } => {}
        }
    }
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        if self.reported || !self.in_trial {
            return;
        }
        let mut phase = self.breaker.phase();
        if let BreakerPhase::Trial { answers, .. } = *phase {
            *phase = BreakerPhase::Trial { asking: false, answers };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::tests::all_lines;

    #[test]
    fn a_breaker_opens_after_consecutive_failures_and_a_response_resets_the_count() {
        let breaker = breaker(Duration::from_secs(3600));
        fail(&breaker, 4);
        breaker.admit(false).unwrap().answered();
        fail(&breaker, 4);
        assert_eq!(breaker.state(), BreakerState::Closed);

        fail(&breaker, 1);

        assert_eq!(breaker.state(), BreakerState::Open);
        assert!(breaker.admit(false).is_none());
    }

    #[test]
    fn a_half_open_breaker_admits_one_call_at_a_time_and_closes_after_two_responses() {
        let breaker = tripped();
        let probe = first_probe(&breaker);
        assert!(breaker.admit(false).is_none(), "a second caller while the first one asks");

        probe.answered();
        assert_eq!(breaker.state(), BreakerState::Trial);
        breaker.admit(false).unwrap().answered();

        assert_eq!(breaker.state(), BreakerState::Closed);
    }

    #[test]
    fn the_last_usable_node_is_retried_long_before_any_other() {
        let settings = BreakerSettings { last_node_open_for: Duration::ZERO, ..BreakerSettings::default() };
        let breaker = Breaker::new(settings, "grpc://node:16110", "chain");
        fail(&breaker, 5);
        breaker.admit(true).unwrap().failed();
        assert!(breaker.admit(false).is_none() && breaker.is_pausing());

        breaker.admit(true).unwrap().answered();
        breaker.admit(true).unwrap().answered();

        fail(&breaker, 4);
        assert_eq!(breaker.state(), BreakerState::Closed);
    }

    #[test]
    fn a_failure_reopens_a_half_open_breaker() {
        let breaker = tripped();
        first_probe(&breaker).answered();

        breaker.admit(false).unwrap().failed();

        assert_eq!(breaker.state(), BreakerState::Open);
    }

    #[test]
    fn a_probe_that_is_dropped_lets_the_next_one_ask() {
        let breaker = tripped();

        drop(first_probe(&breaker));

        assert!(breaker.admit(false).is_some());
    }

    #[test]
    fn a_call_from_before_the_breaker_opened_does_not_close_it() {
        let breaker = breaker(Duration::from_millis(1));
        let late = breaker.admit(false).unwrap();
        fail(&breaker, 5);
        let probe = first_probe(&breaker);

        late.answered();

        assert_eq!(breaker.state(), BreakerState::Trial);
        assert!(breaker.admit(false).is_none());
        probe.answered();
    }

    #[test]
    fn an_outage_is_logged_once_however_often_the_node_is_retried() {
        let log = all_lines();
        let settings = BreakerSettings { open_for: Duration::from_millis(1), ..BreakerSettings::default() };
        let breaker = Breaker::new(settings, "grpc://logged", "chain");

        fail(&breaker, 5);
        first_probe(&breaker).failed();
        first_probe(&breaker).answered();
        breaker.admit(false).unwrap().answered();
        breaker.admit(false).unwrap().answered();

        let text = log.text();
        let lines: Vec<&str> = text.lines().filter(|line| line.contains("grpc://logged")).collect();
        let lines = Vec::from_iter(lines.into_iter().filter(|line| !line.contains("one call at a time")));
        assert_eq!(lines.len(), 2, "{text}");
        for (line, words) in lines.iter().zip(["pauses calls", "responds again"]) {
            assert!(line.contains(words), "{line}");
        }
    }

    fn tripped() -> Breaker {
        let breaker = breaker(Duration::from_millis(1));
        fail(&breaker, 5);
        breaker
    }

    fn breaker(open_for: Duration) -> Breaker {
        Breaker::new(BreakerSettings { open_for, ..BreakerSettings::default() }, "grpc://node:16110", "chain")
    }

    fn fail(breaker: &Breaker, times: u32) {
        for _ in 0..times {
            breaker.admit(false).expect("closed").failed();
        }
    }

    fn first_probe(breaker: &Breaker) -> Permit<'_> {
        let start = Instant::now();
        loop {
            if let Some(permit) = breaker.admit(false) {
                return permit;
            }
            assert!(start.elapsed() < Duration::from_secs(10), "the breaker never went into trial");
            std::thread::yield_now();
        }
    }
}
