//! The successor group. Its members run from the migration on and hear of the same events. They must not pay what the
//! old group paid or may still pay.
//!
//! They are honest, but their processes, disks, messages and nodes fail like those of others. Each gets the updates of
//! its node once a block.

use std::collections::BTreeMap;

use igra_core::{
    BlockId, Coordinator, Effect, EvidenceFault, Input, Intake, Millis, Note, Now, Records, Step,
    StoreWarnings, To, UnixSeconds, messages,
    rules::{Rule, Rules},
};
use igra_group::{Group, MemberIndex};
use igra_tx::sign;
use rand::{Rng, seq::SliceRandom};

use crate::{
    checks::Checks,
    disk::Disk,
    fault::Fault,
    feed::{Fact, policy, read},
    keys::{DEPTHS, Keys, Shape, name, successor},
    network::Way,
    story,
    world::{START_UTC, ScheduledEvent, TIMING, World},
};

pub(crate) struct Successors<R: Rules> {
    pub group: Group,
    checks: Checks,
    members: BTreeMap<MemberIndex, Successor<R>>,
    /// The facts that the world has told so far.
    facts: Vec<Fact>,
}

struct Successor<R: Rules> {
    coordinator: Option<Coordinator<R>>,
    disk: Disk,
    keys: Keys,
    life: u64,
    started: u64,
    node_tip: BlockId,
    /// When it starts again.
    back_at: u64,
}

impl<R: Rules> Successors<R> {
    pub fn of(shape: Shape) -> Self {
        let (group, keys) = successor(shape);
        let successor = |keys| Successor {
            coordinator: None,
            disk: Disk::default(),
            keys,
            life: 0,
            started: 0,
            node_tip: BlockId::from_bytes([0; 32]),
            back_at: u64::MAX,
        };
        let members = keys.into_iter().map(|(member, keys)| (member, successor(keys))).collect();
        Self { group, checks: Checks::default(), members, facts: Vec::new() }
    }

    /// Some of the members will hear of this fact.
    pub fn is_told(&mut self, fact: Fact) {
        self.facts.push(fact);
    }

    fn up(&self) -> Vec<MemberIndex> {
        let up = self.members.iter().filter(|(_, successor)| successor.coordinator.is_some());
        up.map(|(member, _)| *member).collect()
    }
}

impl<R: Rules> World<R> {
    /// Starts the members with empty disks, before their group's first coin.
    pub(crate) fn start_successors(&mut self) {
        for member in self.successor_members() {
            self.successor_member(member).back_at = self.time;
            self.start_successor(member);
        }
    }

    /// Once a block, the members get the updates of their nodes, their timers run, and one of them may hear of an
    /// event.
    pub(crate) fn successors_live(&mut self) {
        for member in self.successor_members() {
            self.start_successor(member);
            self.show_successor(member);
            self.input_to_successor(member, Input::Tick);
        }
        self.tell_a_successor();
    }

    /// Checks the transactions of the successor group, and reports its first violation.
    pub(crate) fn check_successors(&mut self, highest: u64) {
        let Some(successors) = &mut self.successors else { return };
        successors.checks.chain(&self.chain, &mut self.model, &successors.group, highest, DEPTHS.final_);
        if let Some(violation) = successors.checks.violation.take() {
            self.checks.fail(format!("in the new group: {violation}"));
        }
    }

    /// The thing that the successor group still waits for, if any: a member that may not promise yet, or an event that
    /// has not ended.
    pub(crate) fn successors_wait(&self) -> Option<String> {
        let successors = self.successors.as_ref()?;
        let coordinators = successors
            .members
            .iter()
            .filter_map(|(member, successor)| Some((*member, successor.coordinator.as_ref()?)));
        for (member, coordinator) in coordinators.clone() {
            let view = coordinator.view().predecessor;
            if let Some(view) = view.filter(|view| R::holds(Rule::AwaitsPredecessor) && view.begun.is_none())
            {
                return Some(format!("{} of the new group waits: {:?}", name(member), view.awaited));
            }
        }
        if successors.up().len() < successors.members.len() {
            return Some("somebody of the new group is not up".to_owned());
        }
        let unheard = |fact: &&Fact| {
            let (evidence, event) = (fact.event().evidence, fact.event().payment.event);
            let lasts = self.model.proves(&evidence, &event) && !self.model.may_stay(&event);
            let known = coordinators.clone().all(|(_, coordinator)| coordinator.session(&event).is_some());
            lasts && !fact.is_forbidden() && !known
        };
        if let Some(fact) = successors.facts.iter().find(unheard) {
            return Some(format!("not everybody of the new group knows of {fact:?}"));
        }
        let open = successors.checks.unpaid(coordinators, &self.model, &[]);
        let (member, view) = open.first()?;
        Some(format!("{} of the new group sees no end of an allowed event: {view:?}", name(*member)))
    }

    /// Hands an input to a successor member. If the input is for one life, it is dropped once the member has died.
    pub(crate) fn reach_successor(&mut self, member: MemberIndex, life: Option<u64>, input: Input) {
        if life.is_none_or(|life| life == self.successor_member(member).life) {
            self.input_to_successor(member, input);
        }
    }

    fn successor_members(&self) -> Vec<MemberIndex> {
        self.successors.iter().flat_map(|successors| successors.members.keys().copied()).collect()
    }

    fn successor_member(&mut self, member: MemberIndex) -> &mut Successor<R> {
        let successors = self.successors.as_mut().expect("only a group that moves has successors");
        successors.members.get_mut(&member).expect("the new group has every member")
    }

    fn start_successor(&mut self, member: MemberIndex) {
        let time = self.time;
        let genesis = self.chain.below_tip(u64::MAX);
        let successor = self.successor_member(member);
        if successor.coordinator.is_some() || successor.back_at > time {
            return;
        }
        let records = match Records::load(successor.disk.opened()) {
            Ok(records) => records,
            Err(error) => {
                return self.checks.fail(format!("a successor member cannot read its records: {error}"));
            }
        };
        (successor.started, successor.node_tip) = (time, records.cursor().unwrap_or(genesis));
        successor.life += 1;
        let now = self.successors_now(member);
        let Some(group) = self.successors.as_ref().map(|successors| successors.group.clone()) else { return };
        let (coordinator, step) = Coordinator::restore_under(
            group,
            member,
            policy(),
            TIMING,
            records,
            StoreWarnings::default(),
            now,
        );
        self.successor_member(member).coordinator = Some(coordinator);
        self.tell(name(member), |_| "(of the new group) starts".to_owned());
        self.perform_as_successor(member, step);
        self.meet_successors(member, Input::PeerUp);
        for other in self.successor_members().into_iter().filter(|other| *other != member) {
            self.input_to_successor(member, Input::PeerUp(other));
        }
    }

    fn meet_successors(&mut self, member: MemberIndex, input: fn(MemberIndex) -> Input) {
        for successor in self.successor_members().into_iter().filter(|successor| *successor != member) {
            let life = Some(self.successor_member(successor).life);
            self.soon(100, ScheduledEvent::ToSuccessor { successor, life, input: Box::new(input(member)) });
        }
    }

    fn successors_now(&mut self, member: MemberIndex) -> Now {
        let monotonic = Millis(self.time - self.successor_member(member).started);
        Now { monotonic, utc: UnixSeconds(START_UTC + self.time / 1_000) }
    }

    fn show_successor(&mut self, member: MemberIndex) {
        let lag = if self.chaos { self.rng.gen_range(0..=self.scenario.lag) } else { 0 };
        let (from, to) = (self.successor_member(member).node_tip, self.chain.below_tip(lag));
        let behind = self.chain.is_in_chain(&from) && self.chain.block(&from).daa > self.chain.block(&to).daa;
        let Some(successors) = self.successors.as_ref().filter(|_| !behind) else { return };
        let chain = self.chain_update_for(&successors.group, from, to);
        let wallet = self.wallet_update_for(&successors.group, to);
        self.successor_member(member).node_tip = to;
        self.input_to_successor(member, Input::Chain(chain));
        self.input_to_successor(member, Input::Wallet(wallet));
    }

    /// Sometimes tells one fact to one member. The same fact may come several times.
    fn tell_a_successor(&mut self) {
        let Some(successors) = self.successors.as_ref() else { return };
        let (up, often) = (successors.up(), self.rng.gen_range(0..3) == 0);
        let (Some(member), Some(fact)) = (up.choose(&mut self.rng), successors.facts.choose(&mut self.rng))
        else {
            return;
        };
        let (member, event) = (*member, fact.event());
        let now = self.successors_now(member);
        let denied =
            |coordinator: &Coordinator<R>| matches!(coordinator.intake(&event, now), Intake::Denied(_));
        if often
            && self.model.proves(&event.evidence, &event.payment.event)
            && self
                .successor_member(member)
                .coordinator
                .as_ref()
                .is_some_and(|coordinator| !denied(coordinator))
        {
            self.input_to_successor(member, Input::Event(event));
        }
    }

    fn input_to_successor(&mut self, member: MemberIndex, input: Input) {
        let now = self.successors_now(member);
        let told = self.trace.is_some().then(|| story::input(&self.group, &input));
        let Some(coordinator) = self.successor_member(member).coordinator.as_mut() else { return };
        let step = coordinator.handle(now, input);
        if let Some(line) = told.and_then(|told| story::step(&told, &step)) {
            self.tell(name(member), |_| format!("(of the new group) {line}"));
        }
        self.perform_as_successor(member, step);
    }

    fn perform_as_successor(&mut self, member: MemberIndex, step: Step) {
        self.fingerprint.add(member, &step);
        for alarm in &step.alarms {
            self.checks.fail(format!("{} of the new group raises an alarm: {alarm:?}", name(member)));
        }
        let dies = self.may_strike(Fault::Kill);
        let most = if dies { self.rng.gen_range(0..=step.effects.len()) } else { step.effects.len() };
        if !step.writes.is_empty() {
            let successor = self.successor_member(member);
            successor.disk.commit(step.writes);
            successor.coordinator.iter_mut().for_each(Coordinator::committed);
        }
        for effect in step.effects.into_iter().take(most) {
            self.effect_of_successor(member, effect);
        }
        if dies {
            self.kill_successor(member);
        }
    }

    fn kill_successor(&mut self, member: MemberIndex) {
        let loses = self.may_strike(Fault::LostWrite);
        let unsynced = self.successor_member(member).disk.unsynced();
        let kept = if loses { self.rng.gen_range(0..=unsynced) } else { unsynced };
        let back_at = self.time + self.scenario.restart_ms;
        let successor = self.successor_member(member);
        successor.disk.crash(kept);
        (successor.coordinator, successor.back_at) = (None, back_at);
        successor.life += 1;
        self.tell(name(member), |_| "(of the new group) dies".to_owned());
        self.meet_successors(member, Input::PeerDown);
    }

    fn effect_of_successor(&mut self, member: MemberIndex, effect: Effect) {
        match effect {
            Effect::Send { to, kind, epoch, sequence, body } => {
                let Some(Successors { group, checks, members, .. }) = &mut self.successors else { return };
                checks.leaves(&self.chain, group, member, &members[&member].disk, kind, &body);
                checks.said(kind, &body);
                let (network, id) = (group.network(), group.id());
                let header = messages::Header { network, group: id, member, epoch, sequence, kind };
                match messages::sign_message(&header, &body, |bytes| {
                    members[&member].keys.sign_message(bytes)
                }) {
                    Ok(envelope) => self.carry_to_successors(member, to, &envelope),
                    Err(error) => checks.fail(format!("a {kind:?} that no message carries: {error}")),
                }
            }
            Effect::Relay { to, envelope } => self.carry_to_successors(member, to, &envelope),
            Effect::Verify { from, evidence } => {
                let event =
                    read(&evidence).filter(|event| self.model.proves(&evidence, &event.payment.event));
                self.answer_successor(
                    member,
                    100,
                    match event {
                        Some(event) => Input::Verified { from, event },
                        None => {
                            let (code, fault) = ("shape".to_owned(), EvidenceFault::Malformed);
                            Input::VerifyFailed { from, evidence, code, fault }
                        }
                    },
                );
            }
            Effect::Sign { proposal } => {
                let Some(Successors { group, checks, members, .. }) = &mut self.successors else { return };
                checks.bodies.insert(proposal.id(), proposal.clone());
                match sign(group, &proposal, member, |hash| members[&member].keys.sign(hash)) {
                    Ok(partial) => self.answer_successor(member, 20, Input::Signed(partial)),
                    Err(error) => checks.fail(format!("{} cannot sign: {error}", name(member))),
                }
            }
            Effect::Submit { transaction, replaces } => {
                let id = transaction.id();
                let tip = self.successor_member(member).node_tip;
                let outcome = self.submit_at(tip, transaction, replaces);
                self.answer_successor(member, 50, Input::Submitted { transaction: id, outcome });
            }
            Effect::SubmitRaw { transaction, .. } => self.chain.hand_in_again(&transaction),
            Effect::Draw => {
                let drawn = self.random_hash();
                self.answer_successor(member, 5, Input::Drawn(drawn));
            }
            Effect::Note(Note::Final { transaction, .. }) => {
                if let Some(successors) = &mut self.successors {
                    successors.checks.says_final(&self.chain, member, &transaction);
                }
            }
            Effect::Note(Note::TagDrawn { tag }) => {
                if let Some(successors) = &mut self.successors {
                    successors.checks.own.announced(Some(*tag.as_bytes()));
                }
            }
            Effect::Note(_) => {}
        }
    }

    fn answer_successor(&mut self, successor: MemberIndex, most_ms: u64, input: Input) {
        let life = Some(self.successor_member(successor).life);
        self.soon(most_ms, ScheduledEvent::ToSuccessor { successor, life, input: Box::new(input) });
    }

    fn carry_to_successors(&mut self, from: MemberIndex, to: To, envelope: &[u8]) {
        let (way, to) = match to {
            To::All => (Way::Gossip, self.successor_members()),
            To::Member(member) => (Way::Stream, vec![member]),
        };
        for successor in to.into_iter().filter(|successor| *successor != from) {
            let by_chance = self.chaos && self.rng.gen_range(0..1_000) < self.scenario.gossip_loss;
            if (way == Way::Gossip && by_chance) || self.may_strike(Fault::Loss) {
                continue;
            }
            let most = if self.may_strike(Fault::Delay) { 5_000 } else { self.scenario.latency_ms };
            let input = Box::new(Input::Received(envelope.to_vec()));
            self.soon(most, ScheduledEvent::ToSuccessor { successor, life: None, input });
        }
    }
}
