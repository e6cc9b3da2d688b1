//! Approvers say yes to large payments, and a guardian stops payments. No member may approve what they hold back.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use ed25519_dalek::{Signer as _, SigningKey};
use igra_core::{Input, Policy, Ruling, Says, SessionView, UnixSeconds, rules::Rules};
use igra_group::{Above, Approver, ApproverScheme, Digest, Kas, MemberIndex, Period, Sompi};
use igra_tx::EventKey;
use rand::{Rng, seq::SliceRandom};

use crate::{
    fault::Fault,
    feed::Fact,
    keys::name,
    world::{ScheduledEvent, World},
};

const PEOPLE: [&str; 3] = ["anna", "bo", "cy"];
const GUARDIAN: &str = PEOPLE[0];
const LARGE: Sompi = Sompi(750_000_000);
const APPROVALS: u8 = 2;
const WAIT_SECONDS: u64 = 4;
const LONGEST_STOP_MS: u64 = 8_000;

static KEYS: LazyLock<[(Approver, SigningKey); 3]> = LazyLock::new(|| {
    PEOPLE.map(|name| {
        let key = SigningKey::from_bytes(&[name.as_bytes()[0]; 32]);
        let public_key = hex::encode(key.verifying_key());
        (Approver { name: name.to_owned(), scheme: ApproverScheme::Ed25519, public_key }, key)
    })
});

/// What people have been asked, and what they have signed.
#[derive(Default)]
pub(crate) struct Rulings {
    /// The first fact under each key, and when the world told it.
    asked: BTreeMap<EventKey, (Fact, u64)>,
    /// Who said yes to an event with this amount.
    yeses: BTreeMap<(EventKey, Sompi), BTreeSet<String>>,
    /// The stops that members have written down, with the event of a refusal.
    written: BTreeMap<(MemberIndex, Digest), Option<EventKey>>,
    lifted: Vec<Digest>,
}

impl Rulings {
    pub(crate) fn is_written(&mut self, member: MemberIndex, hash: Digest, says: &Says) {
        self.written.extend(says.is_stop().then(|| ((member, hash), says.event())));
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn with_people(&self, mut policy: Policy) -> Policy {
        let oversight = self.scenario.oversight;
        let line = Above {
            amount: Kas(LARGE),
            approvals: APPROVALS,
            approvers: PEOPLE.map(str::to_owned).to_vec(),
            wait: Period::from_seconds(WAIT_SECONDS).filter(|_| oversight.wait),
        };
        policy.restrictions.above.extend(oversight.above.then_some(line));
        policy.restrictions.guardians.extend(oversight.stops.then(|| GUARDIAN.to_owned()));
        policy.restrictions.lifted.clone_from(&self.rulings.lifted);
        if !policy.restrictions.is_empty() {
            policy.people = KEYS.iter().map(|(person, _)| person.clone()).collect();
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
        if self.scenario.oversight.stops && self.chaos && self.rng.gen_bool(0.3) {
            self.soon(200, ScheduledEvent::Stop(Some(event)));
        }
    }

    /// The guardian gives a stop to one member.
    pub(crate) fn guardian_stops(&mut self, event: Option<EventKey>) {
        let Some(member) = self.honest().choose(&mut self.rng).copied() else { return };
        let says = Says::Stop { time: UnixSeconds(self.time), reason: "a doubt".to_owned(), event };
        self.hit(Fault::GuardianStop, member);
        self.soon(LONGEST_STOP_MS, ScheduledEvent::Lift(says.hash(self.group.id())));
        self.rule(member, GUARDIAN, says);
    }

    pub(crate) fn lift(&mut self, stop: Digest) {
        self.tell("world", |_| format!("a new policy lifts the stop {stop}"));
        self.rulings.lifted.push(stop);
        self.members().into_iter().for_each(|member| self.usual(member));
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
        let (person, key) =
            KEYS.iter().find(|(known, _)| known.name == person).expect("the policy names only these");
        let signature = key.sign(&says.hash(self.group.id()).0).to_bytes();
        self.input(member, Input::Ruling(Ruling { public_key: person.public_key.clone(), says, signature }));
    }

    /// Checks a member's approval of a payment against what people have signed.
    pub(crate) fn check_people_allow(&mut self, member: MemberIndex, event: EventKey) {
        if let Some(why) = self.stop_against(member, event).or_else(|| self.line_against(member, event)) {
            self.checks.fail(format!("{} approves {event:?} {why}", name(member)));
        }
    }

    fn stop_against(&self, member: MemberIndex, event: EventKey) -> Option<&'static str> {
        let lifted = &self.signers[&member].policy.restrictions.lifted;
        let mut known =
            self.rulings.written.iter().filter(|((by, hash), _)| *by == member && !lifted.contains(hash));
        let is_stopped = known.any(|(_, refused)| refused.is_none_or(|refused| refused == event));
        (is_stopped && !self.checks.went_back.contains(&member)).then_some("although a guardian stopped it")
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
        let end = self.rulings.asked.get(&event)?.1 + (WAIT_SECONDS - 1) * 1_000;
        (oversight.wait && self.time < end).then_some("before the end of its wait")
    }
}
