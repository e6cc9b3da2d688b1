//! The parts of the chain that this member's node did not show, and what others say about them.

pub(crate) mod coins;
pub(crate) mod histories;

use std::mem::take;

use self::{coins::KnownCoins, histories::Histories};
use crate::prelude::*;

// Maximum number of ids that administrators may name after one release.
const MAX_IDS: usize = 10_000;

/// The gaps, and everything that helps to close them.
#[readonly::make]
#[derive(Default)]
pub(crate) struct Gaps {
    #[readonly]
    pub list: GapList,
    /// Set once an administrator has released this signer without its history.
    #[readonly]
    pub lost: Option<LostHistory>,
    #[readonly]
    pub key_date: KeyDate,
    #[readonly]
    pub statements: Statements,
    pub coins: KnownCoins,
    /// The answers of other members about the events that ended in the first open gap.
    pub histories: Histories,
    /// Since there is a gap, or since this process started, the coins were not compared with all known proposals.
    #[readonly]
    pub is_unsearched: bool,
}

impl Gaps {
    pub(crate) fn restore(records: &mut Records, out: &mut Out) -> Self {
        let list = take(&mut records.gaps);
        let is_unsearched = list != GapList::default();
        // Earlier versions kept a part of this in a record that is now written without it.
        out.write_all(is_unsearched.then(|| Row::gaps(&list)));
        let coins = KnownCoins::restore(take(&mut records.coins), records.comparison);
        let (lost, key_date, statements) =
            (records.lost.take(), take(&mut records.key_date), take(&mut records.statements));
        Self { list, lost, key_date, statements, coins, histories: Histories::default(), is_unsearched }
    }

    /// The first open gap in which the group may have paid, as far as the coins have shown yet.
    pub(crate) fn doubted_gap(&self) -> Option<Gap> {
        let Comparison::Open { from, .. } = self.coins.comparison else { return None };
        self.list.0.iter().find(|gap| gap.known == Known::Not && gap.to > from).copied()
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
        if self.doubted_gap().is_none() {
            self.coins.end_comparison(out);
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

    /// Records up to which DAA score only the key's date says that the group did not exist.
    pub(crate) fn set_unread(&mut self, unread: Option<u64>, out: &mut Out) {
        self.key_date.unread = unread;
        out.write(Row::key_date(&self.key_date));
    }

    /// Records the members who say that the group paid in the unread part. Returns whether one of them is new.
    pub(crate) fn contradict_date(
        &mut self,
        members: impl Iterator<Item = MemberIndex>,
        out: &mut Out,
    ) -> bool {
        let before = self.key_date.contradicted_by.len();
        self.key_date.contradicted_by.extend(members);
        let is_news = self.key_date.contradicted_by.len() > before;
        out.write_all(is_news.then(|| Row::key_date(&self.key_date)));
        is_news
    }

    /// Records when the group paid, if no earlier payment is known. Returns whether it did.
    pub(crate) fn keep_first_paid(&mut self, daa_score: u64, out: &mut Out) -> bool {
        let is_first = self.key_date.first_paid.is_none_or(|first| daa_score < first);
        if is_first {
            self.key_date.first_paid = Some(daa_score);
            out.write(Row::key_date(&self.key_date));
        }
        is_first
    }

    /// The same, and the others are told.
    pub(crate) fn note_paid_at(&mut self, daa_score: u64, out: &mut Out) {
        if self.keep_first_paid(daa_score, out) {
            self.tell_first_paid(To::All, out);
        }
    }

    pub(crate) fn tell_first_paid(&self, to: To, out: &mut Out) {
        self.key_date
            .first_paid
            .into_iter()
            .for_each(|daa_score| out.send(to, &Message::FirstPaid(daa_score)));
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
