//! Runs the handshake: sends `Hello` messages to peers, and completes once enough peers have responded.

use crate::{coordinator::Coordinator, parts::marks::number_of, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn count_hellos(&mut self) {
        if self.readiness.handshake_done {
            return;
        }
        let needed = self.setup.quorum() - 1;
        let hellos = self.peers.known.values().filter_map(|peer| peer.hello.as_ref());
        if hellos.filter(|hello| self.facts().hello_counts(hello)).count() >= needed {
            self.readiness.end_handshake();
            self.turns.recheck_all();
            self.ask_for_waiting_signatures();
            self.leave_quarantine_due();
        }
    }

    pub(crate) fn greet_all(&mut self) {
        for peer in self.peers.up() {
            self.say_hello(peer, false);
        }
    }

    /// Sends a peer the former source names, the cancels, vetoes and freezes, a hello, and the first digest page.
    fn say_hello(&mut self, peer: MemberIndex, answer: bool) {
        self.policy.send_former_names(peer, self.setup.me, &mut self.out);
        self.send_guardian_stops(To::Member(peer));
        self.send_first_named_stops(peer);
        let hello = self.facts().hello(answer);
        self.out.send(To::Member(peer), &Message::Hello(hello));
        self.send_page(peer);
    }

    pub(crate) fn on_hello(&mut self, from: MemberIndex, hello: Hello) -> Result<(), Ignored> {
        let answer = hello.standing.answer;
        self.turns.views.report(from, hello.view);
        self.readiness
            .active_tags_mut()
            .ask(from, hello.tag.map(Tag::from_bytes).filter(|tag| number_of(tag).is_none()));
        let known_tag = self.peers.known.get(&from).and_then(|peer| peer.hello.as_ref()?.tag);
        // A member that has lost its database may take another payment under the same id.
        if hello.tag.is_some() && hello.tag != known_tag {
            self.events.forget_payments_of(from);
        }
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

    /// Resends the hello during quarantine. Only the hello carries this signer's sweep tag, and it may have been lost.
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
            self.audit.schedule_resend();
            self.peers.own_health.schedule_resend();
            self.say_hello(member, false);
        }
        Ok(())
    }
}
