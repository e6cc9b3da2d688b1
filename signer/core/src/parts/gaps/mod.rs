//! Gaps: the parts of the chain that the Kaspa node pruned before this member read them, and peers' reports on them.

pub(crate) mod histories;

use std::mem::take;

use self::histories::Histories;
use crate::prelude::*;

// Maximum number of ids that administrators may declare unpaid after one release without the payment history.
const MAX_IDS: usize = 10_000;
// Number of unanswered rounds of queries about a new gap after which this signer enters quarantine.
const UNANSWERED_ROUNDS: u32 = 5;

#[readonly::make]
#[derive(Default)]
pub(crate) struct Gaps {
    #[readonly]
    pub list: GapList,
    /// Set once this signer continues without a part of its history, for example after an administrator's release.
    #[readonly]
    pub lost: Option<LostHistory>,
    /// The chain up to this DAA score is unread, and older than this member's key. The group is assumed to have paid
    /// nothing there, until peers confirm it.
    #[readonly]
    pub unread: Option<u64>,
    #[readonly]
    pub statements: Statements,
    /// The start of the first gap because of which this signer holds all events.
    held_from: Option<u64>,
    unanswered: u32,
    /// The peers' responses about the events that were paid or voided in the first open gap.
    pub histories: Histories,
    /// The wallet has not been searched for outputs of known proposals since the last gap or start.
    #[readonly]
    pub is_unsearched: bool,
}

impl Gaps {
    pub(crate) fn restore(records: &mut Records) -> Self {
        Self {
            is_unsearched: records.gaps != GapList::default(),
            list: take(&mut records.gaps),
            lost: records.lost.take(),
            unread: records.unread,
            statements: take(&mut records.statements),
            held_from: records.held_from,
            ..Self::default()
        }
    }

    /// The first open gap because of which this signer holds all events.
    pub(crate) fn holding_gap(&self) -> Option<Gap> {
        let from = self.held_from?;
        self.list.0.iter().find(|gap| gap.state == GapState::Open && gap.to > from).copied()
    }

    /// Starts to hold all events because of the open gaps from this DAA score on.
    pub(crate) fn begin_hold(&mut self, from: u64, out: &mut Out) {
        if self.held_from.is_none() {
            (self.held_from, self.unanswered) = (Some(from), 0);
            out.write(Row::gap_hold(self.held_from));
        }
    }

    /// Stops holding events for a gap: it is closed, all other members know it, or a quarantine has begun.
    pub(crate) fn end_hold(&mut self, out: &mut Out) {
        out.write_all(self.held_from.take().map(|_| Row::gap_hold(None)));
    }

    /// Resets the count of unanswered rounds, because peers are sending the gap's history.
    pub(crate) fn note_answer(&mut self) {
        self.unanswered = 0;
    }

    /// Counts an unanswered round of queries about `holding_gap`. Returns whether there were too many.
    pub(crate) fn count_round(&mut self) -> bool {
        self.unanswered = self.holding_gap().map_or(0, |_| self.unanswered + 1);
        self.unanswered > UNANSWERED_ROUNDS
    }

    pub(crate) fn add(&mut self, from: u64, to: u64, out: &mut Out) {
        self.list.add(Gap { from, to, state: GapState::Open });
        self.histories.clear();
        out.write(Row::gaps(&self.list));
    }

    /// Adds a gap in which known proposals may have been accepted.
    pub(crate) fn add_unsearched(&mut self, from: u64, to: u64, out: &mut Out) {
        self.add(from, to, out);
        self.is_unsearched = true;
    }

    /// Clears `is_unsearched`. If it was set, the caller must search the wallet for outputs of known proposals.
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

    /// Closes all open gaps by an admin command. Their payment history is lost.
    pub(crate) fn close_by_admin(&mut self, out: &mut Out) {
        if let Some(through) = self.list.open().and(self.list.missing_through()) {
            self.lose_history(through, out);
        }
        self.list.close_by_admin();
        out.write(Row::gaps(&self.list));
    }

    pub(crate) fn forget_all(&mut self, out: &mut Out) {
        self.list = GapList::default();
        out.write(Row::gaps(&self.list));
        self.end_hold(out);
    }

    /// Records that this signer continues without its payment history up to a DAA score. Ids that were declared unpaid
    /// before no longer count as unpaid, because the group may have paid them since.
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
        out.write(Row::key_date(unread));
    }

    /// Records a member's signed claim of a final transaction for an event, unless it repeats its last claim.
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
