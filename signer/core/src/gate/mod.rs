//! Decides whether this signer approves or signs a proposal. No signature is asked for or kept without a [`Permit`],
//! and only this module can make one.

pub(crate) mod anchor;
pub(crate) mod internal;
pub(crate) mod permit;
pub(crate) mod purpose;
pub(crate) mod transaction;

use self::permit::{Moment, Permit};
use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    /// The permit for a proposal, if it passes every check of this moment.
    ///
    /// After the first time the coins are not checked again, because an accepted rival may spend them only for a while.
    /// After the approval the policy's verdict is not asked again, because the approval relied on it.
    pub(crate) fn gate(&self, proposal: &Proposal, moment: Moment) -> Result<Permit, Refusal> {
        self.may_promise(proposal.kind)?;
        match moment {
            Moment::First { .. } => {
                self.refuse_without_node()?;
                self.judge_purpose(proposal)?;
                self.judge_transaction(proposal)?;
                self.refuse_reserved(proposal)?;
            }
            Moment::Signed { .. } => {
                self.judge_purpose(proposal)?;
                self.judge_transaction_again(proposal)?;
            }
            Moment::Partial => {
                self.judge_purpose_again(proposal)?;
                self.judge_transaction_again(proposal)?;
            }
        }
        self.is_anchored(proposal).map_err(|conflict| Refusal::new(RefusalCode::Anchor, conflict))?;
        Ok(Permit::new(proposal, moment))
    }

    /// Whether this signer would approve a proposal now.
    pub(crate) fn would_approve(&self, proposal: &Proposal) -> bool {
        self.gate(proposal, Moment::First { view: self.turns.views.view }).is_ok()
    }

    fn refuse_without_node(&self) -> Result<(), Refusal> {
        let refusal = || Refusal::new(RefusalCode::NodeNotSynced, "this member's node is not synced");
        self.chain.synced.then_some(()).ok_or_else(refusal)
    }

    /// Whether this signer may approve or sign a proposal of this kind now. This is checked before every approval and
    /// every partial.
    pub(crate) fn may_promise(&self, kind: ProposalKind) -> Result<(), Refusal> {
        if self.readiness.is_halted() {
            return Err(Refusal::new(RefusalCode::Stopped, "this signer is halted"));
        }
        if R::holds(Rule::Greeted) && !self.readiness.handshake_done {
            return Err(Refusal::new(
                RefusalCode::Starting,
                "too few others have said hello since the start",
            ));
        }
        if self.readiness.first_start == FirstStart::Undecided {
            return Err(Refusal::new(
                RefusalCode::Starting,
                "this member's Kaspa node has not shown the wallet yet",
            ));
        }
        if self.awaits_predecessor() {
            let detail = "the predecessor's coins have not all moved here";
            return Err(Refusal::new(RefusalCode::Predecessor, detail));
        }
        let sweep = kind == ProposalKind::Sweep;
        if R::holds(Rule::SweepsOnly) && self.readiness.quarantine.is_some() && !sweep {
            return Err(Refusal::new(RefusalCode::Quarantined, "this signer is in quarantine"));
        }
        let moves = matches!(kind, ProposalKind::Sweep | ProposalKind::Migrate);
        if R::holds(Rule::MovedPaysNothing) && self.readiness.past.moved && !moves {
            return Err(Refusal::new(RefusalCode::Moved, "the group moves to its successor"));
        }
        Ok(())
    }
}
