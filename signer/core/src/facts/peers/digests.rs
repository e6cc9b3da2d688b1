//! Builds the digests that list this signer's requests and proposals for peers, and finds what a peer's digest adds.

use std::{cmp::Reverse, ops::Bound};

use crate::{
    facts::{Facts, tracked::Tracked},
    parts::{
        peers::catch_up::{DigestCursors, MAX_PUSHED},
        proposals::round::INTERNAL,
    },
    prelude::*,
};

pub(crate) const MAX_PROPOSALS: usize = 8;
// Maximum number of digests in one exchange for requests whose keys are not adjacent.
const MAX_PAGES: usize = 16;

impl<R: Rules> Facts<'_, R> {
    /// Whether this signer needs the periodic sync: it may lack data, or peers may lack its vetoes and freezes.
    pub(crate) fn has_to_catch_up(&self) -> bool {
        let live = self.events.open_len() > 0 || !self.proposals.internal.known.is_empty();
        live || !self.readiness.handshake_done
            || self.readiness.quarantine.is_some()
            || self.asks_for_history()
            || self.has_stops()
            || self.has_unmarked_stop()
            || self.awaits_request_stops()
            || self.policy_to_confirm().is_some()
    }

    pub(crate) fn waiting_after(&self, told: Option<EventKey>) -> BTreeSet<EventKey> {
        self.events.waiting.range(keys_after(told)).take(MAX_DIGEST_ENTRIES).copied().collect()
    }

    /// Digests of only these requests. A digest covers its whole key range, so each run of adjacent keys gets its own.
    pub(crate) fn runs(&self, events: &BTreeSet<EventKey>, answer: bool) -> Vec<Digest> {
        let mut runs: Vec<Vec<EventKey>> = Vec::new();
        for event in events.iter().take(MAX_DIGEST_ENTRIES) {
            let is_next = |last: &EventKey| {
                self.open_keys((Bound::Excluded(*last), Bound::Excluded(*event)), 1).is_empty()
            };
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
            Digest { view: self.turns.views.view, from, to, entries, answer }
        };
        runs.into_iter().map(digest).collect()
    }

    /// The digest page that begins at a key. Also returns its last key if more requests follow.
    pub(crate) fn page(&self, from: EventKey, answer: bool) -> (Digest, Option<EventKey>) {
        let internal = (from == INTERNAL && !self.proposals.internal.known.is_empty()).then_some(INTERNAL);
        let open = self.open_keys((Bound::Included(from), Bound::Unbounded), MAX_DIGEST_ENTRIES + 1);
        let mut keys = internal.into_iter().chain(open);
        let page: Vec<EventKey> = keys.by_ref().take(MAX_DIGEST_ENTRIES).collect();
        let more = keys.next().is_some();
        let last = page.last().copied().filter(|_| more);
        let entries = page.iter().map(|event| self.entry(*event)).collect();
        (Digest { view: self.turns.views.view, from, to: last.unwrap_or(LAST_EVENT), entries, answer }, last)
    }

    pub(crate) fn entry(&self, event: EventKey) -> Entry {
        let proposals = self.digest_proposals(&event).into_iter().map(|tracked| self.known(&tracked));
        let unloaded = self.unloaded_with(&event).and_then(|(_, unloaded)| unloaded.proposal);
        Entry { event, proposals: proposals.chain(unloaded).collect() }
    }

    /// The proposals that a digest lists for a request, of those that may still become final: this signer's approved
    /// ones first, then by approval count.
    pub(crate) fn digest_proposals(&self, event: &EventKey) -> Vec<Tracked<'_>> {
        let mut live: Vec<Tracked> = self.listed(event).filter(Tracked::is_live).collect();
        live.sort_by_key(|tracked| {
            Reverse((tracked.own.is_some(), tracked.approvals.len(), tracked.view, tracked.id))
        });
        live.truncate(MAX_PROPOSALS);
        live
    }

    pub(crate) fn known(&self, tracked: &Tracked) -> KnownProposal {
        let own = tracked.own_under(self.setup.config).map(|_| self.setup.me);
        KnownProposal {
            proposal: tracked.id,
            body: tracked.body.is_some(),
            approvals: bits(tracked.approvals.keys().copied().chain(own)),
            partials: bits(tracked.signers().into_iter()),
        }
    }

    /// This signer's requests in a range, as many as the response to one digest may cover, the waiting ones first.
    /// Lapsed requests come last, because each response reports them again.
    pub(crate) fn requests_to_push(&self, range: (Bound<EventKey>, Bound<EventKey>)) -> Vec<EventKey> {
        let most = MAX_DIGEST_ENTRIES + MAX_PUSHED;
        let waiting: Vec<EventKey> = self.events.waiting.range(range).take(most).copied().collect();
        let rest = most - waiting.len();
        let others = self.open_keys(range, most).into_iter();
        let others = others.filter(|event| !self.events.waiting.contains(event)).take(rest);
        let (lapsed, waiting): (Vec<EventKey>, Vec<EventKey>) =
            waiting.into_iter().partition(|event| self.has_lapsed(event));
        waiting.into_iter().chain(others).chain(lapsed).collect()
    }

    /// Whether a peer's digest entry lists a request, proposal, approval or partial signature that this signer lacks.
    pub(crate) fn lacks(&self, entry: &Entry) -> bool {
        if self.is_unloaded(&entry.event) {
            return false;
        }
        if entry.event != INTERNAL && !self.events.is_open(&entry.event) {
            let approved = entry.proposals.iter().any(|theirs| theirs.approvals != 0);
            let stays_closed = |note: Closed| self.stays_closed(&entry.event, &note);
            return approved || !self.archive.closed(&entry.event).is_some_and(stays_closed);
        }
        entry.proposals.iter().any(|theirs| {
            let Some(tracked) = self.tracked(&theirs.proposal) else {
                return theirs.body || theirs.approvals != 0;
            };
            let known = self.known(&tracked);
            let others = !member_bit(self.setup.me);
            let new = |theirs: u16, ours: u16| theirs & !ours & others != 0;
            tracked.is_live()
                && (theirs.body && !known.body
                    || new(theirs.approvals, known.approvals)
                    || new(theirs.partials, known.partials))
        })
    }

    /// The digests of the next exchange: waiting requests, then accepted but unsettled ones, then the next page of all.
    pub(crate) fn next_pages(&self, cursors: &mut DigestCursors) -> Vec<Digest> {
        if self.events.open_len() <= MAX_DIGEST_ENTRIES {
            return vec![self.page(FIRST_EVENT, false).0];
        }
        let mut digests = self.runs(&self.waiting_after(cursors.waiting), false);
        let told = digests.last().map(|digest| digest.to);
        cursors.waiting =
            told.filter(|told| self.events.waiting.range(keys_after(Some(*told))).next().is_some());
        if cursors.waiting.is_some() {
            return digests;
        }
        digests.extend(self.runs(&self.unsettled_next(&mut cursors.unsettled), false));
        if cursors.unsettled.is_none() {
            let (digest, last) = self
                .page(cursors.page.and_then(|page| self.session_after(page)).unwrap_or(FIRST_EVENT), false);
            cursors.page = last;
            digests.push(digest);
        }
        digests
    }

    fn session_after(&self, event: EventKey) -> Option<EventKey> {
        self.open_keys(keys_after(Some(event)), 1).first().copied()
    }

    /// Requests of accepted transactions that are not settled, from where the last exchange ended.
    fn unsettled_next(&self, place: &mut Option<(u64, TransactionId)>) -> BTreeSet<EventKey> {
        let mut rest = self.chain.unsettled.range(keys_after(*place));
        let mut events = BTreeSet::new();
        let last = rest.by_ref().copied().find(|(_, id)| {
            let named = self.chain.accepted.get(id).map(events_of).unwrap_or_default();
            events.extend(named.into_iter().filter(|event| self.knows(event)));
            events.len() >= MAX_DIGEST_ENTRIES / 2
        });
        *place = last.filter(|_| rest.next().is_some());
        events
    }
}

fn bits(members: impl Iterator<Item = MemberIndex>) -> u16 {
    members.fold(0, |bits, member| bits | member_bit(member))
}
