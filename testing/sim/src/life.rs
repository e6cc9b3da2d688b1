//! The life of a signer: it starts from its disk, takes inputs, wakes at its deadlines, and dies.

use igra_core::{
    BlockId, Coordinator, Input, Millis, Now, Policy, Records, Step, StoreWarnings, rules::Rules,
};
use igra_group::{Digest, MemberIndex};
use rand::Rng;

use crate::{
    clock::Clock,
    disk::Disk,
    fault::Fault,
    feed::policy,
    keys::{Keys, name, with_other_digest},
    story,
    world::{ScheduledEvent, TIMING, World},
};

/// One member with its process, disk, keys, clock and Kaspa node.
pub(crate) struct Signer<R: Rules> {
    pub coordinator: Option<Coordinator<R>>,
    pub disk: Disk,
    pub keys: Keys,
    pub policy: Policy,
    /// The serial of that policy, if owners sign it.
    pub serial: u64,
    /// Its configuration has another digest than the others'.
    pub odd: bool,
    /// Changes with each start and each stop.
    pub life: u64,
    started: u64,
    pub clock: Clock,
    pub node_tip: BlockId,
    pub node_up: bool,
    /// Its node stands still until this time.
    pub stale_until: u64,
    /// Its node shows false coins until this time.
    pub false_until: u64,
    tick: Option<u64>,
    /// The writes and effects that wait for the next commit.
    pub turn: Option<Step>,
    pub gone: bool,
    /// A second loss of its disk is planned already.
    again: bool,
    /// Nobody starts it before this time.
    pub away_until: u64,
    /// The warnings about its store, until a start has recorded them.
    warnings: StoreWarnings,
}

impl<R: Rules> Signer<R> {
    pub(crate) fn new(keys: Keys, genesis: BlockId) -> Self {
        Self {
            coordinator: None,
            disk: Disk::default(),
            keys,
            policy: policy(),
            serial: 0,
            odd: false,
            life: 0,
            started: 0,
            clock: Clock::default(),
            node_tip: genesis,
            node_up: true,
            stale_until: 0,
            false_until: 0,
            tick: None,
            turn: None,
            gone: false,
            again: false,
            away_until: 0,
            warnings: StoreWarnings::default(),
        }
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn now(&self, member: MemberIndex) -> Now {
        let signer = &self.signers[&member];
        Now { monotonic: Millis(self.time - signer.started), utc: signer.clock.utc(self.time) }
    }

    /// Hands an input to a signer that is up.
    pub(crate) fn input(&mut self, member: MemberIndex, input: Input) {
        let now = self.now(member);
        let told = self.trace.is_some().then(|| story::input(&self.group, &input));
        let Some(coordinator) = self.signer(member).coordinator.as_mut() else { return };
        let step = coordinator.handle(now, input);
        if let Some(line) = told.and_then(|told| story::step(&told, &step)) {
            self.tell(name(member), |_| line);
        }
        self.take_step(member, step);
        self.plan_tick(member);
    }

    fn plan_tick(&mut self, member: MemberIndex) {
        let signer = &self.signers[&member];
        let Some(due) = signer.coordinator.as_ref().and_then(Coordinator::next_deadline) else { return };
        let at = (signer.started + due.0).max(self.time + 1);
        if signer.tick.is_some_and(|tick| tick <= at) {
            return;
        }
        let life = signer.life;
        self.signer(member).tick = Some(at);
        self.at(at, ScheduledEvent::Tick { signer: member, life });
    }

    pub(crate) fn tick(&mut self, member: MemberIndex, life: u64) {
        if self.signers[&member].life != life || self.signers[&member].tick != Some(self.time) {
            return;
        }
        self.signer(member).tick = None;
        self.input(member, Input::Tick);
    }

    /// Starts a signer's process from its disk.
    pub(crate) fn start_signer(&mut self, member: MemberIndex) {
        let signer = &self.signers[&member];
        if signer.coordinator.is_some() || signer.gone || signer.away_until > self.time {
            return;
        }
        let records = match Records::load(self.signer(member).disk.opened()) {
            Ok(records) => records,
            Err(error) => {
                return self.checks.fail(format!("{} cannot read its records: {error}", name(member)));
            }
        };
        let time = self.time;
        let cursor = records.cursor().unwrap_or(self.chain.below_tip(u64::MAX));
        let signer = self.signer(member);
        (signer.started, signer.node_tip, signer.tick) = (time, cursor, None);
        signer.life += 1;
        self.tell(name(member), |world| format!("starts, life {}", world.signers[&member].life));
        self.wake(member, records);
        if self.signers[&member].coordinator.is_none() {
            return;
        }
        self.input(member, Input::MarkKey(Digest([member.0; 32])));
        if self.signers[&member].coordinator.as_ref().is_some_and(Coordinator::is_copy) {
            self.input(member, Input::Rejoin { reason: "the backup replaces the disk".to_owned() });
        }
        if self.scenario.oversight.owners {
            self.read_policy(member);
        }
        self.confirm_successor(member);
        self.meet_everybody(member);
        self.node_moves(member);
    }

    /// Restores the coordinator from its records. The process may die during the first step.
    fn wake(&mut self, member: MemberIndex, records: Records) {
        let now = self.now(member);
        let signer = &self.signers[&member];
        let (policy, warnings) = (signer.policy.clone(), signer.warnings);
        let group = if signer.odd { with_other_digest(&self.group) } else { self.group.clone() };
        let (coordinator, step) =
            Coordinator::restore_under(group, member, policy, TIMING, records, warnings, now);
        self.phases.look(member, &coordinator);
        self.signer(member).coordinator = Some(coordinator);
        self.signer(member).turn = Some(step);
        let dies = self.strikes(Fault::KillInRecovery, member);
        let turn = self.signers[&member].turn.as_ref();
        let places = turn.map_or(0, |turn| turn.effects.len() + 1);
        let at = dies.then(|| self.rng.gen_range(0..=places));
        if at != Some(0) {
            self.signer(member).warnings = StoreWarnings::default();
        }
        self.finish_turn(member, at);
    }

    fn meet_everybody(&mut self, member: MemberIndex) {
        for other in self.others(member) {
            if self.signers[&other].coordinator.is_some() {
                let life = self.signers[&other].life;
                self.soon(
                    100,
                    ScheduledEvent::Answer { signer: other, life, input: Box::new(Input::PeerUp(member)) },
                );
            }
            let life = self.signers[&member].life;
            self.soon(
                100,
                ScheduledEvent::Answer { signer: member, life, input: Box::new(Input::PeerUp(other)) },
            );
        }
    }

    /// The process dies, and writes that were not synced may be lost.
    pub(crate) fn crash(&mut self, member: MemberIndex) {
        self.checks.crashes += 1;
        let unsynced = self.signers[&member].disk.unsynced();
        let loses = unsynced > 0 && self.strikes(Fault::LostWrite, member);
        let kept = if loses { self.rng.gen_range(0..unsynced) } else { unsynced };
        let lost = unsynced - kept;
        self.tell(name(member), |_| format!("dies, {lost} of {unsynced} unsynced batches are lost"));
        self.signer(member).disk.crash(kept);
        self.stop(member);
        let wait = self.scenario.restart_ms;
        self.soon(wait, ScheduledEvent::Restart(member));
    }

    /// Stops the process. Its peers notice that after a while.
    pub(crate) fn stop(&mut self, member: MemberIndex) {
        self.checks.promised.died(member);
        let signer = self.signer(member);
        // The next process finds what a crash did not take.
        signer.disk.crash(signer.disk.unsynced());
        (signer.coordinator, signer.turn) = (None, None);
        signer.life += 1;
        for other in self.others(member) {
            let life = self.signers[&other].life;
            self.soon(1_000, ScheduledEvent::Missed { signer: other, life, peer: member });
        }
    }

    /// A signer notices that a peer is down, unless the peer is up again by then.
    pub(crate) fn missed(&mut self, signer: MemberIndex, life: u64, peer: MemberIndex) {
        if self.signers[&signer].life == life && self.signers[&peer].coordinator.is_none() {
            self.input(signer, Input::PeerDown(peer));
        }
    }

    /// Replaces a disk by an older copy of itself or by an empty one. The process then starts from that.
    pub(crate) fn goes_back(&mut self, member: MemberIndex, fault: Fault) {
        self.hit(fault, member);
        self.stop(member);
        let copies = self.signers[&member].disk.copies();
        let age = match fault {
            Fault::Emptied => copies,
            Fault::RestoredRecent => self.rng.gen_range(0..=copies.min(5)),
            _any_age => self.rng.gen_range(0..=copies),
        };
        self.tell(name(member), |_| format!("{}: {age} of {copies} commits are gone", fault.name()));
        self.signer(member).disk.go_back(age);
        self.checks.promised.went_back(member, &self.signers[&member].disk);
        // An administrator who restores a backup marks it. An empty store needs no mark.
        let backup = !self.scenario.faulty.contains_key(&member) && fault != Fault::Emptied;
        self.signer(member).warnings = StoreWarnings { backup, other_volume: false };
        self.checks.went_back.insert(member);
        self.checks.stopped.went_back(member);
        let wait = self.scenario.restart_ms;
        self.soon(wait, ScheduledEvent::Restart(member));
        let again = self.scenario.again_ms;
        if again > 0 && self.chaos && !self.new_disks.is_newest(member) && !self.signers[&member].again {
            self.signer(member).again = true;
            self.at(self.time + again, ScheduledEvent::GoesBack(member, Fault::RestoredOld));
        }
    }
}
