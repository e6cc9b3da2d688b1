//! Lists the approvals in a signer's database, with their outcomes.

use serde::{Serialize, Serializer};

use crate::prelude::*;

/// One approval of this signer, with its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PromiseView {
    /// The approval's sequence number at this signer.
    pub promise: u64,
    /// When this signer approved the proposal, by its own clock.
    pub at: UnixSeconds,
    /// The view, which is one member's numbered turn to propose, in which this signer approved.
    pub view: u64,
    /// The purpose of the transaction, for example to pay or to void.
    pub kind: ProposalKind,
    /// The requests that the transaction pays or voids. Empty if it only moves the group's own funds.
    pub events: Vec<EventKey>,
    pub proposal: ProposalId,
    /// The id that the transaction has on the chain, if it gets there.
    pub transaction: TransactionId,
    /// The sum that the transaction pays for requests.
    #[serde(rename = "amountSompi", serialize_with = "in_quotes")]
    pub amount: Sompi,
    #[serde(rename = "feeSompi", serialize_with = "in_quotes")]
    pub fee: Sompi,
    /// This signer has signed the transaction, and may have sent its signature.
    pub signed: bool,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The chain may still accept the transaction.
    Open,
    /// The chain has accepted the transaction, but a reorganisation can still undo that.
    Accepted {
        /// The DAA score of the block that accepted it.
        daa_score: u64,
    },
    Final {
        /// The DAA score of the block that accepted it.
        daa_score: u64,
    },
    /// Another final transaction spends one of the transaction's UTXOs.
    Dead {
        /// The transaction that spent the UTXO.
        by: TransactionId,
    },
}

/// This signer's last approvals, the newest first. With `below`, only those with a lower promise number.
///
/// # Errors
/// A record that cannot be read.
pub fn promises(
    journal: &dyn Journal,
    below: Option<u64>,
    limit: usize,
) -> Result<Vec<PromiseView>, RecordError> {
    let last = journal.last_key(Family::Approval).and_then(|key| key.try_into().ok());
    let next = last.map_or(0, |key| u64::from_be_bytes(key).saturating_add(1));
    let mut end = below.map_or(next, |below| below.min(next));
    let (mut found, mut step) = (Vec::new(), limit.max(1) as u64);
    while found.len() < limit && end > 0 {
        let start = end.saturating_sub(step);
        let count = usize::try_from(end - start).unwrap_or(usize::MAX);
        let rows = journal.rows_from(Family::Approval, &start.to_be_bytes(), count);
        let below_end = rows.into_iter().filter(|(key, _)| key.as_slice() < end.to_be_bytes().as_slice());
        let page: Vec<(Vec<u8>, Vec<u8>)> = below_end.collect();
        // Promise numbers have gaps if the database has lost approvals.
        step = if page.is_empty() { step.saturating_mul(2) } else { limit as u64 };
        for (key, value) in page.iter().rev().take(limit - found.len()) {
            found.push(PromiseView::of(journal, read_all(Family::Approval, key, value)?)?);
        }
        end = start;
    }
    Ok(found)
}

impl PromiseView {
    pub(super) fn of(journal: &dyn Journal, approval: ApprovalRecord) -> Result<Self, RecordError> {
        let ApprovalRecord { proposal, events, promise, view, utc, config: _ } = approval;
        let body: Proposal = read_row(journal, Family::Proposal, proposal.as_bytes())?
            .ok_or_else(|| RecordError::Damaged { family: Family::Proposal, key: proposal.to_string() })?;
        let transaction = body.transaction_id();
        let paid = body.outputs.iter().take(events.len()).map(|output| output.amount);
        let amount = match body.kind {
            ProposalKind::Pay => paid.fold(Sompi::ZERO, Sompi::saturating_add),
            ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
                Sompi::ZERO
            }
        };
        Ok(Self {
            promise,
            at: utc,
            view,
            kind: body.kind,
            events,
            proposal,
            transaction,
            amount,
            fee: body.fee().unwrap_or(Sompi::ZERO),
            signed: journal.get(Family::Partial, proposal.as_bytes()).is_some(),
            outcome: Outcome::of(journal, &proposal, &transaction)?,
        })
    }
}

impl Outcome {
    fn of(
        journal: &dyn Journal,
        proposal: &ProposalId,
        transaction: &TransactionId,
    ) -> Result<Self, RecordError> {
        let accepted: Option<ChainRecord> = read_row(journal, Family::Chain, &accepted_key(transaction))?;
        if let Some(ChainRecord { daa_score, is_final, .. }) = accepted {
            return Ok(if is_final { Self::Final { daa_score } } else { Self::Accepted { daa_score } });
        }
        let dead = read_row(journal, Family::Chain, &dead_key(proposal))?;
        Ok(dead.map_or(Self::Open, |by| Self::Dead { by }))
    }
}

/// Writes an amount as the API does: sompi as a string, so that no program rounds it.
pub(super) fn in_quotes<S: Serializer>(amount: &Sompi, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&amount.0)
}
