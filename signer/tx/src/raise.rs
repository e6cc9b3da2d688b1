//! Builds a fee bump (replace-by-fee, RBF) for a waiting transaction. Inputs and payments stay, and the change shrinks.

use igra_group::Group;

use crate::{DraftError, FeeLimits, FeeRate, Proposal, fee::settle};

/// Returns the fee bump (RBF) of a proposal for this rate. The difference comes from the outputs after the payments,
/// which must be the group's own. Both proposals spend the same UTXOs, so at most one of them is ever in the chain.
pub fn raise_fee(
    group: &Group,
    proposal: &Proposal,
    rate: FeeRate,
    limits: &FeeLimits,
) -> Result<Proposal, DraftError> {
    let paid = proposal.fee().ok_or(DraftError::Overflow)?;
    let raised = settle(group, proposal.clone(), rate, limits)?;
    match raised.fee() {
        Some(fee) if fee > paid => Ok(raised),
        most => Err(DraftError::FeeOverLimit { fee: paid, most: most.unwrap_or_default() }),
    }
}
