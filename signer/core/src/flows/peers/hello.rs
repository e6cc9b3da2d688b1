//! Greets peers, and ends the handshake once enough of them have answered.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Ends the handshake once enough other members have said hello.
    pub(crate) fn count_hellos(&mut self) {
        if self.readiness.handshake_done {
            return;
        }
        let needed = self.setup.quorum() - 1;
        let hellos = self.peers.known.values().filter_map(|peer| peer.hello.as_ref());
        if hellos.filter(|hello| self.facts().counts(hello)).count() >= needed {
            self.readiness.end_handshake();
            self.turns.recheck_all();
            self.ask_for_waiting_signatures();
            self.leave_due();
        }
    }

    /// Sends a hello to every peer, after something in it changed.
    pub(crate) fn greet_all(&mut self) {
        for peer in self.peers.up() {
            self.say_hello(peer, false);
        }
    }

    /// Sends a hello and the first page to a peer.
    fn say_hello(&mut self, peer: MemberIndex, answer: bool) {
        self.policy.tell_former_names(peer, self.setup.me, &mut self.out);
        self.tell_stops(To::Member(peer));
        self.name_first_stops(peer);
        let hello = self.facts().hello(answer);
        self.out.send(To::Member(peer), &Message::Hello(hello));
        self.send_page(peer);
    }

    pub(crate) fn on_hello(&mut self, from: MemberIndex, hello: Hello) -> Result<(), Ignored> {
        let answer = hello.standing.answer;
        self.turns.views.report(from, hello.view);
        self.readiness.active_tags_mut().ask(from, hello.tag.map(Tag::from_bytes));
        self.peers.note_hello(from, hello, &mut self.out);
        self.weigh_statements_of(from);
        self.refresh_tags();
        self.count_hellos();
        if !answer && self.facts().may_answer(from).is_ok() {
            self.say_hello(from, true);
        }
        self.jump();
        Ok(())
    }

    /// Sends the hello again during quarantine. Only the hello contains the tag that this signer asks for, and it may
    /// have been lost.
    pub(crate) fn repeat_tag(&mut self) {
        if self.readiness.quarantine.is_none() {
            return;
        }
        for peer in self.peers.up() {
            let hello = self.facts().hello(true);
            self.out.send(To::Member(peer), &Message::Hello(hello));
        }
    }

    pub(crate) fn on_peer(&mut self, member: MemberIndex, up: bool) -> Result<(), Ignored> {
        if self.setup.group.member(member).is_none() || member == self.setup.me {
            return Err(Ignored::UnknownMember);
        }
        self.peers.set_up(member, up, self.setup.now.utc);
        if up {
            self.audit.tell_again();
            self.peers.own_health.tell_again();
            self.say_hello(member, false);
        }
        Ok(())
    }
}
