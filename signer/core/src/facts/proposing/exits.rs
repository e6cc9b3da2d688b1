//! Handles the events that the policy pays by exit transactions (`igra_tx::exit`). They share none with other events.

use igra_tx::exit::{self, IdPrefix, Lane};

use crate::{facts::Facts, prelude::*};

/// What the L2 needs of a transaction to see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ExitForm {
    pub prefix: IdPrefix,
    pub lane: Option<Lane>,
}

impl<R: Rules> Facts<'_, R> {
    /// None if the event is no exit. Only events with the same answer can share a transaction.
    pub(crate) fn exit_form(&self, event: &EventKey) -> Option<ExitForm> {
        let (source, rules) = (&self.events.sessions.get(event)?.event.source, &self.policy.rules);
        Some(ExitForm { prefix: rules.exits.get(source)?.prefix, lane: rules.lanes.get(source).copied() })
    }

    /// The same for the events of one transaction.
    pub(crate) fn exit_form_of_all(&self, events: &[EventKey]) -> Option<ExitForm> {
        self.exit_form(events.first()?)
    }

    /// The lane on which the policy wants these events to be paid now.
    pub(crate) fn lane_of(&self, events: &[EventKey]) -> Option<igra_tx::exit::Lane> {
        self.exit_form_of_all(events)?.lane
    }

    /// Mines the id of a draft if it is an exit. That takes milliseconds, so it is done only for a draft that was chosen.
    pub(crate) fn mined(&self, draft: Proposal) -> Proposal {
        match self.exit_form_of_all(&draft.events) {
            Some(form) => exit::mine(draft, form.prefix),
            None => draft,
        }
    }

    /// The coins that batches of fresh exits leave to a recovery sweep. Exits carry no tags, so a steady stream of them
    /// would otherwise keep a member in quarantine. After a view without progress, and while the sweep pauses, exits take
    /// any coin again.
    pub(crate) fn coins_left_to_sweep(&self, batches: &[Vec<EventKey>]) -> BTreeSet<Outpoint> {
        if batches.iter().all(|batch| self.exit_form_of_all(batch).is_none())
            || self.turns.views.failures > 0
            || self.lacks_memory_to_move_coins()
        {
            return BTreeSet::new();
        }
        self.coins_to_sweep(0).into_iter().flatten().collect()
    }
}
