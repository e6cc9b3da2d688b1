//! The migration of the group to its successor. From then on its coins go there, and it pays nobody.

use igra_core::{Input, rules::Rules};
use igra_group::{MemberIndex, Sompi};
use igra_tx::Script;

use crate::world::World;

impl<R: Rules> World<R> {
    /// Administrators start the successor, then roll out the policy that names it.
    pub(crate) fn begin_move(&mut self) {
        self.tell("world", |_| "the group gets a successor".to_owned());
        self.moving = true;
        self.start_successors();
        if let Some(successor) = self.successor() {
            self.model.moves_to(successor);
        }
        for member in self.members() {
            self.give_policy(member, self.usual_policy());
            self.confirm_successor(member);
        }
    }

    /// The member's administrator confirms the successor. After the loss of a disk this is needed again.
    pub(crate) fn confirm_successor(&mut self, member: MemberIndex) {
        if let Some(successor) = self.successor() {
            self.input(member, Input::ConfirmSuccessor { successor, reason: "as agreed".to_owned() });
        }
    }

    /// The script of the successor, once the group has one.
    pub(crate) fn successor(&self) -> Option<Script> {
        let successors = self.successors.as_ref().filter(|_| self.moving)?;
        Some(Script::of_wallet(successors.group.wallet()))
    }

    /// Whether nothing of the group's coins is left behind but dust.
    pub(crate) fn has_moved(&self) -> bool {
        let coins = self.chain.coins_of(self.group.wallet(), &self.chain.tip);
        coins.values().all(|coin| coin.amount < self.group.dust()) && self.chain.mempool.is_empty()
    }

    /// The amount that is left behind.
    pub(crate) fn left_behind(&self) -> Sompi {
        let coins = self.chain.coins_of(self.group.wallet(), &self.chain.tip);
        coins.values().map(|coin| coin.amount).fold(Sompi::ZERO, Sompi::saturating_add)
    }
}
