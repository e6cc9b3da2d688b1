//! A member that is away for longer than its node remembers. It cannot see any more what happened meanwhile.

use igra_core::{BlockId, ChainUpdate, rules::Rules};
use igra_group::MemberIndex;
use rand::Rng;

use crate::{
    fault::Fault,
    keys::{DEPTHS, name},
    world::{ScheduledEvent, World},
};

/// How many blocks such a node remembers: a little more than a reorganisation can undo.
const REMEMBERED: u64 = DEPTHS.final_ + 4;
const AWAY_MS: std::ops::Range<u64> = 16_000..24_000;

impl<R: Rules> World<R> {
    pub(crate) fn leaves(&mut self, member: MemberIndex) {
        self.tell(name(member), |_| "goes away".to_owned());
        self.end_turn(member);
        self.stop(member);
        let until = self.time + self.rng.gen_range(AWAY_MS);
        self.signer(member).away_until = until;
        self.at(until, ScheduledEvent::Restart(member));
    }

    pub(crate) fn has_pruning_node(&self, member: MemberIndex) -> bool {
        self.scenario.away == Some(member) || self.total_loss.has_happened || self.new_disks.is_newest(member)
    }

    /// The next chain update of a member's node, which had shown the chain up to `from`.
    pub(crate) fn told_from(&mut self, member: MemberIndex, from: BlockId, to: BlockId) -> ChainUpdate {
        let oldest = self.chain.below_tip(REMEMBERED);
        if !self.has_pruning_node(member) || self.chain.block(&from).daa >= self.chain.block(&oldest).daa {
            return self.chain_update(from, to);
        }
        self.hit(Fault::HistoryGap, member);
        self.tell(name(member), |_| "has a node that remembers less".to_owned());
        self.checks.own.unsure = true;
        ChainUpdate {
            restarted: true,
            gapless: false,
            since_birthday: false,
            removed: Vec::new(),
            ..self.chain_update(oldest, to)
        }
    }
}
