//! Shares *stops* (cancels, vetoes and freezes), so that a member that was down or has lost its database gets them.
//!
//! A peer cannot verify a cancel, which has no signature, nor the veto or freeze of a guardian who was removed or has a new key.
//! So a member adopts these only if enough peers list them. It sends a new cancel at once, and all its stops before
//! each hello and page by page in the periodic sync, even while it is halted or in quarantine.
//!
//! A member that may have lost stops also asks each peer for its whole list; see `facts/recovery/prohibitions.rs`.

use crate::{coordinator::Coordinator, parts::rulings::RulingId, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn send_cancel(&mut self, event: EventKey) {
        let cancel = self.events.cancels.get(&event).map(|by| NamedStop::cancel(event, by));
        self.send_named_stops(self.peers.up(), Vec::from_iter(cancel));
    }

    pub(crate) fn send_first_named_stops(&mut self, to: MemberIndex) {
        self.send_named_stops(vec![to], self.facts().stops_after(None));
    }

    /// Sends the next page of this signer's stops, and requests those of its peers if it may have lost its own.
    pub(crate) fn exchange_stops(&mut self) {
        let stops = self.facts().stops_after(self.rulings.last_named);
        self.rulings.set_last_named(stops.get(MAX_NAMED_STOPS - 1).map(NamedStop::key));
        self.send_named_stops(self.peers.up(), stops);
        self.peers.up().into_iter().for_each(|peer| self.ask_for_stops(peer));
    }

    fn send_named_stops(&mut self, peers: Vec<MemberIndex>, stops: Vec<NamedStop>) {
        if stops.is_empty() || !R::holds(Rule::StopsShared) {
            return;
        }
        let message = Message::Stops(StopsMessage { asked: None, stops });
        peers.into_iter().for_each(|peer| self.out.send(To::Member(peer), &message));
    }

    fn ask_for_stops(&mut self, peer: MemberIndex) {
        if let Some(question) = self.facts().stops_request_for(peer) {
            self.out.send(To::Member(peer), &Message::AskStops(question));
        }
    }

    /// Responds only while this signer would sign. Otherwise it may lack stops, or have a halt, which is not shared.
    pub(crate) fn on_ask_stops(&mut self, from: MemberIndex, asked: AskStops) -> Result<(), Ignored> {
        if self.facts().own_trouble().is_some() {
            return Err(Ignored::Stopped);
        }
        self.facts().may_answer(from)?;
        let stops = self.facts().stops_after(asked.after);
        self.out.send(To::Member(from), &Message::Stops(StopsMessage { asked: Some(asked), stops }));
        Ok(())
    }

    pub(crate) fn on_stops(&mut self, from: MemberIndex, told: StopsMessage) -> Result<(), Ignored> {
        if told.stops.len() > MAX_NAMED_STOPS || !told.stops.iter().all(NamedStop::is_well_formed) {
            return Err(Ignored::Malformed(MessageKind::Stops));
        }
        let (last, mut is_whole) = (told.stops.last().map(NamedStop::key), true);
        for stop in told.stops {
            is_whole &= self.on_named_stop(from, stop);
        }
        if !is_whole {
            self.forget_needless_stops(from);
            return Err(Ignored::TooMany);
        }
        if let Some(asked) = told.asked.filter(|asked| self.facts().stops_request_for(from) == Some(*asked)) {
            self.peers.note_page_of_stops(from, asked, last);
            if self.facts().may_answer(from).is_ok() {
                self.ask_for_stops(from);
            }
        }
        if self.readiness.prohibitions != Prohibitions::Kept {
            self.adopt_lone_cancels();
            self.leave_quarantine_due();
        }
        Ok(())
    }

    /// Adopts a peer's stop, or keeps it until more peers list it. Returns false if there is no room to keep it.
    fn on_named_stop(&mut self, from: MemberIndex, stop: NamedStop) -> bool {
        if let NamedStop::Guardian { ruling, .. } = &stop {
            // A veto or freeze needs no confirmation by peers while the policy lists its guardian's key.
            let _ = self.accept_ruling(&RulingId::of(ruling, self.setup.group.id()), ruling.clone());
        }
        if !self.facts().lacks_stop(&stop) {
            return true;
        }
        let mut named = self.peers.named_by_others(from, &stop.key());
        named.push(&stop);
        if named.len() < self.facts().peers_for_adoption() {
            return self.peers.note_stop(from, stop);
        }
        let most_named = named.iter().max_by_key(|one| named.iter().filter(|other| other == one).count());
        self.adopt_stop(most_named.map_or(&stop, |stop| *stop).clone());
        true
    }

    /// Adopts the cancels that too few peers list, once all peers have listed theirs. No other peer can then confirm or
    /// refute such a cancel, and this member may have been among those that had it. A veto or freeze is not adopted on
    /// one peer's word, because an invented freeze would stop all payments.
    fn adopt_lone_cancels(&mut self) {
        let mut peers = self.setup.group.indices().filter(|peer| *peer != self.setup.me);
        if !peers.all(|peer| self.facts().has_listed_stops(peer)) {
            return;
        }
        let listed = self.peers.known.values().flat_map(|peer| peer.stops.unadopted());
        for stop in Vec::from_iter(listed.filter(|stop| matches!(stop, NamedStop::Cancel { .. })).cloned()) {
            if self.facts().lacks_stop(&stop) {
                self.adopt_stop(stop);
            }
        }
    }

    fn adopt_stop(&mut self, stop: NamedStop) {
        let key = stop.key();
        match stop {
            NamedStop::Cancel { event, by } => {
                if self.on_forbid(event, by).is_ok() {
                    self.events.note_adopted(event);
                }
            }
            NamedStop::Guardian { ruling, by } => {
                self.store_ruling(&RulingId::of(&ruling, self.setup.group.id()), ruling, by)
            }
        }
        self.peers.forget_stop(&key);
    }

    /// Drops a peer's unadopted stops that are lifted, whose request has ended, or that this signer now has itself.
    fn forget_needless_stops(&mut self, peer: MemberIndex) {
        let named = self.peers.known.get(&peer).into_iter().flat_map(|peer| peer.stops.unadopted());
        let needless = named.filter(|stop| !self.facts().lacks_stop(stop)).map(NamedStop::key);
        Vec::from_iter(needless).iter().for_each(|key| self.peers.forget_stop(key));
    }
}
