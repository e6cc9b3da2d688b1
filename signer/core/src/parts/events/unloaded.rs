//! Keeps the keys of accepted events that are only on disk.

use super::session::Session;
use crate::prelude::*;

/// Accepted events that are only on disk.
#[readonly::make]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct UnloadedEvents {
    /// Those whose evidence this signer has.
    pub events: BTreeSet<EventKey>,
    pub transactions: BTreeMap<TransactionId, Unloaded>,
    /// Accepted transactions whose events leave memory once they are deep enough, by DAA score.
    due: BTreeSet<(u64, TransactionId)>,
}

impl UnloadedEvents {
    /// Takes over the events that a start left on disk. Of the promises for them, it knows only this signer's.
    pub(crate) fn restore(accepted: AcceptedEvents, me: MemberIndex) -> Self {
        let AcceptedEvents { events, mut transactions, .. } = accepted;
        for known in transactions.values_mut().filter_map(|unloaded| unloaded.proposal.as_mut()) {
            (known.approvals, known.partials) = (known.approvals * bit(me), known.partials * bit(me));
        }
        Self { events, transactions, due: BTreeSet::new() }
    }

    /// The events of a transaction may leave memory once it is deep enough.
    pub(crate) fn plan(&mut self, daa_score: u64, id: TransactionId) {
        self.due.insert((daa_score, id));
    }

    pub(crate) fn next_due(&mut self, is_deep: impl Fn(u64) -> bool) -> Option<TransactionId> {
        self.due.first().filter(|(daa_score, _)| is_deep(*daa_score))?;
        self.due.pop_first().map(|(_, id)| id)
    }

    pub(crate) fn add(&mut self, id: TransactionId, sessions: &[Session], unloaded: Unloaded) {
        self.events.extend(sessions.iter().map(|session| session.event.payment.event));
        self.transactions.extend((unloaded != Unloaded::default()).then_some((id, unloaded)));
    }

    /// Takes a transaction back, and leaves only those of its events in the list that were on disk.
    pub(crate) fn take(&mut self, id: &TransactionId, events: &mut Vec<EventKey>) -> Option<Unloaded> {
        let unloaded = self.transactions.remove(id)?;
        events.retain(|event| self.events.remove(event));
        Some(unloaded)
    }
}
