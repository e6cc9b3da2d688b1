//! Says how far the books go, and where they have gaps.

use std::collections::VecDeque;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::Sompi;
use igra_tx::TransactionId;

use super::{Moment, Place};

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct State {
    /// The last entry of the audit log that was read.
    pub entry: u64,
    /// Everything up to this block is booked.
    pub through: Moment,
    /// The sum of all changes.
    pub sum: i128,
    /// The balance less that sum, since the last gap. None until the node's coins have shown it.
    pub offset: Option<i128>,
    /// When the books last agreed with the node's coins.
    pub checked: Moment,
    /// The oldest one comes first.
    pub gaps: Vec<Gap>,
    /// The last deposits, also those that are not final, each with the time of its entry. The newest one comes first.
    pub deposits: VecDeque<(TransactionId, u64)>,
}

/// Transactions after `from` and up to `to` may be missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Gap {
    pub from: Moment,
    pub to: Moment,
    offset_before: Option<i128>,
}

/// A wallet is empty at first. If it was not, the first comparison with the node shows that.
impl Default for State {
    fn default() -> Self {
        let (through, checked) = (Moment::default(), Moment::default());
        Self {
            entry: 0,
            through,
            sum: 0,
            offset: Some(0),
            checked,
            gaps: Vec::new(),
            deposits: VecDeque::new(),
        }
    }
}

impl State {
    /// Records that the books cannot be trusted from the last comparison up to their present end.
    pub(super) fn note_gap(&mut self) {
        let (from, to, offset_before) = (self.checked, self.through, self.offset.take());
        match self.gaps.last_mut().filter(|last| last.to.daa_score >= from.daa_score) {
            Some(last) => last.to = to,
            None => self.gaps.push(Gap { from, to, offset_before }),
        }
    }

    /// The DAA score after the end of the feed.
    pub(super) fn first_unchecked(&self) -> u64 {
        self.checked.daa_score.saturating_add(1)
    }

    /// The gaps that have a part after one place and up to another.
    pub(super) fn gaps_between(&self, after: Place, end: Place) -> impl Iterator<Item = Gap> {
        self.gaps.iter().copied().filter(move |gap| after < gap.to.place() && gap.from.place() < end)
    }

    /// The balance at a place that has this sum of changes. None within a gap.
    pub(super) fn balance(&self, place: Place, sum: i128) -> Option<Sompi> {
        let offset = match self.gaps.iter().find(|gap| place < gap.to.place()) {
            Some(gap) => gap.offset_before.filter(|_| place <= gap.from.place()),
            None => self.offset,
        };
        u64::try_from(sum + offset?).ok().map(Sompi)
    }
}
