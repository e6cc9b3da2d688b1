//! Decides whether a signer may promise anything now. After a start it first needs a hello from q − 1 other members
//! that know of no promise of this signer which it does not know itself.

use igra_group::MemberIndex;
use igra_tx::ProposalKind;

use crate::{
    Coordinator, RefusalCode, Step,
    gate::Refusal,
    messages::{Heard, Hello, Standing},
    quarantine::FirstStart,
    rules::{Rule, Rules},
};

impl<R: Rules> Coordinator<R> {
    /// Whether this signer may approve or sign a proposal of this kind now. This is checked before every approval and
    /// every partial.
    pub(crate) fn may_promise(&self, kind: ProposalKind) -> Result<(), Refusal> {
        if self.is_halted() {
            return Err(Refusal::new(RefusalCode::Stopped, "this signer is halted"));
        }
        if R::holds(Rule::Greeted) && !self.handshake_done {
            return Err(Refusal::new(
                RefusalCode::Starting,
                "too few others have said hello since the start",
            ));
        }
        if self.first_start == FirstStart::Undecided {
            return Err(Refusal::new(
                RefusalCode::Starting,
                "this member's Kaspa node has not shown the wallet yet",
            ));
        }
        if self.awaits_predecessor() {
            let detail = "the predecessor's coins have not all moved here";
            return Err(Refusal::new(RefusalCode::Predecessor, detail));
        }
        let sweep = kind == ProposalKind::Sweep;
        if R::holds(Rule::SweepsOnly) && self.quarantine.is_some() && !sweep {
            return Err(Refusal::new(RefusalCode::Quarantined, "this signer is in quarantine"));
        }
        let moves = matches!(kind, ProposalKind::Sweep | ProposalKind::Migrate);
        if R::holds(Rule::MovedPaysNothing) && self.past.moved && !moves {
            return Err(Refusal::new(RefusalCode::Moved, "the group moves to its successor"));
        }
        Ok(())
    }

    /// The hello for a peer.
    pub(crate) fn hello(&self, answer: bool) -> Hello {
        Hello {
            promise: self.promise,
            seen: self.group.indices().map(|member| self.promise_seen(member)).collect(),
            view: self.views.view,
            config: self.config,
            policy: self.policy_digest,
            software: env!("CARGO_PKG_VERSION").to_owned(),
            tag: self.own_tag().map(|tag| *tag.as_bytes()),
            standing: Standing {
                heard: self.group.indices().map(|member| self.heard_of(member)).collect(),
                answer,
            },
        }
    }

    fn heard_of(&self, member: MemberIndex) -> Heard {
        if member == self.me { self.own_heard() } else { self.duplicates.heard(member) }
    }

    /// Ends the handshake once enough other members have said hello.
    pub(crate) fn count_hellos(&mut self, step: &mut Step) {
        if self.handshake_done {
            return;
        }
        let needed = usize::from(self.group.quorum().get()) - 1;
        let hellos = self.peers.values().filter_map(|peer| peer.hello.as_ref());
        if hellos.filter(|hello| self.counts(hello)).count() >= needed {
            self.handshake_done = true;
            self.recheck_all();
            self.ask_for_waiting_signatures(step);
            self.leave_due(step);
        }
    }

    /// Whether a hello counts. Its sender must have heard of this start, and must not know of a later promise of this
    /// signer. If it claims one, the hello counts only once that promise was shown, because a claim alone proves
    /// nothing.
    fn counts(&self, hello: &Hello) -> bool {
        let place = usize::from(self.me.0);
        let Some(seen) = hello.seen.get(place) else { return false };
        let own = self.own_heard();
        let since = |heard: &Heard| heard.epoch == own.epoch && heard.sequence <= own.sequence;
        // A member of version 1 does not say what it heard.
        let fresh =
            hello.standing == Standing::default() || hello.standing.heard.get(place).is_some_and(since);
        fresh && *seen <= self.promise
    }
}
