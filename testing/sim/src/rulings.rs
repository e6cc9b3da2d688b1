//! Approvers say yes to large payments, and a guardian stops payments. No member may approve what they hold back.

use std::collections::{BTreeMap, BTreeSet};

use ed25519_dalek::{Signer as _, SigningKey};
use igra_core::{Input, Policy, Ruling, Says, SessionView, UnixSeconds, rules::Rules};
use igra_group::{Above, Approver, ApproverScheme, Digest, Kas, MemberIndex, Period, Sompi};
use igra_tx::EventKey;
use rand::{Rng, seq::SliceRandom};

use crate::{
    fault::Fault,
    feed::Fact,
    keys::name,
    stopped::Stop,
    world::{ScheduledEvent, World},
};

const PEOPLE: [&str; 3] = ["anna", "bo", "cy"];
const GUARDIAN: &str = PEOPLE[0];
const LARGE: Sompi = Sompi(750_000_000);
const APPROVALS: u8 = 2;
const LONGEST_STOP_MS: u64 = 8_000;
/// With disks in turn, a stop must outlast a quarantine.
const LONGEST_STOP_OVER_DISKS_MS: u64 = 60_000;

/// What people have been asked, and what they have signed.
pub(crate) struct Rulings {
    keys: [(Approver, SigningKey); 3],
    /// The first fact under each key, and when the world told it.
    asked: BTreeMap<EventKey, (Fact, u64)>,
    /// Who said yes to an event with this amount.
    yeses: BTreeMap<(EventKey, Sompi), BTreeSet<String>>,
    stops: BTreeMap<Digest, Says>,
    lifted: Vec<Digest>,
    is_guardian_removed: bool,
}

impl Default for Rulings {
    fn default() -> Self {
        let (asked, yeses, stops, lifted, is_guardian_removed) = Default::default();
        Self {
            keys: PEOPLE.map(|name| person(name, [name.as_bytes()[0]; 32])),
            asked,
            yeses,
            stops,
            lifted,
            is_guardian_removed,
        }
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn with_people(&self, mut policy: Policy) -> Policy {
        let oversight = self.scenario.oversight;
        let line = Above {
            amount: Kas(LARGE),
            approvals: APPROVALS,
            approvers: PEOPLE.map(str::to_owned).to_vec(),
            wait: Period::from_seconds(self.scenario.upheavals.wait_seconds()).filter(|_| oversight.wait),
        };
        policy.restrictions.above.extend(oversight.above.then_some(line));
        policy
            .restrictions
            .guardians
            .extend((oversight.stops && !self.rulings.is_guardian_removed).then(|| GUARDIAN.to_owned()));
        policy.restrictions.lifted.clone_from(&self.rulings.lifted);
        if !policy.restrictions.is_empty() {
            policy.people = self.rulings.keys.iter().map(|(person, _)| person.clone()).collect();
        }
        policy
    }

    pub(crate) fn plan_freeze(&mut self) {
        if self.scenario.oversight.stops {
            let at = self.rng.gen_range(0..self.scenario.chaos_ms);
            self.at(at, ScheduledEvent::Stop(None));
        }
    }

    pub(crate) fn people_hear_of(&mut self, fact: Fact) {
        let event = fact.event().payment.event;
        if self.rulings.asked.contains_key(&event) {
            return;
        }
        self.rulings.asked.insert(event, (fact, self.time));
        self.plan_command(event);
        if self.scenario.oversight.stops && self.chaos && self.rng.gen_bool(0.3) {
            self.soon(200, ScheduledEvent::Stop(Some(event)));
        }
    }

    pub(crate) fn guardian_stops(&mut self, event: Option<EventKey>) {
        let says = Says::Stop { time: UnixSeconds(self.time), reason: "a doubt".to_owned(), event };
        let (hash, upheavals) = (says.hash(self.group.id()), self.scenario.upheavals);
        if self.rulings.stops.insert(hash, says).is_some() {
            return;
        }
        let longest = if upheavals.disks_in_turn { LONGEST_STOP_OVER_DISKS_MS } else { LONGEST_STOP_MS };
        self.plan_lift(Stop::Guardian(hash, event), longest);
        if upheavals.new_guardian_keys {
            self.soon(LONGEST_STOP_MS / 2, ScheduledEvent::NewGuardianKey);
        }
        self.issue(Stop::Guardian(hash, event), Fault::GuardianStop);
    }

    /// The guardian signs a stop with her present key.
    pub(crate) fn deliver_guardians_stop(&mut self, member: MemberIndex, stop: Digest) {
        self.rule(member, GUARDIAN, self.rulings.stops[&stop].clone());
    }

    pub(crate) fn lift_by_policy(&mut self, stop: Digest) {
        self.rulings.lifted.push(stop);
        self.members().into_iter().for_each(|member| self.usual(member));
    }

    pub(crate) fn replace_guardians_key(&mut self) {
        self.tell("world", |_| "a new policy lacks the guardian's key".to_owned());
        self.rulings.is_guardian_removed = self.scenario.upheavals.removes_guardian;
        self.rulings.keys[0] = person(GUARDIAN, self.random_hash());
        for member in self.members() {
            self.hit(Fault::NewGuardianKey, member);
            self.usual(member);
        }
    }

    /// Approvers look at one member, and each held payment there gets one more answer.
    pub(crate) fn approvers_look(&mut self) {
        if !self.scenario.oversight.above {
            return;
        }
        let Some(member) = self.honest().choose(&mut self.rng).copied() else { return };
        let Some(coordinator) = &self.signers[&member].coordinator else { return };
        for view in coordinator.held_sessions(None, usize::MAX) {
            self.answer_held(member, &view);
        }
    }

    fn answer_held(&mut self, member: MemberIndex, view: &SessionView) {
        let unanswered = view.above.iter().find(|line| line.lacks() > 0).map(|line| &line.unanswered);
        let Some(person) = unanswered.and_then(|people| people.choose(&mut self.rng)) else { return };
        let Some((&(fact, _), mut amount)) = self.rulings.asked.get(&view.event).zip(view.amount) else {
            return;
        };
        if self.chaos && self.rng.gen_bool(0.5) {
            return self.hit(Fault::ApprovalLate, member);
        }
        if self.chaos && self.rng.gen_bool(0.3) {
            self.hit(Fault::ApprovalOfChanged, member);
            amount.0 += 1;
        }
        self.rulings.yeses.entry((view.event, amount)).or_default().insert(person.clone());
        let payload = Fact { amount: amount.0, ..fact }.event().payment.payload;
        self.rule(member, person, Says::Yes { event: view.event, payload });
    }

    fn rule(&mut self, member: MemberIndex, person: &str, says: Says) {
        let (person, key) = self
            .rulings
            .keys
            .iter()
            .find(|(known, _)| known.name == person)
            .expect("the policy names only these");
        let signature = key.sign(&says.hash(self.group.id()).0).to_bytes();
        let public_key = person.public_key.clone();
        self.input(member, Input::Ruling(Ruling { public_key, says, signature }));
    }

    /// Checks a member's approval of a payment against what people have signed.
    pub(crate) fn check_people_allow(&mut self, member: MemberIndex, event: EventKey) {
        if let Some(why) = self.line_against(member, event) {
            self.checks.fail(format!("{} approves {event:?} {why}", name(member)));
        }
    }

    fn line_against(&self, member: MemberIndex, event: EventKey) -> Option<&'static str> {
        let oversight = self.scenario.oversight;
        let coordinator = self.signers[&member]
            .coordinator
            .as_ref()
            .filter(|_| oversight.above && !self.pays_reserve(&event))?;
        let amount = coordinator.session(&event)?.amount.filter(|amount| *amount > LARGE)?;
        if self.rulings.yeses.get(&(event, amount)).map_or(0, BTreeSet::len) < usize::from(APPROVALS) {
            return Some("without the people that it needs");
        }
        // Members count whole seconds.
        let is_early =
            self.scenario.has_true_clocks() && self.time + 1_000 < self.end_of_wait(&event, amount)?;
        is_early.then_some("before the end of its wait")
    }

    /// When the wait of a payment ends at the earliest, if it has one.
    pub(crate) fn end_of_wait(&self, event: &EventKey, amount: Sompi) -> Option<u64> {
        let waits = self.scenario.oversight.wait && amount > LARGE && !self.pays_reserve(event);
        let (_, asked) = self.rulings.asked.get(event).filter(|_| waits)?;
        Some(asked + self.scenario.upheavals.wait_seconds() * 1_000)
    }
}

fn person(name: &str, secret: [u8; 32]) -> (Approver, SigningKey) {
    let key = SigningKey::from_bytes(&secret);
    let public_key = hex::encode(key.verifying_key());
    (Approver { name: name.to_owned(), scheme: ApproverScheme::Ed25519, public_key }, key)
}
