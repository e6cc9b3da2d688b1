//! Why no transaction can be drafted.

use igra_group::Sompi;

use crate::{EventKey, LEAST_CONSOLIDATED, MAX_INPUTS, MAX_PAYMENTS, ProposalId};

/// The code of [`DraftError::TooManyCoins`].
pub const TOO_MANY_COINS: &str = "too_many_coins";

/// Why no transaction could be drafted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum DraftError {
    /// There is nothing to pay, or more than one transaction can carry.
    #[error("a proposal names from 1 to {MAX_PAYMENTS} requests, not {0}")]
    Payments(usize),
    /// One event is named twice.
    #[error("request {0} is named twice")]
    SameEvent(EventKey),
    /// There is no change to pay a higher fee from. The recipients must get what they were promised.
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
    /// The draft must share a coin with this earlier proposal, and none of its coins can be spent now.
    #[error("proposal {0} has no unspent input that a replacement could share")]
    AnchorGone(ProposalId),
    /// The draft must share a coin with each earlier proposal, and there are too many of them.
    #[error("more than {MAX_INPUTS} inputs would be needed to share one with each earlier proposal")]
    TooManyAnchors,
    /// Consolidating them would cost more than it saves.
    #[error("{0} UTXOs are too few to consolidate, which requires at least {LEAST_CONSOLIDATED}")]
    TooFewCoins(usize),
    /// The group has too little money, or its coins do not lie deep enough yet.
    #[error("payments and fee need {needed}, the group can spend {available}")]
    NotEnoughFunds {
        /// Payments and fee together.
        needed: Sompi,
        /// The sum that can be spent now.
        available: Sompi,
    },
    /// The group has the money, but in coins too small for one transaction. Consolidating them helps.
    #[error("payments and fee need {needed}, the {MAX_INPUTS} largest UTXOs hold {available}")]
    TooManyCoins {
        /// Payments and fee together.
        needed: Sompi,
        /// The sum of the largest coins, as many as one transaction can spend.
        available: Sompi,
    },
    /// The policy does not allow the fee that the network asks for.
    #[error("the fee would be {fee}, the limits allow {most}")]
    FeeOverLimit {
        /// The fee of the transaction.
        fee: Sompi,
        /// The highest fee that the policy allows for this mass.
        most: Sompi,
    },
    /// The transaction would not fit a block. Fewer payments may.
    #[error("the transaction's {which} mass would be {found}, the limit is {limit}")]
    MassOverLimit {
        /// Compute, transient or storage.
        which: &'static str,
        /// Grams.
        found: u64,
        /// The most that the network takes.
        limit: u64,
    },
}

impl DraftError {
    /// The kind of error, without its amounts.
    pub fn code(&self) -> &'static str {
        self.into()
    }

    /// If the coins were not enough: the sum that was needed, and the sum of those that the draft could spend.
    pub fn lack(&self) -> Option<(Sompi, Sompi)> {
        match self {
            Self::NotEnoughFunds { needed, available } | Self::TooManyCoins { needed, available } => {
                Some((*needed, *available))
            }
            _ => None,
        }
    }

    /// The same error for a draft of a payment of this amount, if these coins cannot cover that either.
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

    /// Turns a lack of funds into too many coins, if the group holds more coins than one transaction can spend.
    pub(super) fn with_coins_left(self) -> Self {
        match self {
            Self::NotEnoughFunds { needed, available } => Self::TooManyCoins { needed, available },
            other => other,
        }
    }
}
