//! Fetches the payment history of a gap from peers: the requests that were paid or voided in it.
//!
//! A signer in quarantine must know every final request before it may approve payments again. Only members that know
//! the whole interval respond, page by page. Up to f members may be faulty. So the responses of f + 1 are combined: one
//! of them is honest and omits nothing. An outcome is recorded if f + 1 members report it alike. If fewer do, the
//! request is *disputed*: it is refused from then on, and never shown as paid.
//!
//! Signers outside quarantine also fetch the history of their gaps, and of the time before their key was created. They
//! do not dispute a request that too few members report, but retry later.
//!
//! Pages are ordered by event key. A range of keys is applied as soon as f + 1 members have covered it. So memory holds
//! only one page per member, even if the history is long. After a restart, the fetch begins with the first page.

use crate::{coordinator::Coordinator, parts::gaps::histories::PageEnd, prelude::*};

// Maximum number of tombstones that one page scans, and how many of them count as one message in the rate limit.
const MAX_LOOKED_AT: usize = 5_000;
const LOOKED_AT_A_MESSAGE: usize = 1_000;
// A page ends once its outcomes and payments reach this many bytes.
const PAGE_BYTES: usize = 50_000;
// Number of sync rounds to wait for members that have not responded, even if enough others have.
const LATE_AFTER_ROUNDS: u32 = 3;
// Number of sync rounds after which all members are queried again, if their responses differ.
const NEW_AFTER: u32 = 12;

impl<R: Rules> Coordinator<R> {
    /// Queries the connected members that have not responded. A member that lacks the interval does not respond.
    pub(crate) fn ask_histories(&mut self) {
        let Some(gap) = self.facts().wanted_history().filter(|_| self.facts().asks_for_history()) else {
            return;
        };
        self.gaps.histories.turn_to(&gap);
        if self.gaps.histories.rounds >= NEW_AFTER && !self.facts().needs_history() {
            return self.gaps.histories.rest(self.setup.now.monotonic);
        }
        self.gaps.histories.count_round();
        self.ask_for_pages(&gap);
        self.merge_histories(&gap);
    }

    fn ask_for_pages(&mut self, gap: &Gap) {
        let ask = Message::AskHistory(self.facts().next_page(gap));
        for member in self.facts().silent_members() {
            self.out.send(To::Member(member), &ask);
        }
    }

    /// Responds with the next history page, if this signer knows the whole interval.
    pub(crate) fn on_ask_history(&mut self, from: MemberIndex, asked: AskHistory) -> Result<(), Ignored> {
        // A response also attests that the predecessor's funds have moved.
        let waits = self.readiness.quarantine.is_some() || self.facts().awaits_predecessor();
        if waits || asked.from > asked.to || !self.facts().knows_history(asked.from, asked.to) {
            return Err(Ignored::NotFollowed);
        }
        self.facts().may_answer(from)?;
        let mut page = History { asked, upto: None, moved: self.readiness.past.moved, ended: Vec::new() };
        // One extra tombstone shows whether there is a next page.
        let tombstones = self.archive.tombstones_after(asked.after, MAX_LOOKED_AT + 1);
        self.peers.count(from, tombstones.len() / LOOKED_AT_A_MESSAGE, self.setup.now.monotonic);
        let (mut payments, mut bytes) = (Vec::new(), 0);
        for (looked, (event, stone)) in tombstones.iter().enumerate() {
            if (asked.from..=asked.to).contains(&stone.daa_score) {
                let told = (EndedEvent::of(*event, stone), self.facts().past_payment(event, stone));
                bytes += borsh::object_length(&told).expect("a payment has a length");
                page.ended.push(told.0);
                payments.extend(told.1);
            }
            let full =
                page.ended.len() == MAX_HISTORY_EVENTS || bytes >= PAGE_BYTES || looked + 1 == MAX_LOOKED_AT;
            if full && looked + 1 < tombstones.len() {
                page.upto = Some(*event);
                break;
            }
        }
        let last_mark = self.marks.last_seen().max(self.gaps.list.end());
        let message = match last_mark
            .filter(|it| *it >= asked.from && !self.peers.has_previous_release(&from))
        {
            Some(last_mark) => {
                Message::MarkedHistory(MarkedHistory { history: PaidHistory { page, payments }, last_mark })
            }
            None if payments.is_empty() => Message::History(page),
            None => Message::PaidHistory(PaidHistory { page, payments }),
        };
        self.out.send(To::Member(from), &message);
        Ok(())
    }

    /// A mark in the gap may be this member's own, which its database has lost. No peer can tell whose it was.
    pub(crate) fn on_marked_history(
        &mut self,
        from: MemberIndex,
        marked: MarkedHistory,
    ) -> Result<(), Ignored> {
        let MarkedHistory { history, last_mark } = marked;
        let gap = self.facts().wanted_history().ok_or(Ignored::NotAsked)?;
        // A gap begins at the last final point, so the member has read its first blocks.
        let has_read_all = last_mark < gap.to && self.marks.last_seen() == Some(last_mark);
        if !has_read_all {
            self.doubt_stops();
        }
        self.on_history(from, history.page, history.payments)
    }

    pub(crate) fn on_history(
        &mut self,
        from: MemberIndex,
        page: History,
        payments: Vec<PastPayment>,
    ) -> Result<(), Ignored> {
        let gap = self.facts().wanted_history().ok_or(Ignored::NotAsked)?;
        self.gaps.histories.turn_to(&gap);
        let known = self.gaps.histories.pages.contains_key(&from);
        if known || page.asked != self.facts().next_page(&gap) || !page.is_well_formed() {
            return Err(Ignored::NotAsked);
        }
        if !self.gaps.histories.is_believed(from) {
            return Err(Ignored::TooMany);
        }
        self.gaps.histories.add_page(from, page, payments);
        // In some groups the other members are fewer than f + 1. But if each of them knows the history, no quorum pays
        // one of its requests again.
        if self.gaps.histories.pages.len() + 1 == self.setup.members()
            && self.gaps.histories.pages.len() < self.setup.reports_needed()
            && self.gaps.holding_gap() == Some(gap)
            && self.gaps.list.end() == Some(gap.to)
        {
            self.gaps.end_hold(&mut self.out);
        }
        self.merge_histories(&gap);
        Ok(())
    }

    /// Applies the outcomes that enough members reported, once the wait for the other members is over.
    fn merge_histories(&mut self, gap: &Gap) {
        let needed = self.setup.reports_needed();
        let pages =
            self.gaps.histories.pages.iter().filter(|(from, _)| !self.peers.may_have_forgotten(**from));
        let pages: Vec<(MemberIndex, &History)> = pages.map(|(from, page)| (*from, page)).collect();
        let silent = self.facts().silent_members();
        let waits =
            !silent.is_subset(&self.gaps.histories.late) && self.gaps.histories.rounds <= LATE_AFTER_ROUNDS;
        // The highest key that f + 1 members' pages cover. A member with short pages does not delay the others.
        let mut reached: Vec<PageEnd> = pages.iter().map(|(_, page)| page.reach()).collect();
        reached.sort_unstable_by(|one, other| other.cmp(one));
        let Some(reach) = reached.get(needed - 1).copied().filter(|_| !waits) else { return };
        let moved = pages.iter().filter(|(_, page)| page.upto.is_none() && page.moved).count();
        // Without a gap, this member has seen every migration itself, unless its key's date is wrong. One peer is not
        // enough then, because a database of version 0.1 also shows a move that was called off.
        let is_before_key = self.gaps.unread == Some(gap.to)
            && self.gaps.list == GapList::default()
            && !self.facts().needs_history();
        let moved = if is_before_key && moved < self.setup.quorum() { 0 } else { moved };
        if reach == PageEnd::End && (1..needed).contains(&moved) {
            // The responses disagree on whether the group is moving. Some may be newer or dishonest, so retry later.
            if self.gaps.histories.rounds > NEW_AFTER {
                self.gaps.histories.ask_again();
            }
            return;
        }
        let mut said = outcomes(&pages, reach, needed);
        if !self.facts().needs_history() {
            // One of f + 1 members is honest and omits nothing. So a request that f + 1 members omit has not ended.
            let leave_out = |event| pages.iter().filter(|(_, page)| page.leaves_out(event)).count();
            said.retain(|ended, by| by.len() >= needed || leave_out(ended.event) < needed);
            if said.iter().any(|(ended, by)| by.len() < needed && !self.archive.has_ended(&ended.event)) {
                return self.gaps.histories.rest(self.setup.now.monotonic);
            }
        }
        self.gaps.note_answer();
        self.apply_history(said, silent);
        match reach {
            PageEnd::Event(event) => {
                self.gaps.histories.advance_to(event);
                self.ask_for_pages(gap);
            }
            PageEnd::End => {
                if moved > 0 {
                    self.readiness.end_payments(&mut self.out);
                }
                let (ended, disputed) = self.gaps.histories.counts;
                self.out.note(Note::GapClosed { from: gap.from, to: gap.to, ended, disputed });
                self.close_gaps(gap.from, gap.to);
            }
        }
    }

    fn apply_history(&mut self, said: BTreeMap<EndedEvent, Vec<MemberIndex>>, silent: BTreeSet<MemberIndex>) {
        self.count_payments(&said);
        let (sure, unsure): (Vec<_>, Vec<_>) =
            said.into_iter().partition(|(_, by)| by.len() >= self.setup.reports_needed());
        self.gaps.histories.note_taken(silent, sure.len());
        for (EndedEvent { event, transaction, kind, daa_score }, _) in sure {
            self.end(event, kind, transaction, daa_score);
            self.out.note(Note::Final { events: vec![event], transaction });
        }
        for (ended, by) in unsure.into_iter().filter(|(ended, _)| !self.archive.has_ended(&ended.event)) {
            self.events.dispute(ended.event, ended.transaction, &mut self.out);
            self.gaps.histories.note_disputed(&by);
        }
    }

    /// Counts each reported payment once against the spending limits, at the DAA score that most members report. A
    /// disputed payment counts too, or a member could free up the spending limits by omitting it.
    fn count_payments(&mut self, said: &BTreeMap<EndedEvent, Vec<MemberIndex>>) {
        let paid = Vec::from_iter(said.iter().filter(|(ended, _)| ended.kind == ProposalKind::Pay));
        for reports in paid.chunk_by(|(one, _), (other, _)| one.event == other.event) {
            let by = Vec::from_iter(reports.iter().flat_map(|(_, by)| by.iter().copied()));
            let likeliest = reports.iter().map(|(ended, by)| (by.len(), ended.daa_score)).max();
            let payment = self.gaps.histories.payment_of(&reports[0].0.event, &by);
            if let Some((payment, (_, daa_score))) = payment.zip(likeliest) {
                self.count_reported_payment(payment, daa_score);
            }
        }
    }

    /// Handles the admin command that declares the imported payment history complete. It must cover every part of the
    /// chain that this member could not read. A group's complete history includes that of its predecessor.
    pub(crate) fn on_history_known(&mut self, through: u64, reason: String) -> Result<(), Ignored> {
        let needed = self.facts().missing_through().or(self.facts().predecessor_missing_through());
        if through < needed.ok_or(Ignored::NothingToClear)? {
            return Err(Ignored::NotFollowed);
        }
        let about = format!("what this group paid up to DAA score {through}");
        self.intervene(InterventionKind::HistoryKnown, about, reason);
        // A history file has no marks.
        self.doubt_stops();
        self.close_gaps(0, through);
        Ok(())
    }

    fn close_gaps(&mut self, from: u64, to: u64) {
        if from == 0 && self.readiness.assumed_through().is_some_and(|unseen| unseen <= to) {
            self.open_gap_from_start();
        }
        self.gaps.close(from, to, &mut self.out);
        self.note_history_received(from, to);
        self.leave_quarantine_due();
        self.turns.recheck_all();
    }
}

/// The outcomes that the pages report up to `reach`, each with the members that report it.
///
/// Honest members can differ in the DAA score: one that inferred a payment from the UTXOs has only an upper bound. The
/// highest of the `needed` lowest scores counts, so a dishonest member cannot make a payment older than it is.
fn outcomes(
    pages: &[(MemberIndex, &History)],
    reach: PageEnd,
    needed: usize,
) -> BTreeMap<EndedEvent, Vec<MemberIndex>> {
    let all = pages.iter().flat_map(|(from, page)| page.ended.iter().map(|ended| (*ended, *from)));
    let mut reports = Vec::from_iter(all.filter(|(ended, _)| PageEnd::Event(ended.event) <= reach));
    reports.sort_unstable();
    let outcome = |ended: &EndedEvent| (ended.event, ended.transaction, ended.kind);
    let alike = reports.chunk_by(|(one, _), (other, _)| outcome(one) == outcome(other));
    alike
        .map(|reports| {
            (reports[needed.min(reports.len()) - 1].0, reports.iter().map(|(_, by)| *by).collect())
        })
        .collect()
}
