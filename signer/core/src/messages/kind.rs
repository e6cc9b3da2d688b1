//! The kinds of messages. Their numbers are part of the wire format.

use borsh::{BorshDeserialize, BorshSerialize};
use strum::{IntoStaticStr, VariantArray};

/// The kind of a message, which decides how its body is read. The numbers are part of the wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum MessageKind {
    /// Sent to a member that comes up, and again when the policy changes.
    Hello,
    /// The sender has reached another view.
    Status,
    /// An event with its evidence.
    Announce,
    /// A proposal for some events, or for the group itself.
    Propose,
    /// A promise to sign a proposal.
    Approve,
    /// Why a proposal is not approved now.
    Refuse,
    /// The approvals that allow members to sign.
    Certificate,
    /// One member's signatures.
    Partial,
    /// An event has ended.
    Final,
    /// A transaction is on its way to the chain.
    Hint,
    /// A list of what the sender has, for comparison.
    Digest,
    /// A proposal that the receiver lacks.
    Body,
    /// Asks which events ended in a part of the chain that the sender's node did not show.
    AskHistory,
    /// The events that ended in a part of the chain.
    History,
    /// The sender's health, for people.
    Health,
    /// The end of the sender's audit log.
    Audit,
    /// Whether the sender would sign now.
    Ability,
    /// A request that the sender has given up.
    Lapsed,
    /// Names that sources had before.
    FormerSources,
    /// A closed request that a client has sent again.
    Reopen,
    /// When the group first paid.
    FirstPaid,
    /// Several events with their evidence.
    Announces,
    /// Yeses and stops that people have signed.
    Rulings,
    /// Cancels, vetoes and freezes that the sender has.
    Stops,
    /// Asks for all of those.
    AskStops,
    /// A proposal that the sender approved before a stop.
    Withheld,
    /// The events that ended in a part of the chain, with the amounts of recent payments.
    PaidHistory,
}

impl MessageKind {
    /// Every kind, in the order of their numbers in the wire format.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// A label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
