//! Exchanges the events, proposals and approvals that members lack. Each member lists what it has in digests, page by
//! page, and its peers push what is missing (`pushing.rs`).
//!
//! Waiting events come first, then accepted ones, then settled ones. The size of each exchange is bounded. A member
//! that lacks many events gets the next page as soon as it has taken the events of the last one. Final events are not
//! exchanged, because each member learns of them from its own node.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use igra_group::MemberIndex;
use igra_tx::{EventKey, ProposalId, Tag, TransactionId};

use crate::{
    Coordinator, Effect, Ignored, Millis, Step, To,
    chain::events_of,
    internal::INTERNAL,
    messages::{Digest, Entry, Hello, KnownProposal, MAX_DIGEST_ENTRIES, Message, bit},
    rules::Rules,
    tracked::TrackedProposal,
};

// Maximum number of messages pushed in answer to one digest. The next digest brings the rest.
pub(crate) const MAX_PUSHED: usize = 200;
// Maximum number of proposals listed for one event.
pub(crate) const MAX_PROPOSALS: usize = 8;
// Maximum number of digests in one exchange for events that are not neighbours.
const MAX_PAGES: usize = 16;
// Maximum number of unknown events that are remembered. With more, peers are asked about each new event.
const MAX_MISSED: usize = 4_096;
const FIRST: EventKey = EventKey::from_bytes([0; 32]);
const LAST: EventKey = EventKey::from_bytes([0xff; 32]);

/// The progress of the regular exchange.
#[derive(Clone, Debug, Default)]
pub(crate) struct CatchUp {
    pub next: Millis,
    /// The last event of the previous page, for all events and for the waiting ones.
    page: Option<EventKey>,
    waiting: Option<EventKey>,
    /// The last unsettled transaction whose events were listed.
    unsettled: Option<(u64, TransactionId)>,
    /// For each peer, how many events it brought since it was last asked for more, and the last of them.
    pulled: BTreeMap<MemberIndex, (usize, Option<EventKey>)>,
}

impl<R: Rules> Coordinator<R> {
    /// Sends a hello and the first page to a peer.
    pub(crate) fn say_hello(&mut self, peer: MemberIndex, answer: bool, step: &mut Step) {
        self.tell_former_sources(peer, step);
        self.tell_first_paid(To::Member(peer), step);
        let hello = self.hello(answer);
        self.send(To::Member(peer), &Message::Hello(hello), step);
        self.send_page(peer, step);
    }

    /// Sends a hello to every peer, after something in it changed.
    pub(crate) fn greet_all(&mut self, step: &mut Step) {
        for peer in self.peers_up() {
            self.say_hello(peer, false, step);
        }
    }

    fn peers_up(&self) -> Vec<MemberIndex> {
        self.peers.iter().filter(|(_, peer)| peer.up).map(|(member, _)| *member).collect()
    }

    /// Sends the first page. If more pages follow, it also sends the first waiting events.
    fn send_page(&mut self, peer: MemberIndex, step: &mut Step) {
        let (digest, more) = self.page(FIRST, false);
        let waiting = if more.is_some() { self.waiting_after(None) } else { BTreeSet::new() };
        for digest in self.runs(&waiting, false).into_iter().chain([digest]) {
            self.send(To::Member(peer), &Message::Digest(digest), step);
        }
    }

    /// Counts an event that a peer brought. Once the peer has brought as many as it sends for one digest, it gets the
    /// next page at once.
    pub(crate) fn pulled(&mut self, from: MemberIndex, event: EventKey, step: &mut Step) {
        let (count, last) = self.catch_up.pulled.entry(from).or_default();
        (*count, *last) = (*count + 1, Some(event).max(*last));
        if *count < MAX_PUSHED {
            return;
        }
        let after = std::mem::take(last).unwrap_or(FIRST);
        *count = 0;
        let (digest, _) = self.page(after, false);
        self.send(To::Member(from), &Message::Digest(digest), step);
    }

    pub(crate) fn on_hello(
        &mut self,
        from: MemberIndex,
        hello: Hello,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let peer = self.peers.entry(from).or_default();
        let (promise, seen, last) = (hello.promise, peer.promise, peer.last_approval.clone());
        self.views.report(from, hello.view);
        // It has made a promise that it does not know of, so show it that promise.
        if let Some(envelope) = last.filter(|_| promise < seen) {
            step.effects.push(Effect::Relay { to: To::Member(from), envelope });
        }
        let answer = hello.standing.answer;
        self.active_tags.ask(from, hello.tag.map(Tag::from_bytes));
        peer.hello = Some(hello);
        self.weigh_statements_of(from, step);
        self.refresh_tags();
        self.count_hellos(step);
        if !answer && self.may_answer(from).is_ok() {
            self.say_hello(from, true, step);
        }
        self.jump(step);
        Ok(())
    }

    /// Whether peers may have something that this signer needs.
    pub(crate) fn has_to_catch_up(&self) -> bool {
        let live = self.open_count() > 0 || !self.internal.proposals.is_empty();
        live || !self.handshake_done || self.quarantine.is_some() || self.asks_for_history()
    }

    /// Runs the regular exchange with every peer when it is due and something is live.
    pub(crate) fn catch_up_due(&mut self, step: &mut Step) {
        let now = self.now.monotonic;
        if !self.has_to_catch_up() {
            self.catch_up.next = Millis(now.0.saturating_add(self.timing.catch_up.0));
            return;
        }
        if now < self.catch_up.next {
            return;
        }
        self.catch_up.next = Millis(now.0.saturating_add(self.timing.catch_up.0));
        self.missed.clear();
        // Earlier reminders and questions may have been lost, so allow them again.
        self.peers.values_mut().for_each(|peer| (peer.reminded, peer.asked) = (false, false));
        if !self.handshake_done {
            return self.greet_all(step);
        }
        self.await_explanation(step);
        self.ask_histories(step);
        self.repeat_tag(step);
        self.ask_for_other_payments(step);
        // A hold may end and a deadline may pass without any input.
        self.recheck_all();
        let digests = self.next_pages();
        for member in self.peers_up() {
            for digest in &digests {
                self.send(To::Member(member), &Message::Digest(digest.clone()), step);
            }
        }
    }

    /// Sends the hello again during quarantine. Only the hello contains the tag that this signer asks for, and it may
    /// have been lost.
    fn repeat_tag(&mut self, step: &mut Step) {
        if self.quarantine.is_none() {
            return;
        }
        for peer in self.peers_up() {
            let hello = self.hello(true);
            self.send(To::Member(peer), &Message::Hello(hello), step);
        }
    }

    /// The digests of the next exchange: first waiting events, then events of unsettled transactions, then the next
    /// page of all events.
    fn next_pages(&mut self) -> Vec<Digest> {
        if self.open_count() <= MAX_DIGEST_ENTRIES {
            return vec![self.page(FIRST, false).0];
        }
        let waiting = self.waiting_after(self.catch_up.waiting);
        let mut digests = self.runs(&waiting, false);
        let told = digests.last().map(|digest| digest.to);
        self.catch_up.waiting =
            told.filter(|told| self.waiting.range((after(*told), Bound::Unbounded)).next().is_some());
        if self.catch_up.waiting.is_some() {
            return digests;
        }
        let unsettled = self.unsettled_next();
        digests.extend(self.runs(&unsettled, false));
        if self.catch_up.unsettled.is_none() {
            let from = self.catch_up.page.and_then(|page| self.session_after(page)).unwrap_or(FIRST);
            let (digest, last) = self.page(from, false);
            self.catch_up.page = last;
            digests.push(digest);
        }
        digests
    }

    fn waiting_after(&self, told: Option<EventKey>) -> BTreeSet<EventKey> {
        let from = told.map_or(Bound::Unbounded, after);
        self.waiting.range((from, Bound::Unbounded)).take(MAX_DIGEST_ENTRIES).copied().collect()
    }

    /// Events of accepted transactions that are not settled. It continues where the last exchange ended.
    fn unsettled_next(&mut self) -> BTreeSet<EventKey> {
        let from = self.catch_up.unsettled.map_or(Bound::Unbounded, Bound::Excluded);
        let mut rest = self.chain.unsettled.range((from, Bound::Unbounded));
        let (mut events, mut last) = (BTreeSet::new(), None);
        for (daa_score, id) in rest.by_ref() {
            let named = self.chain.accepted.get(id).map(events_of).unwrap_or_default();
            events.extend(named.into_iter().filter(|event| self.knows(event)));
            if events.len() >= MAX_DIGEST_ENTRIES / 2 {
                last = Some((*daa_score, *id));
                break;
            }
        }
        self.catch_up.unsettled = last.filter(|_| rest.next().is_some());
        events
    }

    /// Digests of only these events. A digest covers every event in its range, so each run of neighbours gets its own.
    fn runs(&self, events: &BTreeSet<EventKey>, answer: bool) -> Vec<Digest> {
        let mut runs: Vec<Vec<EventKey>> = Vec::new();
        for event in events.iter().take(MAX_DIGEST_ENTRIES) {
            let is_next =
                |last: &EventKey| self.open_keys((after(*last), Bound::Excluded(*event)), 1).is_empty();
            let full = runs.len() == MAX_PAGES;
            match runs.last_mut() {
                Some(run) if run.last().is_some_and(is_next) => run.push(*event),
                Some(_) | None if full => break,
                Some(_) | None => runs.push(vec![*event]),
            }
        }
        let digest = |run: Vec<EventKey>| {
            let here = |event: &&EventKey| **event == INTERNAL || self.knows(event);
            let known = run.iter().filter(here);
            let entries = known.map(|event| self.entry(*event)).collect();
            let (from, to) = (run[0], run[run.len() - 1]);
            Digest { view: self.views.view, from, to, entries, answer }
        };
        runs.into_iter().map(digest).collect()
    }

    /// Remembers unknown events that a message named. What the message said about them has to be asked for later.
    pub(crate) fn note_missed<'a>(&mut self, events: impl IntoIterator<Item = &'a EventKey>) {
        // Accepted events that are only on disk lack nothing.
        let unknown = events.into_iter().filter(|event| !self.unloaded.events.contains(event));
        self.missed.extend(unknown.take(MAX_MISSED.saturating_sub(self.missed.len())));
    }

    /// Whether a message about this event may have come before the event was known.
    pub(crate) fn missed_something(&mut self, event: &EventKey) -> bool {
        self.missed.remove(event) || self.missed.len() >= MAX_MISSED
    }

    /// Asks a peer for what this signer lacks for some events, by listing what it has.
    pub(crate) fn ask(&mut self, peer: MemberIndex, events: &BTreeSet<EventKey>, step: &mut Step) {
        for digest in self.runs(events, true) {
            self.send(To::Member(peer), &Message::Digest(digest), step);
        }
    }

    fn session_after(&self, event: EventKey) -> Option<EventKey> {
        self.open_keys((after(event), Bound::Unbounded), 1).first().copied()
    }

    /// The page that begins at a key. Also returns its last event if more events follow.
    fn page(&self, from: EventKey, answer: bool) -> (Digest, Option<EventKey>) {
        let internal = (from == INTERNAL && !self.internal.proposals.is_empty()).then_some(INTERNAL);
        let open = self.open_keys((Bound::Included(from), Bound::Unbounded), MAX_DIGEST_ENTRIES + 1);
        let mut keys = internal.into_iter().chain(open);
        let page: Vec<EventKey> = keys.by_ref().take(MAX_DIGEST_ENTRIES).collect();
        let more = keys.next().is_some();
        let last = page.last().copied().filter(|_| more);
        let entries = page.iter().map(|event| self.entry(*event)).collect();
        (Digest { view: self.views.view, from, to: last.unwrap_or(LAST), entries, answer }, last)
    }

    fn entry(&self, event: EventKey) -> Entry {
        let proposals = self.tellable(&event).into_iter().map(|(id, tracked)| self.known(id, tracked));
        let unloaded = self.unloaded_with(&event).and_then(|(_, unloaded)| unloaded.proposal);
        Entry { event, proposals: proposals.chain(unloaded).collect() }
    }

    /// The most important live proposals of an event: first those that this signer approved, then those with the most
    /// approvals.
    pub(crate) fn tellable(&self, event: &EventKey) -> Vec<(ProposalId, &TrackedProposal)> {
        let ids = match *event {
            INTERNAL => Some(&self.internal.proposals),
            _event => self.sessions.get(event).map(|session| &session.proposals),
        };
        let all_tracked =
            ids.into_iter().flatten().filter_map(|id| self.proposals.get(id).map(|tracked| (*id, tracked)));
        let mut live: Vec<_> = all_tracked.filter(|(_, tracked)| tracked.is_live()).collect();
        live.sort_by_key(|(id, tracked)| {
            std::cmp::Reverse((tracked.own.is_some(), tracked.approvals.len(), tracked.view, *id))
        });
        live.truncate(MAX_PROPOSALS);
        live
    }

    pub(crate) fn known(&self, proposal: ProposalId, tracked: &TrackedProposal) -> KnownProposal {
        let own = tracked.own_under(self.config).map(|_| self.me);
        KnownProposal {
            proposal,
            body: tracked.body.is_some(),
            approvals: bits(tracked.approvals.keys().copied().chain(own)),
            partials: bits(tracked.partials.keys().copied()),
        }
    }
}

fn after(event: EventKey) -> Bound<EventKey> {
    Bound::Excluded(event)
}

fn bits(members: impl Iterator<Item = MemberIndex>) -> u16 {
    members.fold(0, |bits, member| bits | bit(member))
}
