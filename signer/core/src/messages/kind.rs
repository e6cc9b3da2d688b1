//! The kinds of messages. Their numbers are part of the wire format.

use borsh::{BorshDeserialize, BorshSerialize};
use strum::{IntoStaticStr, VariantArray};

/// The kind of a message, which decides how its body is read. The numbers are part of the wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum MessageKind {
    /// The handshake. It is sent to a member that connects, and again when the policy changes.
    Hello,
    /// The sender has reached another view.
    Status,
    Announce,
    /// A proposal that pays or voids requests, or only moves the group's own funds.
    Propose,
    /// A member's approval of a proposal, which commits it to sign.
    Approve,
    /// Why a proposal is not approved now.
    Refuse,
    /// The approvals that allow members to sign.
    Certificate,
    Partial,
    /// A final transaction has paid or voided a request, or spent the UTXOs of its proposals.
    Final,
    /// A transaction is in the mempool of the sender's node.
    Hint,
    /// A list of the sender's open requests and their proposals, for the periodic sync.
    Digest,
    /// A proposal that the receiver lacks.
    Body,
    /// A query for the requests that were paid or voided during a gap in the sender's chain data.
    AskHistory,
    /// The requests that were paid or voided in a part of the chain.
    History,
    /// The sender's health, for status displays.
    Health,
    /// The newest entry of the sender's audit log.
    Audit,
    /// Whether the sender would sign now.
    Ability,
    /// An expired or cancelled request that the sender wants to void.
    Lapsed,
    FormerSources,
    /// A closed request that a client has sent again.
    Reopen,
    /// Never sent. It keeps the numbers of the later kinds.
    FirstPaid,
    /// Several payment requests with their evidence.
    Announces,
    /// Approvals of held payments, vetoes and freezes, signed by approvers and guardians.
    Rulings,
    /// Cancels, vetoes and freezes that the sender has.
    Stops,
    /// A query for the receiver's cancels, vetoes and freezes.
    AskStops,
    /// A proposal whose approval the sender withholds because of a later cancel, veto, freeze or halt.
    Withheld,
    /// The same as [`Self::History`], with the amounts of recent payments.
    PaidHistory,
    /// The mark that the sender needs on the chain for its stops.
    Mark,
    /// A query for the cancels and vetoes of past requests.
    AskRequestStops,
    /// The cancels and vetoes of past requests.
    RequestStops,
    /// The same as [`Self::PaidHistory`], for an interval that may contain a mark.
    MarkedHistory,
    /// A query for the receiver's signed policy, from a member whose own is unconfirmed.
    AskPolicy,
    /// An endorsement of the signed policy that the sender enforces, with no timelock running.
    Endorsement,
}

impl MessageKind {
    /// Every kind, in the order of their numbers in the wire format.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// Whether a message of this kind may help its receiver to complete a transaction.
    pub fn carries_signatures(self) -> bool {
        matches!(self, Self::Approve | Self::Certificate | Self::Partial)
    }

    /// A label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
