//! Asks other members which events ended in a part of the chain that this member's node did not show.
//!
//! A signer in quarantine must know every final event before it may promise anything again. It asks the other members
//! for what its node cannot show. Only members that know the whole interval answer, page by page. The answers
//! of f + 1 members are combined, because one of them is honest and leaves nothing out. An event has ended if f + 1
//! members say the same about it. If fewer do, it is refused from then on and never shown as paid.
//!
//! Signers outside quarantine ask about their gaps too, and about the time before their key. They do not refuse an event
//! that too few members name, but ask again.
//!
//! Pages are in the order of the event keys. A page is taken as soon as f + 1 members have told that much. So memory
//! holds only one page of each member, even if the history is long. After a restart, asking begins with the first page.

use crate::{coordinator::Coordinator, parts::gaps::histories::Reach, prelude::*};

// Maximum number of tombstones that one page looks at, and how many of them count as much work as one message.
const MAX_LOOKED_AT: usize = 5_000;
const LOOKED_AT_A_MESSAGE: usize = 1_000;
// A page ends once its events and payments take this many bytes.
const PAGE_BYTES: usize = 50_000;
// Number of rounds in which members that have not answered are waited for, even if enough others have.
const LATE_AFTER_ROUNDS: u32 = 3;
// Number of rounds after which all members are asked again, if their answers differ.
const NEW_AFTER: u32 = 12;

impl<R: Rules> Coordinator<R> {
    /// Asks all connected members that have not answered. A member that does not know the interval does not answer.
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
        self.unite_histories(&gap);
    }

    fn ask_for_pages(&mut self, gap: &Gap) {
        let ask = Message::AskHistory(self.facts().next_page(gap));
        for member in self.facts().silent_members() {
            self.out.send(To::Member(member), &ask);
        }
    }

    /// Answers with the next page, if this signer knows the whole interval.
    pub(crate) fn on_ask_history(&mut self, from: MemberIndex, asked: AskHistory) -> Result<(), Ignored> {
        // An answer also says that the predecessor's coins have moved.
        let waits = self.readiness.quarantine.is_some() || self.facts().awaits_predecessor();
        if waits || asked.from > asked.to || !self.facts().knows_history(asked.from, asked.to) {
            return Err(Ignored::NotFollowed);
        }
        self.facts().may_answer(from)?;
        let mut page = History { asked, upto: None, moved: self.readiness.past.moved, ended: Vec::new() };
        // One more than fits shows whether there is a next page.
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
        let message = match payments.is_empty() || self.peers.is_before_0_4(&from) {
            true => Message::History(page),
            false => Message::PaidHistory(PaidHistory { page, payments }),
        };
        self.out.send(To::Member(from), &message);
        Ok(())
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
        if known || page.asked != self.facts().next_page(&gap) || !page.is_sound() {
            return Err(Ignored::NotAsked);
        }
        if !self.gaps.histories.is_believed(from) {
            return Err(Ignored::TooMany);
        }
        self.gaps.histories.add_page(from, page, payments);
        // In some groups all other members together are too few to be believed. But if each of them knows the history,
        // no quorum pays an event of it again.
        if self.gaps.histories.pages.len() + 1 == self.setup.members()
            && self.gaps.histories.pages.len() < self.setup.believed_from()
            && self.gaps.holding_gap() == Some(gap)
            && self.gaps.list.end() == Some(gap.to)
        {
            self.gaps.end_hold(&mut self.out);
        }
        self.unite_histories(&gap);
        Ok(())
    }

    /// Takes the events that enough members told, once no other member is waited for.
    fn unite_histories(&mut self, gap: &Gap) {
        let needed = self.setup.believed_from();
        let pages =
            self.gaps.histories.pages.iter().filter(|(from, _)| !self.peers.may_have_forgotten(**from));
        let pages: Vec<(MemberIndex, &History)> = pages.map(|(from, page)| (*from, page)).collect();
        let silent = self.facts().silent_members();
        let waits =
            !silent.is_subset(&self.gaps.histories.late) && self.gaps.histories.rounds <= LATE_AFTER_ROUNDS;
        // Enough members have told everything up to this point. A member with short pages does not hold up the others.
        let mut reached: Vec<Reach> = pages.iter().map(|(_, page)| page.reach()).collect();
        reached.sort_unstable_by(|one, other| other.cmp(one));
        let Some(reach) = reached.get(needed - 1).copied().filter(|_| !waits) else { return };
        let moved = pages.iter().filter(|(_, page)| page.upto.is_none() && page.moved).count();
        // Without a gap, this member has seen every migration itself, unless its key's date is wrong. One peer is not
        // enough then, because earlier releases also report a move that was called off.
        let is_before_key = self.gaps.unread == Some(gap.to)
            && self.gaps.list == GapList::default()
            && !self.facts().needs_history();
        let moved = if is_before_key && moved < self.setup.quorum() { 0 } else { moved };
        if reach == Reach::End && (1..needed).contains(&moved) {
            // Some say that the group moves, and others do not. Some may know more, or lie, so all are asked again later.
            if self.gaps.histories.rounds > NEW_AFTER {
                self.gaps.histories.ask_again();
            }
            return;
        }
        let mut said = outcomes(&pages, reach, needed);
        if !self.facts().needs_history() {
            // One of f + 1 members is honest and leaves nothing out. So an event that f + 1 members leave out has not
            // ended.
            let leave_out = |event| pages.iter().filter(|(_, page)| page.leaves_out(event)).count();
            said.retain(|ended, by| by.len() >= needed || leave_out(ended.event) < needed);
            if said.iter().any(|(ended, by)| by.len() < needed && !self.archive.has_ended(&ended.event)) {
                return self.gaps.histories.rest(self.setup.now.monotonic);
            }
        }
        self.gaps.note_answer();
        self.take_history(said, silent);
        match reach {
            Reach::Event(event) => {
                self.gaps.histories.go_on(event);
                self.ask_for_pages(gap);
            }
            Reach::End => {
                if moved > 0 {
                    self.readiness.end_payments(&mut self.out);
                }
                let (ended, disputed) = self.gaps.histories.counts;
                self.out.note(Note::GapClosed { from: gap.from, to: gap.to, ended, disputed });
                self.close_gaps(gap.from, gap.to);
            }
        }
    }

    fn take_history(&mut self, said: BTreeMap<EndedEvent, Vec<MemberIndex>>, silent: BTreeSet<MemberIndex>) {
        self.count_payments(&said);
        let (sure, unsure): (Vec<_>, Vec<_>) =
            said.into_iter().partition(|(_, by)| by.len() >= self.setup.believed_from());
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

    /// Counts each reported payment once, at the DAA score that most members give. A disputed one counts too, or a member
    /// that leaves it out would make room in the spending limits.
    fn count_payments(&mut self, said: &BTreeMap<EndedEvent, Vec<MemberIndex>>) {
        let paid = Vec::from_iter(said.iter().filter(|(ended, _)| ended.kind == ProposalKind::Pay));
        for reports in paid.chunk_by(|(one, _), (other, _)| one.event == other.event) {
            let by = Vec::from_iter(reports.iter().flat_map(|(_, by)| by.iter().copied()));
            let likeliest = reports.iter().map(|(ended, by)| (by.len(), ended.daa_score)).max();
            let payment = self.gaps.histories.payment_of(&reports[0].0.event, &by);
            if let Some((payment, (_, daa_score))) = payment.zip(likeliest) {
                self.spend_as_told(payment, daa_score);
            }
        }
    }

    /// An administrator says that the records of a member told all events that ended. They must cover everything that
    /// this member's node did not show. A group's complete history includes that of its predecessor.
    pub(crate) fn on_history_known(&mut self, through: u64, reason: String) -> Result<(), Ignored> {
        let needed = self.facts().untold().or(self.facts().untold_of_predecessor());
        if through < needed.ok_or(Ignored::NothingToClear)? {
            return Err(Ignored::NotFollowed);
        }
        let about = format!("what this group paid up to DAA score {through}");
        self.intervene(InterventionKind::HistoryKnown, about, reason);
        self.close_gaps(0, through);
        Ok(())
    }

    fn close_gaps(&mut self, from: u64, to: u64) {
        if from == 0 && self.readiness.assumed_through().is_some_and(|unseen| unseen <= to) {
            self.miss_what_ended();
        }
        self.gaps.close(from, to, &mut self.out);
        self.note_told(from, to);
        self.leave_due();
        self.turns.recheck_all();
    }
}

/// The outcomes that the pages report up to `reach`, each with the members that report it.
///
/// Honest members can differ in the DAA score, because one that inferred a payment from the wallet's UTXOs has only an
/// upper bound. The highest of the `needed` lowest scores counts, so no liar can make a payment older than it is.
fn outcomes(
    pages: &[(MemberIndex, &History)],
    reach: Reach,
    needed: usize,
) -> BTreeMap<EndedEvent, Vec<MemberIndex>> {
    let all = pages.iter().flat_map(|(from, page)| page.ended.iter().map(|ended| (*ended, *from)));
    let mut reports = Vec::from_iter(all.filter(|(ended, _)| Reach::Event(ended.event) <= reach));
    reports.sort_unstable();
    let outcome = |ended: &EndedEvent| (ended.event, ended.transaction, ended.kind);
    let alike = reports.chunk_by(|(one, _), (other, _)| outcome(one) == outcome(other));
    alike
        .map(|reports| {
            (reports[needed.min(reports.len()) - 1].0, reports.iter().map(|(_, by)| *by).collect())
        })
        .collect()
}
