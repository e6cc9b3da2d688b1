//! Handles messages from peers: verifies each envelope, drops duplicates, and dispatches the message by its kind.

use crate::{coordinator::Coordinator, parts::peers::duplicates::Seen, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_received(&mut self, envelope: Vec<u8>) -> Result<(), Ignored> {
        let Opened { header, body } =
            open_under::<R>(&self.setup.group, &envelope).map_err(Ignored::Unopened)?;
        if header.member == self.setup.me {
            return self.on_own_message(&header, &body, &envelope);
        }
        let last = self.peers.duplicates.heard(header.member);
        let seen = self.peers.duplicates.take(header.member, header.epoch, header.sequence);
        // An approval or partial signature stays valid whoever forwards it, so handling it again is harmless.
        let carries_promise = matches!(header.kind, MessageKind::Approve | MessageKind::Partial);
        let heard = Heard { epoch: header.epoch, sequence: header.sequence };
        if heard < last && header.kind == MessageKind::Hello || seen == Seen::OldEpoch && !carries_promise {
            self.peers.remind(header.member, &mut self.out);
        }
        match seen {
            Seen::New => self.peers.note_message(&header, &envelope, self.setup.now.utc),
            Seen::Duplicate | Seen::OldEpoch if carries_promise => {}
            Seen::Duplicate => return Err(Ignored::Duplicate),
            Seen::OldEpoch => return Err(Ignored::OldEpoch),
        }
        let message = Message::read(header.kind, &body).map_err(|unread| match unread {
            Unread::Malformed => Ignored::Malformed(header.kind),
            Unread::Newer => Ignored::NewerVersion(header.kind),
        })?;
        let before = self.out.step.effects.len();
        if heard.epoch > last.epoch {
            if self.facts().may_answer(header.member).is_ok() {
                self.audit.show_head(header.member, &mut self.out);
            }
            self.peers.own_health.schedule_resend();
        }
        let heard = self.dispatch_message(header.member, heard, message, envelope);
        let said = |effect: &&Effect| matches!(effect, Effect::Send { .. } | Effect::Relay { .. });
        self.peers.count(
            header.member,
            self.out.step.effects[before..].iter().filter(said).count(),
            self.setup.now.monotonic,
        );
        heard
    }

    pub(crate) fn dispatch_message(
        &mut self,
        from: MemberIndex,
        at: Heard,
        message: Message,
        envelope: Vec<u8>,
    ) -> Result<(), Ignored> {
        match message {
            Message::Hello(hello) => self.on_hello(from, hello),
            Message::Status(status) => {
                self.on_view(from, status.view);
                Ok(())
            }
            Message::Announce(announce) => self.on_announce(from, announce),
            Message::Announces(announces) => self.on_announces(from, announces),
            Message::Rulings(told) => self.on_rulings(from, told, &envelope),
            Message::Propose(propose) => self.on_propose(from, propose),
            Message::Approve(approve) => self.on_approve(from, approve, envelope),
            Message::Refuse(refuse) => self.on_refuse(from, refuse),
            Message::Certificate(certificate) => self.on_certificate(certificate),
            Message::Partial(partial) => self.on_partial(from, partial, envelope),
            Message::Final(claim) => self.on_final_claim(from, claim, envelope),
            Message::Hint(hint) => self.outbox.take_hint(hint, &self.setup),
            Message::Digest(digest) => {
                let heard = self.on_digest(from, digest);
                self.jump();
                heard
            }
            Message::Body(body) => self.on_body(body),
            Message::AskHistory(asked) => self.on_ask_history(from, asked),
            Message::History(page) => self.on_history(from, page, Vec::new()),
            Message::PaidHistory(PaidHistory { page, payments }) => self.on_history(from, page, payments),
            Message::MarkedHistory(history) => self.on_marked_history(from, history),
            Message::Stops(told) => self.on_stops(from, told),
            Message::AskStops(asked) => self.on_ask_stops(from, asked),
            Message::Mark(tag) => self.on_mark(from, Tag::from_bytes(tag)),
            Message::AskRequestStops(asked) => self.on_ask_request_stops(from, asked),
            Message::RequestStops(page) => self.on_request_stops(from, page),
            Message::AskPolicy(tag) => self.on_ask_policy(from, tag),
            Message::Endorsement(endorsement) => self.on_endorsement(from, endorsement),
            Message::Withheld(body) => self.on_withheld(from, body),
            Message::Health(health) => {
                self.peers.note_health(from, health, self.chain.virtual_daa());
                Ok(())
            }
            Message::Ability(ability) => self.peers.note_ability(from, at, ability),
            Message::Lapsed(announce) => self.on_lapsed(from, announce),
            Message::Reopen(announce) => self.on_reopen(from, announce),
            Message::FirstPaid(_) => Err(Ignored::NotAsked),
            Message::FormerSources(names) => {
                self.policy.take_names(from, names, &mut self.out).map(|()| self.turns.recheck_all())
            }
            Message::Audit(head) => self.audit.store_peer_head(
                from,
                PeerLog { head, at, envelope, cuts: 0 },
                self.setup.now.monotonic,
                &mut self.out,
            ),
        }
    }

    pub(crate) fn send_health(&mut self) {
        let (report, health) = (self.facts().report(), self.facts().own_health());
        self.peers.own_health.send(report, health, &mut self.out);
    }
}
