//! Arrivals from outside: deposits to the group, and events at the APIs of its signers.

use igra_core::{Input, Intake, VerifiedEvent, rules::Rules};
use igra_group::{MemberIndex, Sompi};
use rand::{Rng, seq::SliceRandom};

use crate::{
    fault::Fault,
    feed::{Fact, Origin},
    keys::name,
    model::{Fate, Reason},
    scenario::NO_DEADLINE,
    transaction::Transaction,
    world::{START_UTC, ScheduledEvent, World},
};

impl<R: Rules> World<R> {
    /// Draws a fact. One in ten pays a stranger, one in ten asks for too much, and one in ten of a client has a
    /// deadline.
    pub(crate) fn fact(&mut self, number: u64) -> Fact {
        let origin =
            if self.scenario.has_bridges { Origin::ALL[self.rng.gen_range(0..3)] } else { Origin::Client };
        let odd = self.rng.gen_range(0..10);
        let deadline = START_UTC + self.rng.gen_range(0..60);
        let amount = self.rng.gen_range(1..=15) * 100_000_000;
        Fact {
            id: origin.id(number),
            recipient: if odd == 0 { 9 } else { self.rng.gen_range(0..4) },
            amount: if odd == 1 { 50_000_000_000 } else { amount },
            deadline: if odd == 2 && origin == Origin::Client { deadline } else { 0 },
        }
    }

    pub(crate) fn deposit(&mut self, place: u64, amount: Sompi) {
        let salt = [place.to_le_bytes(), self.time.to_le_bytes()].concat();
        let deposit = Transaction::deposit(&salt, amount, &self.group);
        self.chain.mempool.insert(deposit.id(), deposit);
    }

    /// The world tells an event to one signer. It tells the event again until a signer takes it.
    pub(crate) fn event(&mut self, fact: Fact) {
        let event = fact.event();
        let key = event.payment.event;
        self.model.tell(&fact);
        self.successors.iter_mut().for_each(|successors| successors.is_told(fact));
        self.total_loss.is_told(fact);
        self.people_hear_of(fact);
        if self.scenario.deadline_seconds < NO_DEADLINE && fact.origin() == Origin::Client {
            self.model.may_stop(key, Reason::Deadline);
        }
        if self.somebody_denies() {
            self.model.may_stop(key, Reason::Denied);
        }
        self.phases.begin(self.signers.keys().copied(), key);
        let up: Vec<MemberIndex> =
            self.honest().into_iter().filter(|member| self.signers[member].coordinator.is_some()).collect();
        let Some(member) = up.choose(&mut self.rng).copied() else {
            return self.soon(2_000, ScheduledEvent::Event(fact));
        };
        // The members of a successor group would be told yet another payment. A message's id is the hash of its content.
        if self.successors.is_none()
            && fact.origin() == Origin::Client
            && self.strikes_all(Fault::PaymentForEach)
        {
            return self.tell_each_differently(&up, fact);
        }
        if self.strikes(Fault::SourceGap, member) {
            self.tell("world", |_| format!("{} misses event {key:?}", name(member)));
            return self.soon(2_000, ScheduledEvent::Event(fact));
        }
        self.tell("world", |_| format!("{} hears of event {key:?}: {fact:?}", name(member)));
        if !self.knock(member, event) {
            self.soon(3_000, ScheduledEvent::Event(fact));
        }
        self.after(member, fact);
    }

    /// A client tells each member a different payment under one id, at the same moment.
    fn tell_each_differently(&mut self, members: &[MemberIndex], fact: Fact) {
        self.tell("world", |_| format!("each member hears of another payment: {fact:?}"));
        for (member, more) in members.iter().zip(1..) {
            let fact = Fact { amount: fact.amount + more, ..fact };
            self.model.tell_differently(&fact);
            self.knock(*member, fact.event());
        }
    }

    /// Plans what may happen to a fact later: it comes again, comes with another amount, is taken back by its source,
    /// or is cancelled.
    fn after(&mut self, member: MemberIndex, fact: Fact) {
        if self.strikes(Fault::SourceDuplicate, member) {
            self.soon(15_000, ScheduledEvent::Event(fact));
        }
        if fact.origin() == Origin::Client && self.strikes(Fault::OtherPayload, member) {
            self.soon(10_000, ScheduledEvent::Repriced(member, Fact { amount: fact.amount + 1, ..fact }));
        }
        if self.chaos && self.scenario.chance(Fault::SourceRemoved) > 0 {
            self.soon(15_000, ScheduledEvent::Withdrawn(fact));
        }
        if self.may_strike(Fault::Cancel) {
            self.soon(10_000, ScheduledEvent::Cancelled(fact));
        }
    }

    /// The same event comes with another amount to the signer that took it.
    pub(crate) fn repriced(&mut self, member: MemberIndex, fact: Fact) {
        let key = fact.event().payment.event;
        // A first payload that was lost with the process does not count.
        let known = self.signers[&member]
            .coordinator
            .as_ref()
            .is_some_and(|coordinator| coordinator.session(&key).is_some());
        if !self.chaos || !known {
            return;
        }
        self.hit(Fault::OtherPayload, member);
        self.model.tell(&fact);
        self.tell("world", |_| format!("{} hears of another amount: {fact:?}", name(member)));
        self.input(member, Input::Event(fact.event()));
    }

    /// The source takes an event back: no verifier accepts its evidence any more.
    pub(crate) fn withdrawn(&mut self, fact: &Fact) {
        if self.strikes_all(Fault::SourceRemoved) {
            let key = fact.event().payment.event;
            self.model.withdraw(key);
            self.tell("world", |_| format!("the source takes event {key:?} back"));
            // A new policy makes signers ask their verifiers again.
            self.members().into_iter().for_each(|member| self.read_policy(member));
        }
    }

    /// Gives an event to a signer as its API does, which asks first. Returns false if another signer must get the
    /// event.
    fn knock(&mut self, member: MemberIndex, event: VerifiedEvent) -> bool {
        let now = self.now(member);
        let Some(coordinator) = self.signers[&member].coordinator.as_ref() else { return false };
        let usual = self.signers[&member].policy == self.usual_policy();
        match (coordinator.intake(&event, now), self.model.fate(&event.payment.event)) {
            (Intake::Denied(_), Fate::MustNot | Fate::May) => true,
            (Intake::Denied(_), Fate::Must) if !usual => false,
            (Intake::Full { .. }, _) => false,
            (Intake::Denied(denial), Fate::Must) => {
                self.checks.fail(format!("an allowed event is denied: {denial:?}"));
                true
            }
            (Intake::New, Fate::MustNot) if !self.signers[&member].policy.anyone => {
                self.checks.fail("a forbidden event is let in".to_owned());
                true
            }
            (Intake::New | Intake::Same(_) | Intake::Replayed { .. } | Intake::Final(_), _) => {
                self.input(member, Input::Event(event));
                true
            }
        }
    }
}
