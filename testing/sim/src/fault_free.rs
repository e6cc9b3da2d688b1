//! The second phase of a run. There are no more faults, and every allowed event must be paid in bounded time, whatever
//! liars do.

use std::collections::BTreeSet;

use igra_core::{Coordinator, SessionState, SessionView, rules::Rules};
use igra_group::{MemberIndex, Sompi};
use igra_tx::EventKey;
use rand::seq::SliceRandom;

use crate::{
    fault::Fault,
    feed::Origin,
    keys::{DEPTHS, name},
    miners::BLOCK_MS,
    scenario::NO_DEADLINE,
    world::{START_UTC, ScheduledEvent, World},
};

const FAULT_FREE_LIMIT_MS: u64 = 400_000;
// Long enough for all events of a run to have their turn in the volume's window.
const VOLUME_LIMIT_MS: u64 = 200_000;
// Administrators look at an event only after members have had ample time to end it themselves.
const UNTRACED_MS: u64 = 200_000;
// The limit for a group and then its successor.
const SUCCESSORS_LIMIT_MS: u64 = 2 * FAULT_FREE_LIMIT_MS;
// How long a void may take once everybody sees that the deadline has passed.
const AFTER_DEADLINE_SECONDS: u64 = 120;
// How long a group is watched that has too few reliable members to get anywhere.
const HELPLESS_MS: u64 = 20_000;
// Each member proposes at least once in this time, even with the longest views.
const TWO_ROUNDS_MS: u64 = 80_000;
const MAINNET_BLOCKS_PER_SECOND: u64 = 10;

impl<R: Rules> World<R> {
    /// Stops all faults except lies. Some members may be gone for good, as many as the quorum allows.
    pub(crate) fn calm_down(&mut self) {
        self.tell("world", |_| "calm".to_owned());
        self.chaos = false;
        self.heal();
        if self.scenario.total_loss {
            self.lose_everything();
        }
        self.fees_high_until = 0;
        self.lose_some();
        // A member that runs twice, or misses that its disk went back, may have halted itself.
        if !self.scenario.faulty.is_empty() {
            self.model.has_unknown_members();
        }
        for (place, member) in self.members().into_iter().enumerate() {
            self.usual(member);
            let signer = self.signer(member);
            (signer.node_up, signer.stale_until, signer.false_until) = (true, 0, 0);
            signer.clock.correct();
            self.start_signer(member);
            self.deposit(100 + place as u64, Sompi(20_000_000_000));
        }
        let fact = self.fact(1_000);
        self.at(self.time + 1_000, ScheduledEvent::Event(fact));
    }

    fn lose_some(&mut self) {
        let mut sound = self.sound();
        let spare = sound.len().saturating_sub(self.scenario.shape.quorum.into());
        let wanted = usize::from(self.scenario.shape.members - self.scenario.survivors);
        sound.shuffle(&mut self.rng);
        for member in sound.into_iter().take(spare.min(wanted)) {
            self.stop(member);
            self.signer(member).gone = true;
            self.model.has_unknown_members();
            self.tell(name(member), |_| "is gone for good".to_owned());
        }
    }

    /// Members that are reliable: honest, not gone, and not misled by their nodes.
    fn sound(&self) -> Vec<MemberIndex> {
        let mut honest = self.honest();
        honest.retain(|member| !self.signers[member].gone && !self.checks.misled.contains(member));
        honest
    }

    /// Whether the run is done: there are no more faults, and every reliable member sees an end of all events that must
    /// end.
    pub(crate) fn is_done(&mut self) -> bool {
        if self.chaos || !self.time.is_multiple_of(BLOCK_MS) {
            return false;
        }
        let fault_free = self.time - self.scenario.chaos_ms;
        let sound = self.sound();
        if sound.len() < usize::from(self.scenario.shape.quorum) {
            return fault_free > HELPLESS_MS;
        }
        if self.moving {
            return self.is_moved(fault_free);
        }
        // A member that is still away has something to learn.
        if self.signers.values().any(|signer| signer.away_until > self.time)
            || self.new_disks.are_due(fault_free)
            || self.snapshots.are_due(self.time, fault_free)
        {
            return false;
        }
        let coordinators =
            sound.iter().filter_map(|member| Some((*member, self.signers[member].coordinator.as_ref()?)));
        // The other members adopt a cancel that so many members name.
        let shape = self.scenario.shape;
        let enough = (shape.tolerates_lying() + 1).max(2).min(shape.quorum);
        let cancelled = self.checks.stopped.cancelled_at(&sound, enough.into());
        let mut open = self.checks.unpaid(coordinators, &self.model, &cancelled);
        self.drop_unknown_outcomes(&mut open);
        if fault_free > UNTRACED_MS {
            open.iter().for_each(|(member, view)| self.give_up_untraced_coins(*member, view));
            open.iter().for_each(|(_, view)| self.cancel_if_stranded(&sound, view));
        }
        if fault_free > VOLUME_LIMIT_MS && self.waits_for_volume(&open)
            || fault_free > FAULT_FREE_LIMIT_MS && self.waits_for_internal_fees()
        {
            return true;
        }
        if fault_free > FAULT_FREE_LIMIT_MS
            && !self.waits_for_deadline(&sound, &open)
            && !self.waits_for_wrong_date(fault_free)
            && let Some((member, view)) = open.first()
        {
            let name = name(*member);
            self.tell_how_all_stand(&open);
            self.checks.fail(format!("{name} sees no end of an allowed event: {view:?}"));
        }
        open.is_empty() && fault_free > 2_000
    }

    /// Leaves out the events whose payment lost a coin while all members were down. No member can tell that from a payment
    /// that was made, so the event stays open, and the runbook pays it under another id.
    fn drop_unknown_outcomes(&self, open: &mut Vec<(MemberIndex, Box<SessionView>)>) {
        let is_dead = |id| {
            let mut bodies = self.checks.bodies.values();
            bodies.any(|body| body.transaction_id() == id && self.chain.is_dead(body, DEPTHS.final_))
        };
        let unknown = open.iter().filter(|(_, view)| view.maybe_paid_by.is_some_and(is_dead));
        let unknown: BTreeSet<EventKey> = unknown.map(|(_, view)| view.event).collect();
        open.retain(|(_, view)| !(self.total_loss.has_happened && unknown.contains(&view.event)));
    }

    /// Whether the open events wait for a deadline. If a clock was ahead when its member first saw an event, the
    /// deadline by the policy comes that much later. The others may need this member for a void, also if it has no
    /// approval for the event itself.
    fn waits_for_deadline(&self, sound: &[MemberIndex], open: &[(MemberIndex, Box<SessionView>)]) -> bool {
        let now = START_UTC + self.time / 1_000;
        let coordinators = sound
            .iter()
            .filter_map(|member| self.signers.get(member)?.coordinator.as_ref())
            .collect::<Vec<_>>();
        let views = open.iter().flat_map(|(_, view)| {
            coordinators.iter().filter_map(|coordinator| coordinator.session(&view.event))
        });
        let deadlines = views.filter_map(|view| view.deadline).map(|deadline| deadline.0);
        let last = deadlines.filter(|deadline| *deadline < START_UTC + NO_DEADLINE / 2).max();
        last.is_some_and(|last| now < last + AFTER_DEADLINE_SECONDS)
    }

    /// Whether a liar's sweeps have used up `internalFees`. A quarantine then lasts until an administrator raises them.
    fn waits_for_internal_fees(&self) -> bool {
        let asks_for_sweeps =
            self.scenario.faulty.values().any(|habits| habits.contains(&Fault::TagAfterTag));
        asks_for_sweeps && self.checks.out_of_fees_at.is_some_and(|at| at + TWO_ROUNDS_MS > self.time)
    }

    /// Whether a limit may still count a payment that a clock dated far ahead. It does so for two windows at the block
    /// rate of mainnet, and the simulated chain is slower.
    fn waits_for_wrong_date(&self, fault_free: u64) -> bool {
        let counts_ms = 2 * self.scenario.upheavals.window_seconds() * MAINNET_BLOCKS_PER_SECOND * BLOCK_MS;
        self.scenario.upheavals.clocks_step
            && self.scenario.volume > 0
            && fault_free < counts_ms + FAULT_FREE_LIMIT_MS
    }

    /// Whether the migration is done. The old group need not pay any more, but no coins may stay behind, and the
    /// successor must pay what is left.
    fn is_moved(&mut self, fault_free: u64) -> bool {
        let (has_moved, waits) = (self.has_moved(), self.successors_wait());
        let is_over = has_moved && waits.is_none();
        if fault_free > FAULT_FREE_LIMIT_MS && !has_moved {
            self.tell_how_all_stand(&[]);
            self.checks.fail(format!("{} stay behind when the group moves", self.left_behind()));
        }
        if let Some(waits) = waits.filter(|_| fault_free > SUCCESSORS_LIMIT_MS) {
            self.checks.fail(waits);
        }
        is_over && fault_free > 2_000
    }

    fn tell_how_all_stand(&mut self, open: &[(MemberIndex, Box<SessionView>)]) {
        let events: BTreeSet<EventKey> = open.iter().map(|(_, view)| view.event).collect();
        let views = self.signers.iter().flat_map(|(member, signer)| {
            events.iter().filter_map(|event| Some((*member, signer.coordinator.as_ref()?.session(event)?)))
        });
        for (
            member,
            SessionView {
                event, state, denial, blocked, shortage, told_otherwise, approvals, refusals, ..
            },
        ) in Vec::from_iter(views)
        {
            let denial = denial.as_ref().map(|denial| denial.code);
            self.tell(name(member), |_| {
                format!(
                    "has event {event} {state:?}, denied {denial:?}, blocked {blocked:?}, short of {shortage:?}, \
                     told otherwise {told_otherwise:?}, approved by {approvals:?}, refused by {refusals:?}"
                )
            });
        }
        for member in self.members() {
            let Some(view) = self.signers[&member].coordinator.as_ref().map(Coordinator::view) else {
                continue;
            };
            self.tell(name(member), |_| {
                format!(
                    "is in view {}, sees {} coins and the members {:?}, serves {:?}, in quarantine: {:?}",
                    view.view,
                    view.coins,
                    Vec::from_iter(view.members.iter().map(|it| (it.up, it.trouble))),
                    view.tags,
                    view.quarantine
                )
            });
        }
    }

    /// Whether the open events wait for room in the volume. Two events that different signers approved first may leave
    /// no room for each other, until a void frees one. A bridge's message gets that only by a cancel.
    fn waits_for_volume(&self, open: &[(MemberIndex, Box<SessionView>)]) -> bool {
        let held = open.iter().filter(|(_, view)| view.state == SessionState::Held);
        let held: BTreeSet<EventKey> = held.map(|(_, view)| view.event).collect();
        let is_endless = |event: &EventKey| {
            let is_of_bridge = self.model.told(event).is_some_and(|told| told.origin != Origin::Client);
            self.scenario.deadline_seconds == NO_DEADLINE || is_of_bridge
        };
        self.scenario.volume > 0
            && open.iter().all(|(_, view)| held.contains(&view.event) && is_endless(&view.event))
    }
}
