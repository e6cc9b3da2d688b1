//! Finds the fee of an event's transaction, for people who ask.

use igra_group::Sompi;
use igra_tx::{EventKey, Proposal, ProposalId, TransactionId};
use serde::Serialize;

use crate::{
    Coordinator, Family,
    records::{OutboxRecord, signed_key},
    rules::Rules,
};

/// The fee of a whole transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct TransactionFee {
    /// Its inputs less its outputs.
    pub amount: Sompi,
    /// The number of events that share it.
    pub events: u32,
}

impl TransactionFee {
    fn of(proposal: &Proposal) -> Option<Self> {
        Some(Self { amount: proposal.fee()?, events: proposal.events.len() as u32 })
    }
}

impl<R: Rules> Coordinator<R> {
    /// The fee of a transaction that names the event. None unless this signer approved it or saw it signed: the id of
    /// a transaction does not cover the amounts of its inputs, so a proposal alone proves no fee.
    pub(crate) fn fee_of(&self, event: &EventKey, transaction: &TransactionId) -> Option<TransactionFee> {
        let known = self.proposals.naming(event).map(|(_, tracked)| tracked).find(|tracked| {
            tracked.transaction == Some(*transaction)
                && (tracked.own.is_some() || tracked.assembled.is_some())
        });
        if let Some(tracked) = known {
            return TransactionFee::of(tracked.body.as_ref()?);
        }
        if let Some(record) = self.archive.get::<OutboxRecord>(Family::Outbox, transaction.as_bytes()) {
            return TransactionFee::of(&record.transaction.proposal);
        }
        let signed: ProposalId = self.archive.get(Family::Partial, &signed_key(transaction))?;
        TransactionFee::of(&self.archive.get(Family::Proposal, signed.as_bytes())?)
    }
}
