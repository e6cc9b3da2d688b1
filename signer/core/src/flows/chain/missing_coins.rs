//! Gives up coins that vanished from the chain although nothing spent them, on an administrator's word.
//!
//! A deposit may vanish because a transaction that it builds on was undone or double-spent, and no node reports that. A
//! proposal that spends the deposit is then not dead, but cannot be paid. A void cannot help, because it must spend the
//! same coin. If an administrator learns that the coin never comes back, he says so. Proposals that need it then count
//! as dead here. If the coin comes back after that, the event may be paid twice. So the order is refused until the coin
//! has been missing for the final depth.

use crate::{coordinator::Coordinator, prelude::*};

/// Stands for the spender of a lost coin, because no transaction spent it.
const NOBODY: TransactionId = TransactionId::from_bytes([0; 32]);

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_coins_lost(&mut self, event: EventKey, reason: String) -> Result<(), Ignored> {
        let facts = self.facts();
        let missing = facts.missing_coins(&event);
        let mut dead = facts.rivals_of(&NOBODY, &Vec::from_iter(missing.iter().copied()));
        dead.retain(|id| facts.killed_by(id, |coin| missing.contains(coin).then_some(NOBODY)).is_some());
        // The payment of another event may be what spent the coin.
        let is_in_doubt =
            |event: &EventKey| self.events.disputed.contains_key(event) || facts.maybe_paid(event).is_some();
        let mut affected = dead.iter().filter_map(|id| facts.tracked(id));
        if is_in_doubt(&event) || affected.any(|tracked| tracked.events().iter().any(is_in_doubt)) {
            return Err(Ignored::MaybePaid);
        }
        if missing.is_empty() {
            return Err(Ignored::NothingLost);
        }
        if facts.missing_for(&missing) < Some(self.setup.group.depths().final_) {
            return Err(Ignored::MissingTooShort);
        }
        for id in dead {
            self.note_dead(id, NOBODY);
        }
        let about = missing.iter().map(Outpoint::to_string).collect::<Vec<_>>().join(", ");
        self.intervene(InterventionKind::CoinsLost, about, reason);
        self.turns.recheck_all();
        Ok(())
    }
}
