//! Decides whether this signer approves or signs a proposal. Requesting a signature from the key, and storing an
//! approval or a signature, each require a [`Permit`]. Only this module can create one.
//!
//! | check | before the approval | after signing, quorum = threshold | before and after signing, quorum > threshold |
//! |---|---|---|---|
//! | this signer may sign at all; no request is final or disputed; a void has a reason | ● | ● | ● |
//! | form, outputs, fee and mass; the anchor rule | ● | ● | ● |
//! | the policy's verdict on payments, sweeps and internal fees | ● | ● | only vetoes, freezes, cancels and evidence |
//! | the Kaspa node is synced; the inputs exist, are deep, unspent and not reserved; no second purpose | ● | | |

pub(crate) mod anchor;
pub(crate) mod internal;
pub(crate) mod permit;
pub(crate) mod purpose;
pub(crate) mod transaction;

use self::permit::{Permit, SigningStage};
use crate::{facts::Facts, parts::marks::is_mark, prelude::*};

impl<R: Rules> Facts<'_, R> {
    /// The permit for a proposal, if it passes every check for this `SigningStage`.
    ///
    /// The inputs are checked only the first time, because a reorganisation may remove an accepted rival that spends
    /// them. After the approval the policy's verdict is not checked again, because the approval relied on it.
    pub(crate) fn gate(&self, proposal: &Proposal, moment: SigningStage) -> Result<Permit, Refusal> {
        if is_mark(proposal) { self.may_sign_mark() } else { self.may_sign(proposal.kind) }?;
        match moment {
            SigningStage::First { .. } => {
                self.refuse_without_node()?;
                self.check_purpose(proposal)?;
                self.check_transaction(proposal)?;
                self.refuse_reserved(proposal)?;
            }
            SigningStage::Signed { .. } => {
                self.check_purpose(proposal)?;
                self.recheck_transaction(proposal)?;
            }
            SigningStage::Partial => {
                self.recheck_purpose(proposal)?;
                self.recheck_transaction(proposal)?;
            }
        }
        self.is_anchored(proposal).map_err(|conflict| Refusal::new(RefusalCode::Anchor, conflict))?;
        Ok(Permit::new(proposal, moment))
    }

    pub(crate) fn would_approve(&self, proposal: &Proposal) -> bool {
        self.gate(proposal, SigningStage::First { view: self.turns.views.view }).is_ok()
    }

    /// Whether this signer may approve or sign any proposal of this kind now.
    pub(crate) fn may_sign(&self, kind: ProposalKind) -> Result<(), Refusal> {
        self.may_sign_unless(self.readiness.is_halted(), kind)
    }

    /// The same for a mark. A person's halt permits it, because the halt would otherwise not outlast a rollback.
    pub(crate) fn may_sign_mark(&self) -> Result<(), Refusal> {
        self.may_sign_unless(self.readiness.has_alarm_or_hold(), ProposalKind::Sweep)
    }

    fn may_sign_unless(&self, is_halted: bool, kind: ProposalKind) -> Result<(), Refusal> {
        let readiness = self.readiness;
        let (sweeps, migrates) = (kind == ProposalKind::Sweep, kind == ProposalKind::Migrate);
        let (code, detail) = if is_halted {
            (RefusalCode::Stopped, "this signer is halted")
        } else if self.signing_records.last == u64::MAX {
            // An approval that reused a promise number would overwrite a signing record.
            (RefusalCode::Stopped, "this signer has no promise number left: its transport key may be stolen")
        } else if readiness.awaits_policy() {
            (RefusalCode::Starting, "the owners' policy is not confirmed at this signer, or cannot be read")
        } else if R::holds(Rule::Greeted) && !readiness.handshake_done {
            (
                RefusalCode::Starting,
                "this signer is still waiting for the handshake with enough other members",
            )
        } else if readiness.first_start == FirstStart::Undecided {
            (RefusalCode::Starting, "this member's Kaspa node has not shown the wallet yet")
        } else if self.awaits_predecessor() {
            (RefusalCode::Predecessor, "the predecessor's funds have not all moved to this group yet")
        } else if R::holds(Rule::SweepsOnly) && readiness.quarantine.is_some() && !sweeps {
            (RefusalCode::Quarantined, "this signer is in quarantine")
        } else if R::holds(Rule::SweepsOnly) && self.needs_confirmation() {
            // It may be a copy beside a running group, whose members a sweep would put into quarantine.
            (RefusalCode::Quarantined, "this signer is in quarantine, and its database is not confirmed")
        } else if R::holds(Rule::MovedPaysNothing) && readiness.has_moved() && !sweeps && !migrates {
            (RefusalCode::Moved, "the group is moving to its successor")
        } else {
            return Ok(());
        };
        Err(Refusal::new(code, detail))
    }

    fn refuse_without_node(&self) -> Result<(), Refusal> {
        let refusal = || Refusal::new(RefusalCode::NodeNotSynced, "this member's Kaspa node is not synced");
        self.chain.synced.then_some(()).ok_or_else(refusal)
    }
}
