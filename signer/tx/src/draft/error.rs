//! Why no transaction can be built.

use igra_group::Sompi;

use crate::{EventKey, LEAST_CONSOLIDATED, MAX_INPUTS, MAX_PAYMENTS, ProposalId};

/// The code of [`DraftError::TooManyCoins`].
pub const TOO_MANY_COINS: &str = "too_many_coins";

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum DraftError {
    /// There is nothing to pay, or more than one transaction can carry.
    #[error("a proposal names from 1 to {MAX_PAYMENTS} requests, not {0}")]
    Payments(usize),
    /// One request is named twice.
    #[error("request {0} is named twice")]
    SameEvent(EventKey),
    /// There is no change to pay a fee bump from. The recipients' amounts must not shrink.
    #[error("no change is left to pay a higher fee from")]
    NoChange,
    /// Kaspa has no outputs of 0.
    #[error("request {0} has an amount of 0")]
    ZeroAmount(EventKey),
    /// Nodes do not relay payments to this recipient, so the transaction would not get further than the first node.
    #[error("Kaspa nodes do not relay payments to the recipient of request {0}")]
    Recipient(EventKey),
    /// An amount is wrong, because no group can hold this much.
    #[error("the amounts of the payments add up to more money than there is")]
    Overflow,
    /// The anchor rule requires an input in common with this earlier proposal, but none of its UTXOs can be spent now.
    #[error("proposal {0} has no unspent input that a replacement could share")]
    AnchorGone(ProposalId),
    /// The anchor rule requires an input in common with each earlier proposal, and there are too many such proposals.
    #[error("more than {MAX_INPUTS} inputs would be needed to share one with each earlier proposal")]
    TooManyAnchors,
    /// Consolidating so few UTXOs would cost more than it saves.
    #[error("{0} UTXOs are too few to consolidate, which requires at least {LEAST_CONSOLIDATED}")]
    TooFewCoins(usize),
    /// The group's balance is too low, or its UTXOs are not deep enough yet.
    #[error("payments and fee need {needed}, the group can spend {available}")]
    NotEnoughFunds {
        /// Payments and fee together.
        needed: Sompi,
        /// The sum that can be spent now.
        available: Sompi,
    },
    /// The group has the funds, but in UTXOs too small for one transaction. A consolidation helps.
    #[error("payments and fee need {needed}, the {MAX_INPUTS} largest UTXOs hold {available}")]
    TooManyCoins {
        /// Payments and fee together.
        needed: Sompi,
        /// The sum of the largest UTXOs, as many as one transaction can spend.
        available: Sompi,
    },
    /// The policy does not allow the fee that the network asks for.
    #[error("the fee would be {fee}, the limits allow {most}")]
    FeeOverLimit {
        fee: Sompi,
        /// The highest fee that the policy allows for this mass.
        most: Sompi,
    },
    /// The transaction would not fit a block. Fewer payments may.
    #[error("the transaction's {which} mass would be {found}, the limit is {limit}")]
    MassOverLimit {
        /// Compute, transient or storage.
        which: &'static str,
        /// The transaction's mass, in grams.
        found: u64,
        /// The network's limit, in grams.
        limit: u64,
    },
}

impl DraftError {
    /// The kind of error, without its amounts.
    pub fn code(&self) -> &'static str {
        self.into()
    }

    /// If the UTXOs were not enough: the sum that was needed, and the sum that the transaction could spend.
    pub fn lack(&self) -> Option<(Sompi, Sompi)> {
        match self {
            Self::NotEnoughFunds { needed, available } | Self::TooManyCoins { needed, available } => {
                Some((*needed, *available))
            }
            _ => None,
        }
    }

    /// The same error for a payment of `amount`, if the available UTXOs cannot cover that payment either.
    pub fn also_for(&self, amount: Sompi) -> Option<Self> {
        match *self {
            Self::NotEnoughFunds { available, .. } if amount >= available => {
                Some(Self::NotEnoughFunds { needed: amount, available })
            }
            Self::TooManyCoins { available, .. } if amount >= available => {
                Some(Self::TooManyCoins { needed: amount, available })
            }
            _ => None,
        }
    }

    /// Turns `NotEnoughFunds` into `TooManyCoins`, for a group that holds more UTXOs than one transaction can spend.
    pub(super) fn with_coins_left(self) -> Self {
        match self {
            Self::NotEnoughFunds { needed, available } => Self::TooManyCoins { needed, available },
            other => other,
        }
    }
}
