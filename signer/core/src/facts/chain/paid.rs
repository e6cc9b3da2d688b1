//! Finds the recipient and amount that a transaction paid for a request. They may differ from this signer's copy of the
//! request, because a client can send another amount under the same id to a member that was down.

use igra_tx::Output;
use serde::Serialize;

use crate::{facts::Facts, prelude::*};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct TransactionFee {
    /// The sum of its inputs minus the sum of its outputs.
    pub amount: Sompi,
    /// The number of requests that share the fee.
    pub events: u32,
}

impl<R: Rules> Facts<'_, R> {
    /// The payment that an accepted transaction makes for a request, if any.
    pub(crate) fn accepted_payment(&self, event: &EventKey) -> Option<Payment> {
        let (transaction, record) = self.chain.link(event)?;
        record.link.as_ref().filter(|link| link.kind == ProposalKind::Pay)?;
        self.paid_by(transaction, record.daa_score, event, None)
    }

    /// The payment that a transaction made for a request. None if the transaction is known only from peers' reports. If
    /// the payment differs from `verified`, its payload hash covers only recipient and amount.
    pub(crate) fn paid_by(
        &self,
        transaction: TransactionId,
        daa_score: u64,
        event: &EventKey,
        verified: Option<&Payment>,
    ) -> Option<Payment> {
        let Output { script, amount } =
            self.output_in_proposal(transaction, event).or_else(|| self.output_on_chain(daa_score, event))?;
        let payload = match verified {
            Some(verified) if (&verified.recipient, verified.amount) == (&script, amount) => verified.payload,
            Some(_) => PayloadHash::derive(&script, amount, &[]),
            None => UNKNOWN_PAYLOAD,
        };
        Some(Payment { event: *event, payload, recipient: script, amount })
    }

    fn output_in_proposal(&self, transaction: TransactionId, event: &EventKey) -> Option<Output> {
        let tracked = self.naming(event).find(|tracked| tracked.transaction == Some(transaction))?;
        let body = tracked.body()?;
        body.outputs.get(body.events.iter().position(|named| named == event)?).cloned()
    }

    fn output_on_chain(&self, daa_score: u64, event: &EventKey) -> Option<Output> {
        let paid: VolumeEntry = self.archive.get(Family::Paid, &paid_key(daa_score, event))?;
        Some(Output { script: paid.recipient, amount: paid.amount })
    }

    /// The fee of a transaction that names the request. None unless this signer approved it or saw it signed: the id of
    /// a transaction does not cover the amounts of its inputs, so a proposal alone proves no fee.
    pub(crate) fn fee_of(&self, event: &EventKey, transaction: &TransactionId) -> Option<TransactionFee> {
        let known = self.naming(event).find(|tracked| {
            tracked.transaction == Some(*transaction)
                && (tracked.own.is_some() || tracked.assembled.is_some())
        });
        if let Some(tracked) = known {
            return TransactionFee::of(tracked.body()?);
        }
        if let Some(record) = self.archive.get::<OutboxRecord>(Family::Outbox, transaction.as_bytes()) {
            return TransactionFee::of(&record.transaction.proposal);
        }
        let signed: ProposalId = self.archive.get(Family::Partial, &signed_key(transaction))?;
        TransactionFee::of(&self.archive.get(Family::Proposal, signed.as_bytes())?)
    }
}

impl TransactionFee {
    fn of(proposal: &Proposal) -> Option<Self> {
        Some(Self { amount: proposal.fee()?, events: proposal.events.len() as u32 })
    }
}

/// The payload hash of the `first` payment, if the `asked` payment differs from it.
pub(crate) fn other_payload(first: &Payment, asked: &Payment) -> Option<PayloadHash> {
    let on_chain = PayloadHash::derive(&first.recipient, first.amount, &[]);
    if ![UNKNOWN_PAYLOAD, on_chain].contains(&first.payload) {
        return (first.payload != asked.payload).then_some(first.payload);
    }
    let differs = (&first.recipient, first.amount) != (&asked.recipient, asked.amount);
    differs.then_some(on_chain)
}
