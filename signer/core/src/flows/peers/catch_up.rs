//! Syncs the requests, proposals and approvals that members lack. Each member lists its own in digests, page by page,
//! and its peers push what is missing (`pushing.rs`).
//!
//! Waiting requests come first, then accepted ones, then settled ones. The size of each exchange is bounded. A member
//! that lacks many requests gets the next page as soon as it has stored those of the last one. Final requests are not
//! exchanged, because each member learns of them from its own Kaspa node.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Sends the first digest page. If more pages follow, it also sends digests of the first waiting requests.
    pub(crate) fn send_page(&mut self, peer: MemberIndex) {
        let (digest, more) = self.facts().page(FIRST_EVENT, false);
        let waiting = if more.is_some() { self.facts().waiting_after(None) } else { BTreeSet::new() };
        for digest in self.facts().runs(&waiting, false).into_iter().chain([digest]) {
            self.out.send(To::Member(peer), &Message::Digest(digest));
        }
    }

    /// Counts a request that a peer pushed. After `MAX_PUSHED` requests, the peer gets the next digest page at once.
    pub(crate) fn pulled(&mut self, from: MemberIndex, event: EventKey) {
        if let Some(last) = self.peers.catch_up.count_pulled(from, event) {
            let (digest, _) = self.facts().page(last, false);
            self.out.send(To::Member(from), &Message::Digest(digest));
        }
    }

    pub(crate) fn catch_up_due(&mut self) {
        let is_needed = self.facts().has_to_catch_up();
        if !self.peers.catch_up.begin(is_needed, &self.setup) {
            return;
        }
        self.peers.allow_questions();
        if !self.readiness.handshake_done {
            return self.greet_all();
        }
        self.count_unanswered_round();
        self.ask_histories();
        self.repeat_tag();
        self.repeat_rulings();
        self.exchange_stops();
        self.ask_for_policy();
        self.ask_for_mark();
        self.ask_for_request_stops();
        self.ask_for_other_payments();
        self.turns.follow_time(self.setup.now.utc);
        let mut cursors = self.peers.catch_up.cursors;
        let digests: Vec<Message> =
            self.facts().next_pages(&mut cursors).into_iter().map(Message::Digest).collect();
        self.peers.catch_up.set_cursors(cursors);
        for member in self.peers.up() {
            digests.iter().for_each(|digest| self.out.send(To::Member(member), digest));
        }
    }

    /// Remembers the unknown requests that a message named, so that their proposals and approvals are fetched later.
    pub(crate) fn note_missed<'a>(&mut self, events: impl IntoIterator<Item = &'a EventKey>) {
        // Accepted requests that are only on disk need no proposals or approvals.
        let unknown = events.into_iter().filter(|event| !self.facts().is_unloaded(event));
        let unknown: Vec<EventKey> = unknown.copied().collect();
        self.peers.catch_up.note_missed(unknown.into_iter());
    }

    /// Sends a peer digests of these requests, so that it pushes the data that this signer lacks.
    pub(crate) fn ask(&mut self, peer: MemberIndex, events: &BTreeSet<EventKey>) {
        for digest in self.facts().runs(events, true) {
            self.out.send(To::Member(peer), &Message::Digest(digest));
        }
    }
}
