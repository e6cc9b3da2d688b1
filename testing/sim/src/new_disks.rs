//! Replaces the disks of a quorum one after the other, as a cautious administrator would.

use igra_core::{Missing, rules::Rules};
use igra_group::MemberIndex;
use rand::{Rng, seq::SliceRandom};

use crate::{fault::Fault, world::World};

/// A member may not have noticed the loss of its disk before this time has passed.
const LEAST_PAUSE_MS: u64 = 15_000;
const PATIENCE_MS: u64 = 30_000;
/// No run waits longer for the last disk, because a quarantine need not end while members lie.
const LONGEST_MS: u64 = 150_000;

/// The progress of the replacement.
#[derive(Default)]
pub(crate) struct NewDisks {
    /// The members whose disks are still to be replaced, the next one last.
    left: Vec<MemberIndex>,
    /// The member that got its disk last.
    newest: Option<MemberIndex>,
    not_before: u64,
}

impl NewDisks {
    pub(crate) fn is_newest(&self, member: MemberIndex) -> bool {
        self.newest == Some(member)
    }

    /// Whether the run must go on for them, so long after the faults have stopped.
    pub(crate) fn are_due(&self, fault_free_ms: u64) -> bool {
        (self.newest.is_some() || !self.left.is_empty()) && fault_free_ms < LONGEST_MS
    }

    /// Begins at once, because the loss of a disk is most dangerous right after a stop.
    pub(crate) fn hurry(&mut self) {
        if self.newest.is_none() {
            self.not_before = 0;
        }
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn plan_new_disks(&mut self) {
        if self.scenario.upheavals.disks_in_turn {
            let mut left = self.honest();
            left.shuffle(&mut self.rng);
            left.truncate(self.scenario.shape.quorum.into());
            let not_before = self.scenario.chaos_ms + self.rng.gen_range(0..10_000);
            self.new_disks = NewDisks { left, newest: None, not_before };
        }
    }

    /// Replaces the next disk, once the member with the last one has left quarantine.
    pub(crate) fn replace_next_disk(&mut self) {
        if self.time < self.new_disks.not_before || !self.new_disks.newest.is_none_or(|it| self.is_back(it)) {
            return;
        }
        (self.new_disks.newest, self.new_disks.not_before) =
            (self.new_disks.left.pop(), self.time + LEAST_PAUSE_MS);
        if let Some(member) = self.new_disks.newest {
            self.hit(Fault::DisksInTurn, member);
            let fault = if self.rng.gen_bool(0.7) { Fault::Emptied } else { Fault::RestoredOld };
            self.goes_back(member, fault);
        }
    }

    /// Whether a member has left quarantine. Liars can keep it from getting its history, and then its administrator
    /// brings a file.
    fn is_back(&mut self, member: MemberIndex) -> bool {
        let Some(coordinator) = &self.signers[&member].coordinator else { return false };
        let Some(quarantine) = coordinator.view().quarantine else { return true };
        let is_late = self.liars.count() > 0 && self.time > self.new_disks.not_before + PATIENCE_MS;
        if is_late && quarantine.missing.contains(&Missing::History) {
            self.give_history(member);
        }
        false
    }
}
