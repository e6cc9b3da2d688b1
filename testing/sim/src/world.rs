//! The world of a run: virtual time, and a queue of scheduled events. All differences between two runs come from the
//! seed.

use std::collections::BTreeMap;

use igra_core::{
    Input, Millis, Timing,
    rules::{Rules, Strict},
};
use igra_group::{Group, MemberIndex, Sompi};
use igra_tx::EventKey;
use rand::{Rng, SeedableRng, rngs::StdRng};

use crate::{
    chain::Chain, checks::Checks, fault::Fault, feed::Fact, fingerprint::Fingerprint, keys::group,
    liar::Liars, life::Signer, matrix::Matrix, miners::BLOCK_MS, model::Model, network::Network,
    new_disks::NewDisks, phases::Phases, recorder::Recorder, rulings::Rulings, scenario::Scenario,
    second_copy::SecondCopies, snapshots::Snapshots, stopped::Stop, story, successors::Successors,
    total_loss::TotalLoss,
};

/// The wall clock time at the start of a run.
pub(crate) const START_UTC: u64 = 1_800_000_000;
// The limit grows with time, because groups go on talking while they wait.
const MAX_HAPPENINGS: u64 = 100_000;
const MAX_PER_SECOND: u64 = 1_000;
/// After each restart, the members exchange all open proposals again, and that exchange may bring the next crash.
const MAX_PER_CRASH: u64 = 300;

pub(crate) const TIMING: Timing = Timing {
    view_timeout: Millis(1_000),
    view_timeout_cap: Millis(8_000),
    rank_delay: Millis(200),
    catch_up: Millis(2_000),
};

/// The order in which a signer's loop carries out the writes and the effects of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    WritesFirst,
    /// Wrong on purpose.
    EffectsFirst,
}

/// An event in the queue of the run.
pub(crate) enum ScheduledEvent {
    Deliver {
        to: MemberIndex,
        envelope: Vec<u8>,
    },
    Tick {
        signer: MemberIndex,
        life: u64,
    },
    TurnEnds {
        signer: MemberIndex,
        life: u64,
    },
    Answer {
        signer: MemberIndex,
        life: u64,
        input: Box<Input>,
    },
    NodeMoves {
        signer: MemberIndex,
    },
    /// A signer notices that a peer is not there.
    Missed {
        signer: MemberIndex,
        life: u64,
        peer: MemberIndex,
    },
    Mine,
    Event(Fact),
    Repriced(MemberIndex, Fact),
    Withdrawn(Fact),
    Cancelled(Fact),
    Restart(MemberIndex),
    NodeUp(MemberIndex),
    ClockRuns(MemberIndex),
    /// The member gets its usual policy and configuration again.
    Usual(MemberIndex),
    /// A disk goes back in time.
    GoesBack(MemberIndex, Fault),
    /// A second process of this member starts.
    Copied(MemberIndex),
    Lie(MemberIndex),
    /// The member goes away for a long time.
    Leaves(MemberIndex),
    /// All disks are copied.
    BackUp,
    /// An administrator gives the member the history that it lacks.
    HistoryFound(MemberIndex),
    /// The group gets a successor.
    Moves,
    /// An input for a successor member. It is dropped if the member has died since.
    ToSuccessor {
        successor: MemberIndex,
        life: Option<u64>,
        input: Box<Input>,
    },
    /// Thieves deliver a policy.
    Theft,
    /// The guardian refuses this event, or freezes the group.
    Stop(Option<EventKey>),
    /// Somebody stops this event in some way.
    Command(EventKey),
    Lift(Stop),
    NewGuardianKey,
    /// All clocks step by so many seconds.
    ClocksStep(i64),
    Heal,
    Calm,
}

pub(crate) struct World<R: Rules> {
    pub scenario: Scenario,
    pub order: Order,
    pub group: Group,
    pub rng: StdRng,
    pub time: u64,
    queue: BTreeMap<(u64, u64), ScheduledEvent>,
    happened: u64,
    scheduled: u64,
    pub signers: BTreeMap<MemberIndex, Signer<R>>,
    pub liars: Liars,
    pub second_copies: SecondCopies<R>,
    pub network: Network,
    pub chain: Chain,
    /// Nodes ask for a thousandfold fee until this time.
    pub fees_high_until: u64,
    pub model: Model,
    pub checks: Checks,
    pub phases: Phases,
    pub matrix: Matrix,
    pub chaos: bool,
    /// The group has a successor.
    pub moving: bool,
    pub successors: Option<Successors<R>>,
    pub total_loss: TotalLoss,
    pub rulings: Rulings,
    pub new_disks: NewDisks,
    pub snapshots: Snapshots,
    pub trace: Option<Vec<String>>,
    pub recorder: Option<Recorder>,
    pub fingerprint: Fingerprint,
}

/// The result of a run.
#[derive(Clone, Debug, Default)]
pub struct Report {
    pub seed: u64,
    pub violation: Option<String>,
    pub happenings: u64,
    pub virtual_ms: u64,
    pub paid: usize,
    pub voided: usize,
    pub crashes: u64,
    pub reorganisations: u64,
    /// Members that lied.
    pub liars: usize,
    pub matrix: Matrix,
    pub trace: Vec<String>,
    pub fingerprint: Fingerprint,
}

/// Runs one seed under a set of rules, in its own scenario or in another one.
pub fn run<R: Rules>(seed: u64, scenario: Option<Scenario>, order: Order, trace: bool) -> Report {
    let mut rng = StdRng::seed_from_u64(seed);
    let drawn = Scenario::draw(seed, &mut rng);
    let mut world = World::<R>::new(scenario.unwrap_or(drawn), rng, order, trace);
    world.run_out();
    world.report(seed)
}

/// Runs one seed with all rules, and keeps its messages and records.
pub fn record(seed: u64) -> Recorder {
    let mut rng = StdRng::seed_from_u64(seed);
    let scenario = Scenario::draw(seed, &mut rng);
    let mut world = World::<Strict>::new(scenario, rng, Order::WritesFirst, false);
    world.recorder = Some(Recorder::default());
    world.run_out();
    world.recorder.unwrap_or_default()
}

impl<R: Rules> World<R> {
    fn new(scenario: Scenario, rng: StdRng, order: Order, trace: bool) -> Self {
        let (group, keys) = group(scenario.shape);
        let successors = (scenario.moves_ms > 0).then(|| Successors::of(scenario.shape));
        let successor = successors.as_ref().map(|successors| successors.group.clone());
        let chain = Chain::new([group.clone()].into_iter().chain(successor).collect());
        let signers = keys.into_iter().map(|(member, keys)| (member, Signer::new(keys, chain.tip)));
        Self {
            signers: signers.collect(),
            liars: Liars::of(&scenario),
            second_copies: SecondCopies::default(),
            checks: Checks::of(&scenario),
            scenario,
            order,
            group,
            rng,
            time: 0,
            queue: BTreeMap::new(),
            happened: 0,
            scheduled: 0,
            network: Network::default(),
            chain,
            fees_high_until: 0,
            model: Model::default(),
            phases: Phases::default(),
            matrix: Matrix::default(),
            chaos: true,
            moving: false,
            successors,
            total_loss: TotalLoss::default(),
            rulings: Rulings::default(),
            new_disks: NewDisks::default(),
            snapshots: Snapshots::default(),
            trace: trace.then(Vec::new),
            recorder: None,
            fingerprint: Fingerprint::default(),
        }
    }

    fn run_out(&mut self) {
        self.start();
        while self.checks.violation.is_none() && !self.is_done() {
            let Some((at, happening)) = self.queue.pop_first() else { break };
            self.time = at.0;
            self.happened += 1;
            self.happen(happening);
        }
        for (member, signer) in &self.signers {
            self.checks.audit_log(*member, &signer.disk);
        }
    }

    fn start(&mut self) {
        self.tell("world", |world| world.scenario.to_string());
        // The group is new: its signers have seen its wallet before the first coin and the first fault.
        self.chaos = false;
        for member in self.members() {
            self.signer(member).policy = self.usual_policy();
            self.start_signer(member);
        }
        self.chaos = true;
        for place in 0..self.scenario.deposits {
            let amount = Sompi(self.rng.gen_range(10..60) * 100_000_000);
            self.deposit(place, amount);
        }
        // Coins are deep enough before the first event.
        for _ in 0..6 {
            self.chain.mine(self.chain.mempool.values().cloned().collect());
        }
        for member in self.members() {
            self.soon(BLOCK_MS, ScheduledEvent::NodeMoves { signer: member });
        }
        for id in 0..self.scenario.events {
            let at = self.rng.gen_range(0..self.scenario.chaos_ms * 2 / 3);
            let fact = self.fact(id);
            self.at(at, ScheduledEvent::Event(fact));
        }
        self.plan_faulty();
        self.plan_theft();
        self.plan_freeze();
        self.plan_surpluses();
        self.plan_new_disks();
        self.plan_clock_steps();
        if let Some(member) = self.scenario.away {
            let at = self.rng.gen_range(0..self.scenario.chaos_ms / 2);
            self.at(at, ScheduledEvent::Leaves(member));
        }
        if self.scenario.total_loss {
            let at = self.rng.gen_range(0..self.scenario.chaos_ms / 2);
            self.at(at, ScheduledEvent::BackUp);
        }
        if self.scenario.moves_ms > 0 {
            self.at(self.scenario.moves_ms, ScheduledEvent::Moves);
        }
        self.at(BLOCK_MS, ScheduledEvent::Mine);
        self.at(self.scenario.chaos_ms, ScheduledEvent::Calm);
    }

    /// Plans the faults of the faulty members.
    fn plan_faulty(&mut self) {
        for (member, fault) in self.scenario.restored.clone() {
            let at = self.rng.gen_range(0..self.scenario.chaos_ms);
            self.at(at, ScheduledEvent::GoesBack(member, fault));
        }
        for (member, faults) in self.scenario.faulty.clone() {
            for fault in faults {
                let at = self.rng.gen_range(0..self.scenario.chaos_ms);
                match fault {
                    Fault::RestoredRecent | Fault::RestoredOld | Fault::Emptied => {
                        self.at(at, ScheduledEvent::GoesBack(member, fault));
                    }
                    Fault::TwoCopies => self.at(at, ScheduledEvent::Copied(member)),
                    _habit => self.at(0, ScheduledEvent::Lie(member)),
                }
            }
        }
    }

    pub(crate) fn at(&mut self, time: u64, happening: ScheduledEvent) {
        self.scheduled += 1;
        self.queue.insert((time, self.scheduled), happening);
    }

    pub(crate) fn soon(&mut self, most_ms: u64, happening: ScheduledEvent) {
        let delay = self.rng.gen_range(0..=most_ms);
        self.at(self.time + delay, happening);
    }

    /// Whether a fault strikes this member now, which happens only in the first phase. If so, it is counted.
    pub(crate) fn strikes(&mut self, fault: Fault, member: MemberIndex) -> bool {
        let strikes = self.may_strike(fault);
        if strikes {
            self.hit(fault, member);
        }
        strikes
    }

    /// Like [`Self::strikes`], for a fault that strikes all members.
    pub(crate) fn strikes_all(&mut self, fault: Fault) -> bool {
        let strikes = self.may_strike(fault);
        if strikes {
            self.members().into_iter().for_each(|member| self.hit(fault, member));
        }
        strikes
    }

    /// Whether a fault strikes now. Nothing is counted.
    pub(crate) fn may_strike(&mut self, fault: Fault) -> bool {
        let chance = if self.chaos { self.scenario.chance(fault) } else { 0 };
        chance > 0 && self.rng.gen_range(0..1_000) < chance
    }

    /// Counts the phases of events that a fault met at a member.
    pub(crate) fn hit(&mut self, fault: Fault, member: MemberIndex) {
        for phase in self.phases.at(member) {
            self.matrix.count(fault, phase);
        }
    }

    /// Adds a line to the story.
    pub(crate) fn tell(&mut self, who: &str, line: impl FnOnce(&Self) -> String) {
        if self.trace.is_some() {
            let line = format!("{:>7} ms  {who:<8} {}", self.time, line(self));
            self.trace.iter_mut().for_each(|lines| lines.push(line.clone()));
        }
    }

    fn happen(&mut self, happening: ScheduledEvent) {
        let seconds = self.time / 1_000;
        if self.happened > MAX_HAPPENINGS + MAX_PER_SECOND * seconds + MAX_PER_CRASH * self.checks.crashes {
            let happened = self.happened;
            self.checks.fail(format!("{happened} happenings in {seconds} s: the group talks without end"));
        }
        match happening {
            ScheduledEvent::Deliver { to, envelope } => self.deliver(to, envelope),
            ScheduledEvent::Tick { signer, life } => self.tick(signer, life),
            ScheduledEvent::TurnEnds { signer, life } => {
                if self.signers[&signer].life == life {
                    self.end_turn(signer);
                }
            }
            ScheduledEvent::Answer { signer, life, input } => {
                if self.signers[&signer].life == life {
                    self.input(signer, *input);
                }
            }
            ScheduledEvent::Missed { signer, life, peer } => self.missed(signer, life, peer),
            ScheduledEvent::NodeMoves { signer } => self.node_moves(signer),
            ScheduledEvent::Mine => self.mine(),
            ScheduledEvent::Event(fact) => self.event(fact),
            ScheduledEvent::Repriced(signer, fact) => self.repriced(signer, fact),
            ScheduledEvent::Withdrawn(fact) => self.withdrawn(&fact),
            ScheduledEvent::Cancelled(fact) => self.cancel(fact.event().payment.event),
            ScheduledEvent::Restart(signer) => self.start_signer(signer),
            ScheduledEvent::NodeUp(signer) => self.node_up(signer),
            ScheduledEvent::ClockRuns(signer) => self.signer(signer).clock.run(),
            ScheduledEvent::Usual(signer) => self.usual(signer),
            ScheduledEvent::GoesBack(signer, fault) => self.goes_back(signer, fault),
            ScheduledEvent::Copied(signer) => self.copy(signer),
            ScheduledEvent::Lie(signer) => self.lie_again(signer),
            ScheduledEvent::Leaves(signer) => self.leaves(signer),
            ScheduledEvent::BackUp => self.back_up_everything(),
            ScheduledEvent::HistoryFound(signer) => self.give_history(signer),
            ScheduledEvent::Moves => self.begin_move(),
            ScheduledEvent::ToSuccessor { successor, life, input } => {
                self.reach_successor(successor, life, *input)
            }
            ScheduledEvent::Theft => self.steal(),
            ScheduledEvent::Stop(event) => self.guardian_stops(event),
            ScheduledEvent::Lift(stop) => self.lift(stop),
            ScheduledEvent::Command(event) => self.command(event),
            ScheduledEvent::NewGuardianKey => self.replace_guardians_key(),
            ScheduledEvent::ClocksStep(seconds) => self.step_all_clocks(seconds),
            ScheduledEvent::Heal => self.heal(),
            ScheduledEvent::Calm => self.calm_down(),
        }
    }

    pub(crate) fn members(&self) -> Vec<MemberIndex> {
        self.signers.keys().copied().collect()
    }

    pub(crate) fn others(&self, member: MemberIndex) -> Vec<MemberIndex> {
        self.signers.keys().copied().filter(|other| *other != member).collect()
    }

    /// Members that keep to the protocol and have the records they wrote.
    pub(crate) fn honest(&self) -> Vec<MemberIndex> {
        self.signers.keys().copied().filter(|member| !self.scenario.faulty.contains_key(member)).collect()
    }

    pub(crate) fn signer(&mut self, member: MemberIndex) -> &mut Signer<R> {
        self.signers.get_mut(&member).expect("the world has every member")
    }

    fn report(self, seed: u64) -> Report {
        Report {
            seed,
            violation: self.checks.violation.as_deref().map(story::shortened),
            happenings: self.happened,
            virtual_ms: self.time,
            paid: self.model.paid(),
            voided: self.model.voided(),
            crashes: self.checks.crashes,
            reorganisations: self.checks.reorganisations,
            liars: self.liars.count(),
            matrix: self.matrix,
            trace: self.trace.unwrap_or_default(),
            fingerprint: self.fingerprint,
        }
    }
}
