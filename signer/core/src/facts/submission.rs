//! Chooses which signed transaction to submit, and when one needs a higher fee.
//!
//! Of several for an event that spend the same coins, only the one with the highest fee rate is submitted. The others
//! stay known, because the chain may still accept any of them. If the node has asked for a higher fee for a while, a
//! new transaction with the same inputs and payments pays more.

use igra_tx::{exit, raise_fee};

use super::{Facts, tracked::Tracked};
use crate::{
    parts::outbox::{Answer, Submission},
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// Whether the transaction is in the outbox and still needed: no transaction for its events is accepted.
    pub(crate) fn is_open(&self, id: &TransactionId) -> bool {
        let Some(submission) = self.outbox.get(id) else { return false };
        let events = &submission.record.transaction.proposal.events;
        let waits = |event: &EventKey| self.chain.link(event).is_none() && !self.has_ended(event);
        !self.chain.accepted.contains_key(id) && events.iter().all(waits)
    }

    /// When this signer submits a transaction for the first time. The proposer does so at once, the others later by
    /// their rank after it.
    pub(crate) fn first_submission(&self, view: Option<u64>) -> Millis {
        let members = self.setup.round();
        let me = u64::from(self.setup.me.0);
        let rank = view.map_or(members, |view| (me + members - view % members) % members);
        self.setup.after(Millis(self.setup.timing.rank_delay.0.saturating_mul(rank)))
    }

    /// Whether another transaction that pays more is submitted instead. One that the node refuses does not count.
    pub(crate) fn is_replaced(&self, id: &TransactionId) -> bool {
        let Some(own) = self.outbox.get(id) else { return false };
        let more = |other: &Submission| other.rate > own.rate;
        let unwanted = |other: &Submission| {
            matches!(other.answer, Some((Answer::TurnedAway, _) | (Answer::Conflict, true)))
        };
        self.rivals_in_outbox(id).any(|other| more(other) && !unwanted(other))
    }

    /// Other signed transactions that share an event and a coin with this one.
    fn rivals_in_outbox(&self, id: &TransactionId) -> impl Iterator<Item = &Submission> {
        let own = self.outbox.get(id).map(|submission| &submission.record.transaction.proposal);
        let all_tracked = own.into_iter().flat_map(|own| {
            own.events.iter().flat_map(|event| self.naming(event)).filter(move |other| {
                other.is_live() && other.body().is_some_and(|body| body.shares_input_with(own))
            })
        });
        let others = all_tracked.filter_map(|tracked| tracked.assembled).filter(move |other| other != id);
        others.filter_map(|other| self.outbox.get(&other))
    }

    /// Whether the next attempt asks the node to drop a transaction that pays less. The node refuses such a request if
    /// there is none. So this signer only makes it if the node has taken such a transaction, or if a plain attempt met
    /// a conflict.
    pub(crate) fn replaces(&self, id: &TransactionId) -> bool {
        let Some(own) = self.outbox.get(id) else { return false };
        let mut less = self.rivals_in_outbox(id).filter(|other| other.rate < own.rate).peekable();
        match own.answer {
            Some((Answer::Conflict, false)) => less.peek().is_some(),
            Some((Answer::Taken, _) | (Answer::Conflict | Answer::TurnedAway, true)) => false,
            Some((Answer::TurnedAway, false)) | None => less.any(|other| other.taken),
        }
    }

    /// Whether a transaction should be replaced. The node has taken it, but has asked for more for longer than the
    /// policy waits, and the policy allows a higher fee.
    pub(crate) fn is_underpriced(&self, transaction: &TransactionId) -> bool {
        let Some(submission) = self.outbox.get(transaction) else { return false };
        let patience = self.policy.rules.replace_after;
        let stale = |since: Millis| submission.taken && since.plus(patience) <= self.setup.now.monotonic;
        submission.underpriced.is_some_and(stale)
            && self.raised(&submission.record.transaction.proposal).is_ok()
    }

    /// Whether a proposal is live and signed, and its fee need not be raised.
    pub(crate) fn awaits_acceptance(&self, tracked: &Tracked) -> bool {
        tracked.is_live() && tracked.assembled.is_some_and(|transaction| !self.is_underpriced(&transaction))
    }

    /// The signed payment or void of an event that should be replaced, with the fee that the node asks for. If an
    /// accepted transaction spends one of its coins, it is not replaced, because a higher fee does not help.
    pub(crate) fn raise_for(&self, event: &EventKey, kind: ProposalKind) -> Option<Proposal> {
        let is_low = |tracked: &Tracked| tracked.assembled.is_some_and(|id| self.is_underpriced(&id));
        let mut rivals = self.naming(event).filter(|tracked| tracked.is(kind) && self.can_succeed(tracked));
        self.raised(rivals.find(is_low)?.body()?).ok()
    }

    pub(crate) fn raised(&self, proposal: &Proposal) -> Result<Proposal, DraftError> {
        let mut proposal = proposal.clone();
        // The lane may have changed since, and nobody would approve the old one.
        if exit::read(proposal.chain_payload()).is_some() {
            proposal.payload =
                exit::on_lane(self.lane_of(&proposal.events), proposal.chain_payload().to_vec());
        }
        raise_fee(&self.setup.group, &proposal, self.chain.view.fee_rate, &self.policy.fee)
    }
}
