//! The records of gaps: the parts of the chain that the Kaspa node pruned before this member read them, by DAA score.

use std::collections::{BTreeMap, BTreeSet};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;
use igra_tx::EventKey;

use crate::{
    messages::FinalClaim,
    values::{SourceName, VerifiedEvent},
};

// Maximum number of gaps. Beyond it, the two oldest ones are joined.
const MAX_GAPS: usize = 16;
/// A wildcard: an id that ends with it matches all ids with that prefix.
pub(crate) const ANY: &str = "*";

/// The row `KEY_DATE`: the end of the unread chain, an unused score, and the members that have contradicted the date.
pub(super) type StoredKeyDate = (Option<u64>, Option<u64>, BTreeSet<MemberIndex>);
/// The row `GAP_HOLD`: the start of the gap, and an unused flag.
pub(super) type StoredGapHold = Option<(u64, bool)>;

/// A range of DAA scores, both ends included, that this member's node did not show at final depth.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Gap {
    pub from: u64,
    pub to: u64,
    pub state: GapState,
}

/// Whether the payment history of a gap is known. Until version 5 a record said only whether the gap was closed, with
/// the same bytes as the first two variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub(crate) enum GapState {
    /// The history is missing: the gap is open.
    Open,
    /// An administrator decided that the signer continues without the history.
    ClosedByAdmin,
    /// Peers or a history file have supplied the whole history.
    Filled,
}

/// All gaps in the order of the chain. They neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct GapList(pub Vec<Gap>);

/// The record that this signer continues without its payment history. An administrator released it, or it has a new
/// database, an empty wallet, and a key that is older than its Kaspa node's pruning window.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct LostHistory {
    /// The gaps that begin up to this DAA score are lost.
    pub through: u64,
    /// The ids that an administrator has declared unpaid. An id without a source counts for every source.
    pub unpaid: BTreeSet<(Option<SourceName>, String)>,
}

/// A member's claim that a final transaction concerns an event, with the signed message that proves it to others.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Statement {
    pub claim: FinalClaim,
    pub envelope: Vec<u8>,
}

/// The last statement of each member about each open event.
pub(crate) type Statements = BTreeMap<(EventKey, MemberIndex), Statement>;

impl Gap {
    fn with(&self, later: &Self) -> Self {
        Self { from: self.from, to: self.to.max(later.to), state: self.state.min(later.state) }
    }
}

impl GapList {
    pub(crate) fn add(&mut self, gap: Gap) {
        self.0.push(gap);
        self.0.sort_by_key(|gap| (gap.from, gap.to));
        let mut apart: Vec<Gap> = Vec::new();
        for gap in std::mem::take(&mut self.0) {
            match apart.last_mut().filter(|last| gap.from <= last.to) {
                Some(last) => *last = last.with(&gap),
                None => apart.push(gap),
            }
        }
        if apart.len() > MAX_GAPS {
            let second = apart.remove(1);
            apart[0] = apart[0].with(&second);
        }
        self.0 = apart;
    }

    /// The first open gap.
    pub(crate) fn open(&self) -> Option<Gap> {
        self.0.iter().find(|gap| gap.state == GapState::Open).copied()
    }

    /// The first gap whose payment history is missing, even if an administrator has closed it.
    pub(crate) fn first_missing(&self) -> Option<Gap> {
        self.0.iter().find(|gap| gap.state < GapState::Filled).copied()
    }

    /// Closes the gaps within an interval, because all events that ended there are known.
    pub(crate) fn close(&mut self, from: u64, to: u64) {
        let within = |gap: &&mut Gap| from <= gap.from && gap.to <= to;
        self.0.iter_mut().filter(within).for_each(|gap| gap.state = GapState::Filled);
    }

    /// Closes all open gaps by an admin command, without their payment history.
    pub(crate) fn close_by_admin(&mut self) {
        self.0.iter_mut().for_each(|gap| gap.state = gap.state.max(GapState::ClosedByAdmin));
    }

    /// The end of the last gap whose payment history is missing.
    pub(crate) fn missing_through(&self) -> Option<u64> {
        self.0.iter().filter(|gap| gap.state < GapState::Filled).map(|gap| gap.to).max()
    }

    /// The end of the last gap.
    pub(crate) fn end(&self) -> Option<u64> {
        self.0.last().map(|gap| gap.to)
    }

    /// The state of the gap of which the least is known.
    pub(crate) fn state(&self) -> GapState {
        self.0.iter().map(|gap| gap.state).min().unwrap_or(GapState::Filled)
    }

    /// Whether a DAA score lies in a gap, open or closed.
    pub(crate) fn contains(&self, daa_score: u64) -> bool {
        self.touching(daa_score, daa_score).next().is_some()
    }

    /// The gaps, open or closed, that overlap with an interval. Both ends of the interval are included.
    pub(crate) fn touching(&self, from: u64, to: u64) -> impl Iterator<Item = &Gap> {
        self.0.iter().filter(move |gap| gap.from <= to && from <= gap.to)
    }
}

impl LostHistory {
    pub(crate) fn is_unpaid(&self, event: &VerifiedEvent) -> bool {
        let id = event.evidence.request_id().unwrap_or_default();
        let beginnings = (0..=id.len()).filter_map(|end| id.get(..end)).map(|start| [start, ANY].concat());
        let mut names = beginnings.chain([id.clone(), event.payment.event.to_string()]);
        names.any(|name| self.names(Some(&event.source), name.clone()) || self.names(None, name))
    }

    pub(crate) fn names(&self, source: Option<&SourceName>, id: String) -> bool {
        self.unpaid.contains(&(source.cloned(), id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gaps(intervals: &[(u64, u64, bool)]) -> GapList {
        let mut gaps = GapList::default();
        for (from, to, closed) in intervals {
            let state = if *closed { GapState::Filled } else { GapState::Open };
            gaps.add(Gap { from: *from, to: *to, state });
        }
        gaps
    }

    #[test]
    fn gaps_that_meet_are_joined_and_open_if_one_of_them_was() {
        assert_eq!(gaps(&[(50, 60, true), (10, 20, true), (15, 55, false)]), gaps(&[(10, 60, false)]));
        assert_eq!(
            gaps(&[(10, 20, true), (30, 40, false)]).open(),
            Some(Gap { from: 30, to: 40, state: GapState::Open })
        );
    }

    #[test]
    fn the_number_of_gaps_is_bounded_and_none_is_lost() {
        let many: Vec<(u64, u64, bool)> = (0..100).map(|at| (at * 10, at * 10 + 5, at != 3)).collect();
        let gaps = gaps(&many);
        assert_eq!(gaps.0.len(), MAX_GAPS);
        assert!(many.iter().all(|(from, to, _)| gaps.contains(*from) && gaps.contains(*to)));
        assert!(gaps.open().is_some_and(|gap| gap.from <= 30 && gap.to >= 35));
    }

    #[test]
    fn a_score_between_two_gaps_is_in_neither() {
        let gaps = gaps(&[(10, 20, false), (30, 40, true)]);
        assert_eq!(
            [9, 10, 20, 21, 35, 41].map(|daa| gaps.contains(daa)),
            [false, true, true, false, true, false]
        );
        let touched =
            [(0, 10), (15, 16), (21, 29), (41, 90)].map(|(from, to)| gaps.touching(from, to).count());
        assert_eq!(touched, [1, 1, 0, 0]);
    }
}
