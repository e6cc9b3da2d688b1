//! Checks the date of this member's key against the group's first payment.
//!
//! A member does not read the chain from before that date, because the group cannot be older than one of its keys. But
//! if the date is too late, the other members may have paid there. So each member tells when the group first paid.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;

use super::{Gap, Known};
use crate::{Coordinator, Row, Step, To, messages::Message, rules::Rules};

/// Where the group's history begins, as far as this member has seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Beginning {
    /// The DAA score up to which only the key's date says that the group paid nothing.
    unread: Option<u64>,
    /// The DAA score of the first transaction with an event that this member's node showed.
    first_paid: Option<u64>,
}

impl<R: Rules> Coordinator<R> {
    /// Takes the key's word that the group did not exist up to this DAA score.
    pub(super) fn rely_on_date(&mut self, unread: u64, step: &mut Step) {
        self.beginning.unread = Some(unread);
        step.writes.push(Row::beginning(&self.beginning));
        self.check_date(step);
    }

    pub(crate) fn note_paid_at(&mut self, daa_score: u64, step: &mut Step) {
        if self.beginning.first_paid.is_none() {
            self.beginning.first_paid = Some(daa_score);
            step.writes.push(Row::beginning(&self.beginning));
            self.tell_first_paid(To::All, step);
        }
    }

    pub(crate) fn tell_first_paid(&mut self, to: To, step: &mut Step) {
        if let Some(daa_score) = self.beginning.first_paid {
            self.send(to, &Message::FirstPaid(daa_score), step);
        }
    }

    pub(crate) fn on_first_paid(&mut self, from: MemberIndex, daa_score: u64, step: &mut Step) {
        // A member that has lost its store names a later payment.
        let said = self.peers.entry(from).or_default().first_paid.get_or_insert(daa_score);
        *said = daa_score.min(*said);
        self.check_date(step);
    }

    /// The end of the unread part, if enough members say that the group paid in it. This member then does not claim to
    /// know the whole history.
    pub(crate) fn doubted_date(&self) -> Option<u64> {
        self.beginning.unread.filter(|_| self.witnesses_against_date() >= self.believed_from())
    }

    /// Turns the unread part into a gap.
    pub(crate) fn drop_date(&mut self, step: &mut Step) {
        let Some(to) = self.beginning.unread.take() else { return };
        self.gaps.add(Gap { from: 0, to, known: Known::Not });
        self.histories.clear();
        step.writes.extend([Row::beginning(&self.beginning), Row::gaps(&self.gaps)]);
    }

    /// Within a gap few members are believed, so it takes a quorum to open one. A payment without this member had a
    /// quorum of the others.
    fn check_date(&mut self, step: &mut Step) {
        if self.witnesses_against_date() >= usize::from(self.group.quorum().get()) {
            self.drop_date(step);
        }
    }

    fn witnesses_against_date(&self) -> usize {
        let first_paid = self.peers.values().filter_map(|peer| peer.first_paid);
        first_paid.filter(|paid| Some(*paid) <= self.beginning.unread).count()
    }
}
