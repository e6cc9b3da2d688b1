//! Runs a second copy of a member's process. It starts from a copy of the member's disk and has the same keys.

use std::collections::{BTreeMap, VecDeque};

use igra_core::{
    BlockId, Coordinator, Effect, Input, Millis, Now, Records, Step, StoreWarnings, UnixSeconds, rules::Rules,
};
use igra_group::MemberIndex;
use igra_tx::sign;

use crate::{
    disk::Disk,
    fault::Fault,
    feed::read,
    keys::name,
    story,
    world::{START_UTC, TIMING, World},
};

/// The copies that run.
pub(crate) struct SecondCopies<R: Rules>(BTreeMap<MemberIndex, SecondCopy<R>>);

struct SecondCopy<R: Rules> {
    coordinator: Coordinator<R>,
    disk: Disk,
    started: u64,
    node_tip: BlockId,
}

impl<R: Rules> Default for SecondCopies<R> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<R: Rules> World<R> {
    /// Somebody starts the member a second time, elsewhere.
    pub(crate) fn copy(&mut self, member: MemberIndex) {
        self.hit(Fault::TwoCopies, member);
        self.tell(name(member), |_| "runs twice from now on".to_owned());
        let mut disk = self.signers[&member].disk.clone();
        let Ok(records) = Records::load(disk.opened()) else { return };
        let node_tip = records.cursor().unwrap_or(self.chain.below_tip(u64::MAX));
        let (group, policy, started) = (self.group.clone(), self.usual_policy(), self.time);
        let now = Now { monotonic: Millis(0), utc: UnixSeconds(START_UTC + self.time / 1_000) };
        let (coordinator, step) =
            Coordinator::restore_under(group, member, policy, TIMING, records, StoreWarnings::default(), now);
        self.second_copies.0.insert(member, SecondCopy { coordinator, disk, started, node_tip });
        self.perform_as_twin(member, step);
        for other in self.others(member) {
            self.input_to_twin(member, Input::PeerUp(other));
        }
    }

    /// Once a block, each copy gets the updates of its node, and its timers run.
    pub(crate) fn twins_live(&mut self) {
        let members: Vec<MemberIndex> = self.second_copies.0.keys().copied().collect();
        for member in members {
            let (from, to) = (self.second_copies.0[&member].node_tip, self.chain.tip);
            let (chain, wallet) = (self.chain_update(from, to), self.wallet_update(member, to));
            self.second_copy(member).node_tip = to;
            self.input_to_twin(member, Input::Chain(chain));
            self.input_to_twin(member, Input::Wallet(wallet));
            self.input_to_twin(member, Input::Tick);
        }
    }

    fn second_copy(&mut self, member: MemberIndex) -> &mut SecondCopy<R> {
        self.second_copies.0.get_mut(&member).expect("only what runs twice has a copy")
    }

    /// Hands an input to the copy of a member, if there is one.
    pub(crate) fn input_to_twin(&mut self, member: MemberIndex, input: Input) {
        if !self.second_copies.0.contains_key(&member) {
            return;
        }
        let utc = UnixSeconds(START_UTC + self.time / 1_000);
        let monotonic = Millis(self.time - self.second_copy(member).started);
        let told = self.trace.is_some().then(|| story::input(&self.group, &input));
        let step = self.second_copy(member).coordinator.handle(Now { monotonic, utc }, input);
        if let Some(line) = told.and_then(|told| story::step(&told, &step)) {
            self.tell(name(member), |_| format!("(its copy) {line}"));
        }
        self.perform_as_twin(member, step);
    }

    fn perform_as_twin(&mut self, member: MemberIndex, step: Step) {
        self.fingerprint.add(member, &step);
        if !step.writes.is_empty() {
            let second_copy = self.second_copy(member);
            second_copy.disk.commit(step.writes);
            second_copy.coordinator.committed();
        }
        let mut answers = VecDeque::new();
        for effect in step.effects {
            answers.extend(self.effect_of_twin(member, effect));
        }
        for answer in answers {
            self.input_to_twin(member, answer);
        }
    }

    fn effect_of_twin(&mut self, member: MemberIndex, effect: Effect) -> Option<Input> {
        match effect {
            Effect::Send { to, kind, epoch, sequence, body } => {
                let disk = &self.second_copies.0[&member].disk;
                self.checks.leaves(&self.chain, &self.group, member, disk, kind, &body);
                self.sign_and_carry(member, to, kind, (epoch, sequence), &body);
                None
            }
            Effect::Relay { to, envelope } => {
                self.carry(member, to, &envelope);
                None
            }
            Effect::Verify { from, evidence } => {
                let event = read(&evidence)?;
                let proven = self.model.proves(&evidence, &event.payment.event);
                proven.then_some(Input::Verified { from, event })
            }
            Effect::Sign { proposal } => {
                self.checks.bodies.insert(proposal.id(), proposal.clone());
                let keys = &self.signers[&member].keys;
                sign(&self.group, &proposal, member, |hash| keys.sign(hash)).ok().map(Input::Signed)
            }
            Effect::Submit { transaction, replaces } => {
                let id = transaction.id();
                let outcome = self.submit(member, transaction, replaces);
                Some(Input::Submitted { transaction: id, outcome })
            }
            Effect::SubmitRaw { transaction, .. } => {
                self.chain.hand_in_again(&transaction);
                None
            }
            Effect::Draw => Some(Input::Drawn(self.random_hash())),
            Effect::Note(_) => None,
        }
    }
}
