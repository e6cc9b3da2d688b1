//! Keeps the state of a move: from the predecessor to this group, and from this group to its successor.

use igra_group::GroupId;

use super::Readiness;
use crate::prelude::*;

impl Readiness {
    /// If an administrator released this signer from waiting for the predecessor: the end of the unread history.
    pub(crate) fn released_through(&self) -> Option<u64> {
        let released = self.succession.filter(|succession| succession.claim.is_some())?;
        // `u64::MAX` means that the end is unknown.
        Some(released.unseen.filter(|unseen| *unseen < u64::MAX).unwrap_or(0))
    }

    /// Whether an administrator ended the wait for the predecessor, and this signer still lacks some of its history.
    pub(crate) fn lacks_predecessors_history(&self) -> bool {
        self.succession.is_some_and(|succession| succession.claim.is_some() && !succession.is_whole())
    }

    /// The DAA score up to which the predecessor's payment history is missing, because neither the node nor an import
    /// supplied it. An administrator's release ends the wait, but the history is still missing.
    pub(crate) fn unseen_history(&self) -> Result<(Succession, u64), Ignored> {
        let unknown = self.succession.filter(|succession| !succession.is_whole());
        let unseen = unknown.and_then(|succession| Some((succession, succession.unseen?)));
        unseen.ok_or(Ignored::NothingToClear)
    }

    /// Restores the move's state. A database that is not new and never followed this predecessor lacks its history.
    pub(super) fn inherit(
        &mut self,
        from: GroupId,
        recorded: Option<Succession>,
        is_new: bool,
        out: &mut Out,
    ) {
        let unseen = (!is_new).then_some(u64::MAX);
        let recorded = recorded.filter(|succession| succession.from == from);
        self.succession =
            recorded.or(Some(Succession { from, unseen, known: None, begun: None, claim: None }));
        out.write_all(self.succession.iter().map(Row::succession));
    }

    /// Records that this member's node cannot show the predecessor's payments up to this DAA score.
    pub(crate) fn note_unseen(&mut self, through: u64, out: &mut Out) {
        if self.succession.is_some_and(|succession| succession.unseen < Some(through)) {
            self.change_succession(out, |succession| succession.unseen = Some(through));
        }
    }

    /// Records up to which DAA score the predecessor's history was imported, and the administrator's remaining claim.
    pub(crate) fn note_known(&mut self, known: Option<u64>, claim: Option<ReleaseClaim>, out: &mut Out) {
        self.change_succession(out, |succession| (succession.known, succession.claim) = (known, claim));
    }

    pub(crate) fn set_lacks_only_history(&mut self, is_so: bool) {
        self.lacks_only_history = is_so;
    }

    /// Stops waiting for the predecessor.
    pub(crate) fn begin(&mut self, claim: Option<ReleaseClaim>, now: UnixSeconds, out: &mut Out) {
        self.change_succession(out, |succession| (succession.begun, succession.claim) = (Some(now), claim));
    }

    fn change_succession(&mut self, out: &mut Out, change: impl FnOnce(&mut Succession)) {
        if let Some(succession) = &mut self.succession {
            change(succession);
            out.write(Row::succession(succession));
        }
    }

    pub(crate) fn confirm_successor(&mut self, successor: &Script, out: &mut Out) -> Result<(), Ignored> {
        if self.confirmed_successor.replace(successor.clone()).as_ref() == Some(successor) {
            return Err(Ignored::Duplicate);
        }
        out.write(Row::successor(successor));
        Ok(())
    }

    /// Drops the confirmed successor address if the policy no longer names it. If a later policy names it again, the
    /// administrator has to confirm it again. Otherwise a confirmation could not be withdrawn.
    pub(crate) fn check_successor(&mut self, proposed: Option<&Script>, out: &mut Out) {
        let forgotten = self.confirmed_successor.take_if(|confirmed| Some(&*confirmed) != proposed);
        out.write_all(forgotten.map(|_| Row::forget_successor()));
    }

    /// Whether this member pays nothing from this group, because its funds are moving or may still move to a successor.
    pub(crate) fn has_moved(&self) -> bool {
        self.past.moved || self.is_migrating
    }

    pub(crate) fn set_migrating(&mut self, is_so: bool) {
        self.is_migrating = is_so;
    }

    /// Ends this member's payments from this group for good, because the chain has accepted a move to the successor.
    pub(crate) fn end_payments(&mut self, out: &mut Out) {
        if !std::mem::replace(&mut self.past.moved, true) {
            out.write(Row::past(&self.past));
            out.note(Note::PaymentsEnded);
        }
    }
}
