//! Why a proposal does not pass the check.

use igra_group::Sompi;

use crate::{EventKey, LEAST_CONSOLIDATED, MAX_CHANGE, MAX_INPUTS, MAX_POOL, NARROW_CHANGE, Outpoint};

/// Why a signer does not approve a proposal.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum CheckError {
    /// The proposal names a wallet that is not this group's.
    #[error("the proposal belongs to another group")]
    Group,
    /// The proposal moves funds to a successor, and this signer knows no successor.
    #[error("the group has no successor to move its funds to")]
    NoSuccessor,
    /// Payments and voids must name from 1 to 64 requests, and the group's internal transactions none.
    #[error("{0} payment requests are too few or too many for a proposal of this kind")]
    EventCount(usize),
    /// Members would compute different ids for the same requests.
    #[error("the event keys are not distinct and in ascending order")]
    EventOrder,
    /// The proposal names other requests than this signer has verified.
    #[error("the proposal's payment requests are not the ones that this member verified")]
    Events,
    /// The payload does not match the proposal's kind and requests.
    #[error("the payload does not match the proposal's kind and payment requests")]
    Payload,
    /// The Igra L2 would not see this exit, because the transaction id lacks the required prefix.
    #[error("the transaction id does not begin with the prefix of exits")]
    IdPrefix,
    /// The fee would cost more than a consolidation of so few UTXOs saves.
    #[error("a consolidation needs at least {LEAST_CONSOLIDATED} UTXOs, not {0}")]
    TooFewCoins(usize),
    /// A transaction needs at least one input, and more than the limit would have too much mass.
    #[error("a proposal spends from 1 to {MAX_INPUTS} UTXOs, not {0}")]
    InputCount(usize),
    /// Kaspa rejects a transaction that spends one UTXO twice.
    #[error("{0} is spent twice")]
    DuplicateInput(Outpoint),
    /// The inputs must be in ascending order, so that the same payment always has the same id.
    #[error("{0} is not in ascending order")]
    InputOrder(Outpoint),
    /// The UTXO does not belong to the group.
    #[error("{0} is not a UTXO of the group")]
    ForeignCoin(Outpoint),
    /// The UTXO is worth less than spending it costs.
    #[error("{outpoint} holds {amount}, which is dust")]
    DustCoin { outpoint: Outpoint, amount: Sompi },
    /// The UTXO is spent, or this signer's Kaspa node has not seen it yet.
    #[error("this member's Kaspa node does not show UTXO {0}")]
    UnknownCoin(Outpoint),
    /// The proposal and the Kaspa node describe this UTXO differently. Signatures cover that data, and would fail.
    #[error("this member's Kaspa node shows {0} with a different amount, script or DAA score")]
    CoinDiffers(Outpoint),
    /// A reorganisation could still undo the transaction that created the UTXO.
    #[error("{outpoint} has a depth of {depth}, and can only be spent from depth {needed}")]
    TooYoung {
        outpoint: Outpoint,
        /// The UTXO's current depth.
        depth: u64,
        /// The depth from which the UTXO may be spent.
        needed: u64,
    },
    /// The proposal has an output that no request asks for, or lacks the output of a request.
    #[error(
        "{payments} payments need as many outputs and at most {} more, not {found}",
        if *payments == 0 { NARROW_CHANGE } else { MAX_CHANGE }
    )]
    OutputCount {
        /// The number of requests to pay.
        payments: usize,
        /// The number of outputs.
        found: usize,
    },
    /// Nodes do not relay payments to this recipient, so the transaction would not get further than the first node.
    #[error("Kaspa nodes do not relay payments to the recipient of request {0}")]
    NotStandard(EventKey),
    /// The output pays another recipient than the request names.
    #[error("the output for request {0} pays a different recipient")]
    Recipient(EventKey),
    /// The recipient would get too much or too little.
    #[error("request {event} must be paid {due}, not {found}")]
    Amount {
        /// The request that is paid.
        event: EventKey,
        /// The requested amount.
        due: Sompi,
        /// The amount of the output.
        found: Sompi,
    },
    /// A change output pays a script that must not receive the change.
    #[error("an output pays neither a recipient nor the change address")]
    StrangeChange,
    /// The change is too small to be spent. It has to be part of the fee.
    #[error("the change of {0} is dust")]
    DustChange(Sompi),
    /// The change outputs have different amounts. A proposer could use that to create tiny UTXOs.
    #[error("the change outputs range from {least} to {most}, but must be equal")]
    UnevenChange {
        /// The smallest change output.
        least: Sompi,
        /// The largest change output.
        most: Sompi,
    },
    /// Without this rule, a proposer could split the group's funds into any number of UTXOs.
    #[error(
        "the change is split into several outputs, but the group already has {MAX_POOL} UTXOs of that size"
    )]
    NeedlessParts,
    /// An amount is 0, or the sum is more money than there can be.
    #[error("no transaction can have these amounts")]
    Amounts,
    /// The fee would be below 0.
    #[error("the outputs hold more than the inputs")]
    Overspent,
    /// Nodes would drop the transaction.
    #[error("the fee of {fee} is below the minimum relay fee of {least}")]
    FeeTooLow {
        fee: Sompi,
        /// The least fee for which nodes relay it.
        least: Sompi,
    },
    /// The policy does not allow such a high fee, whatever the node asks for.
    #[error("the fee of {fee} is above the limit of {most}")]
    FeeTooHigh {
        fee: Sompi,
        /// The highest fee that the policy allows for this mass.
        most: Sompi,
    },
    /// The transaction does not fit a block.
    #[error("the {which} mass is {found}, the limit is {limit}")]
    Mass {
        /// Compute, transient or storage.
        which: &'static str,
        /// The transaction's mass, in grams.
        found: u64,
        /// The network's limit, in grams.
        limit: u64,
    },
}

impl CheckError {
    /// A stable code for logs, metrics and refusals.
    pub fn code(&self) -> &'static str {
        self.into()
    }

    /// The UTXOs that caused the error. A proposer avoids a UTXO that many members reject.
    pub fn outpoints(&self) -> Vec<Outpoint> {
        match self {
            Self::DuplicateInput(outpoint)
            | Self::InputOrder(outpoint)
            | Self::ForeignCoin(outpoint)
            | Self::DustCoin { outpoint, .. }
            | Self::UnknownCoin(outpoint)
            | Self::CoinDiffers(outpoint)
            | Self::TooYoung { outpoint, .. } => vec![*outpoint],
            Self::Group
            | Self::NoSuccessor
            | Self::EventCount(_)
            | Self::EventOrder
            | Self::Events
            | Self::Payload
            | Self::IdPrefix
            | Self::TooFewCoins(_)
            | Self::InputCount(_)
            | Self::OutputCount { .. }
            | Self::NotStandard(_)
            | Self::Recipient(_)
            | Self::Amount { .. }
            | Self::StrangeChange
            | Self::DustChange(_)
            | Self::UnevenChange { .. }
            | Self::NeedlessParts
            | Self::Amounts
            | Self::Overspent
            | Self::FeeTooLow { .. }
            | Self::FeeTooHigh { .. }
            | Self::Mass { .. } => Vec::new(),
        }
    }
}
