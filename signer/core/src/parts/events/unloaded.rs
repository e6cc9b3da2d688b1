//! Knows which accepted transactions have their events only on disk.

use crate::prelude::*;

/// Accepted events that are only on disk.
#[readonly::make]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct UnloadedEvents {
    /// The number of those whose evidence this signer has.
    pub count: usize,
    pub transactions: BTreeMap<TransactionId, Unloaded>,
    /// Accepted transactions whose events leave memory once they are deep enough, by DAA score.
    due: BTreeSet<(u64, TransactionId)>,
}

impl UnloadedEvents {
    /// Takes over the events that a start left on disk. Of the promises for them, it knows only this signer's.
    pub(crate) fn restore(accepted: AcceptedEvents, me: MemberIndex) -> Self {
        let mut transactions = accepted.transactions;
        for known in transactions.values_mut().filter_map(|unloaded| unloaded.proposal.as_mut()) {
            (known.approvals, known.partials) = (known.approvals * bit(me), known.partials * bit(me));
        }
        Self {
            count: transactions.values().map(Unloaded::known_count).sum(),
            transactions,
            due: BTreeSet::new(),
        }
    }

    /// The events of a transaction may leave memory once it is deep enough.
    pub(crate) fn plan(&mut self, daa_score: u64, id: TransactionId) {
        self.due.insert((daa_score, id));
    }

    pub(crate) fn next_due(&mut self, is_deep: impl Fn(u64) -> bool) -> Option<TransactionId> {
        self.due.first().filter(|(daa_score, _)| is_deep(*daa_score))?;
        self.due.pop_first().map(|(_, id)| id)
    }

    /// Whether the evidence of this event is on disk, and only there.
    pub(crate) fn contains(&self, mention: &Mention) -> bool {
        self.transactions
            .get(&mention.transaction)
            .is_some_and(|unloaded| unloaded.is_known[mention.position])
    }

    pub(crate) fn add(&mut self, id: TransactionId, unloaded: Unloaded) {
        self.count += unloaded.known_count();
        self.transactions.insert(id, unloaded);
    }

    pub(crate) fn take(&mut self, id: &TransactionId) -> Option<Unloaded> {
        self.transactions.remove(id).inspect(|unloaded| self.count -= unloaded.known_count())
    }
}
