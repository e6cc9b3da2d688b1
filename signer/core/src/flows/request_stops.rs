//! Records who has cancelled or vetoed each request, and why. The record outlasts the request, so that nobody pays a
//! stopped payment again under a new id without knowing of the stop.
//!
//! A member that has lost its database gets these records from its peers. They forbid nothing, so one peer's word is enough.

use crate::{coordinator::Coordinator, parts::events::Stage, prelude::*};

/// The most requests in one page, and the size beyond which a page gets no further one.
const PAGE: usize = 500;
const PAGE_BYTES: usize = 32_000;

impl<R: Rules> Coordinator<R> {
    /// Records the stops that this step reports after its first `skipped` effects, and asks for their mark. Returns the
    /// number of effects so far.
    pub(crate) fn record_new_stops(&mut self, skipped: usize) -> usize {
        let (facts, now) = (self.facts(), self.setup.now.utc);
        let notes = self.out.step.effects.iter().skip(skipped).filter_map(Effect::new_stop);
        let stops = Vec::from_iter(notes.map(|note| facts.audit_fact(note).and_then(|it| stop_in(&it, now))));
        if !stops.is_empty() {
            stops.into_iter().flatten().for_each(|(event, stop)| self.add_stops(&event, vec![stop]));
            self.marks.count_stop(&self.setup, &mut self.out);
            self.ask_for_mark();
        }
        if self.facts().own_mark().is_some() {
            self.marks.release(&mut self.out);
        }
        self.audit.save_stops_read(&mut self.out);
        self.out.step.effects.len()
    }

    /// Records the stops of some more audit entries from before this start. Version 0.4 has them only there.
    pub(crate) fn read_stops_from_log(&mut self) {
        for number in self.audit.take_unread_stops() {
            let value = self.archive.value(Family::Audit, &AuditEntry::key(number));
            let entry = value.as_deref().and_then(AuditEntry::read);
            if let Some((event, stop)) = entry.and_then(|entry| stop_in(&entry.fact, entry.utc)) {
                self.add_stops(&event, vec![stop]);
            }
        }
    }

    /// Adds to the record of a request, which exists afterwards even if it has no stops. The newest stops stay.
    pub(crate) fn add_stops(&mut self, event: &EventKey, more: Vec<Stop>) {
        let known = self.archive.request_stops(event);
        let mut stops = known.clone().unwrap_or_default();
        for stop in more {
            if !stops.iter().any(|known| known.is_same(&stop)) {
                stops.push(stop);
            }
        }
        stops.drain(..stops.len().saturating_sub(MAX_REQUEST_STOPS));
        if known.as_ref() != Some(&stops) {
            self.out.write(self.archive.keep(Row::request_stops(event, &stops)));
        }
    }

    /// Adds the stops that a peer or a history file reports. They never replace a stop that is recorded already.
    pub(crate) fn add_reported_stops(&mut self, event: &EventKey, mut stops: Vec<Stop>) {
        let known = self.archive.request_stops(event).unwrap_or_default();
        stops.retain(|stop| stop.is_of_request() && !known.iter().any(|known| known.is_same(stop)));
        stops.truncate(MAX_REQUEST_STOPS.saturating_sub(known.len()));
        self.add_stops(event, stops);
    }

    pub(crate) fn ask_for_request_stops(&mut self) {
        self.peers.up().into_iter().for_each(|peer| self.ask_peer_for_request_stops(peer));
    }

    fn ask_peer_for_request_stops(&mut self, peer: MemberIndex) {
        if let Some(question) = self.facts().request_stops_question(peer) {
            self.out.send(To::Member(peer), &Message::AskRequestStops(question));
        }
    }

    pub(crate) fn on_ask_request_stops(&mut self, from: MemberIndex, asked: AskStops) -> Result<(), Ignored> {
        if self.audit.has_unread_stops() {
            return Err(Ignored::NotFollowed);
        }
        self.facts().may_answer(from)?;
        let (mut requests, mut bytes) =
            (self.archive.request_stops_after(asked.after.map(EventKey::from_bytes), PAGE), 0);
        self.peers.count(from, requests.len(), self.setup.now.monotonic);
        requests.retain(|request| {
            let has_room = bytes < PAGE_BYTES;
            bytes += borsh::object_length(request).expect("a stop has a length");
            has_room
        });
        self.out.send(To::Member(from), &Message::RequestStops(RequestStopsMessage { asked, requests }));
        Ok(())
    }

    pub(crate) fn on_request_stops(
        &mut self,
        from: MemberIndex,
        page: RequestStopsMessage,
    ) -> Result<(), Ignored> {
        let RequestStopsMessage { asked, requests } = page;
        if self.facts().request_stops_question(from) != Some(asked) {
            return Err(Ignored::NotAsked);
        }
        if requests.len() > PAGE {
            return Err(Ignored::TooMany);
        }
        self.peers.note_page_of_request_stops(
            from,
            asked,
            requests.last().map(|(event, _)| *event.as_bytes()),
        );
        self.peers.count(from, requests.len(), self.setup.now.monotonic);
        for (event, stops) in requests {
            let is_past = match self.facts().stage(&event) {
                Stage::Ended(tombstone) => tombstone.kind == ProposalKind::Void,
                Stage::Closed(_) => true,
                Stage::Open(_) | Stage::Unloaded | Stage::Unknown => self.chain.link(&event).is_some(),
            };
            if is_past {
                self.add_reported_stops(&event, stops);
            }
        }
        if self.facts().may_answer(from).is_ok() {
            self.ask_peer_for_request_stops(from);
        }
        Ok(())
    }
}

/// The cancel or veto that an audit entry reports, with its request.
fn stop_in(fact: &AuditFact<'_>, utc: UnixSeconds) -> Option<(EventKey, Stop)> {
    if let AuditFact::Cancelled { event, by } = fact {
        return Some((*event, Stop::of_command(StopKind::Cancel, by, utc)));
    }
    let AuditFact::Ruled { by, hash, ruling } = fact else { return None };
    ruling.says.event().zip(Stop::of_guardian(by, ruling, *hash))
}
