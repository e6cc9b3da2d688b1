//! Handles the events that the policy pays by exit transactions (`igra_tx::exit`). They share none with other events.

use igra_tx::exit::{self, IdPrefix};

use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    /// The prefix that the id of the event's transaction needs. None if the event is no exit. Only events with the same
    /// answer can share a transaction.
    pub(crate) fn exit_prefix(&self, event: &EventKey) -> Option<IdPrefix> {
        let source = &self.events.sessions.get(event)?.event.source;
        self.policy.rules.exits.get(source).map(|rules| rules.prefix)
    }

    /// The same for the events of one transaction.
    pub(crate) fn exit_prefix_of_all(&self, events: &[EventKey]) -> Option<IdPrefix> {
        self.exit_prefix(events.first()?)
    }

    /// Mines the id of a draft if it is an exit. That takes milliseconds, so it is done only for a draft that was chosen.
    pub(crate) fn mined(&self, draft: Proposal) -> Proposal {
        match self.exit_prefix_of_all(&draft.events) {
            Some(prefix) => exit::mine(draft, prefix),
            None => draft,
        }
    }

    /// The coins that batches of fresh exits leave to a recovery sweep. Exits carry no tags, so a steady stream of them
    /// would otherwise keep a member in quarantine. After a view without progress, exits take any coin again.
    pub(crate) fn coins_left_to_sweep(&self, batches: &[Vec<EventKey>]) -> BTreeSet<Outpoint> {
        if batches.iter().all(|batch| self.exit_prefix_of_all(batch).is_none())
            || self.turns.views.failures > 0
        {
            return BTreeSet::new();
        }
        self.coins_to_sweep(0).into_iter().flatten().collect()
    }
}
