//! Records the parts of the chain that this member's node did not show, by DAA score.

pub(crate) mod coins;
pub(crate) mod key_date;
pub(crate) mod unpaid;

use borsh::{BorshDeserialize, BorshSerialize};

use crate::{ChainUpdate, Coordinator, Row, Step, rules::Rules};

// Maximum number of gaps. Beyond it, the two oldest ones are joined.
const MAX_GAPS: usize = 16;

/// A part of the chain that this member's node did not show at final depth. Both ends may belong to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Gap {
    pub from: u64,
    pub to: u64,
    pub known: Known,
}

/// Whether others have told what became final in a gap. Until version 5 a record said only whether the gap was closed,
/// with the same bytes as the first two variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub(crate) enum Known {
    /// Not yet: the gap is open.
    Not,
    /// An administrator decided that the signer goes on without it.
    OnWord,
    /// Others have told all of it.
    Told,
}

/// All gaps in the order of the chain. They neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Gaps(pub Vec<Gap>);

impl Gaps {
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
        self.0.iter().find(|gap| gap.known == Known::Not).copied()
    }

    /// The first gap of which others have not told everything.
    pub(crate) fn first_untold(&self) -> Option<Gap> {
        self.0.iter().find(|gap| gap.known < Known::Told).copied()
    }

    /// Closes the gaps within an interval, because all events that ended there are known.
    pub(crate) fn close(&mut self, from: u64, to: u64) {
        let within = |gap: &&mut Gap| from <= gap.from && gap.to <= to;
        self.0.iter_mut().filter(within).for_each(|gap| gap.known = Known::Told);
    }

    /// Closes all open gaps on an administrator's word.
    pub(crate) fn close_on_word(&mut self) {
        self.0.iter_mut().for_each(|gap| gap.known = gap.known.max(Known::OnWord));
    }

    /// The end of the last gap of which others have not told everything.
    pub(crate) fn untold(&self) -> Option<u64> {
        self.0.iter().filter(|gap| gap.known < Known::Told).map(|gap| gap.to).max()
    }

    /// The end of the last gap.
    pub(crate) fn end(&self) -> Option<u64> {
        self.0.last().map(|gap| gap.to)
    }

    /// The state of the gap of which the least is known.
    pub(crate) fn known(&self) -> Known {
        self.0.iter().map(|gap| gap.known).min().unwrap_or(Known::Told)
    }

    /// Whether a DAA score lies in a gap, open or closed.
    pub(crate) fn contains(&self, daa_score: u64) -> bool {
        self.touch(daa_score, daa_score)
    }

    /// Whether a gap, open or closed, overlaps with an interval. Both ends of the interval are included.
    pub(crate) fn touch(&self, from: u64, to: u64) -> bool {
        self.0.iter().any(|gap| gap.from <= to && from <= gap.to)
    }
}

impl Gap {
    fn with(&self, later: &Self) -> Self {
        Self { from: self.from, to: self.to.max(later.to), known: self.known.min(later.known) }
    }
}

impl<R: Rules> Coordinator<R> {
    /// Records a gap if the node's answers do not connect. The part that it showed before counts only up to final
    /// depth, because later blocks may have been undone unseen.
    pub(crate) fn note_gap(&mut self, update: &ChainUpdate, step: &mut Step) {
        let (from, to) = (self.final_point(), update.cursor_daa);
        if update.gapless || to <= from {
            return;
        }
        self.note_lost_history(to, step);
        // The missing part is older than this member's key, so the group did not exist then.
        if update.since_birthday {
            return self.rely_on_date(to, step);
        }
        self.gaps.add(Gap { from, to, known: Known::Not });
        self.chain.after_gap = true;
        step.writes.push(Row::gaps(&self.gaps));
        self.histories.clear();
        self.doubt_coins(from, step);
    }

    /// The DAA score up to which this signer has followed the chain at final depth, and knows everything that ended.
    pub(crate) fn final_point(&self) -> u64 {
        let deep = self.chain.followed.saturating_sub(self.group.depths().final_);
        // If many transactions became final at once, the next steps end the last ones.
        self.chain.open.first().map_or(deep, |(daa_score, _)| deep.min(daa_score.saturating_sub(1)))
    }

    /// Whether this member's node has shown a whole interval at final depth. Both ends are included.
    pub(crate) fn has_followed(&self, from: u64, to: u64) -> bool {
        to <= self.final_point() && !self.gaps.touch(from, to)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gaps(intervals: &[(u64, u64, bool)]) -> Gaps {
        let mut gaps = Gaps::default();
        for (from, to, closed) in intervals {
            let known = if *closed { Known::Told } else { Known::Not };
            gaps.add(Gap { from: *from, to: *to, known });
        }
        gaps
    }

    #[test]
    fn gaps_that_meet_are_joined_and_open_if_one_of_them_was() {
        assert_eq!(gaps(&[(50, 60, true), (10, 20, true), (15, 55, false)]), gaps(&[(10, 60, false)]));
        assert_eq!(
            gaps(&[(10, 20, true), (30, 40, false)]).open(),
            Some(Gap { from: 30, to: 40, known: Known::Not })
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
        assert!(gaps.touch(0, 10) && gaps.touch(15, 16) && !gaps.touch(21, 29) && !gaps.touch(41, 90));
    }
}
