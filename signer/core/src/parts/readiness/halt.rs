//! Halts a signer after certain alarms or by an admin command. A halted signer approves and signs no payment, even after
//! a restart, until an administrator clears the halt.

use super::Readiness;
use crate::prelude::*;

/// Maximum size in bytes of the reasons from halt commands in a halt's text. A caller who may only halt a signer must
/// not be able to fill its database.
const LONGEST_TEXT: usize = 8_000;
/// Maximum size of the text including alarms. It is larger, so that halt commands cannot crowd out alarms.
pub(crate) const LONGEST_WITH_ALARMS: usize = 2 * LONGEST_TEXT;

impl HaltStops {
    /// The stored stops, unless version 0.4 has changed the halt, which stores only its text.
    pub(super) fn restore(self, halt: Option<&Halt>) -> Self {
        match halt {
            Some(halt) if halt.text == self.text() => self,
            halt => Self(halt.map(Halt::stops_in_text).unwrap_or_default()),
        }
    }

    fn text(&self) -> String {
        Vec::from_iter(self.0.iter().map(Stop::recorded)).join(BETWEEN_REASONS)
    }

    /// While the commands' reasons are too long together, removes the oldest one of the caller whose reasons take the
    /// most space. So a caller cannot displace the reasons of others. The newest reason always stays.
    fn make_room(&mut self) {
        let size = |stop: &Stop| stop.recorded().len() + BETWEEN_REASONS.len();
        let is_command = |stop: &&Stop| stop.kind != StopKind::Alarm;
        while self.0.iter().filter(is_command).map(size).sum::<usize>() > LONGEST_TEXT {
            let earlier = &self.0[..self.0.len() - 1];
            let mut said: BTreeMap<&Option<String>, usize> = BTreeMap::new();
            earlier
                .iter()
                .filter(is_command)
                .for_each(|stop| *said.entry(&stop.by).or_default() += size(stop));
            let most = said.into_iter().max_by_key(|(_, size)| *size).map(|(by, _)| by);
            let Some(oldest) = earlier.iter().position(|stop| is_command(&stop) && Some(&stop.by) == most)
            else {
                return;
            };
            self.0.remove(oldest);
        }
    }
}

impl Readiness {
    pub(crate) fn is_halted(&self) -> bool {
        self.halt.is_some()
    }

    /// Whether an alarm, a recovery or a move holds this signer, which then signs nothing at all.
    pub(crate) fn has_alarm_or_hold(&self) -> bool {
        self.halt.as_ref().is_some_and(|halt| halt.cause != HaltCause::Administrator)
            || self.halt_stops.0.iter().any(|stop| stop.kind != StopKind::Halt)
    }

    /// Halts this signer for an alarm. The first alarm becomes the cause, even after a halt by an admin command. Later
    /// alarms are added, so that whoever clears the halt knows of them.
    pub(crate) fn halt_for(&mut self, cause: HaltCause, alarm: &str, now: UnixSeconds, out: &mut Out) {
        let is_full = |halt: &Halt| {
            halt.cause != HaltCause::Administrator && halt.text.len() + alarm.len() > LONGEST_WITH_ALARMS
        };
        if !self.halt.as_ref().is_some_and(is_full) {
            self.add_to_halt(cause, Stop::of_alarm(alarm, now), out);
        }
    }

    /// Halts this signer. An existing halt keeps its cause and gains the reason, so that whoever clears it knows of
    /// both. If the text gets too long, an older reason is removed. The audit log keeps all reasons.
    pub(crate) fn halt_by_command(
        &mut self,
        reason: &str,
        now: UnixSeconds,
        out: &mut Out,
    ) -> Result<(), Ignored> {
        let is_new = self.add_to_halt(HaltCause::Administrator, Stop::of_halt(reason, now), out);
        if is_new { Ok(()) } else { Err(Ignored::Stopped) }
    }

    /// Stores and reports one more stop of the halt. Returns whether it is new.
    fn add_to_halt(&mut self, cause: HaltCause, stop: Stop, out: &mut Out) -> bool {
        if self.halt_stops.0.iter().any(|known| known.is_same(&stop)) {
            return false;
        }
        let new = Halt { cause, text: stop.recorded(), since: stop.since };
        self.halt_stops.0.push(stop);
        self.halt_stops.make_room();
        let halt = self.halt.get_or_insert(new.clone());
        halt.text = self.halt_stops.text();
        if halt.cause == HaltCause::Administrator {
            halt.cause = cause;
        }
        out.write_all([Row::halt_stops(&self.halt_stops), Row::halt(halt)]);
        out.note(Note::Halted { halt: new });
        true
    }

    /// Clears a halt, unless its present text differs from `read`, the text that the administrator has read.
    pub(crate) fn clear_halt(&mut self, read: Option<&str>, out: &mut Out) -> Result<Halt, Ignored> {
        self.halt.as_ref().ok_or(Ignored::NothingToClear)?;
        let halt = self.halt.take_if(|halt| read == Some(&halt.text)).ok_or(Ignored::OtherHalt)?;
        self.halt_stops = HaltStops::default();
        out.write_all([Row::forget_halt_stops(), Row::forget_halt_reasons(), Row::clear_halt()]);
        Ok(halt)
    }
}
