//! Checks the date of this member's key against the group's first payment.
//!
//! A member does not read the chain from before that date, because the group cannot be older than one of its keys. But
//! if the date is too late, the other members may have paid there. So each member tells when the group first paid.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Finds the first payment in a store whose release did not record it.
    pub(crate) fn recall_first_paid(&mut self) {
        if self.gaps.key_date.first_paid.is_some() || self.setup.group.predecessor().is_some() {
            return;
        }
        let scores =
            self.archive.all_after(Family::Tombstone, None).map(|(_, ended): (_, Tombstone)| ended.daa_score);
        if let Some(first) = scores.filter(|score| self.facts().dates_the_group(*score)).min() {
            self.gaps.keep_first_paid(first, &mut self.out);
        }
    }

    pub(crate) fn on_first_paid(&mut self, from: MemberIndex, daa_score: u64) {
        self.peers.note_first_paid(from, daa_score);
        self.check_date();
    }

    /// Turns the unread part into a gap, if the date is doubted.
    pub(crate) fn drop_doubted_date(&mut self) {
        if self.facts().doubted_date().is_some() {
            self.drop_date_after(0);
        }
    }

    /// Makes a gap of the unread part, if the group paid at this DAA score within it.
    pub(crate) fn drop_date_after(&mut self, paid: u64) {
        if let Some(to) = self.gaps.key_date.unread.filter(|unread| paid <= *unread) {
            self.gaps.set_unread(None, &mut self.out);
            self.gaps.add(0, to, &mut self.out);
        }
    }

    pub(crate) fn check_date(&mut self) {
        let Some(unread) = self.gaps.key_date.unread else { return };
        let earlier =
            self.peers.known.iter().filter(|(_, peer)| peer.first_paid.is_some_and(|paid| paid <= unread));
        let is_news = self.gaps.contradict_date(earlier.map(|(member, _)| *member), &mut self.out);
        let members = Vec::from_iter(self.gaps.key_date.contradicted_by.iter().copied());
        // Inside a gap f + 1 members are believed, so it takes a quorum to open one at a member that has lost nothing.
        let opens_a_gap = members.len() >= self.setup.quorum() || self.readiness.quarantine.is_some();
        if is_news && self.facts().doubted_date().is_some() {
            self.raise(Alarm::KeyDateTooLate { members, unread });
        }
        if opens_a_gap {
            self.drop_doubted_date();
        }
    }
}
