//! Runs real coordinators with real keys in one thread. Their messages arrive without delay, and nothing fails unless a
//! test says so. For faults, use the simulator.

pub mod chain;
mod keyed;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    time::{Duration, Instant},
};

use igra_core::{
    AcceptedBlock, ChainUpdate, Coordinator, Effect, Evidence, Input, Now, Policy, Records, Row, Step,
    StoreWarnings, SubmitOutcome, Timing, To, VerifiedEvent, messages::Header,
};
use igra_group::MemberIndex;

pub use self::{chain::Chain, keyed::Keyed};

/// What a test adds to the members. By default they store nothing, and verify no peer's request.
pub trait Edges {
    /// Returns whether the member can now read the rows from its database.
    fn commit(&mut self, _member: MemberIndex, _rows: Vec<Row>) -> bool {
        false
    }

    fn verify(&self, _evidence: &Evidence) -> Option<VerifiedEvent> {
        None
    }
}

impl Edges for () {}

pub struct Harness<E = ()> {
    pub keyed: Keyed,
    pub chain: Chain,
    pub edges: E,
    pub now: Now,
    /// The members that run.
    pub members: BTreeMap<MemberIndex, Coordinator>,
    /// The members whose messages are dropped, in both directions.
    pub cut_off: BTreeSet<MemberIndex>,
    inbox: VecDeque<(MemberIndex, Input)>,
}

impl<E: Edges> Harness<E> {
    /// No member runs yet.
    pub fn new(keyed: Keyed, edges: E, now: Now) -> Self {
        let (chain, members, cut_off) = (Chain::new(&keyed.group), BTreeMap::new(), BTreeSet::new());
        Self { keyed, chain, edges, now, members, cut_off, inbox: VecDeque::new() }
    }

    /// Starts a member, or restarts it.
    pub fn start(&mut self, member: MemberIndex, policy: Policy, timing: Timing, records: Records) {
        let (group, warnings) = (self.keyed.group.clone(), StoreWarnings::default());
        let (coordinator, step) =
            Coordinator::restore(group, member, policy, timing, records, warnings, self.now);
        self.members.insert(member, coordinator);
        self.perform(member, step);
    }

    /// Shows the members the chain, the wallet and each other. A new member that sees funds at once enters quarantine.
    pub fn meet(&mut self) {
        self.show_chain(None);
        self.show_wallet();
        for member in Vec::from_iter(self.members.keys().copied()) {
            self.tell_others(member, &Input::PeerUp(member));
        }
    }

    pub fn member(&mut self, member: MemberIndex) -> &mut Coordinator {
        self.members.get_mut(&member).expect("the member runs")
    }

    /// Queues an input. [`Self::deliver`] and [`Self::settle`] handle it.
    pub fn tell(&mut self, member: MemberIndex, input: Input) {
        self.inbox.push_back((member, input));
    }

    pub fn tell_all(&mut self, input: &Input) {
        self.inbox.extend(self.members.keys().map(|member| (*member, input.clone())));
    }

    pub fn tell_others(&mut self, except: MemberIndex, input: &Input) {
        let others = self.members.keys().filter(|member| **member != except);
        self.inbox.extend(others.map(|member| (*member, input.clone())));
    }

    pub fn show_chain(&mut self, block: Option<AcceptedBlock>) {
        let update = ChainUpdate { added: Vec::from_iter(block), ..chain::reached(self.chain.tip) };
        self.tell_all(&Input::Chain(update));
    }

    pub fn show_wallet(&mut self) {
        self.tell_all(&Input::Wallet(self.chain.wallet()));
    }

    /// Handles the queued inputs and all that follow from them. `observe` gets each step, with its member and duration.
    pub fn deliver(&mut self, mut observe: impl FnMut(MemberIndex, &Step, Duration)) {
        while let Some((member, input)) = self.inbox.pop_front() {
            let (now, start) = (self.now, Instant::now());
            let step = self.member(member).handle(now, input);
            observe(member, &step, start.elapsed());
            self.perform(member, step);
        }
    }

    /// Like [`Self::deliver`], and also gives the members the ticks that are due.
    pub fn settle(&mut self, mut observe: impl FnMut(MemberIndex, &Step, Duration)) {
        while !self.inbox.is_empty() {
            self.deliver(&mut observe);
            let is_due = |it: &Coordinator| it.next_deadline().is_some_and(|at| at <= self.now.monotonic);
            let due = self.members.iter().filter(|(_, coordinator)| is_due(coordinator));
            self.inbox.extend(due.map(|(member, _)| (*member, Input::Tick)));
        }
    }

    fn perform(&mut self, me: MemberIndex, step: Step) {
        assert_eq!(step.alarms, []);
        if self.edges.commit(me, step.writes) {
            self.member(me).committed();
        }
        for effect in step.effects {
            match effect {
                Effect::Send { to, kind, epoch, sequence, body } => {
                    let (network, group) = (self.keyed.group.network(), self.keyed.group.id());
                    let header = Header { network, group, member: me, epoch, sequence, kind };
                    self.send(me, to, &self.keyed.envelope(&header, &body));
                }
                Effect::Relay { to, envelope } => self.send(me, to, &envelope),
                Effect::Verify { from, evidence } => {
                    let answer =
                        self.edges.verify(&evidence).map(|event| (me, Input::Verified { from, event }));
                    self.inbox.extend(answer);
                }
                Effect::Sign { proposal } => self.tell(me, Input::Signed(self.keyed.sign(&proposal, me))),
                Effect::Submit { transaction, .. } => {
                    let id = transaction.id();
                    self.chain.submit(id, transaction.proposal);
                    self.tell(me, Input::Submitted { transaction: id, outcome: SubmitOutcome::InMempool });
                }
                Effect::Draw => self.tell(me, Input::Drawn([7; 32])),
                Effect::SubmitRaw { .. } | Effect::Note(_) => {}
            }
        }
    }

    fn send(&mut self, from: MemberIndex, to: To, envelope: &[u8]) {
        let hears = |member: &&MemberIndex| {
            let is_meant = (to == To::All && **member != from) || to == To::Member(**member);
            is_meant && !self.cut_off.contains(&from) && !self.cut_off.contains(member)
        };
        let hearers = self.members.keys().filter(hears);
        self.inbox.extend(hearers.map(|member| (*member, Input::Received(envelope.to_vec()))));
    }
}
