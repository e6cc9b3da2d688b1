//! People cancel, halt, veto and freeze at some members, and lift their stops again.

use igra_core::{HaltCause, Input, Note, rules::Rules};
use igra_group::MemberIndex;
use igra_tx::{EventKey, ProposalKind};
use rand::{Rng, seq::SliceRandom};

use crate::{
    fault::Fault,
    model::Reason,
    stopped::Stop,
    world::{ScheduledEvent, World},
};

const LONGEST_HALT_MS: u64 = 25_000;
const OVER_REVERT_MS: u64 = 80_000;

impl<R: Rules> World<R> {
    /// Sometimes somebody stops an event before any member has it, or soon after.
    pub(crate) fn plan_command(&mut self, event: EventKey) {
        if self.chaos && self.scenario.upheavals.commands && self.rng.gen_bool(0.4) {
            match self.rng.gen_bool(0.4) {
                true => self.command(event),
                false => self.soon(4_000, ScheduledEvent::Command(event)),
            }
        }
    }

    /// Follows the stops that a member stores, and sometimes stops a payment that it has just approved.
    pub(crate) fn follow_stops(&mut self, member: MemberIndex, note: &Note) {
        let stop = match note {
            Note::Cancelled { event, .. } => Stop::Cancel(*event),
            Note::Ruled { hash, ruling, .. } => Stop::Guardian(*hash, ruling.says.event()),
            Note::Halted { halt } if halt.cause == HaltCause::Administrator => Stop::Halt,
            Note::Approved { kind: ProposalKind::Pay, events, .. } => {
                if self.chaos && self.scenario.upheavals.commands && self.rng.gen_bool(0.2) {
                    self.soon(self.scenario.latency_ms, ScheduledEvent::Command(events[0]));
                }
                return;
            }
            _other => return,
        };
        if self.checks.stopped.stored(member, stop, self.scenario.shape.quorum.into()) {
            self.tell("world", |_| format!("{stop:?} is binding"));
            if !matches!(stop, Stop::Halt) {
                self.new_disks.hurry();
            }
        }
    }

    /// Somebody stops an event in one of the four ways.
    pub(crate) fn command(&mut self, event: EventKey) {
        match self.rng.gen_range(0..if self.scenario.oversight.stops { 6 } else { 3 }) {
            0 | 1 => self.cancel(event),
            2 => self.halt(),
            3 | 4 => self.guardian_stops(Some(event)),
            _ => self.guardian_stops(None),
        }
    }

    pub(crate) fn cancel(&mut self, event: EventKey) {
        self.model.may_stop(event, Reason::Cancelled);
        self.issue(Stop::Cancel(event), Fault::Cancel);
    }

    fn halt(&mut self) {
        if self.chaos && !self.checks.stopped.has(Stop::Halt) {
            self.plan_lift(Stop::Halt, LONGEST_HALT_MS);
            self.issue(Stop::Halt, Fault::Halt);
        }
    }

    /// A stop must outlast the revert of all volumes, if the scenario has one.
    pub(crate) fn plan_lift(&mut self, stop: Stop, within_ms: u64) {
        match self.scenario.upheavals.reverts_all {
            true => self.at(self.time + OVER_REVERT_MS, ScheduledEvent::Lift(stop)),
            false => self.soon(within_ms, ScheduledEvent::Lift(stop)),
        }
    }

    /// Sends a stop to any of the members, most often to just a quorum.
    pub(crate) fn issue(&mut self, stop: Stop, fault: Fault) {
        let (shape, mut members) = (self.scenario.shape, self.members());
        members.retain(|member| self.signers[member].coordinator.is_some());
        members.shuffle(&mut self.rng);
        let count = if self.rng.gen_bool(0.5) { shape.quorum } else { self.rng.gen_range(1..=shape.members) };
        // A note from before this moment must not count for a new halt.
        self.members().into_iter().for_each(|member| self.end_turn(member));
        self.take_snapshots();
        self.checks.stopped.issue(stop);
        for member in members.into_iter().take(count.into()) {
            self.hit(fault, member);
            self.deliver_stop(member, stop);
        }
    }

    /// An administrator repeats every binding stop at a member, as the runbook asks before its store is confirmed.
    pub(crate) fn repeat_stops(&mut self, member: MemberIndex) {
        self.checks.stopped.binding().into_iter().for_each(|stop| self.deliver_stop(member, stop));
    }

    fn deliver_stop(&mut self, member: MemberIndex, stop: Stop) {
        match stop {
            Stop::Cancel(event) => self.input(member, Input::Forbid { event, by: "somebody".to_owned() }),
            Stop::Guardian(hash, _) => self.deliver_guardians_stop(member, hash),
            Stop::Halt => {
                self.input(member, Input::Halt { reason: format!("somebody: at {} ms", self.time) })
            }
        }
        // The sender gets a response only when the stop is on disk.
        self.end_turn(member);
    }

    pub(crate) fn lift(&mut self, stop: Stop) {
        self.tell("world", |_| format!("{stop:?} is lifted"));
        self.checks.stopped.lift(stop);
        if let Stop::Guardian(hash, _) = stop {
            self.lift_by_policy(hash);
        }
    }

    /// Administrators resume each member that has a lifted halt. It may have been down, or have an old disk again.
    pub(crate) fn resume_members(&mut self) {
        if !self.scenario.upheavals.commands || self.checks.stopped.has(Stop::Halt) {
            return;
        }
        for member in self.members() {
            let halt = self.signers[&member].coordinator.as_ref().and_then(|signer| signer.halted().cloned());
            if let Some(halt) = halt.filter(|halt| halt.cause == HaltCause::Administrator) {
                self.input(
                    member,
                    Input::ClearHalt { reason: "it is over".to_owned(), read: Some(halt.text) },
                );
            }
        }
    }
}
