//! Checks the date of this member's key against the group's first payment.
//!
//! A member does not read the chain from before that date, because the group cannot be older than one of its keys. But
//! if the date is too late, the other members may have paid there. So each member tells when the group first paid.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;

use super::{Gap, Known};
use crate::{Alarm, Coordinator, Row, Step, To, messages::Message, rules::Rules};

/// How many tombstones are in memory while a store is searched for its first payment.
const PAGE: usize = 5_000;

/// What depends on the date of this member's key, and what speaks against it.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct KeyDate {
    /// The DAA score up to which only the key's date says that the group paid nothing.
    unread: Option<u64>,
    /// The DAA score of the group's first transaction with an event, as far as this member knows.
    first_paid: Option<u64>,
    /// The members who have said that the group paid in the unread part. They may be gone after the next restart.
    contradicted_by: BTreeSet<MemberIndex>,
}

impl<R: Rules> Coordinator<R> {
    /// Takes the key's word that the group did not exist up to this DAA score.
    pub(super) fn rely_on_date(&mut self, unread: u64, step: &mut Step) {
        self.key_date.unread = Some(unread);
        step.writes.push(Row::key_date(&self.key_date));
        self.check_date(step);
    }

    pub(crate) fn note_paid_at(&mut self, daa_score: u64, step: &mut Step) {
        if self.key_date.first_paid.is_none_or(|first| daa_score < first) {
            self.key_date.first_paid = Some(daa_score);
            step.writes.push(Row::key_date(&self.key_date));
            self.tell_first_paid(To::All, step);
        }
    }

    /// Whether an end at this DAA score dates the group. The ends of a predecessor are older than the group, and look
    /// like its own. An end that is only disputed has the score 0.
    pub(crate) fn dates_the_group(&self, daa_score: u64) -> bool {
        daa_score > 0 && self.group.predecessor().is_none()
    }

    /// Finds the first payment in a store whose release did not record it.
    pub(crate) fn recall_first_paid(&mut self, step: &mut Step) {
        if self.key_date.first_paid.is_some() || self.group.predecessor().is_some() {
            return;
        }
        let pages = std::iter::successors(Some(self.tombstones_after(None, PAGE)), |page| {
            page.last().map(|(event, _)| self.tombstones_after(Some(*event), PAGE))
        });
        let scores = pages.flatten().map(|(_, tombstone)| tombstone.daa_score);
        self.key_date.first_paid = scores.filter(|score| self.dates_the_group(*score)).min();
        step.writes.extend(self.key_date.first_paid.map(|_| Row::key_date(&self.key_date)));
    }

    pub(crate) fn tell_first_paid(&mut self, to: To, step: &mut Step) {
        if let Some(daa_score) = self.key_date.first_paid {
            self.send(to, &Message::FirstPaid(daa_score), step);
        }
    }

    pub(crate) fn on_first_paid(&mut self, from: MemberIndex, daa_score: u64, step: &mut Step) {
        // A member that has lost its store names a later payment.
        let said = self.peers.entry(from).or_default().first_paid.get_or_insert(daa_score);
        *said = daa_score.min(*said);
        self.check_date(step);
    }

    /// The end of the unread part, if f + 1 members say that the group paid in it. This member then does not claim to
    /// know the whole history.
    pub(crate) fn doubted_date(&self) -> Option<u64> {
        self.key_date.unread.filter(|_| self.key_date.contradicted_by.len() >= self.believed_from())
    }

    /// Turns the unread part into a gap, if the date is doubted.
    pub(crate) fn drop_doubted_date(&mut self, step: &mut Step) {
        let Some(to) = self.doubted_date() else { return };
        self.key_date.unread = None;
        self.gaps.add(Gap { from: 0, to, known: Known::Not });
        self.histories.clear();
        step.writes.extend([Row::key_date(&self.key_date), Row::gaps(&self.gaps)]);
    }

    fn check_date(&mut self, step: &mut Step) {
        let Some(unread) = self.key_date.unread else { return };
        let before = self.key_date.contradicted_by.len();
        let earlier =
            self.peers.iter().filter(|(_, peer)| peer.first_paid.is_some_and(|paid| paid <= unread));
        self.key_date.contradicted_by.extend(earlier.map(|(member, _)| *member));
        let members = Vec::from_iter(self.key_date.contradicted_by.iter().copied());
        // Inside a gap f + 1 members are believed, so it takes a quorum to open one at a member that has lost nothing.
        let opens_a_gap =
            members.len() >= usize::from(self.group.quorum().get()) || self.quarantine.is_some();
        if members.len() > before {
            step.writes.push(Row::key_date(&self.key_date));
            if self.doubted_date().is_some() {
                self.raise(Alarm::KeyDateTooLate { members, unread }, step);
            }
        }
        if opens_a_gap {
            self.drop_doubted_date(step);
        }
    }
}
