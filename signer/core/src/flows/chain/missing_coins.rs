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
        if self.facts().maybe_paid(&event).is_some() {
            return Err(Ignored::MaybePaid);
        }
        let missing = self.facts().missing_coins(&event);
        if missing.is_empty() {
            return Err(Ignored::NothingLost);
        }
        if self.facts().missing_for(&missing) < Some(self.setup.group.depths().final_) {
            return Err(Ignored::MissingTooShort);
        }
        let spends: Vec<Outpoint> = missing.iter().copied().collect();
        for id in self.facts().rivals_of(&NOBODY, &spends) {
            if let Some(by) =
                self.facts().killed_by(&id, |outpoint| missing.contains(outpoint).then_some(NOBODY))
            {
                self.note_dead(id, by);
            }
        }
        let about = missing.iter().map(Outpoint::to_string).collect::<Vec<_>>().join(", ");
        self.intervene(InterventionKind::CoinsLost, about, reason);
        self.turns.recheck_all();
        Ok(())
    }
}
