//! Checks the payments on the chain against the spending limit and the wait, by the true time: invariant 23.

use std::collections::BTreeMap;

use igra_core::rules::Rules;
use igra_group::Sompi;
use igra_tx::{Proposal, ProposalId, ProposalKind, TransactionId};

use crate::{clock::TOLERANCE_SECONDS, keys::DEPTHS, miners::BLOCK_MS, world::World};

/// The times of the payments.
#[derive(Debug, Default)]
pub(crate) struct Limits {
    first_approved: BTreeMap<ProposalId, u64>,
    /// When each block that accepted a payment was mined, by the DAA score of the block.
    accepted: BTreeMap<(TransactionId, u64), u64>,
}

/// A payment on the present chain.
struct Paid {
    proposal: Proposal,
    amount: u64,
    at: u64,
}

impl Limits {
    pub(crate) fn approved(&mut self, proposal: ProposalId, time: u64) {
        self.first_approved.entry(proposal).or_insert(time);
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn check_limits(&mut self) {
        if self.scenario.volume == 0 && !self.scenario.oversight.wait {
            return;
        }
        let payments = self.paid_on_chain();
        for paid in &payments {
            if let Some(violation) = self.beyond_limit(paid, &payments).or_else(|| self.before_wait(paid)) {
                self.checks.fail(violation);
            }
        }
    }

    fn paid_on_chain(&mut self) -> Vec<Paid> {
        let payments = self.chain.payments(&self.group).into_iter();
        let paid =
            payments.filter(|(_, signed)| signed.proposal.kind == ProposalKind::Pay).map(|(daa, signed)| {
                let at = *self.checks.limits.accepted.entry((signed.id(), daa)).or_insert(self.time);
                let outputs = signed.proposal.outputs.iter().take(signed.proposal.events.len());
                Paid { amount: outputs.map(|output| output.amount.0).sum(), proposal: signed.proposal, at }
            });
        paid.collect()
    }

    /// A payment must fit the limit together with those that were final when it was first approved. Members may not know
    /// of younger ones that they did not approve, but each payment counts at the honest members of its quorum.
    fn beyond_limit(&self, paid: &Paid, all: &[Paid]) -> Option<String> {
        let (limit, shape) = (Some(self.scenario.volume).filter(|limit| *limit > 0)?, self.scenario.shape);
        let window = (self.scenario.upheavals.window_seconds() * 1_000).saturating_sub(self.clock_error_ms());
        let within = || all.iter().filter(|other| other.at <= paid.at && paid.at < other.at + window);
        let approved = self.checks.limits.first_approved.get(&paid.proposal.id()).copied().unwrap_or(0);
        let known = within().filter(|other| other.at + DEPTHS.final_ * BLOCK_MS < approved);
        let with_known = known.map(|other| other.amount).sum::<u64>() + paid.amount;
        let (total, faulty) =
            (within().map(|other| other.amount).sum::<u64>(), self.scenario.faulty.len() as u64);
        let is_beyond = with_known > limit
            || total * (u64::from(shape.quorum) - faulty) > limit * (u64::from(shape.members) - faulty);
        is_beyond
            .then(|| format!("the chain has payments beyond the limit: {} of {}", Sompi(total), Sompi(limit)))
    }

    fn before_wait(&self, paid: &Paid) -> Option<String> {
        let mut payments = paid.proposal.events.iter().zip(&paid.proposal.outputs);
        let (event, _) = payments.find(|(event, output)| {
            self.end_of_wait(event, output.amount).is_some_and(|end| paid.at + self.clock_error_ms() < end)
        })?;
        Some(format!("the chain has a payment before its wait has passed: {event:?}"))
    }

    /// By how much a member may overestimate a duration. It counts whole seconds and dates blocks by their depth. A wait
    /// may also begin on a slow clock and end on a fast one.
    fn clock_error_ms(&self) -> u64 {
        3_000 + if self.scenario.has_true_clocks() { 0 } else { 3 * TOLERANCE_SECONDS * 1_000 }
    }
}
