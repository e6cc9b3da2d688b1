//! The parts of the chain that this member's node did not show, and what others say about them.

pub(crate) mod histories;

use std::mem::take;

use self::histories::Histories;
use crate::prelude::*;

// Maximum number of ids that administrators may name after one release.
const MAX_IDS: usize = 10_000;
// Number of rounds without an answer about a new gap, after which this signer enters quarantine.
const UNANSWERED_ROUNDS: u32 = 5;

/// The gaps, and everything that helps to close them.
#[readonly::make]
#[derive(Default)]
pub(crate) struct Gaps {
    #[readonly]
    pub list: GapList,
    /// Set once an administrator has released this signer without its history.
    #[readonly]
    pub lost: Option<LostHistory>,
    /// The DAA score up to which only the key's date says that the group paid nothing, until other members confirm it.
    #[readonly]
    pub unread: Option<u64>,
    #[readonly]
    pub statements: Statements,
    gap_hold: GapHold,
    /// For how many rounds the others were asked in vain about the doubted gap.
    unanswered: u32,
    /// The answers of other members about the events that ended in the first open gap.
    pub histories: Histories,
    /// The wallet has not been searched for outputs of known proposals since the last gap or start.
    #[readonly]
    pub is_unsearched: bool,
}

impl Gaps {
    pub(crate) fn restore(records: &mut Records, out: &mut Out) -> Self {
        let list = take(&mut records.gaps);
        let is_unsearched = list != GapList::default();
        // Earlier versions kept a part of this in a record that is now written without it.
        out.write_all(is_unsearched.then(|| Row::gaps(&list)));
        out.write_all(records.coins.iter().map(Row::forget_coin));
        let KeyDate { unread, contradicted_by, first_paid: _ } = take(&mut records.key_date);
        let (lost, statements, gap_hold) =
            (records.lost.take(), take(&mut records.statements), records.gap_hold);
        let mut gaps = Self { list, lost, unread, statements, gap_hold, is_unsearched, ..Self::default() };
        if let Some(unread) = unread.filter(|_| !contradicted_by.is_empty()) {
            gaps.set_unread(None, out);
            gaps.add(0, unread, out);
        }
        gaps
    }

    /// The first open gap for which this signer holds all events.
    pub(crate) fn holding_gap(&self) -> Option<Gap> {
        let GapHold::Open { from, .. } = self.gap_hold else { return None };
        self.list.0.iter().find(|gap| gap.known == Known::Not && gap.to > from).copied()
    }

    /// Doubts the gaps from this DAA score on.
    pub(crate) fn begin_hold(&mut self, from: u64, out: &mut Out) {
        if self.gap_hold == GapHold::Over {
            (self.gap_hold, self.unanswered) = (GapHold::Open { from, has_failed: false }, 0);
            out.write(Row::gap_hold(self.gap_hold));
        }
    }

    /// Ends the hold: the gap is closed, all other members know it, or a quarantine has begun.
    pub(crate) fn end_hold(&mut self, out: &mut Out) {
        out.write_all((take(&mut self.gap_hold) != GapHold::Over).then(|| Row::gap_hold(GapHold::Over)));
    }

    /// The others are telling what ended in the gap, so they get more time.
    pub(crate) fn note_answer(&mut self) {
        self.unanswered = 0;
    }

    /// Counts a round without an answer about the doubted gap. Returns whether there were too many.
    pub(crate) fn count_round(&mut self) -> bool {
        self.unanswered = self.holding_gap().map_or(0, |_| self.unanswered + 1);
        self.unanswered > UNANSWERED_ROUNDS
    }

    pub(crate) fn add(&mut self, from: u64, to: u64, out: &mut Out) {
        self.list.add(Gap { from, to, known: Known::Not });
        self.histories.clear();
        out.write(Row::gaps(&self.list));
    }

    /// Adds a gap in which known proposals may have been accepted.
    pub(crate) fn add_unsearched(&mut self, from: u64, to: u64, out: &mut Out) {
        self.add(from, to, out);
        self.is_unsearched = true;
    }

    /// Whether the known proposals have to be looked for among the coins. The caller then does that.
    pub(crate) fn begin_search(&mut self) -> bool {
        take(&mut self.is_unsearched)
    }

    /// Closes the gaps within an interval, because all events that ended there are known.
    pub(crate) fn close(&mut self, from: u64, to: u64, out: &mut Out) {
        self.list.close(from, to);
        self.histories.clear();
        out.write(Row::gaps(&self.list));
        if self.holding_gap().is_none() {
            self.end_hold(out);
        }
        if from == 0 && self.unread.is_some_and(|unread| unread <= to) {
            self.set_unread(None, out);
        }
    }

    /// Closes all open gaps on an administrator's word. Their history is lost.
    pub(crate) fn close_on_word(&mut self, out: &mut Out) {
        if let Some(through) = self.list.open().and(self.list.untold()) {
            self.lose_history(through, out);
        }
        self.list.close_on_word();
        out.write(Row::gaps(&self.list));
    }

    pub(crate) fn forget_all(&mut self, out: &mut Out) {
        self.list = GapList::default();
        out.write(Row::gaps(&self.list));
        self.end_hold(out);
    }

    /// Records that this signer goes on without its history up to a DAA score. Ids that were named before no longer
    /// count as unpaid, because the group may have paid them since.
    pub(crate) fn lose_history(&mut self, through: u64, out: &mut Out) {
        let through = through.max(self.lost.as_ref().map_or(0, |lost| lost.through));
        out.write(Row::lost_history(self.lost.insert(LostHistory { through, unpaid: BTreeSet::new() })));
    }

    /// Records ids that were not paid in the lost history. Returns the new ones.
    pub(crate) fn note_unpaid(
        &mut self,
        source: &Option<SourceName>,
        mut ids: Vec<String>,
        out: &mut Out,
    ) -> Result<Vec<String>, Ignored> {
        let mut lost = self.lost.clone().ok_or(Ignored::NothingToClear)?;
        ids.retain(|id| lost.unpaid.insert((source.clone(), id.clone())));
        if ids.is_empty() {
            return Err(Ignored::Duplicate);
        }
        if lost.unpaid.len() > MAX_IDS {
            return Err(Ignored::TooMany);
        }
        out.write(Row::lost_history(self.lost.insert(lost)));
        Ok(ids)
    }

    pub(crate) fn set_unread(&mut self, unread: Option<u64>, out: &mut Out) {
        self.unread = unread;
        out.write(Row::key_date(&KeyDate { unread, ..KeyDate::default() }));
    }

    /// Records a member's statement about an event, unless it has said the same before.
    pub(crate) fn keep_statement(
        &mut self,
        from: MemberIndex,
        statement: Statement,
        out: &mut Out,
    ) -> Result<(), Ignored> {
        let event = statement.claim.event;
        if self.statements.get(&(event, from)).is_some_and(|known| known.claim == statement.claim) {
            return Err(Ignored::Duplicate);
        }
        out.write(Row::statement(&event, from, &statement));
        self.statements.insert((event, from), statement);
        Ok(())
    }

    pub(crate) fn forget_statements(&mut self, event: &EventKey, out: &mut Out) {
        let stated = self
            .statements
            .extract_if((*event, MemberIndex(0))..=(*event, MemberIndex(u8::MAX)), |_, _| true);
        out.write_all(stated.map(|((_, member), _)| Row::forget_statement(event, member)));
    }
}
