//! The proof that a proposal has passed the gate.

use igra_tx::{Proposal, ProposalId};

/// When the gate is asked about a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Moment {
    /// Before this signer approves it in a view.
    First { view: u64 },
    /// Its signature has come, and the approval is not recorded yet (q = m).
    Signed { view: u64 },
    /// Its approval is recorded. The key is about to be asked, or has answered (q > m).
    Partial,
}

/// Allows one signature to be asked for, or one promise to be recorded. Only the gate can make it.
#[derive(Debug)]
#[must_use]
pub(crate) struct Permit {
    id: ProposalId,
    proposal: Proposal,
    moment: Moment,
}

impl Permit {
    pub(super) fn new(proposal: &Proposal, moment: Moment) -> Self {
        Self { id: proposal.id(), proposal: proposal.clone(), moment }
    }

    pub(crate) fn proposal(&self) -> &Proposal {
        &self.proposal
    }

    pub(crate) fn spend(self) -> (ProposalId, Proposal, Moment) {
        (self.id, self.proposal, self.moment)
    }
}
