//! The miners, who make blocks and reorganisations. Everything that happens once a block starts here.

use igra_core::rules::Rules;
use igra_group::Sompi;
use rand::{Rng, seq::SliceRandom};

use crate::{
    fault::Fault,
    keys::DEPTHS,
    transaction::Transaction,
    world::{ScheduledEvent, World},
};

/// How long miners need for a block.
pub(crate) const BLOCK_MS: u64 = 500;
const FEES_HIGH_MS: u64 = 6_000;

impl<R: Rules> World<R> {
    /// Makes a block or a reorganisation, and does everything that happens once a block.
    pub(crate) fn mine(&mut self) {
        match self.drawn_reorganisation() {
            Some(depth) => self.reorganise(depth),
            None => self.mine_one(),
        }
        self.evict();
        if self.chaos && self.rng.gen_range(0..10) == 0 {
            let amount = Sompi(self.rng.gen_range(10..60) * 100_000_000);
            self.deposit(200, amount);
        }
        for member in self.members() {
            let most = if self.chaos { BLOCK_MS * (1 + self.scenario.lag) } else { BLOCK_MS / 4 };
            self.soon(most, ScheduledEvent::NodeMoves { signer: member });
            self.trouble_node(member);
            self.trouble_clock(member);
            self.meddle(member);
        }
        if self.strikes_all(Fault::FeeSpike) {
            self.fees_high_until = self.time + FEES_HIGH_MS;
        }
        self.part();
        self.confirm_stores();
        self.replace_next_disk();
        self.revert_if_marked();
        self.resume_members();
        self.release_swept();
        self.confirm_policies();
        self.approvers_look();
        self.twins_live();
        self.successors_live();
        self.at(self.time + BLOCK_MS, ScheduledEvent::Mine);
        let highest = self.chain.highest();
        self.checks.chain(&self.chain, &mut self.model, &self.group, highest, DEPTHS.final_);
        self.check_successors(highest);
        self.check_limits();
    }

    fn drawn_reorganisation(&mut self) -> Option<u64> {
        let deepest = DEPTHS.final_ - 1;
        let kinds = [(Fault::ReorganiseDeep, deepest), (Fault::ReorganiseTen, 10), (Fault::ReorganiseOne, 1)];
        let struck = kinds.into_iter().find(|(fault, _)| self.strikes_all(*fault));
        struck.map(|(fault, most)| match fault {
            Fault::ReorganiseDeep => self.rng.gen_range(1..=most),
            _exact => most,
        })
    }

    fn mine_one(&mut self) {
        let mut wanted: Vec<Transaction> = self.chain.mempool.values().cloned().collect();
        wanted.shuffle(&mut self.rng);
        wanted.retain(|transaction| {
            transaction.proposal().is_none() || !self.strikes_all(Fault::NeverConfirms)
        });
        self.chain.mine(wanted);
    }

    fn reorganise(&mut self, depth: u64) {
        let undone = self.chain.rewind(depth, DEPTHS.final_);
        self.checks.reorganisations += 1;
        self.tell("world", |world| format!("reorganisation of {depth} blocks, to {}", world.chain.tip_daa()));
        for transaction in undone {
            if transaction.proposal().is_none() {
                self.checks.promised.undone(transaction.id());
            } else {
                // Until its node sends the next update, a signer may think that a coin of the undone transactions lacks
                // its tag.
                self.checks.own.unsure = true;
            }
            let kept = match transaction.rival() {
                None => self.rng.gen_bool(0.6).then_some(transaction),
                Some(rival) if self.strikes_all(Fault::DoubleSpend) => Some(rival),
                Some(_) => Some(transaction),
            };
            self.chain.mempool.extend(kept.map(|transaction| (transaction.id(), transaction)));
        }
        let highest = self.chain.highest();
        while self.chain.tip_daa() <= highest {
            self.mine_one();
        }
    }

    /// The mempool forgets a transaction of the group.
    fn evict(&mut self) {
        let ours = self.chain.mempool.values().filter(|transaction| transaction.proposal().is_some());
        let Some(id) = ours.map(Transaction::id).next() else { return };
        if self.strikes_all(Fault::Eviction) {
            self.chain.mempool.remove(&id);
        }
    }
}
