//! Sends the evidence of requests, such as a client's signed request, to peers, and passes theirs to the verifier.

use crate::{coordinator::Coordinator, parts::events::Stage, prelude::*};

/// If more requests than this are waiting, the announcements of new requests are batched.
const SHARE_ABOVE: usize = 8;
/// Announcements are batched until this long after the last one. A busy proposer delays the payment longer anyway.
const COLLECT_FOR: Millis = Millis(40);

impl<R: Rules> Coordinator<R> {
    /// Announces a client's request to all members. Each message must be signed and verified. So while many requests
    /// wait, new announcements share a message, which a tick or the next proposal sends.
    pub(crate) fn announce_new(&mut self, event: EventKey) {
        self.events
            .announce_later(event, self.events.announced_at.plus(COLLECT_FOR).max(self.setup.now.monotonic));
        let is_busy = self.events.waiting.len() > SHARE_ABOVE;
        if !is_busy || self.events.unannounced.len() == MAX_ANNOUNCES {
            self.announce_rest();
        }
    }

    pub(crate) fn announce_rest(&mut self) {
        let events = self.events.take_unannounced(self.setup.now.monotonic);
        // The message body begins with the number of announcements.
        let most = MAX_BODY_BYTES - size_of::<u32>();
        let (mut together, mut room) = (Vec::new(), most);
        for event in &events {
            let shares = events.len() > 1 && !self.facts().is_overdue(event);
            let Some(announce) = self.announce_of(event).filter(|_| shares) else {
                self.announce(To::All, event);
                continue;
            };
            let bytes = borsh::object_length(&announce).expect("evidence has a length");
            if bytes > room {
                self.announce_together(std::mem::take(&mut together));
                room = most;
            }
            room = room.saturating_sub(bytes);
            together.push(announce);
        }
        self.announce_together(together);
    }

    fn announce_together(&mut self, announces: Vec<Announce>) {
        if !announces.is_empty() {
            self.out.send(To::All, &Message::Announces(announces));
        }
    }

    pub(crate) fn announce(&mut self, to: To, event: &EventKey) {
        if !self.facts().is_overdue(event) {
            self.show_evidence(to, event, Message::Announce);
        } else if self.facts().has_lapsed(event) {
            self.show_evidence(to, event, Message::Lapsed);
        }
    }

    fn show_evidence(&mut self, to: To, event: &EventKey, message: fn(Announce) -> Message) {
        if let Some(announce) = self.announce_of(event) {
            self.out.send(to, &message(announce));
        }
    }

    pub(super) fn announce_of(&self, event: &EventKey) -> Option<Announce> {
        let known = self.events.sessions.get(event).map(|session| session.event.evidence.clone());
        let known = known.or_else(|| self.facts().unloaded_event(event).map(|record| record.event.evidence));
        known.map(|evidence| Announce { event: *event, evidence })
    }

    pub(crate) fn on_announces(
        &mut self,
        from: MemberIndex,
        announces: Vec<Announce>,
    ) -> Result<(), Ignored> {
        if announces.len() > MAX_ANNOUNCES {
            return Err(Ignored::TooMany);
        }
        let heard = announces.into_iter().map(|announce| self.on_announce(from, announce));
        heard.reduce(Result::or).unwrap_or(Err(Ignored::Malformed(MessageKind::Announces)))
    }

    pub(crate) fn on_announce(
        &mut self,
        from: MemberIndex,
        Announce { event, evidence }: Announce,
    ) -> Result<(), Ignored> {
        match self.facts().stage(&event) {
            Stage::Unloaded => return Err(Ignored::KnownEvent),
            Stage::Ended(_) => return Err(Ignored::FinalEvent),
            Stage::Closed(note) if self.facts().stays_closed(&event, &note) => {
                return Err(Ignored::ClosedEvent);
            }
            Stage::Open(session) => {
                if let Some(payload) = self.facts().other_payment(&event, &evidence) {
                    self.note_other_payment(&event, from, payload, &evidence);
                    return Err(Ignored::Replayed);
                }
                // Different evidence for a known request may prove another payment, so the verifier has to check it.
                if session.event.evidence == evidence {
                    self.note_same_payment(&event, from);
                    return Err(Ignored::KnownEvent);
                }
            }
            Stage::Closed(_) | Stage::Unknown => {}
        }
        self.events.verifying.ask(from, evidence, self.setup.now.monotonic, &mut self.out)
    }
}
