//! Asks other members which events ended in a part of the chain that this member's node did not show.
//!
//! A signer in quarantine must know every final event before it may promise anything again. It asks the other members
//! for what its node cannot show. Only members that have followed the whole interval answer, page by page. The answers
//! of f + 1 members are combined, because one of them is honest and leaves nothing out. An event has ended if f + 1
//! members say the same about it. If fewer do, it is refused from then on and never shown as paid.
//!
//! Other signers with a gap ask too, so that somebody can still tell the group's whole history after years. They go on
//! working meanwhile. So they do not refuse an event that too few members name, but ask again later.
//!
//! Pages are in the order of the event keys. A page is taken as soon as f + 1 members have told that much. So memory
//! holds only one page of each member, even if the history is long. After a restart, asking begins with the first page.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use igra_group::MemberIndex;
use igra_tx::{EventKey, ProposalKind, TransactionId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Coordinator, Denial, DenialCode, Ignored, InterventionKind, Millis, Note, Row, Step, To,
    gaps::{Gap, Known},
    messages::{AskHistory, EndedEvent, History, MAX_HISTORY_EVENTS, Message},
    quarantine::FirstStart,
    records::Tombstone,
    rules::Rules,
};

// Maximum number of tombstones that one page looks at, and how many of them count as much work as one message.
const MAX_LOOKED_AT: usize = 5_000;
const LOOKED_AT_A_MESSAGE: usize = 1_000;
// Maximum number of events that one member may name without enough others. A member that names more is ignored.
const MAX_DISPUTED: usize = 1 << 17;
// Number of rounds in which members that have not answered are waited for, even if enough others have.
const PATIENCE: u32 = 3;
// Number of rounds after which all members are asked again, if their answers differ.
const NEW_AFTER: u32 = 12;
// A signer that can go on without an answer stops asking after the same number of rounds, and pauses this long.
const REST: Millis = Millis(3_600_000);

/// Why a signer does not know everything that ended in its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Incomplete {
    /// Its node did not show a part of the chain, and no other member has told it yet what ended there.
    Gap,
    /// An administrator released it, from quarantine or from waiting for a predecessor, before it knew.
    Released,
    /// Its store was new, and its node showed no coin and not the whole chain, so it assumed that the group was new.
    Assumed,
    /// It still waits for the coins of the group's predecessor, or has not seen that they moved.
    Waits,
    /// Other members say that the group paid before the date of its key, and it has not read that part of the chain.
    KeyDate,
}

/// The answers of the members about one interval so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Histories {
    /// The interval that they are about.
    about: Option<(u64, u64)>,
    /// Everything that ended is known up to this event. None before the first page.
    after: Option<EventKey>,
    /// The page of each member about the events after it.
    pages: BTreeMap<MemberIndex, History>,
    /// How often the members were asked for these pages.
    rounds: u32,
    /// Members that did not answer in time. They are not waited for again.
    late: BTreeSet<MemberIndex>,
    /// How many events each member named that too few others named.
    disputed: BTreeMap<MemberIndex, usize>,
    /// How many events have ended, and how many may have.
    counts: (usize, usize),
    /// Members are not asked before this time, unless this signer cannot go on without an answer.
    rests_until: Millis,
}

impl Histories {
    pub(crate) fn clear(&mut self) {
        *self = Self::default();
    }

    /// Begins with an interval, and forgets the answers about any other.
    fn turn_to(&mut self, gap: &Gap) {
        let about = Some((gap.from, gap.to));
        if self.about != about {
            *self = Self { about, ..Self::default() };
        }
    }

    /// Forgets all pages, and asks for them again after a pause.
    fn rest(&mut self, now: Millis) {
        let rests_until = Millis(now.0.saturating_add(REST.0));
        *self = Self { about: self.about, rests_until, ..Self::default() };
    }

    /// Continues after an event. Page contents beyond it are kept.
    fn go_on(&mut self, after: EventKey) {
        (self.after, self.rounds) = (Some(after), 0);
        self.pages.retain(|_, page| page.reach() > Reach::Event(after));
        self.pages.values_mut().for_each(|page| page.ended.retain(|ended| ended.event > after));
    }

    fn is_believed(&self, member: MemberIndex) -> bool {
        self.disputed.get(&member).is_none_or(|disputed| *disputed <= MAX_DISPUTED)
    }
}

impl<R: Rules> Coordinator<R> {
    /// The interval about which other members are asked. If this signer waits for a move of the predecessor that its
    /// node no longer shows, it is the time before the node's memory. Otherwise it is a gap: one that leaves coins
    /// unexplained, the first open one, or the first that an administrator closed.
    /// Without a gap it is the time before the node's memory, if this signer assumed
    /// that its group was new.
    fn wanted_history(&self) -> Option<Gap> {
        let before = |to| Gap { from: 0, to, known: Known::Not };
        let assumed = || self.assumed_through().map(before);
        let released = || self.gaps.first_untold().filter(|_| self.quarantine.is_none());
        let open = || self.doubted_gap().or_else(|| self.gaps.open());
        self.unseen_move().map(before).or_else(open).or_else(released).or_else(assumed)
    }

    /// Whether this signer cannot go on without an answer.
    fn needs_history(&self) -> bool {
        self.quarantine.is_some() || self.unseen_move().is_some()
    }

    pub(crate) fn asks_for_history(&self) -> bool {
        let is_urgent = self.needs_history() || self.known_coins.are_unexplained();
        let rests = self.now.monotonic < self.histories.rests_until && !is_urgent;
        !rests && self.wanted_history().is_some()
    }

    /// Asks all connected members that have not answered. A member that has not followed the interval does not answer.
    pub(crate) fn ask_histories(&mut self, step: &mut Step) {
        let Some(gap) = self.wanted_history().filter(|_| self.asks_for_history()) else { return };
        self.histories.turn_to(&gap);
        if self.histories.rounds >= NEW_AFTER && !self.needs_history() {
            return self.histories.rest(self.now.monotonic);
        }
        self.histories.rounds = self.histories.rounds.saturating_add(1);
        self.ask_for_pages(&gap, step);
        self.unite_histories(&gap, step);
    }

    fn ask_for_pages(&mut self, gap: &Gap, step: &mut Step) {
        let ask = Message::AskHistory(self.next_page(gap));
        for member in self.silent_members() {
            self.send(To::Member(member), &ask, step);
        }
    }

    fn next_page(&self, gap: &Gap) -> AskHistory {
        AskHistory { from: gap.from, to: gap.to, after: self.histories.after }
    }

    fn silent_members(&self) -> BTreeSet<MemberIndex> {
        let counts =
            |member: &MemberIndex| !self.may_have_forgotten(*member) && self.histories.is_believed(*member);
        let there = self.peers.iter().filter(|(_, peer)| peer.up).map(|(member, _)| *member);
        there.filter(|member| !self.histories.pages.contains_key(member) && counts(member)).collect()
    }

    /// Answers with the next page, if this signer has followed the whole interval.
    pub(crate) fn on_ask_history(
        &mut self,
        from: MemberIndex,
        asked: AskHistory,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        // An answer also says that the predecessor's coins have moved.
        let waits = self.quarantine.is_some() || self.awaits_predecessor();
        let trusts = self.on_trust() >= Some(asked.from);
        if waits || trusts || asked.from > asked.to || !self.has_followed(asked.from, asked.to) {
            return Err(Ignored::NotFollowed);
        }
        self.may_answer(from)?;
        let mut page = History { asked, upto: None, moved: self.past.moved, ended: Vec::new() };
        // One more than fits shows whether there is a next page.
        let tombstones = self.tombstones_after(asked.after, MAX_LOOKED_AT + 1);
        self.count(from, tombstones.len() / LOOKED_AT_A_MESSAGE);
        for (looked, (event, stone)) in tombstones.iter().enumerate() {
            if (asked.from..=asked.to).contains(&stone.daa_score) {
                page.ended.push(EndedEvent::of(*event, stone));
            }
            let full = page.ended.len() == MAX_HISTORY_EVENTS || looked + 1 == MAX_LOOKED_AT;
            if full && looked + 1 < tombstones.len() {
                page.upto = Some(*event);
                break;
            }
        }
        self.send(To::Member(from), &Message::History(page), step);
        Ok(())
    }

    pub(crate) fn on_history(
        &mut self,
        from: MemberIndex,
        page: History,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let gap = self.wanted_history().ok_or(Ignored::NotAsked)?;
        self.histories.turn_to(&gap);
        let known = self.histories.pages.contains_key(&from);
        if known || page.asked != self.next_page(&gap) || !page.is_sound() {
            return Err(Ignored::NotAsked);
        }
        if !self.histories.is_believed(from) {
            return Err(Ignored::TooMany);
        }
        self.histories.pages.insert(from, page);
        // In some groups all other members together are too few to be believed. But if each of them knows the history,
        // no quorum pays an event of it again.
        if self.histories.pages.len() + 1 == usize::from(self.group.threshold().members())
            && self.histories.pages.len() < self.believed_from()
            && self.doubted_gap() == Some(gap)
            && self.gaps.end() == Some(gap.to)
        {
            self.end_comparison(step);
        }
        self.unite_histories(&gap, step);
        Ok(())
    }

    /// Takes the events that enough members told, once no other member is waited for.
    fn unite_histories(&mut self, gap: &Gap, step: &mut Step) {
        let needed = self.believed_from();
        let pages = self.histories.pages.iter().filter(|(from, _)| !self.may_have_forgotten(**from));
        let pages: Vec<(MemberIndex, &History)> = pages.map(|(from, page)| (*from, page)).collect();
        let silent = self.silent_members();
        let waits = !silent.is_subset(&self.histories.late) && self.histories.rounds <= PATIENCE;
        // Enough members have told everything up to this point. A member with short pages does not hold up the others.
        let mut reached: Vec<Reach> = pages.iter().map(|(_, page)| page.reach()).collect();
        reached.sort_unstable_by(|one, other| other.cmp(one));
        let Some(reach) = reached.get(needed - 1).copied().filter(|_| !waits) else { return };
        let moved = pages.iter().filter(|(_, page)| page.upto.is_none() && page.moved).count();
        if reach == Reach::End && (1..needed).contains(&moved) {
            return self.ask_for_new_histories();
        }
        let mut said: BTreeMap<EndedEvent, Vec<MemberIndex>> = BTreeMap::new();
        for (from, page) in &pages {
            let within = page.ended.iter().filter(|ended| Reach::Event(ended.event) <= reach);
            within.for_each(|ended| said.entry(*ended).or_default().push(*from));
        }
        if !self.needs_history() {
            // One of f + 1 members is honest and leaves nothing out. So an event that f + 1 members leave out has not
            // ended.
            let leave_out = |event| pages.iter().filter(|(_, page)| page.leaves_out(event)).count();
            said.retain(|ended, by| by.len() >= needed || leave_out(ended.event) < needed);
            if said.iter().any(|(ended, by)| by.len() < needed && !self.has_ended(&ended.event)) {
                return self.histories.rest(self.now.monotonic);
            }
        }
        self.histories.late.extend(silent);
        self.known_coins.note_answer();
        self.take_history(said, needed, step);
        match reach {
            Reach::Event(event) => {
                self.histories.go_on(event);
                self.ask_for_pages(gap, step);
            }
            Reach::End => {
                if moved > 0 {
                    self.end_payments(step);
                }
                let (ended, disputed) = self.histories.counts;
                step.note(Note::GapClosed { from: gap.from, to: gap.to, ended, disputed });
                self.close_gaps(gap.from, gap.to, step);
            }
        }
    }

    /// Some members say that the group moves, and others do not. Some may know more than others, or lie, so all of them
    /// are asked again after a while.
    fn ask_for_new_histories(&mut self) {
        if self.histories.rounds > NEW_AFTER {
            (self.histories.pages, self.histories.rounds) = (BTreeMap::new(), 0);
        }
    }

    fn take_history(&mut self, said: BTreeMap<EndedEvent, Vec<MemberIndex>>, needed: usize, step: &mut Step) {
        let (sure, unsure): (Vec<_>, Vec<_>) = said.into_iter().partition(|(_, by)| by.len() >= needed);
        for (ended, _) in &sure {
            self.end(ended.event, ended.kind, ended.transaction, ended.daa_score, step);
            let (events, transaction) = (vec![ended.event], ended.transaction);
            step.note(Note::Final { events, transaction });
        }
        self.histories.counts.0 += sure.len();
        for (ended, by) in unsure {
            if self.doubt_end(&ended, step) {
                self.histories.counts.1 += 1;
                by.iter().for_each(|member| *self.histories.disputed.entry(*member).or_default() += 1);
            }
        }
    }

    /// An administrator says that the records of a member told all events that ended. They must cover everything that
    /// this member's node did not show.
    pub(crate) fn on_history_known(
        &mut self,
        through: u64,
        reason: String,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        if through < self.untold().ok_or(Ignored::NothingToClear)? {
            return Err(Ignored::NotFollowed);
        }
        let about = format!("what this group paid up to DAA score {through}");
        self.intervene(InterventionKind::HistoryKnown, about, reason, step);
        self.close_gaps(0, through, step);
        Ok(())
    }

    fn close_gaps(&mut self, from: u64, to: u64, step: &mut Step) {
        if from == 0 && self.assumed_through().is_some_and(|unseen| unseen <= to) {
            self.miss_what_ended(step);
        }
        if from == 0 && self.doubted_date().is_some_and(|unread| unread <= to) {
            self.drop_doubted_date(step);
        }
        self.gaps.close(from, to);
        self.histories.clear();
        step.writes.push(Row::gaps(&self.gaps));
        if self.doubted_gap().is_none() {
            self.end_comparison(step);
        }
        self.note_told(from, to, step);
        self.leave_due(step);
        self.recheck_all();
    }

    /// Records that an event may have ended, unless it is known that it did. Returns whether it was recorded.
    fn doubt_end(&mut self, ended: &EndedEvent, step: &mut Step) -> bool {
        if self.has_ended(&ended.event) {
            return false;
        }
        step.writes.push(Row::disputed(&ended.event, &ended.transaction));
        self.disputed.insert(ended.event, ended.transaction);
        true
    }

    pub(crate) fn forget_doubt(&mut self, event: &EventKey, step: &mut Step) {
        if self.disputed.remove(event).is_some() {
            step.writes.push(Row::forget_doubt(event));
        }
    }

    /// All events that ended in this group, page by page in the order of their keys, for the successor.
    pub fn ended_events(&self, after: Option<EventKey>, limit: usize) -> Vec<EndedEvent> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        // The successor must not pay an event that may have ended, either.
        let disputed = |(event, by): (&EventKey, &TransactionId)| EndedEvent {
            event: *event,
            transaction: *by,
            kind: ProposalKind::Void,
            daa_score: 0,
        };
        let sure = self.tombstones_after(after, limit);
        let sure = sure.iter().map(|(event, stone)| EndedEvent::of(*event, stone));
        let all: BTreeSet<EndedEvent> =
            sure.chain(self.disputed.range(range).take(limit).map(disputed)).collect();
        all.into_iter().take(limit).collect()
    }

    /// The DAA score up to which this signer knows every event that ended.
    ///
    /// # Errors
    /// The reason why it does not know all of them.
    pub fn knows_ended_through(&self) -> Result<u64, Incomplete> {
        match self.gaps.known() {
            Known::Not => Err(Incomplete::Gap),
            Known::OnWord => Err(Incomplete::Released),
            Known::Told if self.doubted_date().is_some() => Err(Incomplete::KeyDate),
            Known::Told if self.awaits_predecessor() => Err(Incomplete::Waits),
            Known::Told if self.released_through().is_some() => Err(Incomplete::Released),
            Known::Told => match self.first_start {
                FirstStart::Assumed { .. } => Err(Incomplete::Assumed),
                FirstStart::Undecided | FirstStart::Decided => Ok(self.final_point()),
            },
        }
    }

    /// The DAA score up to which there are parts of the chain that this member's node did not show, and of which nobody
    /// has told what ended there.
    pub(crate) fn untold(&self) -> Option<u64> {
        self.gaps.untold().max(self.on_trust()).max(self.unseen_move())
    }

    /// The DAA score up to which this signer does not know what ended, but goes on all the same.
    fn on_trust(&self) -> Option<u64> {
        self.assumed_through().max(self.released_through()).max(self.doubted_date())
    }

    pub(crate) fn assumed_through(&self) -> Option<u64> {
        match self.first_start {
            FirstStart::Assumed { unseen } => Some(unseen),
            FirstStart::Undecided | FirstStart::Decided => None,
        }
    }

    /// The denial of an event that may have ended in a gap.
    pub(crate) fn doubt(&self, event: &EventKey) -> Option<Denial> {
        let by: &TransactionId = self.disputed.get(event)?;
        Some(Denial::new(DenialCode::Disputed, "history", by, "an event that nobody says has ended"))
    }
}

impl EndedEvent {
    fn of(event: EventKey, stone: &Tombstone) -> Self {
        let Tombstone { transaction, kind, daa_score, .. } = *stone;
        Self { event, transaction, kind, daa_score }
    }
}

/// How far a page covers the events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Event(EventKey),
    End,
}

impl History {
    fn reach(&self) -> Reach {
        self.upto.map_or(Reach::End, Reach::Event)
    }

    /// Whether the page covers an event but does not name it.
    fn leaves_out(&self, event: EventKey) -> bool {
        let named = self.ended.binary_search_by_key(&event, |ended| ended.event);
        named.is_err() && self.reach() >= Reach::Event(event)
    }

    /// Whether its events are in order and within the range that it covers.
    fn is_sound(&self) -> bool {
        let events = self.ended.iter().map(|ended| ended.event);
        let ordered = self.ended.windows(2).all(|two| two[0].event < two[1].event);
        let within = |event: EventKey| {
            self.asked.after.is_none_or(|after| event > after) && self.upto.is_none_or(|upto| event <= upto)
        };
        let in_time = |ended: &EndedEvent| (self.asked.from..=self.asked.to).contains(&ended.daa_score);
        let goes_on = self.upto.is_none() || self.upto > self.asked.after;
        ordered && goes_on && events.into_iter().all(within) && self.ended.iter().all(in_time)
    }
}
