//! Reverts all volumes in place to a snapshot from before the first stop, once every stop has its mark on the chain.

use igra_core::rules::Rules;
use igra_group::MemberIndex;

use crate::{
    fault::Fault,
    keys::DEPTHS,
    miners::BLOCK_MS,
    world::{ScheduledEvent, World},
};

/// By then no reorganisation removes a mark, and every Kaspa node shows it.
const SETTLES_MS: u64 = 2 * DEPTHS.final_ * BLOCK_MS;
/// No run waits longer for the revert, because a group need not be able to make its marks.
const LONGEST_MS: u64 = 60_000;
/// Reverted members that notice nothing have paid by then.
const WATCHED_MS: u64 = 10_000;

/// The snapshot of all volumes.
#[derive(Default)]
pub(crate) struct Snapshots {
    /// How many durable batches each disk had. Empty once the volumes are reverted.
    kept: Vec<(MemberIndex, usize)>,
    is_taken: bool,
    /// Since when there has been a binding stop, and none without a mark.
    marked_since: Option<u64>,
    watched_until: u64,
}

impl Snapshots {
    /// Whether the run must go on for the revert, or for what the members do after it.
    pub(crate) fn are_due(&self, now: u64, fault_free_ms: u64) -> bool {
        !self.kept.is_empty() && fault_free_ms < LONGEST_MS || now < self.watched_until
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn take_snapshots(&mut self) {
        if self.scenario.upheavals.reverts_all && !std::mem::replace(&mut self.snapshots.is_taken, true) {
            self.snapshots.kept =
                self.signers.iter().map(|(member, it)| (*member, it.disk.copies())).collect();
        }
    }

    pub(crate) fn revert_if_marked(&mut self) {
        if self.snapshots.kept.is_empty() {
            return;
        }
        let mut views = self.signers.values().map(|signer| signer.coordinator.as_ref().map(|it| it.view()));
        let is_marked = views.all(|view| view.is_some_and(|view| !view.has_unmarked_stop));
        let is_ready = is_marked && !self.checks.stopped.binding().is_empty();
        self.snapshots.marked_since = self.snapshots.marked_since.or(Some(self.time)).filter(|_| is_ready);
        if self.snapshots.marked_since.is_none_or(|since| self.time < since + SETTLES_MS) {
            return;
        }
        self.tell("world", |_| "all volumes are reverted in place".to_owned());
        for (member, kept) in std::mem::take(&mut self.snapshots.kept) {
            self.hit(Fault::AllReverted, member);
            self.stop(member);
            let has_mark = self.checks.stopped.holds_any(member);
            self.revert_disk(member, kept);
            // Each quorum has a member with a mark, and that member approves no payment before its sweep.
            if !has_mark {
                self.checks.promised.excuse(member, &self.signers[&member].disk);
            }
            self.soon(self.scenario.restart_ms, ScheduledEvent::Restart(member));
        }
        self.snapshots.watched_until = self.time + self.scenario.restart_ms + WATCHED_MS;
        self.repeat_requests(self.time + self.scenario.restart_ms + 1);
    }

    /// Leaves the disk with its first `kept` batches, and without any sign of that.
    pub(crate) fn revert_disk(&mut self, member: MemberIndex, kept: usize) {
        let disk = &mut self.signer(member).disk;
        disk.go_back(disk.copies() - kept);
        self.checks.promised.went_back(member, &self.signers[&member].disk);
        self.checks.went_back.insert(member);
        self.checks.stopped.went_back(member);
    }
}
